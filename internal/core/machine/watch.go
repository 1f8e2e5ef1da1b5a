package machine

import (
	"sync"

	"mc/internal/core/opaque"
)

// Watch collects the workers of some machines, so that another goroutine can find a call of the
// spec that does not return. A search knows its workers, but an explanation creates them wherever
// it needs one. The zero value is ready to use.
type Watch struct {
	lock    sync.Mutex
	workers []*Worker
}

// Machine returns a copy of m that adds its workers to w. Only one goroutine may use that copy.
func (w *Watch) Machine(m *Machine) *Machine {
	watched := *m
	watched.watch = w
	watched.caller = watched.NewWorker()
	return &watched
}

// Watched returns a copy of a search or trace, with a machine from [Watch.Machine].
func Watched[T any, P interface {
	*T
	opaque.Embedder[*Machine]
}](w *Watch, original P) P {
	watched := *original
	Attach(P(&watched), w.Machine(Of(original)))
	return &watched
}

// Workers returns the workers so far, oldest first. It may be called from any goroutine.
func (w *Watch) Workers() []*Worker {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.workers
}

func (w *Watch) add(worker *Worker) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.workers = append(w.workers, worker)
}

// Enter records a call of the spec on a state, for code that makes this call without a [Worker].
// Call leave when the spec has returned; calls must not nest. index is a label or a property index,
// as in [Call]. Enter does nothing unless m comes from [Watch.Machine].
func (m *Machine) Enter(kind CallKind, index int, state []byte) (leave func()) {
	if m.watch == nil {
		return func() {}
	}
	m.caller.load(m.Clone(state))
	m.caller.call.begin(kind, index)
	return m.caller.call.end
}
