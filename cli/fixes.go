package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mc/checker"
	"mc/cli/internal/explore"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model/result"
	"mc/traces"
)

// fixesCmd is one run of mc fixes.
type fixesCmd struct {
	*searcher
	scenarios []target          // without the fixes to try
	fixes     []machine.Setting // in the order of the spec

	maxSize int // of the sets to try

	minimal []fixSet // the minimal sets that repair everything, smallest first
	// decidedSizes is how many sizes of sets, from 0 on, are decided. It is len(fixes)+1 if all sets are.
	decidedSizes int
	// counterexamples[i] were found in scenarios[i] with some sets of fixes. Most other sets allow
	// them too, and need no search.
	counterexamples [][]counterexample
}

// fixSet is a set of fixes with which every property holds.
type fixSet struct {
	names   []string
	bounded bool // whether Within has cut off some states
	alone   bool // whether it closes a known bug also without the fixes in its After
}

// counterexample is a violation in a form that can be replayed with other fixes.
type counterexample struct {
	property string
	initial  []byte
	steps    []machine.Instance
	loop     int
}

// fixesCommand returns the command mc fixes.
func fixesCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fixes [SPEC]",
		Short: "find the smallest sets of fixes that suffice",
		Long: `Fixes searches a spec with combinations of its fixes, including those that --fix
on leaves out. It prints the minimal sets with which every property holds: no
fix can be left out of them. Then it describes each fix: what it changes in the
code, and which properties it repairs by itself.

If the spec lists known bugs, fixes prints the minimal sets for each bug, unless
--scenario, --set or --property selects something else.`,
		Example:           `  {mc} fixes {spec}`,
		ValidArgsFunction: a.completeSpecs(),
	}
	var sel selection
	sel.addFlags(a, cmd.Flags(), "spec", "scenario", "set", "property")
	f := &fixesCmd{searcher: newSearcher(a, cmd.Flags())}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		sel.addSpecs(a, args)
		e := a.requiredEntry(sel.specs)
		f.scenarios, _ = sel.targets(a) // one search for each selected scenario
		// The calls above record their errors in a.
		if err := a.usageError(); err != nil {
			return err
		}
		// Fixes are settings of the spec, so the first scenario supplies the list.
		f.fixes = filter(f.scenarios[0].machine.Config.Settings, func(s machine.Setting) bool { return s.Fix })
		if f.fixes == nil {
			return fmt.Errorf("%s: the spec has no fixes", e.Name)
		}
		if sel.leavesBugsAlone(e) && len(sel.scenarios) == 0 {
			return f.runForBugs(e)
		}
		f.maxSize = len(f.fixes)
		return f.run()
	}
	return cmd
}

// run prints the minimal sets of fixes, and what each fix does by itself. It first searches each scenario without
// fixes, and with each single fix. A job is one such search.
func (f *fixesCmd) run() error {
	unfixed := mapSlice(f.scenarios, f.verdictJob)
	all := slices.Clone(unfixed)
	alone := map[string][]*job{} // by fix, a job for each scenario
	for _, fix := range f.fixes {
		targets, err := f.scenariosWith(fix.Name)
		if err != nil {
			return err
		}
		alone[fix.Name] = mapSlice(targets, f.verdictJob)
		all = append(all, alone[fix.Name]...)
	}
	f.start()
	for _, j := range all {
		if f.completeResult(j) == nil { // the search was not completed, and completeRun has logged why
			return f.giveUp()
		}
	}

	err := f.findMinimalSets() // even after an error, print what it has found
	f.printMinimalSets()
	f.printScope(unfixed)
	f.printEachFix(unfixed, alone)
	if err != nil {
		return err
	}
	if f.worst != asExpected { // findMinimalSets has given up: a search was incomplete, or there were too many sets
		return f.giveUp()
	}
	return nil
}

// giveUp ends the command without a full answer. It sets the exit code, and prints the reason as the last line.
func (f *fixesCmd) giveUp() error {
	reason := f.setExitCode()
	return f.printLastLine(reason)
}

