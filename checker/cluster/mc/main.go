// Command mc searches the specs of mc with many machines.
//
//	mc                          works for all searches
//	mc FILE SPEC [SCENARIO]     searches a spec with the workers, and prints the results
//
// The environment variable TEMPORAL_ADDRESS names the Temporal server. The states are in files
// beside FILE, which all machines must share.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"go.temporal.io/sdk/client"

	"mc/checker"
	"mc/checker/causality"
	"mc/checker/cluster"
	"mc/model/machine"
	"mc/spec"
	"mc/traces"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "mc:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	c, err := client.Dial(client.Options{HostPort: os.Getenv("TEMPORAL_ADDRESS")})
	if err != nil {
		return err
	}
	defer c.Close()
	if len(args) < 2 {
		return cluster.Work(spec.All, c)
	}
	file, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	t := cluster.Task{Spec: args[1], Options: checker.Options{Checkpoint: file, MaxMemory: 1 << 30}}
	if len(args) > 2 {
		t.Selection.Scenario = args[2]
	}
	r, err := cluster.Run(context.Background(), spec.All, c, t)
	if err != nil {
		return err
	}
	causality.AddTraces(context.Background(), r, 0)
	return traces.Report(os.Stdout, []machine.Run{*r}, &traces.Choice{})
}
