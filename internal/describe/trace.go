// Package describe turns states and behaviours into text and pictures for people: the fields of a
// state, a [Trace] with the spec's sentences, a sequence chart ([Flows]), and the reason for a
// violation ([Why]). It is slow and uses reflection, so searches call it only for their results.
package describe

import (
	"maps"
	"slices"

	"mc/internal/machine"
	"mc/model/result"
)

// maxTraceFields is the maximum number of fields in all states of a trace. They take
// some hundred MB of memory, and more in a file.
const maxTraceFields = 1 << 21

// Trace converts a behaviour into a trace, in which each step has the fields of its state as text. The fields include
// those of the abstract states of refinements.
//
// To limit the size of the trace, the number of states times the number of the spec's fields in each is at most
// maxTraceFields. If not all fields fit, the trace keeps those that change closest to the end of the behaviour.
func Trace(m *machine.Machine, b *machine.Behaviour) *result.Trace {
	visible := lastChanged(m, b, maxTraceFields/len(b.States))
	t := &result.Trace{
		Spec: m.Name, Config: m.Config, Lanes: m.Lanes, Loop: b.Loop, Omitted: len(m.Fields) - len(visible),
		Machine: m, Behaviour: b,
	}
	if b.Fault != nil {
		t.Fault = b.Fault.Error()
	}
	for i, state := range b.States {
		var step result.TraceStep
		if i > 0 {
			step = stepOf(m, b.States[i-1], state, b.Labels[i-1])
		}
		step.Fields = fieldsOf(m, visible, state)
		step.Picture = Picture(m, state)
		t.Steps = append(t.Steps, step)
	}
	return t
}

// TraceOfEnd converts the last mostSteps steps of a behaviour to text, or all steps if mostSteps is 0. It keeps more
// steps if it would otherwise cut into the loop of a lasso. See [Trace].
func TraceOfEnd(m *machine.Machine, b *machine.Behaviour, mostSteps int) *result.Trace {
	skipped := b.Steps() - mostSteps
	if b.Loop != machine.NoLoop {
		skipped = min(skipped, b.Loop)
	}
	if mostSteps == 0 || skipped <= 0 {
		return Trace(m, b)
	}
	end := &machine.Behaviour{States: b.States[skipped:], Labels: b.Labels[skipped:], Loop: b.Loop, Fault: b.Fault}
	if b.Loop != machine.NoLoop {
		end.Loop -= skipped
	}
	t := Trace(m, end)
	t.Skipped, t.Behaviour = skipped, b
	return t
}

// stepOf describes the step from s to t, without the state t.
func stepOf(m *machine.Machine, s, t []byte, by machine.Label) result.TraceStep {
	a := &m.Actions[m.ActionOf(by)]
	// If the spec's Draw function panics, the step only lacks its drawing. mc vet reports that fault.
	d, _ := draw(m, s, t, by)
	return result.TraceStep{
		Instance: m.Instance(s, by), Doc: a.Doc, Location: a.Location(),
		Lane: d.Lane, Text: d.Text, Messages: d.Messages, OnlyTime: d.OnlyTime,
	}
}

// lastChanged returns all fields if there are at most limit, and otherwise up to limit fields that
// the behaviour changes last.
func lastChanged(m *machine.Machine, b *machine.Behaviour, limit int) []machine.StateField {
	if len(m.Fields) <= limit {
		return m.Fields
	}
	chosen := map[int]bool{}
	for i := b.Steps(); i > 0 && len(chosen) < limit; i-- {
		for f := range m.Fields {
			if len(chosen) < limit && m.FieldDiffers(f, b.States[i-1], b.States[i]) {
				chosen[f] = true
			}
		}
	}
	var fields []machine.StateField
	for _, f := range slices.Sorted(maps.Keys(chosen)) {
		fields = append(fields, m.Fields[f])
	}
	return fields
}

// draw returns the lane, sentence and messages of a step. They are missing if the spec's Draw panics.
func draw(m *machine.Machine, s, t []byte, by machine.Label) (d machine.Drawing, fault *machine.Fault) {
	if m.Spec.Draw == nil { // all steps are on the first lane
		return machine.Drawing{Lane: m.Lanes[0]}, nil
	}
	defer func() {
		if r := recover(); r != nil {
			fault = machine.FaultOf(r, "Draw")
		}
	}()
	action, argIndices := m.Locate(by)
	element := m.Move(s, by).Element            // what the step picks from a collection, such as a message, or nil
	before, after := m.Scratch(s), m.Scratch(t) // copies, in case Draw writes to them
	d = m.Spec.Draw(m.Actions[action].Name, argIndices, element, before, after)
	// The texts come from the spec, and may not be valid UTF-8.
	d.Text = machine.Escape(d.Text)
	for i := range d.Messages {
		msg := &d.Messages[i]
		msg.ID, msg.Text, msg.Reply = machine.Escape(msg.ID), machine.Escape(msg.Text), machine.Escape(msg.Reply)
	}
	return d, nil
}

// DrawFault returns the fault if the spec's Draw panics on the step from s to t, or nil.
func DrawFault(m *machine.Machine, s, t []byte, by machine.Label) *machine.Fault {
	_, fault := draw(m, s, t, by)
	return fault
}

// Sentence returns the spec's sentence about the step from s to t, or "".
func Sentence(m *machine.Machine, s, t []byte, by machine.Label) string {
	d, _ := draw(m, s, t, by)
	return d.Text
}

// Lasts returns the spec's explanation of why the violation of a property lasts in a state: why no step ends it. It
// returns "" if the property has no function for that, or if the function panics.
func Lasts(m *machine.Machine, property int, state []byte) string {
	p := &m.Properties[property]
	if p.Lasts == nil {
		return ""
	}
	defer func() { _ = recover() }()
	return machine.Escape(p.Lasts(m.Decode(state)))
}
