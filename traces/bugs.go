package traces

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/describe/plain"
	"mc/model/result"
)

// This file prints the verdicts on known bugs in the text format.

// bugVerdicts has the verdicts in the order in which they are printed.
var bugVerdicts = []result.BugVerdict{result.Found, result.NotDecided, result.NotFound, result.NotApplicable}

// bugReport prints the lists of a document in the layout that the options and the lists ask for.
func (p *printer) bugReport(lists []*result.BugList, o Options) {
	switch {
	case len(lists) == 0:
	case o.Bugs != nil:
		p.namedBugs(lists, o)
	case o.AllBugs || lists[0].Release != "":
		p.allBugs(lists, o)
	case o.BriefWidth > 0:
		p.reportedBugs(lists, o)
	default:
		for _, l := range lists {
			p.bugsOfSpec(l, o)
		}
	}
}

// namedBugs prints the bugs that the user has named. Releases with the same text share it.
func (p *printer) namedBugs(lists []*result.BugList, o Options) {
	var places groups
	for _, l := range lists {
		part := newPrinter(p.TextOptions)
		for i := range l.Bugs {
			part.oneBug(l, &l.Bugs[i], o)
		}
		part.title = ""
		part.bugTraces(&result.BugList{Sweep: l.Sweep}, o)
		if part.sweep([]*result.BugList{l}); l.Sweep != nil {
			part.blank()
		}
		place := l.Release
		if slices.ContainsFunc(lists, func(other *result.BugList) bool { return other.Spec != l.Spec }) {
			place = plain.Join(" of ", l.Release, l.Spec)
		}
		places.add(part.buf.String(), place)
	}
	for _, g := range places {
		if g.list() != "" {
			p.heading("In " + g.list())
		}
		p.buf.WriteString(g.key)
	}
}

// oneBug prints a bug that the user has named: its verdict, what is known of it, and its counterexample.
func (p *printer) oneBug(l *result.BugList, b *result.Bug, o Options) {
	p.para(0, 2, bugMark(b), span{strong, " " + b.ID + " " + bugVerdictText(b)}, span{normal, ": " + b.Title})
	p.note(normal, plain.Join("; ", originText(b), b.Evidence.String(), fixText(b)))
	if len(b.Assumed) > 0 && b.Verdict == result.Found {
		p.note(normal, assumedText(b)+", which leaves it open")
	} else if len(b.Assumed) > 0 {
		p.note(normal, assumedText(b)+" too")
	}
	one := &result.BugList{Bugs: []result.Bug{*b}}
	if b.Verdict == result.NotFound {
		properties, scenarios := strings.Join(propertyNames(b.Searches), ", "), strings.Join(newTable(b.Searches).heads, ", ")
		p.note(normal, "no violation of "+properties+" in "+english.PluralWord(len(b.Searches), "scenario", "")+" "+scenarios)
	}
	p.limitsOf(one, "", 2)
	p.blank()
	if chosen := chooseBugTraces(one, o); len(chosen) > 0 {
		p.title = configText(l.Spec, "", chosen[0].Config)
		p.heading(p.title)
		one.Bugs[0].Assumed = nil // said above
		p.bugTraces(one, o)
	}
}

// bugsOfSpec prints the first counterexample of a spec, and a line for each of its bugs.
func (p *printer) bugsOfSpec(l *result.BugList, o Options) {
	p.title = listTitle(l)
	p.heading(p.title)
	p.bugTraces(l, o)
	if p.Full {
		p.tables(l, o)
	}
	headings := map[result.Origin]string{
		result.Reported:  plain.Join(" ", "Reported", inReport(l)) + ":",
		result.LeftOpen:  "Left open by its patch, as the report says:",
		result.Elsewhere: "In other reports:",
		result.Ours:      "Found with mc:",
	}
	for _, origin := range []result.Origin{result.Reported, result.LeftOpen, result.Elsewhere, result.Ours} {
		bugs := bugsWith([]*result.BugList{l}, func(b *result.Bug) bool { return b.Origin == origin })
		if bugs != nil {
			p.para(0, 2, span{strong, headings[origin]})
		}
		for _, b := range bugs {
			p.bugLine(b, idWidth(l), "")
		}
	}
	p.assumed(0, bugsWith([]*result.BugList{l}, func(*result.Bug) bool { return true }))
	p.blank()
	before := p.buf.Len()
	p.sweep([]*result.BugList{l})
	p.limits(l)
	if p.buf.Len() > before {
		p.blank()
	}
}

