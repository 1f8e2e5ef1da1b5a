package cli

import (
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
)

// This file tests that the text around a verdict says no more than the searches have shown.

// cutOff is like skipping, but a constraint hides the numbers above 3, and what happens there.
var cutOff = skipping("s", withSpec(func(_ *model.Config, s *model.Spec[counter]) {
	s.Constraint = func(s *counter) bool { return s.N <= 3 }
	s.Actions = append(s.Actions,
		model.Act("Drop", is(5), func(s *counter) { s.N = 1 }),
		model.Do("Flip", func(s *counter) { s.On[0] = s.N == 5 }))
}))

func TestPassNamesConstraint(t *testing.T) {
	checkExplained(t, cutOff, "--fix complete", 0,
		"✓ s TEST-1 fixed within the constraint;",
		"finding-1 is not found within the constraint",
		"never taken within the constraint: Drop",
		"Flip never changes the state within the constraint",
		"No violation within the bounds and the constraint.")
	checkExplained(t, cutOff, "--fix on", 0,
		"◐ s TEST-1 partly fixed within the constraint;",
		"No new violation within the bounds and the constraint.")
	checkExplained(t, cutOff, "finding-1 --fix skip-3", 0, "✓ s finding-1 not found within the constraint;")
	checkExplained(t, cutOff, "--fix complete -o markdown=-", 0, "| ✓ TEST-1: fixed within the constraint;")

	checkExplained(t, cutOff, "--fix complete -o json=-", 0, `"verdict": "not found", "pruned": true`)

	_, list := runCommand([]*model.Definition{cutOff}, "bugs", "-q", "--fix", "skip-3")
	for _, want := range []string{"(searched within the constraint)", "bounds and the constraint find 2 of 3"} {
		if !strings.Contains(list, want) {
			t.Errorf("got\n%s\nwant %q", list, want)
		}
	}

	whole := checkExplained(t, skipping("s", nil), "--fix complete", 0, "✓ s TEST-1 fixed;")
	if strings.Contains(whole, "constraint") {
		t.Errorf("got a constraint in a spec without one:\n%s", whole)
	}
}

func TestUnreachableNamesConstraint(t *testing.T) {
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Constraint = func(s *counter) bool { return s.N <= 3 }
		s.Properties = append(s.Properties, model.Reachable("Five", is(5)))
	})
	checkExplained(t, def, "", 10, "A witness is unreachable within the constraint (exit code 10).")
	checkExplained(t, def, "-o markdown=-", 10, "| ✗ Five is unreachable within the constraint |")
}

// Beyond the constraint, the property may well need fairness.
func TestNeedlessFairnessNamesConstraint(t *testing.T) {
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Actions[0] = s.Actions[0].Fair(model.Weak)
		s.Constraint = func(s *counter) bool { return s.N <= 2 }
		waits := func(s *counter) bool { return s.N == 1 || s.N == 4 }
		served := func(s *counter) bool { return s.N != 4 }
		s.Properties = append(s.Properties, model.LeadsTo("Served", waits, served))
	})
	checkExplained(t, def, "--full", 0, "Served holds within the constraint even without fairness")
}

// A jump leads to the violation in two steps, but through a state outside the constraint.
func TestShortestNeedsAllSteps(t *testing.T) {
	def := counting("s", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotFive", 5))
		s.Actions = append(s.Actions, model.Act("Jump", is(0), func(s *counter) { *s = counter{4, [2]bool{true}} }))
		if c.Bool("cut", true, "") {
			s.Constraint = func(s *counter) bool { return !s.On[0] }
		}
	})
	checkExplained(t, def, "--set cut=false -o dot=-", 12, "shortest counterexample: 2 steps")
	if graph := checkExplained(t, def, "-o dot=-", 12, "counterexample: 5 steps"); strings.Contains(graph, "shortest") {
		t.Errorf("got a shortest counterexample, although a shorter one exists:\n%s", graph)
	}
}

// The user may have repaired the spec's code, or the spec may not show the bug yet.
func TestNothingIsFixedWithoutFix(t *testing.T) {
	without := func(properties ...string) *model.Definition {
		return skipping("s", withSpec(func(_ *model.Config, s *model.Spec[counter]) {
			for i, name := range properties {
				s.Properties[i] = never(name, 9)
			}
		}))
	}
	checkExplained(t, without("NotOne", "NotTwo"), "", 0, "✓ s TEST-1 not found;")
	checkExplained(t, without("NotOne", "NotTwo"), "--fix off", 0, "✓ s TEST-1 not found;")
	checkExplained(t, without("NotOne"), "", 0, "◐ s TEST-1 not found, but a part remains;", "TEST-1.2 remains")
	checkExplained(t, without("NotOne"), "--fix skip-2", 0, "✓ s TEST-1 fixed;")
}

// Weak fairness for all five actions would help, but mc tries only smaller sets of conditions.
func TestNoClaimThatFairnessIsUseless(t *testing.T) {
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Actions = nil
		for n, name := range []string{"A", "B", "C", "D", "E"} {
			s.Actions = append(s.Actions, model.Act(name, is(uint8(n)), func(s *counter) { s.N++ }))
		}
		s.Properties = append(s.Properties, model.Eventually("Ends", is(5)))
	})
	if text := checkExplained(t, def, "--full", 13); strings.Contains(text, "help") {
		t.Errorf("got a claim about further fairness:\n%s", text)
	}
}

func TestStopBesideFairActionThatChangesNothing(t *testing.T) {
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Actions = append(s.Actions, model.Do("Resend", func(*counter) {}).Fair(model.Weak))
		s.Properties = append(s.Properties, model.Eventually("Ends", is(5)))
	})
	checkExplained(t, def, "--full", 13,
		"only Count changes the state, and it is not fair",
		"Resend is enabled, but changes nothing",
		"since no fair action can change the state")
}

func TestSimulationAdvisesOnlyGraph(t *testing.T) {
	t.Chdir(t.TempDir())
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotTwo", 2))
	})
	text := checkExplained(t, def, "--simulate 10", 12, "Graph: add -o graphs/", "undecided: NoDeadlock")
	if strings.Contains(text, "explore") || strings.Contains(text, "--continue") {
		t.Errorf("got advice that does not help:\n%s", text)
	}
	text = checkExplained(t, def, "--simulate 10 -o x.dot", 12)
	if strings.Contains(text, "explore") || strings.Contains(text, "Graph:") {
		t.Errorf("got a hint, although the graph is written:\n%s", text)
	}
}

// mc refuses --symmetry for a spec without a symmetric set, unless another spec has one.
func TestRepeatCommandOmitsUnusedSymmetry(t *testing.T) {
	_, text := runCommand(edgeSpecs, strings.Fields("check -q endless unfair --symmetry -o markdown=-")...)
	for _, want := range []string{"mc check endless --property NotTwo", "mc check unfair --symmetry --property Ends"} {
		if !strings.Contains(text, want) {
			t.Errorf("got\n%s\nwant %q", text, want)
		}
	}
}

func TestHelpExplainsAddedFixes(t *testing.T) {
	checkExplained(t, skipping("s", nil), "--help", 0, "with that bug's fix, even if it is optional")
}
