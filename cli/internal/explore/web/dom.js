
// This script has helpers for elements and text.

const $ = (id) => document.getElementById(id);
const equal = (a, b) => JSON.stringify(a) === JSON.stringify(b);

// present flattens a list of children and removes the absent ones. So "condition && child" is a valid child.
const present = (children) => children.flat().filter((c) => c !== null && c !== undefined && c !== false && c !== "");

// fill replaces the children of the element with the given id. If that removes the focused element, the new element with
// the same id gets the focus.
function fill(id, ...children) {
	const focused = document.activeElement;
	$(id).replaceChildren(...present(children));
	dropRepeatedTooltips($(id));
	if (focused?.id && !focused.isConnected) $(focused.id)?.focus({preventScroll: true});
}

// make returns an element. Strings among its children become text, never markup.
function make(tag, attributes, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(attributes ?? {})) {
		if (name.startsWith("on")) element[name] = value;
		else if (value === true) element.setAttribute(name, "");
		else if (value !== undefined && value !== null && value !== false) element.setAttribute(name, value);
	}
	const tooltips = !tagsWithoutTooltips.has(tag);
	const parts = present(children).flatMap((c) => typeof c === "string" && tooltips ? withTooltips(c) : c);
	element.append(...parts.flatMap((c) => typeof c === "string" ? withBreaks(c) : c));
	return element;
}

// withBreaks lets a line break after a dot or a slash inside a name, such as DeadNodeHandler.onMessage. Otherwise the
// browser would break a name that is too long for a line at any letter.
function withBreaks(text) {
	return text.split(/(?<=[./])(?=[A-Za-z]{4})/).flatMap((part) => [document.createElement("wbr"), part]).slice(1);
}

const paragraph = (...children) => make("p", null, ...children);
const quietParagraph = (...children) => make("p", {class: "quiet"}, ...children);
const forScreenReaders = (text) => make("span", {class: "hidden"}, text);

// foldedList returns a list that opens when the reader clicks on its title.
function foldedList(title, items) {
	return make("details", null, make("summary", null, title), make("ul", null, items.map((item) => make("li", null, item))));
}

const tagsWithoutTooltips = new Set(["abbr", "option", "code", "h1", "h2", "a", "summary"]);
let glossary = new Map(); // explanations by term, in lower case
let termPattern = null; // matches the terms; null if there are none

// setGlossary sets the terms that get tooltips.
function setGlossary(terms) {
	glossary = new Map(terms.map((term) => [term.name.toLowerCase(), term.doc]));
	const longestFirst = terms.map((term) => term.name).sort((a, b) => b.length - a.length);
	const escaped = longestFirst.map((name) => name.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
	termPattern = terms.length > 0 ? new RegExp(`\\b(${escaped.join("|")})(?=s?\\b)`, "i") : null;
}

// withTooltips splits a text into strings and elements with a tooltip, one for each term of the glossary.
function withTooltips(text) {
	if (!termPattern) return [text];
	// The pattern has one group, so split returns the terms at the odd positions.
	return text.split(termPattern).map((part, i) => i % 2 ? make("abbr", {title: glossary.get(part.toLowerCase())}, part) : part);
}

// dropRepeatedTooltips keeps only the first tooltip for each term in a box, since many underlines make a text hard to read.
function dropRepeatedTooltips(box) {
	const seen = new Set();
	for (const tooltip of box.querySelectorAll("abbr")) {
		const term = tooltip.textContent.toLowerCase();
		if (seen.has(term)) tooltip.replaceWith(...tooltip.childNodes);
		seen.add(term);
	}
}

// plural returns a number and a noun, such as "1,024 states".
function plural(n, singular, pluralForm = singular + "s") {
	return `${n.toLocaleString("en")} ${n === 1 ? singular : pluralForm}`;
}

// capitalize begins a sentence with a capital, unless it begins with a name such as go.etcd.io/raft.
function capitalize(text) {
	return /^[a-z-]+(\s|$)/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
}
