package machine

import (
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"unsafe"

	"mc/internal/temporal"
)

// Batch is a reusable list of successors. It grows as needed.
type Batch struct {
	Labels []Label  // the instance that led to each state
	words  []uint64 // cap(Labels) states
	stride int      // words per state
}

// NewBatch returns an empty batch for states of m, with room for n states.
func (m *Machine) NewBatch(n int) *Batch {
	stride := m.StateBytes / wordBytes
	return &Batch{
		Labels: make([]Label, 0, n),
		words:  make([]uint64, n*stride),
		stride: stride,
	}
}

// Len returns the number of states.
func (b *Batch) Len() int { return len(b.Labels) }

// State returns the i-th state. It has Machine.StateBytes bytes and is aligned to 8
// bytes. The slice is valid until the batch changes.
func (b *Batch) State(i int) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&b.words[i*b.stride])), b.stride*wordBytes)
}

// Words returns all states as one slice of words. It is valid until the batch changes.
func (b *Batch) Words() []uint64 { return b.words[:len(b.Labels)*b.stride] }

// Next appends a copy of state with the given label and returns its bytes. The caller
// changes them into the successor.
func (b *Batch) Next(state []byte, label Label) []byte {
	b.Append(state)
	b.Labels[b.Len()-1] = label
	return b.State(b.Len() - 1)
}

// Append appends a state without a label.
func (b *Batch) Append(state []byte) {
	if b.Len() == cap(b.Labels) {
		b.grow()
	}
	b.Labels = append(b.Labels, 0)
	copy(b.words[(b.Len()-1)*b.stride:], wordsOf(state))
}

// grow at least doubles the capacity.
func (b *Batch) grow() {
	b.Labels = slices.Grow(b.Labels, 2*cap(b.Labels)-len(b.Labels)+1)
	b.words = append(b.words, make([]uint64, cap(b.Labels)*b.stride-len(b.words))...)
}

// Remove removes the i-th state and moves the last one to its place.
func (b *Batch) Remove(i int) {
	last := b.Len() - 1
	copy(b.State(i), b.State(last))
	b.Labels[i] = b.Labels[last]
	b.Labels = b.Labels[:last]
}

// Sift compares the states first to end-1 with state. It moves those that differ from
// it to the position to, in order, and returns the position after them.
func (b *Batch) Sift(to, first, end int, state []byte) int {
	one := wordsOf(state)
	if len(one) == 2 {
		// Branch-free: the processor cannot predict which steps stutter.
		w := b.words
		for i := first; i < end; i++ {
			x, y := w[2*i], w[2*i+1]
			w[2*to], w[2*to+1] = x, y
			b.Labels[to] = b.Labels[i]
			d := (x ^ one[0]) | (y ^ one[1])
			to += int((d | -d) >> 63)
		}
		return to
	}
	for i := first; i < end; i++ {
		s := b.words[i*b.stride : (i+1)*b.stride]
		if s[0] == one[0] && slices.Equal(s[1:], one[1:]) {
			continue
		}
		if to != i {
			copy(b.words[to*b.stride:], s)
			b.Labels[to] = b.Labels[i]
		}
		to++
	}
	return to
}

// Truncate keeps only the first n states.
func (b *Batch) Truncate(n int) { b.Labels = b.Labels[:n] }

// FaultKind is a kind of error in a spec's code.
type FaultKind string

// The kinds of faults.
const (
	Panicked     FaultKind = "panic"
	SequenceFull FaultKind = "Seq or Bag is full"
	Writes       FaultKind = "writes to the state"
	NotAFunction FaultKind = "not deterministic"
	Asymmetric   FaultKind = "members of a symmetric set are not interchangeable"
	NamesMember  FaultKind = "depends on a certain member of a symmetric set"
	Wraps        FaultKind = "integer wraps around"
	// StaysEnabled is a fault of an abstract fairness condition. See Refinement.Fairness.
	StaysEnabled FaultKind = "mc cannot check this fairness, since its own steps do not disable it"

	// Calls that do not return.
	Endless FaultKind = "does not return"
	Exits   FaultKind = "ends its goroutine, like runtime.Goexit and t.FailNow"
	Crashes FaultKind = "ends the process"
)

