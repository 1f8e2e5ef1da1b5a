// Package messages holds what the log signatures of several specs share.
package messages

import (
	"regexp"
	"time"

	"mc/internal/logs"
)

// Ozone is the system of all signatures. Ratis begins its messages with the server that writes them,
// such as om1@group-4F53D3317400.
var Ozone = &logs.System{
	Name:     "Ozone or Ratis",
	Releases: "Ozone 1.4 to 2.2 and Ratis 3.0 to 3.3",
	Writer:   regexp.MustCompile(`([\w.-]+)@group-[0-9A-F]{12}`),
}

// StuckAfter is how long a server must get nothing before it counts as stuck. Requests time out after 3 s.
const StuckAfter = 10 * time.Second

// InstallNotification is written by a leader of Ratis.
var InstallNotification = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: " +
	"notifyInstallSnapshot with firstAvailable=*followerNextIndex={next}")

// These messages are written by a follower of Ratis.
var (
	FollowerStart = logs.Message("<follower>@<group>: start as a follower")
	Reload        = logs.Message("<follower>@<group>: InstallSnapshot notification result: SNAPSHOT_INSTALLED")
	AppendFailure = logs.Message("<follower>@<group>-SegmentedRaftLog: Failed to append (t:{term}, i:{index})")
	SegmentStart  = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: Starting segment from index:{index}")
)

// Follower returns a key for the follower that an event names. A server can be in several Raft groups.
func Follower(e *logs.Event) string { return e.Get("group") + e.Get("follower") }
