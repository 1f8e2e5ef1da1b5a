package story

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Settings maps the names of settings to values: {"queue-delay": 3, "mode": "fast"}.
// Values are compared as fmt.Sprint prints them.
type Settings map[string]any

// With returns the settings of s and of more. A value in more replaces the one in s.
func (s Settings) With(more Settings) Settings {
	all := Settings{}
	maps.Copy(all, s)
	maps.Copy(all, more)
	return all
}

// String returns the settings sorted by name: "mode=fast, queue-delay=3".
func (s Settings) String() string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		all = append(all, fmt.Sprint(name, "=", s[name]))
	}
	return strings.Join(all, ", ")
}

// Ours is the Source of a claim or a bug that is in no report.
const Ours = "ours"

// Claim is a statement about the system, and the verdicts that it expects.
type Claim struct {
	ID       string
	Text     string
	Source   string // the bug report that makes the claim, or Ours
	Verdicts []Verdicts
	// Refined explains what is true if a claim of a report is true only in part, and
	// Refuted what is true instead if it is false. A claim without either is confirmed.
	Refined, Refuted string
	// NotModelled explains why a claim of the report has no verdicts.
	NotModelled string
}

// Verdicts lists the verdicts that a claim expects with some settings and fixes.
type Verdicts struct {
	Scenarios []string // each of them is searched; none stands for the defaults
	Set       Settings // replace those of the scenario
	Fix       []string // names of fixes, or "on"

	Holds, Violated, Reachable, Unreachable []string // names of properties, by expected verdict

	Long bool // takes more than about 10 seconds
}

// Properties returns the names of the properties, in the order of the fields.
func (c *Verdicts) Properties() []string {
	return slices.Concat(c.Holds, c.Violated, c.Reachable, c.Unreachable)
}
