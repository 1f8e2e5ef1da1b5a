package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mc/model"
	"mc/model/story"
	"mc/modeltest"
)

// This file tests the code that runs a spec again after its search. The tests use a simulated clock.

// hang is a call that does not return before its test has ended.
func hang() { time.Sleep(1000 * time.Hour) }

// checkExplained runs mc check, and compares its exit code and output. It returns that output on
// one line.
func checkExplained(t *testing.T, def *model.Definition, args string, wantCode int, want ...string) string {
	t.Helper()
	code, text := runCommand([]*model.Definition{def}, strings.Fields("check -q "+args)...)
	text = strings.Join(strings.Fields(text), " ")
	if code != wantCode {
		t.Errorf("%s %s: got exit code %d, want %d, after:\n%s", def.Name, args, code, wantCode, text)
	}
	for _, part := range want {
		if !strings.Contains(text, part) {
			t.Errorf("%s %s: want %q in:\n%s", def.Name, args, part, text)
		}
	}
	return text
}

// inBubble runs a test, and then lets its hanging calls end.
func inBubble(t *testing.T, test func(*testing.T)) {
	modeltest.Bubble(t, func(t *testing.T) {
		test(t)
		time.Sleep(100_000 * time.Hour)
	})
}

// TestSlowFixGetsItsMark checks that --step-timeout limits each step of the replay and not their
// sum, and that --timeout does not limit the replay.
func TestSlowFixGetsItsMark(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		def := counting("slow", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
			s.Properties = append(s.Properties, never("NotFour", 4))
			if c.Fix("skip", "") {
				s.Actions[0] = model.Do("Count", func(s *counter) {
					time.Sleep(time.Second)
					s.N += 1 + s.N/3
				})
			}
		})
		checkExplained(t, def, "--step-timeout 1500ms --timeout 2s", 12, "^ with --fix skip")
		checkExplained(t, def, "--step-timeout 500ms", 12, "the marks of fixes are missing: Count: does not return")
	})
}

// TestHangInAnExplanation lets each function of a spec hang where only an explanation calls it.
func TestHangInAnExplanation(t *testing.T) {
	const marks, details = "the marks of fixes are missing", "details of the trace are missing"
	type change = func(fixed bool, s *model.Spec[counter])
	hangIf := func(condition bool) bool {
		if condition {
			hang()
		}
		return true
	}
	for name, c := range map[string]struct {
		missing string
		change  change
	}{
		"build": {marks, func(fixed bool, _ *model.Spec[counter]) { hangIf(fixed) }},
		"property": {marks, func(fixed bool, s *model.Spec[counter]) {
			s.Properties[0] = model.Always("NotFour", func(s *counter) bool { return hangIf(fixed) && s.N != 4 })
		}},
		"picture": {marks, func(fixed bool, s *model.Spec[counter]) {
			s.Story.Picture = func(*story.Picture, *counter) { hangIf(fixed) }
		}},
		"actor": {details, func(_ bool, s *model.Spec[counter]) {
			count := model.Act1("Count", model.Below[member]("by", 1), nil, func(s *counter, _ member) { s.N++ })
			s.Actions[0] = count.By(func(m member) member { hang(); return m })
		}},
		"mapping": {details, func(_ bool, s *model.Spec[counter]) {
			abstract := &model.Spec[counter]{Init: s.Init, Actions: s.Actions}
			mapping := func(s *counter) counter { hangIf(s.N == 3); return *s }
			s.Optional = append(s.Optional, model.Refines("Abstract", abstract, mapping))
		}},
	} {
		inBubble(t, func(t *testing.T) {
			def := counting(name, story.About{}, func(config *model.Config, s *model.Spec[counter]) {
				s.Properties = append(s.Properties, never("NotFour", 4))
				c.change(config.Fix("patch", ""), s)
			})
			checkExplained(t, def, "--step-timeout 2s --stop-at-first", 12, "NotFour is violated", "N 3 → 4", c.missing)
		})
	}
}

func TestLaterSpecSaysThatItsMarksAreMissing(t *testing.T) {
	withFix := func(name string, fixed func(*counter)) *model.Definition {
		return counting(name, story.About{}, func(c *model.Config, s *model.Spec[counter]) {
			s.Properties = append(s.Properties, never("NotOne", 1))
			if c.Fix("skip", "") {
				s.Actions[0] = model.Do("Count", fixed)
			}
		})
	}
	inBubble(t, func(t *testing.T) {
		first := withFix("first", func(*counter) { hang() })
		second := withFix("second", func(s *counter) { s.N = 2 })
		_, text := runCommand([]*model.Definition{first, second}, "check")
		if want := "missing: a replay of first does not return"; !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	})
}

// TestHangInAStateGraph has a step that hangs beyond the states of the search.
func TestHangInAStateGraph(t *testing.T) {
	hangLate := func(s *counter) {
		if s.N == 4 {
			hang()
		}
	}
	inBubble(t, func(t *testing.T) {
		def := counting("late", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
			s.Properties = append(s.Properties, never("NotOne", 1))
			s.Actions = append(s.Actions, model.Do("Wait", hangLate))
		})
		graph, results := filepath.Join(t.TempDir(), "g.dot"), filepath.Join(t.TempDir(), "r.json")
		code, text := runCommand([]*model.Definition{def},
			"check", "--stop-at-first", "--step-timeout=2s", "-o", "state-graph="+graph, "-o", results)
		if code != exitIO || !strings.Contains(text, "the graph is missing: Wait: does not return") {
			t.Errorf("got exit code %d and:\n%s", code, text)
		}
		if _, err := os.Stat(results); err != nil {
			t.Error(err)
		}
	})
}

// TestHangInALaterRound has a loop that closes only up to the view. Its later rounds reach a time
// that neither the search nor the test of the view has seen.
func TestHangInALaterRound(t *testing.T) {
	type timed struct {
		Now   uint32
		Odd   bool
		Dials [12]bool // so many states that the view is only sampled
		Done  bool
	}
	for _, where := range []string{"nowhere", "Tick", "View"} {
		hangLate := func(here string, s *timed) {
			if here == where && s.Now == 1500 {
				hang()
			}
		}
		def := model.Define(where, "", func(*model.Config) *model.Spec[timed] {
			return &model.Spec[timed]{
				Init: []timed{{}},
				Actions: []model.Action[timed]{
					model.Do("Tick", func(s *timed) {
						hangLate("Tick", s)
						s.Now++
						s.Odd = !s.Odd
					}).Fair(model.Weak),
					model.Act1("Turn", model.Below[uint8]("dial", 12), nil, func(s *timed, d uint8) {
						s.Dials[d] = !s.Dials[d]
					}).Fair(model.Weak),
					model.Act1("Serve", model.Below[uint8]("who", 2), nil, func(s *timed, who uint8) {
						s.Done = s.Done || who == 1
						s.Dials[0] = !s.Dials[0]
					}).Fair(model.Weak),
				},
				View: func(s *timed) {
					hangLate("View", s)
					s.Now = 0
				},
				Properties: []model.Property[timed]{model.Eventually("Ends", func(s *timed) bool { return s.Done })},
			}
		})
		inBubble(t, func(t *testing.T) {
			want := "remarks on fairness are missing: " + where + ": does not return"
			if where == "nowhere" {
				want = "never takes"
			}
			text := checkExplained(t, def, "--step-timeout 2s --max-memory 8MiB", 13, "forever:", want)
			if where != "nowhere" && strings.Contains(text, "never takes") {
				t.Errorf("%s: got a remark that no replay has shown:\n%s", where, text)
			}
		})
	}
}
