package bcsidmap

import (
	"fmt"

	"mc/model/story"
)

// There are lanes for the clients, for the threads of their streams, for the apply thread,
// and for the datanode's process and disk.
const (
	applyLane    = "apply thread"
	datanodeLane = "datanode"
)

func clientLane(w Writer) string { return "client " + w.String() }
func streamLane(w Writer) string { return "stream " + w.String() }

// onStream reports whether PutBlocks of the mode run on the stream's thread.
func (m Mode) onStream() bool { return m == NoRaft || m == Close }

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

// draw draws an append as a message from the lane that causes it to the apply thread. The
// id of the message is the index of the entry.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ApplyBegin", "ApplyPut", "ApplyBody", "ApplyUpd":
		r.drawApply(d.On(applyLane), s, t)
	case "StreamBegin", "StreamPut", "StreamBody", "StreamUpd":
		w := r.writers.Values[d.Arg(0)]
		r.drawStream(d.On(streamLane(w)), s, t, w)
	case "Snapshot", "Crash", "Stop", "Restart", "GroupRemove", "Lose", "Corrupt", "AppendCC":
		r.drawDatanode(d.On(datanodeLane), s, t)
	case "CreatePut":
		c := r.into[r.writers.Values[d.Arg(0)]]
		d.On(datanodeLane).Describe("adds %v to the map", c)
		if s.Map.Has(c) {
			d.Describe("finds %v in the map", c)
		}
	default:
		w := r.writers.Values[d.Arg(0)]
		r.drawClient(d.On(clientLane(w)), s, t, w)
	}
}

func (r *rules) drawClient(d *story.Drawing, s, t *State, w Writer) {
	c, entry := r.into[w], t.Log.Len()
	switch d.Action {
	case "StreamInit":
		r.drawEnter(d, s, t, w, "opens a stream")
	case "WriteData":
		r.drawEnter(d, s, t, w, "sends data for a WriteChunk")
	case "AppendWC":
		d.Describe("sends a WriteChunk, which becomes log entry %d", entry)
	case "AppendPB":
		d.Describe("saves a block (PutBlock) as log entry %d", entry)
	case "AppendMid":
		d.Describe("saves part of a block (PutBlock) as log entry %d", entry)
	case "AppendFin":
		d.Describe("saves the whole block (PutBlock) as log entry %d", entry)
	case "AppendSE":
		d.Describe("closes its stream, which becomes log entry %d", entry)
	case "AppendPSF":
		d.Describe("sends a PutSmallFile, which becomes log entry %d", entry)
	case "Retry":
		d.Describe("has to write its data again, to a new block of %v", c)
	}
	if t.Log.Len() > s.Log.Len() {
		drawAppend(d, t)
	}
}

// drawEnter draws the first request of a client, which creates the container.
func (r *rules) drawEnter(d *story.Drawing, s, t *State, w Writer, what string) {
	c := r.into[w]
	switch {
	case t.Status[w] == Refused && !s.writable(c):
		d.Describe("%s; the datanode refuses, because %v is %s", what, c, s.why(c))
	case t.Status[w] == Refused:
		d.Describe("%s; the datanode refuses, because it is unhealthy", what)
	case s.exists(c):
		d.Describe("%s; container %v exists already", what, c)
	case t.lacks(c):
		d.Describe("%s; the datanode creates %v, but not yet in its map", what, c)
	case d.Action == "StreamInit":
		d.Describe("%s; the datanode creates %v, but logs nothing", what, c)
	default:
		d.Describe("%s; the datanode creates %v", what, c)
	}
	d.Call(datanodeLane, d.Action)
}

// why describes why c cannot be written.
func (s *State) why(c Container) string {
	switch {
	case s.Missing.Has(c):
		return "lost"
	case !s.exists(c):
		return "not on disk"
	}
	return s.CState[c].String()
}

func drawAppend(d *story.Drawing, t *State) {
	d.Send(t.Log.Len(), applyLane, fmt.Sprintf("%v@%d", t.Log.Last().Op, t.Log.Len()))
}

