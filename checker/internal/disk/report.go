package disk

import (
	"cmp"
	"slices"
	"time"

	"mc/checker/internal/bfs"
	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/memory"
	"mc/internal/result"
)

// Report returns the results of the complete levels. If the search is incomplete, why is the reason.
// To go on after that, open the search again.
func (s *Search) Report(why string) (r *result.Run, err error) {
	w, m := s.NewWorker(), s.plan.Machine
	defer w.Close()
	if s.Restored != nil {
		s.Tally.Take(&s.Pending)
		s.Firsts, s.Restored = append(s.Firsts, s.Restored), nil
		if reason, ends := s.Ends(); ends {
			why = reason
		}
	}
	for i, f := range s.Tally.Found {
		if s.plan.Traces(f.Goal) {
			if s.Tally.Found[i].Behaviour, err = w.behaviour(&f); err != nil {
				return nil, err
			}
		}
	}
	var sizes []uint64
	for level := range s.Depth() {
		sizes = append(sizes, s.size(level))
	}
	r = s.plan.Report(&s.Tally, sizes)
	if s.exhausted() {
		s.plan.Conclude(r, &s.Tally, func(test func(*machine.Evaluator, []byte) bool) (found bool) {
			for level := 0; level < s.Depth() && !found && err == nil; level++ {
				err = w.each(level, func(state []byte) { found = found || test(w.e.Evaluator, state) })
			}
			return found
		})
	}
	r.Incomplete, r.MemoryBytes, r.Seconds = why, s.o.MaxMemory, time.Since(s.Started).Seconds()
	r.LeaveOut(m.Requested(s.o.Properties), bfs.NoSteps(m))
	obligations := result.NewRun(m, s.o.Properties)
	obligations.Settle(r.AttributeSteps())
	return obligations, err
}

// markBytes is about the memory for a key in a map, without its text.
const markBytes = 48

// behaviour returns the first of all shortest behaviours to a finding: see engine.Expander.Follow. If the
// memory cannot hold all states on them, it marks the least ones, since their order in the files varies.
func (w *Worker) behaviour(f *engine.Finding) (*machine.Behaviour, error) {
	e, m, marked := w.e, w.s.plan.Machine, make([]map[string]bool, f.Level+1)
	leads := func(level int, state []byte) bool {
		if level == f.Level {
			return e.Shows(f, state)
		}
		e.Successors(state)
		next := e.Representatives()
		for i := range next.Len() {
			if marked[level+1][string(next.State(i))] {
				return true
			}
		}
		return false
	}
	room := int(w.s.o.MaxMemory / 2 / int64(m.StateBytes+markBytes))
	for level := f.Level; level >= 0; level-- {
		most := max(64, room/(level+1))
		var least []string
		limit := "" // if not empty, there are enough states up to this one
		err := w.each(level, func(state []byte) {
			if (limit == "" || string(state) < limit) && leads(level, state) {
				if least = append(least, string(state)); len(least) == most+most/4 {
					slices.Sort(least)
					least, limit = least[:most], least[most-1]
				}
			}
		})
		if err != nil {
			return nil, err
		}
		slices.Sort(least)
		marked[level] = map[string]bool{}
		for _, state := range least[:min(most, len(least))] {
			marked[level][state] = true
		}
		room -= len(marked[level])
	}
	b, err := e.Follow(f, func(level int, state []byte) bool { return marked[level][string(state)] })
	if err == nil {
		return b, nil
	}
	if odd := w.s.Tally.Finding(engine.SpecFault); odd != nil && odd.Fault != nil {
		return engine.Untraced(m, odd.Fault), nil
	}
	return nil, engine.Mismatch(err)
}

// each calls visit for every state of a level.
func (w *Worker) each(level int, visit func(state []byte)) (err error) {
	for part, first := range w.s.Firsts[level] {
		err = cmp.Or(err, w.readPart(part, first, w.s.Firsts[level+1][part], func(states []uint64) error {
			for state := range slices.Chunk(states, w.s.stride) {
				visit(memory.Bytes(state))
			}
			return nil
		}))
	}
	return err
}
