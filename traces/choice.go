package traces

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/model/machine"
)

// Behaviour is a trace in a document, with the results that it shows.
type Behaviour struct {
	*machine.Trace
	Result *machine.Result   // nil for a spec error
	Also   []*machine.Result // results of other properties with the same trace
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
		also.add(map[machine.Verdict]string{machine.Violated: "violates", machine.Reached: "reaches"}[r.Verdict], r.Property)
	}
	return strings.Join(also.format("this also %[2]s %[1]s"), "; ")
}

// Choice selects which behaviours of a document are printed, and how.
type Choice struct {
	Scenarios, Properties []string // each named one gets a behaviour of its own
	All                   bool     // print all counterexamples, not only the first
	Brief                 int      // if not 0, print one line for each spec, with this width of the names
	More                  string   // how to see the others, printed after their number
	Text                  TextOptions
	// Command returns the command line that finds a trace. It may be nil.
	Command func(*machine.Trace) string
}

// bySpec groups runs by spec.
func bySpec(runs []machine.Run) (specs [][]machine.Run) {
	for i := range runs {
		if i == 0 || runs[i].Spec != runs[i-1].Spec {
			specs = append(specs, nil)
		}
		last := &specs[len(specs)-1]
		*last = append(*last, runs[i])
	}
	return specs
}

// First returns the first behaviour that Report would print, or nil. Formats for a single
// behaviour use it.
func (c *Choice) First(d *Document) *Behaviour {
	for _, runs := range bySpec(d.Runs) {
		if shown, _ := c.Of(runs); len(shown) > 0 {
			return &shown[0]
		}
	}
	return nil
}

// Of returns the behaviours to print for the runs of one spec, and the number of omitted
// ones. If the spec models a bug, it selects the first counterexample: authors list the scenario and
// the property first that show the bug. Otherwise it selects a shortest one. It selects a spec error
// only if there is no counterexample. Each scenario and property that c names gets its own
// behaviour.
func (c *Choice) Of(runs []machine.Run) (shown []Behaviour, others int) {
	all := behaviours(runs, c.Properties)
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

// better reports whether to print b and not a, which comes before it.
func better(b, a *Behaviour, first bool) bool {
	if (b.Fault == "") != (a.Fault == "") {
		return b.Fault == ""
	}
	return !first && len(b.Steps) < len(a.Steps)
}

// key returns the scenario and property of a trace, if c names them.
func (c *Choice) key(t *machine.Trace) (key [2]string) {
	if slices.Contains(c.Scenarios, t.Config.Scenario) {
		key[0] = t.Config.Scenario
	}
	if slices.Contains(c.Properties, t.Property) {
		key[1] = t.Property
	}
	return key
}

// behaviours returns the spec errors, unexpected counterexamples and named results.
// Properties that share a trace are merged.
func behaviours(runs []machine.Run, named []string) (all []Behaviour) {
	for i := range runs {
		first := len(all)
		if f := runs[i].FaultTrace; f != nil {
			all = append(all, Behaviour{Trace: f})
		}
		for j := range runs[i].Results {
			r := &runs[i].Results[j]
			if r.Trace == nil || (r.Verdict == machine.Reached || r.Known()) && !slices.Contains(named, r.Property) {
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
