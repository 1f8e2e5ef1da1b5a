package appendwindow

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/model/machine"
	"mc/spec/internal/sentences"
)

// TestFacts checks what sentences say about the appender and the follower.
func TestFacts(t *testing.T) {
	type c = *sentences.Case[State]
	index := func(x c, i int) Index { return Index(x.Number(i)) }
	waiting := func(x c, i Index) bool { // a reply to the leader waits for the flush of entry i
		for o := range x.To.Owed.All() {
			if o.Verdict == Success && o.Need == i && i > x.To.FFlushed {
				return true
			}
		}
		return false
	}
	quiet := func(x c) bool { return x.To.ReqQ.Empty() && x.To.Owed.Empty() && x.To.RepQ.Empty() && x.To.LAlive }
	sentences.Check(t, Entry, sentences.Facts[State]{
		`^the leader sends entry (\d+) only after a reply, because its window is full \((\d) of (\d)\)`: func(x c) bool {
			return index(x, 1) == x.To.Next && x.To.Next < x.To.LNext && x.Number(2) == x.To.pending() && x.Part(3) == x.Setting("window") && x.Number(2) >= x.Number(3)
		},
		`acknowledges entry (\d+), not a heartbeat`: func(x c) bool { return index(x, 1) == x.To.Match+1 && index(x, 1) < x.To.LNext && x.To.LAlive },
		`replies when entry (\d+) is flushed`:       func(x c) bool { return waiting(x, index(x, 1)) },
		`the thread that does it has stopped`:       func(x c) bool { return x.To.Stuck },
		`it flushes only when it has more to write`: func(x c) bool {
			return !x.To.Stuck && x.To.Purge == 0 && (x.To.FWritten == x.To.FLast || x.Setting("append-chain") == "true")
		},
		`The reply is lost`:   func(x c) bool { return quiet(x) && (x.To.LeakT > 0 || x.To.FLast > x.To.Match) },
		`The request is lost`: func(x c) bool { return quiet(x) && x.To.FLast == x.To.Match },
		`Another entry would help`: func(x c) bool {
			return acknowledgesNext(x.Machine, x.To)
		},
		`starts no election while an accepted entry waits`: func(x c) bool { return x.To.outstandingOps() > 0 },

		`continues at entry (\d+), as the follower asks`: func(x c) bool {
			return index(x, 1) == x.To.Next && (x.From.Hb.Phase == Refused && x.From.Hb.At == x.To.Next || !x.From.RepQ.Empty() && x.From.RepQ.First().At == x.To.Next)
		},
		`learns that the follower has entry (\d+)`: func(x c) bool { return x.To.Match == index(x, 1) && x.From.Match < x.To.Match },
		`never gets the reply for entry (\d+)`: func(x c) bool {
			return x.From.RepQ.First().Verdict == Success && x.From.RepQ.First().At == index(x, 1)
		},
		`gets no reply for entry (\d+) in 3 s`: func(x c) bool {
			at := x.Step[len(x.Step)-3] - '0'
			var p Reply
			switch {
			case strings.Contains(x.Step, "ReqQ"):
				return x.From.ReqQ.At(int(at)).Last == index(x, 1)
			case strings.Contains(x.Step, "Owed"):
				p = x.From.Owed.At(int(at)).Reply
			default:
				p = x.From.RepQ.At(int(at))
			}
			return p.Verdict == Success && p.At == index(x, 1) || p.Verdict == Inconsistency && p.First == index(x, 1)
		},
		`which it already has`:                         func(x c) bool { return x.To.FLast == x.From.FLast },
		`now has to wait for a reply`:                  func(x c) bool { return fmt.Sprint(x.To.pending()) == x.Setting("window") },
		`passes it on to its disk`:                     func(x c) bool { return x.To.FLast > x.From.FLast },
		`goes idle, without flushing`:                  func(x c) bool { return x.To.FFlushed < x.To.FWritten && x.To.Purge == 0 },
		`does not flush it yet: a deletion is next`:    func(x c) bool { return x.To.Purge == x.To.FWritten && x.To.FFlushed < x.To.FWritten },
		`does not flush it yet: another write is next`: func(x c) bool { return x.To.FLast > x.To.FWritten && x.To.FFlushed < x.To.FWritten },
	})
}

// acknowledgesNext reports whether the leader learns of the next entry if a client appends another one. It
// takes no steps of the environment.
func acknowledgesNext(m *machine.Machine, s *State) bool {
	state, j := m.Encode(s), m.NewJudge(nil)
	take := func(actions ...string) bool { // the first that is possible
		steps, _ := j.Steps(state)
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
		take("RecvLogReply", "SendReply", "WorkerStep", "RecvLog", "SendLog", "AppenderRestart", "RecvNotifyReply", "RecvNotify", "InstallDone", "Notify",
			"RecvHeartbeatReply", "RecvHeartbeat", "SendHeartbeat")
		if m.Decode(state).(*State).Match > s.Match {
			return true
		}
	}
	return false
}
