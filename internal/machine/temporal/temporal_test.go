package temporal

import (
	"math/rand/v2"
	"testing"
	"unsafe"

	"mc/internal/test/testenv"
)

// randomFormula returns a formula of up to the given depth.
func randomFormula(r *rand.Rand, predicates []*Formula, depth int) *Formula {
	if depth == 0 || r.IntN(6) == 0 {
		return predicates[r.IntN(len(predicates))]
	}
	f := randomFormula(r, predicates, depth-1)
	switch r.IntN(6) {
	case 0:
		return f.Not()
	case 1:
		return f.And(randomFormula(r, predicates, depth-1))
	case 2:
		return f.Or(randomFormula(r, predicates, depth-1))
	case 3, 4:
		return f.Always()
	}
	return f.Eventually()
}

func predicates(n int) (all []*Formula) {
	for range n {
		all = append(all, Now(func(unsafe.Pointer) bool { panic("not called") }))
	}
	return all
}

// accepts runs the monitor along the lasso. It tries all cycles of states and monitor states.
func (m *Monitor) accepts(b Lasso) bool {
	type node struct{ at, state int }
	after := func(at int) int {
		if at == len(b.States)-1 {
			return b.Loop
		}
		return at + 1
	}
	// reach returns the nodes that can follow the given ones, and the promises kept on the way.
	reach := func(from []node, keep func(node) bool) map[node]bool {
		known := map[node]bool{}
		for len(from) > 0 {
			n := from[0]
			from = from[1:]
			to := after(n.at)
			for s := range m.States() {
				if next := (node{to, s}); m.Next(n.state, b.States[to])>>s&1 != 0 && !known[next] && keep(next) {
					known[next] = true
					from = append(from, next)
				}
			}
		}
		return known
	}
	all := func(node) bool { return true }
	var first []node
	for at := range b.States {
		for s := range m.States() {
			if m.Begin(b.States[at])>>s&1 != 0 && (at == 0 || !m.Initially) {
				first = append(first, node{at, s})
			}
		}
	}
	for n := range reach(first, all) {
		if n.at < b.Loop {
			continue
		}
		around := reach([]node{n}, all)
		if !around[n] {
			continue
		}
		broken := ^uint32(0)
		for x := range around {
			if reach([]node{x}, all)[n] {
				broken &= m.Broken(x.state, b.States[x.at])
			}
		}
		if broken == 0 {
			return true
		}
	}
	return false
}

// TestMonitorsAgreeWithFormulas compares what monitors accept with the values of random formulas, for
// random behaviours.
func TestMonitorsAgreeWithFormulas(t *testing.T) {
	formulas := 20000
	if testenv.Short() {
		formulas = 2000
	}
	violated, satisfied, refuted, most, rejected := 0, 0, 0, 0, 0
	for seed := range uint64(formulas) {
		r := rand.New(rand.NewPCG(seed, 1))
		f := randomFormula(r, predicates(1+r.IntN(3)), 1+r.IntN(5))
		m, err := NewMonitor(f)
		if err != nil {
			rejected++
			continue
		}
		most = max(most, m.States())
		for v := range Values(1 << len(m.Predicates)) {
			for s := range m.States() {
				reached := m.Begin(v)
				for from := range m.States() {
					reached |= m.Next(from, v)
				}
				if reached>>s&1 != 0 && m.Next(s, v)>>s&1 == 0 {
					t.Fatalf("seed %d: monitor state %d does not stay with the values %b", seed, s, v)
				}
			}
		}
		for range 5 {
			b := Lasso{States: make([]Values, 1+r.IntN(5))}
			b.Loop = r.IntN(len(b.States))
			for i := range b.States {
				b.States[i] = Values(r.IntN(1 << len(m.Predicates)))
			}
			begin, is := m.Violation(b), m.Satisfied(b)[0]
			if is != (begin < 0) || is == m.accepts(b) {
				t.Fatalf("seed %d: %v: satisfied %v, violated from %d, accepted %v", seed, b, is, begin, m.accepts(b))
			}
			if at := m.Refuted(b.States); at >= 0 {
				refuted++
				other := Lasso{States: append(append([]Values(nil), b.States[:at]...),
					Values(r.IntN(1<<len(m.Predicates))), Values(r.IntN(1<<len(m.Predicates)))), Loop: at}
				if m.Satisfied(other)[0] {
					t.Fatalf("seed %d: %v satisfies the formula, although its first %d states refute it", seed, other, at)
				}
			}
			if is {
				satisfied++
				continue
			}
			violated++
			needed, changed := m.Needed(b, begin), Lasso{append([]Values(nil), b.States...), b.Loop}
			for i := range changed.States {
				changed.States[i] ^= Values(r.IntN(1<<len(m.Predicates))) &^ needed[i]
			}
			if !m.evaluate(m.violation, changed)[begin] {
				t.Fatalf("seed %d: %v violates the formula from %d with %b, but %v does not", seed, b, begin, needed, changed)
			}
		}
	}
	t.Logf("%d behaviours violate their formula, %d of them whatever follows, %d do not; monitors have up to %d states, %d were too large",
		violated, refuted, satisfied, most, rejected)
	if violated < formulas || satisfied < formulas || refuted < formulas || most < 5 || rejected > formulas/100 {
		t.Error("the formulas are too similar")
	}
}

// TestSmallMonitors checks that common formulas need only one state. Then the search has as many nodes as
// there are states.
func TestSmallMonitors(t *testing.T) {
	x := predicates(2)
	p, q := x[0], x[1]
	for _, c := range []struct {
		name             string
		f                *Formula
		states, promises int
		initially        bool
		premise          string // by the values of q and p
	}{
		{"p ~> q", p.Not().Or(q.Eventually()).Always(), 1, 0, false, "0101"},
		{"<>p", p.Eventually(), 1, 0, true, "11"},
		{"<>[]p", p.Always().Eventually(), 1, 1, false, "11"},
		{"[]<>p", p.Eventually().Always(), 1, 0, false, "11"},
		{"p => []q", p.Not().Or(q.Always()), 2, 1, true, "0101"},
		{"p => <>q", p.Not().Or(q.Eventually()), 1, 0, true, "0101"},
		{"[]<>p => []<>q", p.Eventually().Always().Not().Or(q.Eventually().Always()), 2, 2, false, "1111"},
		{"[]p", p.Always(), 1, 0, false, "11"},
		{"[](p /\\ (q => []p))", p.And(q.Not().Or(p.Always())).Always(), 2, 1, false, "1111"},
	} {
		m, err := NewMonitor(c.f)
		if err != nil {
			t.Fatal(err)
		}
		if m.States() != c.states || m.Promises != c.promises || m.Initially != c.initially {
			t.Errorf("%s: got %d states, %d promises, initially %v; want %d, %d, %v",
				c.name, m.States(), m.Promises, m.Initially, c.states, c.promises, c.initially)
		}
		premise := ""
		for v := range Values(1 << len(m.Predicates)) {
			premise += map[bool]string{true: "1", false: "0"}[m.Premise(v)]
		}
		if premise != c.premise {
			t.Errorf("%s: got premise %s, want %s", c.name, premise, c.premise)
		}
	}
}