// Full is the panic value of a sequence that would exceed its bound.
type Full struct{ Bound int } // maximum number of elements

func (f Full) Error() string {
	return fmt.Sprintf("the bound is %d", f.Bound)
}

// Fault is an error in the spec's own code, found while evaluating it.
type Fault struct {
	Kind  FaultKind
	Where string // "action Grant(client=1)", "property Mutex"
	What  string // text of the panic, with file:line if known
	Label Label  // the instance that failed, if InStep
	// InStep reports whether a guard or effect failed.
	InStep bool
	// Call is the call that failed, without a state; nil if unknown.
	Call *Call
	// Set is the symmetric set that causes the fault, or "".
	Set string
	// Keys names the fields whose keys may have caused the fault instead of the spec: see [Machine.WithoutKeys].
	Keys []string
}

func (f *Fault) Error() string {
	if f.What == "" {
		return fmt.Sprintf("%s: %s", f.Where, f.Kind)
	}
	return fmt.Sprintf("%s: %s: %s", f.Where, f.Kind, f.What)
}

// Worker evaluates a machine for one goroutine. States are slices of Machine.StateBytes
// bytes, aligned to 8 bytes. Errors in the spec's functions, including panics, are
// returned as a Fault.
type Worker struct {
	_ [64]byte // keeps other cores' data off this cache line
	m *Machine
	// record describes the current call. It is followed in memory by from and next, the
	// states that are passed to the spec's functions. Only step invariants use next.
	record  []uint64
	from    []uint64
	next    []uint64
	step    []uint64 // result of Step
	probe   []uint64 // scratch for experiments
	relaxed bool     // see Relax
	call    *callRecord
	x       Expansion
	actions []expansion
	canon   *canonizer // nil without symmetric sets
	_       [64]byte
}

// Expansion collects the successors of a state. The actions of a spec write to it.
type Expansion struct {
	From unsafe.Pointer // the state; read-only
	// Instance is where an action stores the label of the instance that it evaluates
	// next. This is no method, since it would not be inlined in the package of a spec.
	Instance *Label

	// labels and states are the memory of the batch that receives the successors. made is
	// its number of states, including the new ones.
	labels     []Label
	states     unsafe.Pointer
	made       int
	stateBytes int
}

// expansion is an action that the settings do not exclude.
type expansion struct {
	expand func(x *Expansion, base Label)
	first  Label
}

func newWorker(m *Machine) *Worker {
	words := m.StateBytes / wordBytes
	w := &Worker{m: m, step: make([]uint64, words), probe: make([]uint64, words), record: make([]uint64, m.recordSize())}
	w.from = w.record[recordWords:][:words:words]
	w.next = w.record[recordWords+words:][:words:words]
	w.call = (*callRecord)(pointer(w.record))
	w.x = Expansion{From: pointer(w.from), Instance: (*Label)(&w.call.index), stateBytes: m.StateBytes}
	for i := range m.Actions {
		if a := &m.Actions[i]; !a.Excluded {
			w.actions = append(w.actions, expansion{a.Expand, a.First})
		}
	}
	if len(m.Symmetry) > 0 {
		w.canon = newCanonizer(m, w.call)
	}
	return w
}

// load copies a state to where the spec's functions read it.
func (w *Worker) load(state []byte) { copyWords(w.from, wordsOf(state)) }

// fewWords is the size of states up to which a loop is faster than a function of the
// runtime.
const fewWords = 4

// copyWords is copy for states.
func copyWords(to, from []uint64) {
	if len(from) > fewWords {
		copy(to, from)
		return
	}
	to = to[:len(from)]
	//lint:ignore S1001 see fewWords
	for i, word := range from {
		to[i] = word
	}
}

// equalWords is slices.Equal for states of the same length.
func equalWords(a, b []uint64) bool {
	if len(a) > fewWords {
		return string(bytesOf(a)) == string(bytesOf(b))
	}
	b = b[:len(a)]
	for i, word := range a {
		if word != b[i] {
			return false
		}
	}
	return true
}

