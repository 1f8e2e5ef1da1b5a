package cli

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/story"
	"mc/spec"
)

// TestCommand checks that the command of a search selects exactly the same search. With MC_LONG=1 it covers
// all searches of claims and of mc check.
func TestCommand(t *testing.T) {
	a := &app{specs: spec.All}
	searches, _ := (&selection{}).searches(a)
	fixed, _ := (&selection{fixes: []string{"on"}, properties: []string{"all"}}).searches(a)
	r := &claimsCmd{searcher: &searcher{app: a}, long: true, shared: map[string]*search{}}
	if testenv.Short() {
		for _, e := range spec.All {
			for i, claim := range e.Claims {
				if i%40 == 0 || slices.ContainsFunc(claim.Verdicts, func(v story.Verdicts) bool { return len(v.Scenarios) == 0 }) {
					r.ids = append(r.ids, claim.ID)
				}
			}
		}
	}
	if err := r.plan(); err != nil {
		t.Fatal(err)
	}
	claimed := mapSlice(slices.Sorted(maps.Keys(r.shared)), func(key string) *search { return r.shared[key] })
	searches = slices.Concat(searches, fixed, claimed)
	none := 0
	for i, want := range searches {
		if testenv.Short() && i%10 != 0 && want.machine.Config.Scenario != "" {
			continue
		}
		line := want.command()
		var s selection
		f := pflag.NewFlagSet("check", pflag.ContinueOnError)
		s.addFlags(a, f, "spec", "fix", "scenario", "set", "property")
		if err := f.Parse(strings.Fields(strings.TrimPrefix(line, "mc check "))); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		got, _ := s.uncheckedSearches(a) // a claim may be that a setting has no effect
		if len(a.usageErrors) > 0 || len(got) != 1 {
			t.Fatalf("%s: %d searches, errors %v", line, len(got), a.usageErrors)
		}
		if g, w := got[0].machine.Config.Settings, want.machine.Config.Settings; !reflect.DeepEqual(g, w) {
			t.Errorf("%s: got %v, want %v", line, g, w)
		}
		if g, w := fmt.Sprint(got[0].propertyIndices()), fmt.Sprint(want.propertyIndices()); got[0].entry != want.entry || g != w {
			t.Errorf("%s: got properties %s, want %s", line, g, w)
		}
		if want.machine.Config.Scenario == "" {
			none++
		}
	}
	if len(searches) < testenv.Size(50, 200) || none == 0 {
		t.Errorf("only %d searches, %d without a scenario", len(searches), none)
	}
}

func TestCommandQuotes(t *testing.T) {
	e := model.Define("s", "a spec", func(c *model.Config) *model.Spec[struct{ N uint8 }] {
		model.Choice(c, "how", "so", "a setting", "so", "it's so", "$(x)")
		return &model.Spec[struct{ N uint8 }]{Init: []struct{ N uint8 }{{}}, Actions: nil}
	})
	for value, want := range map[string]string{
		"so": "mc check --spec s", "it's so": `mc check --spec s --set 'how=it'\''s so'`, "$(x)": "mc check --spec s --set 'how=$(x)'",
	} {
		m, err := e.Machine(model.Selection{Set: map[string]any{"how": value}})
		if err != nil {
			t.Fatal(err)
		}
		if got := (&search{entry: e, machine: m}).command(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// TestWithFix checks that a search with another fix has the same settings, also where --set restores a
// default that the scenario changes.
func TestWithFix(t *testing.T) {
	s := selection{scenarios: []string{"usual"}, set: []string{"most=2"}}
	searches, _ := s.searches(&app{specs: []*model.Entry{parsed}})
	fixed, err := searches[0].withFixes("on")
	if want := "mc check --spec parsed --scenario usual --set most=2 --fix on"; err != nil || fixed.command() != want {
		t.Errorf("got %s, %v, want %s", fixed.command(), err, want)
	}
}
