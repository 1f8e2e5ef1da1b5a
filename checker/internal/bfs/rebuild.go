package bfs

import (
	"context"
	"slices"
	"sync/atomic"

	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/memory"
)

// trail has the states on the shortest behaviours to a finding: see engine.Expander.Follow.
type trail struct {
	*engine.Discovery
	marks memory.Bits // by reference
}

// rebuildBehaviours adds the requested behaviours to the findings. If the system is out of memory, it returns
// the reason.
func (s *search) rebuildBehaviours() (unshown string) {
	defer func() {
		if err := memory.Recovered(recover()); err != nil {
			unshown = err.Error()
		}
	}()
	if s.ctx != nil {
		defer context.AfterFunc(s.ctx, func() { s.late.Store(true) })()
	}
	var all []*engine.Discovery
	for i, f := range s.summary.Found {
		if s.plan.WantsBehaviour(f.Goal) {
			all = append(all, &s.summary.Found[i])
		}
	}
	// One pass over the states serves as many findings as fit. The search has left room for one.
	together := max(1, len(all))
	for together > 1 && s.noRoom(s.set.Bytes()+s.levelBytes()+int64(together)*s.trailBytes()) != "" {
		together--
	}
	for some := range slices.Chunk(all, together) {
		s.extraBytes = max(s.extraBytes, int64(len(some))*s.trailBytes()-s.graphBytes())
		s.follow(some)
	}
	return ""
}

// follow adds the behaviours to some findings.
func (s *search) follow(findings []*engine.Discovery) {
	var trails, unmarked []trail
	deepest := -1
	for _, f := range findings {
		t := trail{f, memory.NewBits(s.set.Refs())}
		defer t.marks.Close()
		trails = append(trails, t)
		if !s.dive(t) {
			unmarked, deepest = append(unmarked, t), max(deepest, f.Level)
		}
	}
	var next filter
	for index := deepest; index >= 0; index-- {
		next = s.markLevel(unmarked, index, next)
	}
	for _, t := range trails {
		b, err := s.workers[0].Follow(t.Discovery, func(index int, state []byte) bool { return s.marked(t, index, s.set.Ref(state)) })
		if err != nil {
			b = engine.FaultWithoutPath(s.m, s.diagnose(b, err))
		}
		t.Behaviour = b
	}
}

// dive marks the first shortest behaviour to a finding by a depth-first search from level to level, in the order
// of labels. That is quick if many states lead to the finding, which is when markLevel is slow. It gives up after
// a small part of the states, and returns false without any marks.
func (s *search) dive(t trail) bool {
	if s.o.Symmetry {
		return false // the order of a representative's successors is not that of its renamings
	}
	w, visited := s.workers[0], map[seen.Ref]bool{}
	state := memory.Bytes(make([]uint64, s.m.StateBytes/memory.WordBytes))
	path := [][]seen.Ref{nil} // by level: the current state, and those to try next
	for _, initial := range s.m.Init {
		path[0] = append(path[0], s.set.Ref(initial))
	}
	for budget := min(s.set.Known()/64, maxDive); len(visited) < budget && len(path) > 0; {
		index := len(path) - 1
		if len(path[index]) == 0 {
			path = path[:index]
			continue
		}
		r := path[index][0]
		if r == seen.Missing || visited[r] || !s.inLevel(index, r) {
			path[index] = path[index][1:]
			continue
		}
		visited[r] = true
		s.set.Read(r, state)
		if index < t.Level {
			path = append(path, slices.Clone(w.lookUp(state, nil)))
		} else if w.Exhibits(t.Discovery, state) {
			for _, level := range path {
				t.marks.Add(uint64(level[0]))
			}
			return true
		}
	}
	return false
}

// maxDive is the most states that dive visits. They take about a megabyte.
const maxDive = 1 << 15

// trailBytes returns the most memory that creating one behaviour needs.
func (s *search) trailBytes() int64 {
	return int64(len(s.levels))*int64(s.m.StateBytes) + int64(s.set.Refs())/8
}

// filter has a bit for the hash of each marked state of a level. It fits into the cache, and rejects
// nearly all unmarked successors before they are looked up.
type filter = memory.Bits

// maxFilterWords is the maximum size of a filter: 256 KiB.
const maxFilterWords = 1 << 15

