package modeltest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"mc/internal/conformance"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/model"
)

// ProcessAdapter connects a system in another process with a spec. S is the state type of the spec.
//
// [Drive] does not stop at the first difference between the two. It takes every transition that it can reach
// without a difference, and reports each kind of difference with a shortest trace. A kind is an action and the
// fields that differ after it.
type ProcessAdapter[S any] struct {
	Process *Process
	On      model.Selection   // the scenario
	Options map[string]string // further settings, for the program alone

	// Compare names the fields of the state that are compared, as traces print them. The name of an array or
	// struct stands for all its parts. Other fields, such as ghost variables, are ignored.
	Compare []string
	// View returns further fields to compare, which it computes from a state. It may return different names for
	// different states, if the system cannot be observed everywhere. Compare or View must be set.
	View func(s *S) Fields

	// Internal and Skip are as in [Adapter]. The program performs all other actions.
	Internal, Skip []string
	// Choices lists the actions that the program may decline, because the spec allows several steps where
	// the system always takes the same. It is a difference if the program declines another action, or every
	// instance of these actions in some state.
	Choices []string
	// Accept lists known differences. Drive fails if one of them does not occur.
	Accept []Accepted

	// Budget is as in [Adapter], but the default is 1,048,576 states.
	Budget Budget
	// Timeout is more than the program needs for an answer or an internal action. 0 means one minute.
	Timeout time.Duration
	// Settle is for systems that answer before a step has its whole effect. While the fields differ, they
	// are read again, for at most this time.
	Settle time.Duration
	// Ahead makes Drive send the steps of a behaviour without waiting for the answers, which is much faster on a
	// busy machine. The program must then answer the steps that follow an error or a difference, in any way.
	// It cannot be combined with Internal or Settle.
	Ahead bool
}

// Fields are the values of a state by name. The program must answer with at least these names.
//
// Values are compared as text, so 3 equals "3", and a Go value with a String method equals that string. A nil
// value equals null. Slices and arrays equal JSON arrays with the same elements in the same order, and
// maps equal JSON objects.
type Fields map[string]any

// Accepted is a known difference between a spec and a system. A behaviour ends there, so the transitions behind
// it are not taken.
type Accepted struct {
	Action string // after which the states differ; "reset" for the initial state
	// Fields are those that may differ. Of "dn1.health" and "Nodes[2].health" only "health" is named. The answers
	// error and declined count as fields with these names.
	Fields []string
	Reason string // why it is harmless; required
}

func (a ProcessAdapter[S]) newDriver(t testing.TB, e *model.Entry) *driver {
	t.Helper()
	const defaultStates = 1 << 20
	a.Budget.States = cmp.Or(a.Budget.States, defaultStates)
	d := newDriver(t, e, a.On, a.Internal, a.Skip, a.Budget)
	d.timeout = cmp.Or(max(a.Timeout, 0), processTimeout)
	d.remote = &remote{Process: a.Process, timeout: d.timeout, settle: a.Settle, choices: a.Choices, accept: a.Accept,
		ahead: a.Ahead}
	if err := a.bind(d); err != nil {
		t.Fatalf("%s: the adapter does not fit the spec:\n%v", e.Name, err)
	}
	return d
}

// bind connects d with the adapter. The error lists every mismatch.
func (a *ProcessAdapter[S]) bind(d *driver) error {
	var bad mismatches
	a.validate(d.m, &bad)
	compared := comparedFields(d.m, a.Compare, &bad)
	r := d.remote
	r.expected = func(state []byte) map[string]string {
		var view Fields
		if a.View != nil {
			view = a.View(d.m.Decode(state).(*S))
		}
		want := view.texts()
		for _, i := range compared {
			want[d.m.Fields[i].Name] = d.m.FieldText(i, state)
		}
		return want
	}
	settings := map[string]string{}
	for _, s := range d.m.Config.Settings {
		settings[s.Name] = s.Value
	}
	maps.Copy(settings, a.Options)
	// Starting means resetting the running program, so there is no value for the system.
	d.start = func(_ testing.TB, initial []byte) (reflect.Value, error) {
		return reflect.Value{}, r.send(resetRequest(d.entry.Name, settings, r.expected(initial)))
	}
	d.read = r.read
	for _, action := range d.m.Actions {
		p := performer{chosen: len(action.Params)}
		if !slices.Contains(a.Internal, action.Name) && !slices.Contains(a.Skip, action.Name) {
			p.remote = r
		}
		d.actions = append(d.actions, p)
	}
	return errors.Join(bad...)
}

