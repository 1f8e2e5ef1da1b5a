package bcsidmap

import "fmt"

// WriterID identifies one of the two writers.
type WriterID uint8

func (w WriterID) String() string { return [...]string{"w1", "w2"}[w] }

// ContainerID identifies one of the two containers.
type ContainerID uint8

func (c ContainerID) String() string { return [...]string{"c1", "c2"}[c] }

// The lanes of traces.
const (
	datanode = "datanode"
	applier  = "apply thread"
)

var (
	clientLanes = [...]string{"client w1", "client w2"}
	streamLanes = [...]string{"stream w1", "stream w2"}
)

// lane returns the lane of a thread of s.
func (s *State) lane(t *Thread) string {
	for w := range s.Writers {
		if t == &s.Writers[w].Thread {
			return streamLanes[w]
		}
	}
	return applier
}

// maxEntries is the capacity of the log.
const maxEntries = 13

// LogEntry is an entry of the Raft log, or a PutBlock on a stream.
type LogEntry struct {
	Op      Op
	Of      uint8 // the writer or, for CloseContainer, the container
	Attempt uint8 // of the writer
}

func (e LogEntry) String() string {
	switch {
	case e.Op == Conf:
		return e.Op.String()
	case e.Op == CloseContainer:
		return fmt.Sprintf("%v %v", e.Op, ContainerID(e.Of))
	case e.Attempt > 0:
		return fmt.Sprintf("%v %v, attempt %d", e.Op, WriterID(e.Of), e.Attempt+1)
	}
	return fmt.Sprintf("%v %v", e.Op, WriterID(e.Of))
}

// containerOf returns the container of an entry other than Conf.
func (r *rules) containerOf(e LogEntry) ContainerID {
	if e.Op == CloseContainer {
		return ContainerID(e.Of)
	}
	return r.container[e.Of]
}

// Op is a command.
type Op uint8

// The commands.
const (
	Conf         Op = iota // an entry of Raft itself, which touches no container
	MidPutBlock            // in the middle of a block
	LastPutBlock           // at its end
	StreamEntry            // of a stream that was closed
	WriteChunk             // applying it is the stage COMMIT_DATA
	PutSmallFile
	CloseContainer
)

func (o Op) String() string {
	return [...]string{
		"configuration", "PutBlock", "last PutBlock", "stream entry", "WriteChunk",
		"PutSmallFile", "CloseContainer",
	}[o]
}

func (o Op) isPutBlock() bool { return o == MidPutBlock || o == LastPutBlock }

// record returns what a command writes to the block table.
func (o Op) record() Record {
	switch o {
	case MidPutBlock:
		return Mid
	case LastPutBlock, PutSmallFile:
		return Final
	}
	return NoRecord
}

// Record is what the block table has of a block.
type Record uint8

// The records, in the order in which a client writes them.
const (
	NoRecord Record = iota
	Mid             // its first part
	Final           // all of it
)

func (r Record) String() string { return [...]string{"none", "mid", "final"}[r] }

// putBlock returns the command that writes the record.
func (r Record) putBlock() Op {
	if r == Final {
		return LastPutBlock
	}
	return MidPutBlock
}

// ContainerState is the state of a container on disk.
type ContainerState uint8

// The states.
const (
	Absent ContainerState = iota
	Open
	Closed
	QuasiClosed // closed without Raft
	Unhealthy
)

func (c ContainerState) String() string {
	return [...]string{"none", "OPEN", "CLOSED", "QUASI_CLOSED", "UNHEALTHY"}[c]
}
