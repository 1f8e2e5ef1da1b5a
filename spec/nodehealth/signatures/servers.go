package signatures

import (
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"mc/internal/logs"
)

// Each SCM and each Recon has its own view of a datanode, so their logs must not be mixed. The lines do not name their
// server. This file tells servers apart by the sources of the lines, and finds the audit logs of each SCM.

// A server is an SCM or a Recon.
type server struct {
	title string // "SCM", or "SCM (scm1.log)" if there are several
	recon bool
	in    *logs.Logs // with the events of this server only
	all   *logs.Logs
}

// A source has the events of one process: those of its log, or those of its audit log.
type source struct {
	name   string
	events []*logs.Event
}

// serversOf returns the servers that have written the logs, and the audit logs that it cannot assign to one.
func serversOf(in *logs.Logs) (servers []*server, strayAudits []*source) {
	mains, audits := sourcesOf(in, false), sourcesOf(in, true)
	scms := slices.DeleteFunc(slices.Clone(mains), (*source).isRecon)
	// Recon embeds the class that writes SCM's audit log, so it may have one too. Its own log suffices for it.
	audits = slices.DeleteFunc(audits, func(audit *source) bool {
		inReconLog := slices.ContainsFunc(mains, func(main *source) bool { return main.name == audit.name && main.isRecon() })
		return inReconLog || strings.Contains(filepath.Base(audit.name), "recon")
	})
	owners := map[string]*source{} // by the name of the audit log
	for _, audit := range audits {
		if owners[audit.name] = owner(audit, audits, scms); owners[audit.name] == nil {
			strayAudits = append(strayAudits, audit)
		}
	}
	for _, main := range mains {
		s := &server{title: "SCM", all: in}
		s.in = only(in, func(e *logs.Event) bool {
			if isAudit(e) {
				return owners[e.Source] == main
			}
			return e.Source == main.name
		})
		alike := len(scms)
		if main.isRecon() {
			s.title, s.recon, alike = "Recon", true, len(mains)-len(scms)
		}
		if alike > 1 {
			s.title += " (" + filepath.Clean(main.name) + ")"
		}
		servers = append(servers, s)
	}
	return servers, strayAudits
}

func only(in *logs.Logs, keep func(*logs.Event) bool) *logs.Logs {
	part := *in
	part.Events = slices.DeleteFunc(slices.Clone(in.Events), func(e *logs.Event) bool { return !keep(e) })
	return &part
}

// sourcesOf returns the sources of the audit events, or those of the other events.
func sourcesOf(in *logs.Logs, audit bool) (all []*source) {
	byName := map[string]*source{}
	for _, e := range in.Events {
		if isAudit(e) != audit {
			continue
		}
		if byName[e.Source] == nil {
			byName[e.Source] = &source{name: e.Source}
			all = append(all, byName[e.Source])
		}
		byName[e.Source].events = append(byName[e.Source].events, e)
	}
	return all
}

// isRecon reports whether a source has a message that SCM does not write.
func (s *source) isRecon() bool {
	return slices.ContainsFunc(s.events, func(e *logs.Event) bool {
		return e.Is(msgNodeTableLoaded, msgReconRegister, msgReregister, msgPipelineReport, msgReconHandler)
	})
}

// owner returns the SCM whose name is most like that of an audit log. It returns nil if another SCM or another audit
// log of the same time fits as well, or if the two logs contradict each other.
func owner(audit *source, audits, scms []*source) *source {
	if len(scms) == 0 {
		return nil
	}
	best := slices.MaxFunc(scms, func(a, b *source) int { return likeness(audit, a) - likeness(audit, b) })
	score := likeness(audit, best)
	otherSCM := func(s *source) bool { return s != best && likeness(audit, s) == score }
	otherAudit := func(s *source) bool { return s != audit && s.overlaps(audit) && likeness(s, best) >= score }
	if slices.ContainsFunc(scms, otherSCM) || slices.ContainsFunc(audits, otherAudit) || contradicts(audit, best) {
		return nil
	}
	return best
}

// likeness returns the number of words that the names of two sources share. Equal names are more alike than any others.
func likeness(a, b *source) (shared int) {
	words := func(s *source) []string {
		return strings.FieldsFunc(s.name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	}
	others := words(b)
	for _, word := range words(a) {
		if i := slices.Index(others, word); i >= 0 {
			others = slices.Delete(others, i, i+1)
			shared++
		}
	}
	if a.name == b.name {
		shared++
	}
	return shared
}

// overlaps reports whether two sources have more than a moment in common. The files of a rotated log do not.
func (s *source) overlaps(t *source) bool {
	endsAfterStart := func(a, b *source) bool {
		return a.events[len(a.events)-1].Time.Sub(b.events[0].Time) > time.Second
	}
	return endsAfterStart(s, t) && endsAfterStart(t, s)
}

// contradicts reports whether the audit log has a heartbeat of a STALE datanode, and the SCM marks it DEAD later
// without having noticed that.
func contradicts(audit, scm *source) bool {
	staleSince := map[string]time.Time{}
	for _, e := range scm.events {
		datanode := e.Get("datanode")
		since, stale := staleSince[datanode]
		unnoticed := func(beat *logs.Event) bool {
			return beat.Is(msgSCMHeartbeat) && beat.Time.After(since) && e.Time.Sub(beat.Time) > reportDelay &&
				beat.Get("datanode") == datanode
		}
		switch {
		case e.Is(msgStale):
			staleSince[datanode] = e.Time
		case e.Is(msgHandlerStart) && stale && slices.ContainsFunc(audit.events, unnoticed):
			return true
		default:
			delete(staleSince, datanode)
		}
	}
	return false
}
