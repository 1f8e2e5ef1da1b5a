package report

import (
	"io"

	"mc/internal/describe/plain"
	"mc/model/result"
)

// jsonVersion is the version of the JSON format of a Document.
const jsonVersion = 2

// WriteJSON writes a document as an indented object with the keys version, exit, knownBugs and
// searches; it ignores the options. Lists are never null, and unprintable characters are escaped.
// It returns the error of w.
//
// knownBugs has the verdicts that the text reports. A bug is listed if it was found, or if mc
// searched for it: because its ID was given, or because the default checks pass. A bug that remains
// is "found". If mc switched fixes on to show a bug, searchedWith names them and the given fixes.
// pruned is true if a bug is not found, but the constraint has cut its search off.
func WriteJSON(w io.Writer, d *Document, _ Options) error {
	type bug struct {
		Spec         string     `json:"spec"`
		ID           string     `json:"id"`
		Title        string     `json:"title"`
		Verdict      BugVerdict `json:"verdict"`
		SearchedWith []string   `json:"searchedWith,omitempty"`
		Pruned       bool       `json:"pruned,omitempty"`
	}
	var bugs []bug
	for _, a := range d.Answers {
		listed := a.Found()
		if a.Known != nil {
			listed = a.Known
		} else if a.ID != "" {
			listed = a.Bugs
		}
		for _, b := range listed {
			entry := bug{Spec: a.Searches[0].Spec, ID: b.ID, Title: b.Title, Verdict: b.Verdict, Pruned: b.Pruned}
			if b.ID == a.ID {
				entry.SearchedWith = a.SearchedWith
			}
			bugs = append(bugs, entry)
		}
	}
	var searches []searchJSON
	for _, s := range d.Searches() {
		searches = append(searches, searchJSON{
			Spec:       s.Spec,
			Bug:        s.Bug,
			Config:     s.Config,
			Results:    s.Results,
			AddedFixes: s.AddedFixes,
			Release:    s.Release,
			Omitted:    s.Omitted,
			Search:     s,
		})
	}
	return write(w, plain.PrintableJSON(struct {
		Version  int          `json:"version"`
		Exit     int          `json:"exit"`
		Bugs     []bug        `json:"knownBugs,omitempty"`
		Searches []searchJSON `json:"searches"`
	}{jsonVersion, d.Exit, bugs, searches}))
}

// searchJSON is a search in the JSON format. Its first fields hide their namesakes in Search, so
// that the keys for a search's place in the plan come before its statistics.
type searchJSON struct {
	Spec       string               `json:"spec"`
	Bug        string               `json:"bug,omitempty"`
	Config     result.Configuration `json:"config"`
	Results    []result.Result      `json:"results"`
	AddedFixes []string             `json:"addedFixes,omitempty"`
	Release    string               `json:"release,omitempty"`
	Omitted    bool                 `json:"omitted,omitempty"`
	Search
}
