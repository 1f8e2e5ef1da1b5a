package raft

import (
	"fmt"

	"mc/model/story"
)

var lanes = []string{"A", "B", "C", "D"}

// draw describes the step from s to t on the lane of the server that takes it, with the messages that it receives and
// sends.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	id := ID(d.Arg(0)) // all actions but Receive have the server as their first argument
	if d.Action == "Receive" {
		p := d.Element.(Packet)
		id = p.To
		d.Receive(p)
	}
	d.On(lanes[id])
	for p := range t.Network.All() {
		if s.Network.Index(p) < 0 { // new in this step
			d.Send(p, lanes[p.To], p.Message.String())
		}
	}
	before, after := &s.Server[id], &t.Server[id]
	last := Log(t.Log[id][:]).last()
	switch d.Action {
	case "Campaign":
		if after.Role == Leader {
			d.Describe("elects itself leader of term %d: it is the only voter", after.Term)
		} else {
			d.Describe("starts an election for term %d", after.Term)
		}
	case "Heartbeat":
		d.Describe("sends heartbeats")
	case "Propose":
		d.Describe("adds entry %d for a client", last)
	case "ProposeConfChange":
		change := t.Changes.Last()
		if change.Remove {
			d.Describe("adds entry %d, which removes %v", last, change.Server)
		} else {
			d.Describe("adds entry %d, which adds %v", last, change.Server)
		}
	case "ApplyConfChange":
		d.Describe("applies entry %d; its configuration is %v", after.Applied, after.Voters)
	case "Compact":
		d.Describe("takes a snapshot and removes the entries up to %d from its log", after.Snapshot)
	case "Restart":
		d.Describe("crashes and starts again")
	case "Receive":
		drawReceive(d, d.Element.(Packet), before, after)
	}
}

// drawReceive describes what a message does to its receiver.
func drawReceive(d *story.Drawing, p Packet, before, after *Server) {
	var commits string
	if after.Commit > before.Commit {
		commits = fmt.Sprintf(" and commits up to entry %d", after.Commit)
	}
	switch {
	case p.Type == MsgVote && after.Vote == p.From && before.Vote != p.From:
		d.Describe("votes for %v in term %d", p.From, p.Term)
	case p.Type == MsgVote:
		d.Describe("does not vote for %v in term %d", p.From, p.Term)
	case after.Role == Leader && before.Role != Leader:
		d.Describe("gets the vote of %v and becomes the leader of term %d", p.From, after.Term)
	case p.Type == MsgVoteResp && p.Reject:
		d.Describe("learns that %v does not vote for it", p.From)
	case p.Type == MsgAppResp && p.Reject:
		d.Describe("learns that the log of %v differs at entry %d", p.From, p.Index)
	case p.Type == MsgAppResp:
		d.Describe("learns that %v has entry %d%s", p.From, p.Index, commits)
	default:
		d.Describe("gets %v from %v%s", p.Message, p.From, commits)
	}
}

// String describes the message in a few words. In a MsgApp, Index is the entry before the new ones, and Entries is
// their number.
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
