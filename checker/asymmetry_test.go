package checker

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"mc/checker/internal/symmetry"
	"mc/internal/catalog"
	"mc/internal/core/machine"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

// team is a state with few reachable renamings, since the roles never change.
type team struct {
	Roles [12]uint8 // by member; 0 is none
	Epoch uint8
	Log   uint8 // a view may hide it
	Peer  uint8 // a member, but only in peerEpoch; this misleads the sort keys
}

const peerEpoch = 7

func teamSymmetry(n int) []model.Symmetry[team] {
	return []model.Symmetry[team]{model.Interchangeable("m", n, func(s *team, r *model.Renaming[uint8]) {
		model.Permute(r, s.Roles[:n])
		if s.Epoch == peerEpoch {
			s.Peer = r.To(s.Peer)
		}
	})}
}

// rankedTeam has more renamings than a search verifies.
var rankedTeam = team{Roles: [12]uint8{1, 2, 3, 4, 5, 6}}

// oneStepTeam returns the machine of spec with an initial state and a single step, which sets Epoch
// and Log to 1.
func oneStepTeam(t *testing.T, initial team, spec model.Spec[team]) *machine.Machine {
	isNew := func(s *team) bool { return s.Epoch == 0 }
	begin := func(s *team) {
		s.Epoch = 1
		s.Log = 1
	}
	spec.Init = []team{initial}
	spec.Actions = []model.Action[team]{model.Act("Begin", isNew, begin)}
	spec.IgnoreDeadlocks = true
	build := func(*model.Config) *model.Spec[team] { return &spec }
	return machineOf(t, model.Define("team", "", build), model.Selection{})
}

// TestReplayBlamesSortKeys checks a symmetric spec whose replay fails, because misleading sort keys give
// the last state another representative than in the search. The spec's own failure must be reported.
func TestReplayBlamesSortKeys(t *testing.T) {
	type state struct{ Phase, Peer [3]uint8 } // Peer is a member only in the phase asking
	const idle, leading, backup, asking = 0, 1, 2, 7
	hasAsked := func(s *state) bool { return slices.Contains(s.Phase[:], asking) }
	rename := func(s *state, r *model.Renaming[uint8]) {
		model.Permute(r, s.Phase[:])
		model.Permute(r, s.Peer[:])
		if m := slices.Index(s.Phase[:], asking); m >= 0 {
			s.Peer[m] = r.To(s.Peer[m])
		}
	}
	for _, phases := range [][3]uint8{{leading, backup, idle}, {idle, leading, backup}, {backup, idle, leading}} {
		m := machineOf(t, model.Define("ask", "", func(*model.Config) *model.Spec[state] {
			ask := model.Act2("Ask", model.Below[uint8]("m", 3), model.Below[uint8]("peer", 3),
				func(s *state, m, peer uint8) bool { return s.Phase[m] == idle && s.Phase[peer] == leading },
				func(s *state, m, peer uint8) {
					s.Phase[m] = asking
					s.Peer[m] = peer
				})
			invariant := func(s *state) bool {
				if hasAsked(s) {
					panic("a member has asked")
				}
				return true
			}
			return &model.Spec[state]{
				Init:       []state{{Phase: phases}},
				Actions:    []model.Action[state]{ask},
				Properties: []model.Property[state]{model.Always("Panics", invariant)},
				Symmetry:   []model.Symmetry[state]{model.Interchangeable("m", 3, rename)},
			}
		}), model.Selection{})
		r := mustCheck(t.Context(), m, Options{Symmetry: true})
		if b := r.EvalErrorBehaviour; b == nil || b.EvalError.Kind != machine.Panicked || b.Steps() != 1 {
			t.Errorf("phases %v: got %+v, want the panic after 1 step", phases, b)
		}
		if r.Fallbacks != nil {
			t.Errorf("phases %v: got %+v, want the symmetry to stay in use", phases, r.Fallbacks)
		}
	}
}

