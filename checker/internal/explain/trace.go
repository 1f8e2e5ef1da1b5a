package explain

import (
	"context"
	"time"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// grace is the time that explanations get after the context has ended.
const grace = 100 * time.Millisecond

// lateSteps is the most steps of a trace that is made after the context has ended.
const lateSteps = 2000

// AddTraces turns the behaviours of a run into text, so that package traces can print them. It renders only the last
// mostSteps steps of each, or all if that is 0. A step takes about 2 KB.
//
// It adds the causes of each step and other explanations. For these it calls the spec's code, also in states that may
// be unreachable. Explanations that are not ready shortly after ctx has ended are left out; traces never are.
func AddTraces(ctx context.Context, r *result.Run, mostSteps int) {
	// The user is waiting for an interrupted run to end, so long traces are cut to fewer steps.
	if ctx.Err() != nil && (mostSteps == 0 || mostSteps > lateSteps) {
		mostSteps = lateSteps
	}
	ctx, release := supervise.Prolong(ctx, grace)
	defer release()
	if r.Fault != nil {
		r.FaultTrace = newTrace(ctx, r, machine.Goal{SpecFault: true}, r.Fault, mostSteps)
	}
	for i := range r.Results {
		if res := &r.Results[i]; res.Behaviour != nil {
			addTrace(ctx, r, res, mostSteps)
		}
	}
}

// addTrace sets res.Trace to the behaviour of res as text, with explanations. res is a result of r. A long behaviour is
// cut to about its last mostSteps steps, unless mostSteps is 0.
//
// Some explanations call the spec's code in states that the search has not seen, where it may hang. The function
// supervised then gives up, and the trace lacks that explanation.
func addTrace(ctx context.Context, r *result.Run, res *result.Result, mostSteps int) {
	m, b := r.Machine, res.Behaviour
	property := m.Property(res.Property)
	t := newTrace(ctx, r, machine.Goal{Property: property}, b, mostSteps)
	t.Property, t.Meaning, t.Kind = res.Property, res.Meaning, res.Kind
	t.Verdict, t.Expected = res.Verdict, res.Expected
	res.Trace = t
	if !r.SpecReturns() {
		return // a call of the spec did not return during the search, and that may happen again
	}
	if res.Verdict == result.Violated {
		// The spec's own explanation, if it has one, of why nothing ends the violation.
		t.Lasts = describe.Lasts(m, property, b.States[b.Steps()])
		p := &m.Properties[property]
		// p.Violated is a text that states what is wrong. That of a refinement may be a generic one from mc.
		textSuffices := p.Violated != "" && p.Refines == nil
		if !textSuffices { // derive what is wrong from the behaviour
			t.Why = supervised(ctx, m, func(w *machine.Worker) []string { return describe.Why(w, property, b) })
		}
	}
	if t.Steps[0].Picture == nil { // without a picture of the state, list the fields that the property reads
		t.Reads = supervised(ctx, m, func(w *machine.Worker) []string { return describe.Reads(w, property, b) })
	}
}

// newTrace returns the steps of a behaviour of r as text, with their messages and causes.
func newTrace(ctx context.Context, r *result.Run, goal machine.Goal, b *machine.Behaviour, mostSteps int) *result.Trace {
	m := r.Machine
	if !r.SpecReturns() {
		// A call of the spec hangs. The mapping of a refinement might hang too, so show no abstract states.
		m = m.Concrete()
	}
	t := describe.TraceOfEnd(m, b, mostSteps)
	// A trace is known to be a shortest one only if it has no loop and comes from a breadth-first search.
	t.Shortest = b.Loop == machine.NoLoop && r.Simulation == nil
	// Messages and causes need calls of the spec, which may hang again. And if the first steps were skipped because the
	// trace is too long, causes would name steps that it does not show.
	if !r.SpecReturns() || t.Skipped > 0 {
		return t
	}
	addFlows(ctx, t)
	c := Causes(ctx, m, goal, b)
	if c != nil {
		for i, causes := range c.Steps {
			step := &t.Steps[i+1]                    // the first one is the initial state
			step.Because = withFieldNames(m, causes) // the earlier steps that this one depends on
			step.Idle = c.Idle[i]                    // true if the outcome does not depend on this step
		}
		t.Because = withFieldNames(m, c.End)
	}
	return t
}

// withFieldNames replaces the indices of fields by their names.
func withFieldNames(m *machine.Machine, causes []Cause) (all []result.Cause) {
	names := m.FieldNames()
	for _, c := range causes {
		n := result.Cause{Step: c.Step}
		for _, f := range c.Fields {
			if f == machine.Hidden {
				n.Fields = append(n.Fields, "what is not shown")
			} else {
				n.Fields = append(n.Fields, names[f])
			}
		}
		all = append(all, n)
	}
	return all
}

// addFlows adds to a trace from [describe.Trace] what a sequence chart needs, unless ctx ends first: see
// [describe.Flows].
func addFlows(ctx context.Context, t *result.Trace) {
	flows := supervised(ctx, t.Machine, func(w *machine.Worker) []result.Flow { return describe.Flows(w, t.Behaviour) })
	for i := 1; i < len(flows); i++ { // the initial state has no flow
		t.Steps[i].Flow = &flows[i]
	}
}

// supervised returns the result of f, or nil if a call of the spec's code in it does not return. If ctx ends
// first, it returns nil at once, and f goes on for the limited number of calls that it makes.
func supervised[T any](ctx context.Context, m *machine.Machine, f func(*machine.Worker) []T) []T {
	if ctx.Err() != nil {
		return nil
	}
	done := make(chan []T, 1)
	go func() {
		defer close(done)
		// A panic must not lose the run's results for the sake of an explanation. done is then closed, which gives nil.
		defer func() { _ = recover() }()
		w := m.NewWorker()
		var results []T
		fault := supervise.Run(m, []*machine.Worker{w}, supervise.ExplainTimeout, func() { results = f(w) })
		if fault == nil {
			done <- results
		}
	}()
	select {
	case results := <-done:
		return results
	case <-ctx.Done():
		return nil
	}
}

// Explain returns the trace of any behaviour of m. If the behaviour violates the property with the given index, or
// reaches that witness, the trace is explained like one from [AddTraces]. The index is -1 for no property.
func Explain(ctx context.Context, m *machine.Machine, b *machine.Behaviour, property int) *result.Trace {
	showsProperty := property >= 0 && m.Verify(b, machine.Goal{Property: property}) == nil
	if !showsProperty {
		t := describe.Trace(m, b)
		addFlows(ctx, t) // the actors and messages for a sequence chart
		return t
	}
	// AddTraces works on a run, so make one as if a search had found b.
	p, run := &m.Properties[property], result.NewRun(m, []int{property})
	run.Results[0] = result.New(p, result.IfFound(p.Kind))
	run.Results[0].Behaviour = b
	const allSteps = 0
	AddTraces(ctx, run, allSteps)
	t := run.Results[0].Trace
	t.Shortest = false // b does not come from a search
	return t
}