// printEachFix prints what each fix changes by itself. unfixed has a search for each scenario without fixes, and alone
// has, by the name of a fix, the same searches with only that fix.
func (f *fixesCmd) printEachFix(unfixed []*job, alone map[string][]*job) {
	out := textWriter{f.stdout}
	out.heading("Each fix by itself")
	for _, fix := range f.fixes {
		const nameIndent, textIndent = 2, 6
		description := append([]string{fix.Doc}, effectLines(unfixed, alone[fix.Name])...)
		out.definition(nameIndent, textIndent, fixTitle(fix), description...)
	}
}

func fixTitle(fix machine.Setting) string {
	if fix.Part {
		return fix.Name + " (part of --fix on)"
	}
	return fix.Name
}

// scenariosWith returns the target of each scenario with the given fixes.
func (f *fixesCmd) scenariosWith(fixes ...string) ([]target, error) {
	var targets []target
	for _, scenario := range f.scenarios {
		t, err := scenario.withMoreFixes(fixes)
		if err != nil {
			return nil, err
		}
		targets = append(targets, t)
	}
	return targets, nil
}

// completeRun waits for a job, and returns its run if the search ran to its end or stopped at the first violation.
// Otherwise it logs the reason, records it for the exit code, and returns nil.
func (f *fixesCmd) completeResult(j *job) *result.Search {
	search := f.awaitOrSkip(j)
	reason := reasonOfEnding(search)
	ranToEnd := reason == asExpected // no crash, spec error or limit has ended it; it may have found violations
	if ranToEnd || errors.Is(search.Stopped, checker.ErrStoppedAtFirst) {
		return search
	}
	f.record(reason)
	f.logf("%s --fix %s: %s", j, cmp.Or(strings.Join(j.selection.Fix, ","), "off"), cmp.Or(search.Crash, search.Incomplete))
	return nil
}

// maxFixSets limits the number of sets of fixes that are tried.
const maxFixSets = 1 << 14

// findMinimalSets fills f.minimal with the minimal sets of fixes that repair everything. It tries the sets by
// increasing size, and skips only supersets of a minimal set. It cannot start from the full set and remove fixes,
// because a fix may itself break a property. It stops at the first search that is incomplete.
func (f *fixesCmd) findMinimalSets() error {
	sets := [][]string{nil} // the sets of the current size; at first only the empty set
	total := 0              // the number of sets of all sizes so far
	f.counterexamples = make([][]counterexample, len(f.scenarios))
	for len(sets) > 0 {
		if f.decidedSizes > f.maxSize {
			return nil
		}
		total += len(sets)
		if total > maxFixSets {
			f.record(incomplete)
			return nil
		}
		var larger [][]string
		for _, set := range sets {
			if f.containsMinimalSet(set) {
				continue
			}
			// If bounded is true, the answer holds only for the states within the spec's bound.
			repairs, bounded, err := f.repairsEverything(set)
			searchIncomplete := f.worst != asExpected
			if err != nil || searchIncomplete {
				return err
			}
			if repairs {
				f.minimal = append(f.minimal, fixSet{names: set, bounded: bounded})
			} else {
				larger = append(larger, f.extensions(set)...)
			}
		}
		sets = larger
		f.decidedSizes++
	}
	f.decidedSizes = len(f.fixes) + 1 // all larger sets contain a minimal one
	return nil
}

// extensions returns the sets of fixes that result from adding one fix to set. It adds only fixes that come after the
// last member in f.fixes, so that no set is generated twice in different orders.
func (f *fixesCmd) extensions(set []string) [][]string {
	next := 0
	if len(set) > 0 {
		next = 1 + slices.IndexFunc(f.fixes, func(s machine.Setting) bool { return s.Name == set[len(set)-1] })
	}
	return mapSlice(f.fixes[next:], func(s machine.Setting) []string { return append(slices.Clone(set), s.Name) })
}

func (f *fixesCmd) containsMinimalSet(set []string) bool {
	return slices.ContainsFunc(f.minimal, func(m fixSet) bool { return len(without(m.names, set)) == 0 })
}

