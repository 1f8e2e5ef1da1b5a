package conformance

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/model/record"
)

// Rejection is the error for a trace that no behaviour of the spec explains.
type Rejection struct {
	Line    int // of the first event without an explanation, from 1
	Spec    string
	Event   string
	Reasons []string
}

func (r *Rejection) Error() string {
	return fmt.Sprintf("line %d: %s does not allow %s\n  %s", r.Line, r.Spec, r.Event, strings.Join(r.Reasons, "\n  "))
}

// InputError is the error for a part of a file that is malformed, or names something that the spec lacks. Then Err is a
// *machine.NameError.
type InputError struct {
	Place string // such as "run.jsonl:3"
	Err   error
}

func (e *InputError) Error() string { return e.Place + ": " + e.Err.Error() }

func (e *InputError) Unwrap() error { return e.Err }

// checkNames returns an error for the least key of values that is not among the names of some kind.
func checkNames[V any](kind machine.NameKind, values map[string]V, names []string) error {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !slices.Contains(names, name) {
			return &machine.NameError{Kind: kind, Name: name, Have: names}
		}
	}
	return nil
}

// ValidateTrace reads the traces of some processes and checks whether a behaviour of m explains them. Only the
// events of the same trace have an order. The internal actions leave no events. It returns the number
// of events read. The error is a *Rejection if there is no such behaviour.
func ValidateTrace(m *machine.Machine, internal []string, traces ...io.Reader) (events int, err error) {
	f, err := New(m, internal)
	if err != nil {
		return 0, err
	}
	r := newReader(m)
	var readErr error // the entries before the invalid line are still there
	for i := 0; i < len(traces) && readErr == nil; i++ {
		readErr = r.read(i, "line ", traces[i])
	}
	if len(traces) == 1 && !r.hasCalls {
		// There is only one order. Follow it with a copy of f, because linearize must start from the initial states.
		events, err := r.follow(*f)
		// If too many states are possible at once, linearize may still succeed: it searches depth-first.
		if !errors.Is(err, errTooMany) {
			return events, cmp.Or(err, readErr) // err is about an earlier line
		}
	}
	if readErr != nil {
		return 0, readErr
	}
	return len(r.entries), f.linearize(r.entries)
}

// linearize returns nil if the spec allows the entries in some order. If it allows none, the error rejects an
// entry that could not follow the longest order that was found.
func (f *Follower) linearize(entries []entry) error {
	search := f.searchOrder(callsOf(entries))
	if search.found || search.err != nil {
		return search.err
	}
	// At the end of the longest order, blame the call that ends first among those that have not taken their step.
	stuck := search.furthest
	return f.Restart(stuck.state).reject(entries[stuck.pending[0]])
}

func callsOf(entries []entry) []Call {
	calls := make([]Call, len(entries))
	for i, e := range entries {
		calls[i] = Call{Event: e.Event, Log: e.log, Begin: e.begin, End: e.end}
	}
	return calls
}

// follow takes the entries in order, and returns how many the spec allows.
func (r *reader) follow(f Follower) (int, error) {
	for i, e := range r.entries {
		ok, err := f.Step(e.Event)
		if err != nil {
			return i, fmt.Errorf("line %d: %w", e.begin, err)
		}
		if !ok {
			return i, f.reject(e)
		}
		// Cut the link, so that the memory does not grow with the trace.
		f.current.before = nil
	}
	return len(r.entries), nil
}

// reject returns the error for an entry that the spec does not allow next. It shows the first possible state.
func (f *Follower) reject(e entry) *Rejection {
	var fields []string
	for _, field := range describe.Fields(f.m, f.State(0)) {
		if !field.Zero {
			fields = append(fields, field.Name+" "+field.Value)
		}
	}
	_, reasons, hints := f.Explain(e.Event, "the event")
	hints = append(hints, "possible before: "+cmp.Or(abbreviated(fields, "; "), "all fields are 0, false or empty"))
	return &Rejection{Line: e.begin, Spec: f.m.Name, Event: e.text, Reasons: append(reasons, hints...)}
}

// reader collects the entries of traces.
type reader struct {
	m        *machine.Machine
	fields   []string
	known    map[string]*line // programs write the same lines again and again
	entries  []entry
	hasCalls bool // whether some lines begin calls, which may overlap
}

func newReader(m *machine.Machine) *reader {
	return &reader{m: m, fields: m.FieldNames(), known: map[string]*line{}}
}

// entry is a step, or a call that begins and ends in different lines.
type entry struct {
	*line
	log        int // the number of its trace
	begin, end int // line numbers
}

