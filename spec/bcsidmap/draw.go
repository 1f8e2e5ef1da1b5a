package bcsidmap

import (
	"fmt"

	"mc/model/story"
)

// There are lanes for the clients, for the threads of their streams, for the apply thread,
// and for the datanode's process and disk.
const (
	applyLane    = "applyTransaction"
	datanodeLane = "datanode"
)

func clientLane(w Writer) string { return "client " + w.String() }
func streamLane(w Writer) string { return "stream " + w.String() }

// onStream reports whether PutBlocks of the mode run on the stream's thread.
func (m Mode) onStream() bool { return m == NoRaft || m == Close }

// lanes returns the lanes of the diagram: the clients, the threads of streams that handle PutBlocks, the apply thread
// and the datanode.
func (r *rules) lanes() (lanes []string) {
	for _, w := range r.writers.Values {
		lanes = append(lanes, clientLane(w))
	}
	for _, w := range r.writers.Values {
		if r.mode[w].onStream() {
			lanes = append(lanes, streamLane(w))
		}
	}
	return append(lanes, applyLane, datanodeLane)
}

// draw describes the step from s to t on the lane of the thread that takes it. The actions of a writer have it as
// argument 0.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ApplyBegin", "ApplyPut", "ApplyBody", "ApplyUpdate":
		r.drawApply(d.On(applyLane), s, t)
	case "StreamBegin", "StreamPut", "StreamBody", "StreamUpdate":
		w := r.writers.Values[d.Arg(0)]
		r.drawStream(d.On(streamLane(w)), s, t, w)
	case "Snapshot", "Crash", "Stop", "Restart", "GroupRemove", "Lose", "Corrupt", "AppendCloseContainer":
		r.drawDatanode(d.On(datanodeLane), s, t)
	case "CreatePut":
		c := r.containerOf[r.writers.Values[d.Arg(0)]]
		d.On(datanodeLane)
		if s.BCSIDMap.Has(c) {
			d.Describe("finds %v in container2BCSIDMap", c)
		} else {
			d.Describe("adds %v to container2BCSIDMap", c)
		}
	default:
		w := r.writers.Values[d.Arg(0)]
		r.drawClient(d.On(clientLane(w)), s, t, w)
	}
}

// drawClient draws a step of writer w, and the log entry that it appends, if any.
func (r *rules) drawClient(d *story.Drawing, s, t *State, w Writer) {
	c, lastIndex := r.containerOf[w], t.Log.Len()
	switch d.Action {
	case "StreamInit":
		r.drawOpenContainer(d, s, t, w, "sends StreamInit")
	case "WriteData":
		r.drawOpenContainer(d, s, t, w, "sends WriteChunk data")
	case "AppendWriteChunk":
		d.Describe("commits a WriteChunk at index %d", lastIndex)
	case "AppendPutBlock", "AppendMidPutBlock":
		d.Describe("commits a PutBlock at index %d", lastIndex)
	case "AppendLastPutBlock":
		d.Describe("commits its last PutBlock at index %d", lastIndex)
	case "AppendStreamEntry":
		d.Describe("closes its stream; the stream entry has index %d", lastIndex)
	case "AppendPutSmallFile":
		d.Describe("commits a PutSmallFile at index %d", lastIndex)
	case "Retry":
		d.Describe("retries with a new block of %v", c)
	}
	if t.Log.Len() > s.Log.Len() {
		drawAppend(d, t)
	}
}

// drawOpenContainer draws the first request of a client, which creates the container. what names the request, and
// begins the sentence.
func (r *rules) drawOpenContainer(d *story.Drawing, s, t *State, w Writer, what string) {
	c := r.containerOf[w]
	switch {
	case t.Status[w] == Refused && !s.writable(c):
		d.Describe("%s; refused, because %v is %s", what, c, s.whyUnwritable(c))
	case t.Status[w] == Refused:
		d.Describe("%s; refused: the state machine is unhealthy", what)
	case s.exists(c):
		d.Describe("%s; %v exists already", what, c)
	case t.mapLacks(c): // a setting makes adding it to the map a step of its own
		d.Describe("%s: creates %v, not yet in the map", what, c)
	case d.Action == "StreamInit":
		d.Describe("%s: creates %v, without a log entry", what, c)
	default:
		d.Describe("%s: creates %v", what, c)
	}
	d.Call(datanodeLane, d.Action)
}

