package describe_test

import (
	"testing"

	"mc/internal/core/machine"
	"mc/internal/describe"
	"mc/model/result"
)

// TestUnknownSteps checks the result for a violation whose lasso was not built, so that
// its length is unknown.
func TestUnknownSteps(t *testing.T) {
	r := result.Result{Kind: machine.LeadsTo, Verdict: result.Violated}
	if got := describe.VerdictText(&r); got != "violated" {
		t.Errorf("without a trace: got %q, want violated", got)
	}
	r.Trace = &result.Trace{}
	if got := describe.VerdictText(&r); got != "violated, 0 steps" {
		t.Errorf("with a trace: got %q, want violated, 0 steps", got)
	}
}
