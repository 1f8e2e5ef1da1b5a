package conformance

import (
	"bufio"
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
func (g *givenRun) readITF(in io.Reader) error {
	var file struct {
		States []map[string]any
		Loop   *int
	}
	data, err := io.ReadAll(in)
	if err == nil {
		err = json.Unmarshal(data, &file)
	}
	if err != nil {
		return err
	}
	if len(file.States) == 0 {
		return errors.New("no states")
	}
	variables := describe.ITFState(g.m, g.m.Init[0], nil)
	var states []*itfState
	for i, values := range file.States {
		delete(values, "#meta")
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if variables[name] == nil {
				return fmt.Errorf("state %d: %s has no variable %s", i, g.m.Name, name)
			}
		}
		s := &itfState{m: g.m, values: values}
		s.action, _ = values[describe.ITFAction].(string)
		s.arguments, _ = values[describe.ITFPicks].(map[string]any)
		delete(values, describe.ITFAction)
		delete(values, describe.ITFPicks)
		states = append(states, s)
	}
	if file.Loop != nil {
		last := len(states) - 1
		if g.loop = *file.Loop; g.loop < 0 || g.loop > last || !reflect.DeepEqual(states[g.loop].values, states[last].values) {
			return fmt.Errorf("loop %d: want the index of a state that equals the last one", g.loop)
		}
	}
	g.initial.Reading = states[0]
	for i := 1; i < len(states); i++ {
		l := &line{text: cmp.Or(states[i].action, "a step to this state")}
		if l.Event, err = g.translate(record.Event{Action: states[i].action}); err != nil {
			g.unknown = &Rejection{Line: i, Event: l.text, Reasons: []string{err.Error()}}
			break
		}
		l.Reading = states[i]
		g.entries = append(g.entries, entry{line: l, begin: i, end: i})
	}
	return nil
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
