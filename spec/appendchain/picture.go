package appendchain

import "mc/model/story"

// picture draws each log with the terms of its entries, and the requests that F has not answered.
func (r *rules) picture(p *story.Picture, s *State) {
	for peer, server := range s.Servers {
		p.Row(Peer(peer).String() + "'s log")
		for i := Index(1); i <= server.Log.last(); i++ {
			p.At(styleOf(s, server, i), int(i), "t%d", server.Log[i])
		}
		p.Box(story.Solid, "%v in term %d", server.Role, server.Term)
		if server.CommitIndex > 0 {
			p.Box(story.Solid, "commitIndex %d", server.CommitIndex)
		}
	}

	p.Row("F's requests")
	for q := range s.Checked.All() {
		p.Box(story.Open, "%v: checked", q)
	}
	for q := range s.Written.All() {
		p.Box(story.Solid, "%v: not flushed", q)
	}
	for q := range s.Queued.All() {
		r.drawRequest(p, q, "in the chain")
	}
	for q := range s.Finished.All() {
		r.drawRequest(p, q, "reply due")
	}
	if s.unanswered() == 0 {
		p.Box(story.Open, "none")
	}
	if s.ChainFailed {
		p.Box(story.Bad, "append chain failed")
	}
}

// styleOf returns the style of a server's entry. A committed entry is wrong if it has no copy, or a
// leader lacks it.
func styleOf(s *State, server Server, i Index) story.Style {
	if i > server.CommitIndex {
		return story.Solid
	}
	copies := 0
	for _, other := range s.Servers {
		if other.Log[i] == server.Log[i] {
			copies++
		} else if other.Role == Leader && other.Term >= server.Term {
			return story.Bad
		}
	}
	if copies < 2 {
		return story.Bad
	}
	return story.Good
}

func (r *rules) drawRequest(p *story.Picture, q Request, stage string) {
	if q.Duplicate && !r.chainDuplicates {
		p.Box(story.Bad, "%v: dropped", q)
	} else {
		p.Box(story.Open, "%v: %s", q, stage)
	}
}
