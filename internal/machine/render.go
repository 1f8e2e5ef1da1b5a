package machine

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"
	"unsafe"
)

// Trace is a behaviour as text. It contains everything that is printed, so it can be
// shown without the spec.
type Trace struct {
	Spec     string        `json:"spec"`
	Bug      string        `json:"bug,omitempty"`     // the key of the bug report that the spec models
	Command  string        `json:"command,omitempty"` // the command line that finds the trace
	Config   Configuration `json:"config"`
	Property string        `json:"property"` // the violated property or reached witness
	Meaning  string        `json:"meaning,omitempty"`
	Expected bool          `json:"expected,omitempty"` // see Result
	Kind     Kind          `json:"kind,omitempty"`
	Verdict  Verdict       `json:"verdict"`
	// Shortest reports whether no shorter behaviour shows the same.
	Shortest bool        `json:"shortest,omitempty"`
	Lanes    []string    `json:"lanes"`
	Steps    []TraceStep `json:"steps"` // Steps[0] is the initial state
	// Skipped is the number of steps before Steps[0] that are left out because there are too many. Then Steps[0] is
	// no initial state, and Steps[i] is step Skipped+i of the behaviour.
	Skipped int `json:"skipped,omitempty"`
	// Omitted is the number of fields left out of all steps because there are too many.
	Omitted int    `json:"omitted,omitempty"`
	Loop    int    `json:"loop"` // the last state equals that of Steps[Loop]; -1 if there is no loop
	Fault   string `json:"fault,omitempty"`
	// Lasts explains why nothing ends the violation.
	Lasts string `json:"lasts,omitempty"`
	// Why explains which values make the property false. See Worker.Why.
	Why []string `json:"why,omitempty"`
	// Because lists the steps that are needed for the last state.
	Because []Cause `json:"because,omitempty"`
	// Reads names the fields on which the property depends. See Worker.Reads.
	Reads []string `json:"reads,omitempty"`

	// Machine and Behaviour are what the trace was made from, or nil if it was read from a file.
	Machine   *Machine   `json:"-"`
	Behaviour *Behaviour `json:"-"`
}

// TraceStep is a step and the state it leads to.
type TraceStep struct {
	Instance
	Doc string `json:"doc,omitempty"`
	// Text is a sentence about the step. Its subject is the lane, if there are lanes.
	Text     string    `json:"text,omitempty"`
	Lane     string    `json:"lane,omitempty"`
	Messages []Message `json:"messages,omitempty"`
	Fields   []Field   `json:"fields"`
	Picture  []Row     `json:"picture,omitempty"` // if the spec draws its states
	Flow     *Flow     `json:"flow,omitempty"`    // if the spec does not draw its steps
	// OnlyTime reports whether nothing happens in the step except that time passes.
	OnlyTime bool `json:"onlyTime,omitempty"`
	// Because lists the earlier steps that are needed for this one to be possible and
	// have the same effect. Idle reports whether the outcome of the trace does not
	// depend on this step.
	Because []Cause `json:"because,omitempty"`
	Idle    bool    `json:"idle,omitempty"`
	// Location is where the spec declares the action.
	Location Location `json:"location,omitzero"`
}

// Cause is an earlier step of a trace and the fields written by it that a later step
// needs.
type Cause struct {
	Step   int      `json:"step"`
	Fields []string `json:"fields"`
}

// Field is a part of a state and its value.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Zero  bool   `json:"zero,omitempty"` // whether it is false, empty, or a zero that is no identifier or constant
	// Of is the property that a field of an abstract state belongs to. It is the first part of
	// Name.
	Of string `json:"of,omitempty"`
	// Elements are the elements of a Set, Bag or Seq as text. Changes are printed without the other ones.
	Elements []string `json:"elements,omitempty"`
	Ordered  bool     `json:"ordered,omitempty"` // whether it is a Seq
}

// Compare returns the elements that only f has, and those that only g has.
func (f Field) Compare(g Field) (removed, added []string) {
	rest := slices.Clone(f.Elements)
	for _, e := range g.Elements {
		if i := slices.Index(rest, e); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		} else {
			added = append(added, e)
		}
	}
	return append(removed, rest...), added
}

// Needed is a field with its value and a value that would enable an instance.
type Needed struct {
	Name, Is, Would string
}

// Message is sent or received by a step. A received message has the ID of a sent one.
type Message struct {
	ID   string `json:"id"`
	To   string `json:"to,omitempty"`   // the receiving lane; empty if the message is received
	Text string `json:"text,omitempty"` // label of the arrow
	// Call reports whether the message is received in the step that sends it.
	Call  bool   `json:"call,omitempty"`
	Reply string `json:"reply,omitempty"` // the answer to a call
	Lost  bool   `json:"lost,omitempty"`  // the step does not receive the message, but loses it
	Copy  bool   `json:"copy,omitempty"`  // the step sends or receives a duplicate
}

