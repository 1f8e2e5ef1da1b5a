package modeltest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"mc/internal/machine"
)

// cover explores the state graph of the spec, and makes the system under test take each of its steps, up to the budget.
// Then it walks at random.
func (d *driver) cover() Coverage {
	d.t.Helper()
	s := d.explore()
	d.playPlanned(s)
	for range d.budget.Walks {
		d.playAndCount(s, s.random.IntN(len(d.m.Init)), s.walk)
	}
	// A Go system ends the test at its first failure. Those of an external process were collected, and are reported
	// now.
	if d.remote != nil {
		s.recordNoChoice()  // adds the states in which the process has declined every choice that the spec offers
		complete := s.whole // only then is it an error if a known difference has not occurred
		s.reportDifferences(complete)
	}
	c := s.coverage()
	d.t.Logf("%s: %s", d.entry.Name, s.summary(c))
	if d.remote != nil && c.Agree == 0 {
		d.t.Errorf("%s: no transition agrees, so nothing was checked", d.entry.Name)
	}
	return c
}

// playPlanned plays behaviours that head for the edges of the state graph s that the test has yet to take. It stops
// when none is left, or the budget of calls is used up.
func (d *driver) playPlanned(s *space) {
	d.t.Helper()
	maxCalls := int64(callsPerState * d.budget.States)
	for d.callsMade.Load() < maxCalls {
		initial, found := s.start() // plans a path from an initial state to such an edge
		if !found {
			return
		}
		triesBefore := s.tries
		d.playAndCount(s, initial, s.next) // s.next chooses the steps, and counts its attempts at edges in s.tries
		if s.tries == triesBefore {        // the behaviour has tried no edge, so do not start from this state again
			s.exhausted[initial] = true
		}
	}
}

// playAndCount makes the system play one behaviour from an initial state, and records in s what it has covered. The
// function next chooses each step, and returns false at the end.
func (d *driver) playAndCount(s *space, initial int, next func(*behaviour) (machine.Label, bool)) {
	d.t.Helper()
	b := d.play(initial, next)
	if b.failure != nil {
		s.handleFailure(b)
	}
	s.behaviours++
	s.count(b)
}

// handleFailure handles a behaviour that has failed. For a system in Go, it shrinks the behaviour and ends the test.
// For a system in another process, it records the failure and goes on, so that all kinds of difference from the spec
// are found. It ends that test only if the process does not answer, or the spec has an error.
func (s *space) handleFailure(b *behaviour) {
	s.t.Helper()
	switch kind := b.failure.kind; {
	case s.remote == nil: // a system in Go
		shrunk := s.driver.shrink(b, s)
		s.t.Fatal(s.failureMessage(shrunk))
	case kind == noAnswer || kind == hangs || kind == specFails:
		const complete = false // the test ends early, so do not report known differences that have not occurred
		s.reportDifferences(complete)
		s.t.Fatal(s.failureMessage(counterexample{behaviour: b}))
	default:
		s.record(b)
	}
}

// callsPerState limits the number of calls that cover a state space: so many for each state.
const callsPerState = 100

