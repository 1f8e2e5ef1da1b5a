// Package inspect finds errors in specs by evaluating sample states: guards that write,
// steps and properties that are not deterministic, renamings of symmetric sets that do
// not commute with the actions, and drawings that fail. A search may miss these errors or
// give wrong results because of them. Package modeltest reports them in tests, and mc vet
// on the command line.
package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"strings"

	"mc/model"
	"mc/model/machine"
)

// Budget limits the inspection of each configuration. The configurations are the
// defaults, the scenarios and the claims of a spec, with and without its fix.
type Budget struct {
	States int // states to explore breadth-first; 0 means 2,000
	Walks  int // random walks; 0 means 20
	Steps  int // steps of each walk; 0 means 200
	Seed   uint64
}

// Filled returns the budget with defaults in place of zeros.
func (b Budget) Filled() Budget {
	orElse := func(n *int, def int) {
		if *n == 0 {
			*n = def
		}
	}
	orElse(&b.States, 2000)
	orElse(&b.Walks, 20)
	orElse(&b.Steps, 200)
	return b
}

func (b Budget) String() string {
	b = b.Filled()
	return fmt.Sprintf("%d states and %d walks of %d steps each", b.States, b.Walks, b.Steps)
}

// Problem is an error in a spec.
type Problem struct {
	Location machine.Location  // of the action, property or spec
	Text     string            // without the name of the spec
	kind     machine.FaultKind // if it is a fault
}

// Inspection is the result of an inspection.
type Inspection struct {
	Problems []Problem // without duplicates
	States   int       // number of states inspected in all configurations
	// Idle lists parameters of actions that were taken, but had the same effect for
	// all values of the parameter.
	Idle []Parameter
}

// Parameter identifies a parameter of an action.
type Parameter struct {
	Action string
	At     int // index of the parameter
}

// Spec inspects a spec in all its configurations. It reports
//   - configurations that cannot be built, and unknown names in claims;
//   - guards, properties and bounds that write to the state, and panics;
//   - steps and properties that give another result when they are evaluated again;
//   - steps that lead to another state when they are taken alone;
//   - renamings of symmetric sets that do not commute with the actions or change a
//     property;
//   - drawings on unknown lanes, pictures with two rows of the same label, and String, Draw and
//     Picture functions that panic.
//
// When ctx ends, Spec returns what it has found.
func (b Budget) Spec(ctx context.Context, e *model.Entry) *Inspection {
	x := &inspector{ctx: ctx, budget: b.Filled(), entry: e, told: map[Problem]bool{}, matters: map[Parameter]bool{}, unsure: map[machine.Location]bool{}}
	x.claims()
	for _, c := range e.Cases() {
		m, err := e.Machine(c.Selection)
		if err != nil {
			x.report(e.Location(), "%v", unnamed(err))
			continue
		}
		x.explore(m)
	}
	if ctx.Err() == nil {
		x.idle()
	}
	x.seen.Problems = slices.DeleteFunc(x.seen.Problems, func(p Problem) bool {
		return x.unsure[p.Location] && p.kind != machine.NotAFunction
	})
	return &x.seen
}

// unnamed returns the text of an error of Entry.Machine without the name of the spec.
func unnamed(err error) string {
	if all, ok := err.(interface{ Unwrap() []error }); ok {
		var texts []string
		for _, one := range all.Unwrap() {
			texts = append(texts, unnamed(one))
		}
		return strings.Join(texts, "; ")
	}
	if spec := new(machine.SpecError); errors.As(err, &spec) {
		return unnamed(spec.Err)
	}
	if selection := new(machine.SelectionError); errors.As(err, &selection) {
		return unnamed(selection.Err)
	}
	return err.Error()
}

// claims reports claims about properties that do not exist.
func (x *inspector) claims() {
	for _, c := range x.entry.Claims {
		for i := range c.Cases {
			for _, sel := range c.Cases[i].Selections() {
				m, err := x.entry.Machine(sel)
				if err != nil {
					continue // exploring it reports the error
				}
				for _, name := range c.Cases[i].Properties() {
					if m.Property(name) < 0 {
						x.report(x.entry.Location(), "claim %s: no property %s", c.ID, name)
					}
				}
			}
		}
	}
}

