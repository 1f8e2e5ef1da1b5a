package traces

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/internal/result"
)

// events returns a trace with steps written as "lane: message, …". A message is "id>lane"
// if sent, "id" if received, and "!lane" for a call.
func events(loop int, steps ...string) *result.Trace {
	t := &result.Trace{Lanes: []string{"a", "b", "c", "d"}, Loop: loop, Steps: []result.TraceStep{{}}}
	for i, s := range steps {
		lane, rest, _ := strings.Cut(s, ":")
		step := result.TraceStep{Lane: lane, Instance: machine.Instance{Action: fmt.Sprint("Step", i+1)}}
		for m := range strings.SplitSeq(rest, ",") {
			m = strings.TrimSpace(m)
			id, to, sent := strings.Cut(m, ">")
			switch {
			case m == "":
			case m[0] == '!':
				step.Messages = append(step.Messages, machine.Message{To: m[1:], Call: true, Text: "call"})
			case sent:
				step.Messages = append(step.Messages, machine.Message{ID: id, To: to})
			default:
				step.Messages = append(step.Messages, machine.Message{ID: id})
			}
		}
		t.Steps = append(t.Steps, step)
	}
	return t
}

// String returns an arrow such as "1 m>b: 2 5": sent by step 1 to lane b, received by
// steps 2 and 5.
func (c *chart) arrowStrings() (ss []string) {
	for _, a := range c.arrows {
		s := fmt.Sprintf("%d %s", a.from, a.text)
		if a.from >= 0 {
			s += ">" + c.lanes[a.to]
		}
		s += ":"
		for _, n := range a.takers {
			s += fmt.Sprint(" ", n)
		}
		if l := a.later(); l != "" {
			s += " " + l
		}
		ss = append(ss, s)
	}
	return ss
}

