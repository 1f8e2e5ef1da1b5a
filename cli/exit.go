package cli

import (
	"errors"
	"fmt"
	"slices"

	"mc/checker"
	"mc/internal/machine"
	"mc/internal/result"
)

// outcome is what a command has found. If several apply, the greatest one counts.
type outcome int

const (
	asExpected outcome = iota
	incomplete
	unreachable
	noInitialState
	temporalViolated
	deadlock
	claimDiffers
	stepViolated
	violated
	specError
	stepHangs
	crashed
)

// outcomes has the exit code of each outcome. The codes 10 to 14 follow those of TLC.
var outcomes = [...]struct {
	code int
	text string
}{
	asExpected:       {0, "all results are as expected"},
	incomplete:       {20, "incomplete"},
	unreachable:      {10, "a state that should be reachable is not"},
	noInitialState:   {10, "a spec has no initial state"},
	temporalViolated: {13, "a temporal property is violated"},
	deadlock:         {11, "a deadlock is reachable"},
	claimDiffers:     {12, "a verdict differs from a claim"},
	stepViolated:     {12, "a step invariant is violated"},
	violated:         {12, "an invariant is violated"},
	specError:        {14, "the spec has an error"},
	stepHangs:        {14, "a step of the spec does not return"},
	crashed:          {70, "internal error"},
}

func (o outcome) code() int { return outcomes[o].code }

// Exit codes that are no outcomes.
const (
	exitUsage  = 2
	exitIO     = 74
	exitSignal = 128 // plus the number of the signal
)

// endOf returns the outcome of a search apart from its verdicts.
func endOf(r *result.Run) outcome {
	switch {
	case r.Crash != "":
		return crashed
	case errors.Is(r.Stopped, checker.ErrStepTimeout):
		return stepHangs
	case r.FaultTrace != nil:
		return specError
	case errors.Is(r.Stopped, checker.ErrNoInitialState):
		return noInitialState
	case r.Incomplete != "":
		return incomplete
	}
	return asExpected
}

// violations maps the scope of a violated property to the outcome.
var violations = map[machine.Scope]outcome{
	machine.OnStates: violated, machine.OnSteps: stepViolated, machine.OnEnds: deadlock, machine.OnBehaviours: temporalViolated,
}

// outcomeOf returns the outcome of a search and its obligations. It is asExpected only if the run has
// passed; all else merely chooses among the other exit codes.
func outcomeOf(r *result.Run) outcome {
	if r.Passed() {
		return asExpected
	}
	worst := max(incomplete, endOf(r))
	for _, res := range r.Results {
		switch {
		case res.Status() != result.Failed:
		case res.Verdict == result.Unreachable:
			worst = max(worst, unreachable)
		default:
			worst = max(worst, violations[res.Kind.Scope()])
		}
	}
	return worst
}

// exitOfError returns the exit code of a command that failed. Errors in the command line
// take precedence over those of files, and these over errors in a spec.
func exitOfError(err error) int {
	if errors.Is(err, errInternal) {
		return crashed.code()
	}
	code := specError.code()
	for _, one := range splitErrors(err) {
		if errors.As(one, new(ioError)) {
			code = exitIO
		} else if !errors.As(one, new(*machine.SpecError)) {
			return exitUsage
		}
	}
	return code
}

func exitCodesHelp() string {
	text := "The exit codes of mc. If several apply, the first one counts:\n\n"
	for _, o := range slices.Backward(outcomes[:]) {
		text += fmt.Sprintf("  %3d    %s\n", o.code, o.text)
	}
	return text + `
The help of logs and vet explains their codes. Other exit codes:

    2    error in the command line or in a file that it names
   74    a file or stream cannot be read or written
  128+n  stopped by signal n before a violation was found`
}
