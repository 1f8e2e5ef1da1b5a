package raft

import (
	"fmt"
	"slices"

	"mc/model"
	"mc/model/story"
)

// ID is the number of a server, from 0.
type ID uint8

// None stands for no server.
const None ID = 15

func (id ID) String() string {
	if id == None {
		return "none"
	}
	return string(rune('A' + id))
}

// Servers is a set of servers.
type Servers = model.Set[ID, uint16]

// Role is the role of a server.
type Role uint8

// The roles. Pre-candidates are not modelled.
const (
	Follower Role = iota
	Candidate
	Leader
)

func (r Role) String() string { return [...]string{"follower", "candidate", "leader"}[r] }

// MessageType is the type of a message.
type MessageType uint8

// The types of messages.
const (
	MsgApp MessageType = iota + 1
	MsgAppResp
	MsgVote
	MsgVoteResp
	MsgHeartbeat
	MsgHeartbeatResp
	MsgSnap // Index is the last entry in the snapshot
)

func (t MessageType) String() string {
	return [...]string{
		"", "MsgApp", "MsgAppResp", "MsgVote", "MsgVoteResp", "MsgHeartbeat", "MsgHeartbeatResp",
		"MsgSnap",
	}[t]
}

// response reports whether messages of this type are answers. A server ignores those of
// servers outside its configuration.
func (t MessageType) response() bool {
	return t == MsgAppResp || t == MsgVoteResp || t == MsgHeartbeatResp
}

// fromLeader reports whether only leaders send messages of this type.
func (t MessageType) fromLeader() bool { return t == MsgApp || t == MsgHeartbeat || t == MsgSnap }

// Message is a message between servers. Its fields have the meaning of those in the library.
type Message struct {
	Type       MessageType
	From, To   ID
	Term       Term
	LogTerm    Term
	Reject     bool
	Index      Index // in a MsgApp, the entry before the new ones
	Entries    Index // number of entries
	Commit     Index
	RejectHint Index
}

// Server is what a server knows, apart from its log and the progress of others.
type Server struct {
	Term     Term
	Vote     ID // the candidate that has the vote of this server in its term
	Lead     ID // the leader of this term, if known
	Role     Role
	Commit   Index   // the last entry known to be committed
	Applied  Index   // the last entry applied to the state machine
	Voters   Servers // the configuration, as of the last change applied
	Granted  Servers // a candidate's votes
	Rejected Servers // servers that have refused to vote for this candidate
	Pending  Index   // a leader allows no membership change until this entry is applied
	Snapshot Index   // entries up to this one are no longer in the log, but in a snapshot
}

// Progress is what a leader knows about the log of a server. The leader is in one of three modes.
// It probes for the point where the logs agree, one message at a time, or replicates, or waits
// until a snapshot is installed.
type Progress struct {
	Match      Index // the last entry that both logs are known to share
	Next       Index // the next entry to send
	SentCommit Index // the highest commit index sent
	Replicate  bool  // send entries before the last ones are acknowledged; otherwise probe
	Paused     bool  // wait for an answer to the last probe
	Snapshot   bool  // wait until a snapshot is installed
	Active     bool  // has answered; only snapshots need it, so without them it stays false, which leaves fewer states
}

// Change is an entry that adds a server to the configuration or removes it.
type Change struct {
	Index  Index
	Term   Term
	Server ID
	Remove bool
}

// node is a server while it handles one input. Its methods model the methods of the library's
// type raft, and have the same names.
type node struct {
	*Server
	id       ID
	log      Log
	progress []Progress // of each server; used by leaders
	single   bool       // send one entry in each message
	compacts bool       // servers take snapshots

	outbox model.Seq[Message, [32]Message] // messages that the application has to send
}

// send queues a message of the current term.
func (r *node) send(m Message) {
	m.From = r.id
	m.Term = r.Term
	r.outbox.Push(m)
}