// Next returns memory for the successor by the current instance. The action copies From
// to it and changes the copy.
func (x *Expansion) Next() unsafe.Pointer {
	n := x.made
	x.labels[n] = *x.Instance // panics if the batch is full: see Worker.Expand
	x.made++
	return unsafe.Add(x.states, n*x.stateBytes)
}

// Expand appends all successors of state to out, in the order of their labels.
// Successors equal to state are included. If it returns a fault, it has appended
// nothing.
func (w *Worker) Expand(state []byte, out *Batch) *Fault {
	first := out.Len()
	for {
		fault := w.expand(state, out)
		if fault == nil {
			return nil
		}
		out.Truncate(first)
		if w.x.made < len(w.x.labels) {
			return fault
		}
		// Probably the batch was full. Testing this for each successor would take longer.
		out.grow()
	}
}

// expand is Expand for a batch with enough room. Otherwise it returns a fault.
func (w *Worker) expand(state []byte, out *Batch) (fault *Fault) {
	defer w.recovered(&fault)
	first := out.Len()
	x := &w.x
	w.call.begin(CallStep, 0)
	w.load(state)
	x.labels, x.states, x.made = out.Labels[:cap(out.Labels)], pointer(out.words), first
	for i := range w.actions {
		a := &w.actions[i]
		a.expand(x, a.first)
	}
	w.call.end()
	out.Labels = out.Labels[:x.made]
	words := wordsOf(state)
	if !equalWords(w.from, words) {
		return w.findWriter(state)
	}
	for _, p := range w.m.layout.pads {
		for i := first; i < out.Len(); i++ {
			out.words[i*out.stride+p.word] &= p.mask
		}
	}
	if w.relaxed {
		return nil
	}
	for i := range w.m.layout.integers {
		n := &w.m.layout.integers[i]
		from := words[n.word]
		for j := first; j < out.Len(); j++ {
			to := out.words[j*out.stride+n.word]
			if to != from && n.large(from)|n.large(to) != 0 {
				if fault := w.wrapFault(words, wordsOf(out.State(j)), out.Labels[j]); fault != nil {
					return fault
				}
			}
		}
	}
	return nil
}

// findWriter returns a fault for the first guard that changes the state.
func (w *Worker) findWriter(state []byte) *Fault {
	for _, a := range w.m.Actions {
		if a.Excluded {
			continue
		}
		for n := range a.Instances {
			w.call.begin(CallStep, int(a.First)+n)
			w.load(state)
			a.blocked(w.x.From, a.at(n))
			w.call.end()
			if !equalWords(w.from, wordsOf(state)) {
				l := a.First + Label(n)
				return &Fault{Kind: Writes, Where: "guard of " + w.m.Instance(state, l).String(), Label: l, InStep: true, Call: &Call{Label: l}}
			}
		}
	}
	return &Fault{Kind: Writes, Where: "a guard or effect", What: "it changes the state that the step starts from"}
}

// Step returns the successor of state by one instance. If the guard is false, it
// returns the name of the first false conjunct instead. The successor is valid until
// the next call.
func (w *Worker) Step(state []byte, by Label) (next []byte, blocked string, fault *Fault) {
	defer w.recovered(&fault)
	i, at := w.m.Locate(by)
	a := &w.m.Actions[i]
	if a.Excluded {
		return nil, excluded, nil
	}
	w.call.begin(CallStep, int(by))
	w.load(state)
	if c := a.blocked(w.x.From, at); c >= 0 {
		w.call.end()
		if c < len(a.Guard) {
			return nil, a.Guard[c], nil
		}
		return nil, wholeGuard, nil
	}
	copyWords(w.step, w.from)
	a.Apply(pointer(w.step), at)
	w.call.end()
	for _, p := range w.m.layout.pads {
		w.step[p.word] &= p.mask
	}
	return bytesOf(w.step), "", w.wrapFault(wordsOf(state), w.step, by)
}

