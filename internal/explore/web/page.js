"use strict";

// The page contains what readers see first. If it also contains the checker, this runs in web workers, and
// is compiled when everything else is there. Otherwise a server answers.
const page = JSON.parse(document.getElementById("known").textContent), size = Number(document.getElementById("worker").dataset.size);
const local = size > 0, loaded = new Promise((resolve) => addEventListener("load", resolve));
const module = local && loaded.then(async () => {
	const packed = decode(document.getElementById("module").textContent, size);
	const bytes = new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
	return WebAssembly.compile(await bytes);
});
const code = local && URL.createObjectURL(new Blob([document.getElementById("worker").textContent], {type: "text/javascript"}));

// decode returns the given number of bytes of a text with 7 bits in each character.
function decode(text, size) {
	const bytes = new Uint8Array(size);
	for (let i = 0, at = 0, rest = 0, bits = 0; at < size; i++) {
		rest = (rest << 7 | text.charCodeAt(i) & 127) & 0x7fff;
		if ((bits += 7) >= 8) bytes[at++] = rest >> (bits -= 8);
	}
	return bytes;
}

// answerOf returns the answer in a text, or throws the error in it.
function answerOf(text) {
	const answer = JSON.parse(text);
	if (answer?.error) throw new Error(answer.error);
	return answer;
}

// An Engine answers questions in a web worker, one after the other.
class Engine {
	#worker = null;
	#last = Promise.resolve();
	#fail = () => {};

	// ask returns the answer. During a search it calls progress with the number of states.
	ask(question, progress = () => {}) {
		const answer = this.#last.then(async () => {
			if (!this.#worker) {
				this.#worker = new Worker(code);
				await this.#send(await module);
			}
			return this.#send(JSON.stringify(question), progress);
		});
		this.#last = answer.catch(() => {});
		return answer;
	}

	// stop ends the current search. Its answer is an error.
	stop() {
		this.#worker?.terminate();
		this.#worker = null;
		this.#fail(new Error("stopped"));
	}

	#send(message, progress) {
		return new Promise((resolve, reject) => {
			this.#fail = reject;
			this.#worker.onerror = (e) => reject(new Error(e.message));
			this.#worker.onmessage = ({data}) => {
				if (typeof data === "number") return progress(data);
				try {
					resolve(answerOf(data));
				} catch (e) {
					reject(e);
				}
			};
			this.#worker.postMessage(message);
		});
	}
}

// A Remote asks the server of the page. It has the methods of an Engine.
class Remote {
	#search = new AbortController();

	async ask(question, progress = () => {}) {
		const response = await fetch("ask", {method: "POST", body: JSON.stringify(question), signal: this.#search.signal}).catch((e) => {
			throw e instanceof TypeError ? new Error("The program that serves this page has ended. Start it again and open its new address", {cause: "gone"}) : e;
		});
		if (!response.ok) throw new Error(await response.text());
		const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
		let text = "";
		for (let part; !(part = await reader.read()).done;) {
			const lines = (text + part.value).split("\n");
			text = lines.pop(); // the answer is the last line and has no end
			if (lines.length > 0) progress(Number(lines.pop()));
		}
		return answerOf(text);
	}

	stop() {
		this.#search.abort(new Error("stopped"));
		this.#search = new AbortController();
	}
}
const walker = local ? new Engine() : new Remote(), searcher = local ? new Engine() : new Remote();

// make returns an element. Strings among its children become text, never markup.
function make(name, attributes, ...children) {
	const e = document.createElement(name);
	for (const [k, v] of Object.entries(attributes ?? {})) {
		if (k.startsWith("on")) e[k] = v;
		else if (v !== undefined && v !== null && v !== false) e.setAttribute(k, v === true ? "" : v);
	}
	e.append(...some(children).flatMap(c => typeof c === "string" && !unexplained.has(name) ? explained(c) : c));
	return e;
}

