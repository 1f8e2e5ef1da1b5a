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
	"mc/internal/result"
	"mc/model"
	"mc/traces"
)

// Checked is the result of a search.
type Checked struct {
	States     uint64   `json:"states"`
	Cut        uint64   `json:"cut"`       // states outside the spec's bound, which were not followed further
	Exhausted  bool     `json:"exhausted"` // all others were searched, not only until each property was decided
	Incomplete string   `json:"incomplete"`
	Fault      string   `json:"fault"`  // an error in the spec
	Passed     bool     `json:"passed"` // see machine.Run.Passed
	Bounds     string   `json:"bounds"`
	Results    []Result `json:"results"`
	// Assessment is the verdict on the outcomes of a bug report, as mc check prints it, and Summary is its
	// first line. They are only set for a spec with outcomes, and with a fix.
	Assessment *traces.Assessment `json:"assessment,omitempty"`
	Summary    string             `json:"summary"`
	First      *Path              `json:"first"` // what to show first: if possible, a counterexample that the fix prevents
}

// Result is the verdict on a property, with a counterexample or witness.
type Result struct {
	Property string         `json:"property"`
	Meaning  string         `json:"meaning"`
	Verdict  result.Verdict `json:"verdict"`
	Status   result.Status  `json:"status"`
	Gap      string         `json:"gap"` // why the fix leaves the property violated, if that is known
	Path     *Path          `json:"path"`
}

// meaning explains a verdict on a property, if necessary with the name of the property.
func meaning(p *machine.Property, v result.Verdict) string {
	if v == result.Holds {
		return cmp.Or(result.Meaning(p, v), p.Name+" holds")
	}
	if result.New(p, v).Expected {
		return p.Name + " is " + string(v) + "; expected: " + p.Doc
	}
	return cmp.Or(result.Meaning(p, v), p.Name+" is "+string(v))
}

// maxMemory is the maximum size of a search in bytes. Nobody can set it in a page, and a browser has
// little memory.
var maxMemory int64 = 512 << 20

// stepTimeout is the time after which a call of the spec's code is reported as a fault, as by mc check.
var stepTimeout = 10 * time.Second

func options(progress func(uint64)) checker.Options {
	return checker.Options{
		NoCoverage: true, MaxMemory: maxMemory, StepTimeout: stepTimeout,
		Progress: func(p checker.Progress) { progress(p.Distinct) },
	}
}

// search returns the obligations of m with their verdicts.
func search(ctx context.Context, m *machine.Machine, o checker.Options) (*result.Run, error) {
	run := result.NewRun(m, o.Properties)
	found, err := checker.Check(ctx, m, o)
	if err != nil {
		return nil, err
	}
	run.Settle(found)
	return run, nil
}

// assess returns the assessment that mc check prints for a selection with fixes. A default scenario
// stands for all of them, since a fix closes an outcome only if it does so in each one.
func assess(ctx context.Context, e *model.Entry, sel machine.Selection, o checker.Options) (*traces.Assessment, error) {
	scenarios := catalog.DefaultScenarios(e)
	if !slices.Contains(scenarios, sel.Scenario) {
		scenarios = []string{sel.Scenario}
	}
	o.Behaviours = []int{}
	var runs []result.Run
	for _, scenario := range scenarios {
		var both []*result.Run
		for _, fix := range [][]string{sel.Fix, nil} {
			m, err := e.Machine(machine.Selection{Scenario: scenario, Set: sel.Set, Fix: fix})
			if err != nil {
				return nil, err
			}
			run, err := search(ctx, m, o)
			if err != nil {
				return nil, err
			}
			both = append(both, run)
		}
		both[0].Compare(both[1])
		runs = append(runs, *both[0])
	}
	return traces.Assess(e.Outcomes, runs, true), nil
}

// check searches a configuration. If q.Path names a property, it checks only that one.
func (q *Question) check(ctx context.Context, e *model.Entry, m *machine.Machine, progress func(uint64)) (*Checked, error) {
	o := options(progress)
	if name := q.Path.Property; name != "" {
		if m.Property(name) < 0 {
			return nil, &machine.NameError{Kind: "property", Name: name, Have: propertyNames(m)}
		}
		o.Properties = []int{m.Property(name)}
	}
	run, err := search(ctx, m, o)
	if err != nil {
		return nil, err
	}
	c := checked(run)
	for _, p := range traces.Assess(e.Outcomes, []result.Run{*run}, false).Problems() {
		if e.Outcomes != nil && p.Result.Behaviour != nil {
			c.First = pathOf(m, p.Result.Behaviour, p.Property)
			break
		}
	}
	if e.Outcomes == nil || !q.On.Fixes() || o.Properties != nil || run.Incomplete != "" {
		return c, nil
	}
	a, err := assess(ctx, e, q.On, o)
	if err == nil && a.Outcomes != nil {
		mark, text := a.Summary()
		c.Assessment, c.Summary = a, mark+" "+text
	}
	return c, err
}

func propertyNames(m *machine.Machine) (names []string) {
	for _, p := range m.Properties {
		names = append(names, p.Name)
	}
	return names
}

// checked returns a run as the page reads it.
func checked(run *result.Run) *Checked {
	m := run.Machine
	c := &Checked{
		States: run.Distinct, Cut: run.Cut, Exhausted: run.Exhausted, Incomplete: run.Incomplete,
		Passed: run.Passed(), Bounds: traces.Bounds(run.Config),
	}
	best := 0
	if run.Fault != nil {
		c.Fault, c.First, best = run.Fault.Fault.Error(), pathOf(m, run.Fault, ""), 2
	}
	for _, r := range run.Results {
		p := m.Property(r.Property)
		res := Result{Property: r.Property, Meaning: meaning(&m.Properties[p], r.Verdict), Verdict: r.Verdict, Status: r.Status(), Gap: r.Gap}
		if r.Behaviour != nil {
			res.Path = pathOf(m, r.Behaviour, r.Property)
			worth := 1
			switch {
			case r.Verdict == result.Violated && r.Gap == "":
				worth = 3
			case r.Verdict == result.Violated:
				worth = 2
			}
			if worth > best {
				best, c.First = worth, res.Path
			}
		}
		c.Results = append(c.Results, res)
	}
	return c
}

// find returns the path with the fewest additional steps that violate a property, or nil. It does
// not judge temporal properties.
func (q *Question) find(ctx context.Context, m *machine.Machine, progress func(uint64)) (*Path, error) {
	b, err := q.Path.takeAll(m)
	if err != nil {
		return nil, err
	}
	from, o := *m, options(progress)
	from.Init = [][]byte{b.States[b.Steps()]}
	o.StopAtFirst = true
	o.Properties = slices.DeleteFunc(m.Requested(nil), func(i int) bool {
		k := m.Properties[i].Kind
		return k.Temporal() || k == machine.Witness
	})
	run, err := checker.Check(ctx, &from, o)
	if err != nil {
		return nil, err
	}
	for _, r := range run.Results {
		if r.Behaviour != nil {
			more := pathOf(m, r.Behaviour, r.Property)
			more.Initial, more.Steps, more.Loop = q.Path.Initial, slices.Concat(q.Path.Steps, more.Steps), -1
			return more, nil
		}
	}
	if run.Incomplete != "" {
		err = errors.New(run.Incomplete)
	}
	return nil, err
}
