package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
	"mc/traces"
)

// CheckResult is the response to [OpCheck].
type CheckResult struct {
	States     uint64           `json:"states"`
	Cut        uint64           `json:"cut"`        // states outside the spec's bound, which were not expanded
	Exhausted  bool             `json:"exhausted"`  // all others were searched, not only until each property was decided
	Incomplete string           `json:"incomplete"` // why the search ended early
	Fault      string           `json:"fault"`      // an error in the spec
	Passed     bool             `json:"passed"`     // see [result.Run.Passed]
	Bounds     string           `json:"bounds"`     // see [traces.Bounds]
	Results    []PropertyResult `json:"results"`
	First      *Path            `json:"first"` // the path to show first; see firstPath
	// Assessment is the verdict on the outcomes of a bug report, as mc check prints it, and Summary is its
	// first line. They are only set for a spec with outcomes, and with a fix.
	Assessment *traces.Assessment `json:"assessment,omitempty"`
	Summary    string             `json:"summary"`
}

// PropertyResult is the verdict on a property, with its counterexample or witness.
type PropertyResult struct {
	Property string         `json:"property"`
	Meaning  string         `json:"meaning"`
	Verdict  result.Verdict `json:"verdict"`
	Status   result.Status  `json:"status"`
	Gap      string         `json:"gap"` // why the fix leaves the property violated, if that is known
	Path     *Path          `json:"path"`
}

// meaning explains a verdict in the words of the spec's author. If the property has no description, it returns its
// name and the verdict.
func meaning(p *machine.Property, v result.Verdict) string {
	r := result.New(p, v)
	verdict := p.Name + " is " + string(v)
	if v == result.Holds {
		verdict = p.Name + " holds"
	}
	switch {
	case r.Meaning == "":
		return verdict
	case r.Expected: // the author describes only what should be true, and the search has found the opposite
		return verdict + "; expected: " + r.Meaning
	}
	return r.Meaning
}

// The limits of a search. Readers of the page cannot change them; tests do.
var (
	maxMemory   int64 = 512 << 20        // bytes; a browser has little
	stepTimeout       = 10 * time.Second // for a call of the spec's code, as in mc check
)

// searchOptions returns the options for the explorer's searches. They call progress with the number of distinct states.
func searchOptions(progress func(uint64)) checker.Options {
	return checker.Options{
		NoCoverage: true, // the explorer shows no coverage statistics
		MaxMemory:  maxMemory, StepTimeout: stepTimeout,
		Progress: func(p checker.Progress) { progress(p.Distinct) },
	}
}

// search checks m, and returns a run with a result for every requested property. A property that the search has not
// decided is Incomplete, and has a reason.
func search(ctx context.Context, m *machine.Machine, o checker.Options) (*result.Run, error) {
	found, err := checker.Check(ctx, m, o)
	if err != nil {
		return nil, err
	}
	run := result.NewRun(m, o.Properties)
	run.Settle(found) // fills in the counts and verdicts of the search
	return run, nil
}

// check returns the response to [OpCheck]: the verdict of the property that the request names, or of the default
// properties if it names none.
func (r *Request) check(ctx context.Context, e *model.Entry, m *machine.Machine, progress func(uint64)) (*CheckResult, error) {
	o := searchOptions(progress)
	property, err := r.Path.propertyIndex(m)
	if err != nil {
		return nil, err
	}
	if property >= 0 {
		o.Properties = []int{property}
	}
	run, err := search(ctx, m, o)
	if err != nil {
		return nil, err
	}
	c := newCheckResult(run)
	c.First = firstPath(e, run) // the most interesting counterexample or witness
	// The assessment says which outcomes of the bug report the fixes prevent. It needs such a report, some fix, and a
	// complete search for all properties.
	if e.Outcomes == nil || !r.Selection.Fixes() || property >= 0 || run.Incomplete != "" {
		return c, nil
	}
	a, err := assess(ctx, e, r.Selection, o)
	if err != nil {
		return nil, err
	}
	if a.Outcomes != nil { // the searches cover some outcome
		mark, text := a.Summary()
		c.Assessment, c.Summary = a, mark+" "+text
	}
	return c, nil
}

