package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing/synctest"
	"time"
	"unsafe"
)

// object is what the controller knows about something that goroutines share.
type object struct {
	clocks  [hows]clock
	closed  bool
	held    Case // a value taken from a channel to which no point sends
	n       int  // counter of a WaitGroup; 1 while a Once runs and 2 afterwards
	waiting []*goroutine
	pool    []any
}

// run is one run of a function under one schedule.
type run struct {
	chooser
	*Options
	tree    *tree // the chooser, if the search is systematic
	in      chan stop
	now     atomic.Pointer[goroutine]
	seq     atomic.Int32
	all     []*goroutine
	objects map[unsafe.Pointer]*object
	alarms  []alarm
	picks   plan
	seed    uint64 // of random numbers
	steps   int
	turns   int // number of choices
	log     []logged
	streak  int
	races   int
	failed  func() bool // whether the test has failed
	choices bool        // whether there was a choice
	quiet   bool        // whether there is nothing to choose yet
	resting bool        // whether nothing happens any more
	pauses  int         // how often all goroutines have waited
	fault   string
	cut     bool // whether it was ended after Options.Steps
	ended   bool // whether a redundant schedule was left
}

type logged struct {
	g    *goroutine
	at   string
	turn bool // whether another goroutine could have gone on
}

// chooser decides which move comes next, or returns -1 to end the run.
type chooser interface {
	choose(r *run, can []move) int
}

// move is a way to go on. A move of an unbuffered channel has a partner.
type move struct{ g, kase, partner, pkase int16 }

// step is a move that was made.
type step struct {
	move
	number int
	uses   []use
	waits  bool    // whether it is not always possible
	before clock   // of what the goroutines did before, and who woke them
	clock  clock   // also of what conflicts with the step
	halves []*step // of the two sides of a channel
}

// receive learns where the goroutines have stopped.
func (r *run) receive(s *step) {
	for more := true; more; {
		synctest.Wait()
		hear()
		var came []stop
		for more = len(r.in) == cap(r.in); len(r.in) > 0; {
			came = append(came, <-r.in)
		}
		slices.SortStableFunc(came, func(a, b stop) int { return a.seq - b.seq })
		for _, c := range came {
			r.stopped(c.goroutine, c.op, s)
		}
	}
}

func (r *run) stopped(g *goroutine, o *op, s *step) {
	if g.turn != nil && g.op == nil {
		g.id = len(r.all)
		r.all = append(r.all, g)
		if s != nil {
			g.clock = s.clock
		} else {
			g.clock = r.everything()
		}
	}
	for _, n := range o.notes {
		x := r.object(n.key)
		if x.n += n.n; x.n < 0 && r.fault == "" {
			r.fault = "panic: sync: negative WaitGroup counter\n  " + g.name() + ", before " + o.at
		}
		if s != nil {
			x.clocks[n.how] = join(x.clocks[n.how], s.clock)
		}
	}
	r.alarms = append(r.alarms, o.alarms...)
	g.op, g.parked = o, !o.ended
	r.fault = cmp.Or(r.fault, o.fault)
}

func (r *run) object(key unsafe.Pointer) *object {
	x := r.objects[key]
	if x == nil {
		x = &object{}
		r.objects[key] = x
	}
	return x
}

// moves returns all ways to go on. The goroutine that ran last comes first, unless it lets others go first.
func (r *run) moves() (can []move) {
	from := 0
	if now := r.now.Load(); now != nil {
		if from = now.id; r.streak > 30 || now.parked && now.yields {
			from++
			r.streak = 0
		}
	}
	for _, idle := range []bool{false, true} {
		for i := range r.all {
			if g := r.all[(from+i)%len(r.all)]; g.parked && g.idle == idle {
				can = r.movesOf(g, can)
			}
		}
		if idle && len(can) > 1 && r.fault == "" {
			r.fault = "panic: synctest.Wait: wait already in progress"
		}
		if len(can) > 0 {
			return can
		}
	}
	return nil
}

