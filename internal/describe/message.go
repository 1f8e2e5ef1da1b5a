package describe

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// The sample of states around a trace has at most about this many states and bytes.
const (
	sampleStates = 1 << 11
	sampleBytes  = 1 << 20
)

// ShortenMessages leaves out of the messages in t the fields that their kind does not use. A message is a record in a
// collection. Its kind is its type, together with its first field if the name of that ends in Kind or Type.
//
// A field is unused if it is zero in all messages of the kind, in t and in a sample of the states around it. The trace
// alone would not do: all its votes may come from server 0. Even all requests in the sample may, so a field of a named
// type is used if another field of that type is. If taking the sample fails, or ctx ends first, t stays as it is.
func ShortenMessages(ctx context.Context, t *result.Trace) {
	m, states := t.Machine, t.Behaviour.States[t.Skipped:]
	if !slices.ContainsFunc(m.Fields, func(f machine.StateField) bool { return f.Collection() != machine.NoCollection }) {
		return
	}
	short := Guarded(ctx, m, func(w *machine.Worker) map[string]string { return shortTexts(w, states) })
	if len(short) == 0 {
		return
	}
	shorten := func(text *string) {
		message := strings.TrimRight(*text, "'") // see Machine.Instance
		if s, ok := short[message]; ok {
			*text = s + (*text)[len(message):]
		}
	}
	for _, step := range t.Steps {
		for i := range step.Args {
			shorten(&step.Args[i].Value)
		}
		for i := range step.Fields {
			f := &step.Fields[i]
			long := strings.Join(f.Elements, ", ")
			for j := range f.Elements {
				shorten(&f.Elements[j])
			}
			f.Value = strings.Replace(f.Value, long, strings.Join(f.Elements, ", "), 1)
		}
	}
	for i := range t.Arrows {
		shorten(&t.Arrows[i].Text)
	}
}

// shortTexts maps the text of each message in some states to its short form.
func shortTexts(w *machine.Worker, states [][]byte) map[string]string {
	m := w.Machine
	shown := map[any][]machine.RecordField{}
	for _, state := range states {
		addMessages(shown, m, state)
	}
	if len(shown) == 0 {
		return nil
	}
	limit := max(16, min(sampleStates, sampleBytes/m.StateBytes))
	sample := m.NewTree(slices.Concat(states[max(0, len(states)-limit/2):], m.Init[:min(len(m.Init), limit/4)])...)
	for range w.Search(sample) {
		if sample.Len() >= limit {
			break
		}
	}
	sampled := maps.Clone(shown)
	for i := range sample.Len() {
		addMessages(sampled, m, sample.State(i))
	}
	used := map[fieldOfKind]bool{}
	for message, fields := range sampled {
		for i, f := range fields {
			isPeer := func(other machine.RecordField) bool { return other.Type == f.Type && !other.Zero }
			if i == 0 || !f.Zero || f.Type.PkgPath() != "" && slices.ContainsFunc(fields, isPeer) {
				used[kindField(message, fields, f.Name)] = true
			}
		}
	}

	// Messages of different types may have the same text. Then it keeps the fields that either uses.
	kept := map[string][]string{}
	for message, fields := range shown {
		long := machine.Text(message)
		if kept[long] == nil {
			kept[long] = make([]string, len(fields))
		}
		for i, f := range fields {
			if used[kindField(message, fields, f.Name)] {
				kept[long][i] = f.String()
			}
		}
	}
	short := map[string]string{}
	for long, texts := range kept {
		short[long] = "{" + plain.Join(", ", texts...) + "}"
	}
	return short
}

// fieldOfKind is a field of all messages of one kind.
type fieldOfKind struct {
	of         reflect.Type
	kind, name string
}

// kindField returns the field with a name, for the kind of a message that has the given fields.
func kindField(message any, fields []machine.RecordField, name string) fieldOfKind {
	f := fieldOfKind{of: reflect.TypeOf(message), name: name}
	if first := strings.ToLower(fields[0].Name); strings.HasSuffix(first, "kind") || strings.HasSuffix(first, "type") {
		f.kind = fields[0].Text
	}
	return f
}

// addMessages adds the messages in a state to all, each with its fields.
func addMessages(all map[any][]machine.RecordField, m *machine.Machine, state []byte) {
	aligned := m.Clone(state)
	for i := range m.Fields {
		for _, e := range m.Fields[i].Elements(aligned) {
			if all[e] != nil {
				continue
			}
			if fields := machine.RecordFields(e); fields != nil {
				all[e] = fields
			}
		}
	}
}

// Guarded returns the result of explain, which may call the spec's code through w. It returns the zero value if explain
// panics, if such a call does not return, or if ctx ends first: an explanation must not lose the verdicts.
func Guarded[T any](ctx context.Context, m *machine.Machine, explain func(w *machine.Worker) T) (zero T) {
	if ctx.Err() != nil {
		return zero
	}
	done := make(chan T, 1)
	go func() {
		defer close(done)
		defer func() { _ = recover() }()
		w := m.NewWorker()
		var explanation T
		if supervise.Run(m, []*machine.Worker{w}, supervise.ExplainTimeout, func() { explanation = explain(w) }) == nil {
			done <- explanation
		}
	}()
	select {
	case explanation := <-done:
		return explanation
	case <-ctx.Done():
		return zero
	}
}
