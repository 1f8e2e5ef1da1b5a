package raft

import (
	"fmt"
	"strings"

	"mc/model"
)

// The sizes of the state.
const (
	maxServers  = 4
	maxTerms    = 4
	maxMessages = 6
	maxChanges  = 2
)

// State holds the servers and the messages between them.
type State struct {
	Server   [maxServers]Server                     `index:"server"`
	Log      [maxServers]Entries                    `index:"server"` // the terms of all entries
	Progress [maxServers][maxServers]Progress       `index:"server"` // what each leader knows about the logs of others
	Network  model.Bag[Packet, [maxMessages]Packet] // messages on their way
	Changes  model.Seq[Change, [maxChanges]Change]  // the membership changes among all entries
	Leader   [maxTerms + 1]ID                       // the first leader of each term, for ElectionSafety
	Crashes  uint8                                  // so far
}

// Entries is a Log in a state.
type Entries [maxTerms + 1]Index

// String returns the term of each entry, such as "[1 1 2]".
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

// node returns the server with the given id as a node, whose methods change that server in s. The
// caller lets the node handle one input, and then calls settle to send the resulting messages and
// apply committed entries.
func (r *rules) node(s *State, id ID) node {
	return node{
		Server:   &s.Server[id],
		id:       id,
		log:      s.Log[id][:],
		progress: s.Progress[id][:r.servers+r.spares],
		single:   r.singleEntry,
		compacts: r.snapshots,
	}
}

// settle does what an application of the raft library does after each input, until the library has
// no more work for it (RawNode.HasReady). In each round it writes the log and the vote to disk,
// sends the messages, applies the committed entries, and hands the server its messages to itself
// (Advance). All of this is one step: a crash in between has the same effect as a crash before the
// input and the loss of some messages.
func (r *rules) settle(s *State, n *node) {
	for {
		toItself := r.sendAll(s, n)
		// The messages to itself may raise it; the next round applies the rest.
		committed := n.Commit
		if !r.lateChanges { // otherwise a separate action applies membership changes
			s.applyChanges(n, committed)
		}
		for i := range toItself.Len() {
			n.step(toItself.At(i), nil) // nil: these messages carry no entries
		}
		// Other entries have no effect in the spec, so applying them only moves the index. It stops
		// before a membership change that is not applied yet.
		n.Applied = s.appliedUpTo(n, committed)
		if n.outbox.Empty() && n.Commit == committed {
			break
		}
	}
	s.Forget()
	if n.Role == Leader && s.Leader[n.Term] == None {
		s.Leader[n.Term] = n.id
	}
}

// sendAll empties the outbox of the server n. It puts the messages for other servers into the
// network, and returns the messages that n has addressed to itself.
func (r *rules) sendAll(s *State, n *node) (own model.Seq[Message, [4]Message]) {
	for i := range n.outbox.Len() {
		m := n.outbox.At(i)
		if m.To == n.id {
			own.Push(m)
		} else {
			r.send(s, n, &m)
		}
	}
	n.outbox.Clear()
	return own
}

// applyChanges applies the membership changes up to an entry.
func (s *State) applyChanges(n *node, upTo Index) {
	for {
		change, ok := s.unapplied(n, upTo)
		if !ok {
			return
		}
		n.Applied = change.Index
		n.applyConfChange(change)
	}
}

// appliedUpTo returns how far the applied index of n may advance towards upTo. It stops just before
// the first membership change that n has not applied yet, because passing it would skip its effect
// on the members.
func (s *State) appliedUpTo(n *node, upTo Index) Index {
	if change, ok := s.unapplied(n, upTo); ok {
		return change.Index - 1
	}
	return upTo
}

// unapplied returns the first membership change in the log of n that n has not applied yet. It
// ignores the entries after the index upTo.
func (s *State) unapplied(n *node, upTo Index) (Change, bool) {
	for c := range s.Changes.All() {
		// s.Changes lists the changes of all servers. An index and a term identify an entry, so c
		// is in the log of n if the terms agree.
		if n.Applied < c.Index && c.Index <= upTo && n.log.term(c.Index) == c.Term {
			return c, true
		}
	}
	return Change{}, false
}

// send puts a message of n into the network. A MsgApp or MsgSnap carries the sender's log up to its
// last entry.
func (r *rules) send(s *State, n *node, m *Message) {
	p := Packet{Message: *m}
	if m.Type == MsgApp || m.Type == MsgSnap {
		copy(p.Log[:], n.log)
		Log(p.Log[:]).truncate(m.Index + m.Entries)
	}
	s.Send(p, r.messages)
}

// Send puts a message into the network, unless it is already there. room is the capacity of the
// network: if it is full, the new message is lost.
func (s *State) Send(p Packet, room int) {
	// Log needs no comparison: a leader only appends to its log, so the sender, the term and the
	// last entry determine it.
	sameMessage := func(q Packet) bool { return q.Message == p.Message }
	if s.Network.Len() < room && !s.Network.Any(sameMessage) {
		s.Network.Add(p)
	}
}

// Forget removes the messages that no longer make a difference: those of older terms, and
// answers to a server that is no longer a candidate or leader. This leaves fewer states.
func (s *State) Forget() {
	s.Network.RemoveFunc(func(p Packet) bool {
		to := &s.Server[p.To]
		switch {
		case p.Term > to.Term: // keep it: it will make the receiver a follower
		case p.Term < to.Term,
			p.Type == MsgVoteResp && to.Role != Candidate,
			(p.Type == MsgAppResp || p.Type == MsgHeartbeatResp) && to.Role != Leader,
			// Acknowledged before.
			p.Type == MsgAppResp && !p.Reject && p.Index < s.Progress[p.To][p.From].Match:
			return true
		}
		return false
	})
}
