// Package bcsidmap models HDDS-17430 of Apache Ozone: after a datanode is killed, container2BCSIDMap
// lacks a container that a stream has created, and every PutBlock to it fails in updateBCSID.
//
// The spec consists of the ContainerStateMachine and the HddsDispatcher of one datanode in one
// pipeline. The other datanodes and the clients are its environment, and the Raft log holds only
// committed entries.
//
// Each container on disk has a block commit sequence id (BCSID): the Raft index of its last
// block. The state machine also keeps the BCSIDs in memory, in container2BCSIDMap. A Ratis
// snapshot contains only this map and the last applied index, because blocks are written
// to disk directly. After a restart, the datanode loads the map from the snapshot and
// applies the log from there.
//
// Only the command that creates a container adds it to the map, with the BCSID 0. PutBlock
// commits a block in three steps: it writes the block to disk, checks that the map has the
// container (updateBCSID), and copies the container's BCSID to the map. There are two ways
// to create a container. An ordinary WriteChunk is a log entry, and since HDDS-1843 applying
// it adds an existing container to the map again. The StreamInit of a stream is never a log
// entry: it runs on each member when the data arrives.
//
// The bug needs three steps. StreamInit creates a container. The datanode is killed before
// the next snapshot. After the restart, nothing adds the container to the map. What happens
// then depends on how the stream's PutBlocks are sent. In mode raft they are log entries:
// the first one is replayed, writes its block, does not find the container in the map, and
// fails. The state machine is unhealthy from then on and takes no more snapshots. With the
// next log entry for the container, it asks SCM to close the
// pipeline. In mode noraft, PutBlocks run on the stream's own thread: the replay succeeds,
// but every later PutBlock to the container writes its block and then fails. In mode close,
// only the last PutBlock of a stream runs outside the log.
//
// The fix checks the map before each PutBlock and PutSmallFile. If the container exists but
// is not in the map, putIfAbsent adds it with its BCSID on disk. The check, the put, the
// write and the update do not share a lock, and streams run concurrently with the apply
// thread. Therefore each of them is a separate step in the spec.
//
// Only the mode raft is in a release: the spec follows Ozone 2.2.0 there, and test/ozone compares it
// with the classes of that release. Mode close follows the master branch of August 2026, and mode
// noraft the report. The scenarios ozone-1.4.0 to ozone-2.2.1 stand for the releases; streams are off
// by default there (hdds.container.ratis.datastream.enabled).
package bcsidmap
