// duroxide#46 with several messages and a limit of 15 attempts. The view drops the attempts.
// With the fix, no message is fetched more than 16 times, so Disposed is true. NeverPoisoned is false.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Message struct {
	Attempts                       uint32
	Fetched, Valid, Gone, Poisoned bool
}

type State struct {
	M [3]Message `index:"message"`
}

func build(c *model.Config) *model.Spec[State] {
	fixed := c.Fix("poison-without-lease", "poisoning needs no lease")
	const limit = 15
	messages := model.Below[uint8]("message", 3)
	keep := uint32(0)
	if c.Bool("exact", false, "the view keeps the attempts up to the limit") {
		keep = limit + 1
	}
	gone := func(s *State) bool { return messages.Every(func(i uint8) bool { return s.M[i].Gone }) }
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act2("Fetch", messages, model.Values("slow", false, true),
				func(s *State, i uint8, _ bool) bool { return !s.M[i].Fetched && !s.M[i].Gone },
				func(s *State, i uint8, slow bool) { m := &s.M[i]; m.Attempts++; m.Fetched, m.Valid = true, !slow }).Fair(model.Weak),
			model.Act1("Finish", messages, func(s *State, i uint8) bool { return s.M[i].Fetched },
				func(s *State, i uint8) {
					m := &s.M[i]
					m.Poisoned = m.Attempts > limit && (m.Valid || fixed)
					m.Gone, m.Fetched = m.Valid || m.Poisoned, false
				}).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{model.Eventually("Disposed", gone)},
		Optional:   []model.Property[State]{model.Always("NeverPoisoned", func(s *State) bool { return !s.M[0].Poisoned })},
		Terminal:   gone,
		View: func(s *State) {
			for i := range s.M {
				s.M[i].Attempts = min(s.M[i].Attempts, keep)
			}
		},
	}
}

var definition = model.Define("retries", "retries with a limit", build)

func main() { os.Exit(cli.Main([]*model.Definition{definition})) }
