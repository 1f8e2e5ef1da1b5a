package raft

import (
	"cmp"
	"fmt"
	"strings"

	"mc/model"
)

// The sizes of the state.
const (
	mostServers  = 4
	mostTerms    = 4
	mostMessages = 6
	mostChanges  = 2
)

// State holds the servers and the messages between them.
type State struct {
	Server   [mostServers]Server                     `index:"server"`
	Log      [mostServers]Entries                    `index:"server"` // the terms of all entries
	Progress [mostServers][mostServers]Progress      `index:"server"` // what each leader knows about the logs of others
	Network  model.Seq[Packet, [mostMessages]Packet] // messages on their way, in the order of compare
	Changes  model.Seq[Change, [mostChanges]Change]  // the membership changes among all entries
	Leader   [mostTerms + 1]ID                       // the first leader of each term, for ElectionSafety
	Crashes  uint8                                   // so far
}

// Entries is a Log in a state.
type Entries [mostTerms + 1]Index

func (e Entries) String() string {
	var terms []string
	for i := range Log(e[:]).last() {
		terms = append(terms, fmt.Sprint(Log(e[:]).term(i+1)))
	}
	return "[" + strings.Join(terms, " ") + "]"
}

// Packet is a message in the network. Log is the log of the sender of a MsgApp or MsgSnap up to
// the last entry in the message.
type Packet struct {
	Message
	Log Entries
}

func (p Packet) String() string { return fmt.Sprintf("%v to %v: %v", p.From, p.To, p.Message) }

// compare defines an order of all packets.
func (p *Packet) compare(q *Packet) int {
	return cmp.Or(cmp.Compare(p.To, q.To), cmp.Compare(p.From, q.From), cmp.Compare(p.Term, q.Term),
		cmp.Compare(p.Type, q.Type), cmp.Compare(p.Index, q.Index), cmp.Compare(p.Entries, q.Entries),
		cmp.Compare(p.Commit, q.Commit), cmp.Compare(p.RejectHint, q.RejectHint), cmp.Compare(p.LogTerm, q.LogTerm))
}

// node returns a server, which handles one input and then calls settle.
func (r *rules) node(s *State, id ID) node {
	return node{Server: &s.Server[id], id: id, log: s.Log[id][:], progress: s.Progress[id][:r.servers+r.spares], single: r.single, compacts: r.snapshots}
}

// settle does what an application does after each input until RawNode.HasReady is false. It
// writes the log and the vote to disk, sends the messages, applies the committed entries and
// calls Advance, which hands the server its messages to itself. A crash in between has the
// same outcome as a crash before the input and the loss of some messages.
func (r *rules) settle(s *State, n *node) {
	for n.happened > 0 {
		var own [4]Message
		mine := 0
		for i := range n.happened {
			switch m := &n.events[i].message; {
			case m.Type == 0:
			case m.To == n.id:
				own[mine] = *m
				mine++
			default:
				r.send(s, n, m)
			}
		}
		n.happened = 0
		ready := n.Commit
		for !r.late {
			change, ok := s.unapplied(n, ready)
			if !ok {
				break
			}
			n.Applied = change.Index
			n.applyConfChange(change)
		}
		for i := range mine {
			n.step(own[i], nil)
		}
		if change, ok := s.unapplied(n, ready); ok {
			n.Applied = change.Index - 1
		} else {
			n.Applied = ready
		}
	}
	s.Forget()
	if n.Role == Leader && s.Leader[n.Term] == None {
		s.Leader[n.Term] = n.id
	}
}

// unapplied returns the first membership change up to an entry that a server has to apply.
func (s *State) unapplied(n *node, upTo Index) (Change, bool) {
	for c := range s.Changes.All() {
		if n.Applied < c.Index && c.Index <= upTo && n.log.term(c.Index) == c.Term {
			return c, true
		}
	}
	return Change{}, false
}

// send puts a message into the network.
func (r *rules) send(s *State, n *node, m *Message) {
	p := Packet{Message: *m}
	if m.Type == MsgApp || m.Type == MsgSnap {
		copy(p.Log[:], n.log)
		Log(p.Log[:]).truncate(m.Index + m.Entries)
	}
	s.Send(p, r.messages)
}

// Send puts a message into the network, unless it is already there. A network that has as many
// messages as it has room for loses it.
func (s *State) Send(p Packet, room int) {
	at := 0
	for ; at < s.Network.Len(); at++ {
		q := s.Network.At(at)
		if c := p.compare(&q); c == 0 {
			return
		} else if c < 0 {
			break
		}
	}
	if s.Network.Len() < room {
		s.Network.Insert(at, p)
	}
}

// Forget removes the messages that no longer make a difference: those of older terms, and
// answers to a server that is no longer a candidate or leader. This leaves fewer states.
func (s *State) Forget() {
	for at := s.Network.Len() - 1; at >= 0; at-- {
		p := s.Network.At(at)
		to := &s.Server[p.To]
		switch {
		case p.Term > to.Term:
		case p.Term < to.Term,
			p.Type == MsgVoteResp && to.Role != Candidate,
			(p.Type == MsgAppResp || p.Type == MsgHeartbeatResp) && to.Role != Leader,
			p.Type == MsgAppResp && !p.Reject && p.Index < s.Progress[p.To][p.From].Match:
			s.Network.Remove(at)
		}
	}
}