func TestChart(t *testing.T) {
	for _, test := range []struct {
		name  string
		trace *result.Trace
		lanes string
		want  []string
	}{
		{"no step", events(-1), "", nil},
		{"taken", events(-1, "a: m>c", "c: m"), "a c", []string{"1 m>c: 2"}},
		{"received twice", events(-1, "a: m>b", "b: m", "c: m"), "a b c", []string{"1 m>b: 2 3"}},
		{"same ID sent twice", events(-1, "a: m>b", "a: m>b", "b: m"), "a b", []string{"1 m>b: in flight", "2 m>b: 3"}},
		{"received and forwarded", events(-1, "a: m>b", "b: m>a, m", "a: m"), "a b", []string{"1 m>b: 2", "2 m>a: 3"}},
		{"in flight", events(-1, "a: m>d"), "a d", []string{"1 m>d: in flight"}},
		{"sent before the start", events(-1, "b: m", "b: m"), "b", []string{"-1 m: 1 2"}},
		{"call", events(-1, "b: !a"), "a b", []string{"1 call>a:"}},
		{"next iteration", events(1, "a: m>b", "b: m, n>a", "a: n, m>b"), "a b",
			[]string{"1 m>b: 2", "2 n>a: 3", "3 m>b: received by step 2 in the next iteration"}},
		{"before the loop", events(2, "a: m>b", "b: m", "a: m>b"), "a b", []string{"1 m>b: 2", "3 m>b: in flight"}},
		{"unknown lanes", events(-1, ": m>z", "a:"), "a (no lane) z", []string{"1 m>z: in flight"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := chartOf(test.trace)
			if got := strings.Join(c.lanes, " "); got != test.lanes {
				t.Errorf("lanes: got %s, want %s", got, test.lanes)
			}
			if got := c.arrowStrings(); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestChanges(t *testing.T) {
	state := func(s string) (fields []result.Field) {
		for f := range strings.FieldsSeq(s) {
			name, v, _ := strings.Cut(f, "=")
			fields = append(fields, result.Field{Name: name, Value: v})
		}
		return fields
	}
	for _, test := range []struct{ name, before, after, want string }{
		{"none", "a=1", "a=1", ""},
		{"one", "a=1 b=1", "a=1 b=2", "b:1→2"},
		{"elements with equal changes", "x[a]=1 x[b]=1 y=0", "x[a]=2 x[b]=2 y=0", "x[a, b]:1→2"},
		{"elements with different changes", "x[a]=1 x[b]=1", "x[a]=2 x[b]=3", "x[a]:1→2 x[b]:1→3"},
		{"parts of elements", "x[a].p=1 x[a].q=1 x[b].p=1 x[b].q=1", "x[a].p=2 x[a].q=3 x[b].p=2 x[b].q=3", "x[a, b].p:1→2 x[a, b].q:1→3"},
		{"other arrays", "x[a]=1 y[a]=1", "x[a]=2 y[a]=2", "x[a]:1→2 y[a]:1→2"},
		{"emptied", "a=1 b=", "a= b=1", "a:1→ b:→1"},
		{"no index", "x[=1 ]=1", "x[=2 ]=2", "x[:1→2 ]:1→2"},
		{"different fields", "a=1", "a=2 b=2", "a:1→2"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []string
			for _, c := range changes(state(test.before), state(test.after)) {
				got = append(got, c.name+":"+c.from+"→"+c.to)
			}
			if s := strings.Join(got, " "); s != test.want {
				t.Errorf("got %s, want %s", s, test.want)
			}
		})
	}
}

// TestAbstractFields checks that fields of an abstract state are only shown if they do not repeat a
// field with the same name.
func TestAbstractFields(t *testing.T) {
	state := func(own, same, other, unnamed string) []result.Field {
		return []result.Field{{Name: "A", Value: own}, {Name: "P.A", Value: same, Of: "P"}, {Name: "Q.A", Value: other, Of: "Q"}, {Name: "P.B", Value: unnamed, Of: "P"}}
	}
	var got []string
	for _, c := range compare(state("1", "1", "1", "1"), state("2", "2", "3", "2")) {
		got = append(got, c.name+":"+c.from+"→"+c.to)
	}
	if want := []string{"A:1→2", "Q.A:1→3", "P.B:1→2"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestElements checks that changes of a bag are printed without the elements that stay.
func TestElements(t *testing.T) {
	bag := func(text string) result.Field {
		return result.Field{Name: "Net", Value: "{" + text + "}", Elements: strings.Fields(text)}
	}
	for _, c := range [][3]string{
		{"", "a", "+{a}"},
		{"{a}", "{b} {c}", "-{a} +{b} +{c}"},
		{"a b", "a b c", "+{c}"},
		{"a b b c", "a b c", "-{b}"},
		{"a b c", "b c d", "-{a} +{d}"},
		{"a b", "", "-{a, b}"},
	} {
		got := changes([]result.Field{bag(c[0])}, []result.Field{bag(c[1])})[0]
		if text := got.from + got.to; text != c[2] {
			t.Errorf("from %q to %q: got %s, want %s", c[0], c[1], text, c[2])
		}
	}
}

// TestWithLanes checks the lanes of specs without drawings.
func TestWithLanes(t *testing.T) {
	tr := samples(t)["two-phase"]
	if got, want := chartOf(withLanes(tr)).lanes, []string{"rm 0", "rm 1", "two-phase"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestDerivedArrows checks the arrows of specs without drawings: from a step to a step, and how they are drawn.
func TestDerivedArrows(t *testing.T) {
	for _, c := range []struct{ spec, property, lanes, arrows string }{
		{"paxos", "Chosen", "ballot 1, acceptor 0, acceptor 1", "1-2 1-3 2-4 3-4 4-5 4-6"},
		{"handshake", "NoGhostConnection", "client, network, server", "1-2 1-3 2-5copy"},
		{"handshake", "SurvivesLoss", "client, server, network", "1-5lost 2-3 3-4"},
		{"lamport", "Held", "proc 0, proc 1", "1-2 2-3"},
		{"die-hard", "Solved", "die-hard", ""},
	} {
		chart := chartOf(withLanes(search(t, machineOf(t, c.spec, machine.Selection{}), c.property)))
		var arrows []string
		for _, a := range chart.arrows {
			for _, taker := range a.takers {
				arrows = append(arrows, fmt.Sprint(a.from, "-", taker, strings.TrimPrefix(a.classTo(taker), "arrow")))
			}
		}
		if lanes, got := strings.Join(chart.lanes, ", "), strings.Join(arrows, " "); lanes != c.lanes || got != c.arrows {
			t.Errorf("%s %s: got %s and %s, want %s and %s", c.spec, c.property, lanes, got, c.lanes, c.arrows)
		}
	}
}