// markLevel marks the states of a level that show a finding or have a marked successor in the
// next level. It takes the filter of that level, if any, and returns the one of this level.
//
// Once the context has ended, it stops as soon as each trail has a mark. Every marked state leads to the finding,
// so the behaviour is still a shortest one, but perhaps not the first.
func (s *search) markLevel(trails []trail, index int, next filter) filter {
	this := make(filter, min(maxFilterWords, s.levelSize(index)+1))
	bit := func(f filter, state []byte) uint64 { return s.set.Hash(memory.Words(state)) % uint64(len(f)*64) }
	reached, missing := make([]atomic.Bool, len(trails)), atomic.Int64{}
	for _, t := range trails {
		if t.Level >= index {
			missing.Add(1)
		}
	}
	s.visitLevel(index, func(w *worker, r seen.Ref, state []byte) {
		if missing.Load() == 0 && s.late.Load() {
			return
		}
		var successors []seen.Ref
		if next != nil {
			successors = w.lookUp(state, func(successor []byte) bool { return next.Has(bit(next, successor)) })
		}
		for i, t := range trails {
			leads := slices.ContainsFunc(successors, func(r seen.Ref) bool { return s.marked(t, index+1, r) })
			if leads || t.Level == index && w.Exhibits(t.Discovery, state) {
				t.marks.Add(uint64(r))
				this.Add(bit(this, state))
				if !reached[i].Load() && !reached[i].Swap(true) {
					missing.Add(-1)
				}
			}
		}
	})
	return this
}

// marked reports whether a state is marked and belongs to a level.
func (s *search) marked(t trail, index int, r seen.Ref) bool {
	return r != seen.Missing && t.marks.Has(uint64(r)) && s.inLevel(index, r)
}

// inLevel reports whether a state belongs to a level.
func (s *search) inLevel(index int, r seen.Ref) bool {
	owner, seq := s.set.Owner(r)
	return s.levels[index][owner] <= seq && seq < s.levels[index+1][owner]
}

// lookUp replaces the batch by the successors of a state. It returns the references of the wanted
// ones, or of all if wanted is nil.
func (w *worker) lookUp(state []byte, wanted func(successor []byte) bool) []seen.Ref {
	w.Successors(state)
	stored := w.Representatives()
	w.sought = w.sought[:0]
	for i := range stored.Len() {
		if wanted == nil || wanted(stored.State(i)) {
			w.sought = append(w.sought, memory.Words(stored.State(i))...)
		}
	}
	if len(w.sought) == 0 {
		return nil
	}
	w.out.Find(&w.query, w.sought)
	return w.query.Refs
}

// diagnose is called if a behaviour of the search cannot be repeated, with its first part. If a state
// gives different results when evaluated again, it returns that fault. Otherwise the error is in mc,
// and it panics.
func (s *search) diagnose(b *machine.Behaviour, why error) *machine.Fault {
	if f := s.summary.Discovery(engine.SpecFault); f != nil && f.Fault != nil {
		return f.Fault
	}
	for _, state := range b.States {
		if fault := s.workers[0].CheckSymmetry(state, s.o.Properties); fault != nil {
			return fault
		}
	}
	if fault := s.compareSteps(); fault != nil {
		return fault
	}
	var found atomic.Pointer[machine.Fault]
	varies := s.exists(func(j *machine.Evaluator, state []byte) bool {
		found.CompareAndSwap(nil, j.RecheckOften(state))
		return found.Load() != nil
	})
	if !varies {
		panic(engine.ReplayError(why))
	}
	return found.Load()
}

// compareSteps expands all states of the search again. It returns a fault if an instance has
// more or fewer successors than before, or leads to a state that the search has not
// seen.
func (s *search) compareSteps() *machine.Fault {
	if s.stopped() {
		return nil // the last level was not expanded completely
	}
	steps, strays := make([]atomic.Uint64, s.m.Instances), make([]atomic.Bool, s.m.Instances)
	for index := range s.lastLevel() {
		s.visitLevel(index, func(w *worker, _ seen.Ref, state []byte) {
			defer w.Clear()
			for i, r := range w.lookUp(state, nil) {
				steps[w.Batch.Labels[i]].Add(1)
				if r == seen.Missing {
					strays[w.Batch.Labels[i]].Store(true)
				}
			}
		})
	}
	for l, before := range s.summary.Steps {
		if steps[l].Load() != before || strays[l].Load() {
			return s.m.FaultIn(&machine.Call{Label: machine.Label(l)}, machine.Nondeterministic, "expanding the same states again gave different successors")
		}
	}
	return nil
}
