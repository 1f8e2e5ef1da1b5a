package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/internal/result"
	"mc/model/story"
)

// Assessment is what some searches of a spec show about its bug report. Text, Markdown, Jira, JSON
// and the page all print it, so that they cannot disagree about what a fix closes.
type Assessment struct {
	Spec     string    `json:"spec"`
	Fixed    bool      `json:"fixed"`    // whether fixes were asked for
	Outcomes []Outcome `json:"outcomes"` // of the report, without those that the searches do not cover
	Others   []Problem `json:"others"`   // failures that belong to no outcome, one for each consequence
	// Undecided reports whether a search or a property is incomplete, so that there may be more.
	Undecided bool `json:"undecided,omitempty"`
	Bounded   bool `json:"bounded,omitempty"` // whether Within has cut off some states

	// WithFix assesses the same searches with the fix of the report, if they had none.
	WithFix *Assessment `json:"withFix,omitempty"`
	// Needed names the further fixes with which every property was checked to hold.
	Needed []string `json:"needed,omitempty"`
}

// Outcome is the verdict on one outcome of a bug report.
type Outcome struct {
	Text       string         `json:"text"`
	Verdict    OutcomeVerdict `json:"verdict"`
	Properties []string       `json:"properties"`
	Problem    *Problem       `json:"problem,omitempty"` // how it is reached; nil unless it is
}

// OutcomeVerdict says whether an outcome can happen.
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
	Consequence string `json:"consequence"`
	Window      string `json:"window,omitempty"` // why the fix does not prevent it, if the spec says so
	Command     string `json:"command,omitempty"`

	Run    *result.Run    `json:"-"`
	Result *result.Result `json:"-"`
}

// Assess returns what the searches of a spec show about the outcomes of its report. Fixed reports
// whether fixes were asked for. To tell "closed" from "not reachable" and "narrowed" from "reachable",
// their results must have been compared with searches without fixes: see [machine.Run.Compare].
//
// An outcome is left out unless there is a search of one of its scenarios, or of one that no outcome
// names. If these searches have none of its properties, it is [Unknown].
func Assess(outcomes []story.Outcome, runs []result.Run, fixed bool) *Assessment {
	a := &Assessment{Spec: runs[0].Spec, Fixed: fixed}
	covered := map[*result.Result]bool{}
	for _, o := range outcomes {
		found, searched := findingsOf(o, outcomes, runs)
		for _, p := range found {
			covered[p.Result] = true
		}
		if searched {
			a.Outcomes = append(a.Outcomes, assessOutcome(o, found, fixed))
		}
	}
	for i := range runs {
		r := &runs[i]
		a.Undecided = a.Undecided || r.Incomplete != "" || r.Crash != ""
		a.Bounded = a.Bounded || r.Cut > 0
		for j := range r.Results {
			p := problemOf(r, &r.Results[j])
			a.Undecided = a.Undecided || p.Result.Status() == result.Undecided
			listed := slices.ContainsFunc(a.Others, func(o Problem) bool { return o.Consequence == p.Consequence })
			if p.Result.Fails() && !covered[p.Result] && !listed {
				a.Others = append(a.Others, p)
			}
		}
	}
	return a
}

func problemOf(r *result.Run, res *result.Result) Problem {
	consequence := res.Property + " is " + string(res.Verdict)
	if res.Meaning != "" && !res.Expected {
		consequence = res.Meaning
	}
	return Problem{Property: res.Property, Scenario: r.Config.Scenario, Consequence: consequence, Window: res.Gap, Run: r, Result: res}
}

// findingsOf returns the results that decide an outcome, in the order of its properties and then of
// its scenarios. It also reports whether there is a search for it.
func findingsOf(o story.Outcome, all []story.Outcome, runs []result.Run) (found []Problem, searched bool) {
	var relevant []*result.Run
	for _, scenario := range o.Scenarios {
		if i := slices.IndexFunc(runs, func(r result.Run) bool { return r.Config.Scenario == scenario }); i >= 0 {
			relevant = append(relevant, &runs[i])
		}
	}
	for i := range runs {
		named := slices.ContainsFunc(all, func(other story.Outcome) bool { return slices.Contains(other.Scenarios, runs[i].Config.Scenario) })
		if !named || o.Scenarios == nil {
			relevant = append(relevant, &runs[i])
		}
	}
	for _, property := range o.Properties {
		for _, r := range relevant {
			if res := r.Result(property); res != nil {
				found = append(found, problemOf(r, res))
			}
		}
	}
	return found, relevant != nil
}

func assessOutcome(o story.Outcome, found []Problem, fixed bool) Outcome {
	x := Outcome{Text: o.Text, Properties: o.Properties}
	undecided, repaired := found == nil, false
	for i, p := range found {
		switch was := p.Result.Compared; {
		case p.Result.Fails():
			x.Problem = cmp.Or(x.Problem, &found[i])
		case p.Result.Status() == result.Undecided:
			undecided = true
		case fixed && was != nil && was.Verdict == result.Violated:
			repaired = true
		}
	}
	switch {
	case x.Problem != nil && repaired:
		x.Verdict = Narrowed
	case x.Problem != nil:
		x.Verdict = Reachable
	case undecided:
		x.Verdict = Unknown
	case repaired:
		x.Verdict = Closed
	default:
		x.Verdict = NotReached
	}
	return x
}

