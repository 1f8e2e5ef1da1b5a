package concurrent

import (
	"context"
	"sync"
	"testing"

	"mc/modeltest"
)

type gate struct{ cancel, wait func() }

func testGate(t *testing.T, start func() gate) {
	t.Helper()
	modeltest.Concurrent(t, gateSpec, modeltest.Adapter[gate, flag]{
		New:   func(testing.TB, flag) gate { return start() },
		Do:    modeltest.Steps{"Cancel": func(g gate) { g.cancel() }, "Wait": func(g gate) { g.wait() }},
		Waits: []string{"Wait"},
	})
}

// Broadcast runs without the lock, so it can fall between the check of the context and Wait.
func TestBugCondContext(t *testing.T) {
	testGate(t, func() gate {
		cond := sync.NewCond(new(sync.Mutex))
		ctx, cancel := context.WithCancel(context.Background())
		return gate{cancel, func() {
			stop := context.AfterFunc(ctx, func() {
				cond.Broadcast()
			})
			defer stop()
			cond.L.Lock()
			defer cond.L.Unlock()
			for ctx.Err() == nil {
				cond.Wait()
			}
		}}
	})
}

// Two calls of Cancel both see an open channel and close it.
func TestBugDoubleClose(t *testing.T) {
	testGate(t, func() gate {
		done := make(chan struct{})
		cancel := func() {
			select {
			case <-done:
			default:
				close(done)
			}
		}
		return gate{cancel, func() { <-done }}
	})
}
