package nodehealth

import (
	"slices"
	"strings"
	"testing"

	"mc/model"
	"mc/spec/internal/spectest"
)

// TestFacts checks what sentences say about datanodes and the threads of the server.
func TestFacts(t *testing.T) {
	type sentence = *spectest.Sentence[State]
	node := func(name string) Node { return Node(name[2] - '1') }
	from := func(x sentence, i int) *DN { return &x.From.DN[node(x.Part(i))] }
	to := func(x sentence, i int) *DN { return &x.To.DN[node(x.Part(i))] }
	self := func(x sentence) int { // index of the datanode that the step belongs to
		i := strings.Index(x.Step, "datanode=dn")
		return int(x.Step[i+len("datanode=dn")] - '1')
	}
	spectest.CheckSentences(t, Entry, spectest.Facts[State]{
		`^DEAD_NODE fires when a datanode becomes DEAD. But (dn\d) is DEAD already`: func(x sentence) bool {
			d := to(x, 1)
			return d.Health == Dead && !d.Up && !d.Replicas.Empty() && !x.To.queued(node(x.Part(1)))
		},
		`^only a container report of (dn\d) adds its replicas of \{(.*)\} again`: func(x sentence) bool {
			d := to(x, 1)
			for _, name := range strings.Fields(strings.ReplaceAll(x.Part(2), ",", "")) {
				if d.Replicas.Has(Container(name[1] - '1')) {
					return false
				}
			}
			return d.Up && d.ReportQueue.Empty() && x.Setting("report-on-heartbeat") == "none"
		},
		`would add (dn\d), but Recon does not have this handler`: func(x sentence) bool {
			return to(x, 1).OutsideTopology && x.Setting("variant") == "recon"
		},

		`no DEAD_NODE fires`: func(x sentence) bool {
			return x.From.DeadNodeEvents.Len() == x.To.DeadNodeEvents.Len()
		},
		`fires DEAD_NODE`: func(x sentence) bool { return x.To.DeadNodeEvents.Len() > x.From.DeadNodeEvents.Len() },
		`marks (dn\d) DEAD, although`: func(x sentence) bool {
			return to(x, 1).Up && to(x, 1).Ghost.Registered && from(x, 1).Health != Dead
		},
		`still counts (dn\d) as (\w+)`: func(x sentence) bool { return to(x, 1).Health.String() == x.Part(2) },
		`report of (dn\d): adds (.*)`: func(x sentence) bool {
			return listContainers(to(x, 1).Replicas.Minus(from(x, 1).Replicas)) == x.Part(2)
		},
		`report of (dn\d): no change`: func(x sentence) bool {
			d := from(x, 1)
			dropped := x.Setting("ignore-dead-reports") == "on" && d.Health == Dead && d.ReportQueue.First().Kind == Registration
			return !dropped && d.Replicas == to(x, 1).Replicas
		},
		`drops the report of (dn\d), because it is DEAD`: func(x sentence) bool { return from(x, 1).Health == Dead },
		`registers (dn\d), which is gone`: func(x sentence) bool {
			return !from(x, 1).Up && to(x, 1).HeartbeatAge == 0
		},
		`lastHeartbeatTime stays old`: func(x sentence) bool {
			age := x.To.DN[self(x)].HeartbeatAge
			return x.From.DN[self(x)].HeartbeatAge == age && age > 0
		},
		`HEALTHY, no rack`: func(x sentence) bool {
			return x.To.DN[self(x)].Health == Healthy && !x.To.DN[self(x)].hasRack()
		},
		`before its first heartbeat counts`: func(x sentence) bool {
			return x.From.DN[self(x)].HeartbeatAge >= 2 && x.From.DN[self(x)].Up
		},
		`stops again|loses its network again`: func(x sentence) bool { return x.From.DN[self(x)].Stops > 0 },

		`since (dn\d) is no longer DEAD`: func(x sentence) bool {
			return from(x, 1).Health != Dead && x.To.Handler.PC == Idle
		},
		`finds no containers of (dn\d)`: func(x sentence) bool { return from(x, 1).NodeContainers.Empty() },
		`checks again, and keeps the replicas of (dn\d)`: func(x sentence) bool {
			return from(x, 1).Health != Dead || from(x, 1).HeartbeatAge < 2
		},
		`removes the replica of (c\d) on (dn\d)`: func(x sentence) bool {
			container := Container(x.Part(1)[1] - '1')
			return from(x, 2).Replicas.Has(container) && !to(x, 2).Replicas.Has(container)
		},
		`(dn\d), which is alive`: func(x sentence) bool { return from(x, 1).Up },
		`(dn\d) is not DEAD, so`: func(x sentence) bool {
			return from(x, 1).Health != Dead && x.To.Handler.PC == Idle
		},
		`has sent no heartbeat for`: func(x sentence) bool { // unless Recon has answered one without updating the time
			i := slices.IndexFunc(x.From.DN[:], func(d DN) bool { return !d.Up || d.HeartbeatAge > 0 })
			d := x.From.DN[i]
			return x.Setting("variant") == "scm" || d.ReconHeartbeatAge >= min(d.HeartbeatAge, 2) ||
				x.Setting("gap") <= x.Setting("heartbeat-interval")
		},
		`^removes (dn\d) from the network topology`: func(x sentence) bool {
			return !from(x, 1).OutsideTopology && to(x, 1).OutsideTopology
		},
	}, model.Selection{Scenario: "ozone-2.1.0", Set: set{"changed-address": "always", "queue-delay": 2}})
}