// inspector inspects the states of one machine after another.
type inspector struct {
	ctx     context.Context
	budget  Budget
	entry   *model.Entry
	seen    Inspection
	told    map[Problem]bool
	unsure  map[machine.Location]bool // actions and properties that are not deterministic
	matters map[Parameter]bool        // whether the value made a difference so far

	m          *machine.Machine
	w          *machine.Worker
	one, again *machine.Batch
	judged     []int // properties of steps
	guarantees []int
	lots       *rand.Rand
	drawn      map[machine.Label]int
	prints     []print
	seed       maphash.Seed
}

// maxOrders limits the orders of members that are tried to find the representative of a
// state. If there are more, renaming is not checked.
const maxOrders = 1 << 14

// drawings limits how often the drawing of an action instance is checked.
const drawings = 5

func (x *inspector) report(at machine.Location, format string, a ...any) {
	x.add(Problem{Location: at, Text: fmt.Sprintf(format, a...)})
}

// reportUnsteady reports that something is not deterministic.
func (x *inspector) reportUnsteady(at machine.Location, format string, a ...any) {
	x.add(Problem{Location: at, Text: fmt.Sprintf(format, a...), kind: machine.NotAFunction})
}

// add adds a problem that is not known yet.
func (x *inspector) add(p Problem) {
	if !x.told[p] {
		x.told[p] = true
		x.seen.Problems = append(x.seen.Problems, p)
	}
}

func (x *inspector) fault(f *machine.Fault) { x.add(ProblemOf(x.m, x.entry, f)) }

// ProblemOf returns a fault as a problem, located at the action, property or spec that
// caused it. The text leaves out the arguments of the action, which depend on the state.
func ProblemOf(m *machine.Machine, e *model.Entry, f *machine.Fault) Problem {
	p := Problem{Location: e.Location(), Text: f.Error(), kind: f.Kind}
	switch c := f.Call; {
	case c == nil:
	case c.Kind == machine.CallProperty:
		p.Location = m.Properties[c.Property].Location()
	case c.Kind == machine.CallStep:
		a := &m.Actions[m.ActionOf(c.Label)]
		of := *f
		if of.Where = "action " + a.Name; f.Kind == machine.Writes {
			of.Where = "guard of " + a.Name
		}
		p.Location, p.Text = a.Location(), of.Error()
	}
	return p
}

func (x *inspector) explore(m *machine.Machine) {
	x.m, x.w, x.one, x.again = m, m.NewWorker(), m.NewBatch(16), m.NewBatch(16)
	x.w.StopWhen(func(tried int) bool { return tried > maxOrders })
	x.judged, x.guarantees, x.drawn = nil, nil, map[machine.Label]int{}
	x.lots = rand.New(rand.NewPCG(x.budget.Seed, 2))
	x.prints, x.seed = x.prints[:0], maphash.MakeSeed()
	for i, p := range m.Properties {
		if !p.Question {
			x.guarantees = append(x.guarantees, i)
		}
		if p.Kind.Scope() == machine.OnSteps {
			x.judged = append(x.judged, i)
		}
	}
	x.values()
	if len(m.Init) == 0 {
		x.report(x.entry.Location(), "no initial state")
		return
	}
	known := map[string]bool{}
	var queue [][]byte
	add := func(s []byte) {
		if !known[string(s)] && len(known) < x.budget.States {
			known[string(s)] = true
			queue = append(queue, slices.Clone(s))
		}
	}
	for _, s := range m.Init {
		add(s)
	}
	for ; len(queue) > 0 && x.ctx.Err() == nil; queue = queue[1:] {
		if x.look(queue[0]) {
			for i := range x.one.Len() {
				add(x.one.State(i))
			}
		}
	}
	r := rand.New(rand.NewPCG(x.budget.Seed, 1))
	for range x.budget.Walks {
		s := m.Init[r.IntN(len(m.Init))]
		for range x.budget.Steps {
			if x.ctx.Err() != nil || !x.look(s) || x.one.Len() == 0 {
				break
			}
			s = slices.Clone(x.one.State(r.IntN(x.one.Len())))
		}
	}
	if x.ctx.Err() == nil {
		x.lookBack()
	}
}

