package vet_test

import (
	"context"
	"fmt"

	"mc/checker"
	"mc/checker/vet"
	"mc/model"
)

func ExampleSpec() {
	definition := model.Define("counter", "never counts", func(*model.Config) *model.Spec[S] {
		return &model.Spec[S]{
			Init: []S{{}},
			Actions: []model.Action[S]{model.Act("Count", func(s *S) bool {
				return s.N == 1
			}, func(s *S) { s.N++ })},
			Properties:      []model.Property[S]{model.Reachable("Zero", func(s *S) bool { return s.N == 0 })},
			IgnoreDeadlocks: true,
		}
	})
	for _, d := range vet.Spec(context.Background(), definition, checker.Options{}).Diagnostics {
		fmt.Println(d.Text)
	}
	// Output: action Count is never enabled in the default scenarios
}
