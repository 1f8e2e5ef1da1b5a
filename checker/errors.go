package checker

import "mc/checker/internal/engine"

// Some values that Run.Stopped can have or wrap.
var (
	ErrNoInitialState = engine.ErrNoInitialState
	ErrSpecFault      = engine.ErrSpecFault      // see Run.Fault
	ErrStepTimeout    = engine.ErrStepTimeout    // see Options.StepTimeout
	ErrMemoryLimit    = engine.ErrMemoryLimit    // see Options.MaxMemory
	ErrStoppedAtFirst = engine.ErrStoppedAtFirst // see Options.StopAtFirst
)
