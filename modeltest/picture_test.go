package modeltest

import (
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
)

// journal has entries up to Last, of which the first ones are on disk.
type journal struct{ Last, Saved uint8 }

var journalEntry = model.Define("journal", "", func(*model.Config) *model.Spec[journal] {
	return &model.Spec[journal]{
		Init: []journal{{}},
		Actions: []model.Action[journal]{
			model.Act("Add", func(s *journal) bool { return s.Last < 3 }, func(s *journal) { s.Last++ }),
			model.Act("Save", func(s *journal) bool { return s.Saved < s.Last }, func(s *journal) { s.Saved = s.Last }),
		},
		Story: story.Story[journal]{Picture: func(p *story.Picture, s *journal) {
			p.Row("memory").Range(story.Solid, 1, int(s.Last))
			p.Row("disk").Range(story.Solid, 1, int(s.Saved)).Range(story.Open, int(s.Saved)+1, int(s.Last))
		}},
	}
})

// TestPictures checks that a failure shows what the system has and what the spec has.
func TestPictures(t *testing.T) {
	a := Adapter[*journal, journal]{
		New:  func(testing.TB, journal) *journal { return &journal{} },
		Do:   Steps{"Add": func(s *journal) { s.Last++ }, "Save": func(s *journal) { s.Saved++ }}, // one too few
		Read: func(s *journal) journal { return *s },
	}
	const differ = `
  the system  disk    1 (2)
  the spec    disk    1  2
`
	if got := driven(t, journalEntry, a).text.String(); !strings.Contains(got, "\n              memory  1  2"+differ) {
		t.Errorf("got %s\nwant both pictures", got)
	}
	a.View = func(s journal) journal { return journal{Saved: s.Saved} } // knows only the disk
	a.Read = func(s *journal) journal { return journal{Saved: s.Saved} }
	if got := driven(t, journalEntry, a).text.String(); !strings.Contains(got, "the system  disk") || strings.Contains(got, "memory  1") {
		t.Errorf("got %s\nwant only the row that differs", got)
	}
}
