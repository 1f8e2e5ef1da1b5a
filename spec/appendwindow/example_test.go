package appendwindow_test

import (
	"context"
	"fmt"
	"log"

	"mc/checker"
	"mc/model"
	"mc/model/story"
	"mc/traces"
)

// RATIS-2145 in short. A Raft leader's appender sends log entries to a follower, in AppendEntries
// requests. It keeps each request in pendingRequests until the reply arrives. While that map is
// full, no entries are sent. Its capacity here is 1.
//
// The follower replies when its log worker has flushed the entry to disk. A second bug, RATIS-2116,
// can put that flush off until the next entry arrives. The request then times out, but stays in
// pendingRequests, so no next entry is sent. The fix lets entries flow again. It leaves RATIS-2116,
// so the very last entry can still wait for its flush.

const lastIndex = 3 // the last entry of the leader's log

type State struct {
	Pending       uint8 // the entry whose request is in pendingRequests, or 0
	TimedOut      bool  // that request has timed out
	LastAccepted  uint8 // the last entry that the follower has received; each entry becomes a WriteLog task
	LastWritten   uint8 // the last entry that the log worker has written
	FlushIndex    uint8 // the last entry that it has flushed
	PurgeLogAfter uint8 // a PurgeLog task, which deletes old entries, is queued behind this entry; 0 if none is
}

func (s *State) canAppendLog() bool { return s.Pending == 0 && s.LastAccepted < lastIndex }
func (s *State) hasReply() bool     { return s.Pending != 0 && s.FlushIndex >= s.Pending }
func (s *State) timerRuns() bool    { return s.Pending != 0 && !s.TimedOut }
func (s *State) hasTask() bool      { return s.LastWritten < s.LastAccepted || s.PurgeLogAfter != 0 }

func (s *State) appendLog() {
	s.LastAccepted++
	s.Pending = s.LastAccepted
	story.Say(s, "appender", "sends AppendEntries %d; pendingRequests is full", s.Pending)
	story.Say(s, "follower", "queues a WriteLog")
}

// onNext receives the follower's reply.
func (s *State) onNext() { s.Pending, s.TimedOut = 0, false }

func (s *State) takeFollowerSnapshot() {
	s.PurgeLogAfter = s.LastAccepted
	story.Say(s, "follower", "takes a snapshot and queues a PurgeLog")
}

// runTask runs the log worker's next task. A WriteLog leaves the flush to the next task, if there
// is one.
func (s *State) runTask() {
	if s.PurgeLogAfter == s.LastWritten { // the PurgeLog is next, and it never flushes (RATIS-2116)
		s.PurgeLogAfter = 0
		story.Say(s, "log worker", "runs the PurgeLog, which does not flush")
		return
	}
	s.LastWritten++
	story.Say(s, "log worker", "writes entry %d", s.LastWritten)
	if s.hasTask() {
		story.Say(s, "log worker", "leaves the flush to the next task")
	} else {
		s.FlushIndex = s.LastWritten
	}
}

func build(c *model.Config) *model.Spec[State] {
	fix := c.Fix("remove-on-timeout", "a timeout removes its request from pendingRequests")
	timeoutAppendRequest := func(s *State) {
		if fix { // FIX: the appender can send the next entry, whose flush covers this one too
			s.Pending = 0
		} else { // BUG
			s.TimedOut = true
			story.Say(s, "appender", "request %d times out, but stays in pendingRequests", s.Pending)
		}
	}
	return &model.Spec[State]{
		Init: []State{{LastAccepted: 1, LastWritten: 1, FlushIndex: 1}},
		// An action has a name, a condition and an effect. Weak fairness means: if it stays
		// possible, it is taken.
		Actions: []model.Action[State]{
			model.Act("SendLog", (*State).canAppendLog, (*State).appendLog).Fair(model.Weak),
			model.Act("RecvLogReply", (*State).hasReply, (*State).onNext).Fair(model.Weak),
			model.Act("FollowerPurge",
				func(s *State) bool { return s.PurgeLogAfter == 0 }, (*State).takeFollowerSnapshot),
			model.Act("WorkerStep", (*State).hasTask, (*State).runTask).Fair(model.Weak),
			model.Act("RequestTimeout", (*State).timerRuns, timeoutAppendRequest).Fair(model.Weak),
		},
		// The follower must eventually receive all entries. After the counterexample, it never
		// receives entry 3.
		Properties: []model.Property[State]{
			model.Eventually("FollowerCatchesUp", func(s *State) bool { return s.LastAccepted == lastIndex }),
		},
		IgnoreDeadlocks: true, // it is no error if nothing is left to do
	}
}

// This short spec explains RATIS-2145 and its fix. It proves nothing about the real system: the
// evidence is the full spec of this package, whose counterexample is reproduced on real servers.
func Example() {
	for _, fix := range []string{"off", "on"} {
		def := model.Define("append-window", "RATIS-2145 in short", build)
		m, err := def.Machine(model.Selection{Fix: []string{fix}})
		if err != nil {
			log.Fatal(err)
		}
		search, err := checker.Check(context.Background(), m, checker.Options{})
		if err != nil {
			log.Fatal(err)
		}
		for _, r := range search.Results {
			fmt.Printf("fix %s: %s: %s\n", fix, r.Property, r.Verdict)
			if r.Trace != nil {
				fmt.Print(traces.Steps(r.Trace, nil, traces.TextOptions{}))
			}
		}
	}
	// Output:
	// fix off: FollowerCatchesUp: violated
	//      1  appender    sends AppendEntries 2; pendingRequests is full; follower
	//                       queues a WriteLog
	//      2  follower    takes a snapshot and queues a PurgeLog
	//      3  log worker  writes entry 2; leaves the flush to the next task
	//      4  log worker  runs the PurgeLog, which does not flush
	//      5  appender    request 2 times out, but stays in pendingRequests
	// fix on: FollowerCatchesUp: holds
}
