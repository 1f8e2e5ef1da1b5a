// A lost wake-up, as in kubernetes-sigs/kueue#10759. Events are duplicated as docs/specs.md recommends.
// If Inform kept its event instead, its fairness would promise endless redelivery, and hide the bug.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Life uint8

const (
	Live Life = iota
	Terminating
	Gone
)

func (l Life) String() string { return [...]string{"live", "terminating", "gone"}[l] }

type Event uint8

const (
	JobDeleted Event = iota
	QueueDeleted
)

func (e Event) String() string { return [...]string{"job deleted", "queue deleted"}[e] }

type Phase uint8

const (
	Idle Phase = iota
	Picked
	Patching
)

func (p Phase) String() string { return [...]string{"idle", "picked", "patching"}[p] }

type Watch = model.Bag[Event, [3]Event]

type State struct {
	API struct {
		Job, Queue Life
		Admitted   bool
	}
	Watch      Watch
	Cache      struct{ JobPending, JobInQueue, QueueTerminating bool }
	Sched      Phase
	Dirty      bool // the queue's key is in the work queue
	Duplicates uint8
}

func build(c *model.Config) *model.Spec[State] {
	wake := c.Fix("wake", "a failed admission wakes the reconciler")
	var first State
	first.Cache.JobPending = true
	return &model.Spec[State]{
		Init: []State{first},
		Actions: []model.Action[State]{
			model.Act("DeleteJob", func(s *State) bool { return s.API.Job == Live },
				func(s *State) { s.API.Job = Gone; s.Watch.Add(JobDeleted) }),
			model.Act("DeleteQueue", func(s *State) bool { return s.API.Queue == Live },
				func(s *State) { s.API.Queue = Terminating; s.Watch.Add(QueueDeleted) }),
			model.ActOn("Inform", func(s *State) *Watch { return &s.Watch }, nil,
				func(s *State, e Event) {
					s.Watch.Remove(e)
					s.Dirty = true
					if e == JobDeleted {
						s.Cache.JobPending, s.Cache.JobInQueue = false, false
					} else {
						s.Cache.QueueTerminating = true
					}
				}).FairEach(model.Weak),
			model.ActOn("Duplicate", func(s *State) *Watch { return &s.Watch },
				func(s *State, _ Event) bool { return s.Duplicates < 1 },
				func(s *State, e Event) { s.Duplicates++; s.Watch.Add(e) }),
			model.Act("Pick",
				func(s *State) bool { return s.Sched == Idle && s.Cache.JobPending && !s.Cache.QueueTerminating },
				func(s *State) { s.Sched, s.Cache.JobPending = Picked, false }).Fair(model.Weak),
			model.Act("Assume", func(s *State) bool { return s.Sched == Picked },
				func(s *State) { s.Sched, s.Cache.JobInQueue = Patching, true }).Fair(model.Weak),
			model.Act("Patch", func(s *State) bool { return s.Sched == Patching },
				func(s *State) {
					s.Sched = Idle
					if s.API.Job == Live {
						s.API.Admitted = true
						return
					}
					s.Cache.JobInQueue = false
					s.Dirty = s.Dirty || wake
				}).Fair(model.Weak),
			model.Act("Reconcile", func(s *State) bool { return s.Dirty },
				func(s *State) {
					s.Dirty = false
					if s.Cache.QueueTerminating && !s.Cache.JobInQueue {
						s.API.Queue = Gone
					}
				}).Fair(model.Weak),
		},
		IgnoreDeadlocks: true,
		Properties: []model.Property[State]{
			model.LeadsTo("QueueGoes",
				func(s *State) bool { return s.API.Queue == Terminating && s.API.Job == Gone },
				func(s *State) bool { return s.API.Queue == Gone }),
		},
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("finalizer", "deleting a queue", build)}))
}
