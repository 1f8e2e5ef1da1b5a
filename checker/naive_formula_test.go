package checker

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

// naiveFormula is a temporal formula. The naive checker guesses in each state which temporal parts are
// true from there on, and then checks that this fits together. It keeps negations, unlike the engine.
type naiveFormula struct {
	op    string // "now", "not", "and", "always" or "eventually"
	is    uint16 // for now: the numbers for which the predicate is true
	parts []*naiveFormula

	all   []*naiveFormula // the temporal parts, if this is the whole formula
	index int             // in all
}

func randomNaiveFormula(r *rand.Rand, depth int) *naiveFormula {
	op := []string{"not", "and", "always", "always", "eventually", "eventually"}[r.IntN(6)]
	if depth == 0 {
		return &naiveFormula{op: "now", is: uint16(r.Uint32() | r.Uint32())}
	}
	f := &naiveFormula{op: op, parts: []*naiveFormula{randomNaiveFormula(r, depth-1)}}
	if op == "and" {
		f.parts = append(f.parts, randomNaiveFormula(r, r.IntN(depth)))
	}
	return f
}

// number numbers the temporal parts of f.
func (f *naiveFormula) number(all *[]*naiveFormula) {
	for _, p := range f.parts {
		p.number(all)
	}
	if f.op == "always" || f.op == "eventually" {
		f.index = len(*all)
		*all = append(*all, f)
	}
}

// formula translates f for package model.
func (f *naiveFormula) formula() model.Formula[random] {
	switch f.op {
	case "now":
		return model.Now(func(s *random) bool { return f.is>>s.N&1 != 0 })
	case "not":
		return f.parts[0].formula().Not()
	case "and":
		return f.parts[0].formula().And(f.parts[1].formula())
	case "always":
		return f.parts[0].formula().Always()
	}
	return f.parts[0].formula().Eventually()
}

// of returns whether f is true in a state if the temporal parts have the values in truth.
func (f *naiveFormula) of(state string, truth int) bool {
	switch f.op {
	case "now":
		return f.is>>state[0]&1 != 0 // the first field is a number below 16
	case "not":
		return !f.parts[0].of(state, truth)
	case "and":
		return f.parts[0].of(state, truth) && f.parts[1].of(state, truth)
	}
	return truth>>f.index&1 != 0
}

// after returns the truths that can follow a node, as a set of bits.
func (f *naiveFormula) after(n naiveNode) int {
	if f == nil {
		return -1
	}
	allowed := 0
	for truth := range 1 << len(f.all) {
		fits := true
		for i, p := range f.all {
			is, next, here := n.truth>>i&1 != 0, truth>>i&1 != 0, p.parts[0].of(n.state, n.truth)
			fits = fits && is == (p.op == "always" && here && next || p.op == "eventually" && (here || next))
		}
		if fits {
			allowed |= 1 << truth
		}
	}
	return allowed
}

// truths returns those of the allowed truths that are possible in a state.
func (f *naiveFormula) truths(state string, allowed int) (all []int) {
	if f == nil {
		return []int{0}
	}
	for truth := range 1 << len(f.all) {
		fits := allowed>>truth&1 != 0
		for i, p := range f.all {
			is, here := truth>>i&1 != 0, p.parts[0].of(state, truth)
			fits = fits && (here || !is || p.op == "eventually") && (!here || is || p.op == "always")
		}
		if fits {
			all = append(all, truth)
		}
	}
	return all
}

// refuted reports whether f is violated after some finite behaviour, whatever follows. It guesses the
// values of the temporal parts for which f is true, and looks for states in which no guess is left.
func (f *naiveFormula) refuted(m *machine.Machine) bool {
	if f == nil {
		return false
	}
	type node struct {
		state   string
		guesses string
	}
	known := map[node]bool{}
	var todo []node
	meet := func(state string, guesses []int) bool {
		slices.Sort(guesses)
		n := node{state, fmt.Sprint(slices.Compact(guesses))}
		if !known[n] {
			known[n] = true
			todo = append(todo, n)
		}
		return len(guesses) == 0
	}
	for _, s := range m.Init {
		if meet(string(s), slices.DeleteFunc(f.truths(string(s), -1), func(t int) bool { return !f.of(string(s), t) })) {
			return true
		}
	}
	w, batch := m.NewWorker(), m.NewBatch(1)
	for i := 0; i < len(todo); i++ {
		n := todo[i]
		if in, _ := w.Within(aligned(n.state)); !in {
			continue
		}
		batch.Truncate(0)
		w.Expand(aligned(n.state), batch)
		for j := range batch.Len() {
			next := string(batch.State(j))
			if next == n.state {
				continue
			}
			var guesses []int
			for _, text := range strings.Fields(strings.Trim(n.guesses, "[]")) {
				t, _ := strconv.Atoi(text)
				guesses = append(guesses, f.truths(next, f.after(naiveNode{state: n.state, truth: t}))...)
			}
			if meet(next, guesses) {
				return true
			}
		}
	}
	return false
}

