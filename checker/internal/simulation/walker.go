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
	w.begin(number)
	faultless := w.keepHits()
	for faultless && len(w.labels) < w.sim.options.Depth && !w.sim.stop.Load() {
		w.expandHere()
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
	w.pcg.Seed(s.options.Seed, uint64(number))
	w.weightSeed = w.random.Uint64()
	w.path = path{number: number, initial: w.random.IntN(len(s.m.Init)), labels: w.labels[:0]}
	w.current = append(w.current[:0], s.m.Init[w.initial]...)
	for scope, properties := range s.undecided { // a copy, since keepHits removes properties
		w.Undecided[scope] = append(w.Undecided[scope][:0], properties...)
	}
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
	w.Expand(level, noRef, w.current)
	w.CheckSteps(level)
	w.choices = w.choices[:0]
	for i := range w.Batch.Len() {
		w.choices = append(w.choices, i)
	}
	w.CheckStates(level+1, w.choices) // successors are one step further
}

// keepHits moves new discoveries to w.hits, and stops checking their properties in this walk. It
// returns false at a fault.
func (w *walker) keepHits() bool {
	faulty := w.HasFault()
	for _, f := range w.Found {
		// The step f.By belongs to the path, unless the discovery is in the current state.
		labels := append(slices.Clone(w.labels), f.By)[:f.Steps]
		w.hits = append(w.hits, hit{Discovery: f, path: path{number: w.number, initial: w.initial, labels: labels}})
		w.Undecided.Remove(func(p int) bool { return p == f.Property })
	}
	w.Found = w.Found[:0]
	return !faulty
}
