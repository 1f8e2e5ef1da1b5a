package conformance

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"
	"time"

	"mc/internal/describe"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/internal/machine/temporal"
	"mc/model/result"
)

// Match is the name of the result of [CheckRun] that is violated if the spec does not allow the run.
const Match = "trace validation"

const (
	maxShown    = 1000 // steps at the end of a trace
	stepTimeout = 10 * time.Second
)

// A File has the events of one process as package record writes them, or a behaviour in the Informal Trace Format.
type File struct {
	Name string
	io.Reader
}

// CheckRun checks a given run: whether a behaviour of m matches the files, as in [ValidateTrace], and whether the
// matching behaviours violate the properties. If none matches all events, it checks those that match the most.
//
// The first result is [Match]. A property is Violated if all these behaviours violate it, NotViolated if none does, and
// otherwise Incomplete. A behaviour violates "always possible" if it gets to a dead end, and a formula if it does so
// whatever follows, or is a fair lasso that does. Witnesses are in LeftOut, and so are the formulas that a run without a
// loop has not violated. The error is about the contents of the files, usually an [*InputError].
func CheckRun(m *machine.Machine, internal []string, properties []int, files ...File) (*result.Search, error) {
	f, err := newFollower(m, internal)
	if err != nil {
		return nil, err
	}
	g := &givenRun{reader: newReader(m), files: files, loop: machine.NoLoop}
	if err := g.readFiles(len(internal) > 0); err != nil {
		return nil, err
	}
	g.order = f.newOrder(callsOf(g.entries))

	search := result.NewSearch(m, []int{})
	search.Given = &result.Given{Events: len(g.entries)}
	for _, i := range properties {
		p := &m.Properties[i]
		if p.Kind == machine.Witness {
			search.LeftOut = append(search.LeftOut, result.LeftOut{Property: p.Name, Reason: "not a safety property"})
			continue
		}
		checked := runProperty{index: i}
		if p.Kind == machine.Formula { // no finite behaviour violates the other kinds of formula
			checked.automaton = p.Monitor.NewAutomaton()
		}
		g.properties = append(g.properties, checked)
	}
	g.evaluator, g.stepEvaluator = m.NewEvaluator(properties), m.WithStepsOfRefinements().NewEvaluator(properties)
	workers := []*machine.Worker{f.eval, f.internalWorker, g.evaluator.Worker, g.stepEvaluator.Worker}
	checked := *search // after a hang, the goroutine may still write to it
	if fault := supervise.Run(m, workers, stepTimeout, func() { g.check(&checked) }); fault != nil {
		return nil, fault
	}
	if checked.Given.Trace != nil {
		describe.ShortenMessages(context.Background(), checked.Given.Trace)
	}
	for _, r := range checked.Results {
		if r.Trace != nil {
			describe.ShortenMessages(context.Background(), r.Trace)
		}
	}
	return &checked, nil
}

// givenRun is one call of [CheckRun].
type givenRun struct {
	*reader
	order   *order
	files   []File
	initial Event // its reading is that of the first state
	loop    int   // as in machine.Behaviour
	drifts  bool  // whether the file has a loop that closes only up to the view; then loop is NoLoop

	properties    []runProperty
	evaluator     *machine.Evaluator
	stepEvaluator *machine.Evaluator // for the states after the first
	cut           []*prefix          // those outside the bound of the spec, whose internal steps are not followed
	fault         *machine.Behaviour // leads to the first fault of the spec
	err           error              // why the search has ended early
}

// runProperty is a property that is checked along a run.
type runProperty struct {
	index     int // in the machine
	automaton *temporal.Automaton
	unknown   string // why it is not known whether some matching behaviour ends in a dead end, or ""
}

// A prefix is a finite behaviour that matches some events. It stands for all that have the same key.
type prefix struct {
	moment
	violated []byte             // for each of givenRun.properties: 1 if it is violated, and otherwise 0
	cases    [][]temporal.State // for each of them: the states of its automaton that can still lead to a violation
	several  bool               // whether it was reached in more than one way
	before   *prefix
	by       machine.Label
}

