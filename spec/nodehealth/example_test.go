package nodehealth_test

import (
	"context"
	"fmt"
	"log"

	"mc/checker"
	"mc/model"
	"mc/model/story"
	"mc/traces"
)

// HDDS-17067 in short. SCM, which manages an Ozone cluster, records which datanode has which
// replicas of the data. A periodic check marks a datanode STALE after one interval without
// heartbeats, and DEAD after a longer one. Only the change to DEAD makes DeadNodeHandler remove its
// records. A datanode that restarts registers, which adds them again.
//
// But registering does not count as a heartbeat, and the handler does not look at the datanode
// again. So the records of a stopped datanode can stay forever, and a running datanode can lose its
// records. The full spec also has the report's remaining race: a STALE datanode registers, and is
// marked DEAD just before its first heartbeat.

type Health uint8

const (
	Healthy Health = iota
	Stale
	Dead
)

func (h Health) String() string { return [...]string{"HEALTHY", "STALE", "DEAD"}[h] }

type State struct {
	Up            bool   // the datanode dn1 is running
	HeartbeatAge  Health // what a check would now conclude from lastHeartbeatTime
	Health        Health // the result of the last check
	DeadNodeEvent bool   // DeadNodeHandler has yet to remove the records
	Replicas      bool   // SCM has records of dn1's replicas
}

func (s *State) checkDue() bool { return s.Health != s.HeartbeatAge }

// canTick reports whether the next interval can pass without a heartbeat. That takes minutes, so a
// due check runs first.
func (s *State) canTick() bool { return !s.Up && s.HeartbeatAge < Dead && !s.checkDue() }

func (s *State) sendHeartbeat() {
	s.HeartbeatAge = Healthy
	story.Say(s, "dn1", "sends a heartbeat")
}

func (s *State) tick() {
	s.HeartbeatAge++
	story.Say(s, "dn1", "has sent no heartbeat for the %v interval", s.HeartbeatAge)
}

func (s *State) checkNode() {
	s.Health = s.HeartbeatAge
	story.Say(s, "NodeStateManager", "marks dn1 %v", s.Health)
	if s.Health == Dead {
		s.DeadNodeEvent = true
		story.Say(s, "NodeStateManager", "fires DEAD_NODE")
	}
}

func (s *State) stop() {
	s.Up = false
	story.Say(s, "dn1", "stops")
}

func build(c *model.Config) *model.Spec[State] {
	refresh := c.Fix("refresh-on-register", "registering updates lastHeartbeatTime")
	recheck := c.Fix("recheck-before-remove",
		"under a lock, the handler removes records only if the datanode is still DEAD")
	register := func(s *State) {
		s.Up, s.Replicas = true, true
		story.Say(s, "dn1", "restarts, registers and reports its replicas")
		if refresh { // FIX
			s.HeartbeatAge = Healthy
		} else { // BUG
			story.Say(s, "SCM", "keeps the old lastHeartbeatTime")
		}
	}
	removeContainerReplicas := func(s *State) {
		s.DeadNodeEvent = false
		if recheck && s.Health != Dead { // FIX. The BUG is to go on although the datanode is back.
			return
		}
		s.Replicas = false
		story.Say(s, "DeadNodeHandler", "removes the records of dn1")
	}
	up := func(s *State) bool { return s.Up }
	return &model.Spec[State]{
		Init: []State{{Up: true, Replicas: true}},
		// An action has a name, a condition and an effect.
		Actions: []model.Action[State]{
			model.Act("Stop", up, (*State).stop),
			model.Act("Tick", (*State).canTick, (*State).tick),
			model.Act("HealthCheck", (*State).checkDue, (*State).checkNode),
			model.Act("RemoveReplica", func(s *State) bool { return s.DeadNodeEvent }, removeContainerReplicas),
			model.Act("Register", func(s *State) bool { return !s.Up }, register),
			model.Act("Heartbeat", up, (*State).sendHeartbeat),
		},
		Properties: []model.Property[State]{
			// If a stopped, DEAD datanode has records, some work must be left that will remove
			// them.
			model.Always("NoStrandedReplicaOnDeadNode", func(s *State) bool {
				stranded := !s.Up && s.Health == Dead && s.Replicas && !s.DeadNodeEvent && !s.checkDue()
				return !stranded
			}),
			// No step from s to t may erase the records of a datanode that a check has found alive
			// again. Until that check, a datanode that is back still counts as DEAD, and can lose
			// its records even with the patch (HDDS-17067.4).
			model.EveryStep("NoEraseOutsideCheckWindow", func(s, t *State) bool {
				erases := s.Up && s.Replicas && !t.Replicas
				return !erases || s.Health == Dead
			}),
		},
		IgnoreDeadlocks: true, // it is no error if nothing is left to do
	}
}

// This short spec explains HDDS-17067 and its fix. It proves nothing about the real system: the
// evidence is the full spec of this package, whose counterexample is reproduced on real servers.
func Example() {
	for _, fix := range []string{"off", "on"} {
		m, err := model.Define("node-health", "HDDS-17067 in short", build).Machine(model.Selection{Fix: []string{fix}})
		if err != nil {
			log.Fatal(err)
		}
		search, err := checker.Check(context.Background(), m, checker.Options{})
		if err != nil {
			log.Fatal(err)
		}
		for _, r := range search.Results {
			fmt.Printf("fix %s: %s: %s\n", fix, r.Property, r.Verdict)
			if r.Trace != nil {
				fmt.Print(traces.Steps(r.Trace, nil, traces.TextOptions{}))
			}
		}
	}
	// Output:
	// fix off: NoStrandedReplicaOnDeadNode: violated
	//      1  dn1               stops
	//      2  dn1               has sent no heartbeat for the STALE interval
	//      3  NodeStateManager  marks dn1 STALE
	//      4  dn1               has sent no heartbeat for the DEAD interval
	//      5  NodeStateManager  marks dn1 DEAD; fires DEAD_NODE
	//      6  DeadNodeHandler   removes the records of dn1
	//      7  dn1               restarts, registers and reports its replicas; SCM
	//                             keeps the old lastHeartbeatTime
	//      8  dn1               stops
	// fix off: NoEraseOutsideCheckWindow: violated
	//      1  dn1               stops
	//      2  dn1               has sent no heartbeat for the STALE interval
	//      3  NodeStateManager  marks dn1 STALE
	//      4  dn1               has sent no heartbeat for the DEAD interval
	//      5  NodeStateManager  marks dn1 DEAD; fires DEAD_NODE
	//      6  dn1               restarts, registers and reports its replicas; SCM
	//                             keeps the old lastHeartbeatTime
	//      7  dn1               sends a heartbeat
	//      8  NodeStateManager  marks dn1 HEALTHY
	//      9  DeadNodeHandler   removes the records of dn1
	// fix on: NoStrandedReplicaOnDeadNode: holds
	// fix on: NoEraseOutsideCheckWindow: holds
}
