package modeltest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"mc/internal/machine"
)

// cover makes the system take each step of the spec, up to the budget. Then it walks at random.
func (d *driver) cover() Coverage {
	d.t.Helper()
	s := d.explore()
	d.playPlanned(s)
	for range d.budget.Walks {
		d.playAndCount(s, s.random.IntN(len(d.m.Init)), s.walk)
	}
	if d.remote != nil {
		s.recordNoChoice()
		s.reportDifferences(s.whole)
	}
	c := s.coverage()
	d.t.Logf("%s: %s", d.entry.Name, s.summary(c))
	if d.remote != nil && c.Agree == 0 {
		d.t.Errorf("%s: no transition agrees, so nothing was checked", d.entry.Name)
	}
	return c
}

// playPlanned plays behaviours that head for open edges, until none is left or the budget of calls is used up.
func (d *driver) playPlanned(s *space) {
	d.t.Helper()
	maxCalls := int64(callsPerState * d.budget.States)
	for d.callsMade.Load() < maxCalls {
		initial, found := s.start()
		if !found {
			return
		}
		triesBefore := s.tries
		d.playAndCount(s, initial, s.next)
		if s.tries == triesBefore {
			s.exhausted[initial] = true
		}
	}
}

// playAndCount plays one behaviour, and records in s what it has covered.
func (d *driver) playAndCount(s *space, initial int, next func(*behaviour) (machine.Label, bool)) {
	d.t.Helper()
	b := d.play(initial, next)
	if b.failure != nil {
		s.handleFailure(b)
	}
	s.behaviours++
	s.count(b)
}

// handleFailure ends the test with a short counterexample, for a system in Go. With a process it goes on, to find all
// kinds of difference, unless the process does not answer or the spec has an error.
func (s *space) handleFailure(b *behaviour) {
	s.t.Helper()
	switch kind := b.failure.kind; {
	case s.remote == nil:
		shrunk := s.driver.shrink(b, s)
		s.t.Fatal(s.failureMessage(shrunk))
	case kind == noAnswer || kind == hangs || kind == specFails:
		s.reportDifferences(false)
		s.t.Fatal(s.failureMessage(counterexample{behaviour: b}))
	default:
		s.record(b)
	}
}

// callsPerState limits the number of calls that cover a state space: so many for each state.
const callsPerState = 100

// A space is the part of the spec's state graph that a test covers. An edge is open while the test should try to
// take it.
type space struct {
	*driver
	states *machine.Tree
	steps  [][]edge // by state; nil if the state was not expanded
	whole  bool     // whether all states were expanded
	random *rand.Rand

	behaviours   int             // number of behaviours that were played
	tries        int             // number of attempts to take an edge
	maxAttempts  int             // maximum number of failed attempts for each edge
	plan         []*edge         // the rest of a path to an open edge
	tried        *edge           // the edge that next has just chosen, or nil
	waited       map[string]bool // steps and states after which the test has waited for a step that was due
	actionsTaken map[int]bool    // actions of the spec that explained a step

	exhausted []bool  // by state: whether no open edge can be reached from it
	reachedBy []*edge // by state: how the last call of search reached it
	queue     []int   // the states that it reached

	differences map[difference][]*edge    // with a process: the edges at which each kind of difference occurred
	example     map[difference]*behaviour // the shortest behaviour so far
}

// edge is a step that the test can perform, or an internal step.
type edge struct {
	label    machine.Label
	from, to int
	internal bool
	failed   int // number of attempts to take it that have failed
	taken    bool
	differs  bool       // whether the system differed after it, on any path
	declined *behaviour // in which the system chose otherwise, or nil
}

// explore builds the space breadth-first, without the skipped actions. It ends the test if the spec has a fault.
func (d *driver) explore() *space {
	d.t.Helper()
	s := &space{
		driver: d, states: d.m.NewTree(d.m.Init...), random: rand.New(rand.NewPCG(d.budget.Seed, 3)),
		maxAttempts: 1, waited: map[string]bool{}, actionsTaken: map[int]bool{},
		differences: map[difference][]*edge{}, example: map[difference]*behaviour{},
	}
	// If the system makes choices of its own, an attempt to take an edge can miss it by chance.
	if !d.predictable() {
		s.maxAttempts = 5
	}
	w := d.m.Only(func(action string) bool { return !slices.Contains(d.skip, action) }).NewWorker()
	for v := range w.Search(s.states) {
		if v.Fault != nil {
			d.t.Fatal(v.Fault)
		}
		s.steps = append(s.steps, make([][]edge, s.states.Len()-len(s.steps))...)
		for i, l := range v.Steps.Labels {
			s.steps[v.At] = append(s.steps[v.At], edge{label: l, from: v.At, to: v.To[i], internal: !d.performs(l)})
		}
		if v.At+1 == d.budget.States {
			break
		}
	}
	s.whole = s.states.Len() <= d.budget.States
	s.exhausted, s.reachedBy = make([]bool, len(s.steps)), make([]*edge, len(s.steps))
	return s
}