// key identifies all that later events and verdicts depend on.
func (p *prefix) key() string {
	key := slices.Clone(p.violated)
	for _, cases := range p.cases {
		key = binary.AppendUvarint(key, uint64(len(cases)))
		for _, c := range cases {
			key = binary.AppendUvarint(key, uint64(c))
		}
	}
	return string(key) + p.moment.key()
}

// readFiles reads all files. It returns an error if one is invalid, or if they have no events.
func (g *givenRun) readFiles(hasInternal bool) error {
	for i, file := range g.files {
		in := bufio.NewReader(file)
		if isITF(in) {
			if hasInternal || len(g.files) > 1 {
				return fmt.Errorf("%s: has all steps of a behaviour; want no other file and no internal actions", file.Name)
			}
			return g.readITF(file.Name, in)
		}
		if err := g.read(i, file.Name+":", in); err != nil {
			return err
		}
	}
	if len(g.entries) == 0 {
		return fmt.Errorf("%s: no events", g.files[0].Name)
	}
	return nil
}

// search returns the prefixes that match all events, or else those that match the most. After an error, every matching
// behaviour begins with one of those that it returns.
//
// It is a breadth-first search in which a level has the prefixes with the same number of events. Unlike searchOrder, it
// cannot stop at the first match.
func (g *givenRun) search() (ends []*prefix, matches bool) {
	var next level
	start := g.order.start()
	for _, state := range g.m.Init {
		if start.state = state; g.initial.Fits(state) {
			g.add(&next, &prefix{moment: start})
		}
	}
	var last []*prefix // those of the last complete level whose reading has been checked
	steps := g.m.NewBatch(1)
	for len(next.prefixes) > 0 {
		current := next
		g.addInternalSteps(&current, steps)
		checked := slices.DeleteFunc(current.prefixes, func(p *prefix) bool { return p.unchecked != noCall })
		if g.err != nil || len(checked) == 0 {
			break
		}
		last, next = checked, level{}
		for _, p := range last {
			if g.order.finished(p.moment) {
				ends = append(ends, p)
			}
			g.addEvents(&next, p, steps)
		}
	}
	if g.err != nil || ends == nil {
		return append(ends, last...), ends != nil
	}
	return ends, true
}

// level is a set of prefixes, in the order in which they were found.
type level struct {
	prefixes []*prefix
	byKey    map[string]*prefix
}

// addInternalSteps adds to l all prefixes that internal steps lead to. It uses steps as scratch space.
func (g *givenRun) addInternalSteps(l *level, steps *machine.Batch) {
	for i := 0; i < len(l.prefixes) && g.err == nil && len(g.order.internalActions) > 0; i++ {
		p := l.prefixes[i]
		w := g.order.internalWorker
		within, fault := w.Successors(p.state, steps)
		if !within && fault == nil {
			fault = w.Expand(p.state, steps)
		}
		if fault != nil {
			g.err = g.noteFault(p, fault)
			return
		}
		steps.DropAllStuttering(p.state)
		if !within { // there may be no end to them
			if steps.Len() > 0 {
				g.cut = append(g.cut, p)
			}
			continue
		}
		for n, by := range steps.Labels {
			after := p.moment
			after.state = g.m.Clone(steps.State(n))
			g.add(l, &prefix{moment: after, before: p, by: by})
		}
	}
}

// addEvents adds to l the prefixes that extend p by the step of an event. It uses steps as scratch space.
func (g *givenRun) addEvents(l *level, p *prefix, steps *machine.Batch) {
	for i := 0; i < len(p.pending) && g.err == nil; i++ {
		e := g.entries[p.pending[i]]
		if fault := g.order.take(p.state, e.Steps, steps); fault != nil {
			g.err = g.noteFault(p, fault)
			return
		}
		after := g.order.after(p.moment, i)
		for n, by := range steps.Labels {
			if itf, ok := e.Reading.(*itfState); !ok || itf.picks(p.state, by) {
				after.state = g.m.Clone(steps.State(n))
				g.add(l, &prefix{moment: after, before: p, by: by})
			}
		}
	}
}

