package modeltest

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"mc/model"
)

// replayed calls Replay and returns what it reports.
func replayed(t *testing.T, def *model.Definition, a System, steps ...string) *fakeT {
	return reported(t, func(t testing.TB) { Replay(t, def, a, steps...) })
}

// Drive excuses a call that a timer has overtaken, but Replay was asked for exactly this step.
func TestReplayExcusesNoLateCall(t *testing.T) {
	got := replayed(t, leaseDefinition, sleepyLease(time.Hour), "Acquire", "Release")
	wantReport(t, got, true, "Release returns an error")
}

// Drive ends a behaviour once a worker leaves the constraint, but Replay must not pass there.
func TestReplayOmitsNoStepBeyondConstraint(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Actions = append(s.Actions, model.Do("Copy", func(s *state) { s.M = s.N }))
		s.Constraint = func(s *state) bool { return s.N < 2 }
	})
	a := counterAdapter()
	a.Internal = []string{"Copy"}
	a.Do["Up"] = func(s *state) {
		s.N = min(s.N+1, 2) // the third call is wrong
		s.M = s.N
	}
	wantReport(t, replayed(t, def, a, "Up", "Up", "Up"), true, differs)
}

// A store sends a write after a second, and flushes it after two. A wrong store loses it then.
func TestReplayRefusesUnseenStep(t *testing.T) {
	const written, sent, flushed = 1, 2, 3
	def := withActions(
		move("Put", 0, written), move("Send", written, sent), move("Flush", sent, flushed),
		move("Get", flushed, flushed))
	steps := []string{"Put", "Send", "Flush", "Get"}
	const refusal = "Replay cannot see whether step 3, Flush, has happened"

	for _, loses := range []bool{false, true} {
		a := Adapter[*atomic.Uint32, state]{
			New: func(testing.TB, state) *atomic.Uint32 { return new(atomic.Uint32) },
			Do: Steps{
				"Put": func(phase *atomic.Uint32) {
					phase.Store(written)
					time.AfterFunc(time.Second, func() { phase.Store(sent) })
					time.AfterFunc(2*time.Second, func() { phase.Store(flushed) })
				},
				"Get": func(phase *atomic.Uint32) error {
					if loses && phase.Load() == flushed {
						return errors.New("lost")
					}
					return nil
				},
			},
			Internal: []string{"Send", "Flush"},
		}
		wantReport(t, replayed(t, def, a, steps...), true, refusal)

		// It is not enough to see Send.
		a.Read = func(phase *atomic.Uint32) state { return state{N: uint8(phase.Load())} }
		a.View = func(s state) state { return state{N: min(s.N, sent)} }
		wantReport(t, replayed(t, def, a, steps...), true, refusal)

		// With the advice of the refusal, only the wrong store fails.
		a.Internal = []string{"Send"}
		a.Do["Flush"] = func(*atomic.Uint32) { time.Sleep(time.Second) }
		wantReport(t, replayed(t, def, a, steps...), loses)
	}
}