// line is a line of a trace and what it means.
type line struct {
	Event
	text string
}

// maxLineBytes limits the memory for a file that is no trace.
const maxLineBytes = 16 << 20

// lineScanner reads lines of up to maxLineBytes.
type lineScanner struct {
	*bufio.Scanner
	incomplete bool // whether the current line is the last one and lacks its newline
}

func newLineScanner(r io.Reader) *lineScanner {
	s := &lineScanner{Scanner: bufio.NewScanner(r)}
	s.Buffer(make([]byte, 1<<16), maxLineBytes)
	s.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		s.incomplete = atEOF && bytes.IndexByte(data, '\n') < 0
		return bufio.ScanLines(data, atEOF)
	})
	return s
}

// read appends the events of a trace to r.entries. The number log identifies the trace among several. Errors have
// the number of the line after prefix.
func (r *reader) read(log int, prefix string, trace io.Reader) error {
	open := map[uint64]int{} // by Event.Call: the index in r.entries of each call that has not ended
	lines := newLineScanner(trace)
	number := 1
	invalid := func(err error) error { return &InputError{fmt.Sprint(prefix, number), err} }
	for ; lines.Scan(); number++ {
		text := bytes.TrimSpace(lines.Bytes())
		if l := r.known[string(text)]; l != nil {
			r.entries = append(r.entries, entry{line: l, log: log, begin: number, end: number})
			continue
		}
		if len(text) == 0 {
			continue
		}
		e, err := decode(text)
		if lines.incomplete && errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("the file ends in the middle of an event; remove this line to check the others")
		}
		if err != nil {
			return invalid(err)
		}
		// A call has two lines with the same number in Call.
		i, ends := open[e.Call]
		if ends {
			e = withBeginning(e, r.entries[i].text)
		}
		l := &line{text: string(text)}
		l.Event, err = r.translate(e)
		switch {
		case err != nil:
			return invalid(err)
		case ends:
			r.entries[i].line, r.entries[i].end = l, number
			delete(open, e.Call)
		case e.Call > 0: // the line begins a call
			open[e.Call], r.hasCalls = len(r.entries), true
			r.entries = append(r.entries, entry{line: l, log: log, begin: number, end: Never})
		default: // a step in a single line
			r.known[l.text] = l
			r.entries = append(r.entries, entry{line: l, log: log, begin: number, end: number})
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return invalid(fmt.Errorf("longer than %d MiB", maxLineBytes>>20))
	}
	if lines.Err() != nil {
		return invalid(lines.Err())
	}
	return nil
}

// withBeginning returns the event that ends a call, completed from the line that began it. The end need not repeat
// the action and the arguments.
func withBeginning(end record.Event, beginLine string) record.Event {
	begin, _ := decode([]byte(beginLine)) // no error: it was decoded before
	if end.Action == "" {
		end.Action = begin.Action
	}
	args := record.Values{}
	maps.Copy(args, end.Args)
	maps.Copy(args, begin.Args) // if both lines have an argument, the value at the start of the call counts
	end.Args = args
	return end
}

// decode reads the only event of a line, which is not empty.
func decode(line []byte) (e record.Event, err error) {
	if line[0] != '{' {
		return e, errors.New(`want an event, such as {"action":"Name"}`)
	}
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber()
	d.DisallowUnknownFields()
	if err := d.Decode(&e); err != nil {
		return e, jsonError(err, line, "action", "args", "state", "call")
	}
	if d.InputOffset() < int64(len(line)) {
		return e, errors.New("want one event in each line")
	}
	return e, nil
}

// jsonError rewords the error from decoding an object that may have the given keys, so that it names no Go types.
func jsonError(err error, object []byte, keys ...string) error {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("%s: unexpected %s", wrong.Field, wrong.Value)
	}
	var values map[string]json.RawMessage
	_ = json.Unmarshal(object, &values) // if it is malformed, there are none
	return cmp.Or(checkNames("key", values, keys), fmt.Errorf("invalid JSON: %w", err))
}

