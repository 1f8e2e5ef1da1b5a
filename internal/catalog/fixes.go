package catalog

import (
	"maps"
	"slices"
	"strings"

	"mc/internal/core/lists"
	"mc/internal/core/machine"
	"mc/internal/core/setting"
	"mc/model"
)

// A FixGroup names properties that get the same added fixes, and so can share a search.
type FixGroup struct {
	Fixes, Properties []string
}

// SplitByAddedFixes divides the default properties of m. It returns the indices of the properties
// that need no added fix, which are never nil, and the other properties in groups, sorted by their
// fixes.
func SplitByAddedFixes(def *model.Definition, m *machine.Machine) (intact []int, broken []FixGroup) {
	intact = []int{}
	names := map[string][]string{} // by the comma-separated fixes to add
	for _, i := range DefaultProperties(def, m) {
		if key := strings.Join(fixesToAdd(def, m, i), ","); key != "" {
			names[key] = append(names[key], m.Properties[i].Name)
		} else {
			intact = append(intact, i)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(names)) {
		broken = append(broken, FixGroup{Fixes: strings.Split(key, ","), Properties: names[key]})
	}
	return intact, broken
}

// fixesToAdd returns the added fixes for a property in the scenario of m: the fixes of the known
// bugs that break this check, as far as they are off. Assertions get none, because one added fix
// could hide the failure of any assertion in the spec.
func fixesToAdd(def *model.Definition, m *machine.Machine, property int) (fixes []string) {
	for _, b := range def.Bugs {
		broken := m.Named(BrokenIn(b, m.Config.Scenario)...)
		if slices.Contains(broken, property) && m.Properties[property].Kind != machine.Assertion {
			fixes = lists.AppendNew(fixes, MissingFixes(m.Config, b.Fix...)...)
		}
	}
	return fixes
}

// MissingFixes returns the parts of the given fixes that are off in c.
func MissingFixes(c setting.Configuration, fixes ...string) (missing []string) {
	for _, fix := range fixes {
		for _, part := range c.FixParts(fix) {
			if part.Value != "on" {
				missing = append(missing, part.Name)
			}
		}
	}
	return missing
}
