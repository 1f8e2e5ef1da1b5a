package describe

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/core/lists"
	"mc/internal/core/setting"
	"mc/internal/describe/plain"
)

// ConfigText returns a spec with its bug, scenario, fixes, and the settings that differ from their
// defaults, such as "lock · fixes off · clients=3". The bug may be empty.
func ConfigText(spec, bug string, c setting.Configuration) string {
	if bug != "" {
		spec += " (" + bug + ")"
	}
	parts := []string{spec}
	if c.Scenario != "" {
		parts = append(parts, "scenario "+c.Scenario)
	}
	if fixes := c.Fixes(); len(fixes) > 0 {
		noun := english.PluralWord(len(fixes), "fix", "fixes")
		parts = append(parts, noun+" "+strings.Join(fixes, ", "))
	} else if slices.ContainsFunc(c.Settings, func(s setting.Setting) bool { return s.Fix }) {
		parts = append(parts, "fixes off")
	}
	var changed []string
	for _, s := range c.Settings {
		if !s.Fix && s.Value != s.Default {
			changed = append(changed, s.Name+"="+s.Value)
		}
	}
	if changed != nil {
		parts = append(parts, strings.Join(changed, ", "))
	}
	return strings.Join(parts, " · ")
}

// AddedFixesText names the added fixes of a search, such as "with the added fix retry". It returns
// "" if there are none.
func AddedFixesText(fixes []string) string {
	if fixes == nil {
		return ""
	}
	noun := english.PluralWord(len(fixes), "fix ", "fixes ")
	return "with the added " + noun + strings.Join(fixes, ", ")
}

// Scope returns the lines that say what the verdicts of a spec in the given configurations hold
// for: the bounds, and for a single scenario all other settings.
func Scope(configs []setting.Configuration, oneScenario bool) (lines []string) {
	if bounds := Bounds(configs...); bounds != "" {
		lines = append(lines, bounds)
	}
	var settings []string
	for _, s := range configs[0].Settings {
		if !s.Fix && s.Bound == "" {
			settings = append(settings, s.Name+"="+s.Value)
		}
	}
	if oneScenario && settings != nil {
		lines = append(lines, "settings: "+strings.Join(settings, ", "))
	}
	return lines
}

// Bounds returns a line with the range of each bound in the given configurations of a spec, such
// as "bounds: log entries 5, crashes 1 to 2". It returns "" if the spec marks no setting as a bound.
func Bounds(configs ...setting.Configuration) string {
	var bounds []string
	values := map[string][]string{} // by bound
	for _, c := range configs {
		for _, s := range c.Settings {
			if s.Bound != "" {
				bounds = lists.AppendNew(bounds, s.Bound)
				values[s.Bound] = append(values[s.Bound], s.Value)
			}
		}
	}
	if bounds == nil {
		return ""
	}
	ranges := 0
	for i, bound := range bounds {
		lowest := slices.MinFunc(values[bound], plain.CompareNumerals)
		highest := slices.MaxFunc(values[bound], plain.CompareNumerals)
		ends := slices.Compact([]string{lowest, highest})
		bounds[i] += " " + strings.Join(ends, " to ")
		ranges += len(ends) - 1
	}
	text := "bounds: " + strings.Join(bounds, ", ")
	if ranges > 1 {
		text += "; not in every combination"
	}
	return text
}