func (r *rules) drawDatanode(d *story.Drawing, s, t *State) {
	lacking := ""
	for _, c := range r.containers.Values {
		if s.exists(c) && !t.SnapMap.Has(c) {
			lacking = fmt.Sprintf(", which lacks %v", c)
		}
	}
	switch d.Action {
	case "Snapshot":
		d.Describe("takes a snapshot at log entry %d%s", t.SnapIdx, lacking)
	case "Crash":
		d.Describe("is killed")
	case "Stop":
		d.Describe("stops normally, without a new snapshot")
		if t.SnapIdx > s.SnapIdx {
			d.Describe("stops normally and takes a snapshot at log entry %d%s", t.SnapIdx, lacking)
		}
	case "Restart":
		d.Describe("restarts without a snapshot; its map is empty")
		if s.SnapIdx > 0 {
			d.Describe("restarts with the map of its last snapshot%s", lacking)
		}
		for _, c := range r.containers.Values {
			switch {
			case t.Missing.Has(c):
				d.Describe("restarts and notices that it has lost %v", c)
			case t.CState[c] != s.CState[c]:
				d.Describe("restarts and marks %v UNHEALTHY, because its BCSID is too low", c)
			}
		}
	case "GroupRemove":
		d.Describe("leaves the Raft group and quasi-closes the containers in its map")
		if t.CState == s.CState {
			d.Describe("leaves the Raft group and closes no container")
		}
	case "Lose":
		d.Describe("loses container %v", r.containers.Values[d.Arg(0)])
	case "Corrupt":
		d.Describe("loses the BCSID of container %v", r.containers.Values[d.Arg(0)])
	case "AppendCC":
		d.Describe("is told to close %v, which becomes log entry %d", r.containers.Values[d.Arg(0)], t.Log.Len())
		drawAppend(d, t)
	}
}

func (r *rules) drawApply(d *story.Drawing, s, t *State) {
	e, entry := s.next(), fmt.Sprintf("log entry %d", s.Applied+1)
	if e.Op == Conf {
		d.Describe("applies %s, which contains no data", entry)
		return
	}
	if d.Action == "ApplyBegin" {
		d.Receive(int(s.Applied) + 1)
	}
	c := r.container(e)
	switch {
	case d.Action == "ApplyUpd":
		drawUpdate(d, s, t, c)
	case d.Action == "ApplyPut" || t.Apc == Put:
		drawPutBack(d, s, t, c)
	case d.Action == "ApplyBegin" && s.Bad.Has(c) && !s.Healthy:
		d.Describe("refuses %s and asks to close its group (pipeline)", entry)
	case s.Missing.Has(c), s.CState[c] == Unhealthy:
		d.Describe("fails %s, since %v is %s; asks SCM to close the pipeline", entry, c, s.why(c))
	case !s.exists(c) && t.Bad != s.Bad && t.exists(c): // only a request of a client may create it
		d.Describe("creates %v anew, and then fails %s", c, entry)
	case !s.exists(c) && t.Bad != s.Bad:
		d.Describe("fails %s, because %v is not on disk", entry, c)
	case !s.exists(c):
		d.Describe("applies %s and creates %v", entry, c)
	case t.Apc == Update && t.BCSID == s.BCSID:
		d.Describe("applies %s, whose block is on disk already", entry)
	case t.Apc == Update:
		d.Describe("applies %s and writes its block to disk", entry)
	case s.CState[c] != Open:
		d.Describe("skips %s, because %v is %v", entry, c, s.CState[c])
	case e.Op == CC:
		d.Describe("applies %s and closes %v", entry, c)
	default:
		d.Describe("applies %s, which changes nothing", entry)
	}
	r.drawEffect(d, s, t)
}