// assumed prints which of some bugs were searched with more fixes than the user has chosen.
func (p *printer) assumed(indent int, bugs []*result.Bug) {
	var byFixes groups
	for _, b := range bugs {
		if len(b.Assumed) > 0 {
			byFixes.add(assumedText(b), b.ID)
		}
	}
	for _, g := range byFixes {
		p.para(indent, indent+2, span{normal, g.list() + english.PluralWord(len(g.members), " was ", " were ") + g.key + "."})
	}
}

func assumedText(b *result.Bug) string { return "searched with --fix " + strings.Join(b.Assumed, ",") }

// tables prints the verdicts of all properties in all scenarios in which they were checked.
func (p *printer) tables(l *result.BugList, o Options) {
	searches := l.Sweep
	if searches == nil {
		searches = o.Tables[l.Spec]
	}
	if searches != nil {
		p.grids = true
		p.summary(searches, false)
		p.grids = false
		p.blank()
	}
}

// reportedBugs prints what the report of each spec describes. Without fixes it only counts the other bugs.
func (p *printer) reportedBugs(lists []*result.BugList, o Options) {
	fixed := len(lists[0].Fixes) > 0
	var others []*result.Bug
	for _, l := range lists {
		isShown := func(b *result.Bug) bool { return b.Origin == result.Reported || fixed && b.Origin == result.LeftOpen }
		shown := bugsWith([]*result.BugList{l}, isShown)
		if shown == nil { // the spec models no report
			shown = bugsWith([]*result.BugList{l}, func(*result.Bug) bool { return true })
		} else {
			others = append(others, bugsWith([]*result.BugList{l}, func(b *result.Bug) bool { return !isShown(b) })...)
		}
		mark, text := reportVerdict(shown)
		if (mark == markGood || mark == markWarning) && slices.ContainsFunc(l.Sweep, hasFailure) {
			mark, text = markBad, "not found, but something else fails"
		}
		p.briefLine(mark, l.Spec, o.BriefWidth, l.Report, text)
		for _, b := range shown {
			p.reportedBug(b, fixed)
		}
		p.assumed(4, shown)
		p.limits(l)
	}
	p.blank()
	if len(others) > 0 && fixed {
		p.para(0, 2, span{strong, "Other known bugs in the same code, which these reports do not describe:"})
		for _, b := range others {
			p.bugLine(b, idWidth(lists...), "")
		}
		p.assumed(0, others)
		p.blank()
	} else if len(others) > 0 {
		text := plain.Count(len(others), "other known bug") + ": " + verdictCounts(others) + "."
		if !slices.ContainsFunc(others, func(b *result.Bug) bool { return b.Verdict != result.Found }) {
			text = english.Plural(len(others), "other known bug is", "other known bugs are") + " found too."
		}
		p.para(0, 2, span{normal, text}, span{normal, " To list them: " + o.AllBugsCommand})
		p.blank()
	}
	p.afterList(lists, o)
}

func hasFailure(search result.Search) bool {
	return search.Has(result.Failed) || search.FaultTrace != nil
}

