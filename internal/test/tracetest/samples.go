// Package tracetest has sample traces for the tests of packages traces and report, and compares
// their output with golden files.
package tracetest

import (
	"fmt"
	"slices"
	"testing"

	"mc/internal/core/machine"
	"mc/internal/core/narration"
	"mc/internal/core/setting"
	"mc/internal/core/source"
	"mc/model"
	"mc/model/result"
)

// Handmade returns a trace of a small replicated store with all kinds of arrows: said or derived,
// within a step, received twice or never, and by the same or another lane.
func Handmade() *result.Trace {
	t := &result.Trace{
		Spec: "store", Property: "ReplicasAgree", Kind: machine.Invariant,
		Shortest: true, Verdict: result.Violated, Loop: -1,
		Meaning: "whatever the leader has acknowledged is on every replica that is up",
		Lanes:   []string{"client", "leader", "log", "replica"},
		Arrows: []result.Arrow{
			{Text: "put a=1", From: "client", To: "leader", Sent: 1, Received: 3},
			{Text: "put b=2", From: "client", To: "leader", Sent: 2, Received: 4, Derived: true},
			{From: "leader", To: "log", Sent: 3, Received: 3},
			{Text: "append a=1", From: "leader", To: "replica", Sent: 3, Received: 5},
			{Text: "timer", From: "leader", To: "leader", Sent: 4, Received: 7},
			{Text: "gone", From: "replica", To: "client", Sent: 6},
			{Text: "append a=1", From: "leader", To: "replica", Sent: 3, Received: 8},
		},
		Config: setting.Configuration{Scenario: "crash", Settings: []setting.Setting{
			{Name: "crashes", Value: "1", Default: "0", Want: "0 to 3"},
			{Name: "ack-early", Value: "off", Default: "off", Fix: true},
			{Name: "sync", Value: "on", Default: "off", Fix: true},
		}},
	}
	put := func(state [4]string, s result.TraceStep) {
		for i, n := range []string{"log", "acked", "value[a]", "value[b]"} {
			s.Fields = append(s.Fields, result.Field{Name: n, Value: state[i],
				Zero: slices.Contains([]string{"", "0", "false", "[]", "{}"}, state[i])})
		}
		t.Steps = append(t.Steps, s)
	}
	step := func(action string, args ...string) machine.Instance {
		in := machine.Instance{Action: action}
		for i := 0; i < len(args); i += 2 {
			in.Args = append(in.Args, machine.Arg{Name: args[i], Value: args[i+1]})
		}
		return in
	}
	put([4]string{"[CONF]", "0", "", ""}, result.TraceStep{})
	put([4]string{"[CONF]", "0", "", ""}, result.TraceStep{
		Instance: step("Write", "key", "a", "value", "1"), Doc: "Client.put", Lane: "client",
	})
	put([4]string{"[CONF]", "0", "", ""}, result.TraceStep{
		Instance: step("Write", "key", "b", "value", "2"), Doc: "Client.put", Lane: "client",
	})
	put([4]string{"[CONF a=1]", "0", "", ""}, result.TraceStep{
		Instance: step("Append", "key", "a"), Doc: "Leader.submit",
		Lane: "leader", Text: "appends a=1; log has it in memory",
		Clauses: []narration.Clause{
			{Lane: "leader", Text: "appends a=1", Function: "submit",
				Location: source.Location{File: "spec/store/store.go", Line: 12}},
			{Lane: "log", Text: "has it in memory", Location: source.Location{File: "spec/store/log.go", Line: 7}},
		},
		Faulty: []narration.FaultyBranch{{Bug: "STORE-17",
			Location: source.Location{File: "spec/store/log.go", Line: 8}}},
	})
	put([4]string{"[CONF a=1 b=2]", "1", "", ""}, result.TraceStep{
		Instance: step("Append", "key", "b"), Doc: "Leader.submit", Lane: "leader",
	})
	put([4]string{"[CONF a=1 b=2]", "1", "1", ""}, result.TraceStep{
		Instance: step("Apply", "index", "1"), Lane: "replica",
	})
	put([4]string{"[CONF a=1 b=2]", "1", "", ""}, result.TraceStep{
		Instance: step("Crash"), Lane: "replica",
	})
	put([4]string{"[CONF a=1 b=2]", "2", "", ""}, result.TraceStep{
		Instance: step("Tick"), Lane: "leader",
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", ""}, result.TraceStep{
		Instance: step("Apply", "index", "1", "replayed", "true"), Lane: "replica",
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", "2"}, result.TraceStep{
		Instance: step("Apply", "index", "2"), Lane: "replica",
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", "3"}, result.TraceStep{
		Instance: step("Answer"), Lane: "client",
	})
	return t
}

