// Package dekker is mutual exclusion of two processes, from section 2.1 of Dijkstra, "Cooperating
// sequential processes" (1965). A process raises its flag and looks at the other one. If that is up
// too, it lowers its own and tries again.
//
// The spec teaches what a livelock is: no invariant is violated and both processes keep running,
// but they can give way to each other forever. The fix is Dekker's: only the process whose turn it
// is not gives way.
package dekker

import "mc/model"

// Proc is one of the two processes.
type Proc uint8

// Line is what a process does next.
type Line uint8

// The lines of the program.
const (
	Idle Line = iota
	Looking
	Yielding
	Waiting
	Critical
)

func (l Line) String() string {
	return [...]string{"idle", "looking", "yielding", "waiting", "critical"}[l]
}

// State is the shared variables and the line of each process.
type State struct {
	Line [2]Line `index:"proc"`
	Flag [2]bool `index:"proc"` // the process wants to enter
	Turn Proc    // only the fix uses it
}

// Definition is the spec.
var Definition = model.Define("dekker",
	"two polite processes that may give way to each other forever", build)

func build(c *model.Config) *model.Spec[State] {
	takeTurns := c.Fix("turn",
		"only the process whose turn it is not gives way, until the other one leaves")
	procs := model.Below[Proc]("proc", 2)
	at := func(l Line) func(*State, Proc) bool {
		return func(s *State, p Proc) bool { return s.Line[p] == l }
	}
	raise := func(s *State, p Proc) {
		s.Flag[p] = true
		s.Line[p] = Looking
	}
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("Request", procs, at(Idle), raise).By(procs),
			model.Act1("Look", procs, at(Looking), func(s *State, p Proc) {
				switch {
				case !s.Flag[1-p]:
					s.Line[p] = Critical
				case takeTurns && s.Turn == p: // it keeps looking until the other process gives way
				default: // without the fix, both processes may give way forever
					s.Line[p] = Yielding
				}
			}).By(procs).FairEach(model.Weak),
			model.Act1("GiveWay", procs, at(Yielding),
				func(s *State, p Proc) {
					s.Flag[p] = false
					s.Line[p] = Waiting
				}).By(procs).FairEach(model.Weak),
			model.Act1("Retry", procs,
				func(s *State, p Proc) bool {
					return s.Line[p] == Waiting && (!takeTurns || s.Turn == p)
				},
				raise).By(procs).FairEach(model.Weak),
			model.Act1("Leave", procs, at(Critical), func(s *State, p Proc) {
				s.Flag[p] = false
				s.Line[p] = Idle
				if takeTurns {
					s.Turn = 1 - p
				}
			}).By(procs).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Always("MutualExclusion", func(s *State) bool {
				return s.Line != [2]Line{Critical, Critical}
			}).Doc("at most one process is in its critical section"),
			model.LeadsTo("Progress",
				func(s *State) bool { return s.Line != [2]Line{Idle, Idle} },
				func(s *State) bool { return s.Line[0] == Critical || s.Line[1] == Critical }).
				Doc("if a process wants to enter, some process enters"),
			model.Reachable("Enters", func(s *State) bool { return s.Line[0] == Critical }).
				Doc("a process can enter"),
		},
	}
}