// reset enters a term, which may be the current one. The server forgets the leader, a pending
// membership change, the votes that it has received and the progress of others. Its own vote lasts
// as long as the term.
func (r *node) reset(term Term) {
	if r.Term != term {
		r.Term = term
		r.Vote = None
	}
	r.Lead = None
	r.Pending = 0
	r.Granted.Clear()
	r.Rejected.Clear()
	clear(r.progress)
}

// becomeFollower makes the server a follower in a term. lead is None if the leader is unknown.
func (r *node) becomeFollower(term Term, lead ID) {
	r.reset(term)
	r.Lead = lead
	r.Role = Follower
}

// campaign starts an election in the next term. The server sends its own vote to itself, as the
// library does. The caller checks that it is promotable.
func (r *node) campaign() {
	r.reset(r.Term + 1)
	r.Vote = r.id
	r.Role = Candidate
	story.Say(r.Server, r.id, "starts an election for term %d", r.Term)
	for id := range r.Voters.All() {
		if id == r.id {
			r.send(Message{Type: MsgVoteResp, To: id})
		} else {
			r.send(Message{
				Type:    MsgVote,
				To:      id,
				Index:   r.log.last(),
				LogTerm: r.log.term(r.log.last()),
			})
		}
	}
}

// promotable reports whether the server may become a leader.
func (r *node) promotable() bool { return r.Role != Leader && r.Voters.Has(r.id) }

// becomeLeader makes the server the leader of its term, and appends an empty entry. It does not
// know yet how far the logs of the others match its own, so it guesses that each needs the entry
// after its last one.
func (r *node) becomeLeader() {
	r.reset(r.Term)
	r.Lead = r.id
	r.Role = Leader
	story.Say(r.Server, r.id, "becomes the leader of term %d", r.Term)
	last := r.log.last()
	for id := range r.Voters.All() {
		r.progress[id] = Progress{Next: last + 1}
	}
	r.progress[r.id] = Progress{Match: last, Next: last + 1, Replicate: true, Active: r.compacts}
	// Any entry of the log may be a membership change.
	r.Pending = last
	r.appendEntry()
}

// appendEntry appends an entry to the log of a leader, which acknowledges it to itself once
// it is on disk.
func (r *node) appendEntry() {
	r.log.add(r.Term, 1)
	r.send(Message{Type: MsgAppResp, To: r.id, Index: r.log.last()})
}

// propose appends an entry with a client's data.
func (r *node) propose() {
	r.appendEntry()
	r.bcastAppend()
}

// mayChange reports whether the leader accepts a membership change.
func (r *node) mayChange() bool { return r.Pending <= r.Applied }

// proposeChange appends an entry that adds or removes a server, and returns it.
func (r *node) proposeChange(id ID, remove bool) Change {
	r.Pending = r.log.last() + 1
	r.appendEntry() // the log stores only its term, so the result describes its content
	r.bcastAppend()
	return Change{Index: r.log.last(), Term: r.Term, Server: id, Remove: remove}
}

// applyConfChange adds or removes a voter. A leader that is still a voter then commits what the new
// majority has, or else sends the entries that others lack.
func (r *node) applyConfChange(c Change) {
	switch {
	case c.Remove:
		r.Voters.Remove(c.Server)
		r.progress[c.Server] = Progress{}
	case !r.Voters.Has(c.Server):
		r.Voters.Add(c.Server)
		if r.Role == Leader {
			// As in the library, the leader first tries to send its last entry (at least entry 1),
			// and assumes that the new server is active.
			r.progress[c.Server] = Progress{Next: max(r.log.last(), 1), Active: r.compacts}
		}
	}
	story.Say(r.Server, r.id, "applies entry %d; its configuration is %v", c.Index, r.Voters)
	if r.Role != Leader || !r.Voters.Has(r.id) {
		return
	}
	if r.maybeCommit() {
		r.bcastAppend()
		return
	}
	for id := range r.Voters.All() {
		if id != r.id {
			r.maybeSendAppend(id, onlyWithEntries)
		}
	}
}

