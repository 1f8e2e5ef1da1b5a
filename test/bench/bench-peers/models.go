package main

import "fmt"

// benchModel is a spec of a certain size that also exists for other checkers.
type benchModel struct {
	spec    string
	size    int
	setting string // the setting of the spec that determines the size
	file    string // file name of the other models, without extension
}

func (m benchModel) String() string { return fmt.Sprint(m.spec, " ", m.size) }

func twoPhase(rms int) benchModel {
	return benchModel{spec: "two-phase", size: rms, setting: "rms", file: "twophase"}
}
func paxosCommit(rms int) benchModel {
	return benchModel{spec: "paxos-commit", size: rms, setting: "rms", file: "paxoscommit"}
}
func peterson(procs int) benchModel {
	return benchModel{spec: "peterson", size: procs, setting: "procs", file: "peterson"}
}

// models are measured by default. quickModels take only seconds.
var (
	models      = []benchModel{twoPhase(8), paxosCommit(2), peterson(5), peterson(6)}
	quickModels = []benchModel{twoPhase(4), paxosCommit(1), peterson(4)}
)
