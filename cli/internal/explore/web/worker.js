
// The first message is the compiled module. It replaces this handler with its own.
onmessage = async (message) => {
	const go = new Go();
	const instance = await WebAssembly.instantiate(message.data, go.importObject);
	await go.run(instance);
	postMessage(JSON.stringify({error: "the checker has crashed; reload the page"}));
};
