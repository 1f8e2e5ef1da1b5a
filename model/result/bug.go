package result

import (
	"slices"

	"mc/model/story"
)

// BugList is what the searches of one spec show about its known bugs, which [mc/model/story.Bug] declares.
type BugList struct {
	Spec    string   `json:"spec"`
	Report  string   `json:"report,omitempty"`  // the bug report that the spec models
	Release string   `json:"release,omitempty"` // the scenario that was added to each search
	Fixes   []string `json:"fixes"`             // as the user has named them
	Bugs    []Bug    `json:"bugs"`

	// Sweep has the searches for violations that belong to no known bug. They have the fixes in Added too, which are
	// those of the bugs that may be open. There may be none if the list fails anyway.
	Sweep []Search `json:"sweep"`
	Added []string `json:"added,omitempty"`
	// Open has the IDs of the bugs that no added fix closes. The sweep leaves out their properties.
	Open []string `json:"open,omitempty"`
	// Narrow reports whether the sweep has only the scenarios of the bugs that were not found, and no witnesses.
	Narrow bool `json:"narrow,omitempty"`
}

// Bug is the verdict on a known bug.
type Bug struct {
	ID       string         `json:"id"`
	Title    string         `json:"title"`
	Source   string         `json:"source"`
	Origin   Origin         `json:"origin"`
	Evidence story.Evidence `json:"evidence"`
	Fix      []string       `json:"fix"` // empty if none is known

	Verdict BugVerdict `json:"verdict"`
	FixIsOn bool       `json:"fixIsOn,omitempty"`
	// Assumed names the fixes that leave the bug open, and were switched on only to search for it.
	Assumed []string `json:"assumed,omitempty"`
	// Excused reports whether it was found, but is no failure because the chosen fixes are not meant to close it.
	Excused bool `json:"excused,omitempty"`
	// Instead names the properties that the sweep finds violated in its scenarios, if it was not found.
	Instead []string `json:"instead,omitempty"`

	Searches []Search `json:"searches"`           // they end with the one that has found it
	Property string   `json:"property,omitempty"` // that is violated in the last search, if it was found
}

// Origin is where a [Bug] was first described.
type Origin string

// The origins.
const (
	Reported  Origin = "reported"     // the report that the spec models
	LeftOpen  Origin = "left open"    // the same report, which says that its patch does not close the bug
	Elsewhere Origin = "other report" // another report
	Ours      Origin = "ours"         // the authors of the spec
)

// BugVerdict is the result of the searches for a [Bug].
type BugVerdict string

// The verdicts on bugs.
const (
	Found         BugVerdict = "found"          // one of its properties is violated in one of its scenarios
	NotFound      BugVerdict = "not found"      // all hold in all of them
	NotDecided    BugVerdict = "incomplete"     // none is violated, but a search is incomplete
	NotApplicable BugVerdict = "not applicable" // the release contradicts all its scenarios
)

// Violation returns the search that has found the bug and its result, or nil if the verdict is not Found.
func (b *Bug) Violation() (*Search, *Result) {
	if b.Verdict != Found {
		return nil, nil
	}
	search := &b.Searches[len(b.Searches)-1]
	return search, search.Result(b.Property)
}

// Fails reports whether the bug was found and is not excused.
func (b *Bug) Fails() bool { return b.Verdict == Found && !b.Excused }

// Has reports whether some bug has the verdict.
func (l *BugList) Has(v BugVerdict) bool {
	return slices.ContainsFunc(l.Bugs, func(b Bug) bool { return b.Verdict == v })
}

// Searches returns all searches: those of the bugs, and then the sweep.
func (l *BugList) Searches() []Search {
	var searches []Search
	for _, b := range l.Bugs {
		searches = append(searches, b.Searches...)
	}
	return append(searches, l.Sweep...)
}
