package appendwindow

import (
	"embed"
	"slices"

	"mc/model"
	"mc/model/guard"
	"mc/model/story"
)

// Entry is the spec.
var Entry = model.Define("append-window", "a leader and its follower wait for each other, and no more data is copied", build).
	With(story.About{Bug: "RATIS-2145", URL: "https://issues.apache.org/jira/browse/RATIS-2145", Scenarios: scenarios, Gaps: gaps, Claims: claims, Source: source})

//go:embed *.go
var source embed.FS

const (
	maxWindow  = 8
	maxEntries = 10
	maxWire    = 8 // requests in transit on a stream, and also replies
	maxOld     = 2 // requests that arrive after their stream broke
	maxOwed    = maxEntries
)

// ResetKind is the way in which a stream ends.
type ResetKind uint8

// The ways in which a stream ends.
const (
	Error ResetKind = iota
	Complete
)

func (k ResetKind) String() string { return [...]string{"error", "complete"}[k] }

// Kept is the part of a follower's log that remains after a restart.
type Kept uint8

// The operating system may have lost entries that were not flushed, or kept them.
const (
	KeptFlushed Kept = iota
	KeptWritten
)

func (k Kept) String() string { return [...]string{"flushed", "written"}[k] }

// rules holds the settings and values derived from them.
type rules struct {
	removeOnTimeout, flushBeforeNonWrite bool // fixes

	// The system.
	window                            int
	purgeUpToSnapshot, majority, sync bool
	noPrevCheck, noExistsCheck        bool
	appendChain, orphan               bool

	// The environment.
	leaderPurges, lostReplies, resets, restarts, earlyTimeouts uint8

	followerPurges, stuckWorker, leaderMayDie bool
	kinds                                     []ResetKind
	old                                       uint8

	// The bounds.
	last, batch Index
	wires, owed int
	places      []Place
}

func read(c *model.Config) *rules {
	r := &rules{}
	r.removeOnTimeout = c.Fix("remove-on-timeout", "the leader stops waiting for a reply that does not come in time")
	r.flushBeforeNonWrite = c.Alternative("flush-before-non-write", "the follower's log flushes before a task that is not a write (RATIS-2116)")

	count := func(name string, most int, doc string) uint8 { return uint8(c.Int(name, 0, 0, most, doc)) }

	r.window = c.Key("raft.grpc.server.leader.outstanding.appends.max").Int("window", 1, 1, maxWindow, "number of log requests in the RequestMap at which the appender stops; 8 in Ratis")
	r.last = closed + Index(c.Int("entries", r.window+2, 1, maxEntries, "number of entries that clients append to the leader's log"))
	r.batch = Index(c.Int("batch", 1, 1, maxEntries, "largest number of entries in a request"))
	r.wires = c.Int("wires", max(2, r.window), 1, maxWire, "number of requests in transit on the log stream, and also of replies")
	r.owed = c.Int("owed", 8, 1, maxOwed, "number of replies that the follower has not sent yet; states that would exceed it are not explored further")
	r.places = placesOf(r)
	r.followerPurges = c.Bool("follower-purges", false, "the follower may take a snapshot and purge the closed segment of its log")
	r.leaderPurges = count("leader-purges", 2, "number of times the leader takes a snapshot and purges its log")
	r.lostReplies = count("lost-replies", maxWindow, "number of replies lost without an error of the stream, which gRPC does not do")
	r.stuckWorker = c.Bool("stuck-worker", false, "the thread of the follower's log may stop forever")
	r.resets = count("resets", 2, "number of times the streams may break")
	r.kinds = model.Choice(c, "reset-kinds", resetKinds{Error, Complete}, "how streams may break",
		resetKinds{Error}, resetKinds{Complete}, resetKinds{Error, Complete})
	r.old = count("old-stream", maxOld, "number of requests that reach the follower after their stream broke")
	r.restarts = count("restarts", 2, "number of times the follower may restart")
	r.earlyTimeouts = count("early-timeouts", 2, "number of requests that may time out before they reach the follower")
	r.leaderMayDie = c.Bool("leader-may-die", false, "the leader may stop forever")

	r.purgeUpToSnapshot = c.Key("raft.server.log.purge.upto.snapshot.index").Bool("purge-upto-snapshot", true, "the leader purges all entries in its snapshot, even if this follower lacks them; false in Ratis, true in Ozone Manager")
	r.majority = c.Bool("majority-without-follower", true, "another follower keeps up, so the leader can commit without this one")
	r.sync = model.Choice(c, "install", "async", "whether the follower's state machine installs a snapshot in the background or within the call that requests it", "async", "sync") == "sync"
	r.noPrevCheck = c.Bool("no-prev-check", false, "the follower does not check that it has the entry before the first one of a request")
	r.noExistsCheck = c.Bool("no-exists-check", false, "the follower does not check whether the first entry of a request is committed or purged")
	r.appendChain = c.Key("raft.server.log.append-entries.compose.enabled").Bool("append-chain", false, "an entry enters the follower's log after the one before it is flushed: since Ratis 3.1.3 (RATIS-2235), and since 3.2.2 with a key")
	r.orphan = c.Bool("orphan-on-install", false, "an installation drops queued writes, and their requests are never answered")
	return r
}

// resetKinds is a list of kinds that prints as the value of a setting.
type resetKinds []ResetKind

func (k resetKinds) String() string {
	if len(k) == 2 {
		return "both"
	}
	return k[0].String()
}

func build(c *model.Config) *model.Spec[State] { return read(c).spec() }

func (r *rules) spec() *model.Spec[State] {
	// Both logs begin with the same closed segment, and the appender has sent it.
	init := State{
		LNext: closed + 1, LStart: 1, LCommit: closed, LAlive: true,
		Next: closed + 1, Match: closed, FirstReply: true,
		FStart: 1, FLast: closed, FWritten: closed, FFlushed: closed, FCommit: closed,
	}
	return &model.Spec[State]{
		Init: []State{init},
		// Of several shortest counterexamples, mc prints the one whose actions come first here.
		// Clients and timers come last: entries are sent at once, and timeouts are late.
		Actions:    slices.Concat(r.appender(), r.follower(), r.install(), r.environment(), r.clients(), r.timers()),
		Properties: r.guarantees(),
		Questions:  r.questions(),
		Within:     func(s *State) bool { return s.Owed.Len() < r.owed || s.ReqQ.Empty() },
		Terminal:   func(*State) bool { return true }, // the numbers of requests and faults are limited
		Story:      story.Story[State]{Lanes: lanes, Draw: r.draw, Picture: r.picture},
	}
}

// part is a named condition on a state.
type part struct {
	name  string
	holds func(*State) bool
}

// with returns a guard for an action without parameters, and with1 one for an action with a
// parameter and optional conditions on it.
func with(parts ...part) (all guard.Conjuncts[func(*State) bool]) {
	for _, p := range parts {
		all = append(all, guard.If(p.name, p.holds))
	}
	return all
}

func with1[A any](parts []part, more ...guard.Conjunct[func(*State, A) bool]) guard.Conjuncts[func(*State, A) bool] {
	return slices.Concat(guard.For1[A](with(parts...)...), more)
}

// alive is a condition of all actions of the leader.
var alive = part{"leader alive", func(s *State) bool { return s.LAlive }}
