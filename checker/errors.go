package checker

import "mc/checker/internal/engine"

// Some values that Search.Stopped can have or wrap.
var (
	ErrNoInitialState = engine.ErrNoInitialState
	ErrSpecFault      = engine.ErrSpecFault      // see Search.Fault
	ErrStepTimeout    = engine.ErrStepTimeout    // see Options.StepTimeout
	ErrMemoryLimit    = engine.ErrMemoryLimit    // see Options.MaxMemory
	ErrStoppedAtFirst = engine.ErrStoppedAtFirst // see Options.StopAtFirst
)
