package engine

import (
	"time"

	"mc/internal/machine"
)

// Options are the fields of checker.Options that exhaustive searches use. They are documented there.
type Options struct {
	Properties, Behaviours []int
	Workers                int
	StopAtFirst, Symmetry  bool
	ViewVerified           bool // see [VerifyView]
	Coverage, NoCoverage   bool
	Checkpoint             string
	Partitions             int
	MaxStates              uint64
	MaxDepth               int
	MaxMemory, OtherMemory int64
	StepTimeout            time.Duration
	Progress               func(Progress)
	ProgressEvery          time.Duration
}

// Plan returns the plan of a search with these options that checks the given properties.
func (o *Options) Plan(m *machine.Machine, properties []int) Plan {
	return Plan{
		Machine: m, Properties: properties, Behaviours: o.Behaviours,
		Symmetry: o.Symmetry, ViewVerified: o.ViewVerified, StopAtFirst: o.StopAtFirst, MaxDepth: o.MaxDepth,
	}
}

// Progress has the same fields as checker.Progress.
type Progress struct {
	Distinct, Generated uint64
	Depth               int
	Frontier            uint64
	Memory              int64
	Walks               uint64
	Elapsed             time.Duration
	Found               []Decision
}

// Decision is a property that a behaviour of the given length has decided.
type Decision = struct{ Property, Steps int }

// DisableCoverage turns off the coverage pass, even for a small search.
func (o *Options) DisableCoverage() { o.Coverage, o.NoCoverage = false, true }
