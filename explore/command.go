package explore

import (
	"fmt"
	"strings"

	"mc/model"
	"mc/model/machine"
	"mc/traces"
)

// Shortest returns the selection with the fewest settings that leads to a configuration. It
// names the first default scenario if the configuration has none, since mc check would
// search the default scenarios otherwise.
func Shortest(e *model.Entry, c machine.Configuration) machine.Selection {
	sel := machine.Selection{Scenario: c.Scenario, Set: map[string]any{}, Fix: c.Fixes()}
	if sel.Scenario == "" {
		sel.Scenario = e.Cases()[0].Scenario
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
	on := true // whether the enabled fixes are exactly those of --fix on
	for _, s := range c.Settings {
		on = on && (!s.Fix || s.Part == (s.Value == "on"))
	}
	if on && len(sel.Fix) > 0 {
		sel.Fix = []string{"on"}
	}
	return sel
}

// Command returns the command line that searches a configuration of a spec for violations of
// the named properties. Without names, it checks those that mc check checks.
func Command(program string, e *model.Entry, c machine.Configuration, properties []string) string {
	line := program + " check"
	for _, arg := range Arguments(e, c, properties) {
		line += " " + traces.Quoted(arg)
	}
	return line
}

// Arguments returns the arguments in the result of Command, without quotes.
func Arguments(e *model.Entry, c machine.Configuration, properties []string) []string {
	args := []string{"--spec", e.Name}
	add := func(flag string, values ...string) {
		if text := strings.Join(values, ","); text != "" {
			args = append(args, flag, text)
		}
	}
	sel := Shortest(e, c)
	add("--scenario", sel.Scenario)
	var set []string
	for _, s := range c.Settings {
		if v, has := sel.Set[s.Name]; has && !s.Fix {
			set = append(set, fmt.Sprint(s.Name, "=", v))
		}
	}
	add("--set", set...)
	add("--fix", sel.Fix...)
	add("--property", properties...)
	return args
}
