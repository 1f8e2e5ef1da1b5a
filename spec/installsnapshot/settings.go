package installsnapshot

import (
	"embed"
	"slices"

	"mc/model"
	"mc/model/story"
)

// Entry is the spec.
var Entry = model.Define("install-snapshot", "a server installs a new database, but never uses it", build).
	With(story.About{Bug: "HDDS-17573", URL: "https://issues.apache.org/jira/browse/HDDS-17573", Scenarios: scenarios, Gaps: gaps, Claims: claims, Source: source})

//go:embed *.go
var source embed.FS

func build(c *model.Config) *model.Spec[State] {
	r := read(c)
	return &model.Spec[State]{
		Init: []State{{
			First: [2]Index{1, 1}, Last: r.last, Commit: r.commit,
			View: 2, Match: 1,
			LogEnd: 1, FCommit: 1, Applied: 1, DB: 1,
		}},
		Actions:    slices.Concat(r.peers(), r.appender(), r.log(), r.om(), r.environment()),
		Properties: r.guarantees(),
		Questions:  r.questions(),
		Terminal:   func(*State) bool { return true }, // the numbers of requests and faults are limited
		Story:      story.Story[State]{Lanes: lanes, Draw: r.draw, Picture: r.picture},
	}
}

// Service is the service whose state machine F runs.
type Service uint8

// The two services.
const (
	OM Service = iota
	SCM
)

func (s Service) String() string { return [...]string{"om", "scm"}[s] }

// rules holds the settings and values derived from them.
type rules struct {
	// Fixes.
	appendPath, preSwap, postSwap, leaderAtEnd, leaderPreSwap bool
	cancelStale, holdApply, reloadAtEnd                       bool

	// The system.
	compose, purgeFreely, scm, waitApplied, reloadEarly, needsPrevious bool

	// The schedules.
	stableLeader, atomic, stallEnds, prompt bool
	writes, peerDown, nullReturn            bool
	acceptsAll, purgesInLog, purgesAccepted bool
	notify, download                        model.Strength // fairness of NotifyInstall, and of the actions of OM

	// The bounds.
	indices, last, commit, purgeGap         Index
	accepted                                int
	sizes                                   model.Param[Index] // entries of a request
	leaderChanges, purges, resets, restarts int
}

func read(c *model.Config) *rules {
	r := &rules{}
	r.appendPath = c.Fix("ratis-append-path", "an entry or a heartbeat also ends a finished installation")
	r.preSwap = c.Alternative("om-check-preswap", "OM gives up before it replaces its DB if its log now has the leader's first entry")
	r.postSwap = c.Alternative("om-check-postswap", "OM checks for that entry after it has replaced its DB, and fails the future")
	r.leaderAtEnd = c.Alternative("leader-check-complete", "the future fails if the leader has changed since the notification (HDDS-16932)")
	r.leaderPreSwap = c.Alternative("leader-check-preswap", "OM gives up before it replaces its DB if the leader has changed")
	r.cancelStale = c.Alternative("cancel-stale-appends", "the reload cancels accepted appends that are not in the log yet")
	r.holdApply = c.Alternative("hold-apply", "no entries are applied between the replacement of the DB and the reload")
	r.reloadAtEnd = c.Alternative("reload-at-completion", "the callback of the future reloads and ends the installation")

	r.compose = c.Key("ozone.om.ha.raft.server.log.append-entries.compose.enabled").Bool("append-compose", true, "accepted appends form a chain: since Ratis 3.1.3, and since 3.2.2 with a key")
	r.purgeFreely = c.Key("ozone.om.ratis.log.purge.upto.snapshot.index").Bool("purge-upto-snapshot", true, "a purge does not wait for F")
	r.scm = model.Choice(c, "state-machine", OM, "the service whose state machine F runs; SCM replaces its DB in the reload", OM, SCM) == SCM
	r.waitApplied = c.Bool("om-waits-for-applied", true, "OM replaces its DB only after all entries that F knows to be committed are applied")
	r.reloadEarly = c.Bool("pre-ratis-1481", false, "without RATIS-1481: the callback reloads, but only a notification ends the installation")
	r.needsPrevious = c.Bool("needs-previous", true, "the leader also notifies F if its log lacks only the entry before F's next one, unless its newest snapshot ends there")

	r.stableLeader = c.Bool("stable-leader", true, "the leader does not change during an installation")
	r.atomic = c.Bool("check-append-atomic", false, "an accepted append is written to the log immediately, unless it waits for a flush")
	r.stallEnds = c.Bool("stall-ends-before-swap", false, "no accepted append is waiting when the DB is replaced (SCM: when the future completes)")
	r.prompt = c.Bool("prompt-heartbeat-replies", true, "the reply to a heartbeat arrives immediately")
	r.writes = c.Bool("writes", false, "clients write entries, up to the highest index")
	r.peerDown = c.Bool("peer-down", false, "the other peer may be down")
	r.nullReturn = c.Bool("null-return", false, "the download may fail, and then OM returns null")
	r.acceptsAll = c.Bool("f-accepts-all", false, "the leader changes only after F has accepted all of its entries")
	purged := model.Choice(c, "leader-purged", "any", "the entries that the leader has purged: any, only those in F's log, or all that F has accepted", "any", "in-log", "accepted")
	r.purgesInLog, r.purgesAccepted = purged == "in-log", purged == "accepted"

	fairness := model.Strong
	if r.appendPath {
		fairness = model.Weak
	}
	r.notify = model.Choice(c, "notify-fairness", fairness, "fairness of NotifyInstall; if strong, also of each kind of ReceiveEntryReply; weak by default with the fix", model.Weak, model.Strong)

	r.download = model.Weak
	if r.nullReturn {
		r.download = model.Strong // it does not fail every time
	}

	r.indices = Index(c.Int("indices", 5, 4, maxIndex, "highest index of the log"))
	r.last = Index(c.Int("last", 4, 2, maxIndex, "last entry of the peers' log at the start"))
	r.commit = r.last
	if c.Bool("lag", false, "only entry 1 is committed at the start") {
		r.commit = 1
	}
	r.accepted = c.Int("accepted", 2, 1, maxQueued, "number of appends that F has accepted but not flushed")
	r.sizes = model.Between[Index]("entries", 1, c.Int("entries", 2, 1, 2, "number of entries of an append"))
	r.leaderChanges = c.Int("leader-changes", 1, 0, 2, "number of times the leader may change")
	r.purges = c.Int("purges", 1, 0, 2, "number of times a peer may purge its log")
	r.purgeGap = Index(c.Key("ozone.om.ratis.log.purge.gap").Int("purge-gap", 1, 1, 4, "number of entries that a purge removes at least"))
	r.resets = c.Int("resets", 0, 0, 1, "number of times the leader's stream to F may break")
	r.restarts = c.Int("restarts", 0, 0, 1, "number of times F may restart")
	return r
}
