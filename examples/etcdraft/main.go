// Command etcdraft is mc with one spec: [raft], a model of go.etcd.io/raft, the Raft library of
// etcd.
//
//	go run . check
//
// These commands check the model. TestDrive compares it with the library, by taking some of its
// steps on real servers.
package main

import (
	"os"

	"mc/cli"
	"mc/examples/etcdraft/raft"
	"mc/model"
)

func main() { os.Exit(cli.Main([]*model.Definition{raft.Definition})) }
