package bcsidmap

import (
	"slices"
	"strings"
	"testing"

	"mc/model/machine"
	"mc/spec/internal/sentences"
)

// TestFacts checks what sentences say about containers, the log and the map.
func TestFacts(t *testing.T) {
	type c = *sentences.Case[State]
	id := func(x c, i int) Container { return Container(x.Part(i)[1] - '1') }
	sentences.Check(t, Entry, sentences.Facts[State]{
		`(c\d) is added to the map only when a (?:stream|WriteChunk) creates it, but it exists already`: func(x c) bool {
			return x.To.exists(id(x, 1)) && x.Setting("readd-putblock-apply") == "off"
		},
		`[Aa]fter a restart, log entry (\d+) fails`: func(x c) bool {
			never := x.Setting("crashes") == "0" && x.Setting("stops") == "0" // then the spec has no restarts to look at
			return never || failsAfterRestart(x.Machine, x.To) == x.Number(1)
		},
		`applies another entry for the container, but the log ends at entry (\d+)`: func(x c) bool {
			return !x.To.CloseAsked && !x.To.Healthy && int(x.To.Applied) == x.To.Log.Len() && x.To.Log.Len() == x.Number(1)
		},

		`container (c\d) exists already`:                func(x c) bool { return x.From.exists(id(x, 1)) },
		`the datanode creates (c\d)`:                    func(x c) bool { return !x.From.exists(id(x, 1)) && x.To.exists(id(x, 1)) },
		`because the map lacks (c\d)`:                   func(x c) bool { return !x.From.Map.Has(id(x, 1)) || x.Step == "" },
		`the datanode is unhealthy`:                     func(x c) bool { return x.From.Healthy && !x.To.Healthy },
		`because (c\d) is not on disk`:                  func(x c) bool { return !x.From.exists(id(x, 1)) && !x.To.exists(id(x, 1)) },
		`(?:since|because) (c\d) is ([A-Z_]+)`:          func(x c) bool { return x.From.CState[id(x, 1)].String() == x.Part(2) },
		`(?:since|because) (c\d) is lost`:               func(x c) bool { return x.From.Missing.Has(id(x, 1)) },
		`asks? (SCM )?to close`:                         func(x c) bool { return x.To.CloseAsked || x.Step == "" },
		`adds (c\d) to the map again, with BCSID (\d+)`: func(x c) bool { return !x.From.Map.Has(id(x, 1)) && int(x.To.Map.Get(id(x, 1))) == x.Number(2) },
		`(c\d) is on disk, but not in the map`:          func(x c) bool { return x.To.exists(id(x, 1)) && !x.To.Map.Has(id(x, 1)) },
		`sets the BCSID of (c\d) in the map to (\d+)`:   func(x c) bool { return x.From.Map.Has(id(x, 1)) && int(x.To.Map.Get(id(x, 1))) == x.Number(2) },
		`which lacks (c\d)`:                             func(x c) bool { return x.From.exists(id(x, 1)) && !x.To.SnapMap.Has(id(x, 1)) },
		`without a snapshot; its map`:                   func(x c) bool { return x.From.SnapIdx == 0 && x.To.Map == BCSIDs{} },
		`notices that it has lost (c\d)`:                func(x c) bool { return !x.From.exists(id(x, 1)) && x.To.Missing.Has(id(x, 1)) },
		`quasi-closes`:                                  func(x c) bool { return x.From.CState != x.To.CState },
		`writes its block to disk`:                      func(x c) bool { return x.To.Ghost.Touched != Containers{} },
		`whose block is on disk already`: func(x c) bool {
			e := x.From.Log.At(int(x.From.Applied))
			return x.From.Blk[e.Of] != NoRecord || e.Try < x.From.Attempt[e.Of]
		},
		`changes nothing`: func(x c) bool {
			return x.From.Map == x.To.Map && x.From.CState == x.To.CState && x.From.Blk == x.To.Blk
		},
	})
}

// failsAfterRestart returns the log entry that makes the state machine unhealthy after a restart, or 0.
// It takes only the steps of the datanode.
func failsAfterRestart(m *machine.Machine, s *State) int {
	t := *s
	t.Up, t.Applied, t.SMApplied, t.Healthy, t.Apc, t.Aval = false, 0, 0, true, Ready, 0
	t.Bad, t.Map, t.Missing = Containers{}, BCSIDs{}, Containers{}
	state, j := m.Encode(&t), m.NewJudge(nil)
	take := func(action string) bool {
		steps, _ := j.Steps(state)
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