// reportedBug prints a bug of a report in words, without its ID.
func (p *printer) reportedBug(b *result.Bug, fixed bool) {
	const indent, hang = 4, 6
	verdict := bugVerdictText(b)
	switch {
	case b.Verdict == result.Found && !fixed:
		p.para(indent, hang, span{normal, b.Title})
		return
	case b.Verdict == result.Found && b.Origin == result.LeftOpen && !b.FixIsOn:
		verdict = "open, as the report says"
	case b.Verdict == result.Found:
		verdict = "still found"
	}
	p.para(indent, hang, bugMark(b), span{normal, " " + verdict + ": " + b.Title + unfixableText(b)})
}

// reportVerdict sums up the bugs of one report.
func reportVerdict(bugs []*result.Bug) (mark, text string) {
	var found, leftOpen, undecided, closed int
	for _, b := range bugs {
		switch {
		case b.Verdict == result.Found && b.Origin == result.LeftOpen && !b.FixIsOn:
			leftOpen++
		case b.Verdict == result.Found:
			found++
		case b.Verdict == result.NotDecided:
			undecided++
		case b.FixIsOn:
			closed++
		}
	}
	text = "not found"
	if closed == len(bugs)-leftOpen {
		text = "closed"
	}
	switch {
	case found == 1 && len(bugs) == 1:
		return markBad, "found"
	case found > 0:
		return markBad, english.Plural(found, "bug is", "bugs are") + " found"
	case undecided > 0:
		return markUnknown, "incomplete"
	case leftOpen > 0:
		return markWarning, text + ", except for what the report leaves open"
	}
	return markGood, text
}

// allBugs prints a line for each bug with its fix, grouped by verdict and evidence. Each release gets a list of its own,
// unless it would be the same as that of another.
func (p *printer) allBugs(lists []*result.BugList, o Options) {
	var releases groups // the names of those with the same text
	for _, release := range releasesOf(lists) {
		part := newPrinter(p.TextOptions)
		part.bugGroups(listsOf(lists, release))
		releases.add(part.buf.String(), release)
	}
	for _, g := range releases {
		title := plain.Join(" of ", "Known bugs", g.list())
		p.heading(plain.Join(" with --fix ", title, strings.Join(lists[0].Fixes, ",")))
		p.buf.WriteString(g.key)
	}
	p.afterList(lists, o)
}

func releasesOf(lists []*result.BugList) (names []string) {
	for _, l := range lists {
		if !slices.Contains(names, l.Release) {
			names = append(names, l.Release)
		}
	}
	return names
}

func (p *printer) bugGroups(lists []*result.BugList) {
	bugs := bugsWith(lists, func(*result.Bug) bool { return true })
	slices.SortStableFunc(bugs, func(a, b *result.Bug) int { return slices.Compare(groupOrder(a), groupOrder(b)) })
	for i, b := range bugs {
		if heading := groupHeading(b); i == 0 || heading != groupHeading(bugs[i-1]) {
			if i > 0 {
				p.blank()
			}
			p.twoColumns(2, []span{{strong, heading}}, "--fix")
		}
		p.bugLine(b, idWidth(lists...), strings.Join(b.Fix, ","))
	}
	p.assumed(0, bugsWith(lists, func(b *result.Bug) bool { return b.Verdict != result.Found })) // else the heading says it
	p.blank()
	for _, l := range lists {
		p.limitsOf(l, l.Spec+": ", 0)
	}
	if slices.ContainsFunc(lists, hasBounds) {
		p.blank()
	}
}

// groupOrder returns the position of a bug's group: by verdict, those that need no patch first, and the strongest
// evidence first.
func groupOrder(b *result.Bug) []int {
	verdict := slices.Index(bugVerdicts, b.Verdict)
	if b.Verdict != result.Found {
		return []int{verdict}
	}
	return []int{verdict, min(len(b.Assumed), 1), -int(b.Evidence)}
}

