"use strict";

// The scripts of this folder are joined into one: see scripts in page.go. This one sends requests to the
// model checker. Requests and responses are the JSON of package explore.

// page is the Go type Page: the responses that readers need first.
const page = JSON.parse(document.getElementById("precomputed").textContent);

// A page that was written to a file contains the model checker as WebAssembly, and runs it in web
// workers. Otherwise its size is 0, and a server responds.
const standalone = Number(document.getElementById("worker").dataset.size) > 0;

// The module is the last and largest part of the file, so it is compiled when the page has loaded.
const pageLoaded = new Promise((resolve) => addEventListener("load", resolve));
const wasmModule = standalone && pageLoaded.then(compileModule);
const workerURL = standalone && URL.createObjectURL(new Blob([document.getElementById("worker").textContent], {type: "text/javascript"}));

// compileModule returns the compiled WebAssembly module of the page.
async function compileModule() {
	const gzipped = Uint8Array.from(atob(document.getElementById("module").textContent), (c) => c.charCodeAt(0));
	const stream = new Blob([gzipped]).stream().pipeThrough(new DecompressionStream("gzip"));
	return WebAssembly.compile(await new Response(stream).arrayBuffer());
}

// parseResponse returns the response in a JSON text, or throws its error.
function parseResponse(text) {
	const response = JSON.parse(text);
	if (response?.error) throw new Error(response.error);
	return response;
}

// A WorkerBackend handles requests in a web worker, one after the other.
class WorkerBackend {
	#worker = null;
	#queue = Promise.resolve(); // settles when all earlier requests have
	#rejectCurrent = () => {};
	#stops = 0;

	// send returns the response to a request. During a search it calls progress with the number of states.
	send(request, progress = () => {}) {
		const stops = this.#stops;
		const response = this.#queue.then(async () => {
			const module = await wasmModule;
			if (stops !== this.#stops) throw new Error("stopped");
			if (!this.#worker) {
				this.#worker = new Worker(workerURL);
				await this.#post(module);
			}
			return this.#post(JSON.stringify(request), progress);
		});
		this.#queue = response.catch(() => {});
		return response;
	}

	// stop ends the current request and those that wait for it, with an error.
	stop() {
		this.#stops++;
		this.#worker?.terminate();
		this.#worker = null;
		this.#rejectCurrent(new Error("stopped"));
	}

	#post(message, progress) {
		return new Promise((resolve, reject) => {
			this.#rejectCurrent = reject;
			this.#worker.onerror = (event) => reject(new Error(event.message));
			this.#worker.onmessage = ({data}) => {
				if (typeof data === "number") return progress(data);
				try {
					resolve(parseResponse(data));
				} catch (error) {
					reject(error);
				}
			};
			this.#worker.postMessage(message);
		});
	}
}

// A ServerGoneError reports that the server of the page cannot be reached.
class ServerGoneError extends Error {
	constructor() {
		super("The program that serves this page has ended. Start it again and open its new address");
	}
}

// A ServerBackend sends requests to the server of the page. It has the methods of a WorkerBackend.
class ServerBackend {
	#controller = new AbortController();

	async send(request, progress = () => {}) {
		const options = {method: "POST", body: JSON.stringify(request), signal: this.#controller.signal};
		const response = await fetch("ask", options).catch((error) => {
			throw error instanceof TypeError ? new ServerGoneError() : error;
		});
		if (!response.ok) throw new Error(await response.text());

		// Each complete line is a number of states. The JSON follows them, without a line break.
		const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
		let rest = "";
		for (;;) {
			const {done, value} = await reader.read();
			if (done) return parseResponse(rest);
			const lines = (rest + value).split("\n");
			rest = lines.pop();
			if (lines.length > 0) progress(Number(lines.at(-1)));
		}
	}

	stop() {
		this.#controller.abort(new Error("stopped"));
		this.#controller = new AbortController();
	}
}

// Searches have a backend of their own, so that the other requests do not wait for them.
const Backend = standalone ? WorkerBackend : ServerBackend;
const stepBackend = new Backend(), searchBackend = new Backend();

// selectionKey returns a selection, which may be missing, in a form that does not depend on order or types.
function selectionKey(selection) {
	if (!selection) return null;
	const settings = Object.entries(selection.set).map(([name, value]) => [name, String(value)]);
	return [selection.scenario, settings.sort(), [...selection.fix].sort()];
}

// requestKey returns the same text for equal requests.
function requestKey({ask, spec, bug, selection, path, original}) {
	const key = [ask, spec, bug ?? "", selectionKey(selection)];
	if (ask === "check") key.push(path?.property ?? "");
	if (ask === "replay") key.push(path.initial, path.steps, path.loop, path.property, selectionKey(original));
	return JSON.stringify(key);
}

// responses maps the keys of requests to precomputed responses, and to promises of search results.
const responses = new Map(page.precomputed.map((p) => [requestKey(p.request), p.response]));

// send returns the response to a request that needs no search.
async function send(request) {
	return responses.get(requestKey(request)) ?? stepBackend.send(request);
}