// add checks the last step and state of a new prefix, and adds it to l unless that has an equivalent one.
func (g *givenRun) add(l *level, p *prefix) {
	if p.unchecked != noCall {
		if g.entries[p.unchecked].Fits(p.state) {
			p.unchecked = noCall
		} else if len(g.order.internalActions) == 0 {
			return
		}
	}
	p.violated, p.cases = make([]byte, len(g.properties)), make([][]temporal.State, len(g.properties))
	if p.before != nil {
		copy(p.violated, p.before.violated)
	}
	for i := range g.properties {
		// A fault in a property leaves the behaviours as they are, so the other properties can still be checked.
		if violated, fault := g.checkLastStep(i, p); fault != nil {
			_ = g.noteFault(p, fault)
		} else if violated {
			p.violated[i] = 1
		}
	}

	key := p.key()
	if same := l.byKey[key]; same != nil {
		same.several = true
		return
	}
	if l.byKey == nil {
		l.byKey = map[string]*prefix{}
	}
	l.byKey[key], l.prefixes = p, append(l.prefixes, p)
	if len(l.prefixes) > maxPossible {
		g.err = errTooMany
	}
}

// checkLastStep reports whether the last step or state of p violates the i-th property, and sets p.cases[i]. It does not
// look for dead ends.
func (g *givenRun) checkLastStep(i int, p *prefix) (violated bool, _ *machine.Fault) {
	goal := machine.Goal{Property: g.properties[i].index}
	switch property := &g.m.Properties[goal.Property]; {
	case property.Kind.Temporal():
		values, fault := g.evaluator.Values(goal.Property, p.state) // also without an automaton, to find faults
		if fault != nil || g.properties[i].automaton == nil {
			return false, fault
		}
		return p.advance(i, g.properties[i].automaton, values), nil
	case p.before == nil:
		return g.evaluator.Reaches(goal, nil, p.state)
	case !property.AppliesToLabel(p.by): // even if one of its actions leads to the same state
		return false, nil
	}
	return g.stepEvaluator.Reaches(goal, p.before.state, p.state)
}

// advance sets p.cases[i], given the values of the predicates in the last state. It reports whether the formula becomes
// violated there, whatever follows.
func (p *prefix) advance(i int, a *temporal.Automaton, values temporal.Values) (violated bool) {
	var cases []temporal.State
	if p.before == nil {
		cases = a.Begin(values)
	} else {
		for _, c := range p.before.cases[i] {
			cases = append(cases, a.Next(c, values))
		}
	}
	if slices.Contains(cases, temporal.Lost) {
		return true
	}
	p.cases[i] = slices.DeleteFunc(cases, func(c temporal.State) bool { return c == temporal.Safe })
	return false
}

// noteFault records a fault of the spec at the end of p, unless there is an earlier one. It returns the fault.
func (g *givenRun) noteFault(p *prefix, fault *machine.Fault) error {
	if g.fault == nil {
		g.fault = p.behaviour()
		g.fault.Fault = fault
	}
	return fault
}

func (p *prefix) behaviour() *machine.Behaviour {
	b := &machine.Behaviour{States: [][]byte{p.state}, Loop: machine.NoLoop}
	for ; p.before != nil; p = p.before {
		b.States, b.Labels = append(b.States, p.before.state), append(b.Labels, p.by)
	}
	slices.Reverse(b.States)
	slices.Reverse(b.Labels)
	return b
}

