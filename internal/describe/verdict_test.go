package describe_test

import (
	"strings"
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

func TestUpToViewText(t *testing.T) {
	for fields, want := range map[string]string{
		"":                    "(only fields that traces omit differ)",
		"Now":                 "(Now differs)",
		"A B C D E F G H I":   "(A, B, C, D, E, F, G, H and I differ)",
		"A B C D E F G H I J": "(A, B, C, D, E, F, G, H and 2 other fields differ)",
	} {
		trace := &result.Trace{LoopsUpToView: true, LoopDiffersIn: strings.Fields(fields)}
		if got := describe.UpToViewText(trace); got != ", up to what the view hides "+want {
			t.Errorf("%q: got %q, want %q", fields, got, want)
		}
	}
	if got := describe.UpToViewText(&result.Trace{}); got != "" {
		t.Errorf("got %q for an exact loop, want nothing", got)
	}
}
