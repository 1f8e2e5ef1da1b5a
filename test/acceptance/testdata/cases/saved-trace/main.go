// The goal is never possible, so the shortest trace has 0 steps. A search with --max-depth 3 finds a trace of 1 step, and
// saves it beside its checkpoint. A resumed search must not call that trace the shortest.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type State struct {
	N       uint8
	Stopped bool
}

func build(*model.Config) *model.Spec[State] {
	return &model.Spec[State]{
		Init: []State{{}}, IgnoreDeadlocks: true,
		Actions: []model.Action[State]{
			model.Act("Count", func(s *State) bool { return s.N < 9 && !s.Stopped }, func(s *State) { s.N++ }),
			model.Do("Stop", func(s *State) { s.Stopped = true }),
		},
		Properties: []model.Property[State]{
			model.AlwaysPossible("Goal", func(s *State) bool { return s.N == 10 }),
			model.Always("Below5", func(s *State) bool { return s.N < 5 }),
			model.Always("Below10", func(s *State) bool { return s.N < 10 }),
		},
	}
}

func main() { os.Exit(cli.Main([]*model.Definition{model.Define("count", "a counter", build)})) }
