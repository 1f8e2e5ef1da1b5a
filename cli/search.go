package cli

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/result"
	"mc/internal/supervise"
	"mc/model"
)

// searcher runs the searches of a command within their limits, and keeps the worst outcome.
type searcher struct {
	*app
	options checker.Options
	timeout time.Duration // of all searches; 0 for none
	quiet   bool

	ctx     context.Context // see start
	cancel  context.CancelCauseFunc
	outcome outcome
}

// newSearcher adds the flags for limits to a command.
func newSearcher(a *app, fs *pflag.FlagSet) *searcher {
	s := &searcher{app: a, options: checker.Options{MaxMemory: DefaultMemory(), StepTimeout: 10 * time.Second, Traces: true}}
	o := &s.options
	a.flag(fs, "workers", "search with `N` goroutines (default one per core)", parseNumber(&o.Workers, 1, 1024))
	a.flag(fs, "max-states", "stop after `N` distinct states", parseNumber(&o.MaxStates, 1, math.MaxUint64))
	a.flag(fs, "max-depth", "stop after `N` levels", parseNumber(&o.MaxDepth, 1, math.MaxInt32))
	a.flag(fs, "max-memory", "keep at most `SIZE` of states in memory, such as 2GiB (default 80 % of the memory)", parseSize(&o.MaxMemory))
	a.flag(fs, "timeout", "stop all searches after `TIME`, such as 90s or 5m",
		parseDuration(&s.timeout, 1, "a positive duration, such as 90s, 5m or 1h30m"))
	a.flag(fs, "step-timeout", "stop if one step takes `TIME`; 0 for no limit (default 10s)",
		parseDuration(&o.StepTimeout, 0, "a duration such as 30s or 5m, or 0"))
	fs.BoolVarP(&s.quiet, "quiet", "q", false, "print no progress")
	return s
}

// start starts the time limit and the jobs. From now on, a signal ends s.ctx.
func (s *searcher) start(jobs []*job) {
	s.ctx, s.cancel = s.untilSignal()
	if s.timeout > 0 {
		var release func()
		s.ctx, release = context.WithTimeoutCause(s.ctx, s.timeout, fmt.Errorf("time limit of %s", s.timeout))
		context.AfterFunc(s.ctx, release)
	}
	startAll(s.ctx, jobs)
}

// result returns the result of a job, and prints its progress.
func (s *searcher) result(j *job) *result.Run {
	p := newProgress(j.target, s.err)
	if !s.quiet {
		j.progress = func(now checker.Progress) {
			now.Memory = cmp.Or(peakMemory(), now.Memory)
			p.show(now)
		}
	}
	r := j.result(s.ctx)
	p.wipe()
	if r != nil && r.Hangs() && s.ctx.Err() == nil {
		s.note("%s: %s", r.Spec, r.FaultTrace.Fault)
		s.hangs(j.entry)
	}
	return r
}

// hangs cancels the following searches, because a step of e uses a core until the process ends.
func (s *searcher) hangs(e *model.Entry) {
	s.cancel(fmt.Errorf("a step of %s does not return", e.Name))
}

// found records an outcome.
func (s *searcher) found(o outcome) { s.outcome = max(s.outcome, o) }

// leftOut reports what was not done because s.ctx has ended.
func (s *searcher) leftOut(what string, names []string) {
	const most = 20
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("and %d more", len(names)-most))
	}
	s.note("%v; %s: %s", context.Cause(s.ctx), what, strings.Join(names, ", "))
	s.found(incomplete)
}

// finish sets the exit code and returns what it means.
func (s *searcher) finish() string {
	if signal, ok := context.Cause(s.ctx).(interrupted); ok && s.outcome == incomplete {
		s.code = exitSignal + int(signal)
		return fmt.Sprintf("interrupted by signal %d", int(signal))
	}
	s.code = s.outcome.code()
	return outcomes[s.outcome].text
}

// conclude prints the last line, with the exit code. If that fails, the error contains the text.
func (s *searcher) conclude(text string) error {
	fmt.Fprintf(s.out, "%s (exit code %d)\n", text, s.code)
	if err := flush(s.out); err != nil {
		return fmt.Errorf("%w; %s", err, text)
	}
	return nil
}

