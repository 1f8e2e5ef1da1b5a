package raft

import (
	"fmt"
)

var lanes = []string{"A", "B", "C", "D"}

// String describes the message in a few words.
func (m Message) String() string {
	switch {
	case m.Type == MsgApp && m.Entries == 0:
		return fmt.Sprintf("no entries after %d", m.Index)
	case m.Type == MsgApp && m.Entries == 1:
		return fmt.Sprintf("entry %d", m.Index+1)
	case m.Type == MsgApp:
		return fmt.Sprintf("entries %d..%d", m.Index+1, m.Index+m.Entries)
	case m.Type == MsgAppResp && m.Reject:
		return fmt.Sprintf("rejects entry %d", m.Index)
	case m.Type == MsgAppResp:
		return fmt.Sprintf("has entry %d", m.Index)
	case m.Type == MsgVote:
		return fmt.Sprintf("vote in term %d?", m.Term)
	case m.Type == MsgVoteResp && m.Reject:
		return "a rejection"
	case m.Type == MsgVoteResp:
		return "a vote"
	case m.Type == MsgSnap:
		return fmt.Sprintf("a snapshot up to entry %d", m.Index)
	case m.Type == MsgHeartbeat:
		return fmt.Sprintf("a heartbeat with commit index %d", m.Commit)
	default:
		return "a reply to a heartbeat"
	}
}
