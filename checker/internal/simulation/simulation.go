// Package simulation takes random walks through state spaces that are too large to search.
// Walks can find violations and reach witnesses, but they cannot prove that a property
// holds.
package simulation

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// Options configure random walks. The zero value checks all guarantees of the machine
// on all cores, with DefaultWalks walks of up to DefaultDepth steps.
type Options struct {
	Properties  []int // indices into Machine.Properties; nil for the guarantees
	Workers     int   // number of goroutines; 0 for one per core
	Seed        uint64
	Walks       int  // maximum number of walks; 0 for DefaultWalks
	Depth       int  // maximum number of steps per walk; 0 for DefaultDepth
	StopAtFirst bool // end after the first round of walks with a violation
	// StepTimeout is the same as in checker.Options.
	StepTimeout time.Duration

	// Progress, if not nil, is called between rounds of walks, about every
	// ProgressEvery (default: one second).
	Progress      func(engine.Progress) `json:"-"`
	ProgressEvery time.Duration
}

// Defaults of Options.
const (
	DefaultWalks = 10_000
	DefaultDepth = 100
)

// roundWalks is the number of walks in a round. After each round, run decides whether
// to continue. The number does not depend on the number of workers, so neither do the
// results.
const roundWalks = 256

// Run takes random walks through the machine. The random numbers of a walk depend only
// on Seed and the number of the walk. So the results are the same for any number of
// workers, unless ctx ends early.
//
// A walk checks the states that it visits and all their successors, which it generates anyway. A property is decided
// when a walk violates or witnesses it. Otherwise its verdict is Incomplete, as is that of every temporal property.
// Run ends early when it has nothing left to decide. The behaviours in the results are shortened, but a shorter one may
// exist.
//
// The counts describe the walks, not the state space. Generated and Actions count all generated
// successors. Depth is the number of states in the longest walk. Cut is the number of
// times that a walk turned back at the spec's bound.
func Run(ctx context.Context, m *machine.Machine, o Options) *result.Search {
	s := newSimulation(m, o)
	var workers []*machine.Worker
	for _, w := range s.workers {
		workers = append(workers, w.Evaluator.Worker)
	}
	var r *result.Search
	fault := supervise.Run(m, workers, o.StepTimeout, func() {
		why := s.run(ctx)
		r = s.report(s.workers, maxRetries)
		if r.Fault != nil {
			why = engine.ErrSpecFault
		}
		engine.SetIncomplete(r, why)
	})
	if fault != nil {
		s.stop.Store(true)
		return s.reportStuck(fault).AttributeSteps()
	}
	return r.AttributeSteps()
}

// simulation is the state of one call of Run.
type simulation struct {
	m            *machine.Machine
	options      Options
	plan, safety engine.Plan // with and without the temporal properties
	workers      []*walker
	undecided    machine.Agenda
	started      time.Time
	stop         atomic.Bool

	collecting sync.Mutex // held to change done
	done       rounds
}

// rounds is the result of the complete rounds.
type rounds struct {
	engine.Summary
	hits    []hit // the best ones
	walks   uint64
	longest int
}

func newSimulation(m *machine.Machine, o Options) *simulation {
	o.Walks = cmp.Or(max(o.Walks, 0), DefaultWalks)
	o.Depth = cmp.Or(max(o.Depth, 0), DefaultDepth)
	o.ProgressEvery = cmp.Or(max(o.ProgressEvery, 0), time.Second)
	s := &simulation{
		m: m, options: o, started: time.Now(),
		plan:   engine.Plan{Machine: m, Properties: m.Requested(o.Properties), StopAtFirst: o.StopAtFirst},
		safety: engine.Plan{Machine: m, Properties: m.Safety(o.Properties)},
	}
	for range cmp.Or(max(o.Workers, 0), runtime.GOMAXPROCS(0)) {
		s.workers = append(s.workers, s.newWalker())
	}
	return s
}

// run takes random walks, in rounds. It returns the reason why they end, or nil if all properties are decided.
func (s *simulation) run(ctx context.Context) (why error) {
	release := context.AfterFunc(ctx, func() { s.stop.Store(true) })
	defer release()
	lastProgress := s.started
	for firstWalk := 0; ctx.Err() == nil; firstWalk += roundWalks {
		if ends, why := s.plan.Ends(&s.done.Summary, 0); ends {
			return why
		}
		onlyTemporalLeft, _ := s.safety.Ends(&s.done.Summary, 0)
		if onlyTemporalLeft || firstWalk >= s.options.Walks {
			return s.whyIncomplete()
		}
		if s.options.Progress != nil && time.Since(lastProgress) >= s.options.ProgressEvery && !s.stop.Load() {
			lastProgress = time.Now()
			s.options.Progress(engine.Progress{
				Generated: s.done.Generated, Depth: s.done.longest, Walks: s.done.walks, Elapsed: time.Since(s.started),
			})
		}
		s.undecided = s.safety.Undecided(&s.done.Summary)
		supervise.Each(s.workers, min(roundWalks, s.options.Walks-firstWalk), func(w *walker, i int) {
			if !s.stop.Load() {
				w.walk(firstWalk + i)
			}
		})
		s.collect()
	}
	return context.Cause(ctx)
}

// whyIncomplete returns the reason why a simulation that has taken its walks is incomplete.
func (s *simulation) whyIncomplete() error {
	walks, steps := humanize.Comma(int64(s.done.walks)), humanize.Comma(int64(s.options.Depth))
	why := fmt.Errorf("simulation: %s behaviours of up to %s steps, seed %d", walks, steps, s.options.Seed)
	if len(s.safety.Properties) < len(s.plan.Properties) {
		return fmt.Errorf("%w; it checks no temporal property", why)
	}
	return why
}