// maybeCommit commits the entries that a majority has, if the last one is of this term. It reports
// whether the commit index has risen.
func (r *node) maybeCommit() bool {
	var match [maxServers]Index
	n := 0
	for id := range r.Voters.All() {
		match[n] = r.progress[id].Match
		n++
	}
	slices.Sort(match[:n])
	quorum := n/2 + 1
	at := match[n-quorum] // the highest index that a quorum has
	if at <= r.Commit || r.log.term(at) != r.Term {
		return false
	}
	r.Commit = at
	story.Say(r.Server, r.id, "commits up to entry %d", at)
	return true
}

// bcastAppend sends each other voter the entries that it needs next. If there are none, the message
// carries only the commit index.
func (r *node) bcastAppend() {
	for id := range r.Voters.All() {
		if id != r.id {
			r.maybeSendAppend(id, sendIfEmpty)
		}
	}
}

// bcastHeartbeat sends a heartbeat to all other voters, when the heartbeat timeout has passed.
func (r *node) bcastHeartbeat() {
	for id := range r.Voters.All() {
		if id != r.id {
			// The logs are known to agree only up to Match, so the receiver must not commit beyond
			// it.
			pr := &r.progress[id]
			pr.SentCommit = min(pr.Match, r.Commit)
			r.send(Message{Type: MsgHeartbeat, To: id, Commit: pr.SentCommit})
		}
	}
}

// Values of the argument evenIfEmpty of maybeSendAppend.
const (
	// Without entries, the message still carries the commit index, or probes the log.
	sendIfEmpty     = true
	onlyWithEntries = false
)

// maybeSendAppend sends a server the entries from its Progress.Next on, or a snapshot if they are
// no longer in the log. It sends nothing while it waits for an answer of the server. It reports
// whether it has sent a message.
func (r *node) maybeSendAppend(to ID, evenIfEmpty bool) bool {
	pr := &r.progress[to]
	count := r.log.last() + 1 - pr.Next
	if pr.Paused || pr.Snapshot {
		return false
	}
	if pr.Next <= r.Snapshot {
		return r.maybeSendSnapshot(to)
	}
	if count == 0 && !evenIfEmpty {
		return false
	}
	if r.single {
		count = min(count, 1)
	}
	prev := pr.Next - 1
	r.send(Message{
		Type:    MsgApp,
		To:      to,
		Index:   prev,
		LogTerm: r.log.term(prev),
		Entries: count,
		Commit:  r.Commit,
	})
	if pr.Replicate {
		pr.Next += count // without waiting for the answer
	} else if count > 0 {
		pr.Paused = true // one probe at a time
	}
	pr.SentCommit = r.Commit
	return true
}

// maybeSendSnapshot sends a snapshot to a server whose next entry is no longer in the log. It does
// so only if the server has answered before, and reports whether it has sent one.
func (r *node) maybeSendSnapshot(to ID) bool {
	pr := &r.progress[to]
	if !pr.Active {
		return false
	}
	pr.Snapshot = true
	pr.Replicate = false
	pr.Paused = false
	last := r.Snapshot
	pr.Next = last + 1
	pr.SentCommit = last // a snapshot has only committed entries, so it also carries a commit index
	r.send(Message{Type: MsgSnap, To: to, Index: last, LogTerm: r.log.term(last)})
	return true
}

// findConflictByTerm returns the last entry up to i with a term of at most t, and its term.
//
// Of the entries that a snapshot has replaced, a server knows only the term of the last one,
// r.Snapshot. If the search goes further back, it stops at the entry just before that one, and
// returns the term 0 for unknown.
func (r *node) findConflictByTerm(i Index, t Term) (Index, Term) {
	i, t = r.log.findConflictByTerm(i, t)
	if i < r.Snapshot {
		return r.Snapshot - 1, 0
	}
	return i, t
}

