package main

import (
	"math"
	"testing"

	lib "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"mc/examples/etcdraft/raft"
)

// cluster runs servers of the library over a network in memory. Its state has what the library
// reports about the servers, and the network.
type cluster struct {
	t       testing.TB
	servers []*server
	room    int  // of the network
	single  bool // at most one entry in a message
	sent    map[raft.Packet]*pb.Message
	state   raft.State
}

func newCluster(t testing.TB, servers int, initial raft.State, room int, single bool) *cluster {
	c := &cluster{t: t, state: initial, room: room, single: single, sent: map[raft.Packet]*pb.Message{}}
	for id := range servers {
		c.servers = append(c.servers, newServer(initial.Server[0].Voters))
		c.start(raft.ID(id))
	}
	return c
}

func (c *cluster) start(id raft.ID) {
	config := lib.Config{ID: uint64(id) + 1, MaxSizePerMsg: math.MaxUint64}
	if c.single {
		config.MaxSizePerMsg = 0
	}
	c.must(c.servers[id].start(config))
	c.settle(id)
}

// settle does what an application has to do after each input.
func (c *cluster) settle(id raft.ID) {
	s := c.servers[id]
	c.must(s.settle(func(m *pb.Message) {
		p := c.packet(m)
		c.sent[p] = m
		c.state.Send(p, c.room)
	}))
	c.read(id)
	c.state.Forget()
}

func (c *cluster) must(err error) {
	if err != nil {
		c.t.Fatal(err)
	}
}

var (
	types = map[pb.MessageType]raft.MessageType{
		pb.MsgApp:           raft.MsgApp,
		pb.MsgAppResp:       raft.MsgAppResp,
		pb.MsgVote:          raft.MsgVote,
		pb.MsgVoteResp:      raft.MsgVoteResp,
		pb.MsgHeartbeat:     raft.MsgHeartbeat,
		pb.MsgHeartbeatResp: raft.MsgHeartbeatResp,
		pb.MsgSnap:          raft.MsgSnap,
	}
	roles = map[lib.StateType]raft.Role{
		lib.StateFollower: raft.Follower, lib.StateCandidate: raft.Candidate, lib.StateLeader: raft.Leader,
	}
)

// packet returns the message that a server sends as the spec has it.
func (c *cluster) packet(m *pb.Message) raft.Packet {
	p := raft.Packet{Message: raft.Message{
		Type: types[m.GetType()], From: id(m.GetFrom()), To: id(m.GetTo()), Term: raft.Term(m.GetTerm()),
		LogTerm: raft.Term(m.GetLogTerm()), Reject: m.GetReject(), Index: raft.Index(m.GetIndex()),
		Entries: raft.Index(len(m.GetEntries())), Commit: raft.Index(m.GetCommit()),
		RejectHint: raft.Index(m.GetRejectHint()),
	}}
	if p.Type == 0 {
		c.t.Fatalf("the spec has no message %v", m)
	}
	switch p.Type {
	case raft.MsgApp:
		p.Log = after(raft.Entries{}, p.Index)
		for _, e := range m.GetEntries() {
			add(&p.Log, e.GetTerm())
		}
	case raft.MsgSnap:
		snapshot := m.GetSnapshot().GetMetadata()
		p.Index, p.LogTerm = raft.Index(snapshot.GetIndex()), raft.Term(snapshot.GetTerm())
		p.Log = after(raft.Entries{}, p.Index)
	}
	return p
}

// after returns a log without the terms of the entries up to i.
func after(log raft.Entries, i raft.Index) raft.Entries {
	for t := range log {
		log[t] = max(log[t], i)
	}
	return log
}

func add(log *raft.Entries, term uint64) {
	for ; term < uint64(len(log)); term++ {
		log[term]++
	}
}

func id(of uint64) raft.ID {
	if of == lib.None {
		return raft.None
	}
	return raft.ID(of - 1)
}

// read updates the state with what the library reports about a server.
func (c *cluster) read(i raft.ID) {
	s := c.servers[i]
	status := s.Status()
	to := &c.state.Server[i]
	*to = raft.Server{
		Term: raft.Term(status.GetTerm()), Vote: id(status.GetVote()), Lead: id(status.Lead),
		Role:   roles[status.RaftState],
		Commit: raft.Index(status.GetCommit()), Applied: raft.Index(status.Applied),
	}
	for voter := range status.Config.Voters.IDs() {
		to.Voters.Add(id(voter))
	}
	first, err := s.FirstIndex()
	c.must(err)
	last, err := s.LastIndex()
	c.must(err)
	to.Snapshot = raft.Index(first - 1)
	c.state.Log[i] = after(raft.Entries{}, to.Snapshot)
	for n := first; n <= last; n++ {
		term, err := s.Term(n)
		c.must(err)
		add(&c.state.Log[i], term)
	}
	clear(c.state.Progress[i][:])
	for of, p := range status.Progress {
		c.state.Progress[i][id(of)] = raft.Progress{
			Match: raft.Index(p.Match), Next: raft.Index(p.Next), Replicate: p.State == tracker.StateReplicate,
			Paused: p.MsgAppFlowPaused, Snapshot: p.State == tracker.StateSnapshot, Active: p.RecentActive,
		}
	}
}
