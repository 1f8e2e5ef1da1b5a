// Package logs finds known bugs in log files, for mc logs.
//
// A [Signature] recognises one bug. It lists the messages of interest as patterns ([Message]), and has a
// function that turns their occurrences into a [Diagnosis] for each server. [Of] collects the signatures
// of some specs, and [Bugs.Read] reads the files once for all of them.
//
// Any part of a log may be missing, so the absence of a message excludes nothing. [Logs] records when each
// server's log begins and ends, but not whether it has gaps.
package logs

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mc/model"
)

// A System is the software that writes the logs.
type System struct {
	Name     string         // such as "Ozone or Ratis"
	Releases string         // those whose wording the signatures know
	Writer   *regexp.Regexp // its first group is the name of the server that wrote a line
}

// Bugs are the known bugs of a system.
type Bugs struct {
	System     *System
	Signatures []*Signature
}

// Of returns the signatures of the specs, grouped by system. In each group, those for the main bug of a spec
// (Entry.Bug) come first.
func Of(specs []*model.Entry) []*Bugs {
	var forMainBugs, others []*Signature
	for _, e := range specs {
		for _, listed := range e.Signatures {
			s, ok := listed.(*Signature)
			switch {
			case ok && s.Bug == e.Bug:
				forMainBugs = append(forMainBugs, s)
			case ok:
				others = append(others, s)
			}
		}
	}
	var all []*Bugs
	bySystem := map[*System]*Bugs{}
	for _, s := range append(forMainBugs, others...) {
		b := bySystem[s.System]
		if b == nil {
			b = &Bugs{System: s.System}
			bySystem[s.System] = b
			all = append(all, b)
		}
		b.Signatures = append(b.Signatures, s)
	}
	return all
}

// A Signature recognises a bug in the logs of a system.
type Signature struct {
	System   *System
	Bug      string // the name of the bug, such as "RATIS-2145"
	Fixed    string // the first versions without the bug; empty if there is none
	Remedy   string // what to do until then
	Needs    string // whose logs show the bug; empty if it is only looked for after a certain event
	Patterns []*Pattern
	// Find returns a diagnosis for each server that could have the bug, or nil if none of the
	// needed logs is there. It gets only the events of Patterns.
	Find func(*Logs) []Diagnosis
}

// BugName returns s.Bug. It implements [story.Signature].
func (s *Signature) BugName() string { return s.Bug }

// Diagnose runs Find on the events of this signature. It returns only the diagnoses with the most important answer, at
// most one for each server. Outages that are not over come first, and of those the longest.
// It returns nil if the needed logs are not there.
func (s *Signature) Diagnose(in *Logs) []Diagnosis {
	own := *in
	own.Events = slices.DeleteFunc(slices.Clone(in.Events), func(e *Event) bool { return !e.Is(s.Patterns...) })
	found := s.Find(&own)
	slices.SortStableFunc(found, func(a, b Diagnosis) int {
		if a.Answer == b.Answer && a.Over != b.Over {
			if a.Over {
				return 1
			}
			return -1
		}
		return cmp.Or(cmp.Compare(b.Answer, a.Answer), cmp.Compare(b.For, a.For), cmp.Compare(a.Server, b.Server))
	})
	var worst []Diagnosis
	done := map[string]bool{} // by server
	for _, d := range found {
		if d.Answer == found[0].Answer && !done[d.Server] {
			done[d.Server] = true
			worst = append(worst, d)
		}
	}
	return worst
}

// An Answer states whether the logs show a bug.
type Answer int

// Answers, from the least to the most important.
const (
	NotHit Answer = iota // lines show that an occasion for the bug has passed without it, or that the release has the fix
	CannotTell
	Hit
)

func (a Answer) String() string { return [...]string{"not hit", "cannot tell", "hit"}[a] }

// A Diagnosis is the answer for one server, with its reasons.
type Diagnosis struct {
	Answer
	Server   string
	For      time.Duration // how long the server was stuck
	Over     bool          // the logs show the end of a hit, so it needs no remedy
	Text     string        // sentences that describe what happened
	Evidence []*Event      // in order of time
	Missing  string        // what would decide the answer, if it is CannotTell
}

// Conclude returns a copy of d with an answer and a formatted text.
func (d Diagnosis) Conclude(a Answer, format string, args ...any) Diagnosis {
	d.Answer, d.Text = a, fmt.Sprintf(format, args...)
	return d
}

