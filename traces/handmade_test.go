package traces

import (
	"fmt"
	"slices"

	"mc/internal/machine"
	"mc/model/result"
)

// handmade returns a trace of a small replicated store with all kinds of messages:
// received soon, late or twice, by the same or another lane, in flight, and calls.
func handmade() *result.Trace {
	t := &result.Trace{
		Spec: "store", Property: "ReplicasAgree", Kind: machine.Invariant, Shortest: true, Verdict: result.Violated, Loop: -1,
		Meaning: "whatever the leader has acknowledged is on every replica that is up",
		Lanes:   []string{"client", "unused", "leader", "log", "replica"},
		Config: machine.Configuration{Scenario: "crash", Settings: []machine.Setting{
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
		Messages: []machine.Message{{ID: "1", To: "leader", Text: "put a=1"}},
	})
	put([4]string{"[CONF]", "0", "", ""}, result.TraceStep{
		Instance: step("Write", "key", "b", "value", "2"), Doc: "Client.put", Lane: "client",
		Messages: []machine.Message{{ID: "2", To: "leader", Text: "put b=2"}},
	})
	put([4]string{"[CONF a=1]", "0", "", ""}, result.TraceStep{
		Instance: step("Append", "key", "a"), Doc: "Leader.submit", Lane: "leader",
		Messages: []machine.Message{
			{ID: "1"}, {ID: "e1", To: "replica", Text: "append a=1 with a long explanation on its arrow"},
			{ID: "r1", To: "client", Text: "ok"}, {To: "log", Text: "fsync", Call: true},
		},
	})
	put([4]string{"[CONF a=1 b=2]", "1", "", ""}, result.TraceStep{
		Instance: step("Append", "key", "b"), Doc: "Leader.submit", Lane: "leader",
		Messages: []machine.Message{{ID: "2"}, {ID: "e2", To: "replica", Text: "append b=2"}, {ID: "t", To: "leader", Text: "timer"}},
	})
	put([4]string{"[CONF a=1 b=2]", "1", "1", ""}, result.TraceStep{
		Instance: step("Apply", "index", "1"), Lane: "replica",
		Messages: []machine.Message{{ID: "e1"}, {ID: "a1", To: "leader", Text: "applied 1"}},
	})
	put([4]string{"[CONF a=1 b=2]", "1", "", ""}, result.TraceStep{
		Instance: step("Crash"), Lane: "replica", Messages: []machine.Message{{ID: "x", To: "client", Text: "gone"}},
	})
	put([4]string{"[CONF a=1 b=2]", "2", "", ""}, result.TraceStep{
		Instance: step("Tick"), Lane: "leader", Messages: []machine.Message{{ID: "t"}, {ID: "a1"}, {ID: "0"}},
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", ""}, result.TraceStep{
		Instance: step("Apply", "index", "1", "replayed", "true"), Lane: "replica", Messages: []machine.Message{{ID: "e1"}},
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", "2"}, result.TraceStep{
		Instance: step("Apply", "index", "2"), Lane: "replica", Messages: []machine.Message{{ID: "e2"}},
	})
	put([4]string{"[CONF a=1 b=2]", "2", "1", "3"}, result.TraceStep{
		Instance: step("Answer"), Lane: "client", Messages: []machine.Message{{ID: "r1"}},
	})
	return t
}

// lasso returns a behaviour in which one client is served repeatedly and the other one
// never.
func lasso() *result.Trace {
	t := &result.Trace{
		Spec: "lock", Property: "FirstIsServed", Meaning: "a client that waits is served", Verdict: result.Violated,
		Lanes: []string{"client 0", "client 1", "server"}, Loop: 2,
	}
	add := func(lane, action, client string, waiting, holding string, ms ...machine.Message) {
		s := result.TraceStep{Lane: lane, Messages: ms, Fields: []result.Field{
			{Name: "waiting", Value: waiting, Zero: waiting == "{}"}, {Name: "holding", Value: holding, Zero: holding == "{}"},
		}}
		s.Action = action
		if client != "" {
			s.Args = []machine.Arg{{Name: "client", Value: client}}
		}
		t.Steps = append(t.Steps, s)
	}
	add("", "", "", "{}", "{}")
	add("client 0", "Ask", "0", "{0}", "{}", machine.Message{ID: "ask 0", To: "server"})
	add("client 1", "Ask", "1", "{0, 1}", "{}", machine.Message{ID: "ask 1", To: "server"})
	add("server", "Grant", "1", "{0}", "{1}", machine.Message{ID: "ask 1"}, machine.Message{ID: "grant 1", To: "client 1", Text: "granted"})
	add("client 1", "Release", "1", "{0}", "{}", machine.Message{ID: "grant 1"}, machine.Message{To: "server", Text: "release", Call: true})
	add("client 1", "Ask", "1", "{0, 1}", "{}", machine.Message{ID: "ask 1", To: "server"})
	return t
}

// stutter returns a behaviour that stops.
func stutter() *result.Trace {
	t := lasso()
	t.Steps = t.Steps[:3]
	return t
}

// faulty returns a trace that ends in a spec error.
func faulty() *result.Trace {
	t := handmade()
	t.Property, t.Meaning, t.Verdict = "", "", ""
	t.Steps = t.Steps[:3]
	t.Fault = "action Append(key=c): sequence is full: the bound is 3 at store.go:17"
	return t
}

// hostile returns a trace with labels that could affect terminals, graphs or layouts.
func hostile() *result.Trace {
	t := handmade()
	evil := []string{
		"\x1b[31mred\x1b[0m", "a\nb\tc\r", "\u202egnp.exe\u2066", "\"><b>&amp;</b>\\N\\\"", "]]>{}|<x>", "\xff\xfe", "\u009b31m",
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
	for i := range t.Steps {
		s := &t.Steps[i]
		if i > 0 {
			s.Action, s.Doc, s.Lane = next(s.Action), next(s.Doc), names[s.Lane]
		}
		for j := range s.Args {
			s.Args[j] = machine.Arg{Name: next(s.Args[j].Name), Value: next(s.Args[j].Value)}
		}
		for j := range s.Messages {
			m := &s.Messages[j]
			m.To = names[m.To]
			if isSent(*m) {
				m.Text = next(m.Text)
			}
		}
		for j := range s.Fields {
			s.Fields[j] = result.Field{Name: evil[j%len(evil)] + s.Fields[j].Name, Value: next(s.Fields[j].Value)}
		}
	}
	return t
}

// causal returns a trace with causes and an unnecessary step.
func causal() *result.Trace {
	t := handmade()
	t.Steps[3].Because = []result.Cause{{Step: 1, Fields: []string{"log"}}}
	t.Steps[4].Because = []result.Cause{{Step: 2, Fields: []string{"log"}}, {Step: 3, Fields: []string{"value[a]", "value[b]", "log"}}}
	t.Steps[6].Idle = true
	t.Because = []result.Cause{{Step: 4, Fields: []string{"acked"}},
		{Step: 8, Fields: []string{"value[a]"}}, {Step: 10, Fields: []string{"value[b]"}}}
	return t
}

// initialOnly returns a counterexample without steps.
func initialOnly() *result.Trace {
	t := handmade()
	t.Steps = t.Steps[:1]
	return t
}

// document returns a document with a run for each way in which a search can end.
func document() *Document {
	newResult := func(property string, kind machine.Kind, v result.Verdict, t *result.Trace) result.Result {
		r := result.Result{Property: property, Kind: kind, Verdict: v, Trace: t}
		if t != nil {
			t.Property, t.Kind, t.Verdict = property, kind, v
			r.Meaning, r.Steps = t.Meaning, len(t.Steps)-1
		}
		return r
	}
	reached := handmade()
	reached.Meaning = "a write is answered"
	counts := []result.Count{
		{Action: "Write", Steps: 1204, Enabled: 200, Distinct: 150}, {Action: "Append", Steps: 1, Enabled: 1, Distinct: 1}, {Action: "Crash"},
	}
	bounded := newResult("NothingLost", machine.Invariant, result.Holds, nil)
	bounded.Bound, bounded.Meaning = 1204, "no write disappears"
	return &Document{Version: jsonVersion, Exit: 12, Runs: []result.Run{
		{
			Spec: "store", Bug: "STORE-17", Config: handmade().Config,
			Results: []result.Result{
				newResult("ReplicasAgree", machine.Invariant, result.Violated, handmade()), bounded,
				newResult("Answered", machine.Witness, result.Reachable, reached),
				newResult("Impossible", machine.Witness, result.Unreachable, nil),
			},
			Counts: result.Counts{Distinct: 288, Generated: 1146, Depth: 11, Cut: 1204,
				Exhausted: true, StateBytes: 24, Levels: []uint64{1, 12, 275}},
			Seconds: 0.25, MemoryBytes: 1 << 20,
			Actions: counts, NeverTaken: []string{"Crash"},
			Fields: []result.Values{{Field: "log", Values: 40}, {Field: "acked", Values: 4096, More: true}},
			Growth: "field acked (7 new values in the last level) and action Write (9 of its states)",
		},
		{
			Spec: "lock", Results: []result.Result{explained(newResult("FirstIsServed", machine.LeadsTo, result.Violated, lasso()))},
			Counts: result.Counts{Distinct: 12, Generated: 40, Depth: 5}, Seconds: 61.5,
		},
		{
			Spec: "store", Config: handmade().Config, FaultTrace: faulty(), Incomplete: "the memory of 1 GB is full",
			Results: []result.Result{newResult("ReplicasAgree", machine.Invariant, result.Incomplete, nil)},
			Counts:  result.Counts{Distinct: 1, Generated: 1, Depth: 1},
		},
	}}
}

// explained adds an explanation to a lasso.
func explained(r result.Result) result.Result {
	r.Explanation = &result.Explanation{
		Neglected: []result.Neglect{
			{Action: "Grant", Enabled: 2, States: 4, Conditions: []string{"WF(Grant)"}},
			{Action: "Flush", Enabled: 4, States: 4},
		},
		Remedy: []string{"SF(Grant)"}, Tried: 2,
	}
	return r
}