// mayFail reports whether a violation of f can begin in a state. If f is of the form []g, it begins
// where g is false, otherwise in the initial state.
func (f *naiveFormula) mayFail(state string, initial bool) bool {
	g, value := f, false // g has this value from a state in which the violation begins
	for g.op == "not" {
		g, value = g.parts[0], !value
	}
	if g.op == "always" && !value || g.op == "eventually" && value {
		g, initial = g.parts[0], true
	}
	return initial && slices.ContainsFunc(f.truths(state, -1), func(t int) bool { return g.of(state, t) == value })
}

// kept reports whether a behaviour that visits some nodes forever proves that the temporal parts are as
// guessed: what is eventually true becomes true, and what is not always true becomes false.
func (f *naiveFormula) kept(nodes []naiveNode, in func(int) bool) bool {
	if f == nil {
		return true
	}
	for i, p := range f.all {
		kept := false
		for j, n := range nodes {
			is, here := n.truth>>i&1 != 0, p.parts[0].of(n.state, n.truth)
			kept = kept || in(j) && (p.op == "eventually" && (here || !is) || p.op == "always" && (!here || is))
		}
		if !kept {
			return false
		}
	}
	return true
}

// TestNaiveCheckerAgreesOnFormulas checks random temporal formulas on random machines.
func TestNaiveCheckerAgreesOnFormulas(t *testing.T) {
	seeds := 6000
	if testenv.Short() {
		seeds = 600
	}
	violated, longest, lost := 0, 0, 0
	for seed := range uint64(seeds) {
		r := rand.New(rand.NewPCG(seed, 3))
		f := randomNaiveFormula(r, 2+r.IntN(4))
		f.number(&f.all)
		if len(f.all) > 4 {
			continue
		}
		m := machinetest.Lively(t, seed, model.Temporal("F", f.formula()))
		if len(m.Init) == 0 {
			continue
		}
		g := newNaiveGraph(m, 0, f)
		want := naiveVerdict(m, 0, f, m.Conditions())
		if want == result.Violated {
			violated++
		}
		for _, workers := range []int{1, 3} {
			res := mustCheck(context.Background(), m, Options{Workers: workers}).Results[0]
			if res.Verdict != want {
				t.Fatalf("seed %d: got %s, want %s", seed, res.Verdict, want)
			}
			if res.Verdict == result.Violated {
				longest = max(longest, res.Steps)
				if res.Behaviour.Loop < 0 {
					lost++
				}
				if b := res.Behaviour; b.Loop > 0 && b.Steps() > b.Loop && slices.Equal(b.States[b.Loop-1], b.States[b.Steps()-1]) &&
					m.Properties[0].Monitor.States() > 1 {
					t.Fatalf("seed %d: the loop begins later than necessary", seed)
				}
				if err := m.Verify(res.Behaviour, machine.Goal{}); err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
			}
			if none := res.Verdict == result.Holds && !res.Vacuous && len(m.Conditions()) > 0 && !g.violated(nil); res.NeedsNoFairness != none {
				t.Fatalf("seed %d: needs no fairness: got %v, want %v", seed, res.NeedsNoFairness, none)
			}
		}
	}
	t.Logf("%d of %d formulas are violated, %d whatever follows; the longest counterexample has %d steps", violated, seeds, lost, longest)
	if violated < seeds/4 || violated > seeds*3/4 || longest < 5 || lost < seeds/100 {
		t.Error("the formulas are too similar")
	}
}
