package traces

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"mc/model/machine"
)

// Summary writes the verdicts and statistics of searches of one spec, without traces.
// Searches that differ only in their scenarios share a table, if it fits.
func Summary(w io.Writer, runs []machine.Run, o TextOptions) error {
	p := newPrinter(o)
	p.summary(runs, o.Coverage)
	return p.writeTo(w)
}

func (p *printer) summary(runs []machine.Run, coverage bool) {
	for first := true; len(runs) > 0; first = false {
		if !first {
			p.blank()
		}
		n := p.sideBySide(runs)
		if n == 1 {
			p.report(&runs[0], coverage)
		} else {
			p.reports(runs[:n], coverage)
		}
		runs = runs[n:]
	}
}

// heading prints the title of a table, unless it is the title of the whole report.
func (p *printer) heading(text string) {
	if text != p.title {
		p.para(0, 2, span{strong, text})
		p.blank()
	}
}

// report prints the verdicts and statistics of one search.
func (p *printer) report(r *machine.Run, coverage bool) {
	p.heading(selection(r.Spec, r.Bug, r.Config))
	verdicts(p, r.Results)
	if len(r.Results) > 0 {
		p.blank()
	}
	p.para(2, 4, span{normal, statistics(r)})
	for _, s := range warnings(r) {
		p.para(2, 4, s)
	}
	if coverage {
		p.coverage(r)
	}
}

// verdictText returns a verdict with its qualifications.
func verdictText(r *machine.Result) string {
	switch {
	case r.Bound > 0:
		return fmt.Sprintf("%s (bounded: %s cut)", r.Verdict, Plural(r.Bound, "state"))
	case r.Vacuous:
		return string(r.Verdict) + " (vacuously)"
	}
	return string(r.Verdict)
}

// decided reports whether a behaviour proves the verdict.
func decided(r *machine.Result) bool {
	return r.Verdict == machine.Violated || r.Verdict == machine.Reached
}

// showsSteps reports whether the length of the trace is known. It is not known for a
// lasso if the search stopped before building it.
func showsSteps(r *machine.Result) bool {
	return decided(r) && (r.Trace != nil || r.Steps > 0 || !r.Kind.Temporal())
}

// minMeaning is the minimum width of the column for meanings. If there is less space,
// they get lines of their own.
const minMeaning = 32

// undecided reports whether a search has left a property open. Then nothing "holds", and all are listed.
func undecided(rs []machine.Result) bool {
	return slices.ContainsFunc(rs, func(r machine.Result) bool { return r.Verdict == machine.Incomplete })
}

// verdicts prints the table of properties.
func verdicts(p *printer, rs []machine.Result) {
	others := 0
	if !p.full && !undecided(rs) {
		rs, others = withoutFine(rs, func(i int) bool { return fine(&rs[i]) })
	}
	defer func() { p.others(others, len(rs)) }()
	names, words := 0, 0
	for i := range rs {
		names = max(names, columns(Plain(rs[i].Property)))
		words = max(words, columns(Plain(outcome(&rs[i]))))
	}
	third := 4 + names + 2 + words + 2
	for i := range rs {
		r := &rs[i]
		mark, s := verdictStyle(r.Verdict)
		meaning := cmp.Or(r.Gap, r.Meaning)
		row := []span{
			{s, mark}, {normal, " " + padRight(r.Property, names) + "  "},
			{s, outcome(r)},
		}
		switch {
		case meaning == "":
			p.para(2, 4, row...)
		case p.width-third < minMeaning:
			p.para(2, 4, row...)
			p.para(6, 6, span{faint, meaning})
		default:
			pad := strings.Repeat(" ", words+2-columns(Plain(outcome(r))))
			p.para(2, third, append(row, span{normal, pad}, span{faint, meaning})...)
		}
	}
}

// outcome returns the verdict and the length of its trace.
func outcome(r *machine.Result) string {
	s := verdictText(r)
	if showsSteps(r) {
		s += ", " + Plural(uint64(max(r.Steps, 0)), "step")
	}
	if r.Known() {
		s += ", a known gap"
	}
	return s
}

func verdictStyle(v machine.Verdict) (mark string, s style) {
	switch v {
	case machine.Holds, machine.Reached:
		return "✓", good
	case machine.Violated, machine.Unreachable:
		return "✗", bad
	}
	return "?", strong
}

// minSeconds is the minimum duration that is printed. Small searches should print the
// same text each time.
const minSeconds = 2

