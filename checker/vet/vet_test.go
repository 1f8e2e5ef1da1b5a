package vet_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mc/checker"
	"mc/checker/vet"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/story"
)

// S is the state of the specs in these tests: two clients and a counter.
type S struct {
	In model.Set[Client, uint8]
	N  Number
}

type Client uint8

// Number has a String method that panics for 9.
type Number uint8

func (n Number) String() string {
	return [...]string{"zero", "one", "two", "three"}[n%4+n/9*9]
}

// spec is a correct spec that a test can change.
type spec struct {
	*model.Spec[S]
	c *model.Config
}

var clients = model.Below[Client]("client", 2)

// line records the line of a call of here, where the error is.
type line struct{ at int }

func (l *line) here() bool {
	_, _, l.at, _ = runtime.Caller(1)
	return true
}

// vetted returns the diagnostics for a spec that spoil has changed.
func vetted(t *testing.T, spoil func(s spec)) (found []vet.Diagnostic) {
	t.Helper()
	def := model.Define("s", "", func(c *model.Config) *model.Spec[S] {
		limit := Number(c.Int("limit", 2, 1, 3, "comings"))
		fixed := c.Fix("patient", "clients come one by one")
		s := &model.Spec[S]{
			Init: []S{{}},
			Actions: []model.Action[S]{
				model.Act1("Come", clients,
					func(s *S, c Client) bool { return !s.In.Has(c) && s.N < limit && (!fixed || s.In.Empty()) },
					func(s *S, c Client) { s.In.Add(c); s.N++ }),
				model.Act1("Go", clients, func(s *S, c Client) bool {
					return s.In.Has(c)
				}, func(s *S, c Client) { s.In.Remove(c) }),
			},
			Properties: []model.Property[S]{
				model.Always("Limited", func(s *S) bool { return s.N <= limit }),
				model.Implies("OneByOne", func(s *S) bool { return s.In.Len() > 1 }, func(s *S) bool { return !fixed }),
				model.LeadsTo("NoneStays", func(s *S) bool {
					return s.In.Len() > 0
				}, func(s *S) bool { return s.In.Len() < 2 }),
				model.Reachable("Both", func(s *S) bool { return s.N == 2 }),
			},
			Symmetry: []model.Symmetry[S]{
				model.Interchangeable("client", 2, func(s *S, r *model.Renaming[Client]) { s.In = s.In.Renamed(r) }),
			},
			Story: story.Story[S]{Lanes: []string{"server"}},
		}
		spoil(spec{s, c})
		return s
	})
	synctest.Test(t, func(t *testing.T) { // only a step that sleeps can reach the timeout
		r := vet.Spec(t.Context(), def, checker.Options{StepTimeout: 50 * time.Millisecond})
		if len(r.Incomplete) > 0 && len(r.Diagnostics) == 0 {
			t.Errorf("incomplete: %v", r.Incomplete)
		}
		found = r.Diagnostics
		time.Sleep(24 * time.Hour) // until such a step has returned
	})
	return found
}

// A variable outside the state, and a guard, for specErrors.
var (
	cities = map[string]int{"Ulm": 1, "Bonn": 2, "Kiel": 3}
	up     = func(s *S) bool { return s.N < 2 }
)

