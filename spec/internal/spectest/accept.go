package spectest

import (
	"fmt"
	"slices"
	"testing"

	"mc/checker"
	"mc/model"
	"mc/model/result"
)

// This file decides whether to offer that a failure is accepted. A reader tends to take such an
// offer, so it needs a sign that the harm is not new: a step that is marked as a known bug.

const (
	unlessNamed = "This is new harm, unless you can name the known bug."
	markWarning = "Read all steps: a ^ BUG does not show that your change is harmless."
	seeGuide    = "See docs/maintaining.md#when-to-rewrite-the-list-of-failing-checks."
)

// acceptAdvice returns the text below the counterexample shown, whose check is not listed. searches
// has a search for each expectation, which may have been cut short.
//
// Rewriting the list accepts all failing checks at once, and a short way into a known bug can hide
// a longer way into new harm. So the offer requires a mark in the counterexample of each check.
func acceptAdvice(
	t testing.TB, def *model.Definition, shown *result.Result, expected []expectation, searches []*result.Search,
) string {
	if !showsKnownBug(shown) {
		return "No step is marked as a known bug.\n" + unlessNamed + "\n" + seeGuide
	}
	for i, x := range expected {
		if !x.listable || searches[i].Passed() {
			continue
		}
		for _, r := range x.run(t, def, checker.Options{}).Results {
			if r.Holds() || showsKnownBug(&r) {
				continue
			}
			objection := "is incomplete, so it may hide new harm."
			if r.Fails() {
				objection = "fails too, and no step of its counterexample is marked as a known bug.\n" + unlessNamed
			}
			return fmt.Sprintf("%s\nThe check %v %s\nTo see it: %s\n%s",
				markWarning, x.check(r.Property), objection, command(def, x.on, r.Property), seeGuide)
		}
	}
	return "If these steps only reach a known bug in a new way, you may accept that.\n" +
		markWarning + "\n" +
		"To accept it, rewrite the list and commit the diff:\n" + updateCommand(def)
}

// showsKnownBug reports whether r has a counterexample with a step that is marked as a known bug.
func showsKnownBug(r *result.Result) bool {
	isMarked := func(step result.TraceStep) bool { return len(step.Faulty) > 0 }
	return r.Fails() && r.Trace != nil && slices.ContainsFunc(r.Trace.Steps, isMarked)
}

// unmarkedChecks searches the given failing checks again, and returns each check whose
// counterexample has no mark.
func unmarkedChecks(t testing.TB, def *model.Definition, expected []expectation, failing []check) (unmarked []check) {
	for _, x := range expected {
		var properties []string
		for _, c := range failing {
			isSelected := x.only == nil || slices.Contains(x.only, c.property)
			if isSelected && c == x.check(c.property) {
				properties = append(properties, c.property)
			}
		}
		if properties == nil {
			continue
		}
		x.only = properties
		for _, r := range x.search(t, def, checker.Options{}).Results {
			if r.Fails() && !showsKnownBug(&r) {
				unmarked = append(unmarked, x.check(r.Property))
			}
		}
	}
	return unmarked
}