func (r *rules) drawStream(d *story.Drawing, s, t *State, w Writer) {
	c := r.into[w]
	switch {
	case d.Action == "StreamUpd":
		drawUpdate(d, s, t, c)
	case d.Action == "StreamPut" || t.Spc[w] == Put:
		drawPutBack(d, s, t, c)
	case t.Status[w] == Refused:
		d.Describe("refuses a PutBlock, because %v is %s", c, s.why(c))
	default:
		d.Describe("handles a PutBlock and writes its block to disk")
	}
	r.drawEffect(d, s, t)
	if t.Status[w] != s.Status[w] {
		d.Call(clientLane(w), t.Status[w].String())
	}
}

// drawPutBack draws the two steps of the fix: the check of the map and the put. Another thread may put
// the container into the map between them.
func drawPutBack(d *story.Drawing, s, t *State, c Container) {
	switch {
	case !t.Map.Has(c):
		d.Describe("finds that %v is on disk, but not in the map", c)
	case !s.Map.Has(c):
		d.Describe("adds %v to the map again, with BCSID %d", c, t.Map.Get(c))
	case s.Map.Get(c) != t.Map.Get(c):
		d.Describe("overwrites the BCSID of %v in the map with %d", c, t.Map.Get(c))
	default:
		d.Describe("now finds %v in the map", c)
	}
}

// drawUpdate draws updateBCSID, which fails if the map lacks the container.
func drawUpdate(d *story.Drawing, s, t *State, c Container) {
	switch {
	case t.Map.Has(c):
		d.Describe("sets the BCSID of %v in the map to %d", c, t.Map.Get(c))
	case s.Healthy != t.Healthy:
		d.Describe("fails, because the map lacks %v; the datanode is unhealthy", c)
	default:
		d.Describe("fails, because the map lacks %v", c)
	}
}

// drawEffect draws the changes to the disk and the map.
func (r *rules) drawEffect(d *story.Drawing, s, t *State) {
	for _, c := range r.containers.Values {
		if s.CState[c] != t.CState[c] {
			d.Call(datanodeLane, fmt.Sprintf("%v %v", c, t.CState[c]))
		}
	}
	for _, w := range r.writers.Values {
		if s.Blk[w] != t.Blk[w] {
			d.Call(datanodeLane, fmt.Sprintf("block of %v: %v", w, t.Blk[w]))
		}
	}
	if s.Map != t.Map {
		d.Call(datanodeLane, fmt.Sprintf("map %v", t.Map))
	}
}

func (w Writer) String() string { return fmt.Sprintf("w%d", w+1) }

func (c Container) String() string { return fmt.Sprintf("c%d", c+1) }

func (m Mode) String() string { return [...]string{"none", "raft", "noraft", "close", "wc", "psf"}[m] }

func (o Op) String() string { return [...]string{"CONF", "PB", "PB", "SE", "WC", "PSF", "CC"}[o] }

func (e LogEntry) String() string {
	text := e.Op.String()
	switch e.Op {
	case Conf:
		return text
	case CC:
		return text + "(" + Container(e.Of).String() + ")"
	}
	text += "(" + Writer(e.Of).String()
	switch e.Op {
	case PBMid:
		text += ",mid"
	case PBFin:
		text += ",fin"
	}
	if e.Try > 0 {
		text += fmt.Sprintf(",try %d", e.Try+1)
	}
	return text + ")"
}

func (c CState) String() string {
	return [...]string{"none", "OPEN", "CLOSED", "QUASI_CLOSED", "UNHEALTHY"}[c]
}

func (r Record) String() string { return [...]string{"none", "mid", "final"}[r] }

func (p PC) String() string { return [...]string{"-", "put", "body", "update"}[p] }

func (s Status) String() string {
	return [...]string{"idle", "creating", "open", "mid", "fin", "closed", "wdata", "wc", "done", "failed", "refused"}[s]
}

func (m Membership) String() string { return [...]string{"on", "removed"}[m] }

func (f Failure) String() string {
	return [...]string{"replay", "live", "psf", "mid", "close"}[f]
}
