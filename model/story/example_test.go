package story_test

import (
	"context"
	"fmt"

	"mc/checker"
	"mc/model"
	"mc/model/story"
)

// In a counterexample, the sentence from Say replaces the name of the action.
func Example() {
	type tank struct{ Litres uint8 }
	spec := model.Define("tank", "", func(*model.Config) *model.Spec[tank] {
		return &model.Spec[tank]{
			Init: []tank{{}},
			Actions: []model.Action[tank]{model.Do("Fill", func(s *tank) {
				s.Litres += 3
				story.Say(s, "pump", "fills the tank to %d litres", s.Litres)
			})},
			Properties: []model.Property[tank]{
				model.Always("Fits", func(s *tank) bool { return s.Litres <= 5 }).
					Doc("the tank holds 5 litres", story.Violated("the tank overflows")),
			},
		}
	})
	m, err := spec.Machine(model.Selection{})
	if err != nil {
		panic(err)
	}
	search, err := checker.Check(context.Background(), m, checker.Options{})
	if err != nil {
		panic(err)
	}
	fits := search.Result("Fits")
	for _, step := range fits.Trace.Steps[1:] {
		fmt.Println(step.Lane, step.Text)
	}
	fmt.Println(fits.Meaning)
	// Output:
	// pump fills the tank to 3 litres
	// pump fills the tank to 6 litres
	// the tank overflows
}
