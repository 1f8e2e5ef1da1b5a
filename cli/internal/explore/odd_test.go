package explore

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mc/internal/describe/plain"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/story"
)

type counter struct {
	N uint16
	M [3]uint8
}

// counting returns a spec that counts to 5, with changes.
func counting(name string, change func(*model.Spec[counter])) *model.Definition {
	return model.Define(name, "", func(c *model.Config) *model.Spec[counter] {
		s := &model.Spec[counter]{
			Init: []counter{{}},
			Actions: []model.Action[counter]{model.Act("Next", func(s *counter) bool {
				return s.N < 5
			}, func(s *counter) { s.N++ })},
			Properties: []model.Property[counter]{model.Always("Small", func(s *counter) bool { return s.N < 5 })},
		}
		change(s)
		return s
	})
}

// odd lacks everything that a spec can lack, and has what few specs have.
var odd = []*model.Definition{
	counting("plain", func(*model.Spec[counter]) {}),
	counting("no-properties", func(s *model.Spec[counter]) { s.Properties = nil }),
	counting("no-actions", func(s *model.Spec[counter]) { s.Actions = nil }),
	counting("no-initial-state", func(s *model.Spec[counter]) { s.Init = nil }),
	counting("violated-at-once", func(s *model.Spec[counter]) {
		s.Properties = []model.Property[counter]{model.Always("Never", func(*counter) bool { return false })}
	}),
	counting("temporal", func(s *model.Spec[counter]) {
		s.Properties = []model.Property[counter]{model.Eventually("Ends", func(s *counter) bool { return s.N == 3 })}
	}),
	counting("panics", func(s *model.Spec[counter]) {
		s.Actions = append(s.Actions,
			model.Act("Boom", func(s *counter) bool { return s.N == 2 }, func(*counter) { panic("boom") }))
	}),
	counting("refines", func(s *model.Spec[counter]) {
		s.Properties = []model.Property[counter]{
			model.Refines("Implements", &model.Spec[counter]{Init: []counter{{}}},
				func(s *counter) counter { return counter{N: s.N / 3} }),
		}
	}),
	counting("empty-picture", func(s *model.Spec[counter]) { s.Story.Picture = func(*story.Picture, *counter) {} }),
	counting("empty-rows", func(s *model.Spec[counter]) {
		s.Story.Picture = func(p *story.Picture, _ *counter) { p.Row("nothing") }
	}),
}

// TestLists checks that no response about an unusual spec has null where a list belongs. The page
// loops over lists.
func TestLists(t *testing.T) {
	for _, def := range odd {
		for _, request := range []string{
			`{"ask": "specs"}`, `{"ask": "describe", "spec": %q}`,
			`{"ask": "check", "spec": %q}`, `{"ask": "successors", "spec": %q}`,
			`{"ask": "replay", "spec": %q, "path": {"loop": -1}}`,
			`{"ask": "replay", "spec": %q, "path": {"steps": ["Next", "None"], "loop": -1}, "original": {}}`,
		} {
			request = strings.ReplaceAll(request, "%q", fmt.Sprintf("%q", def.Name))
			var response any
			if err := json.Unmarshal(Respond(t.Context(), odd, []byte(request), func(uint64) {}),
				&response); err != nil {
				t.Fatal(err)
			}
			if at := null(response); at != "" {
				t.Errorf("%s: got %s", request, at)
			}
		}
	}
}

// TestPage checks the same for the responses that a page contains, with their requests.
func TestPage(t *testing.T) {
	text := plain.JSON(NewPage(t.Context(), odd, "plain"))
	var page any
	if err := json.Unmarshal(text, &page); err != nil {
		t.Fatal(err)
	}
	if at := null(page); at != "" {
		t.Errorf("got %s", at)
	}
}