// Problems returns the problems of the outcomes that are reachable, and then the others.
func (a *Assessment) Problems() (all []*Problem) {
	for _, o := range a.Outcomes {
		if o.Problem != nil {
			all = append(all, o.Problem)
		}
	}
	for i := range a.Others {
		all = append(all, &a.Others[i])
	}
	return all
}

func (a *Assessment) count(v OutcomeVerdict) (n int) {
	for _, o := range a.Outcomes {
		if o.Verdict == v {
			n++
		}
	}
	return n
}

// Summary returns the verdict on the whole bug in a few words, with its mark. The mark is ✓ only if
// everything was decided and nothing fails.
func (a *Assessment) Summary() (mark, text string) {
	open := a.count(Reachable) + a.count(Narrowed)
	others := counted(len(a.Others), "other problem", "remain")
	switch {
	case open > 0 && a.count(Narrowed)+a.count(Closed) > 0:
		mark, text = "✗", string(Narrowed)
	case open > 1:
		return "✗", fmt.Sprint(open, " outcomes are reachable")
	case open > 0:
		return "✗", string(Reachable)
	case a.count(Unknown) > 0:
		return "?", string(Unknown)
	case a.count(Closed) > 0:
		mark, text = "✓", string(Closed)
	default:
		mark, text = "✓", string(NotReached)
	}
	if a.Bounded && open == 0 {
		text += " (bounded)"
	}
	switch {
	case len(a.Others) > 0 && open > 0:
		return mark, text + "; " + Plural(uint64(len(a.Others)), "other problem")
	case len(a.Others) > 0:
		return "!", text + ", but " + others
	case a.Undecided && open == 0:
		return "?", text + ", but other results are incomplete"
	}
	return mark, text
}

// mark returns the mark of the verdict.
func (v OutcomeVerdict) mark() string {
	switch v {
	case Reachable, Narrowed:
		return "✗"
	case Unknown:
		return "?"
	}
	return "✓"
}

func styled(mark string) span {
	return span{map[string]style{"✓": good, "✗": bad, "!": bad, "?": strong}[mark], mark}
}

// item is a line of an assessment, with details and a command that may be empty.
type item struct{ mark, text, detail, command string }

// items returns a line for each outcome and, with fixes, for each other problem. Without fixes, the
// table of verdicts lists these, and the last line says what the fix would change.
func (a *Assessment) items() (all []item) {
	reached := false
	for _, o := range a.Outcomes {
		x := item{mark: o.Verdict.mark(), text: string(o.Verdict) + ": " + o.Text}
		if o.Problem != nil {
			x.detail, x.command, reached = o.Problem.Window, o.Problem.Command, true
		}
		all = append(all, x)
	}
	if a.Fixed || !reached {
		for _, p := range a.Others {
			all = append(all, item{"✗", "remains: " + p.Consequence, p.Window, p.Command})
		}
	}
	if a.WithFix != nil && reached {
		mark, text := a.WithFix.Summary()
		all = append(all, item{mark: mark, text: "with --fix on: " + text})
	}
	return all
}

// assessment prints the outcomes of a bug, and what else remains.
func (p *printer) assessment(a *Assessment) {
	for _, x := range a.items() {
		p.para(2, 6, styled(x.mark), span{normal, " " + x.text})
		if x.detail != "" {
			p.para(6, 6, span{faint, x.detail})
		}
		if x.command != "" {
			p.command(6, x.command)
		}
	}
	p.blank()
}

// briefAssessment prints the verdict on a bug after a lead, and a line for each thing that goes wrong.
func (p *printer) briefAssessment(a *Assessment, lead func(mark span, text string)) {
	mark, text := a.Summary()
	lead(styled(mark), text)
	for _, o := range a.Outcomes {
		switch {
		case o.Verdict == Narrowed:
			p.para(4, 6, span{normal, o.Problem.Consequence})
		case o.Verdict == Reachable:
			p.para(4, 6, span{normal, o.Text})
		}
	}
	if a.Fixed || a.count(Reachable) == 0 {
		for _, other := range a.Others {
			p.para(4, 6, span{normal, other.Consequence})
		}
	}
}

// boundsOf returns the bounds of some searches, such as "bounds: log entries 5, crashes 1 to 2", or "" if
// the spec marks none.
func boundsOf(runs []result.Run) string {
	var names []string
	values := map[string][]string{}
	for _, r := range runs {
		for _, s := range r.Config.Settings {
			if s.Bound == "" {
				continue
			}
			if values[s.Bound] == nil {
				names = append(names, s.Bound)
			}
			values[s.Bound] = append(values[s.Bound], s.Value)
		}
	}
	if names == nil {
		return ""
	}
	byNumber := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	for i, name := range names {
		least, most := slices.MinFunc(values[name], byNumber), slices.MaxFunc(values[name], byNumber)
		names[i] += " " + least
		if most != least {
			names[i] += " to " + most
		}
	}
	return "bounds: " + strings.Join(names, ", ")
}

// Bounds returns the line that lists the bounds of some configurations, or "" if the spec marks none.
func Bounds(configs ...machine.Configuration) string {
	runs := make([]result.Run, len(configs))
	for i, c := range configs {
		runs[i].Config = c
	}
	return boundsOf(runs)
}