// explained splits a text at the terms of the current spec, and gives each one a tooltip.
let terms = new Map(), termPattern = null;
const unexplained = new Set(["abbr", "option", "code", "h1", "h2", "a", "summary"]);
function explained(text) {
	return !termPattern ? text : text.split(termPattern).map((part, i) => i % 2 ? make("abbr", {title: terms.get(part.toLowerCase())}, part) : part);
}
function useTerms(all) {
	terms = new Map(all.map(t => [t.name.toLowerCase(), t.doc]));
	const names = all.map(t => t.name).sort((a, b) => b.length - a.length).map(n => n.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
	termPattern = all.length > 0 && new RegExp(`\\b(${names.join("|")})(?=s?\\b)`, "i");
}
const some = (children) => children.flat().filter(c => c !== null && c !== undefined && c !== false && c !== "");
const plural = (n, noun) => `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;
const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
const $ = (id) => document.getElementById(id);

// capital begins a sentence, but keeps names such as go.etcd.io/raft.
const capital = (s) => /^[a-z-]+(\s|$)/.test(s) ? s.charAt(0).toUpperCase() + s.slice(1) : s;

// The view is what the URL contains: a spec, its configuration, and a path. If the path was
// found with other fixes, they are in found. The step at is selected.
let view, specs, description, walked;
let turn = 0; // increases when the view changes, so that late answers are ignored

function readURL() {
	const q = new URLSearchParams(location.hash.slice(1));
	const v = {spec: q.get("spec"), on: {scenario: q.get("scenario") ?? "", set: {}, fix: q.getAll("fix")}, path: null, found: null, at: null};
	for (const [k, value] of q) if (k.startsWith("set.")) v.on.set[k.slice(4)] = value;
	const number = (name, other) => /^\d{1,9}$/.test(q.get(name)) ? Number(q.get(name)) : other;
	if (q.has("initial")) {
		v.path = {initial: number("initial", 0), steps: q.getAll("step"), loop: number("loop", -1), property: q.get("property") ?? ""};
	}
	v.property = q.get("property") ?? "";
	v.unknown = [...q.keys()].find(k => !k.startsWith("set.") && !["spec", "scenario", "fix", "property", "initial", "step", "loop", "found", "at"].includes(k));
	if (q.has("found")) v.found = q.getAll("found").filter(f => f !== "");
	v.at = number("at", null);
	return v;
}

function urlOf(v) {
	const q = new URLSearchParams({spec: v.spec});
	if (v.on.scenario) q.set("scenario", v.on.scenario);
	for (const [k, value] of Object.entries(v.on.set)) q.set("set." + k, value);
	for (const f of v.on.fix) q.append("fix", f);
	if (v.wanted) q.set("property", v.wanted);
	if (v.path) {
		if (v.path.property) q.set("property", v.path.property);
		if (v.found) for (const f of v.found.length ? v.found : [""]) q.append("found", f);
		q.set("initial", v.path.initial);
		for (const s of v.path.steps) q.append("step", s);
		if (v.path.loop >= 0) q.set("loop", v.path.loop);
		if (v.at !== null) q.set("at", v.at);
	}
	return "#" + q;
}
const go = (v) => { location.hash = urlOf(v); };
const begin = (spec, on) => ({spec, on: {scenario: "", set: {}, fix: [], ...on}, path: null});
const question = (ask, more) => ({ask, spec: view.spec, on: view.on, ...more});

// keyOf returns the same text for equal questions.
const chosen = (on) => on && [on.scenario, Object.entries(on.set).map(([k, v]) => [k, String(v)]).sort(), [...on.fix].sort()];
const keyOf = (q) => JSON.stringify([q.ask, q.spec, chosen(q.on), q.ask === "walk" && [q.path.initial, q.path.steps, q.path.loop, q.path.property, chosen(q.found)]]);
const answers = new Map(page.known.map(k => [keyOf(k.question), k.answer]));
const ask = async (question) => answers.get(keyOf(question)) ?? walker.ask(question);

// check returns the result of a search. One that has failed or was stopped has a result without verdicts.
let running = ""; // the configuration of the current search, without fixes
async function check(fix) {
	const on = {...view.on, fix}, key = keyOf(question("check", {on})), now = turn;
	if (!answers.has(key)) {
		running = keyOf(question("check", {on: {...on, fix: []}}));
		answers.set(key, searcher.ask(question("check", {on}), (n) => {
			for (const e of document.querySelectorAll(".searching span")) e.textContent = `Searching: ${plural(n, "state")} so far…`;
		}).catch((e) => {
			if (now !== turn) answers.delete(key);
			return {states: 0, results: [], incomplete: e.message, failed: key};
		}).finally(() => { running = ""; }));
	}
	return answers.get(key);
}
const searching = () => make("p", {class: "searching quiet", role: "status"}, make("span", null, "Searching…"), " ", make("button", {class: "plain stop", onclick: () => searcher.stop()}, "Stop"));
const isBad = (r) => r.status === "failed" || r.status === "known gap";

async function show() {
	const now = ++turn, late = () => now !== turn;
	stop();
	try {
		specs ??= await ask({ask: "specs", spec: "", on: {scenario: "", set: {}, fix: []}});
		if (late()) return;
		view = readURL();
		if (specs.length === 1) view.spec ??= specs[0].name;
		const spec = specs.find(s => s.name === view.spec || s.bug && s.bug === view.spec);
		useTerms(spec?.terms ?? []);
		if (view.unknown !== undefined) throw new Error(`this link has a part that the page does not know: ${view.unknown}`);
		if (!spec && view.spec !== null) throw new Error(`there is no spec ${view.spec}`);
		if (!spec && location.hash.length > 1) throw new Error("this link names no spec");
		if (spec) view.spec = spec.name;
		if (spec) view.on.scenario ||= spec.scenarios[0].name;
		if (running && running !== keyOf(question("check", {on: {...view.on, fix: []}}))) searcher.stop();
		if (!spec) return home();
		frame(spec);
		if (!view.path) {
			const named = view.property && {initial: 0, steps: [], loop: -1, property: view.property};
			const c = await (named ? searcher.ask(question("check", {path: named})) : check(view.on.fix)), first = c.first;
			if (late()) return;
			if (named && !first) throw new Error(`there is no trace for ${view.property} here: its verdict is “${c.results[0].verdict}”`);
			view.path = first ?? {initial: 0, steps: [], loop: -1, property: ""};
			history.replaceState(null, "", urlOf(view));
		}
		const found = view.found && {...view.on, fix: view.found};
		const answers = await Promise.all([ask(question("describe")), ask(question("walk", {path: view.path, found}))]);
		if (late()) return;
		[description, walked] = answers;
		if (view.at === null && walked.differs > 0) view.at = walked.differs;
		about();
		steps();
		select(view.at);
		verdict();
		$("verdict").scrollIntoView({block: "nearest"});
		settings(spec);
		drawings(spec);
		await table(late);
	} catch (e) {
		if (late()) return;
		if (e.cause !== "gone") { // otherwise, the page stays readable
			$("main").replaceChildren();
			delete $("main").dataset.spec;
		}
		const again = specs && make("a", {href: specs.some(s => s.name === view?.spec) ? urlOf(begin(view.spec)) : "#"}, "Start again");
		$("alert")?.remove();
		$("main").prepend(make("p", {class: "answer bad", role: "alert", id: "alert"}, `${capital(e.message)}. `, again || ""));
	}
}

function home() {
	document.title = "Bugs you can step through";
	const card = (s) => make("li", null, make("a", {href: urlOf(begin(s.name))}, make("strong", null, s.bug ? capital(s.doc) : s.name), s.bug || capital(s.doc)));
	const bugs = specs.filter(s => s.bug), others = specs.filter(s => !s.bug);
	$("main").replaceChildren(...some([
		make("h1", null, "Bugs you can step through"),
		make("p", null, "This page contains small models of real systems, and a program that searches every state they can reach. " +
			"Choose a bug, watch how it happens, then switch on its fix."),
		bugs.length > 0 && make("ul", {class: "cards", id: "bugs"}, bugs.map(card)),
		others.length > 0 && bugs.length > 0 && make("h2", null, "Other systems"),
		others.length > 0 && make("ul", {class: "cards"}, others.map(card)),
	]));
	$("main").removeAttribute("data-spec");
}

// frame shows the parts of the page that are filled later.
function frame(spec) {
	if ($("main").dataset.spec === spec.name && !$("alert")) return;
	document.title = `${spec.bug || spec.name}: ${spec.doc}`;
	$("main").dataset.spec = spec.name;
	$("main").replaceChildren(...some([
		specs.length > 1 && make("a", {href: "#", class: "home"}, specs.some(s => s.bug) ? "← All bugs" : "← All systems"),
		make("h1", null, spec.bug && (spec.url ? make("a", {href: spec.url}, spec.bug) : spec.bug), spec.bug && " ", capital(spec.doc || spec.name)),
		make("p", {id: "lead"}),
		make("section", {id: "verdict", "aria-label": "Verdict"}, searching()),
		make("div", {class: "columns"}, make("section", {id: "stage", "aria-label": "Selected step"}), make("ol", {id: "steps", "aria-label": "Steps"})),
		make("section", {id: "drawings"}), make("section", {id: "table"}), make("section", {id: "settings"}), make("section", {id: "about"})]));
	scrollTo(0, 0);
}

// about introduces the system, and tells the rest of its story at the end.
function about() {
	const [lead, ...rest] = description.story.split(/\n\s*\n/);
	$("lead").replaceChildren(...[explained(lead)].flat());
	$("about").replaceChildren(...some([rest.length > 0 && make("h2", null, "Background"), rest.map(p => make("p", null, p))]));
}

// labelOf describes fixes.
const labelOf = (fix) => fix.length === 0 ? "without the fix" : same(fix, ["on"]) ? "with the fix" : `with ${fix.join(", ")}`;

// extent says how much a search has covered.
function extent(c) {
	if (c.fault) return `The model has an error: ${c.fault}.`;
	if (c.incomplete) return `The search ended early: ${c.incomplete}.`;
	const bounds = c.bounds ? ` (${c.bounds})` : "";
	if (c.cut > 0) return `${plural(c.states, "state")} were searched, up to the bounds of the model${bounds}.`;
	if (!c.exhausted) return `The search ended early, after ${plural(c.states, "state")}.`;
	return c.states === 1 ? "There is only one possible state." : `All ${plural(c.states, "possible state")} were searched${bounds}.`;
}

// verdict says whether something is wrong, and why, beside the switch for the fix.
async function verdict() {
	const now = turn, w = walked, named = view.path.property, changed = view.found !== null, fix = labelOf(view.on.fix);
	const answer = (look, title, ...more) => {
		const fixes = description.settings.filter(s => s.part), on = description.settings.filter(s => s.fix && s.value === "on");
		const fixed = same(fixes, on), focus = document.activeElement?.id;
		$("verdict").className = `answer ${look}`;
		$("verdict").replaceChildren(...some([
			make("div", {id: "answer", role: "status"}, make("p", null, make("strong", null, title)), some(more).map(p => p.nodeType ? p : make("p", null, p))),
			fixes.length > 0 && make("button", {id: "fix", class: "switch", role: "switch", "aria-checked": String(fixed), onclick: () => switchFix(fixed ? [] : ["on"])},
				make("i", {"aria-hidden": "true"}), make("span", null, make("b", null, fixed ? "The fix is on" : "Switch on the fix"), make("small", null, fixes[0].doc, fixes.length > 1 && `; and ${plural(fixes.length - 1, "other change")}`))),
		]));
		if (focus && !$(focus)) return;
		if (focus === "fix") $("fix").focus({preventScroll: true});
	};
	const differs = w.differs > 0 ? `Step ${w.differs} now has another result. ` : w.stopped && `Step ${w.stopped.step} is impossible now: ${w.stopped.why}. `;
	if (named && w.shown) {
		const helps = changed && view.on.fix.length > 0 ? "The fix does not change this. " : "";
		return answer(w.witness ? "good" : "bad", `${w.witness ? "✓" : "✗"} ${capital(w.meaning)}.`, helps, w.lasts && `Nothing ends this: ${w.lasts}`);
	}
	if (named && !changed) return answer("bad", "These steps do not lead to what the link promises.", "The link may be from another version of the model.", back());
	answer("", named ? `These steps no longer lead there ${fix}.` : "Your own path.", differs, searching());
	const c = await check(view.on.fix), r = c.results.find(r => r.property === named), bad = c.results.filter(isBad);
	if (now !== turn) return;
	const outcome = outcomeOf(c, named), rest = c.assessment && problemsOf(c.assessment);
	if (r && isBad(r)) answer("bad", `✗ ${capital(w.meaning)}.`, r.path && make("p", null, `${capital(fix)}, these steps no longer lead there, but others do: `, link(r, plural(r.path.steps.length, "step"))));
	else if (outcome?.problem) {
		const p = outcome.problem;
		answer("bad", `✗ ${capital(fix)}, this is ${outcome.verdict}.`, make("p", null, `${capital(p.window || p.consequence)}. `, problemLink(p, "See how")));
	} else if (r?.verdict === "holds" && outcome?.verdict !== "incomplete") {
		const how = r.status === "vacuous" ? "holds only vacuously" : c.cut > 0 ? "does not happen within the bounds of the model" : "can no longer happen";
		answer("good", `✓ ${capital(fix)}, this ${how}.`, make("p", null, make("s", null, `${capital(w.meaning)}.`), " ", differs || "", extent(c)),
			rest?.length > 0 && make("p", {id: "remains"}, make("b", {class: "bad"}, "What remains: "), rest.flatMap((p, i) => [i > 0 && "; ", problemLink(p, p.consequence)])));
	}
	else if (named) answer("", `These steps no longer lead there ${fix}.`, (differs || "") + extent(c));
	else if (bad.length > 0 && !bad.some(r => r.path)) answer("bad", `✗ ${capital(bad[0].meaning)}.`, extent(c));
	else if (bad.length > 0) answer("", "Your own path.", make("p", null, back(), " ", make("button", {class: "plain", id: "violate", onclick: violate}, "Can it still go wrong from here?")));
	else if (c.fault) answer("bad", "✗ The next step fails.", extent(c));
	else if (!c.passed) answer("", "No problem was found yet.", extent(c));
	else answer("good", `✓ Nothing goes wrong${c.cut > 0 ? " within the bounds of the model" : ""}.`, extent(c), vacuous(c));
}
const vacuous = (c) => c.results.filter(r => r.status === "vacuous").map(r => `${r.property} holds vacuously: its antecedent is never true.`);
const outcomeOf = (c, property) => c.assessment?.outcomes.find(o => o.properties.includes(property));
const problemsOf = (a) => [...a.outcomes.map(o => o.problem).filter(p => p), ...a.others];
const problemLink = (p, text, fix = view.on.fix) => make("a", {href: urlOf({...begin(view.spec, {...view.on, fix, scenario: p.scenario}), wanted: p.property})}, text);
const back = () => make("a", {href: urlOf({...view, path: null})}, "Back to the shortest way to the problem");
const link = (r, text) => make("a", {href: urlOf({...view, path: r.path, found: null, at: null})}, text);

// switchFix changes the fixes and keeps the path, to show what is different.
function switchFix(fix) {
	const original = view.found ?? view.on.fix;
	go({...view, on: {...view.on, fix}, found: same(fix, original) ? null : original, at: null});
}

// violate adds the fewest steps to the path that break a rule.
async function violate() {
	const now = turn, button = $("violate");
	button.disabled = true;
	const found = await searcher.ask(question("find", {path: pathTo()}), (n) => { button.textContent = `Searching: ${plural(n, "state")} so far…`; }).catch(e => e);
	if (now !== turn) return;
	if (found?.steps) go({...view, path: found, found: null, at: null});
	else button.replaceWith(make("span", {role: "status"}, found ? `${capital(found.message)}.` : "No, not in this model."));
}

// sentence describes a step.
const sentence = (steps, i) => i === 0 ? "the system starts" : steps[i].text || steps[i].name;

// lane returns the subject of a step in its colour.
function lane(s) {
	const e = make("b", {class: "lane"}, walked.lanes.length > 1 && s.lane);
	e.style.setProperty("--hue", (walked.lanes.indexOf(s.lane) * 137 + 210) % 360);
	return e;
}

// steps lists the steps of the path, and those that only happen without the change.
function steps() {
	const w = walked, loop = w.path.loop, last = w.steps.length - 1;
	$("steps").replaceChildren(...Array.from({length: Math.max(w.steps.length, w.without.length)}, (_, i) => {
		const all = i <= last ? w.steps : w.without;
		const b = make("button", {class: "step", "data-step": i, disabled: i > last, onclick: () => move(i)}, make("span", null, String(i)), lane(all[i]), make("span", null, sentence(all, i)));
		if (i === w.differs) b.classList.add("differs", view.on.fix.length > 0 ? "good" : "bad");
		return make("li", null, b);
	}));
	if (loop >= 0 && w.shown) $("steps").append(make("li", null, make("p", {class: "quiet"}, loop === last ? "From here on, nothing more happens." : `Steps ${loop + 1} to ${last} repeat forever.`)));
}

// select shows a step: by default the last one.
let at = 0;
const last = () => walked.steps.length - 1;
const pathTo = () => ({initial: walked.path.initial, steps: walked.path.steps.slice(0, at), loop: -1, property: ""});
function select(step) {
	at = Math.max(0, Math.min(step ?? Infinity, last()));
	view.at = step === null ? null : at;
	history.replaceState(null, "", urlOf(view));
	for (const b of document.querySelectorAll(".step")) {
		const current = Number(b.dataset.step) === at;
		if (current) b.setAttribute("aria-current", "step");
		else b.removeAttribute("aria-current");
		b.tabIndex = current ? 0 : -1; // the arrow keys lead to the others
	}
	const w = walked, focus = document.activeElement?.id, open = $("more")?.open ?? last() === 0;
	const button = (id, label, to) => make("button", {class: "plain", id, disabled: to < 0 || to > last(), onclick: () => move(to)}, label);
	const differs = at === w.differs && at < w.without.length;
	const was = differs && sentence(w.without, at), is = sentence(w.steps, at);
	$("stage").replaceChildren(...some([
		last() > 0 && make("div", {class: "bar"}, make("button", {class: "plain main", id: "play", onclick: play}, playing ? "❚❚ Pause" : "▶ Play"), button("back", "← Back", at - 1),
			make("span", null, `${at} of ${last()}`), button("next", "Next →", at + 1)),
		make("p", {class: "say"}, lane(w.steps[at]), " ", is),
		differs && make("p", {class: "was"}, make("b", null, `${capital(labelOf(view.found))}: `), was === is ? `${w.changed.map(f => `${f.name} was ${f.from || "empty"}, not ${f.to || "empty"}`).join("; ")}` : was),
		picture(w.pictures, at),
		make("details", {id: "fields", open: $("fields")?.open}, make("summary", null, "All fields of this state"), fields(fieldsAfter(w.steps, at))),
		make("details", {id: "more", open, ontoggle: more}, make("summary", null, at === last() ? "What can happen next?" : "What else can happen here?")),
	]));
	if (focus && !$("main").contains(document.activeElement)) ($(focus)?.disabled ? $("play") : $(focus))?.focus({preventScroll: true});
}

// move selects a step that a person has chosen.
function move(to) {
	stop();
	select(to);
	if (matchMedia("(min-width: 56rem)").matches) document.querySelector(".step[aria-current]").scrollIntoView({block: "nearest"});
}

// hidden returns text for screen readers only.
const hidden = (text) => make("span", {class: "hidden"}, text);

// picture draws the state after a step. Boxes that the step has changed are marked.
function picture(all, at) {
	const placed = all.flat().flatMap(r => r.boxes.filter(b => b.column)), columns = placed.map(b => b.column);
	const first = Math.min(...columns), width = Math.max(...placed.map(b => b.text.length));
	const table = make("table", {class: "picture"}, all[at].map(row => {
		const before = at > 0 ? all[at - 1].find(r => r.label === row.label)?.boxes ?? [] : row.boxes;
		const draw = (b) => {
			const isNew = !before.some(o => same(o, b));
			return make("span", {class: `box ${b.look ?? ""}${b.column ? " placed" : ""}${isNew ? " new" : ""}`}, b.text,
				b.look === "open" && b.column && hidden(" (not yet)"), b.look === "bad" && hidden(" (wrong)"), isNew && hidden(" (new)"), hidden(", "));
		};
		const cells = [];
		for (let c = first; all.some(rows => rows.find(r => r.label === row.label)?.boxes.some(b => b.column)) && c <= Math.max(...columns); c++) {
			const b = row.boxes.find(b => b.column === c), gone = before.find(o => o.column === c);
			cells.push(b ? draw(b) : make("span", {class: `box placed ${gone ? "gone" : "none"}`, "aria-hidden": !gone && "true"}, gone ? make("s", null, gone.text) : "·", gone && hidden(" (removed), ")));
		}
		return make("tr", null, make("th", {scope: "row"}, row.label), make("td", null, cells, row.boxes.filter(b => !b.column).map(draw)));
	}));
	table.style.setProperty("--width", `${width}ch`);
	return table;
}

// fieldsAfter returns all fields after a step. Each step lists only those that it changes.
function fieldsAfter(steps, step) {
	const all = new Map();
	steps.slice(0, step + 1).forEach((s, i) => s.fields?.forEach(f => all.set(f.name, i === step ? f : {...f, change: ""})));
	return [...all.values()];
}

// fields draws the fields of a state. Those that the step has changed are marked, with their change.
function fields(all) {
	return make("table", {class: "fields"}, all.map(f => make("tr", {class: f.change ? "changed" : null},
		make("th", {scope: "row"}, make("code", null, f.name)),
		make("td", null, make("code", null, f.change?.includes(" → ") ? f.change : f.value), f.change && !f.change.includes(" → ") && make("code", {class: "change"}, f.change)))));
}

// drawings offers the sequence chart and the graph of the path. For a bug, they are folded away at first.
function drawings(spec) {
	const w = walked, now = turn, wasOpen = (id) => $(id)?.open ?? (!spec.bug && id === "chart");
	const name = `${spec.bug || spec.name}-${w.shown && w.path.property || "trace"}`;
	const address = (type, text) => `data:${type};charset=utf-8,${encodeURIComponent(text)}`;
	const download = (extension, type, text) => make("p", null, make("a", {href: address(type, text), download: name + extension}, `Download ${name}${extension}`));
	let files;
	const part = (id, title, content) => make("details", {id, open: wasOpen(id), ontoggle: async ({target}) => {
		if (!target.open || target.childElementCount > 1) return;
		const children = await (files ??= walker.ask(question("draw", {path: w.path}))).then(content, (e) => [make("p", {class: "bad"}, capital(e.message))]);
		if (now === turn && target.childElementCount === 1) target.append(...children);
	}}, make("summary", null, title));
	$("drawings").replaceChildren(
		part("chart", "Sequence chart of these steps", (d) => [download(".svg", "image/svg+xml", d.chart), make("img", {src: address("image/svg+xml", d.chart), alt: "Sequence chart"})]),
		part("graph", "Graph of these steps", (d) => [download(".dot", "text/vnd.graphviz", d.dot), graph(w)]));
}

// graph draws the states of a path from top to bottom, with the steps between them.
function graph(w) {
	const loop = w.shown ? w.path.loop : -1, end = w.steps.length - 1;
	const changing = new Set(w.steps.flatMap(s => (s.fields ?? []).filter(f => f.change || end === 0).map(f => f.name)));
	const part = (s, i) => [
		i > 0 && make("p", {class: "edge"}, `↓ ${i} `, make("code", null, s.name)),
		make("div", {class: `node${i === end && w.shown ? (w.witness ? " good" : " bad") : ""}`}, fields(fieldsAfter(w.steps, i).filter(f => changing.has(f.name))))];
	const parts = w.steps.map(part), first = loop < 0 ? parts.length : loop + 1;
	return make("div", {class: "graph"}, parts.slice(0, first).flat(),
		loop >= 0 && make("div", {class: "loop"}, parts.slice(first).flat(), make("p", {class: "edge"}, `↺ back to the state after step ${loop}, forever`)));
}

// more lists the steps that are possible here.
async function more(e) {
	const box = e.target, now = turn, here = at;
	if (!box.open || box.childElementCount > 1) return;
	const place = await walker.ask(question("look", {path: pathTo()}));
	if (now !== turn || here !== at || box.childElementCount > 1) return;
	const path = pathTo(), others = place.steps.filter(s => s.name !== walked.path.steps[at]);
	box.append(...some([others.length === 0 && make("p", null, "Nothing."),
		make("ul", {class: "list", id: "possible"}, others.map(s => make("li", null, make("button", {class: "take", onclick: () => go({...view, path: {...path, steps: [...path.steps, s.name]}, found: null, at: null})},
			s.text ? `${s.lane} ${s.text}` : s.name, s.fault && make("small", null, s.fault)))))]));
}

// play shows one step after the other.
let playing = 0;
const pace = 1600; // milliseconds for each step
function stop() { clearInterval(playing); playing = 0; }
function play() {
	if (playing) {
		stop();
		return select(at);
	}
	playing = setInterval(() => {
		if (at + 1 >= last()) stop();
		select(at + 1);
	}, pace);
	select(at === last() ? 0 : at);
}

// table compares what can go wrong without the fix and with it.
async function table(late) {
	const parts = description.settings.filter(s => s.part), fixes = parts.length > 0 ? [[], ["on"]] : [[]];
	if (!fixes.some(f => same(f, view.on.fix))) fixes.push(view.on.fix);
	$("table").replaceChildren(make("h2", null, "What can go wrong"), searching());
	const found = [];
	for (const fix of fixes) found.push(await check(fix));
	if (late()) return;
	const names = [...new Set(found.flatMap(c => c.results.map(r => r.property)))];
	const rows = names.map(n => found.map(c => c.results.find(r => r.property === n)));
	const bad = rows.filter(row => row.some(r => r && isBad(r))), good = rows.filter(row => row.every(r => r?.verdict === "holds"));
	const undecided = rows.filter(row => !bad.includes(row) && row.some(r => r?.status === "incomplete")).map(row => row.find(r => r).property);
	const order = (row) => row.filter(r => r && isBad(r)).length;
	const cell = (r, i) => make("td", null, !r ? "" : isBad(r) && !r.path ? make("span", {class: "bad"}, `✗ ${r.verdict}`) : isBad(r) ? make("a", {class: "bad", href: urlOf({...view, on: {...view.on, fix: fixes[i]}, path: r.path, found: null, at: null})}, `✗ ${plural(r.path?.steps.length ?? 0, "step")}`)
		: r.verdict !== "holds" ? r.verdict : outcomeOf(found[i], r.property)?.problem ? "not this way, but see above"
		: make("span", {class: "good"}, r.status === "vacuous" ? "✓ vacuously" : found[i].cut > 0 ? "✓ not within the bounds" : "✓ never"));
	const outcomes = (c, i) => c.assessment && [make("p", null, make("b", null, `${capital(labelOf(fixes[i]))}: `), c.summary), make("ul", {class: "outcomes"}, c.assessment.outcomes.map(o =>
		make("li", null, `${capital(o.text)}: `, o.problem ? problemLink(o.problem, o.verdict, fixes[i]) : make("b", null, o.verdict), make("small", null, o.problem?.window))))];
	const open = bad.filter(row => row[1] && isBad(row[1])).length;
	$("table").replaceChildren(...some([
		make("h2", null, "What can go wrong"),
		found.flatMap(outcomes),
		bad.length > 0 && make("table", {class: "results"},
			fixes.length > 1 && make("tr", null, make("td"), fixes.map(f => make("th", {scope: "col"}, capital(labelOf(f))))),
			bad.sort((a, b) => order(a) - order(b)).map(row => make("tr", null, make("th", {scope: "row"}, capital(row.find(r => r && isBad(r)).meaning), make("small", null, row.find(r => r?.gap)?.gap)), row.map(cell)))),
		open > 0 && fixes.length > 1 && make("p", null, `The fix does not help against ${open === 1 ? "the last one" : `the last ${open}`}.`),
		parts.length > 1 && make("details", null, make("summary", null, `The fix has ${parts.length} parts`), make("ul", null, parts.map(s => make("li", null, capital(s.doc))))),
		good.length > 0 && make("details", null, make("summary", null, `${plural(good.length, bad.length > 0 ? "other property" : "property").replace("ys", "ies")} ${good.length === 1 ? "holds" : "hold"}`),
			make("ul", null, good.map(row => make("li", null, capital(row.find(r => r).meaning))))),
		undecided.length > 0 && make("p", null, `Incomplete: ${undecided.join(", ")}.`),
		[...new Set(found.flatMap(vacuous))].map(text => make("p", null, text)),
		found.some(c => c.failed) && make("button", {class: "plain", id: "again", onclick: () => { found.forEach(c => answers.delete(c.failed)); show(); }}, "Search again"),
		found.map((c, i) => make("p", {class: "quiet"}, fixes.length > 1 && `${capital(labelOf(fixes[i]))}: `, extent(c))),
		make("p", {class: "quiet"}, "A model is smaller than the real system. What holds here can still fail with more servers, crashes or data."),
		make("p", {class: "quiet"}, "In a terminal: ", make("code", null, description.command)),
	]));
}

// settings shows a form that changes the scenario, the settings and the fixes. Each change is checked again.
function settings(spec) {
	const again = (on) => go(begin(view.spec, {...view.on, ...on}));
	const choose = (label, doc, values, value, change) => make("label", null, make("b", null, label), " ",
		make("select", {id: `set ${label}`, onchange: (e) => change(e.target.value)}, values.map(v => make("option", {value: v, selected: v === value}, v || "default"))), " ", doc);
	const on = description.settings.filter(s => s.fix && s.value === "on").map(s => s.name), parts = description.settings.filter(s => s.part).map(s => s.name);
	const toggle = (name, checked) => {
		const fix = description.settings.map(s => s.name).filter(n => n === name ? checked : on.includes(n));
		again({fix: fix.length > 0 && same(fix, parts) ? ["on"] : fix});
	};
	const scenario = spec.scenarios.length > 1 && choose("Scenario", spec.scenarios.find(s => s.name === view.on.scenario)?.doc,
		spec.scenarios.map(s => s.name), view.on.scenario, (scenario) => again({scenario, set: {}}));
	const all = description.settings.map((s, i) => s.fix
		? make("label", null, make("input", {type: "checkbox", id: `fix ${s.name}`, checked: s.value === "on", onchange: (e) => toggle(s.name, e.target.checked)}), " ", make("b", null, s.name), " ", s.doc)
		: choose(s.name, s.doc, [...new Set([...description.values[i], s.value])], s.value, (v) => again({set: {...view.on.set, [s.name]: v}})));
	const folded = make("details", {id: "all-settings", open: $("all-settings")?.open ?? !scenario}, make("summary", null, "Settings and fixes"), all);
	$("settings").replaceChildren(...some([(scenario || all.length > 0) && make("h2", null, "Change the system"), scenario, all.length > 0 && folded]));
}

document.addEventListener("keydown", (e) => {
	const row = document.activeElement?.closest(".step"), by = {ArrowLeft: -1, ArrowRight: 1}[e.key] ?? (row && {ArrowUp: -1, ArrowDown: 1}[e.key]);
	if (!by || !walked || !$("stage") || e.altKey || e.ctrlKey || e.metaKey || document.activeElement?.matches("select")) return;
	e.preventDefault();
	move((row ? Number(row.dataset.step) : at) + by);
	if (row) document.querySelector(".step[aria-current]").focus();
});
addEventListener("hashchange", show);
if (location.hash === "" && page.start) history.replaceState(null, "", urlOf(begin(page.start, page.known.find(k => k.question.spec === page.start)?.question.on)));
show();
