// Command mc-cluster is mc with the worker command: see package cluster.
package main

import (
	"os"

	"mc/cluster"
	"mc/spec"
)

func main() { os.Exit(cluster.Main(spec.All)) }