// job is a search to run.
type job struct {
	target
	options  checker.Options
	progress func(checker.Progress) // may be nil

	tried chan struct{} // closed when startAll is done with the job; nil if it does not try it
	run   *result.Run   // the result
}

// verdictsOnly returns a job that finds no behaviours and statistics.
func (s *searcher) verdictsOnly(t target) *job {
	o := s.options
	o.Behaviours, o.NoCoverage, o.Coverage, o.Checkpoint = []int{}, true, false, ""
	return &job{target: t, options: o}
}

// result returns the result of the search, and runs it unless there is one. It returns nil if ctx
// has ended before.
func (j *job) result(ctx context.Context) *result.Run {
	if j.tried != nil {
		<-j.tried
	}
	if j.run == nil && ctx.Err() == nil {
		o := j.options
		o.Progress, o.ProgressEvery = j.progress, time.Second/4
		j.run = j.guarded(ctx, o)
	}
	return j.run
}

// guarded runs the search. A panic of mc becomes a result, so that it does not affect other searches.
// So does a call of runtime.Goexit by a method String of the spec.
func (j *job) guarded(ctx context.Context, o checker.Options) *result.Run {
	o.Properties, o.OtherMemory = j.indices(), min(processBytes, o.MaxMemory/3)
	obligations := result.NewRun(j.machine, o.Properties)
	r, done := result.NewRun(j.machine, o.Properties), make(chan struct{})
	r.Crash = "the spec ended its goroutine while its trace was written"
	go func() {
		defer func() {
			if p := recover(); p != nil {
				r.Crash = supervise.Recovered(p).Error()
			}
			close(done)
		}()
		r = j.search(ctx, o)
	}()
	<-done
	r.Bug, r.Location = j.entry.Bug, catalog.Location(j.entry)
	obligations.Settle(r)
	return obligations
}

// unsearched returns the run of a job that was never started.
func (j *job) unsearched(why error) *result.Run {
	r := result.NewRun(j.machine, j.indices())
	r.Bug, r.Location, r.Incomplete = j.entry.Bug, catalog.Location(j.entry), fmt.Sprint("not searched: ", why)
	return r
}

func (j *job) search(ctx context.Context, o checker.Options) *result.Run {
	r, err := checker.Check(ctx, j.machine, o)
	if err != nil {
		r = result.NewRun(j.machine, o.Properties)
		r.Incomplete = err.Error()
	}
	if o.Checkpoint != "" && r.Fault != nil && r.Fault.Fault.Set != "" { // without a checkpoint, the search would begin again
		r.Incomplete = fmt.Sprintf("%v; search without --symmetry or without --checkpoint", r.Fault.Fault)
		r.Fault, r.FaultTrace = nil, nil
	}
	r.MemoryBytes = cmp.Or(peakMemory(), r.MemoryBytes)
	return r
}

// processBytes is about the memory of mc without any state. It counts for at most a third of a limit.
const processBytes = 13 << 20

// smallSearch is the maximum number of states of a search that is made on one core, or only to compare.
const smallSearch = 1 << 18

// small returns options that end a search when it is no longer small.
func small(o checker.Options) checker.Options {
	o.MaxStates = min(cmp.Or(o.MaxStates, smallSearch), smallSearch)
	return o
}

// startAll starts the searches, each on one core. Small searches are faster this way. If one turns
// out to be large or fails, it is repeated on all cores when its turn comes.
func startAll(ctx context.Context, jobs []*job) {
	cores := min(runtime.GOMAXPROCS(0), len(jobs))
	if cores < 2 || jobs[0].options.Simulate > 0 || jobs[0].options.Workers > 0 {
		return
	}
	queue := make(chan *job, len(jobs))
	for _, j := range jobs {
		j.tried = make(chan struct{})
		queue <- j
	}
	close(queue)
	for range cores {
		go func() {
			for j := range queue {
				o := small(j.options)
				o.Workers, o.MaxMemory = 1, o.MaxMemory/int64(cores)+o.MaxMemory%int64(cores) // 0 only if there is no limit
				if ctx.Err() == nil {
					if r := j.guarded(ctx, o); endOf(r) == asExpected {
						j.run = r
					}
				}
				close(j.tried)
			}
		}()
	}
}
