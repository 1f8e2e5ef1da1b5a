package cli

import (
	"fmt"
	"slices"
	"strings"

	"mc/cli/internal/explore"
	"mc/internal/catalog"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// runForBugs prints the minimal sets of fixes that close each known bug of a spec, and then each fix.
func (f *fixesCmd) runForBugs(e *model.Entry) error {
	f.start()
	out := textWriter{f.stdout}
	out.text(0, specTitle(e)+": minimal sets of fixes that close each known bug")
	out.blank()
	column := plain.MaxWidth(mapSlice(e.Bugs, func(b story.Bug) string { return b.ID })) + 2
	closes := map[string][]string{} // the bugs that each fix closes without another one, except those in After
	for _, b := range e.Bugs {
		sets, err := f.searchFor(e, b)
		if err != nil {
			return err
		}
		lines := append([]string{b.Title}, sets.bugLines(b)...)
		if sets.assumesView {
			lines = append(lines, sampledView)
		}
		out.definition(0, column, b.ID, lines...)
		_ = f.stdout.Flush() // the caller returns the error
		for _, set := range sets.minimal {
			text := b.ID
			if len(b.After) > 0 && !set.alone {
				text += afterText(b, set)
			}
			if len(set.names) == 1 {
				closes[set.names[0]] = append(closes[set.names[0]], text)
			}
		}
		if f.halted() {
			return f.giveUp()
		}
	}
	out.blank()
	out.text(0, "Each set was checked only for its bug, within the bounds of that bug's scenarios. "+
		"Sets larger than both a pair and the bug's own fix were not tried.")
	fmt.Fprintf(f.stdout, "To check a set for all bugs: %s check %s --fix NAMES\n", program, e.Name)

	out.heading("The fixes")
	for _, fix := range f.fixes {
		description := []string{fix.Doc}
		if ids := closes[fix.Name]; ids != nil {
			description = append(description, "✓ closes "+strings.Join(ids, ", "))
		}
		out.definition(2, 6, fixTitle(fix), description...)
	}
	if f.worst != asExpected {
		return f.giveUp()
	}
	return nil
}

// searchFor returns a command that has found the minimal sets for one bug. The sets are added to b.After.
func (f *fixesCmd) searchFor(e *model.Entry, b story.Bug) (*fixesCmd, error) {
	sets := &fixesCmd{searcher: f.searcher}
	for _, scenario := range catalog.ScenariosOf(b) {
		m, _, err := catalog.Query{}.Machine(e, b, scenario)
		if err != nil {
			return nil, err
		}
		sel := model.Selection{Scenario: scenario, Fix: b.After}
		sets.scenarios = append(sets.scenarios, &search{entry: e, selection: sel, machine: m, properties: b.Properties})
	}
	first := sets.scenarios[0]
	sets.fixes = filter(f.fixes, func(fix machine.Setting) bool { return !slices.Contains(first.enabledFixes(), fix.Name) })
	own, err := first.withMoreFixes(b.Fix)
	if err != nil {
		return nil, err
	}
	sets.maxSize = max(2, len(without(own.enabledFixes(), first.enabledFixes())))
	if err := sets.findMinimalSets(); err != nil || len(b.After) == 0 {
		return sets, err
	}
	return sets, sets.tryAlone()
}

// tryAlone sets alone in the minimal sets that suffice without the fixes to which they were added.
func (f *fixesCmd) tryAlone() error {
	unpatched := &fixesCmd{searcher: f.searcher, counterexamples: make([][]counterexample, len(f.scenarios))}
	for _, scenario := range f.scenarios {
		s, err := scenario.withFixes()
		if nameErrors(err) != nil { // the property exists only with these fixes
			return nil
		} else if err != nil {
			return err
		}
		unpatched.scenarios = append(unpatched.scenarios, s)
	}
	for i := range f.minimal {
		set := &f.minimal[i]
		status, bounded, err := unpatched.checkSet(set.names)
		if err != nil {
			return err
		}
		set.alone, set.bounded = status == result.Passed, set.bounded || bounded
	}
	return nil
}

// afterText returns a remark on whether a set was shown to close a bug only together with the fixes in its After.
func afterText(b story.Bug, set fixSet) string {
	switch {
	case len(b.After) == 0:
		return ""
	case set.alone:
		return " (with or without --fix " + strings.Join(b.After, ",") + ")"
	}
	return " (if added to --fix " + strings.Join(b.After, ",") + ")"
}

// bugLines returns a line for each minimal set that closes a bug.
func (f *fixesCmd) bugLines(b story.Bug) (lines []string) {
	s := f.scenarios[0]
	for _, set := range f.minimal {
		names := set.names
		if len(b.After) == 0 {
			names = explore.ShortestFixes(s.entry, s.selection, slices.Concat(s.enabledFixes(), set.names), "on")
		}
		line := "✓ " + strings.Join(names, " + ") + afterText(b, set)
		if len(set.names) == 0 {
			line = "✓ it is not found without a further fix"
		}
		lines = append(lines, line+f.remarks(set))
	}
	if lines = append(lines, f.incompleteLines()...); lines == nil {
		return []string{"✗ no set that was tried closes it"}
	}
	return lines
}
