package checker

// These tests are about the last phase of a search in memory, which repeats the first steps of each
// action. That phase has a time limit, so they run in a bubble, whose clock stands still.

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mc/internal/core/machine"
	"mc/model"
	"mc/model/result"
)

// checkInBubble checks a grid with a side of 1 and a further action, on one worker. Its first two
// counters are interchangeable.
func checkInBubble(
	t *testing.T, o Options, action model.Action[grid], properties ...model.Property[grid],
) (r *result.Search) {
	t.Helper()
	rename := func(s *grid, r *model.Renaming[uint8]) { model.Permute(r, s.N[:2]) }
	m := machineOf(t, gridDefinition(1, func(s *model.Spec[grid]) {
		s.Actions = append(s.Actions, action)
		s.Properties = append(s.Properties, properties...)
		s.Symmetry = []model.Symmetry[grid]{model.Interchangeable("i", 2, rename)}
		s.IgnoreDeadlocks = true
	}), model.Selection{})
	o.Workers = 1
	synctest.Test(t, func(t *testing.T) { r = mustCheck(t.Context(), m, o) })
	return r
}

func isNondeterministic(r *result.Search, action string) bool {
	b := r.EvalErrorBehaviour
	return b != nil && b.EvalError.Kind == machine.Nondeterministic && b.EvalError.Where == action
}

func isTop(s *grid) bool { return s.N == [4]uint8{1, 1, 1, 1} }

// lateAction returns an action that is enabled in one state, and calls late from its 41st step on.
// A search without the repetition takes fewer steps, and the repetition takes more.
func lateAction(late func(*grid)) model.Action[grid] {
	var steps atomic.Int64
	return model.Act("Late", isTop, func(s *grid) {
		if steps.Add(1) > 40 {
			late(s)
		}
	})
}

func resetLast(s *grid) { s.N[3] = 0 }

// TestOrderOfSmallMap loops over a map of two entries in a single state. A search misses that about
// once in 5,000 runs, so this test fails by chance less than once in a billion runs. With 16
// repetitions, a search would miss it in a tenth of the runs.
func TestOrderOfSmallMap(t *testing.T) {
	const runs, mostMisses = 200, 5
	copies := map[string]uint8{"primary": 1, "backup": 0}
	restore := model.Act("Restore", isTop, func(s *grid) {
		for _, n := range copies {
			s.N[3] = n
			break
		}
	})
	misses := 0
	for range runs {
		if !isNondeterministic(checkInBubble(t, Options{}, restore), "Restore") {
			misses++
		}
	}
	if misses > mostMisses {
		t.Errorf("got no spec error in %d of %d runs, want at most %d", misses, runs, mostMisses)
	}
}

// TestRepetitionIsLeftToFallback spends a budget outside the state in the initial state, where the
// step changes nothing. A repetition before the fallback search would use it up unnoticed.
func TestRepetitionIsLeftToFallback(t *testing.T) {
	isIntact := func(s *grid) bool { return s.N[3] < 2 }
	temporal := model.AlwaysEventually("Intact", isIntact)
	asymmetric := model.Always("Intact", func(s *grid) bool { return isIntact(s) || s.N[0] <= s.N[1] })
	for _, c := range []struct {
		name     string
		o        Options
		property model.Property[grid] // only a fallback search can check it
	}{
		{"temporal, with a checkpoint", Options{Checkpoint: t.TempDir() + "/log"}, temporal},
		{"temporal, with symmetry", Options{Symmetry: true}, temporal},
		{"invariant that distinguishes members", Options{Symmetry: true}, asymmetric},
	} {
		var crashes atomic.Int64
		crash := model.Do("Crash", func(s *grid) {
			if *s == (grid{}) {
				crashes.Add(1)
			}
			if crashes.Load() <= 40 && s.N[3] == 1 {
				s.N[3] = 2
			}
		})
		r := checkInBubble(t, c.o, crash, c.property)
		if got := r.Result("Intact").Verdict; got != result.Violated || r.FallbackCounts == nil {
			t.Errorf("%s: got %v with the fallbacks %v, want a violation in a fallback search",
				c.name, got, r.Fallbacks)
		}
	}
}

func TestRepetitionInFallback(t *testing.T) {
	temporal := model.AlwaysEventually("True", func(*grid) bool { return true })
	r := checkInBubble(t, Options{Symmetry: true}, lateAction(resetLast), temporal)
	if !isNondeterministic(r, "Late") || r.FallbackCounts == nil {
		t.Errorf("got %+v with the fallback counts %v, want that a fallback search refuses Late",
			r.EvalErrorBehaviour, r.FallbackCounts)
	}
}

// TestFailureOnlyInRepetition fails in a step that the search has taken without a failure. There is
// no counterexample to replay, so that is no violation.
func TestFailureOnlyInRepetition(t *testing.T) {
	for name, fail := range map[string]func(*grid){
		"assertion": func(*grid) { model.Assert(false, "few steps") },
		"panic":     func(*grid) { panic("too many steps") },
	} {
		r := checkInBubble(t, Options{}, lateAction(fail))
		if !isNondeterministic(r, "Late") || r.HasViolation() {
			t.Errorf("%s: got %+v and %+v, want only that Late is not deterministic",
				name, r.EvalErrorBehaviour, r.Results)
		}
	}
}
