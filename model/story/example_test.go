package story_test

import (
	"context"
	"fmt"

	"mc/checker"
	"mc/model"
	"mc/model/story"
)

// A story replaces the names of actions in a counterexample by sentences.
func Example() {
	type tank struct{ Litres uint8 }
	spec := model.Define("tank", "", func(*model.Config) *model.Spec[tank] {
		return &model.Spec[tank]{
			Init:    []tank{{}},
			Actions: []model.Action[tank]{model.Do("Fill", func(s *tank) { s.Litres += 3 })},
			Properties: []model.Property[tank]{
				model.Always("Fits", func(s *tank) bool { return s.Litres <= 5 }).
					Doc("the tank holds 5 litres", story.Violated("the tank overflows")),
			},
			Story: story.Story[tank]{
				Lanes: []string{"pump"},
				Draw: func(d *story.Drawing, s, t *tank) {
					d.On("pump").Describe("fills the tank to %d litres", t.Litres)
				},
			},
		}
	})
	m, err := spec.Machine(model.Selection{})
	if err != nil {
		panic(err)
	}
	run, err := checker.Check(context.Background(), m, checker.Options{Traces: true})
	if err != nil {
		panic(err)
	}
	fits := run.Result("Fits")
	for _, step := range fits.Trace.Steps[1:] {
		fmt.Println(step.Lane, step.Text)
	}
	fmt.Println(fits.Meaning)
	// Output:
	// pump fills the tank to 3 litres
	// pump fills the tank to 6 litres
	// the tank overflows
}