// space is the part of the state space that a test covers.
type space struct {
	*driver
	states *machine.Tree
	steps  [][]edge // by state; nil if the state was not expanded
	whole  bool     // whether all states were expanded
	random *rand.Rand

	behaviours   int             // number of behaviours that were played
	tries        int             // number of attempts to take an edge
	maxAttempts  int             // maximum number of failed attempts for each edge
	plan         []*edge         // the next steps to an edge that was not taken
	tried        *edge           // the last edge of the plan that the test has tried, or nil
	waited       map[string]bool // steps and states after which the test has waited for a step that was due
	actionsTaken map[int]bool    // actions of the spec that explained a step

	exhausted []bool  // by state: whether no open edge can be reached from it
	reachedBy []*edge // by state: how the last search reached it
	queue     []int   // the states that the last search reached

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

// explore builds the state graph of the spec, whose edges the test will try to take on the system. It expands at most
// d.budget.States states, breadth-first, without the actions in d.skip. It ends the test if the spec has a fault.
func (d *driver) explore() *space {
	d.t.Helper()
	const secondSeed = 3 // arbitrary
	s := &space{
		driver: d, states: d.m.NewTree(d.m.Init...), random: rand.New(rand.NewPCG(d.budget.Seed, secondSeed)),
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
		// Add an empty list for each state that the search has just found.
		s.steps = append(s.steps, make([][]edge, s.states.Len()-len(s.steps))...)
		// The search has expanded the state with the number v.At. Its i-th step leads to the state v.To[i].
		for i, l := range v.Steps.Labels {
			s.steps[v.At] = append(s.steps[v.At], edge{label: l, from: v.At, to: v.To[i], internal: !d.performs(l)})
		}
		if v.At+1 == d.budget.States { // so many states have been expanded
			break
		}
	}
	s.whole = s.states.Len() <= d.budget.States // the budget sufficed to expand every state
	// Allocate the tables for the later searches of paths in this graph.
	s.exhausted, s.reachedBy = make([]bool, len(s.steps)), make([]*edge, len(s.steps))
	return s
}

// initials returns the numbers of the initial states. The space numbers its states from 0, and these come first.
func (s *space) initials() (all []int) {
	for i := range s.m.Init {
		all = append(all, i)
	}
	return all
}

// start plans a new behaviour. It returns the first initial state from which an open edge (one that the test has yet to
// take) can be reached, and sets s.plan to the path there. It returns false if there is none.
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

// open reports whether the test should try to take an edge.
func (s *space) open(e *edge) bool { return !e.internal && !e.taken && e.failed < s.maxAttempts }

// pathToOpen returns the shortest path from a state that ends with an open edge: one that the test should still try
// to take. It returns nil if there is none.
func (s *space) pathToOpen(from int) []*edge {
	if s.exhausted[from] {
		return nil
	}
	path := s.search(s.open, s.exhausted, from)
	if path == nil {
		// s.queue has all states that the search has reached, and none of them leads to an open edge. Edges never open
		// again, so later searches can leave these states out.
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
	// Clear the marks of the last search.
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

// mustWait reports whether the test should wait now for an internal step that fairness demands. It waits only once
// for each pair of last step and state, and records that it did. The last step matters, since a system may hang
// only after certain steps.
func (s *space) mustWait(b *behaviour) bool {
	// b.allowed has the states of the spec that explain the behaviour so far. Due returns the steps that fairness
	// demands in the first of them.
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

// confirmTried checks whether the system has followed s.tried, the edge of the state graph that the test has just
// tried. If so, it marks the edge as taken. b is the behaviour so far, and at is the index of the state that it has
// reached.
func (s *space) confirmTried(b *behaviour, at int) {
	e := s.tried
	if e == nil || e.to != at {
		return
	}
	// Another step may lead to the same state, so the last step of b must also match the edge's label. An
	// internal step cannot be observed, so for that the state has to suffice.
	if e.internal || s.took(b.last(), s.states.State(e.from), e.label) {
		e.failed-- // each attempt counts as failed until it is confirmed here
		e.taken = true
	}
}

// next returns the next step of a behaviour that covers new edges of the state graph, or false at its end. The step may
// be a pause, in which the test waits for the system to take an internal step.
func (s *space) next(b *behaviour) (machine.Label, bool) {
	// b.allowed has the states of the spec in which the system may be now. Any of them will do for planning.
	at, inGraph := s.states.Index(b.allowed.State(0))
	if len(s.plan) > 0 && s.plan[0].from != at {
		s.plan = nil // the system has left the planned path
	}
	// s.tried is the edge that the previous call has chosen. It counts as covered only if the system has followed it.
	if inGraph {
		s.confirmTried(b, at)
	}
	s.tried = nil
	if s.mustWait(b) { // the spec's fairness demands an internal step here, so test that the system takes it
		return pause, true
	}
	if !inGraph { // the system has left the explored part of the spec
		return 0, false
	}
	return s.followPlan(b, at)
}

// followPlan returns the next step of s.plan, a path to an edge that is still to be tried. Without a plan, it makes one
// from the state with the index at. It returns false if no such edge can be reached. The step is pause if the test must
// wait for the system to act by itself.
func (s *space) followPlan(b *behaviour, at int) (machine.Label, bool) {
	for {
		if len(s.plan) == 0 {
			s.plan = s.pathToOpen(at)
			if len(s.plan) == 0 {
				return 0, false
			}
		}
		// An external process may accept many steps at once (ProcessAdapter.Ahead), which saves round trips. Send more
		// when it has answered all earlier ones.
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

// sendAhead sends the next steps to the process under test without waiting for answers, which saves round trips. First
// it extends the plan with paths to further open edges (those that the test has yet to take), assuming that the system
// will follow the plan.
func (s *space) sendAhead() {
	const maxSteps = 64 // their requests fit into a pipe
	planned := map[*edge]bool{}
	isTarget := func(e *edge) bool { return s.open(e) && !planned[e] }
	avoid := s.exhausted // the states from which no open edge can be reached
	for len(s.plan) < maxSteps {
		// The plan always ends with the open edge that it leads to. Go on from there to the nearest other one.
		last := s.plan[len(s.plan)-1]
		planned[last] = true
		path := s.search(isTarget, avoid, last.to)
		if path == nil {
			break
		}
		s.plan = append(s.plan, path...)
	}
	var requests []string
	for _, e := range s.plan[:min(len(s.plan), maxSteps)] {
		call := s.request(s.states.State(e.from), e.label) // makes the system take the edge
		requests = append(requests, stepRequest(call.Instance))
	}
	s.remote.sendAhead(requests)
}

// walk returns the next step of a random walk, or false at its end. The step may be a pause, in which the test waits
// for the system to take an internal step. Where such a pause makes sense, it is chosen half of the time.
func (s *space) walk(b *behaviour) (machine.Label, bool) {
	if len(b.steps) == b.budget.Steps {
		return 0, false
	}
	if s.mustWait(b) { // for an internal step that fairness demands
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
	explanation := b.allowed.Behaviour() // a behaviour of the spec that matches all that the test has observed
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

// neverTaken lists what the test has not covered: the actions that the system never took, and then the missed races.
// It leaves out actions that the settings exclude or the test skips.
func (s *space) neverTaken() (never []string) {
	for i, a := range s.m.Actions {
		if !s.actionsTaken[i] && !a.Excluded && !slices.Contains(s.skip, a.Name) {
			never = append(never, a.Name)
		}
	}
	return append(never, s.missedRaces()...)
}

// missedRaces lists the races that the test has not covered, each as "A before B". In a race, a state enables both an
// action A that the test performs, and an internal action B, which the system takes by itself. The race is covered if
// the test has taken A in such a state.
func (s *space) missedRaces() (missed []string) {
	covered := map[string]bool{}    // has a key for each race
	for _, edges := range s.steps { // the edges from one state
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
	// For an external process, add what happened to the other steps, such as how many differ.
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