// validate adds a mismatch for each field of the adapter that is missing or does not fit the machine.
func (a *ProcessAdapter[S]) validate(m *machine.Machine, bad *mismatches) {
	bad.checkStateType(m, reflect.TypeFor[S]())
	if a.Process == nil {
		bad.add("Process is missing")
	}
	// Ahead sends steps without waiting for the answers, but Internal and Settle have to wait after each step.
	if a.Ahead && (len(a.Internal) > 0 || a.Settle > 0) {
		bad.add("Ahead cannot be combined with Internal or Settle")
	}
	if len(a.Compare) == 0 && a.View == nil {
		bad.add("nothing is compared; want Compare or View")
	}
	actions := slices.Concat(a.Internal, a.Skip, a.Choices)
	for _, known := range a.Accept {
		if known.Reason == "" {
			bad.add("the accepted difference after %s has no reason", known.Action)
		}
		if known.Action != resetAction {
			actions = append(actions, known.Action)
		}
	}
	bad.checkActions(m, actions)
}

// comparedFields returns the indices of the state fields that ProcessAdapter.Compare names.
func comparedFields(m *machine.Machine, compare []string, bad *mismatches) (fields []int) {
	names := m.FieldNames()
	for _, want := range compare {
		before := len(fields)
		for i, name := range names {
			if name == want || strings.HasPrefix(name, want+".") || strings.HasPrefix(name, want+"[") {
				fields = append(fields, i)
			}
		}
		if len(fields) == before {
			bad.add("the spec has no field %s; have %s", want, strings.Join(names, ", "))
		}
	}
	return fields
}

// remote is a ProcessAdapter without its type.
type remote struct {
	*Process
	timeout, settle time.Duration
	choices         []string
	accept          []Accepted
	ahead           bool
	expected        func(state []byte) map[string]string // the fields that the program must report in a state

	unread map[string]string // the fields of the last answer, until read has returned them
}

// send sends a request, and keeps the fields of the answer for read.
func (r *remote) send(request string) (err error) {
	r.unread, err = r.ask(request, r.timeout)
	return err
}

// read returns the state of the process. Every answer includes it, so read sends a request only if it has already
// returned the last answer.
func (r *remote) read(reflect.Value) (snapshot, error) {
	if r.unread == nil {
		if err := r.send(readRequest); err != nil {
			return nil, err
		}
	}
	fields := r.unread
	r.unread = nil
	return &namedFields{r, fields}, nil
}

// namedFields is the state of a system in another process.
type namedFields struct {
	*remote
	got map[string]string
}

var _ conformance.Reading = (*namedFields)(nil)

func (f *namedFields) Fits(state []byte) bool { return len(f.Differences(state)) == 0 }

// Differences returns the fields that differ or are missing, sorted by name.
func (f *namedFields) Differences(state []byte) (all []describe.Difference) {
	for name, want := range f.expected(state) {
		if got, has := f.got[name]; !has || got != want {
			all = append(all, describe.Difference{Name: name, Want: want, Got: got, NoGot: !has})
		}
	}
	slices.SortFunc(all, func(a, b describe.Difference) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func (f *namedFields) equal(other snapshot) bool { return maps.Equal(f.got, other.(*namedFields).got) }

// texts applies valueText to each field.
func (f Fields) texts() map[string]string {
	all := make(map[string]string, len(f))
	for name, value := range f {
		all[name] = valueText(value)
	}
	return all
}

// valueText returns a Go value or a decoded JSON value as it is compared: see [Fields].
func valueText(value any) string {
	switch value := value.(type) {
	case nil:
		return "null"
	case string:
		return value
	case fmt.Stringer:
		return value.String()
	}
	var parts []string
	switch v := reflect.ValueOf(value); v.Kind() {
	case reflect.Slice, reflect.Array:
		for _, element := range v.Seq2() {
			parts = append(parts, valueText(element.Interface()))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case reflect.Map:
		for key, element := range v.Seq2() {
			parts = append(parts, valueText(key.Interface())+": "+valueText(element.Interface()))
		}
		slices.Sort(parts)
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprint(value)
}
