package checker

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"mc/model"
	"mc/model/story"
)

// slowName takes 600 ms to print, so a step that says it is slow only in a trace.
type slowName struct{}

func (slowName) String() string {
	time.Sleep(600 * time.Millisecond)
	return "slowly"
}

// TestSlowTraceAfterTheContextEnds checks that a signal ends the narration of a trace within the
// step timeout, and that a deadline does not. The verdict and the steps remain in both cases.
func TestSlowTraceAfterTheContextEnds(t *testing.T) {
	const steps = 10
	type clock struct{ N uint8 }
	isEarly := func(s *clock) bool { return s.N < steps }
	count := func(s *clock) {
		s.N++
		story.Say(s, "clock", "counts %v", slowName{})
	}
	m, err := model.Define("slow", "", func(*model.Config) *model.Spec[clock] {
		return &model.Spec[clock]{
			Init:       []clock{{}},
			Actions:    []model.Action[clock]{model.Act("Count", isEarly, count)},
			Properties: []model.Property[clock]{model.Always("Small", isEarly)},
		}
	}).Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	for _, isSignal := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			if isSignal {
				time.AfterFunc(time.Second, cancel)
			}
			started := time.Now() // of the simulated clock
			s, err := Check(ctx, m, Options{StepTimeout: time.Second})
			took := time.Since(started)
			if err != nil || s.Result("Small").Trace.Length() != steps {
				t.Fatalf("got %+v and the error %v, want a trace of %d steps", s, err, steps)
			}
			isNarrated := s.Result("Small").Trace.Steps[steps].Text != ""
			if isNarrated == isSignal || isSignal && took > 2*time.Second {
				t.Errorf("signal: %v: got sentences: %v after %v", isSignal, isNarrated, took)
			}
			time.Sleep(time.Minute) // lets the abandoned narration end
		})
	}
}
