package raft

import (
	"mc/model"
	"mc/model/story"
)

// properties returns the five safety properties of the Raft paper, and two witnesses.
func (r *rules) properties(servers model.Param[ID]) []model.Property[State] {
	log := func(s *State, id int) Log { return s.Log[id][:] }
	// pairs returns a predicate that holds if f does for all pairs of different servers.
	pairs := func(f func(s *State, a, b int) bool) func(*State) bool {
		return func(s *State) bool {
			for a := range r.servers + r.spares {
				for b := range r.servers + r.spares {
					if a != b && !f(s, a, b) {
						return false
					}
				}
			}
			return true
		}
	}
	return []model.Property[State]{
		model.Always("ElectionSafety", func(s *State) bool {
			return servers.Every(func(id ID) bool {
				return s.Server[id].Role != Leader || s.Leader[s.Server[id].Term] == id
			})
		}).Doc("a term has at most one leader", story.Violated("a term has two leaders")),
		model.EveryStep("LeaderAppendOnly", func(s, t *State) bool {
			for id := range r.servers + r.spares {
				before, after := &s.Server[id], &t.Server[id]
				keepsLeading := before.Role == Leader && after.Role == Leader &&
					before.Term == after.Term
				if keepsLeading && log(s, id).agreed(log(t, id)) < log(s, id).last() {
					return false
				}
			}
			return true
		}).Doc("a leader never overwrites or deletes entries of its log"),
		model.Always("LogMatching", pairs(logsMatch)).
			Doc("logs with an entry of the same index and term are equal up to there"),
		model.Always("LeaderCompleteness", pairs(func(s *State, a, leader int) bool {
			// What a has committed was committed in its term or before, so a leader of that term or
			// a later one must have it.
			return s.Server[leader].Role != Leader || s.Server[leader].Term < s.Server[a].Term ||
				log(s, leader).agreed(log(s, a)) >= s.Server[a].Commit
		})).Doc("a committed entry is in the logs of all leaders of later terms"),
		model.Always("StateMachineSafety", pairs(func(s *State, a, b int) bool {
			return log(s, a).agreed(log(s, b)) >= min(s.Server[a].Commit, s.Server[b].Commit)
		})).Doc("no two servers apply different entries at the same index"),
		model.Reachable("Reelected", func(s *State) bool {
			return servers.Any(s.committedAfterOtherLeader)
		}).Doc("after a change of leaders, entries of both can be committed"),
		model.Reachable("AllCommitted", func(s *State) bool {
			// The spare servers, which come last, need not join.
			return servers.Every(func(id ID) bool {
				return int(id) >= r.servers || s.Server[id].Commit > 0
			})
		}).Doc("an entry can be committed on all servers"),
	}
}

// committedAfterOtherLeader reports whether a server is a leader that has committed an entry of its
// own term, in a log whose first entry is from another server.
func (s *State) committedAfterOtherLeader(id ID) bool {
	n := &s.Server[id]
	log := Log(s.Log[id][:])
	if n.Role != Leader || n.Commit == 0 {
		return false
	}
	authorOfFirst := s.Leader[log.term(1)]
	return log.term(n.Commit) == n.Term && authorOfFirst != id
}

func (r *rules) optionalProperties() []model.Property[State] {
	return []model.Property[State]{
		model.Reachable("SnapshotNeeded", func(s *State) bool {
			for p := range s.Network.All() {
				// The receiver ignores a snapshot whose last entry it has already.
				lacksLastEntry := Log(s.Log[p.To][:]).term(p.Index) != p.LogTerm
				if p.Type == MsgSnap && p.Index > s.Server[p.To].Commit && lacksLastEntry {
					return true
				}
			}
			return false
		}).Doc("a leader can send a snapshot with entries that the follower lacks"),
	}
}

// logsMatch reports whether the logs of the servers a and b are equal up to each index where their
// terms match.
func logsMatch(s *State, a, b int) bool {
	l, m := Log(s.Log[a][:]), Log(s.Log[b][:])
	agreed := l.agreed(m)
	for t := 1; t < len(l); t++ {
		// Both logs have the term t at the indices in (after, upTo]. None of these may lie beyond
		// agreed.
		after, upTo := max(l[t-1], m[t-1]), min(l[t], m[t])
		if after < upTo && agreed < upTo {
			return false
		}
	}
	return true
}
