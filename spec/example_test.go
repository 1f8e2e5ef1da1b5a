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

// This example checks a property of Dekker's algorithm, without and with its fix.
func Example() {
	i := slices.IndexFunc(spec.All, func(def *model.Definition) bool { return def.Name == "dekker" })
	for _, fix := range []string{"off", "on"} {
		m, err := spec.All[i].Machine(model.Selection{Fix: []string{fix}})
		if err != nil {
			log.Fatal(err)
		}
		search, err := checker.Check(context.Background(), m, checker.Options{})
		if err != nil {
			log.Fatal(err)
		}
		r := search.Result("Progress")
		fmt.Printf("fix %s: %s: %s\n", fix, r.Property, r.Verdict)
	}
	// Output:
	// fix off: Progress: violated
	// fix on: Progress: holds
}