// values checks the names of the parameters' values.
func (x *inspector) values() {
	for i := range x.m.Actions {
		a := &x.m.Actions[i]
		for _, d := range a.Params {
			for _, v := range d.Values {
				if panicked(v) {
					x.report(a.Location(), "action %s: parameter %s: its String method panics: %s", a.Name, d.Name, v)
				}
			}
		}
	}
}

// panicked reports whether package fmt printed a panic of a String method, as its documentation
// describes.
func panicked(text string) bool { return strings.Contains(text, "(PANIC=") }

// look checks a state and its successors, and stores the successors in x.one. It reports
// whether the exploration can go on from them.
func (x *inspector) look(s []byte) bool {
	x.seen.States++
	x.one.Truncate(0)
	x.again.Truncate(0)
	within, fault := x.w.Within(s)
	if fault == nil && within { // outside the bound, the actions need not make sense
		_, fault = x.w.Terminal(s)
	}
	if fault == nil && within {
		fault = x.w.Expand(s, x.one)
	}
	if fault == nil && within {
		fault = x.w.Expand(s, x.again)
	}
	if fault != nil {
		x.fault(fault)
		return false
	}
	if err := x.m.PictureError(s); err != nil {
		x.report(x.entry.Location(), "%v", err)
	}
	sound := true
	for i := range x.m.Properties {
		v, f := x.w.Values(i, s)
		if f != nil {
			x.fault(f)
			sound = false
			continue
		}
		if again, _ := x.w.Values(i, s); v != again {
			x.fickle(i)
			sound = false
		}
	}
	if !sound || !within {
		return false
	}
	if l, differs := machine.FirstDifference(x.one, 0, x.again); differs {
		x.unsteady(l)
		return false
	}
	for i, l := range x.one.Labels {
		t := x.one.State(i)
		next, blocked, f := x.w.Step(s, l)
		if f != nil || blocked != "" || !slices.Equal(next, t) {
			x.unsteady(l)
		}
		for _, p := range x.judged {
			at, f := x.w.JudgeStep(s, t, []int{p})
			if f != nil {
				x.fault(f)
			} else if again, _ := x.w.JudgeStep(s, t, []int{p}); again != at {
				x.fickle(p)
			}
		}
		if x.drawn[l]++; x.drawn[l] <= drawings {
			x.drawing(s, t, l)
		}
	}
	if len(x.m.Symmetry) > 0 {
		if f := x.m.CheckSymmetry(x.w, s, x.guarantees, 1, x.lots); f != nil && f != machine.Stopped {
			x.fault(f)
		}
	}
	x.compareValues()
	x.prints = append(x.prints, x.print(s))
	return true
}

// fickle reports a property that is not deterministic, and unsteady such an action. Other
// problems at the same place are consequences and are dropped.
func (x *inspector) fickle(property int) {
	p := &x.m.Properties[property]
	x.unsure[p.Location()] = true
	x.reportUnsteady(p.Location(), "property %s: %s: it was true and false of one state", p.Name, machine.NotAFunction)
}

func (x *inspector) unsteady(l machine.Label) {
	a := &x.m.Actions[x.m.ActionOf(l)]
	x.unsure[a.Location()] = true
	x.reportUnsteady(a.Location(), "action %s: %s: expanding one state twice gave different successors", a.Name, machine.NotAFunction)
}

// print is a summary of the successors and properties of a state.
type print struct {
	state []byte
	steps []uint64 // for each successor, a hash of its instance and its bytes
	by    []machine.Label
	truth []byte // for each property
}

func (x *inspector) print(s []byte) print {
	p := print{state: slices.Clone(s), truth: x.truth(s)}
	for i, l := range x.one.Labels {
		p.by = append(p.by, l)
		p.steps = append(p.steps, maphash.Bytes(x.seed, x.one.State(i)))
	}
	return p
}