// translate returns a recorded event in terms of the machine. The error names what the machine does not have.
func (r *reader) translate(recorded record.Event) (e Event, _ error) {
	if recorded.Action != "" && r.m.Action(recorded.Action) < 0 {
		unknown := &machine.NameError{Kind: "action", Name: recorded.Action}
		for _, a := range r.m.Actions {
			unknown.Have = append(unknown.Have, a.Name)
		}
		return e, unknown
	}
	// An event without an action can be a step of any action that has its arguments.
	for i, a := range r.m.Actions {
		if recorded.Action != "" && recorded.Action != a.Name {
			continue
		}
		if in, err := instance(&r.m.Actions[i], recorded.Args); err == nil {
			e.Steps = append(e.Steps, in)
		} else if recorded.Action != "" {
			return e, err
		}
	}
	if e.Steps == nil {
		return e, errors.New("no action of the spec has these arguments")
	}
	if err := checkNames("field", recorded.State, r.fields); err != nil {
		return e, err
	}
	state := &fieldValues{reader: r}
	for name, value := range recorded.State {
		state.values = append(state.values, fieldValue{slices.Index(r.fields, name), fmt.Sprint(value)})
	}
	// recorded.State is a map, so restore the order of the spec's fields.
	slices.SortFunc(state.values, func(f, g fieldValue) int { return f.at - g.at })
	if len(state.values) > 0 {
		e.Reading = state
	}
	return e, nil
}

// instance returns the instance of a with the recorded arguments, which may omit parameters. It returns an error if a
// has no such parameter or value.
func instance(a *machine.Action, args record.Values) (machine.Instance, error) {
	in := machine.Instance{Action: a.Name}
	var names []string
	for i, p := range a.Params {
		names = append(names, p.Name)
		value, has := args[p.Name]
		if !has {
			continue
		}
		text := spelling(p, fmt.Sprint(value))
		if err := checkRecord(p, text); err != nil {
			return in, err
		}
		// The elements of a collection depend on the state, so only other values can be checked here.
		if !a.IsElement(i) && !slices.Contains(p.Values, text) {
			return in, &machine.NameError{Kind: machine.NameKind("value of " + p.Name), Name: text, Have: p.Values}
		}
		in.Args = append(in.Args, machine.Arg{Name: p.Name, Value: text})
	}
	if len(in.Args) < len(args) { // some argument belongs to no parameter
		return in, checkNames(machine.NameKind("parameter of "+a.Name), args, names)
	}
	return in, nil
}

var (
	innerValue = regexp.MustCompile(`\{[^{}]*\}`)
	fieldName  = regexp.MustCompile(`(?:^|, )([\w.]+): `)
)

// checkRecord returns an error if the values of a parameter are records, and text names a field that they lack.
func checkRecord(p machine.Domain, text string) error {
	example := reflect.Zero(p.Typed.Type().Elem()).Interface()
	var names []string
	for _, f := range machine.RecordFields(example) {
		names = append(names, f.Name)
	}
	text = strings.TrimPrefix(text, "{")
	for innerValue.MatchString(text) {
		text = innerValue.ReplaceAllString(text, "")
	}
	for _, match := range fieldName.FindAllStringSubmatch(text, -1) {
		if names != nil && !slices.Contains(names, match[1]) {
			return &machine.NameError{Kind: machine.NameKind("field of " + p.Name), Name: match[1], Have: names}
		}
	}
	return nil
}

// spelling converts a value of a parameter from the text that a program has recorded to the text in traces. The two
// differ for structs. If the parameter has no such value, it returns text.
func spelling(p machine.Domain, text string) string {
	if slices.Contains(p.Values, text) {
		return text
	}
	for n := range p.Typed.Len() {
		if printsAs(p.Typed.Index(n).Interface(), text) {
			return p.Values[n]
		}
	}
	return text
}

// fieldValues is a Reading of some fields.
type fieldValues struct {
	*reader
	values []fieldValue
}

type fieldValue struct {
	at   int // index of the field
	text string
}

func (r *fieldValues) Fits(state []byte) bool { return r.Differences(state) == nil }

func (r *fieldValues) Differences(state []byte) (all []describe.Difference) {
	for _, f := range r.values {
		want := r.m.FieldText(f.at, state)
		// FieldLists accepts a model.Seq that the program has recorded in the form of a Go slice: "[a b]".
		if want != f.text && !r.m.FieldLists(f.at, state, f.text) && !r.hasShortMessages(f, state) {
			all = append(all, describe.Difference{Name: r.fields[f.at], Want: want, Got: f.text})
		}
	}
	return all
}

// hasShortMessages reports whether f is a collection in state, written without fields that are zero.
func (r *fieldValues) hasShortMessages(f fieldValue, state []byte) bool {
	field := &r.m.Fields[f.at]
	return field.Collection() != machine.NoCollection && machine.PrintsAs(field.Value(r.m.Clone(state)).Interface(), f.text)
}

// abbreviated returns the first texts of a list for a message.
func abbreviated(texts []string, separator string) string {
	const most = 20
	if len(texts) > most {
		return strings.Join(texts[:most], separator) + separator + "…"
	}
	return strings.Join(texts, separator)
}
