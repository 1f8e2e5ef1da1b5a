package explore

import (
	"slices"
	"strings"

	"mc/internal/catalog"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model"
)

// Command returns the shortest command line that checks the named properties of a spec with the settings c. Without
// names, it checks the default ones.
func Command(program string, e *model.Entry, c machine.Configuration, properties []string) string {
	set, fixes := ShortestFlags(e, c)
	return program + " check" + Flag("spec", e.Name) + Flag("scenario", scenarioFor(e, c)) +
		Flag("set", set...) + Flag("fix", fixes...) + Flag("property", properties...)
}

// ShortestFlags returns the values of --set and --fix that turn the scenario of c into c.
func ShortestFlags(e *model.Entry, c machine.Configuration) (set, fixes []string) {
	sel := shortestSelection(e, c)
	for _, s := range c.Settings {
		if _, ok := sel.Set[s.Name]; ok {
			set = append(set, s.Name+"="+s.Value)
		}
	}
	return set, sel.Fix
}

// scenarioFor returns the scenario of c. If c has none, it returns the spec's first one, because mc check would
// otherwise search all default scenarios.
func scenarioFor(e *model.Entry, c machine.Configuration) string {
	if c.Scenario == "" {
		return catalog.Scenarios(e)[0].Scenario
	}
	return c.Scenario
}

// Flag returns " --name a,b", quoted for a shell, or "" if there is no value.
func Flag(name string, values ...string) string {
	text := strings.Join(values, ",")
	if text == "" {
		return ""
	}
	return " --" + name + " " + plain.ShellQuote(text)
}

// shortestSelection returns a short selection that gives all settings their values in c.
func shortestSelection(e *model.Entry, c machine.Configuration) model.Selection {
	sel := model.Selection{Scenario: scenarioFor(e, c), Set: map[string]any{}, Fix: c.Fixes()}
	// Add the settings that differ from c. Repeat that, since a new value can change the default of another setting.
	for {
		differing := differingSettings(e, sel, c)
		if differing == nil {
			break
		}
		for _, s := range differing {
			sel.Set[s.Name] = s.Value
		}
	}
	sel.Fix = ShortestFixes(e, sel, c.Fixes(), "on", "complete")
	return sel
}

// differingSettings returns the settings that must be added to sel.Set to get the values in want. It leaves out the
// fixes.
func differingSettings(e *model.Entry, sel model.Selection, want machine.Configuration) []machine.Setting {
	var differing []machine.Setting
	var got []machine.Setting // in the same order as want.Settings; empty if sel is invalid, so that all differ
	if m, err := e.Machine(sel); err == nil {
		got = m.Config.Settings
	}
	for i, s := range want.Settings {
		_, isSet := sel.Set[s.Name]
		same := i < len(got) && got[i].Value == s.Value
		if !s.Fix && !isSet && !same {
			differing = append(differing, s)
		}
	}
	return differing
}

// ShortestFixes returns a short value of --fix that switches on exactly the given fixes in a selection.
//
// A group is a name for several fixes: "on" or "complete". If "on" stands for a and b, then the fixes a, b, c become
// on, c. The result also leaves out the fixes that the selection switches on by itself.
func ShortestFixes(e *model.Entry, sel model.Selection, fixes []string, groups ...string) []string {
	if len(fixes) == 0 {
		return nil
	}
	var prefixes [][]string
	if sel.Scenario != "" { // even without a group, it may switch on fixes
		prefixes = append(prefixes, nil)
	}
	for _, group := range groups {
		if group != "complete" || len(e.Bugs) > 0 { // otherwise it is the same as "on"
			prefixes = append(prefixes, []string{group})
		}
	}
	best, abbreviated := fixes, false
	for _, prefix := range prefixes {
		sel.Fix = prefix
		m, err := e.Machine(sel)
		if err != nil {
			continue
		}
		implied := m.Config.Fixes()
		impliesUnwanted := slices.ContainsFunc(implied, func(f string) bool { return !slices.Contains(fixes, f) })
		if len(implied) == 0 || impliesUnwanted {
			continue // the prefix abbreviates nothing, or too much
		}
		rest := slices.DeleteFunc(slices.Clone(fixes), func(f string) bool { return slices.Contains(implied, f) })
		candidate := slices.Concat(prefix, rest)
		// The first abbreviation always replaces the full list, even if it is just as long. A later one must be shorter.
		if !abbreviated || len(candidate) < len(best) {
			best, abbreviated = candidate, true
		}
	}
	return best
}