// whyUnwritable describes why c cannot be written.
func (s *State) whyUnwritable(c Container) string {
	switch {
	case s.MissingContainers.Has(c):
		return "lost"
	case !s.exists(c):
		return "not on disk"
	}
	return s.ContainerState[c].String()
}

// drawAppend draws the last log entry as a message to the apply thread. Its index identifies the message.
func drawAppend(d *story.Drawing, t *State) {
	d.Send(t.Log.Len(), applyLane, fmt.Sprintf("%v %d", t.Log.Last().Op, t.Log.Len()))
}

// drawDatanode draws a step of the datanode's process or disk.
func (r *rules) drawDatanode(d *story.Drawing, s, t *State) {
	// A snapshot saves container2BCSIDMap. If it lacks a container that is on disk, the description points that out.
	lacking := ""
	for _, c := range r.containers.Values {
		if s.exists(c) && !t.SnapshotMap.Has(c) {
			lacking = fmt.Sprintf(", which lacks %v", c)
		}
	}
	switch d.Action {
	case "Snapshot":
		d.Describe("takes a snapshot at index %d%s", t.SnapshotIndex, lacking)
	case "Crash":
		d.Describe("is killed")
	case "Stop":
		if t.SnapshotIndex > s.SnapshotIndex {
			d.Describe("stops and takes a snapshot at index %d%s", t.SnapshotIndex, lacking)
		} else {
			d.Describe("stops gracefully, without a new snapshot")
		}
	case "Restart":
		switch {
		// A restart loads the map from the snapshot. Only the alternative fix readd-on-start adds to it.
		case t.BCSIDMap != s.SnapshotMap:
			d.Describe("restarts and fills container2BCSIDMap from disk")
		case s.SnapshotIndex > 0:
			d.Describe("restarts and loads its snapshot%s", lacking)
		default:
			d.Describe("restarts: no snapshot, empty container2BCSIDMap")
		}
		// Damage to the disk matters more, so its description replaces the one above.
		for _, c := range r.containers.Values {
			switch {
			case t.MissingContainers.Has(c):
				d.Describe("restarts and notices that it has lost %v", c)
			case t.ContainerState[c] != s.ContainerState[c]:
				d.Describe("restarts and marks %v UNHEALTHY: BCSID too low", c)
			}
		}
	case "GroupRemove":
		if t.ContainerState == s.ContainerState { // the map has no open container
			d.Describe("leaves the pipeline and closes no container")
		} else {
			d.Describe("leaves the pipeline and quasi-closes what is in container2BCSIDMap")
		}
	case "Lose":
		d.Describe("loses container %v", r.containers.Values[d.Arg(0)])
	case "Corrupt":
		d.Describe("loses the BCSID of container %v", r.containers.Values[d.Arg(0)])
	case "AppendCloseContainer":
		d.Describe("commits CloseContainer of %v at index %d", r.containers.Values[d.Arg(0)], t.Log.Len())
		drawAppend(d, t)
	}
}

// drawApply draws a step from s to t of the thread that applies the Raft log. An entry takes up to four steps:
// ApplyBegin starts it, and usually runs its handler. If its container must first be added to container2BCSIDMap
// (ApplyPut) or created, ApplyBody runs the handler. After a block was written, ApplyUpdate stores the new BCSID (block
// commit sequence ID) in the map.
func (r *rules) drawApply(d *story.Drawing, s, t *State) {
	e, index := s.nextEntry(), int(s.Applied)+1
	entry := fmt.Sprintf("%v %d", e.Op, index)
	if e.Op == Conf {
		d.Describe("skips index %d, a configuration entry", index)
		return
	}
	if d.Action == "ApplyBegin" {
		d.Receive(index) // ends the arrow that began when the entry was appended
	}
	c := r.container(e)
	// ContainerStateMachine refuses entries for c if a write to c has failed and has made the state machine unhealthy.
	refused := d.Action == "ApplyBegin" && s.UnhealthyContainers.Has(c) && !s.Healthy
	switch {
	case d.Action == "ApplyUpdate":
		drawUpdate(d, t, c)
	case d.Action == "ApplyPut" || t.ApplyPC == Put: // it adds c to the map, or has just found that it must
		drawReadd(d, s, t, c)
	case refused:
		d.Describe("refuses %s; asks SCM to close the pipeline", entry)
	default:
		describeHandler(d, s, t, entry, c)
	}
	r.drawEffect(d, s, t)
}

