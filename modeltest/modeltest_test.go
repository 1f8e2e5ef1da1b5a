package modeltest

import (
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
)

type state struct{ N, M uint8 }

// entry makes a counter from 0 to 3 that a test may spoil.
func definition(spoil func(*model.Spec[state])) *model.Definition {
	return model.Define("counter", "", func(*model.Config) *model.Spec[state] {
		s := &model.Spec[state]{
			Init: []state{{}},
			Actions: []model.Action[state]{
				model.Act("Up", func(s *state) bool { return s.N < 3 }, func(s *state) { s.N++ }),
			},
			Properties: []model.Property[state]{
				model.Always("Small", func(s *state) bool { return s.N < 4 }),
			},
		}
		spoil(s)
		return s
	})
}

// withActions returns the counter's spec with other actions.
func withActions(actions ...model.Action[state]) *model.Definition {
	return definition(func(s *model.Spec[state]) { s.Actions = actions })
}

// move returns an action that changes N from one value to another.
func move(name string, from, to uint8) model.Action[state] {
	return model.Act(name, func(s *state) bool { return s.N == from }, func(s *state) { s.N = to })
}

func TestProblems(t *testing.T) {
	calls := 0
	up := func(guard func(*state) bool, effect func(*state)) func(*model.Spec[state]) {
		return func(s *model.Spec[state]) { s.Actions[0] = model.Act("Up", guard, effect) }
	}
	yes := func(*state) bool { return true }
	for _, c := range []struct {
		name  string
		spoil func(*model.Spec[state])
		want  string // in the only error; empty for none
	}{
		{"good", func(*model.Spec[state]) {}, ""},
		{"no initial state", func(s *model.Spec[state]) { s.Init = nil }, "no initial state"},
		{"writing guard", up(func(s *state) bool { s.M = 1; return s.N < 3 }, func(s *state) { s.N++ }), "guard of Up"},
		{"writing property", func(s *model.Spec[state]) {
			s.Properties[0] = model.Always("Small", func(s *state) bool { s.M++; return true })
		}, "property Small"},
		{"panic", up(yes, func(s *state) { panic("boom") }), "boom"},
		{"not a function", up(yes, func(s *state) { calls++; s.N = uint8(calls) }), "different successors"},
		{"never taken", func(s *model.Spec[state]) {
			s.Actions = append(s.Actions, model.Act("Never", func(s *state) bool { return s.N > 9 }, func(*state) {}))
		}, "action Never is never enabled"},
		{"taken late", func(s *model.Spec[state]) {
			s.Actions = []model.Action[state]{
				model.Act1("Up", model.Below[uint8]("by", 2), func(s *state, _ uint8) bool {
					return s.N < 200
				}, func(s *state, by uint8) { s.N++; s.M += by }),
				model.Act("Last", func(s *state) bool { return s.N == 200 && s.M == 0 }, func(s *state) { s.M = 1 }),
			}
			s.Properties = nil
		}, ""},
		{"panic when taken late", func(s *model.Spec[state]) {
			s.Actions = []model.Action[state]{
				model.Act1("Up", model.Below[uint8]("by", 2), func(s *state, _ uint8) bool {
					return s.N < 200
				}, func(s *state, by uint8) { s.N++; s.M += by }),
				model.Act("Last", func(s *state) bool {
					return s.N == 200 && s.M == 0
				}, func(*state) { panic("boom") }),
			}
			s.Properties = nil
		}, "Last: panic: boom"},
		{"no lane", func(s *model.Spec[state]) {
			s.Story.Lanes = []string{"a"}
			s.Actions = append(s.Actions, model.Do("Talk", func(s *state) { s.N = 1; story.Say(s, "b", "talks") }))
		}, `lane "b"; have a`},
		{"actor without a lane", func(s *model.Spec[state]) {
			s.Story.Lanes, s.Actions[0] = []string{"a"}, s.Actions[0].By("b")
		}, `lane "b"; have a`},
		{"panic of an actor", func(s *model.Spec[state]) {
			set := model.Act1("Set", model.Below[uint8]("n", 2), nil, func(s *state, n uint8) { s.N = n })
			s.Actions = append(s.Actions, set.By(func(uint8) string { panic("boom") }))
		}, "Set: By: panic: boom at modeltest_test.go:"},
		{"message to nowhere", func(s *model.Spec[state]) {
			s.Story.Lanes = []string{"a"}
			s.Actions = append(s.Actions, model.Do("Talk", func(s *state) { s.N = 1; story.Send(s, "c", "x") }))
		}, `lane "c"`},
		{"panic of a picture", func(s *model.Spec[state]) {
			s.Story.Picture = func(p *story.Picture, s *state) {
				p.Row("n").Range(story.Solid, 1, int(s.N)/(2-int(s.N)))
			}
		}, "Picture: panic: integer divide by zero at modeltest_test.go:"},
		{"picture without a row", func(s *model.Spec[state]) {
			s.Story.Picture = func(p *story.Picture, s *state) { p.Box(story.Solid, "n") }
		}, "Picture: panic: "},
		{"two rows with one label", func(s *model.Spec[state]) {
			s.Story.Picture = func(p *story.Picture, s *state) { p.Row("n").Row("m").Row("n") }
		}, `Picture: two rows have the label "n"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := reported(t, func(t testing.TB) { Vet(t, definition(c.spoil)) })
			if text := got.text.String(); got.failed != (c.want != "") || !strings.Contains(text, c.want) {
				t.Errorf("got %q, want it to contain %q", text, c.want)
			}
		})
	}
}

// TestNameSelectsParts checks that the name of a refinement stands for the fairness of its abstract
// spec too.
func TestNameSelectsParts(t *testing.T) {
	for _, fair := range []bool{false, true} {
		def := definition(func(s *model.Spec[state]) {
			up := model.Act("Up", func(s *state) bool { return s.N < 3 }, func(s *state) { s.N++ })
			abstract := &model.Spec[state]{Init: s.Init, Actions: []model.Action[state]{up.Fair(model.Weak)}}
			s.Optional = []model.Property[state]{model.Refines("L", abstract, func(s *state) state { return *s })}
			if s.Actions = []model.Action[state]{up}; fair {
				s.Actions = abstract.Actions
			}
		})
		holds := !reported(t, func(t testing.TB) { Holds(t, def, model.Selection{}, "L") }).failed
		violated := !reported(t, func(t testing.TB) { Violated(t, def, model.Selection{}, "L") }).failed
		if holds != fair || violated == fair {
			t.Errorf("fair %v: Holds passes: %v; Violated passes: %v", fair, holds, violated)
		}
	}
}

func TestAssertion(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Actions[0] = model.Do("Up", func(s *state) { s.N++; model.Assert(s.N < 3, "below three") })
	})
	adapter := func(states int) Adapter[*state, state] {
		return Adapter[*state, state]{
			New:    func(testing.TB, state) *state { return new(state) },
			Do:     Steps{"Up": func(s *state) { s.N++ }},
			Read:   func(s *state) state { return *s },
			Budget: Budget{States: states},
		}
	}
	for name, test := range map[string]func(testing.TB){
		"Holds":           func(t testing.TB) { Holds(t, def, model.Selection{}, "Small") },
		"Drive":           func(t testing.TB) { Drive(t, def, adapter(0)) },
		"Drive in a walk": func(t testing.TB) { Drive(t, def, adapter(1)) },
		"Replay":          func(t testing.TB) { Replay(t, def, adapter(0), "Up", "Up", "Up", "Up") },
	} {
		if got := reported(t, test); !got.failed || !strings.Contains(got.text.String(), `"below three" fails`) {
			t.Errorf("%s: got %q, want a failed assertion", name, got.text.String())
		}
	}
	Violated(t, def, model.Selection{}, "Assertions")
}
