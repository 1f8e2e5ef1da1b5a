// Package disk continues a search whose states no longer fit into memory, or that many machines
// shall continue together. Its verdicts and counts are those of the search in memory. With little
// memory, a counterexample may be another one of the same length.
//
// The states are divided into parts by their hashes. Worker.Step finds the states of one part in the
// next level, and their successors. It only reads files that no other step of the level writes, and
// finds the same states in the same order each time. So it can be repeated, on any machine that has the
// directory, and all parts can be done at once or one after the other. Search.Join ends the level.
//
//	part-P           the states of part P, level after level
//	level-L/next-P   the candidates for level L: successors of the states in part P
//	level-L/found-P  what the step that wrote them has found
//	level-L/record   all else that is known before level L; a search continues at the last record
//
// A step has only its candidates in memory. It reads all known states of the part, and drops the
// candidates that are among them (Stern and Dill, "Using Magnetic Disk instead of Main Memory in
// the Murphi Verifier", 1998). That takes a few nanoseconds for each state and level, so it suits
// searches with up to some hundred levels.
package disk

import (
	"context"
	"errors"
	"slices"
	"time"

	"mc/checker/internal/bfs"
	"mc/checker/internal/checkpoint"
	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/supervise"
)

// Recheck searches the first states again in memory, and returns an error if the files disagree with that. The
// description of a search cannot cover what the functions of a spec have captured, such as a limit from a file.
func (s *Search) Recheck(ctx context.Context) error {
	const states, leastMemory = 1 << 16, 8 << 20
	if s.Depth() == 0 {
		return nil
	}
	m := s.plan.Machine
	r, _ := bfs.Search(ctx, m, engine.Options{
		Properties: s.plan.Properties, Symmetry: s.o.Symmetry, Workers: s.o.Workers, StepTimeout: s.o.StepTimeout,
		MaxStates: states, MaxDepth: s.Depth(), MaxMemory: max(s.o.MaxMemory, leastMemory), Behaviours: []int{}, NoCoverage: true,
	})
	if s.Tally.Faulty() || s.Pending.Faulty() || r.LeftOut != nil {
		return nil
	}
	differs := r.Fault != nil
	sizes := r.Levels[:max(0, len(r.Levels)-1)] // the last one may be incomplete
	if r.Incomplete == "" {
		sizes = append(r.Levels, 0)
	}
	for level, n := range sizes[:min(len(sizes), s.Depth())] {
		differs = differs || n != s.size(level)
	}
	saved := engine.Tally{Found: slices.Concat(s.Tally.Found, s.Pending.Found)}
	for _, res := range r.Results {
		goal := machine.Goal{Property: m.Property(res.Property)}
		differs = differs || res.Verdict == result.IfFound(res.Kind) && saved.Finding(goal) == nil
	}
	if differs {
		return errors.New(s.o.Checkpoint + " is the checkpoint of a spec with other steps or properties")
	}
	return nil
}

// Finish saves and reports the complete levels, also if an error has ended the search.
func (s *Search) Finish(ended error) (*result.Run, error) {
	s.Close()
	why, _ := s.Ends()
	if ended != nil {
		why = ended.Error()
	}
	var unsaved error
	if s.saved != s.Depth() {
		unsaved = s.Save()
	}
	r, err := s.Report(why)
	if err != nil {
		return nil, err
	}
	if unsaved != nil {
		r.Unsaved = unsaved.Error()
	}
	if fault, ok := ended.(*machine.Fault); ok {
		engine.Blame(r, fault)
	}
	return r, nil
}

// Run searches in this process until the search ends or a step fails.
func (s *Search) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	workers := make([]*Worker, s.o.Workers)
	for i := range workers {
		workers[i] = s.NewWorker()
		defer workers[i].Close()
	}
	for saved := time.Now(); ; {
		if _, ends := s.Ends(); ends {
			return nil
		}
		supervise.Each(workers, s.Parts(), func(w *Worker, part int) {
			if w == workers[0] {
				s.ReportProgress()
			}
			if err := w.Step(ctx, part); err != nil {
				cancel(err)
			}
		})
		err := context.Cause(ctx)
		if err == nil {
			err = s.Join()
		}
		if err == nil && time.Since(saved) > checkpoint.Every {
			err, saved = s.Save(), time.Now()
		}
		if err != nil {
			return err
		}
	}
}

// ReportProgress passes the counts of the complete levels to Options.Progress.
func (s *Search) ReportProgress() {
	if depth := s.Depth(); s.o.Progress != nil && depth > 0 {
		s.o.Progress(engine.Progress{
			Distinct: s.before(depth), Generated: s.Tally.Generated, Depth: depth, Frontier: s.size(depth - 1),
			Memory: s.o.MaxMemory, Elapsed: time.Since(s.Started), Found: s.Tally.Decided(),
		})
	}
}
