package cli

import (
	"testing"

	"mc/model"
)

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
