package schedule

import (
	"math/rand/v2"
	"slices"
	"unsafe"
)

// clock has, for each goroutine, the number of its last step that happens before something, plus 1.
type clock []int32

func join(a, b clock) clock {
	c := make(clock, max(len(a), len(b)))
	copy(c, a)
	for i, n := range b {
		c[i] = max(c[i], n)
	}
	return c
}

// knows reports whether a step happens before.
func (c clock) knows(s *step) bool { return int(s.g) < len(c) && int(c[s.g]) > s.number }

// everything returns the clock of what happens after all steps.
func (r *run) everything() clock {
	return slices.Repeat(clock{int32(r.steps)}, len(r.all))
}

// usesOf returns what the next operation of a goroutine uses.
func (r *run) usesOf(g *goroutine) []use {
	if g.matched != nil || g.cases == nil {
		return g.uses
	}
	uses := slices.Clone(g.uses)
	for _, c := range g.cases {
		k := c.side().key
		if k == nil {
			continue
		}
		u := use{k, alone}
		if x := r.objects[k]; c.side().signal || x != nil && x.closed {
			u.how = reads
		}
		if uses = append(uses, u); c.side().signal {
			uses = append(uses, use{contexts, reads})
		}
	}
	return uses
}

// usesOfMove returns what the goroutines of a move use.
func (r *run) usesOfMove(m move) []use {
	if m.partner < 0 {
		return r.usesOf(r.all[m.g])
	}
	return slices.Concat(r.usesOf(r.all[m.g]), r.usesOf(r.all[m.partner]))
}

// contexts is the key of everything about contexts. A context ends together with those that were made from it.
var contexts = unsafe.Pointer(new(int))

// conflicts returns the clock of all operations that conflict with these.
func (r *run) conflicts(uses []use) (c clock) {
	for _, u := range uses {
		for h, before := range r.object(u.key).clocks {
			if conflict(u.how, how(h)) {
				c = join(c, before)
			}
		}
	}
	return c
}

// mark sets the clock of a step.
func (r *run) mark(s *step) {
	others := join(r.conflicts(s.uses), make(clock, len(r.all)))
	if s.clock = join(s.before, others); s.partner < 0 {
		s.halves = []*step{s}
	} else { // each side could have found another partner before
		for _, id := range []int16{s.g, s.partner} {
			before := r.all[id].clock
			s.halves = append(s.halves, &step{move: move{id, -1, -1, -1}, number: s.number, uses: s.uses, waits: true, before: before, clock: join(before, others)})
		}
	}
	s.clock[s.g] = int32(s.number) + 1
	if s.partner >= 0 {
		s.clock[s.partner] = int32(s.number) + 1
	}
	for _, u := range s.uses {
		x := r.object(u.key)
		x.clocks[u.how] = join(x.clocks[u.how], s.clock)
	}
}

// independent reports whether operations with these uses can change places.
func independent(a, b []use) bool {
	for _, u := range a {
		for _, v := range b {
			if u.key == v.key && conflict(u.how, v.how) {
				return false
			}
		}
	}
	return true
}

// tree is a search over all schedules that differ in the order of operations that conflict (Flanagan and
// Godefroid, "Dynamic Partial-Order Reduction for Model Checking Software", 2005; Godefroid's sleep sets).
type tree struct {
	nodes []*node
	steps []*step // of the current run
	sleep []move  // moves that lead only to schedules that were searched
	all   bool    // whether to search without reduction
	lost  bool    // whether the program did not do the same again
}

// node is a state of the search, before a step.
type node struct {
	can   []move
	sleep []move
	done  []move
	todo  []int16 // goroutines whose moves are to be tried
	every bool    // whether all are
	next  int     // index of the move that the current run makes
}

func (n *node) wanted(m move) bool {
	return (n.every || slices.Contains(n.todo, m.g) || slices.Contains(n.todo, m.partner) && m.partner >= 0) &&
		!slices.Contains(n.done, m) && !slices.Contains(n.sleep, m)
}

