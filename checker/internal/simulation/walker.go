package simulation

import (
	"math/rand/v2"
	"slices"

	"mc/checker/internal/engine"
	"mc/internal/machine"
)

// walker takes walks on one goroutine.
type walker struct {
	engine.Expander
	sim    *simulation
	pcg    *rand.PCG // source of random
	random *rand.Rand

	walked  uint64 // in this round
	hits    []hit  // in this round
	longest int    // number of states in the longest walk

	// The current walk.
	path
	current    []byte
	weightSeed uint64   // seed of the weights
	choices    []int    // positions in the batch to choose from
	weights    []uint64 // of the choices
}

// path is the beginning of a walk.
type path struct {
	number  int // of the walk
	initial int // index into Machine.Init
	labels  []machine.Label
}

// hit is a discovery at the end of a path.
type hit struct {
	engine.Discovery
	path
}

func (s *simulation) newWalker() *walker {
	pcg := rand.NewPCG(0, 0) // begin seeds it for each walk
	return &walker{Expander: *s.safety.NewExpander(), sim: s, pcg: pcg, random: rand.New(pcg)}
}

// walk takes the walk with the given number. It ends after the maximum number of steps,
// in a state without a step to a different one within the bound, or at a fault of the
// spec.
func (w *walker) walk(number int) {
	w.begin(number) // chooses and checks an initial state
	// keepHits saves the violations and witnesses that the last checks have found. It returns false after a fault.
	faultless := w.keepHits()
	for faultless && len(w.labels) < w.sim.options.Depth && !w.sim.stop.Load() {
		w.expandHere() // generates and checks the successors
		faultless = w.keepHits()
		if !faultless {
			break
		}
		i := w.choose()
		if i < 0 { // no successor within the bound
			break
		}
		w.labels = append(w.labels, w.Batch.Labels[i])
		copy(w.current, w.Batch.State(i))
	}
	w.longest = max(w.longest, len(w.labels)+1) // in states: one more than steps
}

// begin chooses and checks the first state of a walk.
func (w *walker) begin(number int) {
	s := w.sim
	// pcg is the source of w.random. So the walk depends only on the seed and its number, not on the worker.
	w.pcg.Seed(s.options.Seed, uint64(number))
	// This determines which actions the walk prefers.
	w.weightSeed = w.random.Uint64()
	w.path = path{number: number, initial: w.random.IntN(len(s.m.Init)), labels: w.labels[:0]}
	w.current = append(w.current[:0], s.m.Init[w.initial]...)
	for scope, properties := range s.undecided { // a copy, since keepHits removes properties
		w.Undecided[scope] = append(w.Undecided[scope][:0], properties...)
	}
	// Count the walk, and its initial state as a generated state.
	w.walked++
	w.Generated++
	const level, noLabel = 0, 0
	w.CheckState(level, noLabel, w.current)
}

// expandHere makes the successors of the current state the choices, and checks them and the steps to them.
func (w *walker) expandHere() {
	level := len(w.labels)
	w.Clear()
	const noRef = 0 // walks have no seen set
	// The result, whether the batch is full, does not matter for a single state.
	w.Expand(level, noRef, w.current)
	w.CheckSteps(level)
	w.choices = w.choices[:0]
	for i := range w.Batch.Len() {
		w.choices = append(w.choices, i)
	}
	w.CheckStates(level+1, w.choices) // successors are one step further
}

// keepHits moves new discoveries (violations, witnesses and faults) to w.hits, each with the path to it. It stops
// checking their properties in this walk. It returns false if one is a fault of the spec.
func (w *walker) keepHits() bool {
	faulty := w.HasFault()
	for _, f := range w.Found {
		// The path has f.Steps steps. It is the walk so far if the discovery is in the current state. If the discovery
		// is in a step from that state or in a successor, the path also has that step, f.By.
		withNextStep := append(slices.Clone(w.labels), f.By)
		labels := withNextStep[:f.Steps]
		w.hits = append(w.hits, hit{Discovery: f, path: path{number: w.number, initial: w.initial, labels: labels}})
		w.Undecided.Remove(func(p int) bool { return p == f.Property })
	}
	w.Found = w.Found[:0]
	return !faulty
}