// newCheckResult converts the result of a search into the form that the page shows, with a path for each counterexample
// and witness.
func newCheckResult(run *result.Run) *CheckResult {
	m := run.Machine
	c := &CheckResult{
		States: run.Distinct, Cut: run.Cut, Exhausted: run.Exhausted, Incomplete: run.Incomplete,
		Passed: run.Passed(), Bounds: traces.Bounds(*run),
	}
	if run.Fault != nil { // a spec error, with the behaviour that leads to it; the page gets only the error
		c.Fault = run.Fault.Fault.Error()
	}
	for _, r := range run.Results {
		res := PropertyResult{Property: r.Property, Verdict: r.Verdict, Status: r.Status(), Gap: r.Gap}
		res.Meaning = meaning(&m.Properties[m.Property(r.Property)], r.Verdict)
		if r.Behaviour != nil {
			res.Path = newPath(m, r.Behaviour, r.Property)
		}
		c.Results = append(c.Results, res)
	}
	return c
}

// firstPath returns the most interesting path of a run, or nil if it has none. In this order, it looks for
// a problem of the bug report, a violation that is no known gap, a spec error, a known gap, and a witness.
//
// A known gap is a property that the fix is documented to leave violated.
func firstPath(e *model.Entry, run *result.Run) *Path {
	if e.Outcomes != nil {
		const withFixes = false // it affects only the verdicts on the outcomes, not the list of problems
		for _, p := range traces.Assess(e.Outcomes, []result.Run{*run}, withFixes).Problems() {
			if p.Result.Behaviour != nil {
				return newPath(run.Machine, p.Result.Behaviour, p.Property)
			}
		}
	}
	first := func(status result.Status) *Path {
		for _, r := range run.Results {
			if r.Behaviour != nil && r.Status() == status {
				return newPath(run.Machine, r.Behaviour, r.Property)
			}
		}
		return nil
	}
	var specError *Path
	if run.Fault != nil {
		specError = newPath(run.Machine, run.Fault, "") // it belongs to no property
	}
	witness := first(result.Passed) // among passed properties, only witnesses have a behaviour
	return cmp.Or(first(result.Failed), specError, first(result.KnownGap), witness)
}

// assess returns the assessment that mc check prints for a selection with fixes: which outcomes (the failures that the
// bug report describes) the fixes prevent.
//
// If sel names a default scenario, assess searches all default scenarios, since a fix must prevent an outcome in each.
func assess(ctx context.Context, e *model.Entry, sel model.Selection, o checker.Options) (*traces.Assessment, error) {
	scenarios := catalog.DefaultScenarios(e)
	if !slices.Contains(scenarios, sel.Scenario) {
		scenarios = []string{sel.Scenario}
	}
	// Verdicts suffice, so ask for the counterexample of no property.
	o.Behaviours = []int{}
	searchWith := func(scenario string, fix []string) (*result.Run, error) {
		m, err := e.Machine(model.Selection{Scenario: scenario, Set: sel.Set, Fix: fix})
		if err != nil {
			return nil, err
		}
		return search(ctx, m, o)
	}
	var runs []result.Run
	for _, scenario := range scenarios {
		fixed, err := searchWith(scenario, sel.Fix)
		if err != nil {
			return nil, err
		}
		unfixed, err := searchWith(scenario, nil)
		if err != nil {
			return nil, err
		}
		fixed.Compare(unfixed) // records in fixed what the verdicts are without the fixes
		runs = append(runs, *fixed)
	}
	const withFixes = true
	return traces.Assess(e.Outcomes, runs, withFixes), nil
}

// extend returns the response to [OpExtend]: the path, continued to the nearest violation of a safety property. It is
// nil if no violation is reachable, and an error if the search was incomplete.
func (p *Path) extend(ctx context.Context, m *machine.Machine, progress func(uint64)) (*Path, error) {
	b, err := takeSteps(ctx, m, func() (*machine.Behaviour, error) { return p.followAll(m) })
	if err != nil {
		return nil, err
	}
	// Search a copy of the machine that starts where the path ends.
	fromEnd := *m
	fromEnd.Init = [][]byte{lastState(b)}
	o := searchOptions(progress)
	o.StopAtFirst = true
	// Of the default properties, leave out witnesses, which are no violations, and temporal properties, which are about
	// a whole behaviour and not only its rest.
	o.Properties = slices.DeleteFunc(m.Requested(nil), func(i int) bool {
		kind := m.Properties[i].Kind
		return kind.Temporal() || kind == machine.Witness
	})
	run, err := checker.Check(ctx, &fromEnd, o)
	if err != nil {
		return nil, err
	}
	for _, r := range run.Results {
		if r.Behaviour != nil {
			steps := slices.Concat(p.Steps, newPath(m, r.Behaviour, r.Property).Steps)
			return &Path{Initial: p.Initial, Steps: steps, Loop: machine.NoLoop, Property: r.Property}, nil
		}
	}
	if run.Incomplete != "" {
		return nil, errors.New(run.Incomplete)
	}
	return nil, nil
}