// check searches, and fills in the result.
func (g *givenRun) check(search *result.Search) {
	ends, matches := g.search()
	if g.cut != nil && g.err == nil {
		g.err = errors.New("internal steps leave the bound of the spec")
	}
	g.markDeadEnds(ends)
	var shown *prefix
	if ends != nil {
		// Show the first behaviour that violates the most properties, so that a possible violation is seen.
		violations := func(p *prefix) int { return bytes.Count(p.violated, []byte{1}) }
		shown = slices.MaxFunc(ends, func(p, q *prefix) int { return violations(p) - violations(q) })
		search.Given.Matched = ends[len(ends)-1].taken
		search.Given.Several = len(ends) > 1
		for p := shown; p != nil; p = p.before {
			search.Given.Several = search.Given.Several || p.several
		}
	}
	match := g.matchResult(ends, matches)
	if match.Verdict == result.NotViolated && g.err == nil {
		search.Given.Matched = search.Given.Events
	} else if match.Verdict == result.Violated && shown != nil {
		match.Steps = search.Given.Matched + 1
	}
	search.Results = []result.Result{match}

	var b *machine.Behaviour
	if shown != nil {
		b = shown.behaviour()
		if match.Verdict == result.NotViolated && g.loop != machine.NoLoop && bytes.Equal(b.States[g.loop], shown.state) {
			b.Loop = g.loop
		}
	}
	for i, property := range g.properties {
		r, p := g.finiteResult(i, slices.Concat(ends, g.cut), shown), &g.m.Properties[property.index]
		if p.Formula != nil && (g.loop != machine.NoLoop || g.drifts) {
			// A violation by the finite steps stands, since they also have a fair continuation.
			if lasso := g.lassoResult(property.index, b, search.Given.Several); lasso.Fails() || !r.Fails() {
				r = lasso
			}
		} else if p.Formula != nil && r.Verdict == result.NotViolated {
			search.LeftOut = append(search.LeftOut, result.LeftOut{Property: p.Name, Reason: "it depends on what follows the run"})
			continue
		}
		search.Results = append(search.Results, r)
	}
	switch {
	case g.fault != nil:
		search.Fault, search.FaultTrace = g.fault, describe.TraceOfEnd(g.m, g.fault, maxShown)
	case g.err != nil:
		search.Incomplete = g.err.Error()
	}
	if b != nil && g.fault == nil {
		search.Given.Trace = describe.TraceOfEnd(g.m, b, maxShown)
		search.Given.Trace.Meaning = summary(search)
	}
}

// markDeadEnds adds the violations of "always possible" to the ends of the matching behaviours. Their last states
// suffice, since every step from a dead end leads to a dead end.
func (g *givenRun) markDeadEnds(ends []*prefix) {
	for i := range g.properties {
		property := &g.properties[i]
		if g.m.Properties[property.index].Kind != machine.AlwaysPossible {
			continue
		}
		var outlooks []outlook
		outlooks, property.unknown = g.searchGoal(property.index, ends)
		for n, o := range outlooks {
			if o == deadEnd {
				ends[n].violated[i] = 1
			}
		}
	}
}

// summary returns the heading of the trace of a given run.
func summary(search *result.Search) string {
	text := "the given run"
	if search.Given.Matched < search.Given.Events {
		text = "the beginning of the given run"
	}
	for _, r := range search.Results[1:] {
		if r.Verdict == result.Violated {
			text += fmt.Sprintf("; %s is violated after %s", r.Property, plain.Count(r.Steps, "step"))
		}
	}
	return text
}

// matchResult returns the result named Match, given the results of search.
func (g *givenRun) matchResult(ends []*prefix, matches bool) result.Result {
	r := result.Result{Property: Match, Kind: machine.Invariant, Verdict: result.Violated}
	if errors.Is(g.err, errTooMany) && !matches && g.initial.Reading == nil {
		matches = g.order.Restart(g.m.Init...).linearize(g.entries) == nil // a depth-first search may still find a match
	}
	switch {
	case g.err != nil && !matches:
		r.Verdict = result.Incomplete
		return r
	case ends == nil && !matches:
		differences := g.initial.Differences(g.m.Init[0])
		r.Meaning = "the first state is not an initial state; " + abbreviated(differences, "; ")
		return r
	case matches:
		r.Verdict = result.NotViolated
		return r
	}
	e := g.entries[ends[0].pending[0]] // of those that are left, it ends first
	var states [][]byte
	for _, p := range ends {
		if slices.Equal(p.begun, ends[0].begun) && slices.Equal(p.pending, ends[0].pending) {
			states = append(states, p.state)
		}
	}
	f := g.order.Restart(states...)
	refusal := f.reject(e)
	if allowed, _ := f.Step(e.Event); allowed { // then only the arguments in an ITF file can be wrong
		refusal.Reasons = []string{"it leads to this state only with other arguments"}
	}
	place := fmt.Sprintf("%s:%d", g.files[e.log].Name, refusal.Line)
	if g.initial.Reading != nil { // the file is in ITF
		place = fmt.Sprint("step ", refusal.Line)
	}
	r.Meaning = fmt.Sprintf("%s: the spec does not allow %s: %s", place, refusal.Event, strings.Join(refusal.Reasons, "; "))
	return r
}

