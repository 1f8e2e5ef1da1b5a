package spec

import (
	"fmt"
	"slices"
	"testing"

	"mc/checker"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// TestNotFoundInRelease checks each bug that mc bugs --release calls "not found".
//
// mc looks only at the properties that a bug lists. But in another release, the same faulty code may
// violate another property. For example, finding-3 stops the follower's log only with the append
// chain; without it, the follower appends and never acknowledges. The bug's own fix reveals such a
// symptom, because it repairs that property.
func TestNotFoundInRelease(t *testing.T) {
	if testenv.Short() {
		t.Skip("needs MC_LONG=1")
	}
	for _, def := range All {
		for _, release := range distinctReleases(def) {
			for _, b := range def.Bugs {
				t.Run(b.ID+"/"+release.Name, func(t *testing.T) {
					t.Parallel()
					checkNoOtherSymptom(t, def, b, selectionsIn(def, b, release))
				})
			}
		}
	}
}

// checkNoOtherSymptom checks that the bug is found in one of the selections, or else that its fix
// repairs no property in any of them.
func checkNoOtherSymptom(t *testing.T, def *model.Definition, b story.Bug, all []model.Selection) {
	showsBug := func(sel model.Selection) bool {
		o := checker.Options{Properties: b.Properties, StopAt: checker.StopAtFirst, Detail: checker.VerdictsOnly}
		return checkertest.Check(t, machinetest.New(t, def, sel), o).Has(result.Failed)
	}
	if slices.ContainsFunc(all, showsBug) {
		return
	}
	for _, sel := range all {
		without := searchAllProperties(t, def, sel)
		sel.Fix = slices.Concat(sel.Fix, b.Fix)
		with := searchAllProperties(t, def, sel)
		for _, r := range without.Results {
			fixed := with.Result(r.Property)
			if r.Verdict == result.Violated && fixed != nil && fixed.Holds() {
				t.Errorf("the bug is not found, but its fix repairs %s in the scenario %s; if that is a symptom, add it to the bug's Properties",
					r.Property, sel.Scenario)
			}
		}
	}
}

// searchAllProperties decides every property of a selection, including the optional ones.
func searchAllProperties(t *testing.T, def *model.Definition, sel model.Selection) *result.Search {
	m := machinetest.New(t, def, sel)
	o := checker.Options{StopAt: checker.StopNever, Detail: checker.VerdictsOnly}
	for _, p := range m.Properties {
		o.Properties = append(o.Properties, p.Name)
	}
	s := checkertest.Check(t, m, o)
	for _, r := range s.Results {
		if r.Verdict == result.Incomplete {
			t.Errorf("%+v: got %s incomplete, want a verdict", sel, r.Property)
		}
	}
	return s
}

// distinctReleases returns the scenarios of a spec's releases. If several have the same settings and
// fixes, it returns only the oldest.
func distinctReleases(def *model.Definition) (releases []story.Scenario) {
	seen := map[string]bool{}
	for _, s := range def.Scenarios {
		code := fmt.Sprint(s.Set, s.Fixes)
		if s.Release && !seen[code] {
			seen[code] = true
			releases = append(releases, s)
		}
	}
	return releases
}

// selectionsIn returns what mc bugs --release searches: the bug's scenarios with the settings and
// fixes of a release, except for the scenarios that contradict these settings.
func selectionsIn(def *model.Definition, b story.Bug, release story.Scenario) (all []model.Selection) {
	for _, s := range def.Scenarios {
		contradicts := s.Set.With(release.Set).String() != release.Set.With(s.Set).String()
		if slices.Contains(b.Scenarios, s.Name) && !contradicts {
			fixes := slices.Concat(release.Fixes, b.RemainsAfter)
			all = append(all, model.Selection{Scenario: s.Name, Set: release.Set, Fix: fixes})
		}
	}
	return all
}
