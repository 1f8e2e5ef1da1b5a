package explore

import (
	"context"
	"syscall/js"

	"mc/model"
)

// Serve responds to the requests that a page sends to this web worker. It does not return. For each
// request, the worker posts numbers, which are the progress of a search, and then the response.
func Serve(specs []*model.Definition) {
	worker := js.Global()
	progress := func(states uint64) { worker.Call("postMessage", float64(states)) }
	worker.Set("onmessage", js.FuncOf(func(_ js.Value, args []js.Value) any {
		request := []byte(args[0].Get("data").String())
		go func() { // a search must not block the event loop
			response := Respond(context.Background(), specs, request, progress)
			worker.Call("postMessage", string(response))
		}()
		return nil
	}))
	worker.Call("postMessage", `"ready"`) // in JSON, like every response; the page waits for it
	select {}
}