// TestPageOfInvalidSpec checks that a page is made without the search of a spec that has an error,
// and that the page gets this error when it asks.
func TestPageOfInvalidSpec(t *testing.T) {
	about := story.About{Bug: "X-1", Bugs: []story.Bug{{ID: "X-1", Properties: []string{"Smal"}}}}
	specs := []*model.Definition{counting("typo", func(*model.Spec[counter]) {}).With(about)}
	if page := NewPage(t.Context(), specs, ""); len(page.Precomputed) != 1 {
		t.Errorf("got %+v, want only the list of specs", page.Precomputed)
	}
	response := Respond(t.Context(), specs, []byte(`{"ask": "check", "spec": "typo"}`), func(uint64) {})
	if !strings.Contains(string(response), "Smal") {
		t.Errorf("got %s, want an error about Smal", response)
	}
}

// null returns the path to a null in a response, apart from those that stand for a missing object.
func null(response any) string {
	switch v := response.(type) {
	case nil:
		return "null"
	case []any:
		for i, x := range v {
			if at := null(x); at != "" {
				return fmt.Sprintf("%d: %s", i, at)
			}
		}
	case map[string]any:
		for key, x := range v {
			optional := x == nil && (key == "first" || key == "path" || key == "stopped" || key == "original")
			if at := null(x); at != "" && !optional {
				return key + ": " + at
			}
		}
	}
	return ""
}

// TestLongPathIsOmitted checks the responses for the longest path that the page shows, and for one
// more step.
func TestLongPathIsOmitted(t *testing.T) {
	for steps, wantOmitted := range map[uint16]int{1000: 0, 1001: 1001} {
		specs := []*model.Definition{counting("long", func(s *model.Spec[counter]) {
			s.Actions[0] = model.Do("Next", func(s *counter) { s.N++ })
			s.Properties[0] = model.Always("Small", func(s *counter) bool { return s.N < steps })
		})}
		c := NewPage(t.Context(), specs, "long").Precomputed[0].Response.(*CheckResult)
		for _, path := range []*Path{c.First, c.Results[0].Path} {
			if path.Omitted != wantOmitted || path.Omitted+len(path.Steps) != int(steps) {
				t.Errorf("%d steps: got %d, and %d omitted", steps, len(path.Steps), path.Omitted)
			}
		}
		draw := Request{Op: "draw", Spec: "long", Path: Path{Steps: slices.Repeat([]string{"Next"}, int(steps))}}
		if _, err := draw.respond(t.Context(), specs, nil); (err != nil) != (wantOmitted > 0) {
			t.Errorf("%d steps: got the error %v for a drawing", steps, err)
		}
	}
}

// TestMemory checks that a search of too many states ends.
func TestMemory(t *testing.T) {
	defer func(was int64) { maxMemory = was }(maxMemory)
	maxMemory = testenv.Size[int64](8, 32) << 20
	grows := counting("grows", func(s *model.Spec[counter]) {
		s.Actions = []model.Action[counter]{
			model.Act("Next", func(*counter) bool { return true }, func(s *counter) { s.N++ }).Doc("wraps around"),
			model.Act1("Inc", model.Below[uint8]("i", 3), func(s *counter, i uint8) bool {
				return s.M[i] < 255
			}, func(s *counter, i uint8) { s.M[i]++ }),
		}
		s.Properties = nil
	})
	var c CheckResult
	if err := json.Unmarshal(Respond(t.Context(), []*model.Definition{grows},
		[]byte(`{"ask": "check", "spec": "grows"}`), func(uint64) {}), &c); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(c.Incomplete, "memory") {
		t.Errorf("got %+v, want a search that ends at the limit of its memory", c)
	}
}

func TestMain(m *testing.M) {
	stepTimeout = 10 * time.Minute // only a hang reaches it
	m.Run()
}

// TestHangs checks that a step that does not return is reported by a search, and by the successors
// of its state.
func TestHangs(t *testing.T) { synctest.Test(t, testHangs) }

func testHangs(t *testing.T) {
	type state struct{ N uint8 }
	specs := []*model.Definition{model.Define("hang", "", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{Init: []state{{}},
			Actions: []model.Action[state]{model.Do("Block", func(*state) { <-t.Context().Done() })}}
	})}
	for _, op := range []string{"check", "successors"} {
		request := `{"ask": "` + op + `", "spec": "hang"}`
		if got := Respond(t.Context(), specs, []byte(request),
			func(uint64) {}); !strings.Contains(string(got), "does not return") {
			t.Errorf("%s: got %s", op, got)
		}
	}
}
