package explore

import (
	"slices"
	"strings"

	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/model"
	"mc/traces"
)

// shortest returns the selection with the fewest settings that leads to a configuration. It
// names the first default scenario if the configuration has none, since mc check would
// search the default scenarios otherwise.
func shortest(e *model.Entry, c machine.Configuration) machine.Selection {
	sel := machine.Selection{Scenario: c.Scenario, Set: map[string]any{}, Fix: c.Fixes()}
	if sel.Scenario == "" {
		sel.Scenario = catalog.Cases(e)[0].Scenario
	}
	// The default of a setting may depend on other settings. So set one after the other
	// until all values match.
	for more := true; more; {
		more = false
		m, err := e.Machine(sel)
		for i, s := range c.Settings {
			same := err == nil && i < len(m.Config.Settings) && m.Config.Settings[i].Value == s.Value
			if _, has := sel.Set[s.Name]; !same && !has && !s.Fix {
				sel.Set[s.Name], more = s.Value, true
			}
		}
	}
	sel.Fix = ShortestFixes(e, sel, c.Fixes(), "on", "complete")
	return sel
}

// ShortestFixes returns a short value of --fix that switches on exactly the given fixes in a selection.
// It may begin with one of the groups, which are "on" or "complete".
func ShortestFixes(e *model.Entry, sel machine.Selection, fixes []string, groups ...string) []string {
	best := fixes
	for _, name := range append([]string{""}, groups...) {
		group := strings.Fields(name)
		sel.Fix = group
		m, err := e.Machine(sel)
		if err != nil {
			continue
		}
		has := m.Config.Fixes()
		rest := slices.DeleteFunc(slices.Clone(fixes), func(f string) bool { return slices.Contains(has, f) })
		exact := len(has)+len(rest) == len(fixes)
		candidate := slices.Concat(group, rest)
		if exact && (len(candidate) < len(best) || len(has) > 0 && len(candidate) == len(best) && slices.Equal(best, fixes)) {
			best = candidate
		}
	}
	return best
}

// Command returns the command line that searches a configuration of a spec for violations of
// the named properties. Without names, it checks those that mc check checks.
func Command(program string, e *model.Entry, c machine.Configuration, properties []string) string {
	line, sel := program+" check", shortest(e, c)
	add := func(flag string, values ...string) {
		if text := strings.Join(values, ","); text != "" {
			line += " " + flag + " " + traces.Quoted(text)
		}
	}
	var set []string
	for _, s := range c.Settings {
		if _, has := sel.Set[s.Name]; has {
			set = append(set, s.Name+"="+s.Value)
		}
	}
	add("--spec", e.Name)
	add("--scenario", sel.Scenario)
	add("--set", set...)
	add("--fix", sel.Fix...)
	add("--property", properties...)
	return line
}
