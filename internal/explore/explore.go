// Package explore answers questions about specs in JSON. It is the part of mc behind the
// page that explores specs: in a browser, it runs as WebAssembly.
//
// A question names a configuration and a path: an initial state and steps. Answers depend
// on nothing else, so a link that contains a question always shows the same.
package explore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/supervise"
	"mc/model"
	"mc/model/story"
	"mc/traces"
)

// Question is a question about a spec.
type Question struct {
	// Ask is what to do: "specs" lists the specs, "describe" returns a Description, and
	// "check" searches a configuration. The others are about Path: "walk" takes its steps,
	// "look" returns the Place after them, "draw" returns their Drawings, and "find" adds the fewest steps that violate a
	// property.
	Ask  string            `json:"ask"`
	Spec string            `json:"spec"`
	On   machine.Selection `json:"on"`
	Path Path              `json:"path"`
	// Found is set if the path was found in this configuration and On is a changed one.
	// The answer then says what is different.
	Found *machine.Selection `json:"found"`
}

// Spec is a spec in the answer to "specs".
type Spec struct {
	Name      string       `json:"name"`
	Bug       string       `json:"bug"`
	URL       string       `json:"url"`
	Doc       string       `json:"doc"`
	Scenarios []Scenario   `json:"scenarios"` // those to check by default come first
	Terms     []story.Term `json:"terms"`
}

// Scenario is a named set of settings. The empty name stands for the defaults.
type Scenario struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
}

// Description describes a spec in one configuration.
type Description struct {
	Story    string            `json:"story"`
	Command  string            `json:"command"` // searches the configuration in a terminal
	Settings []machine.Setting `json:"settings"`
	Values   [][]string        `json:"values"` // allowed values of each setting
}

// Answer answers a question. Both are JSON. An answer with the field "error" reports that
// there is none. During a search, Answer calls progress with the number of states.
func Answer(ctx context.Context, specs []*model.Entry, question []byte, progress func(states uint64)) []byte {
	var q Question
	answer, err := any(nil), json.Unmarshal(question, &q)
	if err == nil {
		answer, err = q.answer(ctx, specs, progress)
	}
	if err != nil {
		answer = map[string]string{"error": err.Error()}
	}
	text, err := traces.JSON(answer)
	if err != nil {
		panic(err) // the answers contain only text and numbers
	}
	return text
}

func (q *Question) answer(ctx context.Context, specs []*model.Entry, progress func(uint64)) (_ any, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = supervise.Recovered(r)
		}
	}()
	if q.Ask == "specs" {
		return list(specs), nil
	}
	i := slices.IndexFunc(specs, func(e *model.Entry) bool { return e.Name == q.Spec })
	if i < 0 {
		return nil, &machine.NameError{Kind: "spec", Name: q.Spec}
	}
	m, err := specs[i].Machine(q.On)
	if err != nil {
		return nil, err
	}
	switch q.Ask {
	case "describe":
		return descriptionOf(specs[i], m), nil
	case "check":
		return q.check(ctx, specs[i], m, progress)
	case "walk":
		return inTime(func() (any, error) { return q.walk(specs[i], m) })
	case "look":
		return inTime(func() (any, error) { return q.Path.look(m) })
	case "draw":
		return inTime(func() (any, error) { return q.Path.draw(ctx, specs[i], m) })
	case "find":
		return q.find(ctx, m, progress)
	}
	return nil, fmt.Errorf("%q: want specs, describe, check, walk, look, draw or find", q.Ask)
}

// inTime returns the result of f, which takes some steps of a spec outside a search. It returns an error
// if f panics, ends its goroutine, or takes longer than stepTimeout.
func inTime(f func() (any, error)) (any, error) {
	type result struct {
		answer any
		err    error
	}
	done := make(chan result, 1)
	go func() {
		r := result{err: errors.New("the spec has ended its goroutine")}
		defer func() {
			if p := recover(); p != nil {
				r.err = supervise.Recovered(p)
			}
			done <- r
		}()
		r.answer, r.err = f()
	}()
	select {
	case r := <-done:
		return r.answer, r.err
	case <-time.After(stepTimeout):
		return nil, fmt.Errorf("a step of the spec does not return within %v", stepTimeout)
	}
}

// list returns the specs, first those that model a bug.
func list(specs []*model.Entry) (all []Spec) {
	for _, e := range specs {
		s := Spec{Name: e.Name, Bug: e.Bug, URL: e.URL, Doc: e.Doc, Terms: e.Terms}
		scenarios := preferring(e.Scenarios, func(s story.Scenario) bool { return s.Default })
		for _, sc := range scenarios {
			s.Scenarios = append(s.Scenarios, Scenario{sc.Name, sc.Doc})
		}
		if len(scenarios) == 0 || !scenarios[0].Default {
			s.Scenarios = slices.Insert(s.Scenarios, 0, Scenario{Doc: "default settings"})
		}
		all = append(all, s)
	}
	return preferring(all, func(s Spec) bool { return s.Bug != "" })
}

// preferring returns the elements for which f is true, followed by the others.
func preferring[T any](all []T, f func(T) bool) []T {
	first := slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !f(x) })
	return append(first, slices.DeleteFunc(slices.Clone(all), f)...)
}

func descriptionOf(e *model.Entry, m *machine.Machine) Description {
	d := Description{Settings: m.Config.Settings, Command: Command(programName(), e, m.Config, nil)}
	d.Story = describe.CommentsIn(e.Source).Story
	const most = 64 // values in a list to choose from
	for _, r := range m.Ranges {
		values := r.Values
		for n := r.Min; r.Values == nil && n <= r.Max && len(values) < most; n++ {
			values = append(values, fmt.Sprint(n))
		}
		d.Values = append(d.Values, values)
	}
	return d
}

// programName returns the name of the running program. A browser gives it none.
func programName() string {
	if info, ok := debug.ReadBuildInfo(); ok && runtime.GOOS == "js" {
		return path.Base(info.Path)
	}
	return strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")
}
