package main

import (
	"fmt"

	"mc/model"
)

// Batch has seven jobs that advance fairly, in 7⁷ states. All its loops lie after the last job.
type Batch struct {
	Jobs
	Light     uint8 // changes only when all jobs are done
	Cancelled bool
}

// batch returns a spec in which all jobs finish. The optional property Cancels is violated, and
// each switch is an unfair action that the advice on fairness tries in vain.
func batch(c *model.Config) *model.Spec[Batch] {
	const n = 6
	switches := c.Int("switches", 0, 0, 20, "unfair actions that are enabled at the end")
	cancel := c.Bool("cancel", false, "the first step may cancel the batch")
	finished := func(s *Batch) bool { return s.Done == [7]uint8{n, n, n, n, n, n, n} }
	spec := &model.Spec[Batch]{
		Init: []Batch{{}},
		Actions: []model.Action[Batch]{
			model.Act1("Work", model.Below[uint8]("job", 7),
				func(s *Batch, j uint8) bool { return s.Done[j] < n },
				func(s *Batch, j uint8) { s.Done[j]++ }).Fair(model.Weak),
			model.Act("Cancel", func(s *Batch) bool { return *s == Batch{} },
				func(s *Batch) { s.Cancelled = true }).When(cancel),
		},
		Properties: []model.Property[Batch]{model.Eventually("Finishes", finished)},
		Optional: []model.Property[Batch]{
			model.Eventually("Cancels", func(s *Batch) bool { return s.Cancelled }),
		},
		Terminal: finished,
	}
	for i := range uint8(switches) {
		spec.Actions = append(spec.Actions,
			model.Act(fmt.Sprint("Switch", i), finished, func(s *Batch) { s.Light = i + 1 }))
	}
	if c.Bool("constraint", false, "a cancelled batch is outside the constraint") {
		spec.Constraint = func(s *Batch) bool { return !s.Cancelled }
	}
	return spec
}