func groupHeading(b *result.Bug) string {
	switch {
	case b.Verdict == result.NotDecided:
		return "Incomplete:"
	case b.Verdict == result.NotFound:
		return "Not found within the bounds:"
	case b.Verdict == result.NotApplicable:
		return "Not applicable to the code of the release:"
	case len(b.Assumed) > 0:
		return "Remains with the patch; " + b.Evidence.String() + ":"
	}
	return "Found; " + b.Evidence.String() + ":"
}

// afterList prints the traces that a list of several specs must not hide, and the result of the sweeps.
func (p *printer) afterList(lists []*result.BugList, o Options) {
	for _, l := range lists {
		if o.All || slices.ContainsFunc(l.Searches(), func(r result.Search) bool { return r.FaultTrace != nil }) {
			p.title = ""
			p.bugTraces(l, o)
		}
	}
	before := p.buf.Len()
	p.sweep(lists)
	if p.buf.Len() > before {
		p.blank()
	}
}

// bugLine prints the mark, the ID and the title of a bug, and a text at the right edge.
func (p *printer) bugLine(b *result.Bug, idWidth int, right string) {
	title := b.Title + unfixableText(b)
	if len(b.Instead) > 0 {
		title += " (" + bugVerdictText(b) + ")"
	}
	line := []span{bugMark(b), {normal, " " + plain.PadRight(b.ID, idWidth+columnGap) + title}}
	p.twoColumns(plain.Width(markBad+" ")+idWidth+columnGap, line, right)
}

// twoColumns prints a paragraph, and a text that ends at the right edge: in the same line if there is room.
func (p *printer) twoColumns(hang int, left []span, right string) {
	room := p.Width - plain.Width(plain.Escape(right))
	for _, s := range left {
		room -= plain.Width(plain.Escape(s.text))
	}
	switch {
	case right == "":
		p.para(0, hang, left...)
	case room >= columnGap:
		p.para(0, hang, append(left, span{faint, strings.Repeat(" ", room) + right})...)
	default:
		p.para(0, hang, left...)
		p.para(max(hang, p.Width-plain.Width(right)), hang, span{faint, right})
	}
}

// bugTraces prints the counterexamples that o selects from a list.
func (p *printer) bugTraces(l *result.BugList, o Options) {
	chosen := chooseBugTraces(l, o)
	for _, b := range chosen {
		p.assumed(0, bugsWith([]*result.BugList{l}, func(bug *result.Bug) bool {
			_, r := bug.Violation()
			return r != nil && r == b.result
		}))
		p.printTrace(b)
		p.blank()
	}
	if len(chosen) > 0 && o.ExploreCommand != nil && p.title != "" {
		p.graphHint(o.ExploreCommand(chosen[0].Trace))
	}
}

// chooseBugTraces returns the first trace of a list that is a failure, or all traces if o asks for that. Errors of the
// spec come first.
func chooseBugTraces(l *result.BugList, o Options) []provingTrace {
	failures := provingTraces(l.Searches(), func(*result.Result) bool { return false })
	var excused []provingTrace
	for _, b := range l.Bugs {
		switch _, r := b.Violation(); {
		case r == nil || r.Trace == nil:
		case b.Excused:
			excused = append(excused, provingTrace{Trace: r.Trace, result: r})
		default:
			failures = append(failures, provingTrace{Trace: r.Trace, result: r})
		}
	}
	for _, b := range provingTraces(l.Sweep, (*result.Result).Fails) {
		if b.Fault == "" {
			failures = append(failures, b)
		}
	}
	switch {
	case o.All:
		return slices.Concat(failures, excused)
	case failures == nil && o.Excused:
		return excused[:min(1, len(excused))]
	}
	return failures[:min(1, len(failures))]
}

// sweep prints what the searches for unknown violations have shown, if there were any.
func (p *printer) sweep(lists []*result.BugList) {
	for _, it := range sweepItems(lists) {
		p.para(0, 2, markSpan(it.mark), span{normal, " " + it.text})
		if it.command != "" {
			p.command(4, it.command)
		}
	}
}

// item is a conclusion. Its command may be empty.
type item struct{ mark, text, command string }

