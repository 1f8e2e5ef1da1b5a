package runner

import (
	"fmt"
	"slices"
	"strings"

	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/model"
	"mc/model/story"
)

// If a known bug named something that its spec lacks, fewer checks would silently be selected. So that is a spec error.

// validateBugs returns an error for the first known bug that is declared twice, is incomplete, or names an unknown scenario.
func validateBugs(e *model.Definition) error {
	defaults := catalog.DefaultScenarios(e)
	for i, b := range e.Bugs {
		if b.ID == "" || len(b.Properties) == 0 {
			return bugError(e, b, "want an ID and a property")
		}
		if slices.ContainsFunc(e.Bugs[:i], func(other story.Bug) bool { return strings.EqualFold(other.ID, b.ID) }) {
			return bugError(e, b, "it is declared twice")
		}
		for _, name := range b.Scenarios {
			if ScenarioNamed(e, name).Name == "" {
				return bugError(e, b, "there is no scenario %s", name)
			}
		}
		if len(b.Breaks) > 0 && len(b.Fix) == 0 {
			return bugError(e, b, "Breaks needs a Fix; if none is known, make the property optional, "+
				"and show the bug in a scenario that is not a default one")
		}
		for _, scenarios := range b.Breaks {
			if i := slices.IndexFunc(scenarios, func(name string) bool { return !slices.Contains(defaults, name) }); i >= 0 {
				return bugError(e, b, "Breaks: %s is not a default scenario", scenarios[i])
			}
		}
	}
	return nil
}

// validateBugNames returns an error for the first property or fix that m lacks, although a known bug lists it for the
// scenario of m.
func validateBugNames(e *model.Definition, m *machine.Machine) error {
	isWitness := func(i int) bool { return m.Properties[i].Kind == machine.Witness }
	for _, b := range e.Bugs {
		names := catalog.ListedIn(b, m.Config.Scenario)
		for _, name := range names {
			if parts := m.Named(name); parts == nil {
				return bugError(e, b, "there is no property %s", name)
			} else if slices.ContainsFunc(parts, isWitness) {
				return bugError(e, b, "%s is a witness; want a property that can be violated", name)
			}
		}
		for _, fix := range b.Fix {
			declares := func(s machine.Setting) bool { return s.Fix && s.Name == fix || s.InPatch && fix == "on" }
			if names != nil && !slices.ContainsFunc(m.Config.Settings, declares) {
				return bugError(e, b, "there is no fix %s", fix)
			}
		}
	}
	return nil
}

func bugError(e *model.Definition, b story.Bug, format string, args ...any) error {
	return &model.SpecError{Spec: e.Name, Err: fmt.Errorf("bug %s: %s", b.ID, fmt.Sprintf(format, args...))}
}
