package spec_test

import (
	"context"
	"fmt"
	"log"
	"slices"

	"mc/checker"
	"mc/model"
	"mc/spec"
)

// This example checks the property of RATIS-2145 in one scenario, without and with the fix.
func Example() {
	i := slices.IndexFunc(spec.All, func(e *model.Entry) bool { return e.Bug == "RATIS-2145" })
	for _, fix := range []string{"off", "on"} {
		m, err := spec.All[i].Machine(model.Selection{Scenario: "stall-1", Fix: []string{fix}})
		if err != nil {
			log.Fatal(err)
		}
		search, err := checker.Check(context.Background(), m, checker.Options{})
		if err != nil {
			log.Fatal(err)
		}
		first := search.Results[0]
		fmt.Printf("fix %s: %s: %s\n", fix, first.Property, first.Verdict)
	}
	// Output:
	// fix off: NoPermanentHang: violated
	// fix on: NoPermanentHang: holds
}
