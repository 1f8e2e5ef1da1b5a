package cli

import (
	"slices"

	"mc/internal/result"
	"mc/traces"
)

// This file has the part of mc check that assesses a bug report. In each function, jobs are all searches
// of one spec, and runs are their results.

// assess adds the verdicts on the outcomes of the spec's bug report to the document. It does nothing if
// the spec lists no outcomes, or if only some properties were checked.
func (c *checkCmd) assess(jobs []*job, runs []result.Run) {
	a := traces.Assess(jobs[0].entry.Outcomes, runs, jobs[0].selection.Fixes())
	if len(a.Outcomes) == 0 || len(c.sel.properties) > 0 {
		return
	}
	for _, p := range a.Problems() {
		p.Command = c.commandToShow(p, runs)
	}
	if !a.Fixed {
		a.WithFix = c.assessWithFix(jobs, runs)
	} else if len(a.Problems()) > 0 && !a.Undecided {
		a.Needed = c.neededFixes(jobs)
	}
	c.doc.Assessments = append(c.doc.Assessments, a)
}

// commandToShow returns a command that prints the counterexample of a problem. It keeps the selection of
// this command, and adds the scenario only if the property fails in an earlier one too.
func (c *checkCmd) commandToShow(p *traces.Problem, runs []result.Run) string {
	sel := c.sel
	sel.properties = []string{p.Property}
	firstFailing := slices.IndexFunc(runs, func(run result.Run) bool {
		r := run.Result(p.Property)
		return r != nil && r.Fails()
	})
	if &runs[firstFailing] != p.Run || len(sel.scenarios) > 0 {
		sel.scenarios = []string{p.Scenario}
	}
	return program + " check " + p.Run.Spec + sel.flagsText() + c.searchFlagsText()
}

// assessWithFix returns the assessment of the opposite searches, which have the fix. It returns nil if one
// of them was not made or has decided nothing.
func (c *checkCmd) assessWithFix(jobs []*job, runs []result.Run) *traces.Assessment {
	var fixedRuns []result.Run
	for i, j := range jobs {
		if !slices.ContainsFunc(runs[i].Results, func(r result.Result) bool { return r.Compared != nil }) {
			return nil
		}
		fixed := c.opposite[j].run
		fixed.Compare(&runs[i])
		fixedRuns = append(fixedRuns, *fixed)
	}
	return traces.Assess(jobs[0].entry.Outcomes, fixedRuns, true)
}

// neededFixes returns further fixes with which every property was checked to hold, or nil. They are those
// of --fix complete, without the ones that only other scenarios need.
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
	for _, fix := range slices.Backward(slices.Clone(fixes)) {
		if fewer := without(fixes, []string{fix}); fewer != nil && c.allHoldWith(jobs, fewer) {
			fixes, checked = fewer, true
		}
	}
	if !checked && !c.allHoldWith(jobs, fixes) {
		return nil
	}
	return fixes
}

// allHoldWith reports whether small searches prove that every property of the jobs holds with further fixes.
func (c *checkCmd) allHoldWith(jobs []*job, further []string) bool {
	for _, j := range jobs {
		with := c.comparisonJob(j.target, slices.Concat(j.selection.Fix, further)...)
		if with == nil {
			return false
		}
		with.options.StopAtFirst = true
		if run := with.await(c.ctx); run == nil || !allHold(run) {
			return false
		}
	}
	return true
}

// allHold reports whether a run has passed without any known gap.
func allHold(run *result.Run) bool { return run.Passed() && !run.Has(result.KnownGap) }
