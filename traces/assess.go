package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/describe/plain"
	"mc/model/result"
	"mc/model/story"
)

// Assessment is what some searches of a spec prove about its bug report. Text, Markdown, JSON
// and the page all print it, so that they cannot disagree about what a fix closes.
type Assessment struct {
	Spec     string    `json:"spec"`
	Fixed    bool      `json:"fixed"`    // whether the searches had fixes
	Outcomes []Outcome `json:"outcomes"` // of the report, without those that the searches do not cover
	Others   []Problem `json:"others"`   // failures that belong to no outcome, one for each consequence
	// Undecided reports whether a search or a property is incomplete, so that there may be more problems.
	Undecided bool `json:"undecided,omitempty"`
	Bounded   bool `json:"bounded,omitempty"` // whether the constraint Within has cut off some states

	// WithFix assesses the same searches with the fix of the report, if they had none. [Assess] leaves it nil.
	WithFix *Assessment `json:"withFix,omitempty"`
	// Needed names further fixes with which every property was checked to hold. [Assess] leaves it nil.
	Needed []string `json:"needed,omitempty"`
}

// Outcome is the verdict on one [story.Outcome] of a bug report.
type Outcome struct {
	Text       string         `json:"text"`
	Verdict    OutcomeVerdict `json:"verdict"`
	Properties []string       `json:"properties"`        // that exclude the outcome
	Problem    *Problem       `json:"problem,omitempty"` // how it is reached; nil unless it is
}

// OutcomeVerdict is whether an [Outcome] can happen.
type OutcomeVerdict string

// The verdicts on outcomes.
const (
	Reachable  OutcomeVerdict = "reachable"            // one of its properties is violated
	Narrowed   OutcomeVerdict = "narrowed, not closed" // the same, although the fixes repair another one
	Closed     OutcomeVerdict = "closed"               // all hold with the fixes, but not without
	NotReached OutcomeVerdict = "not reachable"        // all hold, and no fix is known to be the reason
	Unknown    OutcomeVerdict = "incomplete"           // none is violated, but some are undecided
)

// Problem is a property that fails in a scenario.
type Problem struct {
	Property    string `json:"property"`
	Scenario    string `json:"scenario"`
	Consequence string `json:"consequence"`       // what the failure means for the system
	Window      string `json:"window,omitempty"`  // why the fix does not prevent it, if that is a known gap
	Command     string `json:"command,omitempty"` // prints its counterexample; [Assess] leaves it empty

	Run    *result.Run    `json:"-"` // an element of the runs that were assessed
	Result *result.Result `json:"-"` // an element of Run.Results
}

// Assess returns a verdict on each outcome (a harm that a bug report describes), and lists the failures that belong to
// no outcome. There must be at least one run, and all must be of the same spec. The argument fixed reports whether they
// had fixes. A verdict can be [Closed] or [Narrowed] only if each run was compared with the same search without fixes,
// by its method Compare.
//
// A run is relevant to an outcome if its scenario belongs to that outcome or to none. An outcome without relevant runs
// is left out. It is [Unknown] if they check none of its properties.
func Assess(outcomes []story.Outcome, runs []result.Run, fixed bool) *Assessment {
	a := &Assessment{Spec: runs[0].Spec, Fixed: fixed}
	inOutcome := map[*result.Result]bool{}
	for _, o := range outcomes {
		relevant := relevantRuns(o, outcomes, runs)
		if relevant == nil {
			continue
		}
		evidence := evidenceFor(o, relevant)
		for _, p := range evidence {
			inOutcome[p.Result] = true
		}
		a.Outcomes = append(a.Outcomes, assessOutcome(o, evidence, fixed))
	}
	for i := range runs {
		run := &runs[i]
		endedEarly := endReason(run) != ""
		a.Undecided = a.Undecided || endedEarly || run.Has(result.Undecided)
		a.Bounded = a.Bounded || run.Cut > 0 // Cut counts the states outside the spec's bound
		for j := range run.Results {
			if r := &run.Results[j]; r.Fails() && !inOutcome[r] {
				a.addOther(newProblem(run, r))
			}
		}
	}
	return a
}

// addOther adds a problem to a.Others, unless one with the same consequence is there.
func (a *Assessment) addOther(p Problem) {
	if !slices.ContainsFunc(a.Others, func(other Problem) bool { return other.Consequence == p.Consequence }) {
		a.Others = append(a.Others, p)
	}
}

