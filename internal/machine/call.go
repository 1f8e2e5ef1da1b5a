package machine

import (
	"time"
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
	CallView                     // Spec.View
	CallRename                   // a renaming of symmetric members
)

const lastCallKind = CallRename

// Where returns the name of the called function for Fault.Where.
func (m *Machine) Where(c *Call) string {
	switch c.Kind {
	case CallStep:
		return m.nameOfStep(c)
	case CallWithin:
		return whereWithin
	case CallTerminal:
		return whereTerminal
	case CallView:
		return "View"
	case CallProperty:
		return "property " + m.Properties[c.Property].Name
	}
	return WhereRename
}

// nameOfStep returns the action and the arguments of a call of the kind CallStep.
//
// An argument may be an element of a collection in the state. Finding that element calls the spec, and that may be the
// very call that does not return. So after a second, nameOfStep settles for the element's place in the collection.
func (m *Machine) nameOfStep(c *Call) string {
	if m.Actions[m.ActionOf(c.Label)].Element == nil {
		return m.Instance(nil, c.Label).String()
	}
	withElement := make(chan Instance, 1)
	go func() { withElement <- m.Instance(c.State, c.Label) }()
	select {
	case in := <-withElement:
		return in.String()
	case <-time.After(time.Second):
		return m.Instance(nil, c.Label).String()
	}
}

const (
	whereWithin   = "bound Within"
	whereTerminal = "Terminal"
	// WhereRename is the Fault.Where of a function that renames symmetric members.
	WhereRename = "renaming"
)

// callRecord describes a worker's current call of the spec, so that a panic or a hang can be attributed. In memory it
// is followed by the state passed to the function and, for a step invariant, the successor.
type callRecord struct {
	turn  uint64 // odd while a function of the spec runs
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

// end records that the call has returned.
func (c *callRecord) end() { c.turn++ }

// recordSize returns the size in words of a worker's record: a callRecord and two states. It is rounded up to pairs
// of cache lines, because some processors fetch both lines of a pair.
func (m *Machine) recordSize() int {
	const pairWords = 16
	words := recordWords + 2*m.StateBytes/wordBytes
	return (words + pairWords - 1) / pairWords * pairWords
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
	case r.kind == CallStep, r.kind == CallProperty, r.kind > lastCallKind:
		return nil // the index or kind is out of range: the worker is just writing the record
	}
	state := make([]uint64, m.StateBytes/wordBytes)
	for i := range state { // unlike copy, a loop is hidden from the race detector
		state[i] = record[recordWords+i]
	}
	c.State = m.stateAt(unsafe.Pointer(&state[0]))
	return c
}

// progress implements Worker.Progress. It is marked norace because the worker writes the record without locks.
//
//go:norace
func progress(record []uint64) (number uint64, calling bool) {
	r := (*callRecord)(unsafe.Pointer(&record[0]))
	// During an expansion, only index advances.
	return r.turn<<32 | uint64(r.index), r.turn%2 == 1
}
