package model_test

import (
	"testing"

	"mc/model"
)

type requests struct {
	Net   model.Bag[uint8, [2]uint8]
	Timer uint16
}

func TestPersists(t *testing.T) {
	type actions = []model.Action[requests]
	net := func(s *requests) *model.Bag[uint8, [2]uint8] { return &s.Net }
	answer := model.ActOn("Answer", net, nil, func(s *requests, r uint8) { s.Net.Remove(r) })
	assert := model.ActOn("Answer", net, nil, func(*requests, uint8) { model.Assert(false, "the ID is known") })
	blink := model.Do("Blink", func(s *requests) { s.Timer ^= 1 }).Fair(model.Weak)
	count := model.Do("Count", func(s *requests) { s.Timer++ }).Fair(model.Weak)
	expire := model.Act("Expire", func(s *requests) bool {
		return s.Timer >= 50
	}, func(s *requests) { s.Net.Clear() }).Fair(model.Weak)
	drop := model.Act1("Drop", model.Values("all", false, true), nil, func(s *requests, all bool) {
		if all {
			s.Net.Clear()
		}
	})
	leap := model.Do("Leap", func(s *requests) { s.Timer += 1 << 12 }).Fair(model.Weak)
	// retry counts in the first message, up to limit. It would stall if the clock wrapped around.
	retry := func(limit uint8) actions {
		return actions{model.ActOn("Retry", net, func(s *requests, _ uint8) bool { return s.Timer+1<<12 > s.Timer },
			func(s *requests, r uint8) {
				s.Timer += 1 << 12
				s.Net.Clear()
				if r < 40 {
					s.Net.Add(min(r+1, limit))
				}
			}).Fair(model.Weak)}
	}
	hide := func(s *requests) { s.Timer = 0 }
	atZero := func(s *requests) bool { return s.Timer == 0 }
	group := func(action string) []model.Fairness {
		return []model.Fairness{{Name: "server", Strength: model.Weak, Actions: []string{action}}}
	}
	for name, c := range map[string]struct {
		spec model.Spec[requests]
		want bool
	}{
		"an unfair action":      {model.Spec[requests]{Actions: actions{answer}}, true},
		"a disabled action":     {model.Spec[requests]{Actions: actions{answer.Fair(model.Weak).When(false)}}, true},
		"each element of a bag": {model.Spec[requests]{Actions: actions{answer.Fair(model.Weak)}}, false},
		"a fair group": {model.Spec[requests]{Actions: actions{answer}, Fairness: group("Answer")},
			false},
		"the fair argument": {model.Spec[requests]{Actions: actions{drop},
			Fairness: group("Drop(all=true)")}, false},
		"another argument": {model.Spec[requests]{Actions: actions{drop},
			Fairness: group("Drop(all=false)")}, true},
		"a failed assertion":           {model.Spec[requests]{Actions: actions{assert.Fair(model.Weak)}}, false},
		"a loop":                       {model.Spec[requests]{Actions: actions{blink}}, true},
		"a loop that must be left":     {model.Spec[requests]{Actions: actions{blink, answer.Fair(model.Weak)}}, false},
		"a long timer":                 {model.Spec[requests]{Actions: actions{count, expire}}, false},
		"no end and no loop":           {model.Spec[requests]{Actions: actions{count}}, false},
		"a loop up to the view":        {model.Spec[requests]{Actions: actions{count}, View: hide}, true},
		"a loop by overflow":           {model.Spec[requests]{Actions: actions{leap}}, false},
		"a hidden clock, and an end":   {model.Spec[requests]{Actions: retry(40), View: hide}, false},
		"a hidden clock, and a loop":   {model.Spec[requests]{Actions: retry(30), View: hide}, true},
		"a loop beyond the constraint": {model.Spec[requests]{Actions: actions{blink}, Constraint: atZero}, false},
	} {
		var s requests
		s.Net.Add(1)
		s.Net.Add(2)
		before := s
		if got := model.Persists(&c.spec, &s, func(s *requests) bool {
			return !s.Net.Empty()
		}); got != c.want || s != before {
			t.Errorf("%s: got %v and the state %v, want %v and an unchanged state", name, got, s, c.want)
		}
	}
}
