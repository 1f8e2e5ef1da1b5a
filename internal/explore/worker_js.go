package explore

import (
	"context"
	"syscall/js"

	"mc/model"
)

// Serve answers the questions that a page sends to this web worker. It does not return.
// Each message is a question. The worker responds with numbers, which are the progress of
// a search, and then with the answer.
func Serve(specs []*model.Entry) {
	worker := js.Global()
	worker.Set("onmessage", js.FuncOf(func(_ js.Value, args []js.Value) any {
		question := []byte(args[0].Get("data").String())
		go func() { // a search must not block the event loop
			answer := Answer(context.Background(), specs, question, func(states uint64) { worker.Call("postMessage", float64(states)) })
			worker.Call("postMessage", string(answer))
		}()
		return nil
	}))
	worker.Call("postMessage", `"ready"`)
	select {}
}
