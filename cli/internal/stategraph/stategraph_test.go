package stategraph

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/spec"
)

func explore(t *testing.T, m *machine.Machine, o Options) *Graph {
	t.Helper()
	if o.MaxNodes == 0 {
		o.MaxNodes = 1 << 20
	}
	if o.MaxStates == 0 {
		o.MaxStates = 1 << 20
	}
	s, err := Build(context.Background(), m, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestBuildAgrees compares the graph with the search and with a naive exploration.
func TestBuildAgrees(t *testing.T) {
	for seed := range uint64(60) {
		m, actions, bad := machinetest.NewDice(t, rand.New(rand.NewPCG(seed, 5)))
		s := explore(t, m, Options{})
		// The naive exploration: states by name, and all labels between two states.
		known := map[machinetest.Dice]int{machinetest.DiceOf(m.Init[0]): 0}
		queue := []machinetest.Dice{machinetest.DiceOf(m.Init[0])}
		type edge struct {
			from, to int
			label    machine.Label
		}
		edges := map[edge]bool{}
		for i := 0; i < len(queue); i++ {
			for l, a := range actions {
				next, ok := a.Take(queue[i])
				if !ok || next == queue[i] {
					continue
				}
				if _, met := known[next]; !met {
					known[next] = len(queue)
					queue = append(queue, next)
				}
				edges[edge{i, known[next], machine.Label(l)}] = true
			}
		}
		if len(s.Nodes) != len(queue) || s.States != len(queue) {
			t.Fatalf("seed %d: got %d nodes, want %d", seed, len(s.Nodes), len(queue))
		}
		got := 0
		out := map[int]bool{}
		for _, a := range s.Arcs {
			out[a.From] = true
			for _, l := range a.Labels {
				got++
				if !edges[edge{a.From, a.To, l}] {
					t.Errorf("seed %d: an arc from %d to %d by %d that is no step", seed, a.From, a.To, l)
				}
			}
		}
		if got != len(edges) {
			t.Errorf("seed %d: got %d labels on arcs, want %d", seed, got, len(edges))
		}
		for i, n := range s.Nodes {
			if machinetest.DiceOf(n.State) != queue[i] || n.Initial != (i == 0) || n.Deadlock != !out[i] || n.Cut ||
				slices.Contains(n.Shows, 0) != (bad.Of(&queue[i]) == 2) {
				t.Errorf("seed %d: node %d: got %+v", seed, i, n)
			}
		}
	}
}

// TestBuildMerges checks that merged nodes represent all states, and arcs all steps
// that leave a node.
func TestBuildMerges(t *testing.T) {
	m := machinetest.New(t, machinetest.Find(t, spec.All, "bcsid-map"), model.Selection{Scenario: "putblock-with-raft", Fix: []string{"on"}})
	whole := explore(t, m, Options{})
	up := slices.Index(m.FieldNames(), "Up")
	merged := explore(t, m, Options{Group: func(s []byte) string { return string(m.FieldBytes(up, s)) }})
	if len(merged.Nodes) != 2 || merged.States != whole.States || merged.Nodes[0].States+merged.Nodes[1].States != whole.States {
		t.Fatalf("got %d nodes of %d states, want 2 of %d", len(merged.Nodes), merged.States, whole.States)
	}
	var names []string
	for _, a := range merged.Arcs {
		for _, l := range a.Labels {
			names = append(names, m.Instance(nil, l).String())
		}
	}
	if want := []string{"Crash", "Restart"}; !slices.Equal(names, want) {
		t.Errorf("got arcs by %v, want %v", names, want)
	}
	shows := 0
	for _, n := range whole.Nodes {
		if len(n.Shows) > 0 {
			shows++
		}
	}
	if shows == 0 || len(merged.Nodes[0].Shows) == 0 {
		t.Error("no node is marked")
	}
}

type desk struct{ A, B, C uint8 }

func TestBuildMarks(t *testing.T) {
	inc := model.Act("Inc", func(s *desk) bool { return s.A < 3 }, func(s *desk) { s.A++ })
	for _, c := range []struct {
		name string
		spec model.Spec[desk]
		mark func(s *Graph) bool
	}{
		{"deadlock", model.Spec[desk]{}, func(s *Graph) bool { return s.Nodes[3].Deadlock && !s.Nodes[2].Deadlock }},
		{"terminal", model.Spec[desk]{Terminal: func(s *desk) bool { return s.A == 3 }}, func(s *Graph) bool { return !s.Nodes[3].Deadlock }},
		{"cut", model.Spec[desk]{Within: func(s *desk) bool { return s.A < 2 }},
			func(s *Graph) bool { return len(s.Nodes) == 3 && s.Nodes[2].Cut && !s.Nodes[2].Deadlock }},
		{"step", model.Spec[desk]{Properties: []model.Property[desk]{model.EveryStep("P", func(s, _ *desk) bool { return s.A != 1 })}},
			func(s *Graph) bool { return len(s.Arcs[1].Shows) == 1 && len(s.Arcs[0].Shows) == 0 }},
		{"witness", model.Spec[desk]{Properties: []model.Property[desk]{model.Reachable("P", func(s *desk) bool { return s.A == 1 })}},
			func(s *Graph) bool { return len(s.Nodes[1].Shows) == 1 && len(s.Nodes[0].Shows) == 0 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.spec.Init, c.spec.Actions = []desk{{}}, []model.Action[desk]{inc}
			m, err := model.Define("desk", "", func(*model.Config) *model.Spec[desk] { return &c.spec }).Machine(model.Selection{})
			if err != nil {
				t.Fatal(err)
			}
			if s := explore(t, m, Options{}); !c.mark(s) {
				t.Errorf("got %+v", s)
			}
		})
	}
}

// TestBuildMergesMarks checks that a merged node is marked if one of its states is.
func TestBuildMergesMarks(t *testing.T) {
	m, err := model.Define("desk", "", func(*model.Config) *model.Spec[desk] {
		return &model.Spec[desk]{Init: []desk{{}}, Terminal: func(s *desk) bool { return s.C == 1 }, Actions: []model.Action[desk]{
			model.Act("End", func(s *desk) bool { return s.A == 0 && s.C == 0 }, func(s *desk) { s.C = 1 }),
			model.Act("Inc", func(s *desk) bool { return s.A < 3 && s.C == 0 }, func(s *desk) { s.A++ }),
		}}
	}).Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	s := explore(t, m, Options{Group: func([]byte) string { return "" }})
	if n := s.Nodes[0]; len(s.Nodes) != 1 || n.States != 5 || !n.Initial || !n.Deadlock || len(s.Arcs) > 0 {
		t.Errorf("got %+v, want one node that is initial and a deadlock", s)
	}
}

func TestBuildEnds(t *testing.T) {
	m := machinetest.New(t, machinetest.Find(t, spec.All, "die-hard"), model.Selection{})
	for _, c := range []struct {
		nodes, states, limit int
	}{{16, 16, 0}, {15, 99, 15}, {99, 15, 15}} {
		_, err := Build(context.Background(), m, Options{MaxNodes: c.nodes, MaxStates: c.states})
		var large *TooLarge
		errors.As(err, &large)
		if (err == nil) != (c.limit == 0) || large != nil && (large.Limit != c.limit) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	cancel(errors.New("enough"))
	if _, err := Build(ctx, m, Options{MaxNodes: 99, MaxStates: 99}); err == nil || err.Error() != "enough" {
		t.Errorf("got %v, want the reason that the context ended", err)
	}
}
