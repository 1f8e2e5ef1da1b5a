package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/describe/plain"
	"mc/model/result"
	"mc/traces"
)

// printSummary sets the exit code of mc check, and prints what to do next and the last line.
func (c *checkCmd) printSummary() error {
	for _, run := range c.doc.Runs {
		c.record(reasonOfRun(&run)) // the worst reason determines the exit code
	}
	worstResult := c.setExitCode() // the description of the exit code
	c.doc.Exit = c.exitCode
	// A success must not hide vacuous verdicts or known gaps. If there are any, print their counts instead.
	text, counts := worstResult, statusCounts(c.doc.Runs)
	if c.exitCode == 0 && counts != "" {
		text = counts
	}
	text = english.Plural(len(c.jobs), "search", "searches") + ": " + text

	if c.report.BriefWidth > 0 { // the results were brief, so show how to get the details
		c.printNextCommands()
	}
	c.printNeededFixes()
	// If --out writes to standard output, the text report is discarded. Then log its last line.
	if slices.ContainsFunc(c.outputs, func(o output) bool { return o.stdout != nil }) {
		c.logf("%s (exit code %d)", text, c.exitCode)
	}
	return c.printLastLine(text)
}

// statusCounts returns how many verdicts are as expected, vacuous and known gaps. It returns "" if
// none is vacuous or a known gap.
func statusCounts(runs []result.Run) string {
	counts := map[result.Status]int{}
	for _, run := range runs {
		for _, r := range run.Results {
			counts[r.Status()]++
		}
	}
	var exceptions string
	if n := counts[result.Vacuous]; n > 0 {
		exceptions += fmt.Sprintf(", %d vacuous", n)
	}
	if n := counts[result.KnownGap]; n > 0 {
		exceptions += ", " + plain.Count(n, "known gap")
	}
	if exceptions == "" {
		return ""
	}
	return plain.Count(counts[result.Passed], "verdict") + " as expected" + exceptions
}

// printNextCommands prints the commands that show more than the brief results do.
func (c *checkCmd) printNextCommands() {
	flags := c.sel.flagsText()
	if c.strict {
		flags += " --strict"
	}
	fmt.Fprintln(c.stdout)
	if spec, ok := c.firstSpecWith(result.Failed); ok {
		fmt.Fprintf(c.stdout, "To see a counterexample: %s check %s%s\n", program, spec, flags)
		checkAll := strings.Join(append([]string{program, "check"}, c.sel.specs...), " ")
		if len(c.outFlags) == 0 {
			fmt.Fprintf(c.stdout, "To get the graphs: %s%s -o graphs/\n", checkAll, flags)
		}
		modelsReportedBug := len(c.doc.Assessments) > 0 // only a spec of a reported bug gets an assessment
		if flags == "" && modelsReportedBug {           // with flags, the user may have chosen fixes already
			fmt.Fprintf(c.stdout, "To see what the fixes change: %s --fix on\n", checkAll)
		}
	} else if spec, ok := c.firstSpecWith(result.KnownGap); ok { // a violation that the fix is known to leave
		fmt.Fprintf(c.stdout, "To see why these remain: %s check %s%s\n", program, spec, flags)
	}
}

// firstSpecWith returns the first spec that has a result with the status.
func (c *checkCmd) firstSpecWith(status result.Status) (name string, ok bool) {
	for _, run := range c.doc.Runs {
		if run.Has(status) {
			return run.Spec, true
		}
	}
	return "", false
}

// printNeededFixes prints a line for each spec whose properties all hold with more fixes than the user has chosen. The
// line has the flag --fix with the chosen fixes and the missing ones.
func (c *checkCmd) printNeededFixes() {
	assessments := filter(c.doc.Assessments, func(a *traces.Assessment) bool { return a.Needed != nil })
	if assessments == nil {
		return
	}
	nameWidth := plain.MaxWidth(mapSlice(assessments, func(a *traces.Assessment) string { return a.Spec }))
	fmt.Fprintln(c.stdout, "With more fixes every property holds; --fix complete includes them:")
	const indent, gap = 2, 2
	for _, a := range assessments {
		fixes := slices.Concat(c.sel.fixes, a.Needed)
		textWriter{c.stdout}.definition(indent, indent+nameWidth+gap, a.Spec, "--fix "+strings.Join(fixes, ","))
	}
}