// repairsEverything reports whether every property holds in every scenario with a set of fixes, and
// whether that is only known up to a bound.
func (f *fixesCmd) repairsEverything(fixes []string) (repairs, bounded bool, err error) {
	// First replay the counterexamples of other sets of fixes, which is much faster than a search.
	for i, scenario := range f.scenarios {
		if len(f.counterexamples[i]) == 0 {
			continue
		}
		t, err := scenario.withMoreFixes(fixes)
		if err != nil {
			return false, false, err
		}
		applies := false // also if Use fails; the search then reports that
		_ = t.machine.Use(f.ctx, func() {
			applies = slices.ContainsFunc(f.counterexamples[i], func(c counterexample) bool { return c.appliesTo(t) })
		})
		if applies {
			return false, false, nil
		}
	}
	for i, scenario := range f.scenarios {
		t, err := scenario.withMoreFixes(fixes)
		if err != nil {
			return false, false, err
		}
		if lacksProperty(t, scenario) {
			return false, false, nil
		}
		j := f.verdictJob(t)
		j.options.Behaviours = exceptWitnesses(t.machine) // build counterexamples, for later calls to replay
		j.options.StopAtFirst = true
		search := f.completeResult(j)
		if search == nil {
			return false, false, nil
		}
		f.counterexamples[i] = append(f.counterexamples[i], counterexamplesOf(search)...)
		if !search.Passed() {
			return false, false, nil
		}
		bounded = bounded || search.Cut > 0 // Cut counts the states beyond the bound
	}
	return true, bounded, nil
}

// lacksProperty reports whether a search with a fix lacks a property that the spec has without the fix. A fix
// that removes a property has not repaired it.
func lacksProperty(fixed, unfixed target) bool {
	requested := unfixed.machine.Requested(unfixed.propertyIndices())
	return slices.ContainsFunc(requested, func(i int) bool {
		p := &unfixed.machine.Properties[i]
		if p.Kind == machine.NoDeadlock && len(unfixed.properties) == 0 {
			return false // a fix can rename the deadlock check, but not remove it: mc adds one by default
		}
		return !slices.Contains(fixed.propertyIndices(), fixed.machine.Property(p.Name))
	})
}

// counterexamplesOf returns the violations of a run, in a form that can be replayed with other fixes.
func counterexamplesOf(search *result.Search) []counterexample {
	var all []counterexample
	for _, r := range search.Results {
		if r.Verdict == result.Violated && r.Trace != nil {
			all = append(all, counterexample{
				property: r.Property, initial: r.Behaviour.States[0], steps: r.Trace.Instances(), loop: r.Behaviour.Loop,
			})
		}
	}
	return all
}

// appliesTo reports whether the steps of c are a counterexample for t too. If in doubt it returns false,
// which only costs a search.
func (c *counterexample) appliesTo(t target) bool {
	m := t.machine
	property := m.Property(c.property)
	if !slices.Contains(t.propertyIndices(), property) { // a search would not check it
		return false
	}
	if len(m.Init) == 0 || len(c.initial) != m.StateBytes { // c.initial cannot be an initial state of m
		return false
	}
	b, stopped := m.Follow(c.initial, c.steps)
	if stopped != nil {
		return false
	}
	evaluator := m.NewEvaluator(nil)
	for _, state := range b.States[:b.Steps()] { // a search does not go beyond the bound
		if within, _ := evaluator.Within(state); !within {
			return false
		}
	}
	b.Loop = c.loop
	return m.Verify(b, machine.Goal{Property: property}) == nil
}

// printMinimalSets prints the minimal sets of fixes that repair everything.
func (f *fixesCmd) printMinimalSets() {
	out, title := textWriter{f.stdout}, specTitle(f.scenarios[0].entry)
	allSetsDecided := f.decidedSizes > len(f.fixes) // the sizes go from 0 to len(f.fixes)
	switch {
	case len(f.minimal) == 0 && allSetsDecided:
		out.text(0, title+": no set of fixes makes all checked properties hold")
	case len(f.minimal) == 0:
		out.text(0, title+": no set of fixes with which all checked properties hold was found so far")
	case len(f.minimal[0].names) == 0: // the empty set suffices
		out.text(0, title+": all checked properties hold without a fix")
		if f.minimal[0].bounded {
			out.text(2, "bounded: some states were cut")
		}
	default:
		out.text(0, title+": minimal sets of fixes with which all checked properties hold")
		out.blank()
		for _, set := range f.minimal {
			out.text(2, "✓ "+f.setText(set))
		}
		out.blank()
	}
}