// initials returns the numbers of the initial states, which come first.
func (s *space) initials() (all []int) {
	for i := range s.m.Init {
		all = append(all, i)
	}
	return all
}

// start plans a new behaviour, from the first initial state from which an open edge can be reached.
func (s *space) start() (initial int, found bool) {
	// Forget the edge that the previous behaviour tried last, or the new one might count it as taken.
	s.tried = nil
	for i := range s.m.Init {
		s.plan = s.pathToOpen(i)
		if s.plan != nil {
			return i, true
		}
	}
	return 0, false
}

func (s *space) open(e *edge) bool { return !e.internal && !e.taken && e.failed < s.maxAttempts }

// pathToOpen returns the shortest path from a state that ends with an open edge, or nil.
func (s *space) pathToOpen(from int) []*edge {
	if s.exhausted[from] {
		return nil
	}
	path := s.search(s.open, s.exhausted, from)
	if path == nil {
		// Edges never open again, so no state that was reached will ever lead to an open one.
		for _, state := range s.queue {
			s.exhausted[state] = true
		}
	}
	return path
}

// path returns the shortest path from one of some states that ends with a certain edge, or nil.
func (s *space) path(found func(*edge) bool, from ...int) []*edge {
	return s.search(found, nil, from...)
}

// search is a breadth-first search from some states for an edge for which found is true, and returns the
// path that ends with it. It skips edges that have failed too often, and the states to avoid, which may be
// nil. It leaves the states that it reached in s.queue.
func (s *space) search(found func(*edge) bool, avoid []bool, from ...int) (path []*edge) {
	for _, state := range s.queue {
		s.reachedBy[state] = nil
	}
	root := new(edge) // marks the states at which the search begins
	s.queue = append(s.queue[:0], from...)
	for _, state := range from {
		s.reachedBy[state] = root
	}
	for at := 0; at < len(s.queue); at++ {
		edges := s.steps[s.queue[at]]
		for i := range edges {
			e := &edges[i]
			if found(e) {
				for ; e != root; e = s.reachedBy[e.from] {
					path = append(path, e)
				}
				slices.Reverse(path)
				return path
			}
			if s.reachedBy[e.to] == nil && e.failed < s.maxAttempts && (avoid == nil || !avoid[e.to]) {
				s.reachedBy[e.to] = e
				s.queue = append(s.queue, e.to)
			}
		}
	}
	return nil
}

// mustWait reports whether the test should pause for a step that is due. It does so only once for each pair of last
// step and state. The last step matters, since a system may hang only after certain steps.
func (s *space) mustWait(b *behaviour) bool {
	demanded, _ := b.allowed.Due()
	if len(demanded) == 0 || !b.mayPause() {
		return false
	}
	lastStep, state := b.last().Steps, b.allowed.State(0)
	key := fmt.Sprint(lastStep, state)
	waitedBefore := s.waited[key]
	s.waited[key] = true
	return !waitedBefore
}

// confirmTried marks s.tried as taken if the system has followed it. The system is now in the state at.
func (s *space) confirmTried(b *behaviour, at int) {
	e := s.tried
	if e == nil || e.to != at {
		return
	}
	// Another step may lead to the same state, so the last step of b must also match the edge's label. An
	// internal step cannot be observed, so for that the state has to suffice.
	if e.internal || s.took(b.last(), s.states.State(e.from), e.label) {
		e.failed--
		e.taken = true
	}
}

// next returns the next step or pause of a behaviour that heads for open edges, or false at its end.
func (s *space) next(b *behaviour) (machine.Label, bool) {
	// Any of the allowed states will do for planning.
	at, inGraph := s.states.Index(b.allowed.State(0))
	if len(s.plan) > 0 && s.plan[0].from != at {
		s.plan = nil // the system has left the planned path
	}
	if inGraph {
		s.confirmTried(b, at)
	}
	s.tried = nil
	if s.mustWait(b) {
		return pause, true
	}
	if !inGraph {
		return 0, false
	}
	return s.followPlan(b, at)
}