// describeHandler describes a step from s to t that runs the handler of the next log entry. entry is the name of that
// entry, and c is its container. The cases follow those of applyBody.
func describeHandler(d *story.Drawing, s, t *State, entry string, c Container) {
	e := s.nextEntry()
	failed := t.UnhealthyContainers != s.UnhealthyContainers // a failed entry adds its container to this set
	// Update is next only if the step has run a PutBlock or PutSmallFile. e.Of is then its writer.
	wroteBlock := t.ApplyPC == Update
	switch {
	case s.MissingContainers.Has(c), s.ContainerState[c] == Unhealthy:
		d.Describe("fails %s, since %v is %s; asks to close the pipeline", entry, c, s.whyUnwritable(c))
	case !s.exists(c) && failed && t.exists(c): // the handler has created c, and then thrown
		d.Describe("creates %v anew, and then fails %s", c, entry)
	case !s.exists(c) && failed:
		d.Describe("fails %s, because %v is not on disk", entry, c)
	case !s.exists(c):
		d.Describe("applies %s and creates %v", entry, c)
	case wroteBlock && t.Block[e.Of] < s.Block[e.Of]: // the record of the block goes back from Final to Mid
		d.Describe("persists %s over the final record of the block", entry)
	case wroteBlock && t.BCSID == s.BCSID: // a replay, which changes no BCSID
		d.Describe("applies %s; the block is on disk already", entry)
	case wroteBlock:
		d.Describe("persists %s; the BCSID of %v is now %d", entry, c, t.BCSID[c])
	case s.ContainerState[c] != Open:
		d.Describe("skips %s, because %v is %v", entry, c, s.ContainerState[c])
	case e.Op == CloseContainer:
		d.Describe("applies %s and closes %v", entry, c)
	default:
		d.Describe("applies %s, which changes nothing", entry)
	}
}

// drawStream draws the step from s to t, in which the datanode handles a PutBlock that w has sent on its stream,
// without Raft.
func (r *rules) drawStream(d *story.Drawing, s, t *State, w Writer) {
	c := r.containerOf[w]
	// The stream's thread takes several steps for one PutBlock. With the fix, it may first find that container2BCSIDMap
	// lacks the container, and add it (StreamPut). Then it persists the block, and updates the map (StreamUpdate).
	foundMissing := t.StreamPC[w] == Put // its next step is StreamPut
	switch {
	case d.Action == "StreamUpdate":
		drawUpdate(d, t, c)
	case foundMissing || d.Action == "StreamPut":
		drawReadd(d, s, t, c)
	case t.Status[w] == Refused:
		d.Describe("refuses a PutBlock, because %v is %s", c, s.whyUnwritable(c))
	case t.BCSID[c] < s.BCSID[c]: // a bug in Ozone: the container gets the older BCSID of this block
		d.Describe("persists its last PutBlock; the BCSID of %v falls to %d", c, t.BCSID[c])
	case t.StreamPutBlock[w] == Final: // the thread handles the PutBlock that ends the block
		d.Describe("persists its last PutBlock without Raft")
	default: // a PutBlock in the middle of the block
		d.Describe("persists a PutBlock without Raft")
	}
	r.drawEffect(d, s, t)
	if t.Status[w] != s.Status[w] { // the client gets its answer
		d.Call(clientLane(w), t.Status[w].String())
	}
}

