package traces

import (
	"cmp"
	"fmt"
	"io"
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

// otherResults returns sentences about the other properties that the trace violates or
// reaches.
func (b *Behaviour) otherResults() (lines []string) {
	for _, k := range []struct {
		verb    string
		verdict machine.Verdict
	}{{"violates", machine.Violated}, {"reaches", machine.Reached}} {
		var names []string
		for _, r := range b.Also {
			if r.Verdict == k.verdict {
				names = append(names, r.Property)
			}
		}
		if len(names) > 0 {
			lines = append(lines, "this also "+k.verb+" "+strings.Join(names, ", "))
		}
	}
	return lines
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

// BySpec groups runs by spec.
func BySpec(runs []machine.Run) (specs [][]machine.Run) {
	for i := range runs {
		if i == 0 || runs[i].Spec != runs[i-1].Spec {
			specs = append(specs, nil)
		}
		last := &specs[len(specs)-1]
		*last = append(*last, runs[i])
	}
	return specs
}

// Report writes the results of one spec and the selected behaviours. After a search,
// causality.AddTraces must have added the traces of these.
func Report(w io.Writer, runs []machine.Run, c *Choice) error {
	p := newPrinter(c.Text)
	shown, others := c.Of(runs)
	if c.Brief > 0 && !slices.ContainsFunc(runs, func(r machine.Run) bool { return r.FaultTrace != nil }) {
		p.brief(runs, c.Brief)
		return p.writeTo(w)
	}
	p.title = selection(runs[0].Spec, runs[0].Bug, inCommon(runs))
	p.para(0, 2, span{strong, p.title})
	p.blank()
	for i := range shown {
		p.behaviour(&shown[i])
		p.blank()
	}
	p.told = len(shown) > 0
	p.fixes(runs)
	p.summary(runs, c.Text.Coverage)
	if others > 0 {
		text := strings.TrimSpace(Plural(uint64(others), "other counterexample") + " " + c.More)
		if b := shortest(behaviours(runs, c.Properties)); len(shown) > 0 && len(b.Steps) < len(shown[0].Steps) {
			text += "; the shortest has " + Plural(uint64(len(b.Steps)-1), "step")
		}
		p.para(2, 4, span{normal, text})
	}
	p.blank()
	return p.writeTo(w)
}

// shortest returns the behaviour with the fewest steps.
func shortest(all []Behaviour) Behaviour {
	return slices.MinFunc(all, func(a, b Behaviour) int { return len(a.Steps) - len(b.Steps) })
}

// brief prints a line with the first failure of a spec, or the number of properties that hold.
// It needs no traces.
func (p *printer) brief(runs []machine.Run, names int) {
	name := padRight(runs[0].Spec, names) + "  "
	about := ""
	if runs[0].Bug != "" {
		about = runs[0].Bug + "  "
	}
	mark, s, text := "✓ ", good, ""
	if r := firstFailure(runs); r != nil {
		mark, s, text = "✗ ", bad, cmp.Or(r.Meaning, r.Property+" is "+string(r.Verdict))
	} else if i := slices.IndexFunc(runs, func(r machine.Run) bool { return r.Incomplete != "" }); i >= 0 {
		mark, s, text = "? ", strong, "incomplete: "+runs[i].Incomplete
	} else {
		text = heldText(runs)
	}
	p.para(0, names+4+columns(about), span{s, mark}, span{strong, name}, span{faint, about}, span{normal, text})
}

// heldText describes the results of searches without a failure.
func heldText(runs []machine.Run) string {
	names, gaps := properties(runs), 0
	for _, name := range names {
		if slices.ContainsFunc(runs, func(r machine.Run) bool { res := r.Result(name); return res != nil && res.Known() }) {
			gaps++
		}
	}
	switch {
	case gaps == 1:
		return "the bug is gone; 1 other problem remains"
	case gaps > 1:
		return fmt.Sprintf("the bug is gone; %d other problems remain", gaps)
	case len(names) == 1:
		return "1 property holds"
	}
	return fmt.Sprintf("%d properties hold", len(names))
}

// firstFailure returns the first result that is not as expected, or nil.
func firstFailure(runs []machine.Run) *machine.Result {
	for i := range runs {
		for j := range runs[i].Results {
			if r := &runs[i].Results[j]; statusOf(r) == failed {
				return r
			}
		}
	}
	return nil
}

// Text returns a behaviour as Report prints it.
func (b *Behaviour) Text(o TextOptions) string {
	p := newPrinter(o)
	p.behaviour(b)
	return p.buf.String()
}

func (p *printer) behaviour(b *Behaviour) {
	if p.where = (machine.Location{}); b.Result != nil {
		p.where = b.Result.Location
	}
	p.text(b.Trace)
	if b.Result != nil {
		p.explain(b.Result)
	}
	p.lasts(b.Trace)
	if !p.full {
		return
	}
	for i, line := range b.otherResults() {
		if i > 0 {
			p.blank()
		}
		p.para(8, 8, span{normal, line})
	}
}

// First returns the first behaviour that Report would print, or nil. Formats for a single
// behaviour use it.
func (c *Choice) First(d *Document) *Behaviour {
	for _, runs := range BySpec(d.Runs) {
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
	chosen := map[int]bool{}
	for _, i := range best {
		chosen[i] = true
	}
	for i, b := range all {
		if chosen[i] {
			shown = append(shown, b)
		}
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