// Lasso returns a behaviour in which one client is served repeatedly and the other one
// never.
func Lasso() *result.Trace {
	t := &result.Trace{
		Spec: "lock", Property: "FirstIsServed", Meaning: "a client that waits is served", Verdict: result.Violated,
		Lanes: []string{"client 0", "client 1", "server"}, Loop: 2,
		Arrows: []result.Arrow{{Text: "1", From: "client 1", To: "server", Sent: 2, Received: 3, Derived: true}},
	}
	add := func(lane, action, client string, waiting, holding string) {
		s := result.TraceStep{Lane: lane, Fields: []result.Field{
			{Name: "waiting", Value: waiting, Zero: waiting == "{}"},
			{Name: "holding", Value: holding, Zero: holding == "{}"},
		}}
		s.Action = action
		if client != "" {
			s.Args = []machine.Arg{{Name: "client", Value: client}}
		}
		t.Steps = append(t.Steps, s)
	}
	add("", "", "", "{}", "{}")
	add("client 0", "Ask", "0", "{0}", "{}")
	add("client 1", "Ask", "1", "{0, 1}", "{}")
	add("server", "Grant", "1", "{0}", "{1}")
	add("client 1", "Release", "1", "{0}", "{}")
	add("client 1", "Ask", "1", "{0, 1}", "{}")
	return t
}

// Stutter returns a behaviour that stops.
func Stutter() *result.Trace {
	t := Lasso()
	t.Steps, t.Arrows = t.Steps[:3], nil
	return t
}

// Faulty returns a trace that ends in a spec error.
func Faulty() *result.Trace {
	t := Handmade()
	t.Property, t.Meaning, t.Verdict = "", "", ""
	t.Steps, t.Arrows = t.Steps[:3], nil
	t.EvalError = "action Append(key=c): sequence is full: the capacity is 3 at store.go:17"
	return t
}

// hostile returns a trace with labels that could affect terminals, graphs or layouts.
func hostile() *result.Trace {
	t := Handmade()
	evil := []string{
		"\x1b[31mred\x1b[0m", "a\nb\tc\r", "\u202egnp.exe\u2066",
		"\"><b>&amp;</b>\\N\\\"", "]]>{}|<x>", "\xff\xfe", "\u009b31m",
		"日本語の長いラベル", "e\u0301\u0301\u0301", "", " two  spaces ", "\x00", "%s%d%!", "\u200b\u200d",
	}
	at := 0
	next := func(s string) string {
		at++
		return fmt.Sprint(evil[at%len(evil)], s)
	}
	t.Property, t.Meaning = next(t.Property), next(t.Meaning)
	names := map[string]string{"": ""}
	for i, l := range t.Lanes {
		t.Lanes[i] = next(l)
		names[l] = t.Lanes[i]
	}
	for i, a := range t.Arrows {
		t.Arrows[i].From, t.Arrows[i].To, t.Arrows[i].Text = names[a.From], names[a.To], next(a.Text)
	}
	for i := range t.Steps {
		s := &t.Steps[i]
		if i > 0 {
			s.Action, s.Doc, s.Lane = next(s.Action), next(s.Doc), names[s.Lane]
		}
		for j := range s.Args {
			s.Args[j] = machine.Arg{Name: next(s.Args[j].Name), Value: next(s.Args[j].Value)}
		}
		for j := range s.Clauses {
			s.Text, s.Clauses[j].Text = next(s.Text), next(s.Clauses[j].Text)
		}
		for j := range s.Faulty {
			s.Faulty[j].Bug = next(s.Faulty[j].Bug)
		}
		for j := range s.Fields {
			s.Fields[j] = result.Field{Name: evil[j%len(evil)] + s.Fields[j].Name, Value: next(s.Fields[j].Value)}
		}
	}
	return t
}

// initialOnly returns a trace without steps.
func initialOnly() *result.Trace {
	t := Handmade()
	t.Steps, t.Lanes, t.Arrows = t.Steps[:1], nil, nil
	return t
}

// Samples returns all sample traces, by the names of their golden files.
func Samples(t testing.TB) map[string]*result.Trace {
	return map[string]*result.Trace{
		"die-hard": search(t, machineOf(t, "die-hard", model.Selection{}), "Solved"),
		"two-phase": search(t,
			machineOf(t, "two-phase", model.Selection{Set: map[string]any{"rms": "2"}}), "AllCommit"),
		"store":   Handmade(),
		"lasso":   Lasso(),
		"stutter": Stutter(),
		"fault":   Faulty(),
		"hostile": hostile(),
		"initial": initialOnly(),
	}
}
