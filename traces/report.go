package traces

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"mc/model/machine"
)

// Report writes the results of one spec: the selected behaviours, what the fix changes, and the
// verdicts. After a search, causality.AddTraces must have added the traces.
func Report(w io.Writer, runs []machine.Run, c *Choice) error {
	p := newPrinter(c.Text)
	if c.Brief > 0 && !slices.ContainsFunc(runs, func(r machine.Run) bool { return r.FaultTrace != nil || r.Crash != "" }) {
		p.brief(runs, c.Brief)
		return write(w, p.buf.String())
	}
	p.heading(runs)
	p.title = titleOf(runs)
	shown, others := c.Of(runs)
	for i := range shown {
		p.behaviour(&shown[i])
		p.blank()
	}
	if lines := fixLines(runs, len(shown) > 0); lines != nil {
		for _, l := range lines {
			p.para(2, 4, l.mark, span{normal, " " + l.text})
		}
		p.blank()
	}
	p.summary(runs, len(shown) == 0)
	if others > 0 {
		text := strings.TrimSpace(Plural(uint64(others), "other counterexample") + " " + c.More)
		shortest := slices.MinFunc(behaviours(runs, c.Properties), func(a, b Behaviour) int { return len(a.Steps) - len(b.Steps) })
		if len(shortest.Steps) < len(shown[0].Steps) {
			text += "; the shortest has " + Plural(uint64(len(shortest.Steps)-1), "step")
		}
		p.para(2, 4, span{normal, text})
	}
	p.blank()
	return write(w, p.buf.String())
}

// titleOf returns the spec and what the configurations of its runs have in common.
func titleOf(runs []machine.Run) string {
	same := runs[0].Config
	for _, r := range runs {
		if r.Config.Scenario != same.Scenario {
			same.Scenario = ""
		}
		same.Settings = slices.DeleteFunc(slices.Clone(same.Settings), func(s machine.Setting) bool { return !slices.Contains(r.Config.Settings, s) })
	}
	return selection(runs[0].Spec, runs[0].Bug, same)
}

// heading prints the title of some runs, unless it is that of the whole report.
func (p *printer) heading(runs []machine.Run) {
	if title := titleOf(runs); title != p.title {
		p.para(0, 2, span{strong, title})
		p.blank()
	}
}

// brief prints one line for a spec. Names is the width of its name. It needs no traces.
func (p *printer) brief(runs []machine.Run, names int) {
	verdict, text := overall(runs)
	mark, s := verdictStyle(verdict)
	bug := strings.TrimLeft(runs[0].Bug+"  ", " ")
	p.para(0, names+4+columns(bug), span{s, mark + " "}, span{strong, padRight(runs[0].Spec, names+2)}, span{faint, bug}, span{normal, text})
}

// overall describes the first failure of a spec, or else how many properties hold.
func overall(runs []machine.Run) (machine.Verdict, string) {
	gaps, open, bounded := map[string]bool{}, "", ""
	for _, run := range runs {
		open = cmp.Or(open, run.Incomplete)
		for _, r := range run.Results {
			switch status := statusOf(&r); {
			case status == failed:
				return r.Verdict, cmp.Or(r.Meaning, r.Property+" is "+string(r.Verdict))
			case status == broken:
				open = cmp.Or(open, r.Property+" is not judged")
			case status == skipped:
				gaps[r.Property] = true
			case r.Bound > 0:
				bounded = " (bounded)"
			}
		}
	}
	if open != "" {
		return machine.Incomplete, "incomplete: " + open
	}
	if len(gaps) > 0 {
		return machine.Holds, "the bug is gone" + bounded + "; " + counted(len(gaps), "other problem", "remain")
	}
	return machine.Holds, counted(len(properties(runs)), "property", "hold") + bounded
}

// counted returns "1 other holds" or "2 others hold".
func counted(n int, noun, verb string) string {
	if n == 1 {
		verb += "s"
	}
	return Plural(uint64(n), noun) + " " + verb
}

// summary prints the verdicts and statistics. Runs share a table as far as it fits, unless details
// are wanted. Notes adds the meanings of the properties to tables.
func (p *printer) summary(runs []machine.Run, notes bool) {
	for len(runs) > 0 {
		n := 1
		for !p.Full && !p.Coverage && n < len(runs) && alike(&runs[0], &runs[n]) && tableOf(runs[:n+1]).width() <= p.Width {
			n++
		}
		p.heading(runs[:n])
		if n == 1 {
			p.oneRun(&runs[0])
		} else {
			p.severalRuns(runs[:n], notes)
		}
		if runs = runs[n:]; len(runs) > 0 {
			p.blank()
		}
	}
}

// alike reports whether two searches differ only in their scenarios.
func alike(a, b *machine.Run) bool {
	return a.Config.Scenario != b.Config.Scenario && slices.Equal(a.Config.Fixes(), b.Config.Fixes()) && (a.Walk == nil) == (b.Walk == nil)
}

// minMeaning is the minimum width of the column for meanings. If there is less space,
// they get lines of their own.
const minMeaning = 32

// oneRun prints a list of verdicts and the statistics.
func (p *printer) oneRun(r *machine.Run) {
	t := tableOf([]machine.Run{*r})
	if !p.Full {
		t.omitFine()
	}
	names, verdicts := t.widths()[0], 0
	for _, row := range t.rows {
		verdicts = max(verdicts, columns(outcome(row.results[0])))
	}
	third := 4 + names + 2 + verdicts + 2
	for _, row := range t.rows {
		mark, s := verdictStyle(row.results[0].Verdict)
		verdict := outcome(row.results[0])
		line := []span{{s, mark}, {normal, " " + padRight(row.name, names+2)}, {s, verdict}}
		switch {
		case row.note == "":
			p.para(2, 4, line...)
		case p.Width-third < minMeaning:
			p.para(2, 4, line...)
			p.para(6, 6, span{faint, row.note})
		default:
			p.para(2, third, append(line, span{faint, strings.Repeat(" ", verdicts+2-columns(verdict)) + row.note})...)
		}
	}
	p.omitted(t)
	if len(r.Results) > 0 {
		p.blank()
	}
	p.para(2, 4, span{normal, statistics(r)})
	for _, s := range warnings(r) {
		p.para(2, 4, s)
	}
	if p.Coverage {
		p.coverage(r)
	}
}

// severalRuns prints a table of verdicts, the size of all searches, and their warnings.
func (p *printer) severalRuns(runs []machine.Run, notes bool) {
	t := tableOf(runs)
	t.omitFine()
	p.grid(t, notes)
	p.omitted(t)
	var distinct uint64
	for i := range runs {
		distinct += runs[i].Distinct
	}
	foot := t.legend()
	if runs[0].Walk == nil { // walks do not count states
		foot = append(foot, Plural(distinct, "state"))
	}
	p.para(2, 4, span{faint, strings.Join(foot, "; ")})
	for i := range runs {
		for _, s := range warnings(&runs[i]) {
			p.para(2, 4, span{strong, t.heads[i] + ": "}, s)
		}
	}
}

// omitted prints the number of properties that a table omits.
func (p *printer) omitted(t table) {
	text := counted(t.omitted, "other", "hold")
	if len(t.rows) == 0 {
		text = "all " + counted(t.omitted, "property", "hold")
	}
	if t.omitted > 0 {
		p.para(2, 4, span{good, "✓"}, span{normal, " " + text})
	}
}
