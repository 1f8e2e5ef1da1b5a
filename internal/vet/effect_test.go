package vet_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"mc/internal/vet"
	"mc/model"
	"mc/model/story"
)

// jar is the state of a spec that fills a jar with cups of water, and can spill it.
type jar struct{ Cups, Spilt uint16 }

var filling = model.Define("filling", "", func(c *model.Config) *model.Spec[jar] {
	size := uint16(c.Int("size", 5, 1, 60_000, "")) // of the jar
	spills := uint16(c.Int("spills", 9, 0, 9, ""))  // more than the jar allows
	careful := c.Bool("careful", true, "")
	waste := uint16(c.Int("waste", 1, 1, 4, "")) // of a careless spill
	strict := c.Bool("strict", false, "")        // of a step property
	strength := model.Choice(c, "strength", model.Weak, "", model.Weak, model.Strong)
	late := c.Bool("late", false, "")
	c.Bool("unused", false, "")
	fault := model.Choice(c, "fault", "none", "", "none", "panics", "exits", "hangs")
	steady := c.Fix("steady", "")
	return &model.Spec[jar]{
		Init: []jar{{}},
		Actions: []model.Action[jar]{
			model.Act("Fill", func(s *jar) bool { return s.Cups < size }, func(s *jar) {
				s.Cups++
				switch {
				case late && s.Cups == 50_000:
					s.Cups++
				case fault == "panics":
					panic("broken")
				case fault == "exits":
					runtime.Goexit()
				case fault == "hangs":
					time.Sleep(time.Hour)
				}
			}).Fair(strength),
			model.Act("Spill", func(s *jar) bool { return s.Cups == size && s.Spilt < spills && size < 9 && !steady }, func(s *jar) {
				s.Spilt++
				s.Cups--
				if !careful {
					s.Cups -= min(s.Cups, waste)
				}
			}),
		},
		Properties: []model.Property[jar]{
			model.EveryStep("OneByOne", func(s, t *jar) bool { return t.Cups <= s.Cups+1 && (!strict || s.Cups <= t.Cups+1) }),
		},
	}
})

func TestEffectOf(t *testing.T) {
	for _, c := range []struct {
		setting string
		set     story.Settings
		want    vet.Effect
	}{
		{"size", nil, vet.HasEffect},
		{"spills", nil, vet.HasEffect},
		{"spills", story.Settings{"spills": 3}, vet.HasEffect},
		{"spills", story.Settings{"size": 9}, vet.NoEffect},
		{"strength", nil, vet.HasEffect},
		{"unused", nil, vet.NoEffect},
		{"unused", story.Settings{"unused": true}, vet.NoEffect},
		{"waste", nil, vet.NoEffect},
		{"waste", story.Settings{"waste": 4}, vet.NoEffect},
		{"waste", story.Settings{"careful": false}, vet.HasEffect},
		{"strict", nil, vet.NoEffect},
		{"strict", story.Settings{"careful": false}, vet.HasEffect},
		{"late", nil, vet.NoEffect},
		{"late", story.Settings{"size": 60_000}, vet.Unknown},
		{"steady", nil, vet.HasEffect},
		{"steady", story.Settings{"size": 9}, vet.NoEffect},
		{"unused", story.Settings{"fault": "panics"}, vet.NoEffect},
		{"unused", story.Settings{"fault": "exits"}, vet.Unknown},
		{"no-such-setting", nil, vet.Unknown},
	} {
		if got := vet.EffectOf(t.Context(), filling, model.Selection{Set: c.set}, c.setting); got != c.want {
			t.Errorf("%s, with %v: got %v, want %v", c.setting, c.set, got, c.want)
		}
	}
}

func TestCheckSettings(t *testing.T) {
	scenarios := []story.Scenario{{Name: "small"}, {Name: "large", Set: story.Settings{"size": 9}},
		{Name: "careless", Set: story.Settings{"careful": false}}}
	e := *filling
	e.With(story.About{Scenarios: scenarios})
	for _, c := range []struct {
		scenarios []string
		set       story.Settings
		want      string
	}{
		{[]string{""}, story.Settings{"size": 4, "spills": 3}, "<nil>"},
		{[]string{""}, story.Settings{"waste": 2}, "filling: waste=2: has no effect"},
		{[]string{"small"}, story.Settings{"waste": 2, "unused": true, "size": 4},
			"filling: unused=true: has no effect in scenario small\nfilling: waste=2: has no effect in scenario small"},
		{[]string{"small", "large"}, story.Settings{"waste": 2}, "filling: waste=2: has no effect in the scenarios small, large"},
		{[]string{"small", "careless"}, story.Settings{"waste": 2}, "<nil>"},
	} {
		if got := fmt.Sprint(vet.CheckSettings(t.Context(), &e, c.scenarios, c.set, nil)); got != c.want {
			t.Errorf("%v %v: got %s, want %s", c.scenarios, c.set, got, c.want)
		}
	}
}

func TestEffectOfSpecThatHangs(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	sel := model.Selection{Set: story.Settings{"fault": "hangs"}}
	if got := vet.EffectOf(ctx, filling, sel, "unused"); got != vet.Unknown {
		t.Errorf("got %v, want %v", got, vet.Unknown)
	}
}

func TestEffectOnOperators(t *testing.T) {
	type formula = model.Formula[jar]
	empty := model.Now(func(s *jar) bool { return s.Cups == 0 })
	spilt := model.Now(func(s *jar) bool { return s.Spilt > 0 })
	for name, c := range map[string]struct {
		off, on formula
		want    vet.Effect
	}{
		"same":      {empty.Eventually(), empty.Eventually(), vet.NoEffect},
		"always":    {empty.Eventually(), empty.Always().Eventually(), vet.HasEffect},
		"not":       {empty.Eventually(), empty.Not().Eventually(), vet.HasEffect},
		"or":        {empty.And(spilt), empty.Or(spilt), vet.HasEffect},
		"predicate": {empty.And(spilt).Or(empty), empty.And(spilt).Or(spilt), vet.HasEffect},
	} {
		e := model.Define("formula", "", func(config *model.Config) *model.Spec[jar] {
			f := c.off
			if config.Bool("other", false, "") {
				f = c.on
			}
			return &model.Spec[jar]{
				Init:       []jar{{}},
				Actions:    []model.Action[jar]{model.Do("Fill", func(s *jar) { s.Cups = 1 })},
				Properties: []model.Property[jar]{model.Temporal("Formula", f)},
			}
		})
		if got := vet.EffectOf(t.Context(), e, model.Selection{}, "other"); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
