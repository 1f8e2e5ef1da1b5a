package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mc/model"
	"mc/model/machine"
)

// completeSpecs returns a function that completes up to most names of specs, or any number if
// most is 0.
func (a *app) completeSpecs(most int) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
		for _, e := range a.specs {
			if (most == 0 || len(args) < most) && !slices.Contains(args, e.Name) {
				names = append(names, cobra.CompletionWithDesc(e.Name, bug(e)+e.Doc))
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}

// completions registers the completions of flags that take names of the selected specs, or of all.
func (a *app) completions(c *cobra.Command) {
	for _, sub := range c.Commands() {
		a.completions(sub)
	}
	for flag, of := range map[string]func(*model.Entry, *machine.Machine) []string{
		"spec":     func(e *model.Entry, _ *machine.Machine) []string { return []string{e.Name} },
		"scenario": func(e *model.Entry, _ *machine.Machine) []string { return scenarioNames(e) },
		"property": func(_ *model.Entry, m *machine.Machine) []string { return append(propertyNames(m), "all") },
		"fix":      func(_ *model.Entry, m *machine.Machine) []string { return append(settingNames(m, true), "on", "off") },
		"set":      func(_ *model.Entry, m *machine.Machine) []string { return settingNames(m, false) },
	} {
		if c.Flags().Lookup(flag) == nil {
			continue
		}
		_ = c.RegisterFlagCompletionFunc(flag, func(c *cobra.Command, args []string, start string) (names []string, _ cobra.ShellCompDirective) {
			done := start[:strings.LastIndex(start, ",")+1]
			for _, e := range a.specs {
				m, err := e.Machine(e.Cases()[0].Selection)
				if err != nil || len(args) > 0 && !slices.Contains(args, e.Name) {
					continue
				}
				for _, name := range of(e, m) {
					names = append(names, done+name)
				}
			}
			slices.Sort(names)
			return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		})
	}
}

func scenarioNames(e *model.Entry) (names []string) {
	for _, s := range e.Scenarios {
		names = append(names, s.Name)
	}
	return names
}

// settingNames returns the names of fixes, or of the other settings, each with =.
func settingNames(m *machine.Machine, fixes bool) (names []string) {
	for _, s := range m.Config.Settings {
		switch {
		case s.Fix && fixes:
			names = append(names, s.Name)
		case !s.Fix && !fixes:
			names = append(names, s.Name+"=")
		}
	}
	return names
}
