// Package broadcast is a broadcast that works although some processes are faulty and may lie. It is
// from Srikanth and Toueg, "Simulating authenticated broadcasts to derive simple fault-tolerant
// algorithms" (1987). A process that hears the broadcaster sends an echo to all. So does a process
// with so many echoes that one of them must come from a correct process. With echoes from all but
// the faulty ones, it accepts.
//
// The spec teaches how to model processes that can do anything. They have no actions: instead, a
// correct process may receive any message that a faulty one could send. Fairness includes only
// steps without such messages, since nobody can rely on them. If a third of the processes are
// faulty, the algorithm fails.
package broadcast

import "mc/model"

const maxProcs = 5

// Proc is a process, and Procs a set of processes.
type (
	Proc  uint8
	Procs = model.Set[Proc, uint8]
)

// Phase is how far a process is.
type Phase uint8

// The phases, in their order.
const (
	Idle Phase = iota
	Told       // has heard the broadcaster
	Echoed
	Accepted
)

func (p Phase) String() string { return [...]string{"idle", "told", "echoed", "accepted"}[p] }

// State holds the processes. Echoes go to everybody, so the phases tell which ones have been sent.
type State struct {
	Faulty Procs
	Phase  [maxProcs]Phase `index:"proc"` // that of a faulty process means nothing
	Heard  [maxProcs]Procs `index:"proc"` // whose echoes the process has received
}

// Definition is the spec.
var Definition = model.Define("broadcast", "a broadcast among processes that may lie", build)

// build returns the broadcast. Initially any f processes are faulty, and the broadcaster has
// reached any subset of the processes.
func build(c *model.Config) *model.Spec[State] {
	n := c.Int("procs", 4, 1, maxProcs, "processes")
	t := c.Int("tolerated", 1, 0, maxProcs, "faulty processes that the algorithm is made for")
	f := c.Int("faulty", 1, 0, maxProcs, "faulty processes that there are")
	procs := model.Below[Proc]("proc", n)
	echoes := model.Subsets[Proc, uint8]("echoes", n)
	lies := model.Values("lies", false, true)

	// reached returns the correct processes that have reached a phase.
	reached := func(s *State, phase Phase) (set Procs) {
		for _, p := range procs.Values {
			set.Put(p, s.Phase[p] >= phase && !s.Faulty.Has(p))
		}
		return set
	}
	allReached := func(phase Phase) func(*State) bool {
		return func(s *State) bool { return reached(s, phase).Union(s.Faulty).Len() == n }
	}
	anyAccepted := func(s *State) bool { return !reached(s, Accepted).Empty() }
	// receives reports whether p can receive echoes from the processes e: each has sent one, or is
	// faulty and may forge one. The argument lies marks the steps with a forged echo, so that
	// fairness can leave them out.
	receives := func(s *State, p Proc, e Procs, lies bool) bool {
		sent := reached(s, Echoed)
		someForged := !sent.Contains(e)
		return !s.Faulty.Has(p) && sent.Union(s.Faulty).Contains(e) && lies == someForged
	}

	spec := &model.Spec[State]{
		Actions: []model.Action[State]{
			model.Act3("Echo", procs, echoes, lies,
				func(s *State, p Proc, e Procs, lies bool) bool {
					heard := s.Heard[p].Union(e).Len()
					// With n > 3t, n-2t echoes include one from a correct process. From n-t echoes
					// on, the process takes the step Accept instead, which also sends its echo.
					convinced := s.Phase[p] == Idle && heard >= n-2*t && heard < n-t
					return (s.Phase[p] == Told || convinced) && receives(s, p, e, lies)
				},
				func(s *State, p Proc, e Procs, _ bool) {
					s.Phase[p] = Echoed
					s.Heard[p] = s.Heard[p].Union(e)
				}).By(procs),
			model.Act3("Accept", procs, echoes, lies,
				func(s *State, p Proc, e Procs, lies bool) bool {
					return s.Phase[p] != Accepted && s.Heard[p].Union(e).Len() >= n-t &&
						receives(s, p, e, lies)
				},
				func(s *State, p Proc, e Procs, _ bool) {
					s.Phase[p] = Accepted
					s.Heard[p] = s.Heard[p].Union(e)
				}).By(procs).
				Doc("the process accepts, and sends an echo if it has not done so"),
		},
		Fairness: []model.Fairness{
			{Name: "correct", Strength: model.Weak,
				Actions: []string{"Echo(lies=false)", "Accept(lies=false)"}},
		},
		IgnoreDeadlocks: true, // the broadcast may stop anywhere
		Properties: []model.Property[State]{
			model.EveryStep("Unforged", func(s, next *State) bool {
				if !reached(s, Echoed).Empty() {
					return true
				}
				// The first correct process that sends an echo must have heard the broadcaster.
				return reached(s, Told).Contains(reached(next, Echoed))
			}).Doc("faulty processes cannot start a broadcast"),
			model.LeadsTo("Correct", allReached(Told), allReached(Accepted)).
				Doc("if the broadcaster reaches all correct processes, they accept"),
			model.LeadsTo("Relay", anyAccepted, allReached(Accepted)).
				Doc("if one correct process accepts, all of them do"),
			model.Reachable("Helped", func(s *State) bool {
				return anyAccepted(s) && reached(s, Echoed).Len() < n-t
			}).Doc("a process can accept because of a faulty one"),
		},
	}
	for _, faulty := range echoes.Values { // all sets of processes
		for _, phases := range model.Functions[[maxProcs]Phase](n, Idle, Told) {
			if faulty.Len() == f {
				spec.Init = append(spec.Init, State{Faulty: faulty, Phase: phases})
			}
		}
	}
	return spec
}