// setText returns the names of a set of fixes. It adds a note if the set equals what --fix complete selects,
// and another if the searches that confirmed it were cut by the spec's bound.
func (f *fixesCmd) setText(set fixSet) string {
	t := f.scenarios[0] // the fixes belong to the spec, so any scenario will do
	// The values "on" and "complete" of --fix each stand for several fixes. Abbreviate the list with "on" if possible.
	names := explore.ShortestFixes(t.entry, t.selection, set.names, "on")
	text := strings.Join(names, " + ")
	complete, err := t.withFixes("complete")
	declaresComplete := len(t.entry.Bugs) > 0
	if err == nil && declaresComplete && slices.Equal(complete.enabledFixes(), set.names) {
		text += " (--fix complete)"
	}
	if set.bounded {
		text += " (bounded: some states were cut)"
	}
	return text
}

// printScope prints what limits the result: the sets of fixes that were not tried, the scenarios, and the bounds of
// their searches.
func (f *fixesCmd) printScope(jobs []*job) {
	const indent = 2
	out := textWriter{f.stdout}
	// The command tries the sets of fixes by size, from the empty set on. It may have stopped before the largest.
	smallestUndecided := f.decidedSizes
	if smallestUndecided <= len(f.fixes) {
		out.text(indent, "incomplete: not all sets of "+plain.Count(smallestUndecided, "fix")+" or more were tried")
	}
	names := mapSlice(jobs, func(j *job) string { return j.selection.Scenario })
	if names[0] != "" { // "" stands for no scenario
		out.text(indent, "scenarios: "+strings.Join(names, ", "))
	}
	out.text(indent, traces.Bounds(mapSlice(jobs, func(j *job) result.Search { return *j.result })...))
}

// effectLines describes how a fix changes the verdicts. Both lists have a finished job for each scenario.
func effectLines(unfixed, fixed []*job) []string {
	var properties, repaired, partlyRepaired, broken []string
	for _, j := range unfixed {
		properties = appendNew(properties, mapSlice(j.result.Results, func(r result.Result) string { return r.Property })...)
	}
	for _, property := range properties {
		e, name := effectOn(property, unfixed, fixed), property
		if e.bounded { // the spec's bound has cut off states, so a repair is proved only within it
			name += " (bounded)"
		}
		switch {
		case e.breaks:
			broken = append(broken, property)
		case e.repairs && e.leavesOpen:
			partlyRepaired = append(partlyRepaired, name)
		case e.repairs:
			repaired = append(repaired, name)
		}
	}
	var lines []string
	add := func(verb string, names []string) {
		if names != nil {
			lines = append(lines, verb+" "+strings.Join(names, ", "))
		}
	}
	add("✓ repairs", repaired)
	add("! repairs only in some scenarios", partlyRepaired)
	add("✗ violates", broken)
	if lines == nil {
		return []string{"changes no verdict by itself"}
	}
	return lines
}

// fixEffect is what a fix does to a property. Each field is true if it is so in some scenario.
type fixEffect struct{ repairs, leavesOpen, breaks, bounded bool }

// effectOn compares the verdicts on a property without and with a fix. The jobs unfixed[i] and fixed[i] have searched
// the same scenario.
func effectOn(property string, unfixed, fixed []*job) fixEffect {
	var e fixEffect
	for i := range fixed {
		before, after := unfixed[i].result.Result(property), fixed[i].result.Result(property)
		if before == nil || after == nil {
			continue
		}
		cutOff := after.Bound > 0 // the spec's bound has cut off states, so the verdict covers only the others
		e.bounded = e.bounded || cutOff
		switch {
		case before.Fails() && after.Holds():
			e.repairs = true
		case before.Fails():
			e.leavesOpen = true
		case after.Fails():
			e.breaks = true
		}
	}
	return e
}