// specErrors lists the errors that vet must find.
var specErrors = []struct {
	name string
	want string // part of the diagnostic
	make func(s spec, bad bool, l *line)
}{
	{"guard that writes", "guard of Rise: writes to the state", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", func(s *S) bool {
			if bad {
				s.N = 1
			}
			return s.N < 2
		}, func(s *S) { s.N = 2 }))
	}},
	{"property that writes", "property Low: writes to the state", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.Always("Low", func(s *S) bool {
			if bad {
				s.In.Clear()
			}
			return s.N < 9
		}))
	}},
	{"step invariant that writes", "property Steady: writes to the state", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.EveryStep("Steady", func(_, t *S) bool {
			if bad {
				t.In.Clear()
			}
			return true
		}))
	}},
	{"map order", "Rise: not deterministic", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", up, func(s *S) {
			s.N = 2
			for _, n := range cities {
				if bad {
					s.N = Number(n)
					break
				}
			}
		}))
	}},
	{"time", "Rise: not deterministic", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", up, func(s *S) {
			s.N = 2
			time.Sleep(time.Microsecond)
			if bad && time.Now().UnixMicro()%2 == 0 {
				s.N = 3
			}
		}))
	}},
	{"chance in a guard", "Rise: not deterministic", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", func(s *S) bool {
			return up(s) && (!bad || rand.IntN(2) == 0)
		}, func(s *S) { s.N = 2 }))
	}},
	{"chance in a property", "property Maybe: not deterministic", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.Always("Maybe", func(*S) bool { return !bad || rand.IntN(2) == 0 }))
	}},
	{"renaming that does not commute",
		"members of a symmetric set are not interchangeable", func(s spec, bad bool, l *line) {
			_ = l.here() && s.act(model.Act1("Enter", clients, func(s *S, c Client) bool {
				return s.N == 0 && (!bad || c > 0)
			}, func(s *S, c Client) { s.In.Add(c); s.N = 3 }))
		}},
	{"property that names a member", "property First: depends on a certain member of a symmetric set",
		func(s spec, bad bool, l *line) {
			_ = l.here() && s.ask(model.Always("First", func(s *S) bool {
				return !bad || s.In.Len() != 1 || s.In.Has(0)
			}))
		}},
	{"action that is never enabled", "action Burst is never enabled in the default scenario",
		func(s spec, bad bool, l *line) {
			_ = l.here() && s.act(model.Act("Burst", func(s *S) bool {
				return s.N == 7 || !bad && s.N == 2
			}, func(s *S) { s.N = 3 }))
		}},
	{"witness that is not reached", "Ten is never reached in the default scenario", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.Reachable("Ten", func(s *S) bool { return s.N == 10 || !bad }))
	}},
	{"implication that is vacuous", "property Ten holds vacuously", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.Implies("Ten", func(s *S) bool {
			return s.N == 10 || !bad
		}, func(s *S) bool { return true }))
	}},
	{"leads-to that is vacuous", "property Ten holds vacuously", func(s spec, bad bool, l *line) {
		_ = l.here() && s.ask(model.LeadsTo("Ten", func(s *S) bool {
			return s.N == 10 || !bad
		}, func(s *S) bool { return true }))
	}},
	{"String that panics", "field N: a String method panics", func(s spec, bad bool, _ *line) {
		s.act(model.Act("Rise", up, func(s *S) {
			s.N = 3
			if bad {
				s.N = 9
			}
		}))
	}},
	{"String of a parameter that panics", "action Enter: a String method panics", func(s spec, bad bool, l *line) {
		values := []Number{1, 3}
		if bad {
			values[1] = 9
		}
		_ = l.here() && s.act(model.Act1("Enter", model.Values("number", values...),
			func(s *S, n Number) bool { return s.N == 0 }, func(s *S, n Number) { s.N = n % 4 }))
	}},
	{"sentence with a pointer", "Rise: story.Say: panic: cannot print a *", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", up, func(s *S) {
			s.N = 2
			if bad {
				story.Say(s, "server", "rises to %v", s)
			}
		}))
	}},
	{"guard that panics", "Rise: panic: boom at vet_test.go", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", func(s *S) bool {
			if bad && s.N == 1 {
				panic("boom")
			}
			return s.N < 2
		}, func(s *S) { s.N = 2 }))
	}},
	{"guard that panics with one setting", "Rise: panic: boom at vet_test.go", func(s spec, bad bool, l *line) {
		late := s.c.Bool("late", false, "")
		_ = l.here() && s.act(model.Act("Rise", func(s *S) bool {
			if bad && late && s.N == 1 {
				panic("boom")
			}
			return s.N < 2 && !late
		}, func(s *S) { s.N = 2 }))
	}},
	{"step that does not end", "Rise: does not return: more than 50ms, in the state", func(s spec, bad bool, l *line) {
		_ = l.here() && s.act(model.Act("Rise", up, func(s *S) {
			if bad && s.N == 1 {
				time.Sleep(time.Minute)
			}
			s.N = 2
		}))
	}},
}

// TestSpecErrors checks that each error is reported with its line, and nothing else, and that there
// is no diagnostic without the error. The line is the one that calls l.here.
func TestSpecErrors(t *testing.T) {
	for _, c := range specErrors {
		t.Run(c.name, func(t *testing.T) {
			var l line
			if found := vetted(t, func(s spec) { c.make(s, false, &l) }); len(found) > 0 {
				t.Errorf("repaired: got %v, want nothing", found)
			}
			l = line{}
			found := vetted(t, func(s spec) { c.make(s, true, &l) })
			if len(found) != 1 || !strings.Contains(found[0].Text, c.want) {
				t.Fatalf("got %v, want one with %q", found, c.want)
			}
			if f := found[0]; filepath.Base(f.File) != "vet_test.go" || l.at > 0 && f.Line != l.at {
				t.Errorf("got %s:%d, want line %d", f.File, f.Line, l.at)
			}
		})
	}
}

// act and ask add an action or property to a spec. They return true, so that they can
// follow l.here on the same line.
func (s spec) act(a model.Action[S]) bool   { s.Actions = append(s.Actions, a); return true }
func (s spec) ask(p model.Property[S]) bool { s.Properties = append(s.Properties, p); return true }

// Each part of a ForEach names a member of the symmetric set, but together they treat all alike.
func TestForEachMember(t *testing.T) {
	found := vetted(t, func(s spec) {
		s.ask(model.ForEach(clients, func(c Client) model.Property[S] {
			isIn := func(s *S) bool { return s.In.Has(c) }
			return model.Implies("Counted", isIn, func(s *S) bool { return s.N > 0 })
		}))
	})
	if len(found) > 0 {
		t.Errorf("got %v, want nothing", found)
	}
}

func TestNoWitness(t *testing.T) {
	found := vetted(t, func(s spec) { s.Properties = s.Properties[:3] })
	if got := fmt.Sprint(found); !strings.Contains(got, "add a Reachable property") || len(found) != 1 {
		t.Errorf("got %s", got)
	}
}

// TestUnbuilt checks the diagnostic for a spec that cannot be created.
func TestUnbuilt(t *testing.T) {
	found := vetted(t, func(s spec) {
		if s.c.Bool("bad", true, "") {
			panic("no plan")
		}
	})
	if len(found) != 1 || !strings.Contains(found[0].Text, "no plan") {
		t.Errorf("got %v", found)
	}
}

// The order of a small map is often the same several times in a row. That must not look like a
// build function that keeps a value.
func TestMapOrderIsNotBlamedOnBuild(t *testing.T) {
	two := map[Number]bool{2: true, 3: true}
	for range testenv.Size(40, 1000) {
		found := vetted(t, func(s spec) {
			s.act(model.Act("Rise", up, func(s *S) {
				for s.N = range two {
					break
				}
			}))
		})
		if len(found) != 1 || !strings.Contains(found[0].Text, "Rise: not deterministic") {
			t.Fatalf("got %v", found)
		}
	}
}