// sweepItems returns an item for each property that fails in a sweep. If none does, one item sums up the sweeps.
func sweepItems(lists []*result.BugList) (items []item) {
	var searches []result.Search
	var added string
	var unswept, open []string
	for _, l := range lists {
		if l.Sweep == nil && !slices.Contains(unswept, l.Spec) {
			unswept = append(unswept, l.Spec)
		}
		searches, open = append(searches, l.Sweep...), append(open, l.Open...)
		if len(l.Added) > 0 && l.Narrow {
			added = ", with the fixes of the other bugs added"
		} else if len(l.Added) > 0 {
			added = ", with the fixes of the open bugs added"
		}
		subject := plain.Join(", unless it follows from ", "Not a known bug of "+l.Spec, strings.Join(l.Open, " or "))
		var reported []string
		for _, search := range l.Sweep {
			for _, r := range search.Results {
				if r.Fails() && !slices.Contains(reported, r.Property) {
					reported = append(reported, r.Property)
					items = append(items, item{markBad, subject + ": " + failureText(&r), search.Command})
				}
			}
		}
	}
	switch {
	case searches == nil || items != nil:
		return items
	case slices.ContainsFunc(searches, func(r result.Search) bool { return !r.Passed() }):
		return []item{{mark: markUnknown, text: "The search for other violations is incomplete."}}
	}
	text := "No other violation in " + plain.Count(len(searches), "scenario") + added
	slices.Sort(open) // several releases may have the same
	text = plain.Join("; left out: the properties of ", text, strings.Join(slices.Compact(open), ", "))
	return []item{{mark: markGood, text: plain.Join("; not searched: ", text, strings.Join(unswept, ", ")) + "."}}
}

// limits prints why the searches of a list prove less than their verdicts suggest.
func (p *printer) limits(l *result.BugList) { p.limitsOf(l, "", 4) }

func (p *printer) limitsOf(l *result.BugList, prefix string, indent int) {
	for _, line := range limitLines(l) {
		p.para(indent, indent+2, span{line.style, prefix + line.text})
	}
}

func hasBounds(l *result.BugList) bool { return limitLines(l) != nil }

// limitLines returns the caveats and the bounds of the searches of a list. A bug that was found is real whatever they
// are, so its searches do not count.
func limitLines(l *result.BugList) (lines []span) {
	var ofBugs []result.Search
	for _, b := range l.Bugs {
		if b.Verdict != result.Found {
			ofBugs = append(ofBugs, b.Searches...)
		}
	}
	searches := slices.Concat(ofBugs, withoutLocalVacuity(l.Sweep))
	for _, text := range caveats(searches) {
		lines = append(lines, span{strong, text})
	}
	if slices.ContainsFunc(searches, func(r result.Search) bool { return r.Cut > 0 }) {
		lines = append(lines, span{strong, "bounded: some states were cut, and their successors not searched"})
	}
	if bounds := Bounds(searches...); bounds != "" {
		lines = append(lines, span{faint, bounds})
	}
	return lines
}

// withoutLocalVacuity returns copies of searches in which a property is vacuous only if it is so in all of them.
func withoutLocalVacuity(searches []result.Search) []result.Search {
	tested := map[string]bool{}
	for _, search := range searches {
		for _, r := range search.Results {
			tested[r.Property] = tested[r.Property] || r.Status() == result.Passed
		}
	}
	searches = slices.Clone(searches)
	for i := range searches {
		searches[i].Results = slices.Clone(searches[i].Results)
		for j := range searches[i].Results {
			r := &searches[i].Results[j]
			r.Vacuous = r.Vacuous && !tested[r.Property]
		}
	}
	return searches
}

func bugsWith(lists []*result.BugList, keep func(*result.Bug) bool) (bugs []*result.Bug) {
	for _, l := range lists {
		for i := range l.Bugs {
			if keep(&l.Bugs[i]) {
				bugs = append(bugs, &l.Bugs[i])
			}
		}
	}
	return bugs
}

