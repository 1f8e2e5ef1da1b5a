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

	result *result.Search // nil until the search has ended
}

// await returns the result of the job, and runs the search if there is none yet. It returns nil if ctx ends before the
// search starts.
func (j *job) await(ctx context.Context) *result.Search {
	if j.result == nil && ctx.Err() == nil {
		o := j.options
		o.Progress, o.ProgressEvery = j.progress, time.Second/4
		j.result = j.search(ctx, o)
	}
	return j.result
}

// newRun returns a run of the job in which every property is incomplete.
func (j *job) newResult() *result.Search {
	search := result.NewSearch(j.machine, j.propertyIndices())
	search.Bug, search.Location = j.entry.Bug, catalog.Location(j.entry)
	return search
}

// processBytes is about the memory of mc without any state. It counts for at most a third of a limit.
const processBytes = 18 << 20

// search searches with the given options. The run has a result for every property of the job, also if the search fails.
func (j *job) search(ctx context.Context, o checker.Options) *result.Search {
	o.Properties = j.propertyIndices()
	o.OtherMemory = min(processBytes, o.MaxMemory/3) // for mc itself; most of a small limit is left to the search
	found := j.checkIsolated(ctx, o)

	// Begin with every property incomplete, and take from found the verdicts that it has, and all other fields.
	search := j.newResult()
	search.Settle(found)
	search.Bug, search.Location = j.entry.Bug, catalog.Location(j.entry) // a search does not know these
	return search
}

// checkIsolated calls check on a goroutine of its own, so that neither a panic of mc nor a call of runtime.Goexit by a
// String method of the spec affects other searches. In these cases, the Crash of the run has the reason.
func (j *job) checkIsolated(ctx context.Context, o checker.Options) *result.Search {
	found := j.newResult()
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
func (j *job) check(ctx context.Context, o checker.Options) *result.Search {
	search, err := checker.Check(ctx, j.machine, o)
	if err != nil {
		search = j.newResult()
		search.Incomplete = err.Error()
	}
	// If the spec treats the members of a symmetric set differently, the checker normally begins again without that
	// symmetry. With a checkpoint it cannot, because the saved states are reduced by symmetry. That is no error of the
	// spec, so report the run as incomplete instead of failed.
	brokenSymmetry := search.Fault != nil && search.Fault.Fault.Set != "" // the fault names the symmetric set
	if brokenSymmetry && o.Checkpoint != "" {
		search.Incomplete = fmt.Sprintf("%v; search without --symmetry or without --checkpoint", search.Fault.Fault)
		search.Fault, search.FaultTrace = nil, nil
	}
	search.MemoryBytes = cmp.Or(peakMemory(), search.MemoryBytes) // prefer the peak of the process, if it is known
	return search
}
