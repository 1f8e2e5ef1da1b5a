package traces

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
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
		s := fmt.Sprintf("%d %s", a.sender, a.text)
		if a.sender >= 0 {
			s += ">" + c.lanes[a.toLane]
		}
		s += ":"
		for _, n := range a.receivers {
			s += fmt.Sprint(" ", n)
		}
		if a.inFlight() {
			s += " " + c.inFlightText(a)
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
			c := newChart(test.trace)
			if got := strings.Join(c.lanes, " "); got != test.lanes {
				t.Errorf("lanes: got %s, want %s", got, test.lanes)
			}
			if got := c.arrowStrings(); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestWithLanes checks the lanes of specs without drawings.
func TestWithLanes(t *testing.T) {
	tr := samples(t)["two-phase"]
	if got, want := newChart(withDerivedLanes(tr)).lanes, []string{"rm 0", "rm 1", "two-phase"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestDerivedArrows checks the arrows of specs without drawings: from a step to a step, and how they are drawn.
func TestDerivedArrows(t *testing.T) {
	suffixes := map[arrowKind]string{lostArrow: "lost", doubleArrow: "copy"}
	for _, c := range []struct{ spec, property, lanes, arrows string }{
		{"paxos", "Chosen", "ballot 1, acceptor 0, acceptor 1", "1-2 1-3 2-4 3-4 4-5 4-6"},
		{"handshake", "NoGhostConnection", "client, network, server", "1-2 1-3 2-5copy"},
		{"handshake", "SurvivesLoss", "client, server, network", "1-5lost 2-3 3-4"},
		{"lamport", "Held", "proc 0, proc 1", "1-2 2-3"},
		{"die-hard", "Solved", "die-hard", ""},
	} {
		chart := newChart(withDerivedLanes(search(t, machineOf(t, c.spec, model.Selection{}), c.property)))
		var arrows []string
		for _, a := range chart.arrows {
			for _, receiver := range a.receivers {
				arrows = append(arrows, fmt.Sprint(a.sender, "-", receiver, suffixes[a.kindTo(receiver)]))
			}
		}
		if lanes, got := strings.Join(chart.lanes, ", "), strings.Join(arrows, " "); lanes != c.lanes || got != c.arrows {
			t.Errorf("%s %s: got %s and %s, want %s and %s", c.spec, c.property, lanes, got, c.lanes, c.arrows)
		}
	}
}
