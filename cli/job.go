package cli

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// job is a search that runs at most once to its end, and keeps its result.
type job struct {
	target
	options  checker.Options
	progress func(checker.Progress) // may be nil

	run *result.Run // nil until the search has ended
}

// await returns the result of the job, and runs the search if there is none yet. It returns nil if ctx ends before the
// search starts.
func (j *job) await(ctx context.Context) *result.Run {
	if j.run == nil && ctx.Err() == nil {
		o := j.options
		o.Progress, o.ProgressEvery = j.progress, time.Second/4
		j.run = j.search(ctx, o)
	}
	return j.run
}

// newRun returns a run of the job in which every property is incomplete.
func (j *job) newRun() *result.Run {
	run := result.NewRun(j.machine, j.propertyIndices())
	run.Bug, run.Location = j.entry.Bug, catalog.Location(j.entry)
	return run
}

// processBytes is about the memory of mc without any state. It counts for at most a third of a limit.
const processBytes = 13 << 20

// search searches with the given options. The run has a result for every property of the job, also if the search fails.
func (j *job) search(ctx context.Context, o checker.Options) *result.Run {
	o.Properties = j.propertyIndices()
	o.OtherMemory = min(processBytes, o.MaxMemory/3) // for mc itself; most of a small limit is left to the search
	found := j.checkIsolated(ctx, o)

	// Begin with every property incomplete, and take from found the verdicts that it has, and all other fields.
	run := j.newRun()
	run.Settle(found)
	run.Bug, run.Location = j.entry.Bug, catalog.Location(j.entry) // a search does not know these
	return run
}

// checkIsolated calls check on a goroutine of its own, so that neither a panic of mc nor a call of runtime.Goexit by a
// String method of the spec affects other searches. In these cases, the Crash of the run has the reason.
func (j *job) checkIsolated(ctx context.Context, o checker.Options) *result.Run {
	found := j.newRun()
	found.Crash = "the spec ended its goroutine while its trace was written" // unless check returns or panics
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if p := recover(); p != nil {
				found.Crash = supervise.Recovered(p).Error()
			}
		}()
		found = j.check(ctx, o)
	}()
	<-done
	return found
}

// check calls checker.Check. Its error becomes the reason why the run is incomplete.
func (j *job) check(ctx context.Context, o checker.Options) *result.Run {
	run, err := checker.Check(ctx, j.machine, o)
	if err != nil {
		run = j.newRun()
		run.Incomplete = err.Error()
	}
	// If the spec treats the members of a symmetric set differently, the checker normally begins again without that
	// symmetry. With a checkpoint it cannot, because the saved states are reduced by symmetry. That is no error of the
	// spec, so report the run as incomplete instead of failed.
	brokenSymmetry := run.Fault != nil && run.Fault.Fault.Set != "" // the fault names the symmetric set
	if brokenSymmetry && o.Checkpoint != "" {
		run.Incomplete = fmt.Sprintf("%v; search without --symmetry or without --checkpoint", run.Fault.Fault)
		run.Fault, run.FaultTrace = nil, nil
	}
	run.MemoryBytes = cmp.Or(peakMemory(), run.MemoryBytes) // prefer the peak of the process, if it is known
	return run
}
