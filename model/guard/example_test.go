package guard_test

import (
	"fmt"

	"mc/model"
	"mc/model/guard"
)

// A step that is not enabled is explained by the name of its first false condition.
func Example() {
	type door struct{ Locked, Open bool }
	spec := model.Define("door", "", func(*model.Config) *model.Spec[door] {
		open := guard.Act("Open", guard.All(
			guard.If("closed", func(s *door) bool { return !s.Open }),
			guard.If("unlocked", func(s *door) bool { return !s.Locked })),
			func(s *door) { s.Open = true })
		return &model.Spec[door]{Init: []door{{Locked: true}}, Actions: []model.Action[door]{open}}
	})
	m, err := spec.Machine(model.Selection{})
	if err != nil {
		panic(err)
	}
	_, blocked, _ := m.NewWorker().Step(m.Init[0], 0)
	fmt.Println(blocked.Reason)
	// Output: "unlocked" is false
}
