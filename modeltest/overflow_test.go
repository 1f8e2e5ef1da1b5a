package modeltest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mc/model"
)

const overflow = "field N: close to overflow"

// tokenDefinition returns the spec of a token that is valid until the clock N reaches 2. If that
// clock wrapped around, the token would become valid again.
func tokenDefinition(constraint func(*state) bool) *model.Definition {
	return definition(func(s *model.Spec[state]) {
		s.Constraint = constraint
		s.Actions = []model.Action[state]{
			model.Do("Tick", func(s *state) { s.N++ }),
			model.Act1("Check", model.Values("valid", false, true),
				func(s *state, valid bool) bool { return valid == (s.N < 2) },
				func(*state, bool) {}),
		}
	})
}

func TestAcceptsOverflow(t *testing.T) {
	const (
		valid   = `{"action":"Check","args":{"valid":true}}` + "\n"
		expired = `{"action":"Check","args":{"valid":false}}` + "\n"
		tick    = `{"action":"Tick"}` + "\n"
	)
	def := tokenDefinition(nil)
	wantValidation(t, def, []string{valid + expired}, []string{"Tick"}, false, "allows all")
	wantValidation(t, def, []string{expired + valid}, []string{"Tick"}, true, overflow)
	wantValidation(t, def, []string{strings.Repeat(tick, 256) + valid}, nil, true, overflow)
}

// This token is valid at every second check.
func TestOverflowOfInternalClock(t *testing.T) {
	a := Adapter[*int, state]{
		New:      func(testing.TB, state) *int { return new(int) },
		Do:       Steps{"Check": func(checks *int) bool { *checks++; return *checks%2 == 1 }},
		Internal: []string{"Tick"},
	}
	wantReport(t, driven(t, tokenDefinition(nil), a), true, overflow, "Constraint")

	// Drive follows internal steps beyond the constraint, and must not wrap around there either.
	bounded := tokenDefinition(func(s *state) bool { return s.N < 5 })
	wantReport(t, driven(t, bounded, a), true, "the spec allows only Check(valid=false)")
}

// This token is correct, so the report must lead with the advice, and not with hundreds of ticks.
func TestOverflowIsNotBuried(t *testing.T) {
	a := Adapter[*int, state]{
		New: func(testing.TB, state) *int { return new(int) },
		Do: Steps{
			"Tick":  func(now *int) { *now++ },
			"Check": func(now *int) bool { return *now < 2 },
		},
	}
	def := tokenDefinition(nil)
	ticks := slices.Repeat([]string{"Tick"}, 256)
	for _, got := range []*fakeT{
		driven(t, def, a),
		replayed(t, def, a, ticks[:224]...),
		replayed(t, def, a, append(ticks, "Check(valid=false)")...),
	} {
		wantReport(t, got, true, overflow, "widen")
		if text := got.text.String(); strings.Count(text, "\n") > 12 {
			t.Errorf("got a long report, want a few lines:\n%s", text)
		}
	}
}

// A wide type does not overflow so soon. Drive must still ask for a bound, instead of running forever.
func TestUnboundedInternalCounter(t *testing.T) {
	type heart struct{ Beats int32 }
	def := model.Define("heart", "", func(*model.Config) *model.Spec[heart] {
		beat := model.Do("Beat", func(s *heart) { s.Beats++ }).Fair(model.Weak)
		return &model.Spec[heart]{Init: []heart{{}}, Actions: []model.Action[heart]{beat}}
	})
	a := Adapter[time.Time, heart]{
		New:      func(testing.TB, heart) time.Time { return time.Now() },
		Internal: []string{"Beat"},
		Read:     func(start time.Time) heart { return heart{int32(time.Since(start).Seconds())} },
	}
	wantReport(t, driven(t, def, a), true, "must bound its internal steps")
}
