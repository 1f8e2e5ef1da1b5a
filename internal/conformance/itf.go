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

	"mc/internal/describe"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model/record"
)

// itfStart matches the first key of a trace in the Informal Trace Format (ITF). No event has one of these keys.
var itfStart = regexp.MustCompile(`^\s*\{\s*"(#meta|params|vars|states|loop)"`)

func isITF(in *bufio.Reader) bool {
	head, _ := in.Peek(256) // a read error recurs later
	return itfStart.Match(head)
}

// readITF reads a behaviour as [describe.ITF] writes it. Each state but the first becomes an entry.
func (g *givenRun) readITF(name string, in io.Reader) error {
	var file struct {
		Meta         map[string]any `json:"#meta"`
		Params, Vars any
		States       []map[string]any
		Loop         *int
	}
	data, err := io.ReadAll(in)
	if err != nil {
		return &InputError{name, err}
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(data, new(json.RawMessage))); ok {
		line := 1 + bytes.Count(bytes.TrimRight(data[:syntax.Offset], "\n"), []byte("\n"))
		return &InputError{fmt.Sprint(name, ":", line), jsonError(syntax, data)}
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	d.DisallowUnknownFields()
	if err := d.Decode(&file); err != nil {
		return &InputError{name, jsonError(err, data, "#meta", "params", "vars", "states", "loop")}
	}
	if len(file.States) == 0 {
		return &InputError{name, errors.New("no states")}
	}
	variables := describe.ITFState(g.m, g.m.Init[0], nil)
	for i, values := range file.States {
		if err := g.addITFState(i, values, variables); err != nil {
			return &InputError{fmt.Sprint(name, ": state ", i), err}
		}
	}
	_, g.drifts = file.Meta["loopUpToView"]
	if file.Loop != nil {
		last := len(file.States) - 1
		if g.loop = *file.Loop; g.loop < 0 || g.loop > last || !reflect.DeepEqual(file.States[g.loop], file.States[last]) {
			return &InputError{name, fmt.Errorf("loop %d: want the index of a state that equals the last one", g.loop)}
		}
	}
	return nil
}

// addITFState adds the i-th state of a file, which may have the variables of example. It leaves only the spec's own
// variables in values.
func (g *givenRun) addITFState(i int, values, example map[string]any) (err error) {
	delete(values, "#meta")
	withBigints(values)
	s := &itfState{m: g.m, values: values}
	s.action, _ = values[describe.ITFAction].(string)
	s.arguments, _ = values[describe.ITFPicks].(map[string]any)
	parameters := example[describe.ITFPicks].(map[string]any)
	if err := cmp.Or(
		checkNames("variable", values, slices.Sorted(maps.Keys(example))),
		checkNames("parameter", s.arguments, slices.Sorted(maps.Keys(parameters))),
	); err != nil {
		return err
	}
	delete(values, describe.ITFAction)
	delete(values, describe.ITFPicks)
	if i == 0 {
		g.initial.Reading = s
		return nil
	}
	l := &line{text: cmp.Or(s.action, "a step to this state")}
	l.Event, err = g.translate(record.Event{Action: s.action})
	l.Reading = s
	g.entries = append(g.entries, entry{line: l, begin: i, end: i})
	return err
}

// withBigints replaces the plain numbers in a value, which earlier versions of ITF allow, by the form that mc writes.
func withBigints(value any) any {
	switch v := value.(type) {
	case json.Number:
		return map[string]any{"#bigint": v.String()}
	case []any:
		for i := range v {
			v[i] = withBigints(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = withBigints(v[key])
		}
	}
	return value
}

// itfState is a [Reading] from a state in ITF, with the step that leads to it. What the file omits can have any value.
type itfState struct {
	m         *machine.Machine
	values    map[string]any
	action    string
	arguments map[string]any
}

func (s *itfState) Fits(state []byte) bool { return s.Differences(state) == nil }

func (s *itfState) Differences(state []byte) (all []describe.Difference) {
	want := describe.ITFState(s.m, state, nil)
	for _, name := range slices.Sorted(maps.Keys(s.values)) {
		if !reflect.DeepEqual(s.values[name], want[name]) {
			all = append(all, describe.Difference{Name: name, Want: jsonText(want[name]), Got: jsonText(s.values[name])})
		}
	}
	return all
}

// picks reports whether a step from a state has the arguments that the file gives.
func (s *itfState) picks(from []byte, by machine.Label) bool {
	move := s.m.Move(from, by)
	actual := describe.ITFState(s.m, from, &move)[describe.ITFPicks].(map[string]any)
	for name, value := range s.arguments {
		if !reflect.DeepEqual(value, actual[name]) {
			return false
		}
	}
	return true
}

func jsonText(value any) string {
	text, _ := json.Marshal(value) // it has only maps, lists, strings, numbers and booleans
	return plain.Shorten(string(text), 120)
}