func (r *run) movesOf(g *goroutine, can []move) []move {
	id := int16(g.id)
	if g.matched != nil || g.cases == nil && !g.dflt {
		if g.ready == nil || g.ready(r) {
			can = append(can, move{id, -1, -1, -1})
		}
		return can
	}
	certain := false
	for i, c := range g.cases {
		if c.side().key == nil || r.overtakes(g, c) {
			continue
		}
		if c.ready(r) {
			can = append(can, move{id, int16(i), -1, -1})
			certain = true
			continue
		}
		for _, p := range r.all {
			if !p.parked || p == g || p.matched != nil || p.cases == nil {
				continue
			}
			for j, d := range p.cases {
				// A move belongs to the side that need not wait, or else to the one that receives.
				if c.side().meets(d.side()) && !r.overtakes(p, d) && !p.dflt && (g.dflt || !c.side().sends) {
					can = append(can, move{id, int16(i), int16(p.id), int16(j)})
					certain = certain || p.arrived > 0
				}
			}
		}
	}
	if g.dflt && !certain {
		can = append(can, move{id, -1, -1, -1})
	}
	return can
}

// overtakes reports whether another goroutine certainly waits longer for the same operation. Channels serve them
// in order.
func (r *run) overtakes(g *goroutine, c Case) bool {
	for _, h := range r.all {
		if h.arrived > 0 && h.parked && (g.arrived == 0 || h.arrived < g.arrived) && h.matched == nil {
			for _, d := range h.cases {
				if d.side().key == c.side().key && d.side().sends == c.side().sends {
					return true
				}
			}
		}
	}
	return false
}

// pause is called when all goroutines wait.
func (r *run) pause() {
	r.pauses++
	for _, g := range r.all {
		if g.parked && g.arrived == 0 {
			g.arrived = r.pauses
		}
	}
}

// Bubbled is set by tests that use testing/synctest. The clock of others does not begin at midnight of New Year,
// when more happens than on other days.
var Bubbled bool

// control runs f to its end, to a fault, or for Options.Steps.
func (r *run) control(name string, f func()) {
	defer tell()
	r.in, r.objects = make(chan stop, 64), map[unsafe.Pointer]*object{}
	r.races = races()
	if !Bubbled {
		time.Sleep(1234*time.Hour + 34*time.Minute + 56789*time.Millisecond)
	}
	first := &Token{0, "", &frame{name: name}}
	go func() { defer first.Start()(); first.test.run(f) }()
	r.receive(nil)
	for r.fault == "" && !r.done() {
		can := r.moves()
		if len(can) == 0 {
			if !r.pass() && !r.rest() {
				r.stuck()
				break
			}
			continue
		}
		if r.steps >= r.Steps {
			r.cut = true
			break
		}
		if r.Early && len(r.alarms) > 0 {
			can = append(can, move{-1, -1, -1, -1})
		}
		if r.quiet {
			can = can[:1]
		}
		r.choices = r.choices || len(can) > 1
		k := r.choose(r, can)
		if k < 0 {
			r.ended = true
			break
		}
		if k > 0 {
			r.picks = append(r.picks, deviation{r.turns, k})
		}
		r.turns++
		if can[k].g < 0 {
			r.log = append(r.log, logged{nil, "time passes", true})
			r.pass()
			continue
		}
		r.step(can[k], k > 0)
	}
	if !r.ended && r.tree != nil {
		r.tree.over(r)
	}
	switch {
	case r.fault != "":
	case races() > r.races:
		r.fault = "data race"
	case r.failed():
		r.fault = failed
	}
	r.end()
}

// done reports whether the test has ended. Then goroutines are given the chance to end, too.
func (r *run) done() bool {
	return !r.all[0].parked && (!r.Leaks || !slices.ContainsFunc(r.all, func(g *goroutine) bool { return g.parked }))
}