// followPlan returns the step or pause for the next edge of the plan. Without a plan, it makes one from the state at.
// It returns false if no open edge can be reached.
func (s *space) followPlan(b *behaviour, at int) (machine.Label, bool) {
	for {
		if len(s.plan) == 0 {
			s.plan = s.pathToOpen(at)
			if len(s.plan) == 0 {
				return 0, false
			}
		}
		if s.remote != nil && s.remote.ahead && len(s.remote.sentAhead) == 0 {
			s.sendAhead()
		}
		e := s.plan[0]
		s.plan, s.tried = s.plan[1:], e
		s.tries++
		// The attempt counts as failed until confirmTried sees that the system has followed the edge. An edge that
		// fails too often is no longer planned, so this loop ends.
		e.failed++
		switch {
		case !e.internal && b.possible(e.label):
			return e.label, true
		case b.mayPause(): // e is an internal step, or may become possible after one
			return pause, true
		}
		s.plan, s.tried = nil, nil // the edge cannot be taken now, so plan again
	}
}

// sendAhead extends the plan to further open edges, and sends its steps to the process without waiting for answers.
func (s *space) sendAhead() {
	const maxSteps = 64 // their requests fit into a pipe
	planned := map[*edge]bool{}
	isTarget := func(e *edge) bool { return s.open(e) && !planned[e] }
	for len(s.plan) < maxSteps {
		// The plan always ends with the open edge that it leads to. Go on from there to the nearest other one.
		last := s.plan[len(s.plan)-1]
		planned[last] = true
		path := s.search(isTarget, s.exhausted, last.to)
		if path == nil {
			break
		}
		s.plan = append(s.plan, path...)
	}
	var requests []string
	for _, e := range s.plan[:min(len(s.plan), maxSteps)] {
		call := s.request(s.states.State(e.from), e.label)
		requests = append(requests, stepRequest(call.Instance))
	}
	s.remote.sendAhead(requests)
}

// walk returns the next step or pause of a random walk, or false at its end.
func (s *space) walk(b *behaviour) (machine.Label, bool) {
	if len(b.steps) == b.budget.Steps {
		return 0, false
	}
	if s.mustWait(b) {
		return pause, true
	}
	if b.mayPause() && s.random.IntN(2) == 0 {
		return pause, true
	}
	// The system may be in any of several states of the spec. Pick one, and a step of it that all of them allow.
	state := b.allowed.State(s.random.IntN(b.allowed.Possible()))
	steps := s.enabled(state)
	for _, i := range s.random.Perm(len(steps)) {
		if b.possible(steps[i]) {
			return steps[i], true
		}
	}
	return pause, b.mayPause() // no step is certain to be possible: wait, or end the walk
}

// count marks the actions and edges of a finished behaviour as covered, including the internal steps that explain
// it.
func (s *space) count(b *behaviour) {
	explanation := b.allowed.Behaviour()
	for i, l := range explanation.Labels {
		s.actionsTaken[s.m.ActionOf(l)] = true
		from, inGraph := s.states.Index(explanation.States[i])
		if !inGraph {
			continue
		}
		edges := s.steps[from]
		for j := range edges {
			if edges[j].label == l {
				edges[j].taken = true
			}
		}
	}
}

// neverTaken lists the actions that the system never took although it could have, and then the missed races.
func (s *space) neverTaken() (never []string) {
	for i, a := range s.m.Actions {
		if !s.actionsTaken[i] && !a.Excluded && !slices.Contains(s.skip, a.Name) {
			never = append(never, a.Name)
		}
	}
	return append(never, s.missedRaces()...)
}

// missedRaces lists the races that the test has not covered, each as "A before B". In a race, a state enables both an
// action A that the test performs and an internal action B. It is covered if the test has taken A in such a state.
func (s *space) missedRaces() (missed []string) {
	covered := map[string]bool{} // has a key for each race
	for _, edges := range s.steps {
		for _, e := range edges {
			for _, rival := range edges {
				a, b := s.m.ActionOf(e.label), s.m.ActionOf(rival.label)
				isRace := !e.internal && rival.internal
				if isRace && s.actionsTaken[a] && s.actionsTaken[b] { // otherwise neverTaken lists the action itself
					race := s.m.Actions[a].Name + " before " + s.m.Actions[b].Name
					covered[race] = covered[race] || e.taken
				}
			}
		}
	}
	for _, race := range slices.Sorted(maps.Keys(covered)) {
		if !covered[race] {
			missed = append(missed, race)
		}
	}
	return missed
}

// summary describes what was covered.
func (s *space) summary(c Coverage) string {
	of := "the spec"
	if !s.whole {
		of = fmt.Sprintf("the first %d states of the spec", s.budget.States)
	}
	text := fmt.Sprintf("took %d of %d steps of %s in %d behaviours", c.Agree, c.Transitions, of, s.behaviours)
	if s.remote != nil && c.notAgreedText() != "" {
		text += "; " + c.notAgreedText()
	}
	if never := s.neverTaken(); len(never) > 0 {
		text += "; never: " + strings.Join(never, ", ")
	}
	if len(s.skip) > 0 {
		text += "; skipped: " + strings.Join(s.skip, ", ")
	}
	return text
}
