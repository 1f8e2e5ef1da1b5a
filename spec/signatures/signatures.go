// Package signatures recognises the bugs of Apache Ozone and Apache Ratis in log files. The messages
// are those of Ozone 1.4 to 2.2 and Ratis 3.0 to 3.3.
package signatures

import (
	"regexp"
	"time"

	"mc/internal/logs"
)

// Bugs are the bugs that logs can show.
var Bugs = logs.Bugs{
	System: "Ozone or Ratis",
	// Ratis begins its messages with the server, such as om1@group-4F53D3317400. Others are from
	// classes of Hadoop.
	Writer:     regexp.MustCompile(`([\w.-]+)@group-[0-9A-F]{12}`),
	Signatures: []*logs.Signature{&appendWindow, &bcsidMap, &installSnapshot, &nodeHealth, &doubleApply, &failedChain, &droppedWrites, &segmentGap},
}

// long is how long a server must get nothing before it counts as stuck. Requests time out after 3 s.
const long = 10 * time.Second

func clock(t time.Time) string { return t.Format(time.TimeOnly) }

// length returns how long something took.
func length(d time.Duration) string { return d.Round(time.Second).String() }
