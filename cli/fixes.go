package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mc/checker"
	"mc/internal/explore"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/traces"
)

func fixesCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fixes [SPEC]",
		Short: "find the sets of fixes that repair everything",
		Long: `Fixes searches a spec with combinations of its fixes, including those that --fix
on leaves out. It prints the minimal sets with which every property holds: no
fix can be left out of them. Then it describes each fix: what it changes in the
code, and which properties it repairs by itself.`,
		Example: `  {mc} fixes {spec}`,
	}
	var sel selection
	sel.flags(a, cmd.Flags(), "spec", "scenario", "set", "property")
	s := newSearcher(a, cmd.Flags())
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		sel.addSpecs(a, args)
		if a.entry(sel.specs) == nil && len(sel.specs) == 0 {
			a.errorf("want one spec name; see %s show", program)
		}
		targets, _ := sel.targets(a)
		if err := a.usageError(); err != nil {
			return err
		}
		return compareFixes(s, targets)
	}
	return cmd
}

// fixSearch is one run of mc fixes.
type fixSearch struct {
	*searcher
	scenarios []target          // without fixes
	fixes     []machine.Setting // in the order of the spec
	minimal   [][]string        // the minimal sets that repair everything, smallest first
	bounded   map[string]bool   // by set of fixes, joined by commas: Within has cut off some states
	tried     int               // all sets of up to this many fixes were decided
	// refutations are counterexamples for sets of fixes. Most other sets allow them too, and need no search.
	refutations []refutation
}

// refutation is a counterexample in one of the scenarios.
type refutation struct {
	scenario int
	property string
	initial  []byte
	steps    []machine.Instance
	loop     int
}

// maxFixSets limits the number of sets of fixes that are tried.
const maxFixSets = 1 << 14

// compareFixes prints the minimal sets of fixes, and what each fix does alone.
func compareFixes(s *searcher, scenarios []target) error {
	f := &fixSearch{searcher: s, scenarios: scenarios, bounded: map[string]bool{}}
	f.fixes = slices.DeleteFunc(slices.Clone(scenarios[0].machine.Config.Settings), func(x machine.Setting) bool { return !x.Fix })
	if len(f.fixes) == 0 {
		return fmt.Errorf("%s: the spec has no fixes", scenarios[0].entry.Name)
	}
	alone := make([][]*job, 1+len(f.fixes)) // first without a fix
	for i, fix := range append([]machine.Setting{{Name: "off"}}, f.fixes...) {
		for _, t := range scenarios {
			with, err := t.withFix(fix.Name)
			if err != nil {
				return err
			}
			alone[i] = append(alone[i], s.verdictsOnly(with))
		}
	}
	s.start(slices.Concat(alone...))
	for _, j := range slices.Concat(alone...) {
		if f.search(j) == nil {
			return s.conclude(s.finish())
		}
	}
	err := f.findMinimal()
	f.printMinimal()
	page{s.out}.heading("Each fix by itself")
	for i, fix := range f.fixes {
		name := fix.Name
		if fix.Part {
			name += " (part of --fix on)"
		}
		page{s.out}.item(2, 6, name, append([]string{fix.Doc}, effects(alone[0], alone[i+1])...)...)
	}
	if err == nil && s.outcome != asExpected {
		return s.conclude(s.finish())
	}
	return err
}

// search returns the run of a job. If that has not ended normally, it reports why and returns nil.
func (f *fixSearch) search(j *job) *result.Run {
	run := f.result(j)
	if run == nil {
		run = j.unsearched(context.Cause(f.ctx))
	}
	if endOf(run) == asExpected || errors.Is(run.Stopped, checker.ErrStoppedAtFirst) {
		return run
	}
	f.found(endOf(run))
	f.note("%s --fix %s: %s", j, strings.Join(j.sel.Fix, ","), cmp.Or(run.Crash, run.Incomplete))
	return nil
}

// findMinimal tries the sets of fixes by increasing size, except for those that contain a minimal one. A
// fix may break a property, so that a set can fail although a subset of it does not: nothing else can be
// skipped. It ends at the first search that is incomplete.
func (f *fixSearch) findMinimal() error {
	sets, count := [][]int{{}}, 0 // indices of f.fixes, ascending
	for f.tried = -1; len(sets) > 0; f.tried++ {
		count += len(sets)
		if count > maxFixSets {
			f.found(incomplete)
			return nil
		}
		var larger [][]int
		for _, set := range sets {
			names := each(set, func(i int) string { return f.fixes[i].Name })
			if slices.ContainsFunc(f.minimal, func(m []string) bool { return containsAll(names, m) }) {
				continue
			}
			repairs, err := f.repairs(names)
			if err != nil || f.outcome != asExpected {
				return err
			}
			if repairs {
				f.minimal = append(f.minimal, names)
				continue
			}
			for next := slices.Max(append([]int{-1}, set...)) + 1; next < len(f.fixes); next++ {
				larger = append(larger, append(slices.Clip(set), next))
			}
		}
		sets = larger
	}
	f.tried = len(f.fixes)
	return nil
}

func containsAll(list, elements []string) bool {
	return !slices.ContainsFunc(elements, func(e string) bool { return !slices.Contains(list, e) })
}

