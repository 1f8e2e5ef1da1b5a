package main

import (
	"io"
	"log"
	"math"

	lib "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"mc/examples/etcdraft/raft"
)

// server is a server of the library with its application and disk. The server with the ID 0 in the
// spec has the ID 1 in the library.
type server struct {
	*lib.RawNode
	*disk
}

type disk struct {
	*lib.MemoryStorage
	conf    *pb.ConfState
	applied uint64
}

func (d *disk) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := d.MemoryStorage.InitialState()
	return hard, d.conf, err
}

func newServer(voters raft.Servers) *server {
	d := &disk{MemoryStorage: lib.NewMemoryStorage(), conf: &pb.ConfState{}}
	for voter := range voters.All() {
		d.conf.Voters = append(d.conf.Voters, uint64(voter)+1)
	}
	return &server{disk: d}
}

func (s *server) start(config lib.Config) (err error) {
	config.Storage, config.Applied = s.disk, s.applied
	config.ElectionTick, config.HeartbeatTick = 10, 1
	config.MaxCommittedSizePerReady, config.MaxInflightMsgs = math.MaxUint64, math.MaxInt32
	config.Logger = &lib.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	s.RawNode, err = lib.NewRawNode(&config)
	return err
}

// compact takes a snapshot and removes its entries from the log.
func (s *server) compact() error {
	if _, err := s.CreateSnapshot(s.applied, s.conf, nil); err != nil {
		return err
	}
	return s.Compact(s.applied)
}

// settle does what an application has to do after each input.
func (s *server) settle(send func(*pb.Message)) error {
	for s.HasReady() {
		ready := s.Ready()
		if !lib.IsEmptyHardState(ready.HardState) {
			if err := s.SetHardState(ready.HardState); err != nil {
				return err
			}
		}
		if !lib.IsEmptySnap(ready.Snapshot) {
			if err := s.ApplySnapshot(ready.Snapshot); err != nil {
				return err
			}
			s.conf, s.applied = ready.Snapshot.GetMetadata().GetConfState(), ready.Snapshot.GetMetadata().GetIndex()
		}
		if err := s.Append(ready.Entries); err != nil {
			return err
		}
		for _, m := range ready.Messages {
			send(m)
		}
		for _, e := range ready.CommittedEntries {
			if e.GetType() == pb.EntryConfChange {
				var change pb.ConfChange
				if err := proto.Unmarshal(e.GetData(), &change); err != nil {
					return err
				}
				s.conf = s.ApplyConfChange(&change)
			}
			s.applied = e.GetIndex()
		}
		s.Advance(ready)
	}
	return nil
}