// TestReplayBlamesNormalForm checks an invariant that names members only after the view has cleared a
// field. It holds in one of 132 renamings, which samples from the representative usually miss.
func TestReplayBlamesNormalForm(t *testing.T) {
	for member := range 4 {
		var initial team
		initial.Roles[member] = 1
		initial.Roles[member+1] = 2
		invariant := func(s *team) bool { return s.Epoch == 0 || s.Log > 0 || s.Roles == initial.Roles }
		m := oneStepTeam(t, initial, model.Spec[team]{
			Properties: []model.Property[team]{model.Always("RolesStay", invariant)},
			View:       func(s *team) { s.Log = 0 },
			Symmetry:   teamSymmetry(12),
		})
		if r := mustCheck(t.Context(), m, Options{Symmetry: true}); !r.Passed() {
			t.Errorf("member %d: got %+v, want a pass", member, r.Results)
		}
	}
}

// TestReplayBlamesRepresentative checks an invariant that panics only in an unreachable representative,
// which samples from the reachable state miss.
func TestReplayBlamesRepresentative(t *testing.T) {
	spec := model.Spec[team]{Symmetry: teamSymmetry(12)}
	m := oneStepTeam(t, rankedTeam, spec)
	stored := slices.Clone(m.Init[0])
	if evalErr := symmetry.NewCanonizer(m.NewWorker()).Canonize(stored); evalErr != nil {
		t.Fatal(evalErr)
	}
	spec.Properties = []model.Property[team]{model.Always("Panics", func(s *team) bool {
		if bytes.HasPrefix(stored, s.Roles[:]) {
			panic("it is the representative")
		}
		return true
	})}
	r := mustCheck(t.Context(), oneStepTeam(t, rankedTeam, spec), Options{Symmetry: true})
	if !r.Passed() || r.FallbackCounts == nil {
		t.Errorf("got %+v, want a pass from a second search", r)
	}
}

// TestSmallSearchReplays checks that a small search proves a discovery, in memory and on disk, but does
// not return a behaviour that nobody has requested.
func TestSmallSearchReplays(t *testing.T) {
	m := markedMachine(t, 0, func(s *marks) { s.Moved = true }, func(s *marks) bool { return !s.Moved })
	for _, o := range []Options{{}, {Checkpoint: t.TempDir() + "/saved", MaxMemory: 1}} {
		o.Symmetry = true
		o.Detail = VerdictsOnly
		r := mustCheck(t.Context(), m, o).Result("Invariant")
		if r.Verdict != result.Violated || r.AssumesSymmetry || r.Behaviour != nil {
			t.Errorf("checkpoint %q: got %+v, want a violation without an assumption or a behaviour", o.Checkpoint, r)
		}
	}
}

// TestLargeLastLevel checks that a search with few expanded states is not replayed if it has stored many.
func TestLargeLastLevel(t *testing.T) {
	m := machineOf(t, model.Define("team", "", func(*model.Config) *model.Spec[team] {
		begin := model.Act1("Begin", model.Between[uint8]("epoch", 10, 200),
			func(s *team, _ uint8) bool { return s.Epoch == 0 },
			func(s *team, epoch uint8) { s.Epoch = epoch })
		write := model.Act1("Write", model.Between[uint8]("log", 1, 200),
			func(s *team, _ uint8) bool { return s.Epoch > 0 && s.Log == 0 },
			func(s *team, log uint8) { s.Log = log })
		return &model.Spec[team]{
			Init:       []team{{}},
			Actions:    []model.Action[team]{begin, write},
			Properties: []model.Property[team]{model.Reachable("Writes", func(s *team) bool { return s.Log > 0 })},
			Symmetry:   teamSymmetry(2),
		}
	}), model.Selection{})
	for _, o := range []Options{{}, {Checkpoint: t.TempDir() + "/saved", MaxMemory: 200 << 10}} {
		o.Symmetry = true
		o.Detail = VerdictsOnly
		o.MaxDepth = 3
		if r := mustCheck(t.Context(), m, o).Result("Writes"); r.Verdict != result.Reachable || !r.AssumesSymmetry {
			t.Errorf("checkpoint %q: got %+v, want it to be reachable, assuming symmetry", o.Checkpoint, r)
		}
	}
}