// step handles a message. A later term makes the server a follower first, and a message of an
// earlier term is ignored. For a MsgApp or MsgSnap, entries is the sender's log up to the last
// entry in the message.
func (r *node) step(m Message, entries Log) {
	switch {
	case m.Term > r.Term:
		lead := None
		if m.Type.fromLeader() {
			lead = m.From
		}
		r.becomeFollower(m.Term, lead)
	case m.Term < r.Term:
		return
	}
	switch {
	case m.Type == MsgVote:
		r.handleVote(m)
	case r.Role == Leader:
		r.stepLeader(m)
	case m.Type.fromLeader():
		if r.Role == Candidate {
			r.becomeFollower(m.Term, m.From)
		}
		r.Lead = m.From
		switch m.Type {
		case MsgApp:
			r.handleAppendEntries(m, entries)
		case MsgSnap:
			r.handleSnapshot(m, entries)
		default: // MsgHeartbeat
			r.commitTo(m.Commit)
			r.send(Message{Type: MsgHeartbeatResp, To: m.From})
		}
	case m.Type == MsgVoteResp && r.Role == Candidate:
		r.poll(m.From, !m.Reject)
	}
}

// handleVote grants the vote if the server is free to vote, and the candidate's log is at least as
// up to date as its own.
func (r *node) handleVote(m Message) {
	// The server may repeat its vote. It casts a new one only if it has not voted and knows no
	// leader of this term.
	undecided := r.Vote == None && r.Lead == None
	free := r.Vote == m.From || undecided
	last := r.log.last()
	lastTerm := r.log.term(last)
	asLongInSameTerm := m.LogTerm == lastTerm && m.Index >= last
	upToDate := m.LogTerm > lastTerm || asLongInSameTerm
	r.send(Message{Type: MsgVoteResp, To: m.From, Reject: !free || !upToDate})
	if free && upToDate {
		r.Vote = m.From
		story.Say(r.Server, r.id, "votes for %v in term %d", m.From, r.Term)
	}
}

// poll counts the first answer of a server to this candidate. It becomes the leader with the votes
// of a majority, and a follower when it can no longer get them.
func (r *node) poll(from ID, granted bool) {
	if !r.Granted.Has(from) && !r.Rejected.Has(from) {
		if granted {
			r.Granted.Add(from)
		} else {
			r.Rejected.Add(from)
		}
	}
	quorum := r.Voters.Len()/2 + 1
	switch {
	case r.Granted.Intersect(r.Voters).Len() >= quorum:
		r.becomeLeader()
		r.bcastAppend()
	case r.Voters.Minus(r.Rejected).Len() < quorum:
		r.becomeFollower(r.Term, None)
	}
}

// handleAppendEntries appends the entries of a MsgApp if the log has the one before them. Otherwise
// it rejects the message with a hint.
func (r *node) handleAppendEntries(m Message, entries Log) {
	if m.Index < r.Commit { // an old message: ask for what follows the committed entries
		r.send(Message{Type: MsgAppResp, To: m.From, Index: r.Commit})
		return
	}
	if m.Index > r.log.last() || r.log.term(m.Index) != m.LogTerm {
		// The hint is the last entry that may match, which saves the leader from stepping back one
		// entry at a time.
		hint, term := r.findConflictByTerm(min(m.Index, r.log.last()), m.LogTerm)
		r.send(Message{
			Type:       MsgAppResp,
			To:         m.From,
			Index:      m.Index,
			Reject:     true,
			RejectHint: hint,
			LogTerm:    term,
		})
		return
	}
	last := m.Index + m.Entries
	// The two logs are equal up to the index agreed, which is at least m.Index by the test above.
	// Replace only what follows it, so that a repeated message removes nothing.
	agreed := max(r.log.agreed(entries), m.Index)
	if agreed < last {
		if agreed < r.Commit {
			panic(fmt.Sprintf("entry %d conflicts with committed entry %d", agreed+1, r.Commit))
		}
		r.log.replace(agreed, entries)
	}
	r.commitTo(min(m.Commit, last))
	r.send(Message{Type: MsgAppResp, To: m.From, Index: last})
}

