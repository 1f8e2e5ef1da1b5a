package bcsidmap

import (
	"mc/model"
	"mc/model/guard"
)

// stream returns the actions of a stream thread, which handles a PutBlock without the Raft log. A writer in the mode
// NoRaft sends all its PutBlocks this way, and one in the mode Close only the last.
//
// The thread checks container2BCSIDMap, writes the block, and updates the container's BCSID (block commit sequence ID)
// in the map. StreamPC names its next step. A failure affects only the client.
//
// serving1 and serving2 build a guard that also requires that the datanode is up and in the pipeline.
func (r *rules) stream() []model.Action[State] {
	kinds := model.Values("kind", Mid, Final) // a PutBlock in the middle of the block, or the last one
	at := func(pc PC) guard.Conjunct[func(*State, Writer) bool] {
		return guard.If("at "+pc.String(), func(s *State, w Writer) bool { return s.StreamPC[w] == pc })
	}
	return []model.Action[State]{
		guard.Act2("StreamBegin", r.writers, kinds, serving2(
			guard.If("thread free", func(s *State, w Writer, _ Record) bool { return s.StreamPC[w] == Ready }),
			guard.If("mode", func(_ *State, w Writer, record Record) bool {
				return r.mode[w] == NoRaft || r.mode[w] == Close && record == Final
			}),
			guard.If("status", func(s *State, w Writer, record Record) bool {
				// A block has at most one PutBlock in the middle, and then the last one.
				return s.Status[w] == Streaming || s.Status[w] == MidSent && record == Final
			})), r.streamBegin).
			Doc("ContainerStateMachine, a PutBlock that arrives on a stream (STREAM_LINK): " +
				"HddsDispatcher.dispatchRequest checks container2BCSIDMap").
			When(r.hasWriter(NoRaft, Close)),
		// With the fix, StreamBegin has found the container missing from the map, and has read its BCSID into
		// StreamBCSID. This step stores that value in the map.
		guard.Act1("StreamPut", r.writers, serving1(at(Put)),
			func(s *State, w Writer) {
				r.readdContainer(s, r.containerOf[w], s.StreamBCSID[w])
				s.StreamPC[w], s.StreamBCSID[w] = Body, 0
			}).
			Doc("HddsDispatcher.dispatchRequest: the container is added to container2BCSIDMap again").
			When(r.readdStream && r.hasWriter(NoRaft, Close)),
		// The handler is a step of its own only after StreamPut, which needs the fix. Otherwise it runs within
		// StreamBegin.
		guard.Act1("StreamBody", r.writers, serving1(at(Body)), r.streamBody).
			Doc("KeyValueHandler.handlePutBlock: the block is written, and the container's BCSID is read").
			When(r.readdStream && r.hasWriter(NoRaft, Close)),
		guard.Act1("StreamUpdate", r.writers, serving1(at(Update)), r.streamUpdate).
			Doc("HddsDispatcher.updateBCSID: container2BCSIDMap must have the container").
			When(r.hasWriter(NoRaft, Close)),
	}
}

// streamBegin begins to handle a PutBlock that arrives on the stream of w, without Raft. record is what the PutBlock
// will write to the block table. The handler normally runs in the same step. With the fix r.readdStream, a container
// that is missing from container2BCSIDMap is first added to that map again, which takes a step of its own.
func (r *rules) streamBegin(s *State, w Writer, record Record) {
	c := r.containerOf[w]
	s.StreamPutBlock[w] = record
	if r.readdStream && s.mapLacks(c) {
		// The thread reads the container's BCSID now. Its next step, StreamPut, stores that value in the map.
		s.StreamPC[w], s.StreamBCSID[w] = Put, s.BCSID[c]
		return
	}
	r.streamBody(s, w)
}

// streamBody runs the handler of a PutBlock that arrives on w's stream, without Raft. It writes the record of the block
// to disk, or refuses the PutBlock if the container is missing or takes no writes.
func (r *rules) streamBody(s *State, w Writer) {
	c := r.containerOf[w]
	if !s.exists(c) || !s.writable(c) {
		s.Status[w] = Refused
		s.StreamPC[w], s.StreamPutBlock[w] = Ready, NoRecord // the stream's thread is idle again
		return
	}
	// This PutBlock bypasses the Raft log, so it has no log index. Nor can it be stale, that is, left in the log from
	// an earlier attempt of the writer.
	const stale = false
	r.persist(s, w, s.StreamPutBlock[w], noIndex, stale)
	s.StreamPC[w], s.StreamBCSID[w] = Update, s.BCSID[c] // the value that streamUpdate will store in the map
}

// streamUpdate ends a PutBlock without Raft with updateBCSID, which stores the BCSID in the map. If the map lacks the
// container, the writer fails, and its useless block stays on disk.
func (r *rules) streamUpdate(s *State, w Writer) {
	c, record, bcsid := r.containerOf[w], s.StreamPutBlock[w], s.StreamBCSID[w]
	s.StreamPC[w], s.StreamPutBlock[w], s.StreamBCSID[w] = Ready, NoRecord, 0
	// A PutBlock is in the middle of the block, or is the last one, which closes the stream. That determines the kind
	// of failure to record for the properties, and the writer's status after a success.
	failure, next := InMid, MidSent
	if record == Final {
		failure, next = InClose, StreamClosed
	}
	if !s.BCSIDMap.Has(c) {
		s.Ghost.Fails.Add(failure)
		s.Status[w] = Failed
		return
	}
	s.BCSIDMap.Put(c, bcsid)
	s.Status[w] = next
}
