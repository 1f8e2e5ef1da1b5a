package bcsidmap

import (
	"mc/model"
	"mc/model/guard"
)

// writes returns the actions of clients (writers) that use no stream, and the retry after a failure.
//   - An ordinary write stores its data (status Written), appends a WriteChunk to the Raft log (Chunked), and then a
//     PutBlock (Done). If it creates the container, the setting createInTwoSteps adds the status Creating.
//   - A small file takes a single log entry.
//
// serving1 builds a guard that requires its arguments, and that the datanode is up and in the pipeline.
func (r *rules) writes() []model.Action[State] {
	return []model.Action[State]{
		guard.Act1("WriteData", r.writers, serving1(inStatus(Idle), r.inMode(WriteChunk)), r.writeData).
			Doc("ContainerStateMachine.write: WriteChunk in stage WRITE_DATA creates the container if it does not exist").
			When(r.hasWriter(WriteChunk)),
		guard.Act1("CreatePut", r.writers, serving1(inStatus(Creating)),
			func(s *State, w Writer) {
				s.BCSIDMap.PutIfAbsent(r.containerOf[w], noBCSID)
				s.Status[w] = r.statusAfterCreation(w)
			}).
			Doc("HddsDispatcher.dispatchRequest: the new container is added to container2BCSIDMap").
			When(r.createInTwoSteps),
		guard.Act1("AppendWriteChunk", r.writers, serving1(inStatus(Written), r.roomInLog()),
			func(s *State, w Writer) {
				s.appendEntry(WriteChunkEntry, w)
				s.Status[w] = Chunked
			}).
			Doc("BlockOutputStream.writeChunkToContainer: the WriteChunk is committed to the log").
			When(r.hasWriter(WriteChunk)),
		guard.Act1("AppendPutBlock", r.writers, serving1(inStatus(Chunked), r.roomInLog()),
			func(s *State, w Writer) {
				s.appendEntry(LastPutBlock, w)
				s.Status[w] = Done
			}).
			Doc("BlockOutputStream.executePutBlock: the PutBlock of an ordinary write is committed to the log").
			When(r.hasWriter(WriteChunk)),
		guard.Act1("AppendPutSmallFile", r.writers, serving1(inStatus(Idle), r.inMode(SmallFile),
			guard.If("container exists", func(s *State, w Writer) bool { return s.exists(r.containerOf[w]) }), r.roomInLog()),
			func(s *State, w Writer) {
				s.appendEntry(PutSmallFile, w)
				s.Status[w] = Done
			}).
			Doc("ContainerProtocolCalls.writeSmallFile: the PutSmallFile is committed to the log").
			When(r.hasWriter(SmallFile)),
		guard.Act1("Retry", r.writers, serving1(inStatus(Failed)), r.retryWrite).
			Doc("KeyDataStreamOutput.handleException: the client writes the same data to a new block").
			When(r.retry),
	}
}

// writeData writes the data of a WriteChunk, before its log entry is committed.
func (r *rules) writeData(s *State, w Writer) {
	c := r.containerOf[w]
	// An unhealthy state machine, a lost container and an UNHEALTHY one are serious errors: the state machine becomes
	// unhealthy, and asks SCM to close the pipeline.
	if !s.Healthy || s.MissingContainers.Has(c) || s.ContainerState[c] == Unhealthy {
		s.Healthy, s.CloseAsked = false, true
		s.Status[w] = Refused
		s.UnhealthyContainers.Add(c)
		return
	}
	// The container is closed. ContainerStateMachine.handleCommandResult tolerates that, so only the writer is refused.
	if !s.writable(c) {
		s.Status[w] = Refused
		return
	}
	r.openContainer(s, w)
}

// statusAfterCreation returns the status of the writer w after its first request has created its container. A
// WriteChunk has then written its data too, whereas a stream has only been opened.
func (r *rules) statusAfterCreation(w Writer) Status {
	if r.mode[w] == WriteChunk {
		return Written
	}
	return Streaming
}

// retryWrite lets a client whose write has failed start again with a new block.
//
// A log entry carries the number of the attempt, which distinguishes PutBlocks of the old block from those of the new
// one. The number increases only if the log has a PutBlock of the old block, so it stays finite.
func (r *rules) retryWrite(s *State, w Writer) {
	for e := range s.Log.All() {
		writer, attempt := Writer(e.Of), e.Try
		if e.putsBlock() && writer == w && attempt == s.Attempt[w] {
			s.Attempt[w]++
			break
		}
	}
	// Nothing of the new block is sent yet, and the block table has no record of it.
	s.Status[w], s.StreamEntrySent[w] = Idle, false
	s.Block[w], s.BlockBCSID[w] = NoRecord, 0
}
