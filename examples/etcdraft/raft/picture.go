package raft

import (
	"mc/model/story"
)

// picture shows the role, configuration and log of each server. Entries that it does not know to be
// committed are drawn as open boxes.
func (r *rules) picture(p *story.Picture, s *State) {
	for id := range ID(r.servers + r.spares) {
		n := &s.Server[id]
		log := Log(s.Log[id][:])
		p.Row(id.String())
		switch {
		case n.Role != Leader:
			p.Box(story.Solid, "%v in term %d", n.Role, n.Term)
		case s.Leader[n.Term] != id:
			p.Box(story.Bad, "second leader of term %d", n.Term)
		default:
			p.Box(story.Good, "leader of term %d", n.Term)
		}
		p.Box(story.Solid, "voters %v", n.Voters)
		p.Row(id.String() + "'s log")
		for i := Index(1); i <= log.last(); i++ {
			look := story.Solid
			if i > n.Commit {
				look = story.Open
			}
			p.At(look, int(i), "term %d", log.term(i))
		}
		if log.last() == 0 {
			p.Box(story.Open, "empty")
		}
	}
	p.Row("messages")
	for m := range s.Network.All() {
		p.Box(story.Solid, "%v", m)
	}
}
