package model

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"mc/internal/core/machine"
	"mc/model/story"
)

// FuzzSelection builds machines from random selections. Either the machine's configuration
// builds the same machine again, or each error starts with the name of the spec.
func FuzzSelection(f *testing.F) {
	type state = struct{ N uint8 }
	def := Define("e", "an entry", func(c *Config) *Spec[state] {
		c.Int("n", 1, 0, 3, "a number")
		Choice(c, "how", "so", "a choice", "so", "or so")
		c.Fix("mend", "a fix")
		c.OptionalFix("other", "another")
		return &Spec[state]{Init: []state{{}}}
	}).With(story.About{Scenarios: []story.Scenario{{Name: "two", Set: story.Settings{"n": 2}}}})
	for _, s := range [][4]string{{"two", "n", "3", "on"}, {"", "how", "or so", "mend other"},
		{"tow", "m", "", "off"}, {"two", "n", "010", "off on"}, {"", "mend", "on", ""}, {"", "n", "+1", "x"}} {
		f.Add(s[0], s[1], s[2], s[3])
	}
	f.Fuzz(func(t *testing.T, scenario, name, value, fixes string) {
		m, err := def.Machine(Selection{Scenario: scenario,
			Set: map[string]any{name: value}, Fix: strings.Fields(fixes)})
		if err != nil {
			var spec *SpecError
			if errors.As(err, &spec) || !strings.HasPrefix(err.Error(), "e: ") {
				t.Errorf("got %q", err)
			}
			return
		}
		set := story.Settings{}
		for _, s := range machine.Of(m).Config.Settings {
			if !s.Fix {
				set[s.Name] = s.Value
			}
		}
		again, err := def.Machine(Selection{Scenario: machine.Of(m).Config.Scenario,
			Set: set, Fix: machine.Of(m).Config.Fixes()})
		if err != nil || !slices.Equal(machine.Of(again).Config.Settings, machine.Of(m).Config.Settings) {
			t.Errorf("got %v, %v, want %v", again, err, machine.Of(m).Config.Settings)
		}
	})
}