func idWidth(lists ...*result.BugList) (width int) {
	for _, l := range lists {
		for _, b := range l.Bugs {
			width = max(width, plain.Width(b.ID))
		}
	}
	return width
}

// BugCounts returns the number of bugs in a document and of their verdicts, such as "3 known bugs: 2 found, 1 not
// found". If the numbers differ between releases, it returns only the range of those that were found.
func (d *Document) BugCounts() string {
	var texts []string
	var found []int
	for _, release := range releasesOf(d.Bugs) {
		bugs := bugsWith(listsOf(d.Bugs, release), func(*result.Bug) bool { return true })
		texts = append(texts, plain.Count(len(bugs), "known bug")+": "+verdictCounts(bugs))
		found = append(found, len(slices.DeleteFunc(bugs, func(b *result.Bug) bool { return b.Verdict != result.Found })))
	}
	if texts = slices.Compact(texts); len(texts) <= 1 {
		return strings.Join(texts, "")
	}
	return fmt.Sprintf("%d releases: %d to %d known bugs found in each", len(found), slices.Min(found), slices.Max(found))
}

func listsOf(lists []*result.BugList, release string) []*result.BugList {
	return slices.DeleteFunc(slices.Clone(lists), func(l *result.BugList) bool { return l.Release != release })
}

func verdictCounts(bugs []*result.Bug) string {
	var byVerdict groups
	for _, v := range bugVerdicts {
		for _, b := range bugs {
			if b.Verdict == v {
				byVerdict.add(string(v), b.ID)
			}
		}
	}
	var parts []string
	for _, g := range byVerdict {
		parts = append(parts, fmt.Sprint(len(g.members), " ", g.key))
	}
	return strings.Join(parts, ", ")
}

// listTitle returns the spec of a list with its report, release and fixes.
func listTitle(l *result.BugList) string {
	spec, fixes := l.Spec, "no fix"
	if l.Report != "" {
		spec += " (" + l.Report + ")"
	}
	if len(l.Fixes) > 0 {
		fixes = "fix " + strings.Join(l.Fixes, ", ")
	}
	return plain.Join(" · ", spec, l.Release, fixes)
}

func inReport(l *result.BugList) string {
	if l.Report == "" {
		return ""
	}
	return "in " + l.Report
}

func bugMark(b *result.Bug) span {
	switch b.Verdict {
	case result.Found:
		return markSpan(markBad)
	case result.NotFound:
		if len(b.Instead) > 0 {
			return markSpan(markWarning)
		}
		return markSpan(markGood)
	case result.NotApplicable:
		return span{faint, "-"}
	}
	return markSpan(markUnknown)
}

// bugVerdictText returns the verdict, or "closed" if a bug is not found, its fix is on, and nothing else is violated in
// its scenarios.
func bugVerdictText(b *result.Bug) string {
	if n := len(b.Instead); n > 0 {
		return "not found, but " + strings.Join(b.Instead, ", ") + english.PluralWord(n, " is", " are") + " violated"
	}
	if b.Verdict == result.NotFound && b.FixIsOn {
		return "closed"
	}
	return string(b.Verdict)
}

func originText(b *result.Bug) string {
	switch {
	case b.Source == "":
		return ""
	case b.Origin == result.Ours:
		return "in no report"
	case b.Origin == result.LeftOpen:
		return b.Source + " says that its patch leaves this open"
	}
	return "reported in " + b.Source
}

func fixText(b *result.Bug) string {
	if len(b.Fix) == 0 {
		return "no fix is known"
	}
	return "its fix is --fix " + strings.Join(b.Fix, ",")
}

func unfixableText(b *result.Bug) string {
	if b.Verdict == result.Found && len(b.Fix) == 0 {
		return " (no known fix)"
	}
	return ""
}
