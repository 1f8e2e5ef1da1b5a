package cli

import (
	"context"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mc/checker"
	"mc/model"
	"mc/model/result"
)

// searcher is the part of a command that runs searches within the limits of its flags, and derives
// the exit code from them.
type searcher struct {
	*app
	options checker.Options
	timeout time.Duration // of all searches together; 0 for none
	quiet   bool

	ctx    context.Context // set by start
	cancel context.CancelCauseFunc
	worst  exitReason // of all searches so far
}

// newSearcher adds the flags for limits to a command.
func newSearcher(a *app, fs *pflag.FlagSet) *searcher {
	s := &searcher{app: a, options: checker.Options{MaxMemory: DefaultMemory(), StepTimeout: 10 * time.Second, Traces: true}}
	o := &s.options
	a.addFlag(fs, "workers", "search with `N` goroutines (default one per core)", numberParser(&o.Workers, 1, 1024))
	a.addFlag(fs, "max-states", "stop after `N` distinct states", numberParser(&o.MaxStates, 1, math.MaxUint64))
	a.addFlag(fs, "max-depth", "stop after `N` levels", numberParser(&o.MaxDepth, 1, math.MaxInt32))
	a.addFlag(fs, "max-memory", "keep at most `SIZE` of states in memory, such as 2GiB (default 80 % of the memory)",
		sizeParser(&o.MaxMemory))
	a.addFlag(fs, "timeout", "stop all searches after `TIME`, such as 90s or 5m",
		durationParser(&s.timeout, time.Nanosecond, "a positive duration, such as 90s, 5m or 1h30m"))
	a.addFlag(fs, "step-timeout", "stop if one step takes `TIME`; 0 for no limit (default 10s)",
		durationParser(&o.StepTimeout, 0, "a duration such as 30s or 5m, or 0"))
	fs.BoolVarP(&s.quiet, "quiet", "q", false, "print no progress")
	return s
}

// start sets s.ctx, which ends at the time limit or with a signal.
func (s *searcher) start() {
	if s.ctx == nil {
		s.ctx, s.cancel = s.untilSignal()
	}
	if s.timeout > 0 {
		var stopTimer func()
		s.ctx, stopTimer = context.WithTimeoutCause(s.ctx, s.timeout, fmt.Errorf("time limit of %s", s.timeout))
		context.AfterFunc(s.ctx, stopTimer) // not deferred, since the context outlives this call
	}
}

// verdictJob returns a job that finds only verdicts: no behaviours, coverage or checkpoint.
func (s *searcher) verdictJob(t target) *job {
	o := s.options
	o.Behaviours = []int{} // nil would mean all
	// The coverage pass has three modes: forced (Coverage), off (NoCoverage), and by default only for small searches.
	o.Coverage, o.NoCoverage = false, true
	o.Checkpoint = ""
	return &job{target: t, options: o}
}

// await returns the run of a job, and prints its progress. It returns nil if s.ctx ends before the job starts.
func (s *searcher) await(j *job) *result.Search {
	p := newProgress(j.target, s.stderr)
	if !s.quiet {
		j.progress = p.update
	}
	search := j.await(s.ctx)
	p.erase()
	// If a call of the spec's code does not return, cancel the remaining searches, unless that has been done already.
	if search != nil && search.Hangs() && s.ctx.Err() == nil {
		s.logf("%s: %s", search.Spec, search.FaultTrace.Fault)
		s.cancelAfterHang(j.entry)
	}
	return search
}

// awaitOrSkip waits for a job and returns its run. If s.ctx has ended before the job could begin, it returns an
// incomplete run with the reason.
func (s *searcher) awaitOrSkip(j *job) *result.Search {
	if search := s.await(j); search != nil {
		return search
	}
	search := j.newResult()
	search.Incomplete = fmt.Sprint("not searched: ", context.Cause(s.ctx))
	return search
}

// cancelAfterHang cancels the following searches, because a step of e uses a core until the process ends.
func (s *searcher) cancelAfterHang(e *model.Entry) {
	s.cancel(fmt.Errorf("a step of %s does not return", e.Name))
}

// record records a reason for the exit code.
func (s *searcher) record(r exitReason) { s.worst = max(s.worst, r) }

// recordSkipped reports the names of what was not done because s.ctx has ended, and makes the command incomplete.
func (s *searcher) recordSkipped(what string, names []string) {
	s.logf("%v; %s: %s", context.Cause(s.ctx), what, strings.Join(abbreviate(names, 20), ", "))
	s.record(incomplete)
}

// setExitCode sets the exit code from the worst result of the searches, and returns its description. If a signal has
// left the searches incomplete, the code is that of the signal. A worse result, such as a violation, takes precedence.
func (s *searcher) setExitCode() string {
	if signal, ok := context.Cause(s.ctx).(signalError); ok && s.worst == incomplete {
		s.exitCode = exitSignal + int(signal)
		return fmt.Sprintf("interrupted by signal %d", int(signal))
	}
	s.exitCode = s.worst.code()
	return s.worst.String()
}

// printLastLine prints a text with the exit code, and flushes standard output. If that fails, the error
// contains the text.
func (s *searcher) printLastLine(text string) error {
	fmt.Fprintf(s.stdout, "%s (exit code %d)\n", text, s.exitCode)
	if err := flush(s.stdout); err != nil {
		return fmt.Errorf("%w; %s", err, text)
	}
	return nil
}