// handleSnapshot handles a leader's snapshot, which stands for the given entries and ends with
// entry m.Index of term m.LogTerm. If the log already has that entry, the node only commits it.
// Otherwise the snapshot replaces the whole log. The node replies with its commit index.
func (r *node) handleSnapshot(m Message, entries Log) {
	if m.Index > r.Commit { // otherwise the snapshot has nothing new
		if r.log.term(m.Index) != m.LogTerm {
			r.log.replace(0, entries)
			r.Snapshot = m.Index
		}
		r.Commit = m.Index
	}
	r.send(Message{Type: MsgAppResp, To: m.From, Index: r.Commit})
}

func (r *node) commitTo(i Index) {
	if i > r.log.last() {
		panic(fmt.Sprintf("commit index %d is after the last entry %d", i, r.log.last()))
	}
	r.Commit = max(r.Commit, i)
}

// stepLeader handles the answers that a leader receives.
func (r *node) stepLeader(m Message) {
	if !r.Voters.Has(m.From) {
		return
	}
	pr := &r.progress[m.From]
	if r.compacts {
		pr.Active = true
	}
	switch {
	case m.Type == MsgHeartbeatResp:
		// The server is alive, so a probe that may be lost can be sent again.
		pr.Paused = false
		if pr.Match < r.log.last() || !pr.Replicate {
			r.maybeSendAppend(m.From, sendIfEmpty)
		}
	case m.Type == MsgAppResp && m.Reject:
		hint := m.RejectHint
		if m.LogTerm > 0 {
			// The follower's entry at hint has the term LogTerm, so entries of later terms cannot
			// match.
			hint, _ = r.findConflictByTerm(hint, m.LogTerm)
		}
		if pr.maybeDecrTo(m.Index, hint) {
			r.maybeSendAppend(m.From, sendIfEmpty)
		}
	case m.Type == MsgAppResp:
		r.acknowledged(m.From, m.Index)
	}
}

// acknowledged handles the answer of a server whose log agrees with the leader's up to i.
func (r *node) acknowledged(from ID, i Index) {
	pr := &r.progress[from]
	probing := !pr.Replicate && !pr.Snapshot
	switch {
	case i > pr.Match:
		pr.Match = i
		pr.Next = max(pr.Next, i+1)
		pr.Paused = false
	case i == pr.Match && probing: // no new entry, but the probe has found where the logs agree
	default:
		return // the answer has nothing new
	}
	awaitsSnapshot := pr.Snapshot && pr.Match < r.Snapshot
	if !pr.Replicate && !awaitsSnapshot {
		// Progress.BecomeReplicate.
		pr.Replicate = true
		pr.Snapshot = false
		pr.Paused = false
		pr.Next = pr.Match + 1
	}
	if r.maybeCommit() {
		r.bcastAppend()
	} else if from != r.id && r.Commit > pr.SentCommit && pr.SentCommit < pr.Next-1 {
		// The server was sent entries beyond the commit index that it knows, and more is committed
		// by now. Send it the new commit index, even without entries.
		r.maybeSendAppend(from, sendIfEmpty)
	}
	if from != r.id {
		for r.maybeSendAppend(from, onlyWithEntries) { // until all entries are sent
		}
	}
}

// maybeDecrTo lowers Next after a server has rejected the message whose previous entry is rejected.
// hint is the last entry that may match. It reports whether it has acted: it ignores a stale
// rejection.
func (pr *Progress) maybeDecrTo(rejected, hint Index) bool {
	if pr.Replicate {
		if rejected <= pr.Match { // acknowledged since
			return false
		}
		// Probe from the last known match.
		pr.Next = pr.Match + 1
		pr.Replicate = false
	} else {
		if pr.Next-1 != rejected { // not the answer to the current probe
			return false
		}
		// Step back, but not into what is acknowledged.
		pr.Next = max(min(rejected, hint+1), pr.Match+1)
	}
	// The server cannot have committed entries that it lacks.
	pr.SentCommit = min(pr.SentCommit, pr.Next-1)
	pr.Paused = false
	return true
}