// drawReadd draws the two steps in which a thread adds an existing container to container2BCSIDMap again: it checks the
// map, and then it puts the container. Another thread may put it between the two.
func drawReadd(d *story.Drawing, s, t *State, c Container) {
	switch {
	case !t.BCSIDMap.Has(c): // the check; all other cases are the put
		d.Describe("finds %v on disk, but not in container2BCSIDMap", c)
	case !s.BCSIDMap.Has(c):
		d.Describe("adds %v to container2BCSIDMap with BCSID %d", c, t.BCSIDMap.Get(c))
	case s.BCSIDMap.Get(c) != t.BCSIDMap.Get(c):
		d.Describe("overwrites %v in container2BCSIDMap with BCSID %d", c, t.BCSIDMap.Get(c))
	default: // another thread was first, and the value stays
		d.Describe("now finds %v in container2BCSIDMap", c)
	}
}

// drawUpdate describes a call of updateBCSID, given the state after it. The call stores the block commit sequence ID
// (BCSID) of container c in the datanode's container2BCSIDMap, and throws if that map lacks c.
func drawUpdate(d *story.Drawing, after *State, c Container) {
	if after.BCSIDMap.Has(c) {
		d.Describe("updateBCSID sets %v in container2BCSIDMap to %d", c, after.BCSIDMap.Get(c))
	} else {
		d.Describe("updateBCSID throws: container2BCSIDMap lacks %v", c)
	}
}

// drawEffect draws what the step from s to t changes on the datanode: the containers and blocks on disk, and
// container2BCSIDMap.
func (r *rules) drawEffect(d *story.Drawing, s, t *State) {
	for _, c := range r.containers.Values {
		if s.ContainerState[c] != t.ContainerState[c] {
			d.Call(datanodeLane, fmt.Sprintf("%v %v", c, t.ContainerState[c]))
		}
	}
	for _, w := range r.writers.Values {
		if s.Block[w] != t.Block[w] {
			d.Call(datanodeLane, fmt.Sprintf("block of %v: %v", w, t.Block[w]))
		}
	}
	if s.BCSIDMap != t.BCSIDMap {
		d.Call(datanodeLane, fmt.Sprintf("container2BCSIDMap %v", t.BCSIDMap))
	}
}

func (w Writer) String() string { return fmt.Sprintf("w%d", w+1) }

func (c Container) String() string { return fmt.Sprintf("c%d", c+1) }

func (m Mode) String() string { return [...]string{"none", "raft", "noraft", "close", "wc", "psf"}[m] }

func (o Op) String() string {
	return [...]string{"configuration", "PutBlock", "PutBlock", "stream entry", "WriteChunk", "PutSmallFile", "CloseContainer"}[o]
}

// String returns the operation with its writer, or with its container for a CloseContainer. Attempts after the first
// are numbered from 2.
func (e LogEntry) String() string {
	text := e.Op.String()
	switch e.Op {
	case Conf:
		return text
	case CloseContainer:
		return text + "(" + Container(e.Of).String() + ")"
	}
	text += "(" + Writer(e.Of).String()
	if e.Op == LastPutBlock { // Op.String does not distinguish it from a MidPutBlock
		text += ",last"
	}
	if e.Try > 0 {
		text += fmt.Sprintf(",try %d", e.Try+1)
	}
	return text + ")"
}

func (c ContainerState) String() string {
	return [...]string{"none", "OPEN", "CLOSED", "QUASI_CLOSED", "UNHEALTHY"}[c]
}

func (r Record) String() string { return [...]string{"none", "mid", "final"}[r] }

func (p PC) String() string { return [...]string{"-", "putIfAbsent", "handler", "updateBCSID"}[p] }

func (s Status) String() string {
	return [...]string{"idle", "creating", "streaming", "PutBlock sent", "last PutBlock sent", "stream closed",
		"data written", "WriteChunk sent", "done", "failed", "refused"}[s]
}

func (m Membership) String() string { return [...]string{"member", "removed"}[m] }

func (f Failure) String() string {
	return [...]string{"replay", "new entry", "PutSmallFile", "mid-stream", "stream close"}[f]
}
