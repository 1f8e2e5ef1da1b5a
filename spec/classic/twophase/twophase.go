// Package twophase is two-phase commit from Gray and Lamport, "Consensus on Transaction
// Commit" (2006). A transaction manager and its resource managers agree on whether to
// commit. Messages are never lost, so the spec keeps them in a set that only grows.
//
// The actions have the names of the paper: TM is the transaction manager, and RM a resource
// manager.
//
// The number of distinct states is published for 3, 5, 6, 7 and 8 resource managers: 288,
// 8,832, 50,816, 296,448 and 1,745,408.
package twophase

import (
	"slices"

	"mc/model"
)

// RM is a resource manager.
type RM uint8

// Phase is the phase of a resource manager.
type Phase uint8

// The phases of a resource manager.
const (
	Working Phase = iota
	Prepared
	Committed
	Aborted
)

func (p Phase) String() string {
	return [...]string{"working", "prepared", "committed", "aborted"}[p]
}

const maxRMs = 8

// State holds the phases of all managers and the messages sent.
type State struct {
	Phase     [maxRMs]Phase        `index:"rm"`
	Heard     model.Set[RM, uint8] // those whose "prepared" the manager has received
	Decision  Phase                // of the transaction manager: working, committed or aborted
	Prepared  model.Set[RM, uint8] // those that have sent "prepared"
	MsgCommit bool                 // "commit" was sent to all
	MsgAbort  bool                 // "abort" was sent to all
}

// Definition is the spec.
var Definition = model.Define("two-phase", "two-phase commit of Gray and Lamport", build)

// build returns the spec. At the start all managers are working, and nothing is sent.
func build(c *model.Config) *model.Spec[State] {
	n := c.Int("rms", 3, 1, maxRMs, "resource managers")
	rms := model.Below[RM]("rm", n)
	all := model.SetOf[RM, uint8](rms.Values...)
	deciding := func(s *State) bool { return s.Decision == Working }
	working := func(s *State, r RM) bool { return s.Phase[r] == Working }
	anyIn := func(s *State, p Phase) bool { return slices.Contains(s.Phase[:n], p) }
	ended := func(s *State) bool { return !anyIn(s, Working) && !anyIn(s, Prepared) }

	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("TMRcvPrepared", rms,
				func(s *State, r RM) bool { return deciding(s) && s.Prepared.Has(r) },
				func(s *State, r RM) { s.Heard.Add(r) }).By("TM"),
			model.Act("TMCommit",
				func(s *State) bool { return deciding(s) && s.Heard == all },
				func(s *State) {
					s.Decision = Committed
					s.MsgCommit = true
				}).By("TM"),
			model.Act("TMAbort", deciding,
				func(s *State) {
					s.Decision = Aborted
					s.MsgAbort = true
				}).By("TM"),
			model.Act1("RMPrepare", rms, working,
				func(s *State, r RM) {
					s.Phase[r] = Prepared
					s.Prepared.Add(r)
				}).By(rms),
			model.Act1("RMChooseToAbort", rms, working,
				func(s *State, r RM) { s.Phase[r] = Aborted }).By(rms),
			model.Act1("RMRcvCommitMsg", rms,
				func(s *State, _ RM) bool { return s.MsgCommit },
				func(s *State, r RM) { s.Phase[r] = Committed }).By(rms).FairEach(model.Weak),
			model.Act1("RMRcvAbortMsg", rms,
				func(s *State, _ RM) bool { return s.MsgAbort },
				func(s *State, r RM) { s.Phase[r] = Aborted }).By(rms).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Always("TCConsistent", func(s *State) bool {
				return !(anyIn(s, Committed) && anyIn(s, Aborted))
			}).Doc("no resource manager commits while another aborts"),
			model.DeadlockFree[State]("NoDeadlock").
				Doc("the system stops only when all resource managers know the decision"),
			model.Reachable("AllCommit", func(s *State) bool {
				return ended(s) && !anyIn(s, Aborted)
			}).Doc("the transaction can commit"),
		},
		Optional: []model.Property[State]{
			model.LeadsTo("DecisionReachesAll",
				func(s *State) bool { return s.Decision != Working }, ended).
				Doc("after the manager's decision every resource manager commits or aborts"),
		},
		Symmetry: []model.Symmetry[State]{
			model.Interchangeable("rm", n, func(s *State, r *model.Renaming[RM]) {
				model.Permute(r, s.Phase[:])
				s.Heard = s.Heard.Renamed(r)
				s.Prepared = s.Prepared.Renamed(r)
			}),
		},
		Terminal: ended,
	}
}