// cost returns the time and memory of a search.
func cost(r *machine.Run) string {
	if r.Distinct == 0 || r.Seconds <= 0 {
		return ""
	}
	text := fmt.Sprintf("%.2f s, %s generated states/s; at most %s of memory",
		r.Seconds, humanize.Comma(int64(float64(r.Generated)/r.Seconds)), humanize.Bytes(uint64(max(0, r.MemoryBytes))))
	if each := uint64(max(0, r.MemoryBytes)) / r.Distinct; each > 0 { // 0 if the states are on a disk
		text += fmt.Sprintf(", %s per state of %d bytes", Plural(each, "byte"), r.StateBytes)
	}
	if r.Edges > 0 {
		text += fmt.Sprintf("; %s, %.1f bytes each", Plural(r.Edges, "edge"), float64(r.EdgeBytes)/float64(r.Edges))
	}
	return text
}

func statistics(r *machine.Run) string {
	if r.Distinct == 0 && r.Walk == nil && r.Incomplete == "" && r.FaultTrace == nil && len(r.Results) > 0 {
		return "from the steps alone, without a search"
	}
	const noun = "distinct state"
	s := fmt.Sprintf("%s, %s generated, depth %d", Plural(r.Distinct, noun), humanize.Comma(int64(r.Generated)), r.Depth)
	if r.Walk != nil {
		s = fmt.Sprintf("%s (seed %d), the longest of %s", Plural(r.Walk.Walks, "random walk"), r.Walk.Seed,
			Plural(uint64(max(r.Depth-1, 0)), "step"))
	}
	if r.Seconds >= minSeconds {
		s += fmt.Sprintf(", %.0f s", r.Seconds)
	}
	switch {
	case r.Walk != nil && r.Incomplete == "":
		s += "; stopped early: all verdicts known"
	case r.Exhausted && r.Cut > 0:
		s += "; complete up to the bound"
	case r.Exhausted:
		s += "; complete"
	case r.Incomplete == "" && r.FaultTrace == nil:
		s += "; stopped early: all verdicts known"
	}
	return s
}

func warnings(r *machine.Run) (ws []span) {
	warn := func(s style, format string, a ...any) { ws = append(ws, span{s, fmt.Sprintf(format, a...)}) }
	if r.Seconds >= minSeconds && r.Walk == nil {
		warn(normal, "%s", cost(r))
	}
	if len(r.Results) == 0 {
		warn(strong, "no property was checked")
	}
	if r.FaultTrace != nil {
		warn(bad, "spec error: %s", r.FaultTrace.Fault)
	}
	for _, w := range []struct {
		style
		what, text string
	}{
		{bad, "internal error: ", r.Crash},
		{bad, "incomplete: ", r.Incomplete},
		{strong, "the log ends early: ", r.Unlogged},
		{bad, "traces are missing: ", r.Unshown},
		{normal, "growing by ", r.Growth},
	} {
		if w.text != "" {
			warn(w.style, "%s%s", w.what, w.text)
		}
	}
	if r.Walk != nil && r.Incomplete != "" {
		warn(strong, "random walks may miss violations")
	}
	switch {
	case r.Cut > 0 && r.Walk != nil:
		warn(normal, "bounded: walks reached the bound %s", Plural(r.Cut, "time"))
	case r.Cut > 0:
		warn(strong, "bounded: %s cut, and their successors not searched", Plural(r.Cut, "state"))
	}
	return append(ws, doubts(r)...)
}

// doubts returns what may make the results less useful than they look.
func doubts(r *machine.Run) (ws []span) {
	warn := func(s style, format string, a ...any) { ws = append(ws, span{s, fmt.Sprintf(format, a...)}) }
	if len(r.Symmetry) > 0 {
		warn(normal, "states that are equal up to the names of members of %s were searched once", strings.Join(r.Symmetry, ", "))
	}
	for _, l := range r.LeftOut {
		if l.Property != "" {
			warn(strong, "%s is not judged: %s", l.Property, l.Reason)
		} else {
			warn(strong, "symmetry of %s is not used: %s", l.Set, l.Reason)
		}
	}
	for _, res := range r.Results {
		if res.Vacuous {
			warn(strong, "%s says nothing: its condition is never true", res.Property)
		}
		if res.NeedsNoFairness {
			warn(normal, "%s holds even without fairness", res.Property)
		}
	}
	names := strings.Join(r.NeverTaken, ", ")
	switch {
	case names == "":
	case r.Walk != nil:
		warn(normal, "not taken in these walks: %s", names)
	case !r.Exhausted:
		warn(normal, "not taken so far: %s", names)
	default:
		warn(strong, "never taken: %s", names)
	}
	return ws
}