// Make is Step for a move.
func (w *Worker) Make(state []byte, move Move) (next []byte, blocked string, fault *Fault) {
	if l, there := w.m.Label(state, move); there {
		return w.Step(state, l)
	}
	return nil, absent, nil
}

// Results of Step in place of a conjunct's name.
const (
	wholeGuard = "guard"
	absent     = "its element is not there"
	excluded   = "excluded by the settings"
)

// Within reports whether state is within the spec's bound. Only such states have
// successors.
func (w *Worker) Within(state []byte) (bool, *Fault) {
	return w.ask(CallWithin, w.m.spec.Within, true, state)
}

// Terminal reports whether a behaviour may end in state.
func (w *Worker) Terminal(state []byte) (bool, *Fault) {
	return w.ask(CallTerminal, w.m.spec.Terminal, false, state)
}

// ask evaluates a predicate of the spec, or returns missing if f is nil.
func (w *Worker) ask(kind CallKind, f func(unsafe.Pointer) bool, missing bool, state []byte) (yes bool, fault *Fault) {
	if f == nil {
		return missing, nil
	}
	defer w.recovered(&fault)
	w.call.begin(kind, 0)
	w.load(state)
	yes = f(w.x.From)
	w.call.end()
	return yes, w.writeFault(kind, 0, state)
}

// writeFault returns a fault if the last call changed the state.
func (w *Worker) writeFault(kind CallKind, property int, state []byte) *Fault {
	if equalWords(w.from, wordsOf(state)) {
		return nil
	}
	return w.m.FaultIn(&Call{Kind: kind, Property: property}, Writes, "")
}

// Judge evaluates the first predicate of each property for state. It returns the index
// in properties of the first violated invariant or reached witness, or -1.
func (w *Worker) Judge(state []byte, properties []int) (found int, fault *Fault) {
	found = -1 // also when a property panics
	defer w.recovered(&fault)
	w.call.begin(CallProperty, 0)
	w.load(state)
	for i, n := range properties {
		w.call.index = uint32(n)
		p := &w.m.Properties[n]
		shows := p.P(w.x.From) == (p.Kind == Witness)
		if !equalWords(w.from, wordsOf(state)) {
			w.call.end()
			return -1, w.writeFault(CallProperty, n, state)
		}
		if shows {
			found = i
			break
		}
	}
	w.call.end()
	return found, nil
}

// Pass takes indices of states in b. It returns them without those at the beginning for
// which Judge would return -1 and no fault. This takes less time than Judge.
func (w *Worker) Pass(b *Batch, states, properties []int) (rest []int) {
	var fault *Fault // ignored
	defer w.recovered(&fault)
	w.call.begin(CallProperty, 0)
	for rest = states; len(rest) > 0; rest = rest[1:] {
		state := wordsOf(b.State(rest[0]))
		copyWords(w.from, state)
		for _, n := range properties {
			w.call.index = uint32(n)
			if p := &w.m.Properties[n]; p.P(w.x.From) == (p.Kind == Witness) {
				w.call.end()
				return rest
			}
		}
		if !equalWords(w.from, state) {
			break
		}
	}
	w.call.end()
	return rest
}

// JudgeStep is like Judge, for step invariants and the step between two states.
func (w *Worker) JudgeStep(from, to []byte, properties []int) (found int, fault *Fault) {
	found = -1 // also when a property panics
	defer w.recovered(&fault)
	w.call.begin(CallProperty, 0)
	w.load(from)
	copyWords(w.next, wordsOf(to))
	for i, n := range properties {
		w.call.index = uint32(n)
		kept := w.m.Properties[n].Step(w.x.From, pointer(w.next))
		if !equalWords(w.from, wordsOf(from)) || !equalWords(w.next, wordsOf(to)) {
			w.call.end()
			return -1, w.m.FaultIn(&Call{Kind: CallProperty, Property: n}, Writes, "")
		}
		if !kept {
			found = i
			break
		}
	}
	w.call.end()
	return found, nil
}