// newProblem describes the result r of a run, a property that fails. The consequence is the spec's own sentence
// (r.Meaning) if that describes the failure, and otherwise the verdict.
func newProblem(run *result.Run, r *result.Result) Problem {
	p := Problem{Property: r.Property, Scenario: run.Config.Scenario, Window: r.Gap, Run: run, Result: r}
	describesFailure := r.Meaning != "" && !r.Expected // with Expected, the sentence states what should hold
	if describesFailure {
		p.Consequence = r.Meaning
	} else {
		p.Consequence = r.Property + " is " + string(r.Verdict)
	}
	return p
}

// relevantRuns returns the runs that decide the outcome o, a harm that a bug report describes. These are the runs of
// o's scenarios, in o's order, and then the runs of scenarios that belong to no outcome, since they may show any of
// them. If o names no scenario, every run is relevant. all has every outcome of the spec.
func relevantRuns(o story.Outcome, all []story.Outcome, runs []result.Run) []*result.Run {
	var relevant []*result.Run
	for _, scenario := range o.Scenarios {
		if i := slices.IndexFunc(runs, func(r result.Run) bool { return r.Config.Scenario == scenario }); i >= 0 {
			relevant = append(relevant, &runs[i])
		}
	}
	var inOutcomes []string // scenarios
	for _, other := range all {
		inOutcomes = append(inOutcomes, other.Scenarios...)
	}
	for i := range runs {
		if o.Scenarios == nil || !slices.Contains(inOutcomes, runs[i].Config.Scenario) {
			relevant = append(relevant, &runs[i])
		}
	}
	return relevant
}

// evidenceFor returns the results of an outcome's properties, whether they fail or not, ordered by
// property and then by run.
func evidenceFor(o story.Outcome, runs []*result.Run) []Problem {
	var evidence []Problem
	for _, property := range o.Properties {
		for _, run := range runs {
			if r := run.Result(property); r != nil {
				evidence = append(evidence, newProblem(run, r))
			}
		}
	}
	return evidence
}

// assessOutcome returns the verdict on an outcome, a harm that a bug report describes. evidence has the results of its
// properties, whether they fail or hold, and fixed reports whether their searches had fixes.
func assessOutcome(o story.Outcome, evidence []Problem, fixed bool) Outcome {
	outcome := Outcome{Text: o.Text, Properties: o.Properties}
	undecided := len(evidence) == 0 // nothing was checked, so nothing is known to hold
	repaired := false               // whether the fix makes some violated property hold
	for i, p := range evidence {
		withoutFix := p.Result.Compared
		switch {
		case p.Result.Fails():
			outcome.Problem = cmp.Or(outcome.Problem, &evidence[i])
		case p.Result.Status() == result.Undecided:
			undecided = true
		case fixed && withoutFix != nil && withoutFix.Verdict == result.Violated:
			repaired = true
		}
	}
	// One counterexample proves that the outcome is reachable, whatever else is undecided.
	switch {
	case outcome.Problem != nil && repaired:
		outcome.Verdict = Narrowed // the fix removes only some of the ways to it
	case outcome.Problem != nil:
		outcome.Verdict = Reachable
	case undecided:
		outcome.Verdict = Unknown
	case repaired:
		outcome.Verdict = Closed
	default:
		outcome.Verdict = NotReached
	}
	return outcome
}

// Problems returns the problems of the reachable outcomes, followed by a.Others. They point into a.
func (a *Assessment) Problems() []*Problem {
	problems := a.outcomeProblems()
	for i := range a.Others {
		problems = append(problems, &a.Others[i])
	}
	return problems
}

// outcomeProblems returns the problems of the reachable outcomes.
func (a *Assessment) outcomeProblems() []*Problem {
	var problems []*Problem
	for _, o := range a.Outcomes {
		if o.Problem != nil {
			problems = append(problems, o.Problem)
		}
	}
	return problems
}

// listsOthers reports whether a.Others are worth printing. They are not while the bug itself is
// reachable without fixes: most of them are its consequences.
func (a *Assessment) listsOthers() bool { return a.Fixed || a.outcomeProblems() == nil }

// has reports whether some outcome has the verdict.
func (a *Assessment) has(v OutcomeVerdict) bool {
	return slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.Verdict == v })
}

