package appendwindow

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/spec/internal/spectest"
)

// TestFacts checks what sentences say about the appender and the follower.
func TestFacts(t *testing.T) {
	type sentence = *spectest.Sentence[State]
	index := func(x sentence, i int) Index { return Index(x.Number(i)) }
	waiting := func(x sentence, i Index) bool { // a reply to the leader waits for the flush of entry i
		for o := range x.To.UnsentReplies.All() {
			if o.Verdict == Success && o.Need == i && i > x.To.FlushIndex {
				return true
			}
		}
		return false
	}
	quiet := func(x sentence) bool {
		return x.To.Requests.Empty() && x.To.UnsentReplies.Empty() && x.To.Replies.Empty() && x.To.LeaderAlive
	}
	spectest.CheckSentences(t, Entry, spectest.Facts[State]{
		`^the leader sends entry (\d+) only after a reply, because pendingRequests is full \((\d) of (\d)\)`: func(x sentence) bool {
			return index(x, 1) == x.To.NextIndex && x.To.NextIndex < x.To.LogNextIndex &&
				x.Number(2) == x.To.pending() && x.Part(3) == x.Setting("window") && x.Number(2) >= x.Number(3)
		},
		`raises matchIndex to (\d+), not that`: func(x sentence) bool {
			return index(x, 1) == x.To.MatchIndex+1 && index(x, 1) < x.To.LogNextIndex && x.To.LeaderAlive
		},
		`replies when entry (\d+) is flushed`: func(x sentence) bool { return waiting(x, index(x, 1)) },
		`its log worker has stopped`:          func(x sentence) bool { return x.To.WorkerStuck },
		`flushes only after another WriteLog`: func(x sentence) bool {
			return !x.To.WorkerStuck && x.To.PurgeLogAfter == 0 &&
				(x.To.LastWritten == x.To.LastAccepted || x.Setting("append-chain") == "true")
		},
		`The reply is lost`: func(x sentence) bool {
			return quiet(x) && (x.To.LostTimedOut > 0 || x.To.LastAccepted > x.To.MatchIndex)
		},
		`The request is lost`: func(x sentence) bool { return quiet(x) && x.To.LastAccepted == x.To.MatchIndex },
		`Another entry would help`: func(x sentence) bool {
			return acknowledgesNext(x.Machine, x.To)
		},
		`starts no election while an accepted entry waits`: func(x sentence) bool {
			return x.To.outstandingOps() > 0
		},

		`INCONSISTENCY: clears pendingRequests; nextIndex is (\d+)`: func(x sentence) bool {
			return index(x, 1) == x.To.NextIndex && (x.From.Heartbeat.Phase == Rejected &&
				x.From.Heartbeat.At == x.To.NextIndex || !x.From.Replies.Empty() && x.From.Replies.First().At == x.To.NextIndex)
		},
		`; matchIndex is (\d+)`: func(x sentence) bool {
			return x.To.MatchIndex == index(x, 1) && x.From.MatchIndex < x.To.MatchIndex
		},
		`never gets the SUCCESS for (\d+)`: func(x sentence) bool {
			return x.From.Replies.First().Verdict == Success && x.From.Replies.First().At == index(x, 1)
		},
		`request (\d+) times out`: func(x sentence) bool {
			at := x.Step[len(x.Step)-3] - '0'
			var p Reply
			switch {
			case strings.Contains(x.Step, "=Requests"):
				return x.From.Requests.At(int(at)).Last == index(x, 1)
			case strings.Contains(x.Step, "UnsentReplies"):
				p = x.From.UnsentReplies.At(int(at)).Reply
			default:
				p = x.From.Replies.At(int(at))
			}
			return p.Verdict == Success && p.At == index(x, 1) || p.Verdict == Inconsistency && p.First == index(x, 1)
		},
		`which it has already accepted`: func(x sentence) bool { return x.To.LastAccepted == x.From.LastAccepted },
		`; pendingRequests is full`: func(x sentence) bool {
			return fmt.Sprint(x.To.pending()) == x.Setting("window")
		},
		`queues a WriteLog`: func(x sentence) bool { return x.To.LastAccepted > x.From.LastAccepted },
		`goes idle without flushing`: func(x sentence) bool {
			return x.To.FlushIndex < x.To.LastWritten && x.To.PurgeLogAfter == 0
		},
		`does not flush: a PurgeLog is next`: func(x sentence) bool {
			return x.To.PurgeLogAfter == x.To.LastWritten && x.To.FlushIndex < x.To.LastWritten
		},
		`does not flush: a WriteLog is next`: func(x sentence) bool {
			return x.To.LastAccepted > x.To.LastWritten && x.To.FlushIndex < x.To.LastWritten
		},
	})
}

// acknowledgesNext reports whether the leader learns of the next entry if a client appends another one. It
// takes no steps of the environment.
func acknowledgesNext(m *machine.Machine, s *State) bool {
	state, evaluator := m.Encode(s), m.NewEvaluator(nil)
	take := func(actions ...string) bool { // the first that is possible
		steps, _ := evaluator.Steps(state)
		for _, action := range actions {
			i := slices.IndexFunc(steps.Labels, func(l machine.Label) bool { return m.Instance(nil, l).Action == action })
			if i >= 0 {
				state = slices.Clone(steps.State(i))
				return true
			}
		}
		return false
	}
	if !take("ClientAppend") {
		return true // the bound of the spec
	}
	for range 50 {
		take("RecvLogReply", "SendReply", "WorkerStep", "RecvLog", "SendLog", "AppenderRestart",
			"RecvNotifyReply", "RecvNotify", "InstallDone", "Notify",
			"RecvHeartbeatReply", "RecvHeartbeat", "SendHeartbeat")
		if m.Decode(state).(*State).MatchIndex > s.MatchIndex {
			return true
		}
	}
	return false
}
