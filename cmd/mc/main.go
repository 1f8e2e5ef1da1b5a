// Command mc is a model checker for Go specs. It searches all reachable states of a state
// machine for violations of its properties. Run "mc help" for a list of commands.
package main

import (
	"os"

	"mc/cli"
	"mc/spec"
)

func main() { os.Exit(cli.Main(spec.All)) }
