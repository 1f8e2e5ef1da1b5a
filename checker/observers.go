package checker

import (
	"math/rand/v2"

	"mc/checker/internal/levels"
	"mc/checker/internal/memory"
	"mc/checker/internal/seen"
	"mc/checker/liveness"
	"mc/model/machine"
)

// observed is what other concerns keep of a search.
type observed struct {
	progress
	filters [2]memory.Bits // filters of the marked states in even and odd levels; see mark
	// The state of a call that did not return, and its fault. Set while searching for
	// that state again.
	target      seen.Ref
	targetFault *machine.Fault

	log         *levels.Log // nil without Options.Log
	noted       note        // what was known after the last level
	checksWraps bool        // check every step for integer wraparound

	graph      *liveness.Graph         // nil without temporal properties
	judged     map[int]*machine.Result // results for temporal properties
	extraBytes int64                   // additional bytes used after the search, for temporal properties and behaviours

	unshown  string
	unlogged string // see machine.Run.Unlogged
}

// observer is what other concerns keep of an expander.
type observer struct {
	again  *machine.Batch // scratch for canonizing
	trail  *machine.Batch // successors of several states, while marking
	random *rand.Rand     // selects renamings
	// With symmetry: the number of orders of members tried so far for the current
	// state, and the maximum for any state of the search.
	tried, mostTried int
	compared         uint64 // comparisons with renamings

	// The states of a batch to look up, their positions in it, and the results.
	lookupWords   []uint64
	lookupIndices []int
	lookup        seen.Query
	refs          []seen.Ref

	oddState seen.Ref // a state with a fault that judging it once does not show, if any
	oddFault *machine.Fault
	wrapped  bool // some step wraps an integer
	atEnd    bool // some new state has an integer at a limit of its type

	unwritten []uint64 // states for the log
}

func newObserver(m *machine.Machine, index int) observer {
	return observer{again: m.NewBatch(1), trail: m.NewBatch(1), random: rand.New(rand.NewPCG(uint64(index), 0)), oddState: seen.Missing}
}
