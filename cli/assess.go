package cli

import (
	"slices"

	"mc/model/result"
	"mc/traces"
)

// This file has the part of mc check that assesses a bug report. In each function, jobs are all searches
// of one spec, and runs are their results.

// assess adds an assessment to the document: which outcomes (the failures that the spec's bug report describes) can
// happen. It does nothing if the spec lists no outcomes, or if only some properties were checked.
func (c *checkCmd) assess(jobs []*job, runs []result.Run) {
	first := jobs[0] // all jobs have the same spec and the same --fix
	fixIsOn := first.selection.Fixes()
	a := traces.Assess(first.entry.Outcomes, runs, fixIsOn)
	if len(a.Outcomes) == 0 || len(c.sel.properties) > 0 {
		return
	}
	for _, p := range a.Problems() {
		p.Command = c.commandToShow(p, runs)
	}
	complete := !a.Undecided // otherwise there may be more problems than those that were found
	switch {
	case !fixIsOn:
		a.WithFix = c.assessWithFix(jobs, runs) // what the fix would change
	case len(a.Problems()) > 0 && complete:
		a.Needed = c.neededFixes(jobs) // further fixes that solve the remaining problems
	}
	c.doc.Assessments = append(c.doc.Assessments, a)
}

// commandToShow returns a command that prints the counterexample of a problem. It has the flags of this command, but
// selects only the problem's property.
func (c *checkCmd) commandToShow(p *traces.Problem, runs []result.Run) string {
	sel := c.sel
	sel.properties = []string{p.Property}
	firstFailing := slices.IndexFunc(runs, func(run result.Run) bool {
		r := run.Result(p.Property)
		return r != nil && r.Fails()
	})
	// The command would show the first scenario in which the property fails. Name the problem's scenario if that is
	// another one. If the user has named scenarios, narrow them down to it.
	failsEarlier := &runs[firstFailing] != p.Run
	if failsEarlier || len(sel.scenarios) > 0 {
		sel.scenarios = []string{p.Scenario}
	}
	return program + " check " + p.Run.Spec + sel.flagsText() + c.searchFlagsText()
}

// assessWithFix returns the assessment (which harms of the bug remain) for the jobs with the fix switched on. The jobs
// have searched without it, and runs has their results. It returns nil unless the opposite of each job, the same search
// with the fix, has run and decided some property.
func (c *checkCmd) assessWithFix(jobs []*job, runs []result.Run) *traces.Assessment {
	// awaitResults has stored each verdict of the opposite search in Compared.
	decidedWithFix := func(r result.Result) bool { return r.Compared != nil }
	var fixedRuns []result.Run
	for i, j := range jobs {
		if !slices.ContainsFunc(runs[i].Results, decidedWithFix) {
			return nil
		}
		fixed := c.opposite[j].run
		fixed.Compare(&runs[i]) // adds the verdicts without the fix, so that Assess can see what the fix repairs
		fixedRuns = append(fixedRuns, *fixed)
	}
	const withFix = true
	return traces.Assess(jobs[0].entry.Outcomes, fixedRuns, withFix)
}

// neededFixes returns fixes that make every property of the jobs hold if they are added to the jobs' own fixes, or nil
// if it finds none. It starts with the fixes of --fix complete, and drops those that these jobs do not need.
func (c *checkCmd) neededFixes(jobs []*job) []string {
	var fixes []string
	for _, j := range jobs {
		complete, err := j.withFixes("complete")
		if err != nil {
			return nil
		}
		fixes = appendNew(fixes, without(complete.enabledFixes(), j.enabledFixes())...)
	}
	checked := false // whether everything is known to hold with fixes
	// Try to drop each fix, the last one first. One must remain, since the jobs have failed without further fixes.
	for _, fix := range slices.Backward(slices.Clone(fixes)) {
		fewer := without(fixes, []string{fix})
		if len(fewer) > 0 && c.allHoldWith(jobs, fewer) {
			fixes, checked = fewer, true
		}
	}
	if !checked && !c.allHoldWith(jobs, fixes) {
		return nil
	}
	return fixes
}

// allHoldWith reports whether every property of the jobs holds if further fixes are added to theirs. It repeats each
// search with a small limit on the states, so false can also mean that this is unknown.
func (c *checkCmd) allHoldWith(jobs []*job, further []string) bool {
	for _, j := range jobs {
		with := c.comparisonJob(j.target, slices.Concat(j.selection.Fix, further)...)
		if with == nil { // the fixes do not exist, or are all on already
			return false
		}
		with.options.StopAtFirst = true // one violation answers the question
		run := with.await(c.ctx)
		if run == nil || !allHold(run) {
			return false
		}
	}
	return true
}

// allHold reports whether a run has passed without any known gap.
func allHold(run *result.Run) bool { return run.Passed() && !run.Has(result.KnownGap) }
