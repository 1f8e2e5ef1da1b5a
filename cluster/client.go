package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	enums "go.temporal.io/api/enums/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/temporal"

	"mc/checker"
	"mc/internal/machine"
	"mc/internal/machine/program"
	"mc/model"
)

// task describes a search to workers.
type task struct {
	Spec      string
	Selection model.Selection
	Options   checker.Options // Checkpoint is an absolute path. A worker has its own Workers and MaxMemory.
	Program   string          // the hash of the program that has begun it
}

// newTask returns the task for a search. It makes the path of the checkpoint absolute, since workers run in other
// directories.
func newTask(m *machine.Machine, o checker.Options) task {
	if path, err := filepath.Abs(o.Checkpoint); err == nil {
		o.Checkpoint = path
	}
	return task{Spec: m.Name, Selection: model.SelectionOf(m), Options: o, Program: program.Hash()}
}

// distribute lets the workers of a server continue a search until it ends, a worker fails, the server is lost, or
// ctx ends. Then s is at the last level that they have completed.
func distribute(ctx context.Context, server string, s *checker.DiskSearch, t task) error {
	if s.Done() {
		return nil
	}
	c, err := dial(ctx, server)
	if err != nil {
		return err
	}
	defer c.Close()
	// The caller has locked the checkpoint, so a workflow with the same name can only be left from a check that was
	// killed. It is replaced, since it may have other limits. Its steps that are still running do no harm: they write
	// the same bytes.
	run, err := c.ExecuteWorkflow(ctx, client.StartWorkflowOptions{
		ID: "mc " + t.Options.Checkpoint, TaskQueue: queue, WorkflowTaskTimeout: workerTimeout,
		WorkflowIDConflictPolicy: enums.WORKFLOW_ID_CONFLICT_POLICY_TERMINATE_EXISTING,
	}, searchLevels, t)
	if err != nil {
		return fmt.Errorf("the Temporal server at %s: %w", server, err)
	}
	ended := await(ctx, c, run, s)
	// After an error or an interruption, keep the workers from going on.
	if ended != nil {
		stopping, cancel := context.WithTimeout(context.Background(), time.Second/2) // ctx may have ended
		defer cancel()
		const latestRun = ""
		_ = c.TerminateWorkflow(stopping, run.GetID(), latestRun, ended.Error()) // it may have ended, or the server may be gone
	}
	if err := reload(s); err != nil {
		return err
	}
	return ended
}

// reload moves s to its last complete level. It tries several times, since a worker may just be replacing the file that
// describes that level.
func reload(s *checker.DiskSearch) (err error) {
	for range 10 {
		err = s.Reload()
		if err == nil {
			return nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return err
}

// await reports the progress of a workflow until it ends, and returns its error.
func await(ctx context.Context, c client.Client, run client.WorkflowRun, s *checker.DiskSearch) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan error, 1)
	go func() { done <- run.Get(ctx, nil) }()
	go watchServer(ctx, c, cancel) // cancels ctx if the Temporal server stops answering
	tick := time.Tick(time.Second / 2)
	for {
		select {
		case <-tick:
			// Reload reads the workers' latest level and reports the progress. An error is ignored: a worker may be
			// replacing the file just now.
			_ = s.Reload()
		case err := <-done:
			if err != nil && ctx.Err() != nil {
				return context.Cause(ctx) // the reason for the cancellation is more useful than err
			}
			return unwrapActivityError(err)
		}
	}
}

// watchServer polls the server until ctx ends. It calls cancel if the server stays silent, and prints one warning if
// it has no workers.
func watchServer(ctx context.Context, c client.Client, cancel context.CancelCauseFunc) {
	lastAnswer, warned := time.Now(), false
	tick := time.Tick(workerTimeout / 4)
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		request, stop := context.WithTimeout(ctx, workerTimeout)
		taskQueue, err := c.DescribeTaskQueue(request, queue, enums.TASK_QUEUE_TYPE_ACTIVITY)
		stop()
		switch {
		case err == nil:
			lastAnswer = time.Now()
			if len(taskQueue.Pollers) == 0 && !warned {
				warned = true
				fmt.Fprintf(os.Stderr, "%s: waiting for workers; start them with: %[1]s worker\n", filepath.Base(os.Args[0]))
			}
		// Tolerate a short outage, such as a restart of the server.
		case time.Since(lastAnswer) > 3*workerTimeout:
			cancel(errors.New("the Temporal server no longer answers"))
		}
	}
}

// unwrapActivityError returns the error of an activity without the layers that Temporal has added.
func unwrapActivityError(err error) error {
	failed, ok := errors.AsType[*temporal.ApplicationError](err)
	if !ok {
		return err
	}
	if failed.Type() == faultType { // a fault of the spec, which is encoded in the details of the error
		var fault machine.Fault
		decodeErr := failed.Details(&fault)
		if decodeErr == nil {
			return &fault
		}
	}
	return errors.New(failed.Message())
}
