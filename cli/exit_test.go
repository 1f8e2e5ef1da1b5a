package cli

import (
	"errors"
	"testing"

	"mc/checker"
	"mc/internal/machine"
)

func TestOutcomeOf(t *testing.T) {
	holds := []machine.Result{{Verdict: machine.Holds}}
	failed := func(kind machine.Kind) machine.Result { return machine.Result{Kind: kind, Verdict: machine.Violated} }
	for want, runs := range map[outcome][]machine.Run{
		asExpected:       {{Results: holds}},
		incomplete:       {{}, {Results: holds, Incomplete: "limit"}, {Results: []machine.Result{{Verdict: machine.Incomplete}}}},
		noInitialState:   {{Results: holds, Incomplete: checker.NoInitialState}},
		unreachable:      {{Results: []machine.Result{{Kind: machine.Witness, Verdict: machine.Unreachable}}}},
		temporalViolated: {{Results: []machine.Result{failed(machine.Leads), {Kind: machine.Invariant, Verdict: machine.Violated, Gap: "known"}}}},
		deadlock:         {{Results: []machine.Result{failed(machine.Leads), failed(machine.NoDeadlock)}, Incomplete: "limit"}},
		stepViolated:     {{Results: []machine.Result{failed(machine.StepInvariant), failed(machine.NoDeadlock)}}},
		violated:         {{Results: []machine.Result{failed(machine.Invariant)}}},
		specError:        {{Results: holds, FaultTrace: &machine.Trace{}}},
		stepHangs:        {{Results: holds, FaultTrace: &machine.Trace{}, Incomplete: checker.StepDoesNotReturn}},
		crashed:          {{Results: holds, Crash: "crash"}},
	} {
		for _, r := range runs {
			if got := outcomeOf(&r); got != want {
				t.Errorf("%+v: got %q, want %q", r, outcomes[got].text, outcomes[want].text)
			}
		}
	}
	if got := endOf(&machine.Run{Incomplete: "limit"}); got != incomplete {
		t.Errorf("a search that has ended early: got %q", outcomes[got].text)
	}
	spec, file := &machine.SpecError{Err: errors.New("spec")}, ioError{errors.New("file")}
	for want, err := range map[int]error{14: spec, 74: errors.Join(spec, file), 2: errors.Join(file, errors.New("flag")), 70: errInternal} {
		if got := exitOfError(err); got != want {
			t.Errorf("%v: got exit code %d, want %d", err, got, want)
		}
	}
}
