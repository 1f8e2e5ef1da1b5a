package conformance

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"mc/internal/machine"
)

// Call is a call that takes one step of the spec at some moment between its beginning and its end.
type Call struct {
	Event
	// Begin and End are positions in a log. A call whose end comes before the beginning of another one takes its
	// step first. The calls of different logs can have any order.
	Log, Begin, End int
}

// Never is the end of a call that has not returned. It may have taken its step.
const Never = math.MaxInt

// maxOrders is the maximum number of states in which searchOrder looks for the next step.
const maxOrders = 1 << 20

var errTooLong = errors.New("too many orders of the calls are possible; the events must say more about the state")

// searchOrder searches for an order in which the calls can take their steps, beginning in a state of f, and returns
// the finished search.
//
// It is a depth-first search that remembers which steps were taken and the state after them (Wing and Gong,
// "Testing and Verifying Concurrent Objects", 1993; Lowe, "Testing for Linearizability", 2017). Internal steps are
// taken only if there is no other way.
func (f *Follower) searchOrder(calls []Call) *order {
	o := f.newOrder(calls)
	start := o.start()
	// The search takes internal steps itself.
	for i := range f.Fitting() {
		start.state = f.State(i)
		o.search(start)
	}
	return o
}

func (f *Follower) newOrder(calls []Call) *order {
	o := &order{Follower: f, calls: calls, seen: map[string]bool{}}
	for i, c := range calls {
		for len(o.logs) <= c.Log {
			o.logs = append(o.logs, nil)
		}
		o.logs[c.Log] = append(o.logs[c.Log], i)
	}
	for _, log := range o.logs {
		slices.SortStableFunc(log, func(i, j int) int { return cmp.Compare(calls[i].Begin, calls[j].Begin) })
	}
	return o
}

// order is a search for an order of calls. All numbers of calls are indices into calls.
type order struct {
	*Follower
	calls []Call
	logs  [][]int // the calls of each log, by beginning
	seen  map[string]bool

	found    bool
	err      error
	furthest moment // the first one with the most steps taken
}

// A moment is a state of the search for an order. A call is pending if it may take its step next: it has not taken it,
// and did not begin after the end of another pending call of its log.
type moment struct {
	state     []byte
	begun     []int // for each log, the number of calls that have begun
	pending   []int // those of them that have not taken their step, by end
	taken     int   // the number of the others
	unchecked int   // the call whose reading must fit before the next one takes its step, or noCall
}

const noCall = -1

// start returns the moment before any call has taken its step, without a state.
func (o *order) start() moment {
	m := moment{begun: make([]int, len(o.logs)), unchecked: noCall}
	for log := range o.logs {
		o.begin(&m, log)
	}
	return m
}

// after returns the moment after the i-th pending call of m has taken its step, without a state.
func (o *order) after(m moment, i int) moment {
	call, others := m.pending[i], slices.Concat(m.pending[:i], m.pending[i+1:])
	next := moment{begun: slices.Clone(m.begun), pending: others, taken: m.taken + 1, unchecked: call}
	o.begin(&next, o.calls[call].Log)
	return next
}

// finished reports whether no call is left that must take its step. Those that never return come last in pending.
func (o *order) finished(m moment) bool {
	return len(m.pending) == 0 || o.calls[m.pending[0]].End == Never
}

// key identifies a moment.
func (m *moment) key() string {
	key := append(make([]byte, 0, 128), m.state...)
	for _, numbers := range [][]int{{m.unchecked}, m.begun, m.pending} {
		for _, n := range numbers {
			key = binary.AppendVarint(key, int64(n))
		}
	}
	return string(key)
}

// begin adds to m.pending the calls of a log that have become pending.
func (o *order) begin(m *moment, log int) {
	for _, next := range o.logs[log][m.begun[log]:] {
		precedes := func(i int) bool { return o.calls[i].Log == log && o.calls[i].End < o.calls[next].Begin }
		if slices.ContainsFunc(m.pending, precedes) {
			break
		}
		m.pending = append(m.pending, next)
		m.begun[log]++
	}
	slices.SortFunc(m.pending, func(i, j int) int { return cmp.Or(cmp.Compare(o.calls[i].End, o.calls[j].End), i-j) })
}

// search looks for an order of the remaining steps from m, and sets o.found if there is one. It tries each
// pending call next, and then internal steps.
func (o *order) search(m moment) {
	// Internal steps may be needed before the state fits the reading.
	if m.unchecked != noCall && o.calls[m.unchecked].Fits(m.state) {
		m.unchecked = noCall
	}
	if !o.visit(m) {
		return
	}
	next := o.m.NewBatch(1)
	if m.unchecked == noCall {
		o.found = o.finished(m)
		if o.found {
			return
		}
		if o.furthest.state == nil || m.taken > o.furthest.taken {
			o.furthest = m
			o.furthest.state = slices.Clone(m.state)
		}
		o.tryPending(m, next)
	}
	_, fault := o.internalWorker.Successors(m.state, next)
	o.searchAll(m, next, fault)
}

// tryPending searches on after the step of each pending call. It uses next as scratch space.
func (o *order) tryPending(m moment, next *machine.Batch) {
	for i, call := range m.pending {
		fault := o.take(m.state, o.calls[call].Steps, next)
		if fault == nil && next.Len() == 0 {
			continue
		}
		o.searchAll(o.after(m, i), next, fault)
	}
}

// searchAll searches on from m with each of the given states. A fault ends the search.
func (o *order) searchAll(m moment, states *machine.Batch, fault *machine.Fault) {
	if fault != nil {
		if !o.found && o.err == nil { // an earlier result stands
			o.err = fault
		}
		return
	}
	for i := range states.Len() {
		m.state = states.State(i)
		o.search(m)
	}
}

// visit marks a moment as seen. It reports whether the moment is new, and the search has neither succeeded nor failed.
func (o *order) visit(m moment) bool {
	key := m.key()
	if o.found || o.err != nil || o.seen[key] {
		return false
	}
	o.seen[key] = true
	if len(o.seen) > maxOrders {
		o.err = errTooLong
	}
	return o.err == nil
}