func (t *tree) choose(r *run, can []move) int {
	i := r.steps
	if i < len(t.nodes) {
		n := t.nodes[i]
		if !slices.Equal(n.can, can) {
			t.lost = true
			return -1
		}
		return n.next
	}
	n := &node{can: can, sleep: t.sleep, every: t.all}
	n.next = slices.IndexFunc(can, func(m move) bool { return !slices.Contains(n.sleep, m) })
	if n.next < 0 {
		return -1
	}
	n.todo = []int16{can[n.next].g}
	t.nodes = append(t.nodes, n)
	return n.next
}

// before notes which moves sleep after the next step.
func (t *tree) before(r *run, s *step) {
	n := t.nodes[s.number]
	t.sleep = nil
	for _, m := range slices.Concat(n.sleep, n.done) {
		apart := m.g != s.g && m.g != s.partner && (m.partner < 0 || m.partner != s.g && m.partner != s.partner)
		if apart && !t.all && !slices.Contains(t.sleep, m) && independent(r.usesOfMove(m), s.uses) {
			t.sleep = append(t.sleep, m)
		}
	}
}

// took finds the earlier steps that could come after s.
func (t *tree) took(s *step) {
	if t.steps = append(t.steps, s); t.all {
		return
	}
	for _, half := range s.halves {
		t.races(half)
	}
}

// over does the same for operations that are not possible any more.
func (t *tree) over(r *run) {
	for _, p := range r.all {
		if p.parked && !t.all {
			s := &step{move: move{int16(p.id), -1, -1, -1}, number: r.steps, uses: r.usesOf(p), waits: true, before: p.clock}
			s.clock = join(s.before, r.conflicts(s.uses))
			t.races(s)
		}
	}
}

// races looks for steps that s conflicts with, and that happen before s for no other reason. If s can wait, the
// latest of them may have made it possible, so that only an earlier one can come after s.
func (t *tree) races(s *step) {
	var later []*step // of these steps
	for i := s.number - 1; i >= 0; i-- {
		e := t.steps[i]
		if s.before.knows(e) || independent(e.uses, s.uses) {
			continue
		}
		if s.waits || !slices.ContainsFunc(later, func(l *step) bool { return l.clock.knows(e) }) {
			t.reverse(e, s)
		}
		later = append(later, e)
	}
}

// reverse lets the search take s before e. For this, it must begin with one of the steps that do not happen
// after e, up to s, and that no other of these happens before (Abdulla, Aronis, Jonsson and Sagonas, "Optimal
// Dynamic Partial Order Reduction", 2014).
func (t *tree) reverse(e, s *step) {
	n := t.nodes[e.number]
	var others []*step
	var first []int16
	for _, o := range append(slices.Clip(t.steps[e.number+1:s.number]), s) {
		if o != s && o.clock.knows(e) {
			continue
		}
		if !slices.ContainsFunc(others, func(l *step) bool { return o.clock.knows(l) }) {
			first = append(first, o.g)
		}
		others = append(others, o)
	}
	possible := func(g int16) bool {
		return slices.ContainsFunc(n.can, func(m move) bool { return m.g == g || m.partner == g })
	}
	if slices.ContainsFunc(first, func(g int16) bool { return slices.Contains(n.todo, g) }) {
		return
	}
	if i := slices.IndexFunc(first, possible); i >= 0 {
		n.todo = append(n.todo, first[i])
	} else {
		n.every = true
	}
}

// advance prepares the next run. It returns false if all schedules were searched.
func (t *tree) advance() bool {
	t.steps, t.sleep = nil, nil
	for len(t.nodes) > 0 {
		n := t.nodes[len(t.nodes)-1]
		n.done = append(n.done, n.can[n.next])
		if n.next = slices.IndexFunc(n.can, n.wanted); n.next >= 0 {
			return true
		}
		t.nodes = t.nodes[:len(t.nodes)-1]
	}
	return false
}

// plan makes the first move everywhere, except at some turns.
type plan []deviation

type deviation struct{ turn, move int }

func (p plan) choose(r *run, can []move) int {
	for _, d := range p {
		if d.turn == r.turns {
			return min(d.move, len(can)-1)
		}
	}
	return 0
}

// chance makes moves at random. If it is calm, the goroutine that ran last mostly goes on: some faults need a few
// changes at the right moment, and others many.
type chance struct {
	*rand.Rand
	calm bool
}

func (c chance) choose(r *run, can []move) int {
	if c.calm && c.IntN(20) > 0 {
		return 0
	}
	return c.IntN(len(can))
}