// TestNoSymmetryToAssume checks the option Symmetry on a spec without a symmetric set.
func TestNoSymmetryToAssume(t *testing.T) {
	begins := model.Reachable("Begins", func(s *team) bool { return s.Epoch > 0 })
	m := oneStepTeam(t, team{}, model.Spec[team]{Properties: []model.Property[team]{begins}})
	r := mustCheck(t.Context(), m, Options{Symmetry: true, Detail: VerdictsOnly}).Result("Begins")
	if r.Verdict != result.Reachable || r.AssumesSymmetry {
		t.Errorf("got %+v, want it to be reachable without an assumption", r)
	}
}

// TestDiscoveryNeedsNoOrbit checks that a search does not enumerate the orbit of a violation. With wide
// states, that would take hundreds of megabytes.
func TestDiscoveryNeedsNoOrbit(t *testing.T) {
	var calls atomic.Int64
	never := model.Always("False", func(*team) bool {
		calls.Add(1)
		return false
	})
	m := oneStepTeam(t, rankedTeam, model.Spec[team]{
		Properties: []model.Property[team]{never},
		Symmetry:   teamSymmetry(12),
	})
	if r := mustCheck(t.Context(), m, Options{Symmetry: true, StopAt: StopAtFirst}); !r.HasViolation() {
		t.Errorf("got %+v, want a violation", r.Results)
	}
	if got := calls.Load(); got > 1000 {
		t.Errorf("got %d calls of the invariant, want at most 1000", got)
	}
}

// TestFailingStepsNeedNoComparisons checks that a large search does not compare each state in which an
// action fails with 24 renamings.
func TestFailingStepsNeedNoComparisons(t *testing.T) {
	const failing = 200
	var failures atomic.Int64
	m := machineOf(t, model.Define("team", "", func(*model.Config) *model.Spec[team] {
		write := model.Act1("Write", model.Between[uint8]("log", 1, failing),
			func(s *team, _ uint8) bool { return s.Epoch == 1 && s.Log == 0 },
			func(s *team, log uint8) { s.Log = log })
		begin := model.Do("Begin", func(s *team) {
			if s.Log > 0 {
				failures.Add(1)
				panic("the log is not empty")
			}
			s.Epoch = 1
		})
		return &model.Spec[team]{
			Init:     []team{rankedTeam},
			Actions:  []model.Action[team]{begin, write},
			Symmetry: teamSymmetry(12),
		}
	}), model.Selection{})
	if r := mustCheck(t.Context(), m, Options{Symmetry: true, Workers: 1}); r.EvalErrorBehaviour == nil {
		t.Errorf("got %+v, want a spec error", r)
	}
	if got, most := failures.Load(), int64(10*failing); got > most {
		t.Errorf("got %d failing steps, want at most %d", got, most)
	}
}