// Clock formats a time for the text of a diagnosis: "16:43:14".
func Clock(t time.Time) string { return t.Format(time.TimeOnly) }

// Elapsed formats a duration for the text of a diagnosis: "3m40s".
func Elapsed(d time.Duration) string { return d.Round(time.Second).String() }

// An Event is a message that matches a pattern.
type Event struct {
	Pattern *Pattern
	Time    time.Time
	File    string
	Line    int
	Log     string // File without the suffixes of rotation and compression, as om.log for om.log.2.gz
	// Source is Log, with a suffix if the file has the logs of several processes: pasted together, or interleaved
	// by docker compose or kubectl.
	Source string

	age  int            // how often File was rotated
	text string         // the whole message, with the lines of a stack trace
	form *regexp.Regexp // the form of Pattern that matches
	args []string       // the match of form, and its groups
}

// Is reports whether the event has one of the patterns.
func (e *Event) Is(patterns ...*Pattern) bool { return slices.Contains(patterns, e.Pattern) }

// Get returns an argument of the message, or "" if it has none with this name.
func (e *Event) Get(name string) string {
	group := e.form.SubexpIndex(name)
	if group < 0 {
		return ""
	}
	return e.args[group]
}

// Int returns a numeric argument of the message, or 0 if it has none with this name.
func (e *Event) Int(name string) int {
	n, _ := strconv.Atoi(e.Get(name)) // the pattern has digits there
	return n
}

// Place returns the file and line of the event.
func (e *Event) Place() string { return fmt.Sprintf("%s:%d", filepath.Base(e.File), e.Line) }

// String returns the part of the message that the pattern describes, on one line and with single spaces.
func (e *Event) String() string {
	return strings.Join(strings.Fields(e.args[0]), " ")
}

// Contains reports whether the whole message, with its stack trace, contains a text.
func (e *Event) Contains(text string) bool { return strings.Contains(e.text, text) }

// Repeated reports whether the message stands for several that were written earlier.
func (e *Event) Repeated() bool { return e.Contains("(Repeated ") }

// Sorted returns the events in order of time, without nil and without adjacent duplicates. It modifies the slice.
func Sorted(events ...*Event) []*Event {
	events = slices.DeleteFunc(events, func(e *Event) bool { return e == nil })
	slices.SortStableFunc(events, func(a, b *Event) int { return a.Time.Compare(b.Time) })
	return slices.Compact(events)
}

// A Series summarises events of one kind that belong together. The zero value is empty.
type Series struct {
	First, Last *Event
	Count       int
}

// Add appends an event.
func (s *Series) Add(e *Event) {
	s.First, s.Last = cmp.Or(s.First, e), e
	s.Count++
}

// Lasts reports whether there are at least n > 0 events, and at least d between the first and the last.
func (s *Series) Lasts(n int, d time.Duration) bool {
	return s.Count >= n && s.Last.Time.Sub(s.First.Time) >= d
}

// Logs are the events of all files, in order of time.
type Logs struct {
	Events  []*Event
	Skipped []string // files that are no logs of the system
	parts   []*part
}

// A part is a sequence of lines in order of time. A file has several if someone has pasted logs together. A
// part continues in the next file of a rotated log.
type part struct {
	log      string // as in Event
	age      int    // of the file in which it ends
	from, to time.Time
	servers  map[string]bool // those that wrote it
}

// overlaps reports whether the part has a time in common with the period from start to end.
func (p *part) overlaps(start, end time.Time) bool { return !p.from.After(end) && !p.to.Before(start) }

// Covers reports whether a log of a server overlaps a period.
// What happened at other times is unknown, even if another file of this server is there.
func (l *Logs) Covers(server string, from, to time.Time) bool {
	return slices.ContainsFunc(l.parts, func(p *part) bool {
		return p.servers[server] && p.overlaps(from, to)
	})
}

// Servers returns the sorted names of the servers that have written the logs.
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

// SameLog reports whether the log that contains e also covers the time at, with no rotated file missing between the two.
func (l *Logs) SameLog(e *Event, at time.Time) bool {
	return slices.ContainsFunc(l.parts, func(p *part) bool {
		return p.log == e.Log && p.overlaps(at, at) && p.overlaps(e.Time, e.Time)
	})
}
