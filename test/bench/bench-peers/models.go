package main

import "fmt"

// benchModel is a spec of a certain size that also exists for other checkers.
type benchModel struct {
	spec    string
	size    int
	setting string // the setting of the spec that determines the size
	file    string // file name of the other models, without extension
	// For SPIN's depth-first search: log₂ of the slots of its table, and the steps that its stack
	// has room for.
	tableBits, depth int
}

func (m benchModel) String() string { return fmt.Sprint(m.spec, " ", m.size) }

// models are measured by default. quickModels take only seconds.
var (
	models = []benchModel{
		{"two-phase", 8, "rms", "twophase", 22, 100},
		{"paxos-commit", 2, "rms", "paxoscommit", 21, 100},
		{"peterson", 5, "procs", "peterson", 19, 200_000},
		{"peterson", 6, "procs", "peterson", 24, 5_000_000},
	}
	quickModels = []benchModel{
		{"two-phase", 4, "rms", "twophase", 12, 100},
		{"paxos-commit", 1, "rms", "paxoscommit", 12, 100},
		{"peterson", 4, "procs", "peterson", 16, 200_000},
	}
)
