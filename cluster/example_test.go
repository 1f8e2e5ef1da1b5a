package cluster_test

import (
	"fmt"
	"os"

	"mc/cluster"
	"mc/model"
)

// A search that fits into memory needs neither a server nor workers.
func ExampleMain() {
	type state struct{ N uint8 }
	counter := model.Define("counter", "counts to three and starts again", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{
			Init:       []state{{}},
			Actions:    []model.Action[state]{model.Do("Count", func(s *state) { s.N = (s.N + 1) % 4 })},
			Properties: []model.Property[state]{model.Always("Small", func(s *state) bool { return s.N < 4 })},
		}
	})
	defer func(args []string) { os.Args = args }(os.Args)
	os.Args = []string{"mine", "check", "counter", "--partitions", "64"}
	fmt.Println(cluster.Main([]*model.Definition{counter}))
	// Output:
	// counter
	//
	//   ✓ Small       holds
	//   ✓ NoDeadlock  holds
	//
	//   4 distinct states, 5 generated, depth 4; complete; no assertion fails
	//
	// No violation.
	// 0
}
