package modeltest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mc/internal/machine"
)

// resetAction stands for the start of a system where an action is expected.
const resetAction = "reset"

// difference is a kind of difference between a spec and a process. Each kind is reported once.
type difference struct {
	action string
	fields string // sorted, without their owners, separated by ", "
}

func (k difference) String() string { return k.action + ": " + k.fields }

// difference returns the kind of b's failure: the last action, and the fields that differ after it. For a system in
// Go it returns zero, since the first failure ends the test.
func (b *behaviour) difference() difference {
	if b.remote == nil {
		return difference{}
	}
	k := difference{action: resetAction}
	for _, l := range b.steps {
		if l != pause {
			k.action = b.m.Actions[b.m.ActionOf(l)].Name
		}
	}
	switch b.failure.kind {
	case refuses:
		k.fields = "error"
	case declines:
		k.fields = "declined"
	case differs:
		k.fields = strings.Join(b.differingFields(), ", ")
	default:
		k.fields = string(b.failure.kind)
	}
	return k
}

// differingFields returns the sorted names of the fields in which the system differs from the closest allowed state.
func (b *behaviour) differingFields() []string {
	closest := b.allowed.Closest(b.last().Event)
	var names []string
	for _, d := range b.last().Reading.Differences(closest) {
		last := d.Name[strings.LastIndex(d.Name, ".")+1:] // Nodes[2].replicas[1] becomes replicas
		name, _, _ := strings.Cut(last, "[")
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// covers reports whether a difference is accepted: it has the same action, and no fields other than those of a.
func (a Accepted) covers(k difference) bool {
	other := func(field string) bool { return !slices.Contains(a.Fields, field) }
	return a.Action == k.action && !slices.ContainsFunc(strings.Split(k.fields, ", "), other)
}

// record notes a behaviour that failed, and makes sure that the test does not try its last edge again.
func (s *space) record(b *behaviour) {
	e := s.lastEdge(b)
	k := b.difference()
	if b.failure.kind == declines && slices.Contains(s.remote.choices, k.action) {
		if e != nil {
			e.declined = b // recordNoChoice reports b if the process declines all other choices too
			e.failed = s.maxAttempts
		}
		return
	}
	if e != nil {
		e.differs, e.failed = true, s.maxAttempts
	}
	s.differences[k] = append(s.differences[k], e)
	if len(s.differences[k]) == 1 || len(b.steps) < len(s.example[k].steps) {
		s.example[k] = b
	}
}

// lastEdge returns the edge at which a behaviour failed, or nil if it is not among those of s.
func (s *space) lastEdge(b *behaviour) *edge {
	at, known := s.states.Index(b.allowed.State(0))
	if !known || len(b.steps) == 0 {
		return nil
	}
	failedStep := b.steps[len(b.steps)-1]
	for i, e := range s.steps[at] {
		if e.label == failedStep {
			return &s.steps[at][i]
		}
	}
	return nil
}

// recordNoChoice records a difference for each state in which the system declined all its choices: see
// ProcessAdapter.Choices.
func (s *space) recordNoChoice() {
	for _, edges := range s.steps {
		var declinedEdge *edge // any choice that the process has always declined
		choiceLeft := false    // whether the process has accepted a choice, or still might
		for i, e := range edges {
			action := s.m.Actions[s.m.ActionOf(e.label)].Name
			alwaysDeclined := e.declined != nil && !e.taken
			if alwaysDeclined {
				declinedEdge = &edges[i]
			} else if slices.Contains(s.remote.choices, action) {
				choiceLeft = true
			}
		}
		if declinedEdge == nil || choiceLeft {
			continue
		}
		declinedEdge.differs = true
		example := declinedEdge.declined
		kind := example.difference()
		s.differences[kind] = append(s.differences[kind], declinedEdge)
		s.example[kind] = cmp.Or(s.example[kind], example)
	}
}

// reportDifferences fails the test for each kind of difference that is not accepted. If complete is set, it also
// fails for accepted differences that did not occur.
func (s *space) reportDifferences(complete bool) {
	s.t.Helper()
	used := make([]bool, len(s.remote.accept))
	kinds := slices.SortedFunc(maps.Keys(s.differences), func(a, b difference) int { return cmp.Compare(a.String(), b.String()) })
	for _, k := range kinds {
		at := slices.IndexFunc(s.remote.accept, func(a Accepted) bool { return a.covers(k) })
		if at >= 0 {
			used[at] = true
			s.t.Logf("%s: accepted difference %s (%s)", s.entry.Name, k, s.remote.accept[at].Reason)
			continue
		}
		s.t.Errorf("difference %s\n%s", k, s.failureMessage(s.counterexampleFor(k)))
	}
	for i, a := range s.remote.accept {
		if complete && !used[i] {
			s.t.Errorf("%s: the accepted difference %s: %s did not occur", s.entry.Name, a.Action, strings.Join(a.Fields, ", "))
		}
	}
}

// counterexampleFor returns a short behaviour with the difference k.
func (s *space) counterexampleFor(k difference) counterexample {
	if s.remote.broken != nil { // nothing can be replayed any more
		return counterexample{behaviour: s.example[k]}
	}
	return s.driver.shrink(s.nearest(k), s)
}

// nearest returns a short behaviour with the difference k. It replays shortest paths to the edges at which k
// occurred, the nearest first. If none shows k in fewer steps, it returns the known example.
func (s *space) nearest(k difference) *behaviour {
	best, edges := s.example[k], map[*edge]bool{}
	for _, e := range s.differences[k] {
		edges[e] = true
	}
	// If the difference depends on what the spec does not model, the shortest path may not show it.
	const attempts = 20
	for range attempts {
		path := s.path(func(e *edge) bool { return edges[e] }, s.initials()...)
		if path == nil || len(path) >= len(best.steps) {
			break
		}
		var steps []machine.Label
		for _, e := range path {
			if !e.internal {
				steps = append(steps, e.label)
			}
		}
		b := s.replay(path[0].from, steps)
		if b.failure != nil && b.difference() == k {
			return b
		}
		delete(edges, path[len(path)-1])
	}
	return best
}

// Coverage counts the transitions of a spec, which are the steps from all its states, by what [Drive] found out.
// Transitions = Agree + Differ + Declined + Behind + Left.
type Coverage struct {
	Transitions int  // from the states that were explored, without those of skipped actions
	Whole       bool // whether these are all states of the spec; see Budget.States

	Agree    int // taken, and the system was as the spec says
	Differ   int // taken with a difference, accepted or not
	Declined int // not taken, because the system chooses otherwise
	Behind   int // reachable only through transitions that differ or were declined
	Left     int // not taken for another reason, such as the budget or the timing of internal actions
}

func (s *space) coverage() Coverage {
	c := Coverage{Whole: s.whole}
	// Find the states that the system can be led to: those reachable without a transition that differs or was declined.
	reached := make([]bool, len(s.steps))
	queue := s.initials()
	for _, i := range queue {
		reached[i] = true
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, e := range s.steps[queue[0]] {
			alwaysDeclined := e.declined != nil && !e.taken
			if !reached[e.to] && !e.differs && !alwaysDeclined {
				reached[e.to] = true
				queue = append(queue, e.to)
			}
		}
	}
	for _, edges := range s.steps {
		for _, e := range edges {
			c.Transitions++
			switch {
			case e.differs:
				c.Differ++
			case e.taken:
				c.Agree++
			case e.declined != nil:
				c.Declined++
			case !reached[e.from]:
				c.Behind++
			default:
				c.Left++
			}
		}
	}
	return c
}

// notAgreedText lists the transitions that are not known to agree with the system, as in "2 differ, 5 behind those".
// It omits counts of 0, so the text is "" if all transitions agree.
func (c Coverage) notAgreedText() string {
	var parts []string
	for _, part := range []struct {
		n    int
		text string
	}{{c.Differ, "differ"}, {c.Declined, "declined"}, {c.Behind, "behind those"}, {c.Left, "left"}} {
		if part.n > 0 {
			parts = append(parts, fmt.Sprint(part.n, " ", part.text))
		}
	}
	return strings.Join(parts, ", ")
}
