// Each spec keeps a budget of restarts outside its state. Each has a real bug, so "holds" is wrong.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Lock struct {
	Holders uint8
	Granted bool
}

// lock is the README's lock server, with the given further action.
func lock(fault model.Action[Lock]) *model.Spec[Lock] {
	return &model.Spec[Lock]{
		Init: []Lock{{}},
		Actions: []model.Action[Lock]{
			model.Act("Grant",
				func(s *Lock) bool { return !s.Granted && s.Holders < 2 },
				func(s *Lock) { s.Holders++; s.Granted = true }),
			model.Act("Release",
				func(s *Lock) bool { return s.Holders > 0 },
				func(s *Lock) { s.Holders--; s.Granted = false }),
			fault,
		},
		Properties: []model.Property[Lock]{
			model.Always("MutualExclusion", func(s *Lock) bool { return s.Holders <= 1 }),
		},
	}
}

func counter(*model.Config) *model.Spec[Lock] {
	restarts := 0
	return lock(model.Act("Restart",
		func(*Lock) bool { return restarts < 2 },
		func(s *Lock) { restarts++; s.Granted = false }))
}

type budget struct{ left int }

func (b *budget) available(*Lock) bool { return b.left > 0 }
func (b *budget) restart(s *Lock)      { b.left--; s.Granted = false }

func method(*model.Config) *model.Spec[Lock] {
	b := &budget{left: 2}
	return lock(model.Act("Restart", b.available, b.restart))
}

func main() {
	os.Exit(cli.Main([]*model.Definition{
		model.Define("counter", "a budget in a captured variable", counter),
		model.Define("method", "a budget in a struct", method),
	}))
}
