package spec

import (
	"fmt"
	"slices"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/test/checkertest"
	"mc/internal/vet"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// TestSameRequiredProperties checks that a bug has the same required properties in all configurations. Otherwise one
// could disappear where the fix fails.
func TestSameRequiredProperties(t *testing.T) {
	required := func(e *model.Entry, sel model.Selection) (names []string) {
		m, err := e.Machine(sel)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range m.Requested(nil) {
			names = append(names, m.Properties[p].Name)
		}
		return names
	}
	for _, e := range All {
		if e.Bug == "" {
			continue
		}
		want := required(e, model.Selection{})
		m, _ := e.Machine(model.Selection{})
		all := catalog.Cases(e)
		for i := range m.Config.Settings {
			for _, value := range vet.Values(m, i) {
				all = append(all, catalog.Case{Selection: vet.Changed(m, model.Selection{}, i, value)})
			}
		}
		for _, sel := range all {
			want := want
			stuckWorker := sel.Scenario == "stuck-worker" || fmt.Sprint(sel.Set["stuck-worker"]) == "true"
			if stuckWorker { // Ratis does not promise LeaderLearns then
				want = slices.DeleteFunc(slices.Clone(want), func(name string) bool { return name == "LeaderLearns" })
			}
			if got := required(e, sel.Selection); !slices.Equal(got, want) {
				t.Errorf("%s %+v: got %q, want %q", e.Name, sel, got, want)
			}
		}
	}
}

// TestGaps checks that with the fix exactly the required properties in About.Gaps are violated.
func TestGaps(t *testing.T) {
	for _, e := range All {
		for _, s := range e.Scenarios {
			m, err := e.Machine(model.Selection{Scenario: s.Name, Fix: []string{"on"}})
			if err != nil {
				t.Fatal(err)
			}
			if len(m.Config.Fixes()) == 0 || !s.Default && testing.Short() {
				continue
			}
			o := checker.Options{Behaviours: []int{}, NoCoverage: true}
			if !s.Default {
				o.MaxStates = 300_000
			}
			r := checkertest.Check(t, m, o)
			if r.Incomplete != "" && !s.Default {
				continue // too large
			}
			for _, res := range r.Results {
				violated := res.Verdict != result.Holds && res.Verdict != result.Reachable
				listed := slices.ContainsFunc(e.Gaps, func(g story.Gap) bool {
					return g.Property == res.Property && (g.Scenarios == nil && s.Default || slices.Contains(g.Scenarios, s.Name))
				})
				if violated && e.WhyOpen(s.Name, res.Property) == "" || !violated && listed {
					t.Errorf("%s, scenario %s: %s is %s; is it a gap: %v", e.Name, s.Name, res.Property, res.Verdict, listed)
				}
			}
		}
		for _, g := range e.Gaps {
			for _, name := range g.Scenarios {
				if !slices.ContainsFunc(e.Scenarios, func(s story.Scenario) bool { return s.Name == name }) {
					t.Errorf("%s: gap %s: no scenario %s", e.Name, g.Property, name)
				}
			}
		}
	}
}
