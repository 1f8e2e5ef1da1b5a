
// This script converts between views and URLs. A view is what the page shows:
//
//	spec         the name of a spec, or null for the list of all; in a URL also the ID of a known bug
//	bug          the ID of the selected known bug of that spec, or ""
//	selection    its scenario, settings and fixes: {scenario, set, fix}
//	path         the steps to show (the Go type Path), or null for the first counterexample
//	property     if there is no path, the property whose counterexample to show
//	originalFix  the fixes with which the path was found, or null if they are those of the selection
//	step         the selected step, or null for the last one

const urlParameters = ["spec", "bug", "scenario", "fix", "property", "initial", "step", "loop", "found", "at"];
const settingPrefix = "set.";

let viewHash; // the part of the URL that the current view was read from, or last saved as

// saveView writes the current view into the URL. A click changes the URL a moment before the page hears of it. In that
// moment saveView does nothing, or it would undo the click.
function saveView() {
	if (location.hash !== viewHash) return;
	history.replaceState(null, "", urlOf(view));
	viewHash = location.hash;
}

// parseURL returns the view in the URL of the page. Its field unknown is the first unknown parameter, if any.
function parseURL() {
	const params = new URLSearchParams(location.hash.slice(1));
	const number = (name, fallback) => /^\d{1,9}$/.test(params.get(name)) ? Number(params.get(name)) : fallback;
	const v = {
		spec: params.get("spec"),
		bug: params.get("bug") ?? "",
		selection: {scenario: params.get("scenario") ?? "", set: {}, fix: params.getAll("fix")},
		path: null,
		property: params.get("property") ?? "",
		originalFix: params.has("found") ? params.getAll("found").filter((fix) => fix !== "") : null,
		step: number("at", null),
	};
	for (const [name, value] of params) {
		if (name.startsWith(settingPrefix)) v.selection.set[name.slice(settingPrefix.length)] = value;
		else if (!urlParameters.includes(name)) v.unknown ??= name;
	}
	if (params.has("initial")) {
		v.path = {initial: number("initial", 0), steps: params.getAll("step"), loop: number("loop", -1), property: v.property};
	}
	return v;
}

// urlOf returns the URL of a view.
function urlOf(v) {
	const params = new URLSearchParams({spec: v.spec});
	if (v.bug) params.set("bug", v.bug);
	if (v.selection.scenario) params.set("scenario", v.selection.scenario);
	for (const [name, value] of Object.entries(v.selection.set)) params.set(settingPrefix + name, value);
	for (const fix of v.selection.fix) params.append("fix", fix);
	const property = v.path ? v.path.property : v.property;
	if (property) params.set("property", property);
	if (v.originalFix?.length === 0) params.set("found", ""); // found without fixes
	for (const fix of v.originalFix ?? []) params.append("found", fix);
	if (v.path) {
		params.set("initial", v.path.initial);
		for (const step of v.path.steps) params.append("step", step);
		if (v.path.loop >= 0) params.set("loop", v.path.loop);
		if (v.step !== null) params.set("at", v.step);
	}
	return "#" + params;
}

// startView returns the view that opens a spec, or one of its known bugs. The selection may be incomplete.
function startView(spec, selection, bug = "") {
	return {spec, bug, selection: {scenario: "", set: {}, fix: [], ...selection}, path: null, property: ""};
}

// viewOfPath returns the current view with a path that was found with the given fixes. If the steps of the path are
// omitted, the view names only its property.
function viewOfPath(path, fix = view.selection.fix) {
	const shown = path?.omitted ? {path: null, property: path.property} : {path};
	return {...view, selection: {...view.selection, fix}, ...shown, originalFix: null, step: null};
}

// lengthText returns the number of steps of a path, such as "3 steps".
const lengthText = (path) => plural(path.omitted ?? path.steps.length, "step");

// emptyPath returns the path that consists of the first initial state.
const emptyPath = (property = "") => ({initial: 0, steps: [], loop: -1, property});

const linkTo = (v, text) => make("a", {href: urlOf(v)}, text);

function navigate(v) {
	location.hash = urlOf(v);
}