func (x *inspector) truth(s []byte) (all []byte) {
	for i := range x.m.Properties {
		v, _ := x.w.Values(i, s)
		all = append(all, byte(v))
	}
	return all
}

// lookBack evaluates some states again in reverse order. This finds functions whose result
// depends on the time or on earlier calls.
func (x *inspector) lookBack() {
	for i := len(x.prints) - 1; i >= 0; i -= 4 {
		was := &x.prints[i]
		x.one.Truncate(0)
		if x.w.Expand(was.state, x.one) != nil {
			continue
		}
		now := x.print(was.state)
		for j := range max(len(was.by), len(now.by)) {
			switch {
			case j == len(was.by):
				x.unsteady(now.by[j])
			case j == len(now.by) || was.by[j] != now.by[j] || was.steps[j] != now.steps[j]:
				x.unsteady(was.by[j])
			default:
				continue
			}
			break
		}
		for n := range was.truth {
			if was.truth[n] != now.truth[n] {
				x.fickle(n)
			}
		}
	}
}

// compareValues records the parameters of which two values have different effects in the
// current state.
func (x *inspector) compareValues() {
	for i := range x.m.Actions {
		a := &x.m.Actions[i]
		from, _ := slices.BinarySearch(x.one.Labels, a.First)
		to, _ := slices.BinarySearch(x.one.Labels, a.First+machine.Label(a.Instances))
		if from == to {
			continue // all values do nothing
		}
		stride := a.Instances
		for at, d := range a.Params {
			stride /= len(d.Values)
			p := Parameter{a.Name, at}
			if len(d.Values) < 2 || x.matters[p] {
				continue
			}
			x.matters[p] = x.differ(a, from, to, stride, len(d.Values))
		}
	}
}

// differ reports whether instances that differ only in one parameter have different
// successors. The labels of neighbouring values are stride apart.
func (x *inspector) differ(a *machine.Action, from, to, stride, values int) bool {
	first := func(l machine.Label) machine.Label { // the instance with the first value
		n := int(l - a.First)
		return a.First + machine.Label(n-n/stride%values*stride)
	}
	alike := map[machine.Label]int{} // by that instance: number of enabled instances
	for i := from; i < to; i++ {
		l := first(x.one.Labels[i])
		alike[l]++
		if j, _ := slices.BinarySearch(x.one.Labels, l); x.one.Labels[j] != l || !slices.Equal(x.one.State(i), x.one.State(j)) {
			return true
		}
	}
	for _, n := range alike {
		if n < values {
			return true
		}
	}
	return false
}

// idle collects the parameters whose values never made a difference.
func (x *inspector) idle() {
	for p, matters := range x.matters {
		if !matters {
			x.seen.Idle = append(x.seen.Idle, p)
		}
	}
	slices.SortFunc(x.seen.Idle, func(a, b Parameter) int {
		return cmp.Or(strings.Compare(a.Action, b.Action), a.At-b.At)
	})
}

// drawing checks the drawing of a step and the text of its states.
func (x *inspector) drawing(s, t []byte, l machine.Label) {
	a := &x.m.Actions[x.m.ActionOf(l)]
	if f := x.m.DrawFault(s, t, l); f != nil {
		x.report(a.Location(), "%s: %s", a.Name, f)
		return
	}
	trace := x.m.Trace(&machine.Behaviour{States: [][]byte{s, t}, Labels: []machine.Label{l}, Loop: -1})
	step := trace.Steps[1]
	have := strings.Join(x.m.Lanes, ", ")
	if !slices.Contains(x.m.Lanes, step.Lane) {
		x.report(a.Location(), "%s is drawn on lane %q; have %s", step.Action, step.Lane, have)
	}
	for _, msg := range step.Messages {
		if msg.To != "" && !slices.Contains(x.m.Lanes, msg.To) {
			x.report(a.Location(), "%s sends to lane %q; have %s", step.Action, msg.To, have)
		}
	}
	for _, f := range step.Fields {
		if panicked(f.Value) {
			x.report(x.entry.Location(), "field %s: its String method panics: %s", f.Name, f.Value)
		}
	}
}
