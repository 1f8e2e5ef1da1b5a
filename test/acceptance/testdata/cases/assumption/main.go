// The server never answers. If Crash is fair (--set crash=weak), the assumption that crashes cease is never met. So the
// property then holds only vacuously, and WF(Crash) is no remedy. See also tlaplus/tlaplus#161.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type State struct{ Up, Asked, Answered bool }

func build(c *model.Config) *model.Spec[State] {
	crash := model.Choice(c, "crash", model.Unfair, "fairness of Crash", model.Weak, model.Unfair)
	up := func(s *State) bool { return s.Up }
	answered := func(s *State) bool { return s.Answered }
	crashesCease := model.Now(up).Always().Eventually()
	return &model.Spec[State]{
		Init: []State{{Up: true}},
		Actions: []model.Action[State]{
			model.Do("Ask", func(s *State) { s.Asked = true }).Fair(model.Weak),
			model.Do("Crash", func(s *State) { s.Up = false }).Fair(crash),
			model.Do("Restart", func(s *State) { s.Up = true }).Fair(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Temporal("Answers", crashesCease.Implies(model.Now(answered).Eventually())),
		},
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("vacuous", "an assumption that is never met", build)}))
}
