package bcsidmap

import (
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/model"
	"mc/spec/internal/spectest"
)

// TestFacts checks what sentences say about containers, the log and the map.
func TestFacts(t *testing.T) {
	type sentence = *spectest.Sentence[State]
	id := func(x sentence, i int) Container { return Container(x.Part(i)[1] - '1') }
	spectest.CheckSentences(t, Entry, spectest.Facts[State]{
		`(c\d) is added to container2BCSIDMap only when .* creates it, but it exists already`: func(x sentence) bool {
			return x.To.exists(id(x, 1)) && x.Setting("readd-putblock-apply") == "off"
		},
		`[Aa]fter a restart, index (\d+) fails`: func(x sentence) bool {
			never := x.Setting("crashes") == "0" && x.Setting("stops") == "0" // then the spec has no restarts to look at
			return never || failsAfterRestart(x.Machine, x.To) == x.Number(1)
		},
		`applies another entry for the container, but the log ends at index (\d+)`: func(x sentence) bool {
			return !x.To.CloseAsked && !x.To.Healthy && int(x.To.Applied) == x.To.Log.Len() && x.To.Log.Len() == x.Number(1)
		},

		`; (c\d) exists already`: func(x sentence) bool { return x.From.exists(id(x, 1)) },
		`: creates (c\d)`:        func(x sentence) bool { return !x.From.exists(id(x, 1)) && x.To.exists(id(x, 1)) },
		`container2BCSIDMap lacks (c\d)`: func(x sentence) bool {
			return !x.From.BCSIDMap.Has(id(x, 1)) || x.Step == ""
		},
		`because (c\d) is not on disk`: func(x sentence) bool {
			return !x.From.exists(id(x, 1)) && !x.To.exists(id(x, 1))
		},
		`(?:since|because) (c\d) is ([A-Z_]+)`: func(x sentence) bool {
			return x.From.ContainerState[id(x, 1)].String() == x.Part(2)
		},
		`(?:since|because) (c\d) is lost`: func(x sentence) bool { return x.From.MissingContainers.Has(id(x, 1)) },
		`asks? (SCM )?to close`:           func(x sentence) bool { return x.To.CloseAsked || x.Step == "" },
		`adds (c\d) to container2BCSIDMap with BCSID (\d+)`: func(x sentence) bool {
			return !x.From.BCSIDMap.Has(id(x, 1)) && int(x.To.BCSIDMap.Get(id(x, 1))) == x.Number(2)
		},
		`finds (c\d) on disk, but not in`: func(x sentence) bool { return x.To.mapLacks(id(x, 1)) },
		`sets (c\d) in container2BCSIDMap to (\d+)`: func(x sentence) bool {
			return x.From.BCSIDMap.Has(id(x, 1)) && int(x.To.BCSIDMap.Get(id(x, 1))) == x.Number(2)
		},
		`the BCSID of (c\d) (?:is now|falls to) (\d+)`: func(x sentence) bool {
			return x.From.BCSID != x.To.BCSID && int(x.To.BCSID[id(x, 1)]) == x.Number(2)
		},
		`which lacks (c\d)`: func(x sentence) bool {
			return x.From.exists(id(x, 1)) && !x.To.SnapshotMap.Has(id(x, 1))
		},
		`no snapshot, empty`: func(x sentence) bool { return x.From.SnapshotIndex == 0 && x.To.BCSIDMap == BCSIDs{} },
		`notices that it has lost (c\d)`: func(x sentence) bool {
			return !x.From.exists(id(x, 1)) && x.To.MissingContainers.Has(id(x, 1))
		},
		`quasi-closes`: func(x sentence) bool { return x.From.ContainerState != x.To.ContainerState },
		`^persists`:    func(x sentence) bool { return x.To.Ghost.Touched != Containers{} },
		`the block is on disk already`: func(x sentence) bool {
			e := x.From.Log.At(int(x.From.Applied))
			return x.From.Block[e.Of] != NoRecord || e.Try < x.From.Attempt[e.Of]
		},
		`changes nothing`: func(x sentence) bool {
			return x.From.BCSIDMap == x.To.BCSIDMap && x.From.ContainerState == x.To.ContainerState && x.From.Block == x.To.Block
		},
	}, model.Selection{Scenario: ordinary, Set: lost})
}

// failsAfterRestart returns the log entry that makes the state machine unhealthy after a restart, or 0.
// It takes only the steps of the datanode.
func failsAfterRestart(m *machine.Machine, s *State) int {
	t := *s
	t.Up, t.Applied, t.LastApplied, t.Healthy, t.ApplyPC, t.ApplyBCSID = false, 0, 0, true, Ready, 0
	t.UnhealthyContainers, t.BCSIDMap, t.MissingContainers = Containers{}, BCSIDs{}, Containers{}
	state, evaluator := m.Encode(&t), m.NewEvaluator(nil)
	take := func(action string) bool {
		steps, _ := evaluator.Steps(state)
		i := slices.IndexFunc(steps.Labels, func(l machine.Label) bool { return strings.HasPrefix(m.Instance(nil, l).Action, action) })
		if i >= 0 {
			state = slices.Clone(steps.State(i))
		}
		return i >= 0
	}
	take("Restart")
	for take("Apply") {
		if now := m.Decode(state).(*State); !now.Healthy {
			return int(now.Applied)
		}
	}
	return 0
}