// randomTeam returns a machine whose guards and properties may name members. If canFail is set, it
// may also panic or fail an assertion; all else depends only on the seed.
func randomTeam(t *testing.T, seed uint64, canFail bool) *machine.Machine {
	return machineOf(t, model.Define("team", "", func(*model.Config) *model.Spec[team] {
		r := rand.New(rand.NewPCG(seed, 4))
		n := 2 + r.IntN(11)
		var initial team
		for role := range 1 + r.IntN(6) {
			initial.Roles[r.IntN(n)] = uint8(role + 1)
		}
		anyEpoch := func() uint8 { return uint8(r.IntN(peerEpoch + 1)) }
		// in returns a predicate that is false outside an epoch.
		in := func(epoch uint8) func(*team) bool {
			a, b := r.IntN(n), r.IntN(n)
			switch r.IntN(12) {
			case 0:
				return func(s *team) bool { return s.Epoch == epoch && s.Roles == initial.Roles }
			case 1, 2:
				return func(s *team) bool { return s.Epoch == epoch && s.Roles != initial.Roles }
			case 3:
				return func(s *team) bool { return s.Epoch == epoch && s.Roles[a] <= s.Roles[b] }
			}
			return func(s *team) bool { return s.Epoch == epoch }
		}
		spec := &model.Spec[team]{Init: []team{initial}, Symmetry: teamSymmetry(n), Terminal: in(anyEpoch())}
		failure := r.IntN(6)
		fails := in(anyEpoch())
		reached := []uint8{0}
		for i := range 8 {
			from, to := reached[r.IntN(len(reached))], anyEpoch()
			reached = append(reached, to)
			spec.Actions = append(spec.Actions, model.Act(fmt.Sprint("Move", i), in(from), func(s *team) {
				if canFail && failure == 0 {
					model.Assert(!fails(s), "it can move")
				}
				*s = team{Roles: s.Roles, Epoch: to, Log: from}
				if to == peerEpoch {
					s.Peer = uint8(slices.Index(s.Roles[:], slices.Max(s.Roles[:])))
				}
			}))
		}
		isBad := in(anyEpoch())
		isBadTarget := in(anyEpoch())
		spec.Properties = []model.Property[team]{
			model.Reachable("Witness", in(anyEpoch())),
			model.Always("Invariant", func(s *team) bool {
				if canFail && failure == 1 && fails(s) {
					panic("in the invariant")
				}
				return !isBad(s)
			}),
			model.EveryStep("StepInvariant", func(s, next *team) bool {
				if canFail && failure == 2 && fails(next) {
					panic("in the step invariant")
				}
				return s.Epoch == next.Epoch || !isBadTarget(next)
			}),
		}
		if r.IntN(4) == 0 {
			isPruned := in(1 + anyEpoch())
			spec.Constraint = func(s *team) bool { return !isPruned(s) }
		}
		if r.IntN(4) == 0 {
			spec.View = func(s *team) { s.Log = 0 }
			spec.Terminal = nil
			spec.IgnoreDeadlocks = true // a step may change only the log
		}
		return spec
	}), model.Selection{})
}

// TestNaiveCheckerAgreesDespiteAsymmetry checks specs that lack their declared symmetry. Each verdict
// must be right, or say that it assumes the symmetry. No replay may end in an internal error.
func TestNaiveCheckerAgreesDespiteAsymmetry(t *testing.T) {
	for seed := range testenv.Size[uint64](20, 2000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			harmless := randomTeam(t, seed, false)
			want := naiveCheck(harmless, allProperties(harmless)).verdicts
			m := randomTeam(t, seed, true)
			r, err := Check(t.Context(), catalog.Public(m), randomSymmetryOptions(t, seed))
			if err != nil {
				t.Fatal(err)
			}
			for _, got := range r.Results {
				if got.Verdict == result.Incomplete || got.AssumesSymmetry || got.Kind == machine.Assertion {
					continue
				}
				if want := want[m.Property(got.Property)]; got.Verdict != want {
					t.Errorf("%s: got %s, want %s", got.Property, got.Verdict, want)
				}
			}
		})
	}
}

func randomSymmetryOptions(t *testing.T, seed uint64) Options {
	r := rand.New(rand.NewPCG(seed, 5))
	o := Options{Symmetry: true, Workers: 1 + r.IntN(2)}
	o.Detail = []Detail{VerdictsOnly, CounterexampleTraces, AllTraces}[r.IntN(3)]
	switch r.IntN(6) {
	case 0:
		o.Checkpoint = t.TempDir() + "/saved"
		o.MaxMemory = 1
	case 1:
		o.MaxStates = 1 + r.Uint64N(6)
	case 2:
		o.MaxDepth = 1 + r.IntN(4)
	case 3:
		o.StopAt = StopAtFirst
	case 4:
		o.StopAt = StopNever
	}
	return o
}
