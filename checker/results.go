package checker

import (
	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/model/result"
)

// Run is the outcome of one call of [Check]. Its JSON is the format of saved results. The main fields are:
//
//	Results    []Result   // one for each requested property, in the order of the spec
//	Counts                // embedded: the numbers of states and levels
//	Incomplete string     // why the search has ended early; empty if it has not
//	Stopped    error      // the same for errors.Is, such as ErrMemoryLimit or the cause of the context
//	Fault      *Behaviour // leads to an error in the spec's code, or nil; FaultTrace is the same as text
//	LeftOut    []LeftOut  // symmetric sets that were not used, and properties that needed a second search
//	Seconds    float64
//
// Its main methods are:
//
//	Passed() bool               // the search has ended normally, and the Status of every result passes
//	Result(name string) *Result // the result for a property, or nil
//	Compare(other *Run)         // notes the verdicts of the same search with other fixes, for traces.Assess
//	Hangs() bool                // a call of the spec's code is still running, so the process should exit soon
type Run = result.Run

// Counts are the numbers that describe a search. They do not depend on the number of workers, unless a limit or the
// context has ended the search.
//
//	Distinct  uint64   // states; with symmetry, orbits
//	Generated uint64   // initial states and all successors, including duplicates
//	Depth     int      // levels, as reported by TLC
//	Levels    []uint64 // states in each level
//	Cut       uint64   // states outside the spec's bound, which were not expanded
//	Exhausted bool     // all states within the bound were expanded
type Counts = result.Counts

// Result is the outcome for one property. The main fields are:
//
//	Property    string       // its name
//	Kind        Kind
//	Verdict     Verdict
//	Reason      string       // why the verdict is Incomplete
//	Steps       int          // length of the counterexample, or of the path to the witness
//	Behaviour   *Behaviour   // that counterexample or path, unless Options.Behaviours excludes it
//	Trace       *Trace       // the same as text, with Options.Traces
//	Explanation *Explanation // for a violated temporal property
//	Vacuous     bool         // it holds because its antecedent is never true
//	Bound       uint64       // it holds, but this many states were outside the spec's bound
//
// AssumesSymmetry is set if it holds only if the symmetric sets are correct: see Options.Symmetry.
// The method Status returns its [Status].
type Result = result.Result

// Kind is the kind of a property. Its value is the term that mc prints, such as "invariant", "witness" or "leads-to".
// The method Temporal reports whether it is checked on infinite behaviours.
type Kind = machine.Kind

// Verdict is what a search has found out about a property. Its value is the word that mc prints.
type Verdict = result.Verdict

// The verdicts. Reachable and Unreachable are for witnesses.
const (
	Holds       = result.Holds
	Violated    = result.Violated
	Reachable   = result.Reachable
	Unreachable = result.Unreachable
	Incomplete  = result.Incomplete // the search has ended before it could decide
)

// Status is what a [Result] means for a test or an exit code.
type Status = result.Status

// The statuses. The first three pass.
const (
	Passed    = result.Passed    // the property holds, or the witness is reachable
	Vacuous   = result.Vacuous   // it holds, but only because its antecedent is never true
	KnownGap  = result.KnownGap  // it is violated, and the spec lists that as known
	Undecided = result.Undecided // the verdict is Incomplete
	Failed    = result.Failed    // it is violated, or the witness is unreachable
)

// Some values that Run.Stopped can have or wrap.
var (
	ErrNoInitialState = engine.ErrNoInitialState
	ErrSpecFault      = engine.ErrSpecFault      // see Run.Fault
	ErrStepTimeout    = engine.ErrStepTimeout    // see Options.StepTimeout
	ErrMemoryLimit    = engine.ErrMemoryLimit    // see Options.MaxMemory
	ErrStoppedAtFirst = engine.ErrStoppedAtFirst // see Options.StopAtFirst
)

// Behaviour is a finite sequence of states and steps, or a lasso, in the bytes of the machine:
//
//	States [][]byte // the first one is initial
//	Labels []Label  // an integer type: Labels[i] identifies the instance of an action from States[i] to States[i+1]
//	Loop   int      // for a lasso, the index of the state to which it returns; otherwise -1
//	Fault  *Fault   // the error of the spec in the last state, or nil
type Behaviour = machine.Behaviour

// Trace is a [Behaviour] as text, which package traces prints and draws. The main fields are:
//
//	Property string      // the violated property or reached witness
//	Steps    []TraceStep // the initial state, and then one for each step
//	Loop     int         // for a lasso, the index in Steps of the state to which it returns; otherwise -1
//	Why      []string    // which values make the property false
type Trace = result.Trace

// TraceStep is one step of a [Trace] and the state after it. Its method String returns text such as
// Grant(client=1). The main fields are:
//
//	Action     string  // empty for the initial state
//	Args       []Arg   // in the order of the parameters
//	Lane, Text string  // who takes the step and what it does, if the spec has a story
//	Fields     []Field // of the state after the step
type TraceStep = result.TraceStep

// Arg is an argument of a step. Its fields Name and Value are strings, such as "client" and "1".
type Arg = machine.Arg

// Field is a part of a state. Its fields Name and Value are strings, such as "Jobs[3].Done" and "true".
type Field = result.Field

// Explanation describes why the lasso of a violated temporal property is fair. Neglected lists the actions that are
// enabled in the loop but not taken. Remedy names a smallest set of further fairness conditions with which the
// property was checked to hold, if one was found.
type Explanation = result.Explanation

// LeftOut names a symmetric Set that a search did not use, or a Property that it could not check, with the Reason.
type LeftOut = result.LeftOut

// Fault is an error in the code of a spec, such as a panic, an integer overflow, or a step that is not deterministic.
// A *Fault is an error whose text names the action or property.
type Fault = machine.Fault
