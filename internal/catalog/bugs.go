package catalog

import (
	"fmt"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// Query selects the known bugs of a spec to search for, and the code to search in.
type Query struct {
	IDs     []string // none for all bugs
	Release string   // a scenario with Release, or ""
	Fixes   []string // as in model.Selection, without "off"
	Strict  bool     // excuse no bug
}

// Search checks some properties of a machine. It returns a result for each of them, also if it fails.
type Search func(m *machine.Machine, properties []int) *result.Search

// FindBugs searches the scenarios of each known bug until it is found. It returns a [*model.SpecError] if a bug names
// something that the spec lacks, also if it is a fix that removes it.
func FindBugs(e *model.Entry, q Query, search Search) (*result.BugList, error) {
	list := &result.BugList{Spec: e.Name, Report: e.Bug, Release: q.Release, Fixes: q.Fixes}
	for i, declared := range e.Bugs {
		if slices.IndexFunc(e.Bugs, func(b story.Bug) bool { return strings.EqualFold(b.ID, declared.ID) }) < i {
			return nil, bugError(e, declared, "it is declared twice")
		}
		if q.IDs != nil && !slices.Contains(q.IDs, declared.ID) {
			continue
		}
		b, err := q.find(e, declared, search)
		if err != nil {
			return nil, err
		}
		// The fixes of the user must close the bugs of the report, and those whose own fix is among them.
		mayRemain := len(q.Fixes) > 0 && b.Origin != result.Reported && !b.FixIsOn
		strict := q.Strict || q.IDs != nil || slices.Contains(q.Fixes, "complete")
		b.Excused = b.Verdict == result.Found && mayRemain && !strict
		list.Bugs = append(list.Bugs, b)
	}
	return list, nil
}

// Describe returns a bug before any search.
func Describe(e *model.Entry, b story.Bug) result.Bug {
	origin := result.Reported
	switch {
	case b.Source == story.Ours:
		origin = result.Ours
	case b.Source != e.Bug && b.Source != "" && e.Bug != "":
		origin = result.Elsewhere
	case len(b.After) > 0:
		origin = result.LeftOpen
	}
	return result.Bug{
		ID: b.ID, Title: b.Title, Source: b.Source, Origin: origin, Evidence: b.Evidence, Fix: b.Fix,
		Verdict: result.NotDecided,
	}
}

func (q Query) find(e *model.Entry, declared story.Bug, search Search) (result.Bug, error) {
	b := Describe(e, declared)
	b.Verdict = result.NotApplicable
	for _, scenario := range ScenariosOf(declared) {
		m, properties, err := q.Machine(e, declared, scenario)
		if err != nil {
			return b, err
		}
		if m == nil {
			continue
		}
		builtIn := slices.Concat(scenarioOf(e, scenario).Fixes, scenarioOf(e, q.Release).Fixes)
		chosen := enabled(m.Config, slices.Concat(expand(e, q.Fixes), builtIn))
		b.FixIsOn = len(b.Fix) > 0 && missing(enabled(m.Config, b.Fix), chosen) == nil
		b.Assumed = slices.DeleteFunc(slices.Clone(declared.After), func(fix string) bool {
			return missing(enabled(m.Config, []string{fix}), chosen) == nil
		})

		s := search(m, properties)
		b.Searches = append(b.Searches, *s)
		for _, name := range declared.Properties {
			if r := ResultOf(s, name); r.Verdict == result.Violated {
				b.Verdict, b.Property = result.Found, r.Property
				return b, nil
			}
		}
		if !s.Passed() {
			b.Verdict = result.NotDecided
		} else if b.Verdict == result.NotApplicable {
			b.Verdict = result.NotFound
		}
	}
	return b, nil
}

// Machine returns the machine in which to search for a bug in one of its scenarios, and the indices of its
// properties. The machine is nil if the release contradicts the scenario.
func (q Query) Machine(e *model.Entry, b story.Bug, scenario string) (*machine.Machine, []int, error) {
	if b.ID == "" || len(b.Properties) == 0 {
		return nil, nil, bugError(e, b, "want an ID and a property")
	}
	sel, applies := q.selection(e, scenario, b.After)
	if !applies {
		return nil, nil, nil
	}
	m, err := e.Machine(sel)
	if err != nil {
		return nil, nil, bugError(e, b, "%s", WithoutSpecName(err))
	}
	for _, fix := range b.Fix {
		if len(enabled(m.Config, []string{fix})) == 0 {
			return nil, nil, bugError(e, b, "there is no fix %s", fix)
		}
	}
	var properties []int
	for _, name := range b.Properties {
		parts := m.Named(name)
		switch {
		case parts == nil:
			return nil, nil, bugError(e, b, "there is no property %s%s", name, inScenario(sel))
		case slices.ContainsFunc(parts, func(i int) bool { return m.Properties[i].Kind == machine.Witness }):
			return nil, nil, bugError(e, b, "%s is a witness; want a property that can be violated", name)
		}
		properties = append(properties, parts...)
	}
	return m, properties, nil
}

// selection adds the release and the fixes to a scenario. It reports false if the release sets other values.
func (q Query) selection(e *model.Entry, scenario string, moreFixes []string) (model.Selection, bool) {
	release, own := scenarioOf(e, q.Release), scenarioOf(e, scenario).Set
	for name, value := range release.Set {
		if other, isSet := own[name]; isSet && fmt.Sprint(other) != fmt.Sprint(value) {
			return model.Selection{}, false
		}
	}
	fixes := slices.Concat(q.Fixes, moreFixes, release.Fixes)
	return model.Selection{Scenario: scenario, Set: release.Set, Fix: fixes}, true
}

// DefaultProperties returns the indices of the properties that are checked if none is named: those that are not
// optional, and those of the bugs that list the scenario of m.
func DefaultProperties(e *model.Entry, m *machine.Machine) []int {
	properties := m.Requested(nil)
	for _, b := range e.Bugs {
		if slices.Contains(ScenariosOf(b), m.Config.Scenario) {
			properties = append(properties, m.Named(b.Properties...)...)
		}
	}
	return m.Requested(properties)
}

// ScenariosOf returns the scenarios of a bug. The empty name stands for the defaults of the settings.
func ScenariosOf(b story.Bug) []string {
	if len(b.Scenarios) == 0 {
		return []string{""}
	}
	return b.Scenarios
}

// IsRelease reports whether a spec has a release with the name.
func IsRelease(e *model.Entry, name string) bool { return scenarioOf(e, name).Release }

// scenarioOf returns the scenario with the name, or the zero value.
func scenarioOf(e *model.Entry, name string) story.Scenario {
	if i := slices.IndexFunc(e.Scenarios, func(s story.Scenario) bool { return s.Name == name }); i >= 0 {
		return e.Scenarios[i]
	}
	return story.Scenario{}
}

// expand adds to a list of fixes those that "complete" stands for.
func expand(e *model.Entry, fixes []string) []string {
	if slices.Contains(fixes, "complete") {
		return slices.Concat(fixes, e.CompleteFix())
	}
	return fixes
}

// enabled returns the fixes of c that some names switch on: "on" stands for all parts of the patch.
func enabled(c machine.Configuration, names []string) (fixes []string) {
	for _, s := range c.Settings {
		if s.Fix && slices.Contains(names, s.Name) || s.Part && slices.Contains(names, "on") {
			fixes = append(fixes, s.Name)
		}
	}
	return fixes
}

// missing returns the names in want that are not in have, each once.
func missing(want, have []string) (names []string) {
	for _, name := range want {
		if !slices.Contains(have, name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func union(a, b []string) []string { return slices.Concat(a, missing(b, a)) }

// inScenario returns a phrase such as " in scenario a with --fix on", or "" for the defaults.
func inScenario(sel model.Selection) (text string) {
	if sel.Scenario != "" {
		text = " in scenario " + sel.Scenario
	}
	if len(sel.Fix) > 0 {
		text += " with --fix " + strings.Join(union(nil, sel.Fix), ",")
	}
	return text
}

func bugError(e *model.Entry, b story.Bug, format string, args ...any) error {
	return &model.SpecError{Spec: e.Name, Err: fmt.Errorf("bug %s: %s", b.ID, fmt.Sprintf(format, args...))}
}
