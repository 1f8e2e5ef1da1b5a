// Package peterson is the filter lock from Peterson, "Myths About the Mutual Exclusion
// Problem" (1981). A process passes n-1 levels on its way into the critical section. At
// each level, the process that arrived last waits while others are at the same level or a
// higher one.
//
// Each step reads or writes one shared variable. Waiting is an exception: it reads the
// levels of all other processes in one step. 5 processes have 409,308 distinct states.
package peterson

import (
	"fmt"
	"slices"

	"mc/model"
)

const maxProcs = 6

// Proc is a process.
type Proc uint8

// Line is the program counter of a process. For each level l = 1, 2, …, n-1 there are
// three lines: at 3l-2 the process goes to level l, at 3l-1 it writes its name there, and
// at 3l it waits.
type Line uint8

// The lines outside the levels.
const (
	Noncritical Line = 0
	Critical    Line = 3*(maxProcs-1) + 1
)

// The three lines of a level, modulo 3.
const rise, yield, wait Line = 1, 2, 0

// level returns the shared variable level of a process at this line. It becomes l after line 3l-2,
// where the process goes to level l. In the critical section it is larger than all levels, which
// has the same effect as n-1.
func (l Line) level() int { return int(l+1) / 3 }

// is reports whether the line is the given step of some level: rise, yield or wait.
func (l Line) is(step Line) bool { return l%3 == step && l != Noncritical && l != Critical }

// lastLineOf returns the last of the three lines of a level, at which a process waits.
func lastLineOf(level int) Line { return Line(3 * level) }

func (l Line) String() string {
	switch {
	case l == Noncritical:
		return "noncritical"
	case l == Critical:
		return "critical"
	}
	step := [...]string{rise: "goes to", yield: "names itself on", wait: "waits on"}[l%3]
	level := (l + 2) / 3
	return fmt.Sprintf("%s level %d", step, level)
}

// Name is the number of a process plus one, or 0 for nobody.
type Name uint8

func nameOf(p Proc) Name { return Name(p + 1) }

// proc returns the process with this name, which must not be 0.
func (n Name) proc() Proc { return Proc(n - 1) }

func (n Name) String() string {
	if n == 0 {
		return "nobody"
	}
	return fmt.Sprint(n.proc())
}

// State holds the program counters and the last process at each level.
type State struct {
	At   [maxProcs]Line     `index:"proc"`
	Last [maxProcs - 1]Name // the process that came last to level l, at index l-1
}

// Definition is the spec.
var Definition = model.Define("peterson", "Peterson's lock for n processes", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("procs", 3, 2, maxProcs, "processes that share the lock")
	return &model.Spec[State]{
		Init:       []State{{}},
		Actions:    actions(n),
		Properties: properties(n),
		Optional:   optional(n),
		Symmetry: []model.Symmetry[State]{
			model.Interchangeable("proc", n, func(s *State, r *model.Renaming[Proc]) {
				model.Permute(r, s.At[:])
				for i, name := range s.Last {
					if name != 0 {
						s.Last[i] = nameOf(r.To(name.proc()))
					}
				}
			}),
		},
	}
}

func actions(n int) []model.Action[State] {
	procs := model.Below[Proc]("proc", n)
	return []model.Action[State]{
		model.Act1("Request", procs,
			func(s *State, p Proc) bool { return s.At[p] == Noncritical },
			func(s *State, p Proc) { s.At[p]++ }).By(procs),
		model.Act1("Rise", procs,
			func(s *State, p Proc) bool { return s.At[p].is(rise) },
			func(s *State, p Proc) { s.At[p]++ }).By(procs).FairEach(model.Weak).
			Doc("level[p] := l"),
		model.Act1("Yield", procs,
			func(s *State, p Proc) bool { return s.At[p].is(yield) },
			func(s *State, p Proc) {
				s.Last[s.At[p].level()-1] = nameOf(p)
				s.At[p]++
			}).By(procs).FairEach(model.Weak).
			Doc("last[l] := p"),
		model.Act1("Pass", procs,
			func(s *State, p Proc) bool {
				if !s.At[p].is(wait) {
					return false
				}
				level := s.At[p].level()
				if s.Last[level-1] != nameOf(p) {
					return true // another process has come later
				}
				return procs.Every(func(q Proc) bool { return s.At[q].level() < level || q == p })
			},
			func(s *State, p Proc) {
				if s.At[p].level() == n-1 {
					s.At[p] = Critical
				} else {
					s.At[p]++
				}
			}).By(procs).FairEach(model.Weak).
			Doc("waits while last[l] = p and some other process has level >= l"),
		model.Act1("Leave", procs,
			func(s *State, p Proc) bool { return s.At[p] == Critical },
			func(s *State, p Proc) { s.At[p] = Noncritical }).By(procs).FairEach(model.Weak).
			Doc("level[p] := 0"),
	}
}

func properties(n int) []model.Property[State] {
	countCritical := func(s *State) (count int) {
		for _, at := range s.At[:n] {
			if at == Critical {
				count++
			}
		}
		return count
	}

	return []model.Property[State]{
		model.Always("MutualExclusion", func(s *State) bool { return countCritical(s) <= 1 }).
			Doc("no two processes are in the critical section"),
		model.DeadlockFree[State]("NoDeadlock").
			Doc("some process can always take a step"),
		model.Reachable("Contended", func(s *State) bool {
			return countCritical(s) == 1 && !slices.Contains(s.At[:n], Noncritical)
		}).Doc("one process is in the critical section while all others have requested the lock"),
	}
}

func optional(n int) []model.Property[State] {
	return []model.Property[State]{
		model.Always("EachLevelHoldsOneBack", func(s *State) bool {
			for level := 1; level < n; level++ {
				past := 0
				for _, at := range s.At[:n] {
					if at > lastLineOf(level) {
						past++
					}
				}
				if past > n-level {
					return false
				}
			}
			return true
		}).Doc("at most n-l processes are past level l; mutual exclusion follows from this"),
		// All processes are alike, so process 0 stands for any of them.
		model.LeadsTo("NoStarvation",
			func(s *State) bool { return s.At[0] != Noncritical },
			func(s *State) bool { return s.At[0] == Critical }).
			Doc("a process that requests the lock gets it"),
	}
}
