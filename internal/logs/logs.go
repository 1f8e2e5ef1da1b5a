// Package logs finds known bugs in log files. A Signature recognises a bug by the messages that the
// affected servers write, and says what else would decide it.
package logs

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Bugs are the known bugs of a system.
type Bugs struct {
	System string // whose logs these are, such as "Ozone or Ratis"
	// Writer finds the name of the server that wrote a line: its first group.
	Writer     *regexp.Regexp
	Signatures []*Signature
}

// A Signature recognises a bug in the logs of a system.
type Signature struct {
	Bug      string // issue
	Fixed    string // versions that do not have it; empty if there is none
	Remedy   string // what to do until then
	Needs    string // whose logs show the bug; empty if it is only looked for after a certain event
	Patterns []*Pattern
	// Find returns a finding for each server that could have the bug, or nothing if none of the
	// needed logs is there. The events are those of the patterns.
	Find func(*Logs) []Finding
}

// An Answer is what the logs say about a bug. Silence proves nothing, unless a file covers the time.
type Answer int

// Answers, from the least to the most important.
const (
	NotHit Answer = iota
	CannotTell
	Hit
)

func (a Answer) String() string { return [...]string{"not hit", "cannot tell", "hit"}[a] }

// A Finding is the answer for one server.
type Finding struct {
	Answer
	Server   string
	For      time.Duration // how long it was stuck
	Text     string        // sentences that say what happened
	Evidence []*Event      // in order of time
	Missing  string        // what would decide it, if the logs cannot tell
}

// Say returns the finding with an answer and a text.
func (f Finding) Say(a Answer, format string, args ...any) Finding {
	f.Answer, f.Text = a, fmt.Sprintf(format, args...)
	return f
}

// Answers returns the worst finding for each server, or nothing if the needed logs are not there.
// Less important answers are left out.
func (s *Signature) Answers(in *Logs) (worst []Finding) {
	own := *in
	own.Events = slices.DeleteFunc(slices.Clone(in.Events), func(e *Event) bool { return !slices.Contains(s.Patterns, e.Pattern) })
	found, done := s.Find(&own), map[string]bool{}
	slices.SortStableFunc(found, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(b.Answer, a.Answer), cmp.Compare(b.For, a.For), cmp.Compare(a.Server, b.Server))
	})
	for _, f := range found {
		if f.Answer == found[0].Answer && !done[f.Server] {
			done[f.Server] = true
			worst = append(worst, f)
		}
	}
	return worst
}

// An Event is a message that matches a pattern.
type Event struct {
	Pattern *Pattern
	Time    time.Time
	File    string
	Line    int
	Log     string // File without the suffixes of rotation and compression, as om.log for om.log.2.gz

	age  int    // the number of the rotation
	text string // with the lines of a stack trace
	form *regexp.Regexp
	args []string
}

// Place returns the file and line of the event.
func (e *Event) Place() string { return fmt.Sprintf("%s:%d", filepath.Base(e.File), e.Line) }

// String returns the part of the message that the pattern describes.
func (e *Event) String() string { return strings.Join(strings.Fields(e.args[0]), " ") }

// Contains reports whether the whole message, with its stack trace, contains a text.
func (e *Event) Contains(text string) bool { return strings.Contains(e.text, text) }

// Repeated reports whether the message stands for several that were written earlier.
func (e *Event) Repeated() bool { return e.Contains("(Repeated ") }

// Sorted returns the events that are not nil, in order of time.
func Sorted(events ...*Event) []*Event {
	events = slices.DeleteFunc(events, func(e *Event) bool { return e == nil })
	slices.SortStableFunc(events, func(a, b *Event) int { return a.Time.Compare(b.Time) })
	return slices.Compact(events)
}

// Logs are the events of all files, in order of time.
type Logs struct {
	Events []*Event
	Others []string // files that are no logs of the system
	parts  []*part
}

// part is a part of a file whose lines are in order of time. A file has several if someone has pasted
// logs together. A part goes on in the next file of a rotated log.
type part struct {
	log      string // as in Event
	age      int    // of the file in which it ends
	from, to time.Time
	servers  map[string]bool // those that wrote it
}

// Covers reports whether a file has lines of a server from before the end of a time until after its
// beginning. What happened at other times is unknown, even if another file of this server is there.
func (l *Logs) Covers(server string, from, to time.Time) bool {
	return slices.ContainsFunc(l.parts, func(p *part) bool {
		return p.servers[server] && !p.from.After(to) && !p.to.Before(from)
	})
}

// Servers returns the servers whose logs are there.
func (l *Logs) Servers() []string {
	all := map[string]bool{}
	for _, p := range l.parts {
		maps.Copy(all, p.servers)
	}
	return slices.Sorted(maps.Keys(all))
}

// End returns the time of the last line of a server, or of all if the name is empty.
func (l *Logs) End(server string) time.Time {
	var end time.Time
	for _, p := range l.parts {
		if (server == "" || p.servers[server]) && p.to.After(end) {
			end = p.to
		}
	}
	return end
}

// SameLog reports whether the part of the log that has an event also covers a time.
func (l *Logs) SameLog(e *Event, at time.Time) bool {
	return slices.ContainsFunc(l.parts, func(p *part) bool {
		return p.log == e.Log && !p.from.After(at) && !p.to.Before(at) && !p.from.After(e.Time) && !p.to.Before(e.Time)
	})
}

// Lasts reports whether the log of some server covers at least a length of time.
func (l *Logs) Lasts(d time.Duration) bool {
	return slices.ContainsFunc(l.parts, func(p *part) bool { return len(p.servers) > 0 && p.to.Sub(p.from) >= d })
}