// maxTraceFields is the maximum number of fields in all states of a trace. They take
// some hundred MB of memory, and more in a file.
const maxTraceFields = 1 << 21

// Trace renders a behaviour. If it would have too many fields, the trace contains only
// the fields that change last.
func (m *Machine) Trace(b *Behaviour) *Trace {
	shown := m.lastChanged(b, maxTraceFields/len(b.States))
	t := &Trace{Spec: m.Name, Config: m.Config, Lanes: m.Lanes, Loop: b.Loop, Omitted: len(m.fields) - len(shown)}
	t.Machine, t.Behaviour = m, b
	if b.Fault != nil {
		t.Fault = b.Fault.Error()
	}
	for i, s := range b.States {
		var step TraceStep
		if i > 0 {
			from, l := b.States[i-1], b.Labels[i-1]
			a := &m.Actions[m.ActionOf(l)]
			step, _ = m.draw(from, s, l)
			step.Instance, step.Doc, step.Location = m.Instance(from, l), a.Doc, a.Location()
		}
		step.Fields, step.Picture = m.fieldsOf(shown, s), m.Picture(s)
		t.Steps = append(t.Steps, step)
	}
	return t
}

// TraceOfEnd is like [Machine.Trace], but renders only the last mostSteps steps, or all if that is 0. It keeps
// a loop whole.
func (m *Machine) TraceOfEnd(b *Behaviour, mostSteps int) *Trace {
	skipped := b.Steps() - mostSteps
	if b.Loop >= 0 {
		skipped = min(skipped, b.Loop)
	}
	if mostSteps == 0 || skipped <= 0 {
		return m.Trace(b)
	}
	t := m.Trace(&Behaviour{States: b.States[skipped:], Labels: b.Labels[skipped:], Loop: max(-1, b.Loop-skipped), Fault: b.Fault})
	t.Skipped, t.Behaviour = skipped, b
	return t
}

// Length returns the number of steps of the behaviour, including skipped ones.
func (t *Trace) Length() int { return t.Skipped + len(t.Steps) - 1 }

// lastChanged returns up to most fields: those that the behaviour changes last.
func (m *Machine) lastChanged(b *Behaviour, most int) []fieldInfo {
	if len(m.fields) <= most {
		return m.fields
	}
	chosen := make([]bool, len(m.fields))
	left := most
	for i := len(b.States) - 1; i > 0 && left > 0; i-- {
		for f := range m.fields {
			if !chosen[f] && left > 0 && string(m.FieldBytes(f, b.States[i])) != string(m.FieldBytes(f, b.States[i-1])) {
				chosen[f] = true
				left--
			}
		}
	}
	var fields []fieldInfo
	for f, yes := range chosen {
		if yes {
			fields = append(fields, m.fields[f])
		}
	}
	return fields
}

// Shown returns the fields of a state that are part of the trace.
func (t *Trace) Shown(state []Field) []Field {
	if t.Omitted == 0 {
		return state
	}
	has := make(map[string]bool, len(t.Steps[0].Fields))
	for _, f := range t.Steps[0].Fields {
		has[f.Name] = true
	}
	return slices.DeleteFunc(slices.Clone(state), func(f Field) bool { return !has[f.Name] })
}

// draw returns the lane, sentence and messages of a step. They are missing if the spec's Draw panics.
func (m *Machine) draw(s, t []byte, by Label) (step TraceStep, fault *Fault) {
	if m.spec.Draw == nil {
		return TraceStep{Lane: m.Lanes[0]}, nil
	}
	defer func() {
		if r := recover(); r != nil {
			fault = FaultOf(r, "Draw")
		}
	}()
	action, at := m.Locate(by)
	step = m.spec.Draw(m.Actions[action].Name, at, m.Move(s, by).Element, m.copyOf(s), m.copyOf(t))
	step.Text = escaped(step.Text)
	for i := range step.Messages {
		msg := &step.Messages[i]
		msg.ID, msg.Text, msg.Reply = escaped(msg.ID), escaped(msg.Text), escaped(msg.Reply)
	}
	return step, nil
}

// DrawFault returns the fault if the spec's Draw panics on a step, or nil.
func (m *Machine) DrawFault(s, t []byte, by Label) *Fault {
	_, fault := m.draw(s, t, by)
	return fault
}

// Sentence returns how the spec describes a step, as in TraceStep.Text.
func (m *Machine) Sentence(s, t []byte, by Label) string {
	step, _ := m.draw(s, t, by)
	return step.Text
}

// Lasts returns why nothing ends the violation of a property in a state, or "" if the spec does
// not explain it.
func (m *Machine) Lasts(property int, state []byte) (why string) {
	p := &m.Properties[property]
	if p.Lasts == nil {
		return ""
	}
	defer func() {
		if r := recover(); r != nil {
			why = ""
		}
	}()
	return escaped(p.Lasts(m.Decode(state)))
}