// finiteResult returns the result for the i-th property without regard to a loop. shown is one of the ends, or nil if there
// are none.
func (g *givenRun) finiteResult(i int, ends []*prefix, shown *prefix) result.Result {
	property := g.properties[i]
	violates := func(p *prefix) bool { return p != nil && p.violated[i] == 1 }
	some := slices.ContainsFunc(ends, violates)
	all := violates(shown) && !slices.ContainsFunc(ends, func(p *prefix) bool { return !violates(p) })
	uncertain := "some matching behaviours violate it, and others do not"
	if g.err != nil || g.fault != nil { // later events may exclude either kind
		uncertain = "some behaviours that match the events so far violate it"
	} else if property.unknown != "" {
		uncertain = "some matching behaviours violate it, and others may not"
	}
	switch {
	case all:
		return g.violation(property.index, g.firstViolation(i, shown))
	case violates(shown):
		return g.undecided(property.index, fmt.Sprintf("%s; the one shown does after %s", uncertain,
			plain.Count(g.firstViolation(i, shown).Steps(), "step")))
	case some:
		return g.undecided(property.index, uncertain+"; check it alone to see one that does")
	case ends == nil || g.err != nil || g.fault != nil:
		return g.undecided(property.index, "it was not checked on the whole run")
	case property.unknown != "":
		return g.undecided(property.index, property.unknown)
	}
	return g.notViolated(property.index, "")
}

// firstViolation returns the shortest beginning of p that is known to violate the i-th property, as p does.
func (g *givenRun) firstViolation(i int, p *prefix) *machine.Behaviour {
	var beginnings []*prefix
	for ; p != nil; p = p.before {
		beginnings = append(beginnings, p)
	}
	slices.Reverse(beginnings)
	property := g.properties[i].index
	first := sort.Search(len(beginnings)-1, func(n int) bool {
		if g.m.Properties[property].Kind == machine.AlwaysPossible {
			outlooks, _ := g.searchGoal(property, beginnings[n:n+1])
			return outlooks[0] == deadEnd
		}
		return beginnings[n].violated[i] == 1
	})
	return beginnings[first].behaviour()
}

// lassoResult returns the result for a formula on b, which may be nil. A lasso that is not fair violates nothing.
func (g *givenRun) lassoResult(property int, b *machine.Behaviour, several bool) result.Result {
	if g.fault != nil {
		return g.undecided(property, "the spec has an error")
	}
	if g.drifts {
		return g.undecided(property, "the loop closes only up to the view, which one run cannot verify")
	}
	if b == nil || b.Loop == machine.NoLoop || several {
		return g.undecided(property, "the run does not match exactly one lasso")
	}
	err := g.evaluator.VerifyPrefix(b, b.Steps(), machine.Goal{Property: property})
	if fault, ok := errors.AsType[*machine.Fault](err); ok {
		g.fault = &machine.Behaviour{States: b.States, Labels: b.Labels, Loop: machine.NoLoop, Fault: fault}
		return g.undecided(property, "the spec has an error")
	}
	if err != nil { // it says whether the lasso is unfair or satisfies the formula
		return g.notViolated(property, err.Error())
	}
	return g.violation(property, b)
}

func (g *givenRun) violation(property int, b *machine.Behaviour) result.Result {
	p := &g.m.Properties[property]
	if b.Steps() > 0 {
		p = &g.stepEvaluator.Machine.Properties[property]
	}
	r := result.New(p, result.Violated)
	t := describe.TraceOfEnd(g.m, b, maxShown)
	t.Property, t.Meaning, t.Kind, t.Verdict, t.Expected = r.Property, r.Meaning, r.Kind, r.Verdict, r.Expected
	t.Lasts = describe.Lasts(g.m, property, b.States[b.Steps()])
	r.Behaviour, r.Trace, r.Steps = b, t, b.Steps()
	return r
}

func (g *givenRun) undecided(property int, reason string) result.Result {
	r := result.New(&g.m.Properties[property], result.Incomplete)
	r.Meaning, r.Reason = "", reason
	return r
}

// notViolated replaces the meaning of the property, which is a statement about all behaviours, by a note.
func (g *givenRun) notViolated(property int, note string) result.Result {
	r := result.New(&g.m.Properties[property], result.NotViolated)
	r.Meaning = note
	return r
}
