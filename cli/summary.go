package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/describe/plain"
	"mc/model/result"
)

// printSummary sets the exit code of mc check, and prints what to do next and the last line.
func (c *checkCmd) printSummary() error {
	for _, res := range c.doc.Searches {
		c.record(reasonOfSearch(&res))
	}
	for _, l := range c.doc.Bugs {
		c.record(reasonOfBugs(l))
	}
	text := c.setExitCode()
	c.doc.Exit = c.exitCode
	// A success must not hide vacuous verdicts. If there are any, print their count instead.
	if counts := statusCounts(c.doc.Searches); c.exitCode == 0 && counts != "" {
		text = counts
	}
	switch searches := english.Plural(len(c.searches), "search", "searches") + ": " + text; {
	case len(c.doc.Bugs) == 0:
		text = searches
	case len(c.searches) > 0:
		text = c.doc.BugCounts() + "; " + searches
	case c.exitCode == 0 || c.worst < specError && c.worst > incomplete && c.someBugFails(): // the counts explain it
		text = c.doc.BugCounts()
	default:
		text = c.doc.BugCounts() + "; " + text
	}

	if len(c.doc.Bugs) > 0 {
		c.printBugHints()
	} else if c.report.BriefWidth > 0 {
		c.printNextCommands()
	}
	// If --out writes to standard output, the text report is discarded. Then log its last line.
	if slices.ContainsFunc(c.outputs, func(o output) bool { return o.stdout != nil }) {
		c.logf("%s (exit code %d)", text, c.exitCode)
	}
	return c.printLastLine(text)
}

func (c *checkCmd) someBugFails() bool {
	return slices.ContainsFunc(c.doc.Bugs, func(l *result.BugList) bool {
		return slices.ContainsFunc(l.Bugs, func(b result.Bug) bool { return b.Fails() })
	})
}

// statusCounts returns how many verdicts are as expected and vacuous, or "" if none is vacuous.
func statusCounts(searches []result.Search) string {
	counts := map[result.Status]int{}
	for _, res := range searches {
		for _, r := range res.Results {
			counts[r.Status()]++
		}
	}
	if counts[result.Vacuous] == 0 {
		return ""
	}
	passed := plain.Count(counts[result.Passed], "verdict")
	return fmt.Sprintf("%s as expected, %d vacuous", passed, counts[result.Vacuous])
}

// printNextCommands prints the commands that show more than the brief results do.
func (c *checkCmd) printNextCommands() {
	fmt.Fprintln(c.stdout)
	failed := slices.IndexFunc(c.doc.Searches, func(res result.Search) bool { return res.Has(result.Failed) })
	if failed < 0 {
		return
	}
	flags := c.sel.flagsText()
	fmt.Fprintf(c.stdout, "To see a counterexample: %s check %s%s\n", program, c.doc.Searches[failed].Spec, flags)
	if len(c.outFlags) == 0 {
		fmt.Fprintf(c.stdout, "To get the graphs: %s%s -o graphs/\n", c.checkSpecs(), flags)
	}
}

// checkSpecs returns the command that checks the same specs, without flags.
func (c *checkCmd) checkSpecs() string {
	return strings.Join(append([]string{program, "check"}, c.sel.specs...), " ")
}
