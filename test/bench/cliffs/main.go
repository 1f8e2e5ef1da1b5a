// Command cliffs has small specs on which mc once took far more time or memory than it should.
// Its benchmark compares them with their targets:
//
//	go test -C test/bench -bench . -benchtime 3x ./cliffs
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

var specs = []*model.Definition{
	model.Define("batch", "advice on fairness, and liveness with a constraint", batch),
	model.Define("clients", "one temporal property for each client", clients),
	model.Define("counter", "a long counterexample", counter),
	model.Define("deep", "thousands of narrow levels", deep),
	model.Define("dials", "one large strongly connected component", dials),
	model.Define("jobs", "small states, and a violation in the last level", jobs),
	model.Define("mail", "fairness for each message in a bag", mail),
	model.Define("miner", "a quick search whose counterexample is slow to explain", miner),
	model.Define("voters", "a symmetric set of eight members", voters),
	model.Define("wide", "large states in which few bits vary", wide),
}

func main() { os.Exit(cli.Main(specs)) }
