package machine

import (
	"sync"
	"unsafe"
)

// Call is a call of a spec's function that has not returned.
type Call struct {
	Kind     CallKind
	Label    Label  // for CallStep
	Property int    // for CallProperty
	State    []byte // argument of the function
}

// CallKind is the kind of function that a Call calls.
type CallKind uint32

// The kinds of functions that a Worker calls.
const (
	CallStep     CallKind = iota // a guard or effect
	CallWithin                   // Spec.Within
	CallTerminal                 // Spec.Terminal
	CallProperty                 // a property's predicate
	CallRename                   // a renaming of symmetric members
)

// Where returns the name of the called function for Fault.Where.
func (m *Machine) Where(c *Call) string {
	switch c.Kind {
	case CallStep:
		return m.InstanceIn(c.State, c.Label).String()
	case CallWithin:
		return whereWithin
	case CallTerminal:
		return whereTerminal
	case CallProperty:
		return "property " + m.Properties[c.Property].Name
	}
	return whereRename
}

const (
	whereWithin   = "bound Within"
	whereTerminal = "Terminal"
	whereRename   = "renaming"
)

// callRecord describes a worker's current call. In memory it is followed by the state
// passed to the function and, for a step invariant, the successor. A record contains no
// pointers, so it can be outside the Go heap, where another process can read it after a
// crash.
type callRecord struct {
	turn  uint64 // odd while a function of the spec runs; 0 if the record is unused
	kind  CallKind
	index uint32 // the label or property
}

const recordWords = int(unsafe.Sizeof(callRecord{}) / wordBytes)

// begin records the start of a call. Expanding a state is a single call that only
// updates the label. This costs one store, since no other core reads the record.
func (c *callRecord) begin(kind CallKind, index int) {
	c.turn++
	c.kind, c.index = kind, uint32(index)
}

func (c *callRecord) end() { c.turn++ }

// recordSize returns the size of a worker's record in words. It is a multiple of two
// cache lines, because some processors fetch pairs of them.
func (m *Machine) recordSize() int {
	const pair = 16
	return (recordWords + 2*m.StateBytes/wordBytes + pair - 1) / pair * pair
}

// recordArena allocates the records of a machine's workers from given memory.
type recordArena struct {
	mu   sync.Mutex
	free []uint64
}

// RecordIn makes new workers of m record their calls in the given memory until it is
// full. The memory must be zero. The function forget clears it again. If this process
// crashes, another one that shares the memory can read the calls with RecordedCalls.
func (m *Machine) RecordIn(memory []uint64) (forget func()) {
	a := &recordArena{free: memory}
	m.records = a
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		clear(memory[:len(memory)-len(a.free)])
		a.free = nil
	}
}

// RecordedCalls returns the calls that were running when the process that called
// RecordIn ended.
func (m *Machine) RecordedCalls(memory []uint64) (calls []*Call) {
	for size := m.recordSize(); len(memory) >= size && memory[0] != 0; memory = memory[size:] {
		if c := m.callIn(memory); c != nil {
			calls = append(calls, c)
		}
	}
	return calls
}

// newRecord returns memory for a new worker's record.
func (m *Machine) newRecord() []uint64 {
	size := m.recordSize()
	if a := m.records; a != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		if len(a.free) >= size {
			r := a.free[:size:size]
			a.free = a.free[size:]
			return r
		}
	}
	return make([]uint64, size)
}

// callIn returns the call in a record, or nil. It is marked norace because the worker
// may be stuck on another goroutine and never synchronize again.
//
//go:norace
func (m *Machine) callIn(record []uint64) *Call {
	r := (*callRecord)(unsafe.Pointer(&record[0]))
	c := &Call{Kind: r.kind}
	switch {
	case r.turn%2 == 0:
		return nil
	case r.kind == CallStep && int(r.index) < m.Instances:
		c.Label = Label(r.index)
	case r.kind == CallProperty && int(r.index) < len(m.Properties):
		c.Property = int(r.index)
	case r.kind == CallStep, r.kind == CallProperty, r.kind > CallRename:
		return nil // partly written
	}
	state := make([]uint64, m.StateBytes/wordBytes)
	for i := range state {
		state[i] = record[recordWords+i]
	}
	c.State = m.bytesOf(unsafe.Pointer(&state[0]))
	return c
}

// progress returns a number that changes while the worker makes progress, and whether a
// call is running.
//
//go:norace
func progress(record []uint64) (number uint64, calling bool) {
	r := (*callRecord)(unsafe.Pointer(&record[0]))
	return r.turn<<32 | uint64(r.index), r.turn%2 == 1
}

// Repeat makes a call again and ignores its result.
func (m *Machine) Repeat(c *Call) {
	w, state := m.NewWorker(), m.bytesOf(unsafe.Pointer(&c.State[0]))
	switch {
	case c.Kind == CallStep:
		_, _, _ = w.Step(state, c.Label)
	case c.Kind == CallWithin:
		_, _ = w.Within(state)
	case c.Kind == CallTerminal:
		_, _ = w.Terminal(state)
	case c.Kind == CallRename:
		_ = w.Canonize(state)
	case m.Properties[c.Property].Kind.Scope() == OnSteps:
		batch := m.NewBatch(16)
		_ = w.Expand(state, batch)
		for i := range batch.Len() {
			_, _ = w.JudgeStep(state, batch.State(i), []int{c.Property})
		}
	default:
		_, _ = w.Values(c.Property, state)
	}
}
