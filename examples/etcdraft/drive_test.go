package main

import (
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	lib "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"mc/examples/etcdraft/raft"
	"mc/model"
	"mc/modeltest"
)

// TestDrive takes the steps of the spec on servers of the library. After each step, the logs,
// terms, votes, configurations and commit indices must be those of the spec, and also the
// progress of leaders and all messages.
func TestDrive(t *testing.T) {
	for _, row := range []struct {
		scenario string
		set      map[string]any
	}{
		{"elections", nil},
		{"replication", nil},
		{"heartbeats", nil},
		{"snapshots", nil},
		{"single", nil},
		{"membership", map[string]any{"late-changes": false}},
		{"joining", map[string]any{"late-changes": false}},
	} {
		t.Run(row.scenario, func(t *testing.T) {
			sel := model.Selection{Scenario: row.scenario, Set: row.set, Fix: []string{"on"}}
			m, err := raft.Definition.Machine(sel)
			if err != nil {
				t.Fatal(err)
			}
			settings := map[string]string{}
			for name, value := range model.SelectionOf(m).Set {
				settings[name] = fmt.Sprint(value)
			}
			modeltest.Drive(t, raft.Definition, modeltest.Adapter[*cluster, raft.State]{
				Timeout: 5 * time.Minute, // only a hang reaches it
				On:      sel,
				New: func(t testing.TB, initial raft.State) *cluster {
					servers := 3                                  // in all scenarios, with those that may join
					room, _ := strconv.Atoi(settings["messages"]) // the value of an integer setting
					return newCluster(t, servers, initial, room, settings["single"] == "true")
				},
				Do: modeltest.Steps{
					"Campaign": func(c *cluster, id raft.ID) error { return c.do(id, c.servers[id].Campaign()) },
					"Heartbeat": func(c *cluster, id raft.ID) error {
						c.servers[id].Tick()
						return c.do(id, nil)
					},
					"Propose": func(c *cluster, id raft.ID) error {
						return c.do(id, c.servers[id].Propose([]byte("data")))
					},
					"ProposeConfChange": func(c *cluster, id, member raft.ID) error {
						change := pb.ConfChange{Type: pb.ConfChangeAddNode.Enum(), NodeId: new(uint64(member) + 1)}
						if c.state.Server[id].Voters.Has(member) {
							change.Type = pb.ConfChangeRemoveNode.Enum()
						}
						return c.do(id, c.servers[id].ProposeConfChange(&change))
					},
					"Receive": func(c *cluster, p raft.Packet) error {
						// The system cannot show all of the log that a packet of the spec has.
						for q := range c.state.Network.All() {
							if q.Message == p.Message {
								p = q
								c.state.Network.Remove(q)
								break
							}
						}
						err := c.servers[p.To].Step(c.sent[p])
						if errors.Is(err, lib.ErrStepPeerNotFound) {
							err = nil // the sender is no longer in the configuration
						}
						return c.do(p.To, err)
					},
					"Compact": func(c *cluster, id raft.ID) error { return c.do(id, c.servers[id].compact()) },
					"Restart": func(c *cluster, id raft.ID) { c.start(id) },
				},
				Read:   func(c *cluster) raft.State { return c.state },
				View:   func(s raft.State) raft.State { return visible(s, settings["snapshots"] == "true") },
				Budget: modeltest.Budget{States: 500, Walks: 100},
			})
		})
	}
}

// do settles a server after an input, and returns the error of that input.
func (c *cluster) do(id raft.ID, err error) error {
	c.settle(id)
	return err
}

// visible returns the part of a state that the library shows. The spec knows which servers are
// active only if there are snapshots.
func visible(s raft.State, snapshots bool) raft.State {
	for i := range s.Server {
		n := &s.Server[i]
		n.Granted, n.Rejected, n.Pending = raft.Servers{}, raft.Servers{}, 0
		s.Log[i] = after(s.Log[i], n.Snapshot)
		for j := range s.Progress[i] {
			s.Progress[i][j].SentCommit = 0
			s.Progress[i][j].Active = s.Progress[i][j].Active && snapshots
		}
	}
	s.Network = s.Network.Renamed(func(p raft.Packet) raft.Packet {
		if p.Type == raft.MsgApp || p.Type == raft.MsgSnap {
			p.Log = after(p.Log, p.Index)
		}
		return p
	})
	s.Changes.Clear()
	s.Leader, s.Crashes = [len(s.Leader)]raft.ID{}, 0
	return s
}
