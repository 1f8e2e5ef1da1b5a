package main

import "fmt"

// benchModel is a spec of a certain size that also exists for other checkers.
type benchModel struct {
	spec    string
	size    int
	setting string // the setting of the spec that determines the size
	twin    string // file name of the other models, without extension
	goat    bool   // run goat, which is too slow for large models
}

func (m benchModel) String() string { return fmt.Sprint(m.spec, " ", m.size) }

func twoPhase(rms int, goat bool) benchModel {
	return benchModel{"two-phase", rms, "rms", "twophase", goat}
}
func paxosCommit(rms int) benchModel {
	return benchModel{"paxos-commit", rms, "rms", "paxoscommit", false}
}
func peterson(procs int) benchModel {
	return benchModel{"peterson", procs, "procs", "peterson", false}
}

// models are measured by default. quickModels take only seconds. Two-phase commit with
// 6 resource managers is the largest model that goat finishes in two minutes.
var (
	models      = []benchModel{twoPhase(8, false), paxosCommit(2), peterson(5), peterson(6), twoPhase(6, true)}
	quickModels = []benchModel{twoPhase(4, true), paxosCommit(1), peterson(4)}
)
