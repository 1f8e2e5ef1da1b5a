package bcsidmap

import (
	"mc/model/story"
	"mc/spec/internal/terms"
)

var glossary = []story.Term{
	terms.SCM, terms.Datanode, terms.Container, terms.Pipeline,
	{Name: "BCSID", Doc: "Block commit sequence ID: the Raft index of the PutBlock that committed a block. A " +
		"container has the BCSID of its last block."},
	{Name: "container2BCSIDMap", Doc: "The containers of a pipeline with their BCSIDs, in the memory of " +
		"ContainerStateMachine. A Ratis snapshot of a datanode holds only this map."},
	{Name: "ContainerStateMachine", Doc: "The Ratis state machine of a datanode, one for each pipeline. After a " +
		"failed write it is unhealthy, and takes no more snapshots."},
	{Name: "applyTransaction", Doc: "The method that applies a committed log entry. After a restart, it replays all " +
		"entries since the last snapshot."},
	{Name: "updateBCSID", Doc: "The method of HddsDispatcher that copies the BCSID of a container to " +
		"container2BCSIDMap after a PutBlock. It throws if the map lacks the container."},
	{Name: "PutBlock", Doc: "The command that commits a block, or the part of it that has been written so far."},
	{Name: "PutSmallFile", Doc: "The command that writes and commits a small block at once."},
	{Name: "WriteChunk", Doc: "The command that writes data of a block without a stream. It is a log entry."},
	{Name: "StreamInit", Doc: "The first command of a Ratis data stream. It creates the container if necessary, and " +
		"does not go through the Raft log."},
	{Name: "stream entry", Doc: "The log entry that Ratis appends when a data stream is closed."},
	{Name: "quasi-close", Doc: "To close a replica without Raft, as a datanode does when its pipeline is removed."},
}
