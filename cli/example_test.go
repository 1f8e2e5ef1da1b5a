package cli_test

import (
	"fmt"
	"os"

	"mc/cli"
	"mc/model"
)

// A program passes its specs to Main, and the result to os.Exit.
func ExampleMain() {
	type lamp struct{ On bool }
	definition := model.Define("lamp", "a lamp with a switch", func(*model.Config) *model.Spec[lamp] {
		return &model.Spec[lamp]{
			Init:       []lamp{{}},
			Actions:    []model.Action[lamp]{model.Do("Toggle", func(s *lamp) { s.On = !s.On })},
			Properties: []model.Property[lamp]{model.Reachable("Lit", func(s *lamp) bool { return s.On })},
		}
	})
	os.Args = []string{"lamp", "check", "--color=never"} // as if typed in a shell
	code := cli.Main([]*model.Definition{definition})
	fmt.Println(code)
	// Output:
	// lamp
	//
	//   ✓ Lit         reachable, 1 step
	//   ✓ NoDeadlock  holds
	//
	//   2 distinct states, 3 generated, depth 2; complete; no assertion fails
	//
	// No violation.
	// 0
}
