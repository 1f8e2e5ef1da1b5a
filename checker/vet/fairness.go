package vet

import (
	"fmt"

	"mc/checker"
	"mc/internal/core/machine"
	"mc/internal/core/verify"
	"mc/model/result"
)

const (
	forcedSuccessHint = "%s holds only because fairness ignores steps that change nothing. " +
		"%s can be such a step, so %s forces a step that changes the state. " +
		"If %[2]s is a failed try, let it flip a boolean field, and check again. " +
		"See docs/specs.md#fairness."
	undecidedHint = "cannot tell whether %s holds only because fairness ignores steps that change nothing; " +
		"that search is incomplete: %s"
)

// hintAtForcedSuccess adds a hint for each liveness property that holds in the search s of m, but is
// violated if stuttering steps count for fairness.
//
// As in TLA+, they normally do not count. So if a failed try changes nothing, fairness forces the try
// to succeed, and an endless retry passes. But a spec may also rely on that rule on purpose.
//
// If a spec keeps data outside its state, an assertion may first fail in the search for the hints.
// hintAtForcedSuccess then adds no hint, and returns that failure. Otherwise it returns nil.
func (v *vetting) hintAtForcedSuccess(m *machine.Machine, s *result.Search) (assertion *result.Result) {
	var holding []int
	for _, r := range s.Results {
		mayNeedFairness := r.Kind.Temporal() && r.Kind != machine.AlwaysPossible
		if mayNeedFairness && r.Verdict == result.Holds && !v.hinted[r.Property] {
			holding = append(holding, m.Property(r.Property))
		}
	}
	if holding == nil {
		return nil
	}
	limits := v.limits
	limits.Detail = checker.BehavioursOnly
	limits.StopAt = checker.StopNever
	again := v.search(m.WithStuttering(), holding, limits)
	if again == nil {
		return nil
	}
	if r := again.Result(machine.Assertions); r != nil {
		return r
	}
	for _, r := range again.Results {
		if r.Verdict == result.Holds {
			continue
		}
		if r.Verdict != result.Violated || r.Behaviour == nil {
			v.hint(m, r.Location, fmt.Sprintf(undecidedHint, r.Property, r.Reason))
		} else if condition, step, ok := verify.NeedsStuttering(m, r.Behaviour); ok {
			v.hint(m, r.Location, fmt.Sprintf(forcedSuccessHint, r.Property, step, condition))
			v.hinted[r.Property] = true // other scenarios would repeat the hint
		}
	}
	return nil
}

// hint adds a hint that names the settings of m.
func (v *vetting) hint(m *machine.Machine, at result.Location, text string) {
	if settings := changedSettings(m); settings != "" {
		text = "with " + settings + ", " + text
	}
	v.Diagnostics = append(v.Diagnostics, Diagnostic{Location: at, Text: text, Hint: true})
}
