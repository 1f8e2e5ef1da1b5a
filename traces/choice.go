package traces

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/internal/result"
)

// Behaviour is a trace in a document, with the results that it shows.
type Behaviour struct {
	*result.Trace
	Result *result.Result   // nil for a spec error
	Also   []*result.Result // results of other properties with the same trace
}

// Title returns a one-line description.
func (b *Behaviour) Title() string {
	what := b.Property
	if b.Trace.Fault != "" {
		what = "spec error"
	}
	return Plain(strings.TrimSpace(b.Spec+" "+b.Config.Scenario) + ": " + what)
}

// otherResults names the other properties that the trace violates or reaches, or returns "".
func (b *Behaviour) otherResults() string {
	var also groups
	for _, r := range b.Also {
		also.add(map[result.Verdict]string{result.Violated: "violates", result.Reachable: "reaches"}[r.Verdict], r.Property)
	}
	return strings.Join(also.format("this also %[2]s %[1]s"), "; ")
}

// Choice selects which behaviours of a document are printed, and how.
type Choice struct {
	Scenarios, Properties []string // each named one gets a behaviour of its own
	All                   bool     // print all counterexamples, not only the first
	Brief                 int      // if not 0, print one line for each spec, with this width of the names
	More                  string   // how to see the others, printed after their number
	Gaps                  bool     // known gaps are shown if there is no other counterexample
	Text                  TextOptions
	// Explore returns the command that opens a trace in a browser. If it is not nil, a line after the
	// counterexamples says how to get their graphs.
	Explore func(*result.Trace) string
}

// bySpec splits runs where the spec changes.
func bySpec(runs []result.Run) (specs [][]result.Run) {
	for len(runs) > 0 {
		n := 1
		for n < len(runs) && runs[n].Spec == runs[0].Spec {
			n++
		}
		specs, runs = append(specs, runs[:n:n]), runs[n:]
	}
	return specs
}

// Firsts returns the first behaviour that Report would print for each spec that has one.
func (c *Choice) Firsts(d *Document) (all []Behaviour) {
	for _, runs := range bySpec(d.Runs) {
		if shown, _ := c.Of(runs, d.Assessment(runs[0].Spec)); len(shown) > 0 {
			all = append(all, shown[0])
		}
	}
	return all
}

// Each returns the behaviours that deserve a picture each: those that Report would print, and one for
// each outcome of a report that is reachable. With fixes, it adds one for each problem that remains.
func (c *Choice) Each(d *Document) (all []Behaviour) {
	add := func(b Behaviour) {
		if b.Trace != nil && !slices.ContainsFunc(all, func(o Behaviour) bool { return o.Trace == b.Trace }) {
			all = append(all, b)
		}
	}
	for _, runs := range bySpec(d.Runs) {
		a := d.Assessment(runs[0].Spec)
		shown, _ := c.Of(runs, a)
		for _, b := range shown {
			add(b)
		}
		if a == nil {
			a = Assess(nil, runs, true)
		}
		problems := a.Problems()
		if reached := len(problems) - len(a.Others); reached > 0 && !a.Fixed {
			problems = problems[:reached]
		}
		for _, p := range problems {
			add(Behaviour{Trace: p.Result.Trace, Result: p.Result})
		}
	}
	return all
}

// wanted reports whether the trace of a result is a candidate for printing.
func (c *Choice) wanted(r *result.Result) bool {
	everything := c.All && slices.Contains(c.Properties, "all")
	return everything || r.Status() == result.Failed || slices.Contains(c.Properties, r.Property) || c.All && r.Fails()
}

// Of returns the behaviours to print for the runs of one spec, and the number of omitted
// ones. The assessment may be nil. If the spec models a bug, Of selects the counterexample of the first
// outcome, or else the first one: authors list the scenario and
// the property first that show the bug. Otherwise it selects a shortest one. It selects a spec error
// only if there is no counterexample. Each scenario and property that c names gets its own
// behaviour.
func (c *Choice) Of(runs []result.Run, a *Assessment) (shown []Behaviour, others int) {
	all := behaviours(runs, c.wanted)
	if all == nil && c.Gaps {
		all = behaviours(runs, (*result.Result).Fails)
	}
	if a != nil && len(a.Problems()) > 0 {
		all = moveToFront(all, a.Problems()[0].Result)
	}
	if c.All {
		return all, 0
	}
	best := map[[2]string]int{}
	for i, b := range all {
		keys := [][2]string{c.key(b.Trace)}
		for _, r := range b.Also {
			keys = append(keys, c.key(r.Trace))
		}
		for _, key := range keys {
			if j, ok := best[key]; !ok || better(&b, &all[j], runs[0].Bug != "") {
				best[key] = i
			}
		}
	}
	for _, i := range slices.Compact(slices.Sorted(maps.Values(best))) {
		shown = append(shown, all[i])
	}
	return shown, len(all) - len(shown)
}

// moveToFront makes the behaviour that shows a result the first one, under the name of that result.
func moveToFront(all []Behaviour, r *result.Result) []Behaviour {
	for i, b := range all {
		if at := slices.Index(b.Also, r); at >= 0 {
			b.Also[at], b.Result, b.Trace = b.Result, r, r.Trace
		}
		if b.Result == r {
			return slices.Insert(slices.Delete(all, i, i+1), 0, b)
		}
	}
	return all
}

// better reports whether to print b and not a, which comes before it.
func better(b, a *Behaviour, first bool) bool {
	if (b.Fault == "") != (a.Fault == "") {
		return b.Fault == ""
	}
	return !first && b.Length() < a.Length()
}

// key returns the scenario and property of a trace, if c names them.
func (c *Choice) key(t *result.Trace) (key [2]string) {
	if slices.Contains(c.Scenarios, t.Config.Scenario) {
		key[0] = t.Config.Scenario
	}
	if slices.Contains(c.Properties, t.Property) {
		key[1] = t.Property
	}
	return key
}

// behaviours returns the spec errors, and the traces of the wanted results.
// Properties that share a trace are merged.
func behaviours(runs []result.Run, wanted func(*result.Result) bool) (all []Behaviour) {
	for i := range runs {
		first := len(all)
		if f := runs[i].FaultTrace; f != nil {
			all = append(all, Behaviour{Trace: f})
		}
		for j := range runs[i].Results {
			r := &runs[i].Results[j]
			if r.Trace == nil || !wanted(r) {
				continue
			}
			same := slices.IndexFunc(all[first:], func(b Behaviour) bool {
				return b.Fault == "" && b.Loop == r.Trace.Loop && reflect.DeepEqual(b.Steps, r.Trace.Steps)
			})
			if same >= 0 {
				all[first+same].Also = append(all[first+same].Also, r)
			} else {
				all = append(all, Behaviour{Trace: r.Trace, Result: r})
			}
		}
	}
	return all
}