// step makes a move.
func (r *run) step(m move, other bool) {
	g := r.all[m.g]
	s := &step{move: m, number: r.steps, uses: r.usesOfMove(m), waits: g.ready != nil || g.cases != nil, before: g.clock}
	if g.idle {
		r.pause()
		s.before = r.everything()
	}
	next := grant{kase: int(m.kase)}
	if g.matched != nil {
		next, g.matched = *g.matched, nil
	} else if m.partner >= 0 {
		p := r.all[m.partner]
		s.before = join(s.before, p.clock)
		next.from = p.cases[m.pkase]
		p.matched = &grant{kase: int(m.pkase), from: g.cases[m.kase]}
	} else if m.kase >= 0 {
		x := r.object(g.cases[m.kase].side().key)
		next.from, x.held = x.held, nil
	}
	if r.tree != nil {
		r.tree.before(r, s)
		r.mark(s)
		r.tree.took(s)
	}
	g.clock = s.clock
	if m.partner >= 0 {
		p := r.all[m.partner]
		p.clock = s.clock
		p.op = &op{at: p.at + " (done)"}
	}
	if g.then != nil {
		next.value = g.then(r, s)
	}
	r.log = append(r.log, logged{g, g.at, other})
	if r.streak++; g != r.now.Load() {
		r.streak = 0
	}
	if r.steps++; r.Ticks {
		time.Sleep(time.Microsecond)
	}
	progress.Add(1)
	r.resume(g, next)
	r.receive(s)
	if g.busy.Load() {
		Outside(g.at + " waits inside the standard library")
	}
}

// resume lets a goroutine go on.
func (r *run) resume(g *goroutine, next grant) {
	g.parked, g.arrived = false, 0
	hide()
	defer show()
	r.now.Store(g)
	g.busy.Store(true)
	g.turn <- next
}

// pass lets time pass until something is possible. It returns false if nothing ever is.
func (r *run) pass() bool {
	const most = 1000 // of a ticker that nobody needs
	idle := len(r.moves()) == 0
	for n := 0; len(r.alarms) > 0 && n < most; n++ {
		slices.SortFunc(r.alarms, func(a, b alarm) int { return a.Compare(b.Time) })
		next := r.alarms[0]
		if r.alarms = r.alarms[1:]; next.every > 0 {
			r.alarms = append(r.alarms, alarm{next.Add(next.every), next.every})
		}
		time.Sleep(time.Until(next.Time))
		if idle {
			r.pause()
		}
		for _, g := range r.all {
			g.clock = r.everything()
		}
		r.receive(nil)
		if len(r.moves()) > 0 {
			return true
		}
	}
	return false
}

// rest lets a goroutine go on that waits for the end of all others in Rest.
func (r *run) rest() bool {
	r.resting = slices.ContainsFunc(r.all, func(g *goroutine) bool { return g.parked && g.rests })
	return r.resting
}

// stuck reports the goroutines that wait forever.
func (r *run) stuck() {
	var who []string
	for _, g := range r.all {
		if g.parked {
			who = append(who, fmt.Sprintf("%s, at %s", g.name(), g.at))
		}
	}
	if len(who) > 0 {
		r.fault = "waits forever:\n  " + strings.Join(who, "\n  ")
	}
}

func (g *goroutine) name() string {
	if g.id == 0 {
		return "g0 (the test)"
	}
	return fmt.Sprintf("g%d (%s)", g.id, g.from)
}

// end ends the goroutines that are left, one after the other, so that they do not use memory.
func (r *run) end() {
	for i := 0; i < len(r.all); i++ {
		g := r.all[i]
		if !g.parked {
			continue
		}
		r.resume(g, grant{end: true})
		synctest.Wait()
		hear()
		for len(r.in) > 0 { // goroutines that were started by a deferred function
			if c := <-r.in; c.goroutine.op == nil {
				c.goroutine.op, c.parked = c.op, true
				r.all = append(r.all, c.goroutine)
			}
		}
	}
}