// Decode returns a copy of a state in the spec's own type: a *S for a model.Spec[S].
func (m *Machine) Decode(state []byte) any {
	return reflect.NewAt(m.spec.State, m.copyOf(state)).Interface()
}

// Encode returns the bytes of a state in the spec's own type, as returned by Decode.
func (m *Machine) Encode(s any) []byte {
	return m.bytesOf(reflect.ValueOf(s).Convert(reflect.PointerTo(m.spec.State)).UnsafePointer())
}

// copyOf returns a copy of a state, so that the spec may write to it.
func (m *Machine) copyOf(state []byte) unsafe.Pointer {
	return unsafe.Pointer(unsafe.SliceData(slices.Clone(wordsOf(state))))
}

// escaped replaces bytes that are not valid UTF-8 by escapes such as \xff. JSON cannot
// represent them, and a saved trace must stay comparable with its behaviour.
func escaped(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		if r == utf8.RuneError && n == 1 {
			fmt.Fprintf(&b, `\x%02x`, s[0])
		} else {
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	return b.String()
}

// fieldInfo describes a visible field of a state.
type fieldInfo struct {
	name   string
	origin string // the struct type and field that declare it, such as State.Locked
	offset uintptr
	typ    reflect.Type
	owner  Arg    // the parameter and value of the outermost index tag, if any
	lane   string // the innermost lane tag
}

// value returns the value of the field in a state that is aligned to 8 bytes.
func (f *fieldInfo) value(state []byte) reflect.Value {
	return reflect.NewAt(f.typ, unsafe.Pointer(&state[f.offset])).Elem()
}

// in returns that value as text.
func (f *fieldInfo) in(state []byte) Field {
	v := f.value(state)
	// The zero value of a named integer type is an identifier or a constant like any other.
	named := (v.CanInt() || v.CanUint()) && f.typ.PkgPath() != ""
	kind, elements := elementsOf(v)
	field := Field{Name: f.name, Value: textOf(v), Zero: v.IsZero() && !named, Ordered: kind == "Seq"}
	for _, e := range elements {
		field.Elements = append(field.Elements, Text(e))
	}
	return field
}

// Fields returns the fields of a state in order of declaration. Structs and arrays are
// split into their parts, unless they have a String method.
//
// The tag index:"param" on an array names a parameter. Its values become the names of
// the elements with the same number. Elements without a value are hidden. The tag
// show:"-" hides a field. The tag lane:"server" puts steps that change the field on that lane of a
// sequence chart; on a channel, it is lane:"client>server".
//
// The fields of abstract states follow.
func (m *Machine) Fields(state []byte) []Field { return m.fieldsOf(m.fields, state) }

func (m *Machine) fieldsOf(shown []fieldInfo, state []byte) []Field {
	aligned := m.bytesOf(unsafe.Pointer(unsafe.SliceData(state)))
	fields := make([]Field, len(shown))
	for i, f := range shown {
		fields[i] = f.in(aligned)
	}
	for _, p := range m.Properties {
		if p.Refines == nil {
			continue
		}
		for _, f := range p.Refines.fieldsOf(m.copyOf(state)) {
			f.Name, f.Of = p.Name+"."+f.Name, p.Name
			fields = append(fields, f)
		}
	}
	return fields
}

// Concrete returns m without abstract states. Use it for states in which a
// function of the spec did not return, since computing them may not return either.
func (m *Machine) Concrete() *Machine {
	n := *m
	n.Properties = slices.Clone(m.Properties)
	for i := range n.Properties {
		n.Properties[i].Refines = nil
	}
	return &n
}

// FieldText returns the value of the i-th field of a state, as in Fields. The state must be aligned
// to 8 bytes.
func (m *Machine) FieldText(i int, state []byte) string { return textOf(m.fields[i].value(state)) }

// FieldLists reports whether the i-th field is a Seq, and text is how package fmt prints a slice of its elements.
func (m *Machine) FieldLists(i int, state []byte, text string) bool {
	kind, elements := elementsOf(m.fields[i].value(state))
	return kind == "Seq" && fmt.Sprint(elements) == text
}

// SameChange reports whether the i-th field is a Bag that loses and gains the same elements from s to t as
// from u to v.
func (m *Machine) SameChange(i int, s, t, u, v []byte) bool {
	f := &m.fields[i]
	if collectionKind(f.typ) != "Bag" {
		return false
	}
	count := func(states ...[]byte) map[any]int {
		n := map[any]int{}
		for _, state := range states {
			_, elements := elementsOf(f.value(state))
			for _, e := range elements {
				n[e]++
			}
		}
		return n
	}
	return maps.Equal(count(t, u), count(v, s)) // t - s = v - u
}

// FieldNames returns the names of the fields, in the order of Fields, without abstract ones.
func (m *Machine) FieldNames() []string {
	names := make([]string, len(m.fields))
	for i, f := range m.fields {
		names[i] = f.name
	}
	return names
}

// FieldOrigins maps the name of each field to the struct type and field that declare it, such as
// State.Locked.
func (m *Machine) FieldOrigins() map[string]string {
	origins := make(map[string]string, len(m.fields))
	for _, f := range m.fields {
		origins[f.name] = f.origin
	}
	return origins
}

// FieldAt returns the offset and size of the i-th field in bytes.
func (m *Machine) FieldAt(i int) (offset, bytes int) {
	f := &m.fields[i]
	return int(f.offset), int(f.typ.Size())
}

// FieldBytes returns the bytes of the i-th field of a state.
func (m *Machine) FieldBytes(i int, state []byte) []byte {
	offset, bytes := m.FieldAt(i)
	return state[offset : offset+bytes]
}

// Matching returns a witness for states that have the given bytes in some fields, one after
// the other.
func (m *Machine) Matching(fields []int, value []byte) Property {
	return Property{Name: "Matching", Kind: Witness, P: func(s unsafe.Pointer) bool {
		state, rest := unsafe.Slice((*byte)(s), m.layout.size), value
		for _, f := range fields {
			b := m.FieldBytes(f, state)
			if !bytes.HasPrefix(rest, b) {
				return false
			}
			rest = rest[len(b):]
		}
		return true
	}}
}

// JoinElement returns the name of a field in an element of an array, such as Jobs[3].Done.
func JoinElement(array, element, rest string) string { return array + "[" + element + "]" + rest }

// SplitElement is the inverse of JoinElement. It returns false if name contains no element.
func SplitElement(name string) (array, element, rest string, ok bool) {
	array, rest, ok = strings.Cut(name, "[")
	element, rest, closed := strings.Cut(rest, "]")
	return array, element, rest, ok && closed
}

// fieldsIn returns the fields in a type. The field f, which may be the zero value, declares it.
func (m *Machine) fieldsIn(t reflect.Type, f fieldInfo, index string, errs *[]error) (fields []fieldInfo) {
	name, offset := f.name, f.offset
	switch {
	case name != "" && t.Implements(stringer):
	case t.Kind() == reflect.Array:
		names := make([]string, t.Len())
		for i := range names {
			names[i] = fmt.Sprint(i)
		}
		if index != "" {
			clear(names)
			if !m.nameElements(index, names) {
				*errs = append(*errs, fmt.Errorf("state field %s: index:%q must name the parameter of an action whose values are the indices; parameters: %s",
					name, index, cmp.Or(strings.Join(m.parameters(), ", "), "none")))
			}
		}
		for i, n := range names {
			if n == "" {
				continue
			}
			element := f
			element.name, element.offset = JoinElement(name, n, ""), offset+uintptr(i)*t.Elem().Size()
			if index != "" && f.owner.Name == "" {
				element.owner = Arg{index, n}
			}
			fields = append(fields, m.fieldsIn(t.Elem(), element, "", errs)...)
		}
		return fields
	case t.Kind() == reflect.Struct:
		part := f
		for i := range t.NumField() {
			outer, f := f, t.Field(i)
			if f.Name == "_" || f.Tag.Get("show") == "-" {
				continue
			}
			path := f.Name
			if name != "" && !f.Anonymous {
				path = name + "." + f.Name
			} else if f.Anonymous {
				path = name
			}
			part.name, part.origin, part.offset = path, t.Name()+"."+f.Name, offset+f.Offset
			part.lane = cmp.Or(f.Tag.Get("lane"), outer.lane)
			fields = append(fields, m.fieldsIn(f.Type, part, f.Tag.Get("index"), errs)...)
		}
		return fields
	}
	f.typ = t
	return []fieldInfo{f}
}

// parameters returns the names of the parameters of all actions.
func (m *Machine) parameters() (names []string) {
	for _, a := range m.Actions {
		for i, p := range a.Params {
			if !a.IsElement(i) && !slices.Contains(names, p.Name) {
				names = append(names, p.Name)
			}
		}
	}
	return names
}

// nameElements names the elements of an array by the values of the parameter with the
// given name. Actions may have different values for it. It returns false if no action
// has the parameter.
func (m *Machine) nameElements(parameter string, names []string) (found bool) {
	for _, a := range m.Actions {
		for i, p := range a.Params {
			if p.Name != parameter || a.IsElement(i) {
				continue
			}
			found = true
			for i, v := range p.Values {
				if at := p.Elements[i]; at < uint64(len(names)) && names[at] == "" {
					names[at] = v
				}
			}
		}
	}
	return found
}