// Summary returns the verdict on the whole bug in a few words, such as "closed, but 1 other problem
// remains". An outcome is a harm that the bug report describes. The mark is ✗ if an outcome is reachable, ! if only
// other problems are, ? if something is undecided, and otherwise ✓.
func (a *Assessment) Summary() (mark, text string) {
	if a.outcomeProblems() != nil {
		return markBad, a.reachableText()
	}
	if a.has(Unknown) {
		return markUnknown, string(Unknown)
	}
	// No outcome is reachable. The bug counts as closed only if some outcome was reachable without the fixes.
	text = string(NotReached)
	if a.has(Closed) {
		text = string(Closed)
	}
	if a.Bounded {
		text += " (bounded)"
	}
	switch {
	case len(a.Others) > 0:
		return markWarning, text + ", but " + english.Plural(len(a.Others), "other problem remains", "other problems remain")
	case a.Undecided:
		return markUnknown, text + ", but other results are incomplete"
	}
	return markGood, text
}

// reachableText returns the summary for a bug of which some outcome (a consequence that its report names) is still
// reachable. The bug counts as narrowed if the fixes close some outcome, or narrow it: they repair only some of its
// properties.
func (a *Assessment) reachableText() string {
	reachable := len(a.outcomeProblems()) // each reachable outcome has one problem
	improved := a.has(Narrowed) || a.has(Closed)
	switch {
	case improved && len(a.Others) > 0: // some properties fail that belong to no outcome
		return string(Narrowed) + "; " + plain.Count(len(a.Others), "other problem")
	case improved:
		return string(Narrowed)
	case reachable > 1:
		return fmt.Sprint(reachable, " outcomes are reachable")
	}
	return string(Reachable)
}

// mark returns the symbol for a verdict in a report. An outcome is a harm, so it is bad if the outcome can happen.
func (v OutcomeVerdict) mark() string {
	switch v {
	case Reachable, Narrowed: // Narrowed: the fixes close only some of the ways to it
		return markBad
	case Unknown:
		return markUnknown
	}
	return markGood
}

// item is an entry in a list of conclusions. Its detail and command may be empty.
type item struct{ mark, text, detail, command string }

// items returns the assessment as a list. It has an item for each outcome (a harm that the bug report describes), and
// for each other problem if these are worth listing. If an outcome is reachable, a last item shows the result with
// the fix, if that is known.
func (a *Assessment) items() []item {
	var items []item
	for _, o := range a.Outcomes {
		it := item{mark: o.Verdict.mark(), text: string(o.Verdict) + ": " + o.Text}
		if o.Problem != nil {
			it.detail = o.Problem.Window // why the fix does not prevent it, if that is known
			it.command = o.Problem.Command
		}
		items = append(items, it)
	}
	if a.listsOthers() {
		for _, p := range a.Others {
			items = append(items, item{markBad, "remains: " + p.Consequence, p.Window, p.Command})
		}
	}
	if a.WithFix != nil && a.outcomeProblems() != nil {
		mark, text := a.WithFix.Summary()
		items = append(items, item{mark: mark, text: "with --fix on: " + text})
	}
	return items
}

// briefLines returns a line for each outcome of the bug report that can still occur, and for other problems if they
// are worth listing.
func (a *Assessment) briefLines() []string {
	var lines []string
	for _, o := range a.Outcomes {
		switch o.Verdict {
		case Narrowed: // the fixes prevent a part of the outcome, so describe only what remains
			lines = append(lines, o.Problem.Consequence)
		case Reachable:
			lines = append(lines, o.Text)
		}
	}
	if a.listsOthers() {
		for _, p := range a.Others {
			lines = append(lines, p.Consequence)
		}
	}
	return lines
}

// Bounds returns a line with the range of each bound in the given runs of a spec, such as "bounds: log entries 5,
// crashes 1 to 2". A bound is a setting that limits the state space. Bounds returns "" if the spec marks none.
func Bounds(runs ...result.Run) string {
	var values groups // by bound
	for _, run := range runs {
		for _, s := range run.Config.Settings {
			if s.Bound != "" {
				values.add(s.Bound, s.Value)
			}
		}
	}
	if values == nil {
		return ""
	}
	var ranges []string
	for _, g := range values {
		smallest, largest := slices.MinFunc(g.members, compareNumerals), slices.MaxFunc(g.members, compareNumerals)
		if smallest == largest {
			ranges = append(ranges, g.key+" "+smallest)
		} else {
			ranges = append(ranges, g.key+" "+smallest+" to "+largest)
		}
	}
	return "bounds: " + strings.Join(ranges, ", ")
}

// compareNumerals orders strings that differ only in a decimal number by that number: 9 comes before 10.
func compareNumerals(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
