package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mc/checker"
	"mc/model/machine"
)

// Checked is the result of a search.
type Checked struct {
	States     uint64   `json:"states"`
	Cut        uint64   `json:"cut"`       // states outside the spec's bound, which were not followed further
	Exhausted  bool     `json:"exhausted"` // all others were searched, not only until each property was decided
	Incomplete string   `json:"incomplete"`
	Fault      string   `json:"fault"` // an error in the spec
	Results    []Result `json:"results"`
	First      *Path    `json:"first"` // what to show first: if possible, a counterexample that the fix prevents
}

// Result is the verdict on a property, with a counterexample or witness.
type Result struct {
	Property string          `json:"property"`
	Meaning  string          `json:"meaning"`
	Verdict  machine.Verdict `json:"verdict"`
	Gap      string          `json:"gap"` // why the fix leaves the property violated, if that is known
	Path     *Path           `json:"path"`
}

// meaning explains a verdict on a property, if necessary with the name of the property.
func meaning(p *machine.Property, v machine.Verdict) string {
	if v == machine.Holds {
		return cmp.Or(p.Means(v), p.Name+" holds")
	}
	if v == machine.Violated && p.Violated == "" && p.Doc != "" {
		return "this is not true: " + p.Doc
	}
	return cmp.Or(p.Means(v), p.Name+" is "+string(v))
}

// maxMemory is the maximum size of a search in bytes. Nobody can set it in a page, and a browser has
// little memory.
var maxMemory int64 = 512 << 20

func options(progress func(uint64)) checker.Options {
	return checker.Options{NoCoverage: true, MaxMemory: maxMemory, Progress: func(p checker.Progress) { progress(p.Distinct) }}
}

func check(ctx context.Context, m *machine.Machine, progress func(uint64)) (*Checked, error) {
	run, err := checker.Check(ctx, m, options(progress))
	if err != nil {
		return nil, err
	}
	c := &Checked{States: run.Distinct, Cut: run.Cut, Exhausted: run.Exhausted, Incomplete: run.Incomplete}
	best := 0
	if run.Fault != nil {
		c.Fault, c.First, best = run.Fault.Fault.Error(), pathOf(m, run.Fault, ""), 2
	}
	for _, r := range run.Results {
		p := m.Property(r.Property)
		res := Result{Property: r.Property, Meaning: meaning(&m.Properties[p], r.Verdict), Verdict: r.Verdict, Gap: r.Gap}
		if r.Behaviour != nil {
			res.Path = pathOf(m, r.Behaviour, r.Property)
			worth := 1
			switch {
			case r.Verdict == machine.Violated && r.Gap == "":
				worth = 3
			case r.Verdict == machine.Violated:
				worth = 2
			}
			if worth > best {
				best, c.First = worth, res.Path
			}
		}
		c.Results = append(c.Results, res)
	}
	return c, nil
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
	o.Properties = slices.DeleteFunc(m.Asked(nil), func(i int) bool {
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