// repairs reports whether every property holds in every scenario with a set of fixes.
func (f *fixSearch) repairs(fixes []string) (bool, error) {
	targets := make([]target, len(f.scenarios))
	for i, t := range f.scenarios {
		var err error
		if targets[i], err = t.withFix(fixes...); err != nil {
			return false, err
		}
		if slices.ContainsFunc(f.refutations, func(r refutation) bool { return r.scenario == i && r.refutes(targets[i].machine) }) {
			return false, nil
		}
	}
	for i, t := range targets {
		j := f.verdictsOnly(t)
		j.options.Behaviours, j.options.StopAtFirst = exceptWitnesses(t.machine), true
		run := f.search(j)
		if run == nil {
			return false, nil
		}
		f.remember(i, run)
		removed := slices.ContainsFunc(result.NewRun(f.scenarios[i].machine, f.scenarios[i].indices()).Results, func(r result.Result) bool {
			return run.Result(r.Property) == nil && r.Kind != machine.NoDeadlock
		})
		if !run.Passed() || run.Has(result.KnownGap) || removed {
			return false, nil
		}
		if run.Cut > 0 {
			f.bounded[strings.Join(fixes, ",")] = true
		}
	}
	return true, nil
}

// remember keeps the counterexamples of a search in a scenario.
func (f *fixSearch) remember(scenario int, run *result.Run) {
	for _, res := range run.Results {
		if res.Verdict == result.Violated && res.Trace != nil {
			steps := each(res.Trace.Steps[1:], func(s result.TraceStep) machine.Instance { return s.Instance })
			f.refutations = append(f.refutations, refutation{scenario, res.Property, res.Behaviour.States[0], steps, res.Behaviour.Loop})
		}
	}
}

// refutes reports whether the steps of r are a counterexample on m too.
func (r *refutation) refutes(m *machine.Machine) bool {
	property := m.Property(r.property)
	if property < 0 || m.Properties[property].Question || len(m.Init) == 0 || len(r.initial) != m.StateBytes {
		return false
	}
	b, misfit := m.Follow(r.initial, r.steps)
	if misfit != nil {
		return false
	}
	judge := m.NewEvaluator(nil)
	for _, state := range b.States[:b.Steps()] { // a search does not go beyond the bound
		if within, _ := judge.Within(state); !within {
			return false
		}
	}
	b.Loop = r.loop
	return m.Verify(b, machine.Goal{Property: property}) == nil
}

// printMinimal prints the minimal sets, each as a value of --fix, and where they were checked.
func (f *fixSearch) printMinimal() {
	p, e := page{f.out}, f.scenarios[0].entry
	switch {
	case len(f.minimal) > 0 && f.minimal[0] == nil:
		p.text(0, titleOf(e)+": every property holds without a fix")
		if f.bounded[""] {
			p.text(2, "bounded: some states were cut")
		}
		f.minimal = nil
	case len(f.minimal) > 0:
		p.text(0, titleOf(e)+": minimal sets of fixes that repair everything")
		fmt.Fprintln(f.out)
	case f.tried == len(f.fixes):
		p.text(0, titleOf(e)+": no set of fixes repairs everything")
	default:
		p.text(0, titleOf(e)+": no set of fixes that repairs everything was found so far")
	}
	for _, set := range f.minimal {
		t, _ := f.scenarios[0].withFix(set...) // it was searched
		text := strings.Join(explore.ShortestFixes(e, t.sel, set, "on"), ", ")
		if complete, err := t.withFix("complete"); err == nil && e.Complete != nil && slices.Equal(complete.machine.Config.Fixes(), set) {
			text += " (--fix complete)"
		}
		if f.bounded[strings.Join(set, ",")] {
			text += " (bounded: some states were cut)"
		}
		p.text(2, "✓ "+text)
	}
	if len(f.minimal) > 0 {
		fmt.Fprintln(f.out)
	}
	if f.tried < len(f.fixes) {
		p.text(2, fmt.Sprintf("incomplete: not all sets of %s or more were tried", plural(f.tried+1, "fix")))
	}
	if names := each(f.scenarios, func(t target) string { return t.sel.Scenario }); names[0] != "" {
		p.text(2, "scenarios: "+strings.Join(names, ", "))
	}
	p.text(2, traces.Bounds(each(f.scenarios, func(t target) machine.Configuration { return t.machine.Config })...))
}

// effects describes how a fix changes the verdicts. The jobs are those of all scenarios.
func effects(without, with []*job) (lines []string) {
	const repairs, partly, breaks = "✓ repairs ", "! repairs only in some scenarios ", "✗ violates "
	changed, listed := map[string][]string{}, []string(nil)
	for _, j := range without {
		listed = appendNew(listed, each(j.run.Results, func(r result.Result) string { return r.Property })...)
	}
	for _, property := range listed {
		repaired, open, broken, name := false, false, false, property
		for i := range with {
			was, is := without[i].run.Result(property), with[i].run.Result(property)
			if was == nil || is == nil {
				continue
			}
			if is.Bound > 0 {
				name = property + " (bounded)"
			}
			repaired = repaired || was.Fails() && is.Holds()
			broken = broken || !was.Fails() && is.Fails()
			open = open || was.Fails() && !is.Holds()
		}
		switch {
		case broken:
			changed[breaks] = append(changed[breaks], property)
		case repaired && open:
			changed[partly] = append(changed[partly], name)
		case repaired:
			changed[repairs] = append(changed[repairs], name)
		}
	}
	for _, effect := range []string{repairs, partly, breaks} {
		if names := changed[effect]; names != nil {
			lines = append(lines, effect+strings.Join(names, ", "))
		}
	}
	if lines == nil {
		return []string{"changes no verdict by itself"}
	}
	return lines
}
