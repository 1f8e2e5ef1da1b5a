package checker

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"unsafe"

	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

// abstracted is the state of an abstract machine.
type abstracted struct {
	Small bool
	N     uint32
}

// refinementEntry returns a random machine with a property Refines. The same is stated without
// Refines by Step and Begin, which use the tables that the abstract machine is made from.
func refinementEntry(r *rand.Rand) *model.Entry {
	n, k := 1+r.IntN(30), 1+r.IntN(8)
	image := make([]uint32, n)
	for i := range image {
		image[i] = uint32(r.IntN(k))
	}
	var actions []model.Action[random]
	allowed := make([]bool, k*k)
	for i := range 1 + r.IntN(3) {
		on, to := make([]bool, n), make([]uint16, n)
		for s := range n {
			on[s], to[s] = r.IntN(3) > 0, uint16(r.IntN(n))
			if on[s] && r.IntN(8) > 0 {
				allowed[int(image[s])*k+int(image[to[s]])] = true
			}
		}
		actions = append(actions, model.Act(fmt.Sprint("A", i),
			func(s *random) bool { return on[s.N] }, func(s *random) { s.N = to[s.N] }))
	}
	first := []random{{N: uint16(r.IntN(n))}, {N: uint16(r.IntN(n))}}
	small := func(n uint32) abstracted { return abstracted{n < 3, n} }
	abstract := &model.Spec[abstracted]{
		Init: []abstracted{small(image[first[0].N]), small([]uint32{image[first[1].N], uint32(r.IntN(k))}[r.IntN(2)])},
		Actions: []model.Action[abstracted]{model.Act1("Go", model.Below[uint32]("to", k),
			func(a *abstracted, to uint32) bool { return allowed[int(a.N)*k+int(to)] },
			func(a *abstracted, to uint32) { *a = small(to) })},
	}
	view := func(s *random) abstracted { return small(image[s.N]) }
	return model.Define("refinement", "", func(*model.Config) *model.Spec[random] {
		return &model.Spec[random]{Init: first, Actions: actions, Properties: []model.Property[random]{
			model.Refines("Refines", abstract, view),
			model.EveryStep("Step", func(s, t *random) bool {
				a, b := int(image[s.N]), int(image[t.N])
				return a == b || allowed[a*k+b]
			}),
			model.Always("Begin", func(s *random) bool {
				return !slices.Contains(first, *s) || slices.Contains(abstract.Init, view(s))
			}),
		}}
	})
}

// TestRefinement compares Refines with the same statement as a step invariant and an invariant, which
// the naive checker checks.
func TestRefinement(t *testing.T) {
	machines := 5000
	if testenv.Short() {
		machines = 500
	}
	got := map[string]int{}
	for seed := range uint64(machines) {
		m := machineOf(t, refinementEntry(rand.New(rand.NewPCG(seed, 6))), model.Selection{})
		agree(t, fmt.Sprint("seed ", seed), m, 1, 3)
		naive := naiveCheck(m, allProperties(m))
		want := 1
		if naive.verdicts[2] == result.Violated {
			want = 2
		}
		if naive.verdicts[0] != naive.verdicts[want] || !reflect.DeepEqual(naive.behaviours[0], naive.behaviours[want]) {
			t.Fatalf("seed %d: got %s, want %s, as %s", seed, naive.verdicts[0], naive.verdicts[want], m.Properties[want].Name)
		}
		got[m.Properties[want].Name+" "+string(naive.verdicts[want])]++
	}
	t.Log(got)
	for _, kind := range []string{"Begin violated", "Step violated", "Step holds"} {
		if got[kind] < machines/20 {
			t.Errorf("%s: %d of %d machines: they are too similar", kind, got[kind], machines)
		}
	}
}

// TestRefinementWithFairness compares the fairness of random abstract machines with its definition: the
// naive checker looks for a fair loop in which the abstract action is always enabled and never taken.
func TestRefinementWithFairness(t *testing.T) {
	machines := 5000
	if testenv.Short() {
		machines = 500
	}
	got := map[result.Verdict]int{}
	for seed := range uint64(machines) {
		r := rand.New(rand.NewPCG(seed, 7))
		n, k := 1+r.IntN(12), 2+r.IntN(4)
		image := make([]uint32, n)
		for i := range image {
			image[i] = uint32(r.IntN(k))
		}
		enabled, goes := make([]bool, k), make([]bool, k*k)
		for a := range k {
			enabled[a] = r.IntN(2) == 0
		}
		for a := range k {
			some := false
			for b := range k {
				goes[a*k+b] = enabled[a] && !enabled[b] && r.IntN(3) > 0
				some = some || goes[a*k+b]
			}
			enabled[a] = some
		}
		abstract := &model.Spec[abstracted]{Init: []abstracted{{}}, Actions: []model.Action[abstracted]{
			model.Act1("Go", model.Below[uint32]("to", k),
				func(a *abstracted, to uint32) bool { return goes[int(a.N)*k+int(to)] },
				func(a *abstracted, to uint32) { a.N = to }).Fair(model.Weak),
			model.Act1("Jump", model.Below[uint32]("to", k),
				func(a *abstracted, to uint32) bool { return true }, func(a *abstracted, to uint32) { a.N = to }),
		}}
		m := machineOf(t, model.Define("fair", "", func(*model.Config) *model.Spec[random] {
			spec := &model.Spec[random]{
				Init: []random{{N: uint16(r.IntN(n))}},
				Properties: []model.Property[random]{
					model.Refines("R", abstract, func(s *random) abstracted { return abstracted{N: image[s.N]} }),
				},
			}
			for i := range 1 + r.IntN(3) {
				on, to := make([]bool, n), make([]uint16, n)
				for s := range n {
					on[s], to[s] = r.IntN(3) > 0, uint16(r.IntN(n))
				}
				spec.Actions = append(spec.Actions, model.Act(fmt.Sprint("A", i),
					func(s *random) bool { return on[s.N] }, func(s *random) { s.N = to[s.N] }).
					Fair([]model.Strength{model.Unfair, model.Weak, model.Weak, model.Strong}[r.IntN(4)]))
			}
			return spec
		}), model.Selection{})
		p := m.Property("R-Go")
		g := newNaiveGraph(m, p, nil)
		of := func(node int) int { return int(image[*(*uint16)(unsafe.Pointer(&aligned(g.nodes[node].state)[0]))]) }
		for i := range g.nodes {
			g.p[i] = !enabled[of(i)]
			if !g.p[i] {
				g.edges[i] = slices.DeleteFunc(g.edges[i], func(e naiveEdge) bool { return goes[of(i)*k+of(e.to)] })
			}
		}
		want := result.Holds
		if g.violated(m.Conditions()) {
			want = result.Violated
		}
		res := mustCheck(t.Context(), m, Options{Properties: []int{p}}).Results[0]
		if res.Verdict != want {
			t.Fatalf("seed %d: got %s, want %s", seed, res.Verdict, want)
		}
		got[want]++
	}
	t.Log(got)
	if got[result.Holds] < machines/10 || got[result.Violated] < machines/10 {
		t.Errorf("got %v: the machines are too similar", got)
	}
}