// PassSteps returns the first index from first to end-1 of a state in b for which JudgeStep
// might not return -1 and no fault, or end. This takes less time than JudgeStep.
func (w *Worker) PassSteps(from []byte, b *Batch, first, end int, properties []int) (passed int) {
	passed = first // also when a property panics or writes
	var fault *Fault
	defer w.recovered(&fault)
	w.call.begin(CallProperty, 0)
	w.load(from)
	i := first
steps:
	for ; i < end; i++ {
		to := wordsOf(b.State(i))
		copyWords(w.next, to)
		for _, n := range properties {
			w.call.index = uint32(n)
			if !w.m.Properties[n].Step(w.x.From, pointer(w.next)) {
				break steps
			}
		}
		if !equalWords(w.next, to) {
			break
		}
	}
	w.call.end()
	if equalWords(w.from, wordsOf(from)) {
		passed = i
	}
	return passed
}

// Values evaluates the predicates of a property.
func (w *Worker) Values(property int, state []byte) (v temporal.Values, fault *Fault) {
	p := &w.m.Properties[property]
	defer w.recovered(&fault)
	w.call.begin(CallProperty, property)
	w.load(state)
	if p.P != nil && p.P(w.x.From) {
		v |= 1
	}
	if p.Q != nil && p.Q(w.x.From) {
		v |= 2
	}
	if p.Monitor != nil {
		for i, is := range p.Monitor.Predicates {
			if is(w.x.From) {
				v |= 1 << i
			}
		}
	}
	w.call.end()
	return v, w.writeFault(CallProperty, property, state)
}

// Calling returns the call into the spec's code that has not returned yet, or nil. It
// may be called from any goroutine. The result may be outdated if the worker is
// running.
func (w *Worker) Calling() *Call { return w.m.callIn(w.record) }

// Progress returns a number that changes whenever a call into the spec's code returns,
// and whether there is a current call. It may be called from any goroutine.
func (w *Worker) Progress() (number uint64, calling bool) { return progress(w.record) }

// recovered turns a panic of the current call into a fault. It does not recover from
// runtime.Goexit: the goroutine ends, and Calling still returns the call.
func (w *Worker) recovered(fault **Fault) {
	r := recover()
	if r == nil {
		return
	}
	c := w.Calling()
	if c == nil {
		panic(r) // not caused by the spec
	}
	*fault = FaultOf(r, w.m.Where(c))
	(*fault).Label, (*fault).InStep, (*fault).Call = c.Label, c.Kind == CallStep, c
	if c.Kind == CallRename {
		(*fault).Set = w.m.Symmetry[w.canon.current].Name
	}
	w.call.end()
}

// FaultIn returns a fault in the called function.
func (m *Machine) FaultIn(c *Call, kind FaultKind, what string) *Fault {
	return &Fault{Kind: kind, Where: m.Where(c), What: what, Call: c}
}

// FaultOf turns a recovered panic into a fault. The deferred function must call it
// directly, while the panicking frames are still on the stack.
func FaultOf(r any, where string) *Fault {
	if f, ok := r.(*Fault); ok { // of an abstract machine
		return &Fault{Kind: f.Kind, Where: where + ": " + f.Where, What: f.What}
	}
	what := strings.TrimPrefix(fmt.Sprint(r), "runtime error: ")
	what = strings.Replace(what, "os.Exit(0) during test", "os.Exit(0)", 1) // cli.Main forbids it too
	what = strings.ReplaceAll(escaped(what), "\n", `\n`)                    // one line, as errors are
	f := &Fault{Kind: Panicked, Where: where, What: what}
	if _, ok := r.(Full); ok {
		f.Kind = SequenceFull
	}
	if at := specFrame(); at != "" {
		f.What += " at " + at
	}
	return f
}

// The import paths of this package and of package model, whatever the module is named.
var (
	ownPath   = reflect.TypeFor[Machine]().PkgPath()
	modelPath = strings.TrimSuffix(ownPath, "internal/machine") + "model"
)

// specFrame returns file:line of the innermost frame outside of runtime, os, this
// package and package model.
func specFrame() string {
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !slices.Contains([]string{"runtime", "os", ownPath, modelPath}, packageOf(f.Function)) {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line)
		}
	}
	return ""
}
