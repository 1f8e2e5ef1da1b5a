package schedule

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"
)

// op is what a goroutine does at a point, as soon as the search lets it go on.
type op struct {
	at     string
	uses   []use
	ready  func(*run) bool       // nil if the operation is always possible
	then   func(*run, *step) any // called by the controller when the operation takes place
	cases  []Case                // of an operation on channels
	dflt   bool                  // whether a select has a default case
	idle   bool                  // whether it waits until nothing else is possible
	yields bool                  // whether it lets others go first
	rests  bool                  // whether it is Rest
	// The rest describes what has happened since the last point.
	notes  []note
	alarms []alarm
	ended  bool
	fault  string
}

// use says how an operation uses something that goroutines share, such as a lock.
type use struct {
	key unsafe.Pointer
	how how
}

// how tells which operations on the same key can change places without any effect.
type how uint8

const (
	alone  how = iota // none
	reads             // reads
	counts            // WaitGroup.Add
	waits             // WaitGroup.Wait
	// An operation of the following kinds makes others possible. It never changes places with them.
	done  // Unlock, WaitGroup.Done, the end of Once.Do
	rdone // RUnlock
	hows
)

// conflict reports whether the order of two operations on the same key matters.
func conflict(a, b how) bool {
	switch {
	case a == b:
		return a == alone
	case min(a, b) == reads && max(a, b) == rdone, min(a, b) == counts && max(a, b) == done:
		return false
	}
	return min(a, b) < done
}

// note is an operation without a point: it makes others possible, and cannot wait.
type note struct {
	use
	n int // for WaitGroup.Done
}

// goroutine is one of the goroutines under control.
type goroutine struct {
	id     int // in the order of their beginnings
	seq    int // of the go statement
	from   string
	turn   chan grant
	busy   atomic.Bool // whether it runs
	notes  []note
	alarms []alarm
	ending bool
	test   *frame // that it belongs to

	// The rest belongs to the controller.
	*op
	parked  bool
	matched *grant // the other side of the channel has acted
	arrived int    // when it was certain that it waits: the number of a pause; 0 if it is not
	woken   bool   // by a sync.Cond
	clock   clock
}

// grant lets a goroutine go on.
type grant struct {
	kase  int  // the chosen case, or -1
	from  Case // the other side of the channel, or nil
	value any  // result of op.then
	end   bool
}

type stop struct {
	*goroutine
	*op
}

var running atomic.Pointer[run]

// current returns the goroutine that calls it, or nil if it is not under control. Then, operations do what they
// always do. Within a bubble, it is the year 2000.
func current() *goroutine {
	hide()
	defer show()
	r := running.Load()
	if r == nil || time.Now().Year() > 2020 {
		return nil
	}
	return r.now.Load()
}

// park stops the current goroutine until it may go on.
func park(o *op) grant {
	g := current()
	if g == nil {
		return grant{kase: -1}
	}
	return g.stop(o)
}

// change is a point before an operation that never waits. The controller applies it to its own object for the
// key. Without a search, the result is zero.
func change[T any](at string, u use, apply func(x *object) T) T {
	result, _ := park(&op{at: at, uses: []use{u}, then: func(r *run, _ *step) any { return apply(r.object(u.key)) }}).value.(T)
	return result
}

func (g *goroutine) stop(o *op) grant {
	if g.ending {
		runtime.Goexit()
	}
	o.notes, g.notes = g.notes, nil
	o.alarms, g.alarms = g.alarms, nil
	tell()
	hide()
	if !g.busy.CompareAndSwap(true, false) {
		Outside(o.at + ": a goroutine that the standard library has started")
	}
	running.Load().in <- stop{g, o}
	if o.ended {
		show()
		return grant{}
	}
	next := <-g.turn
	show()
	if next.end {
		hear()
		g.ending = true
		runtime.Goexit()
	}
	return next
}

// Token is a goroutine that does not run yet.
type Token struct {
	seq  int
	from string
	test *frame
}

// Spawn is called before a goroutine is started.
func Spawn(at string) *Token {
	g := current()
	if g == nil {
		return nil
	}
	hide()
	defer show()
	return &Token{int(running.Load().seq.Add(1)), at, g.test}
}

// Start is called at the beginning of the goroutine, and what it returns at its end.
func (t *Token) Start() func() {
	if t == nil {
		return func() {}
	}
	g := &goroutine{seq: t.seq, from: t.from, turn: make(chan grant), test: t.test}
	g.busy.Store(true)
	g.stop(&op{at: t.from})
	return func() {
		if p := recover(); p != nil && !g.ending {
			g.stop(&op{at: "panic", fault: fmt.Sprintf("panic: %v\n%s", p, Frames(string(debug.Stack())))})
		}
		if !g.ending {
			g.stop(&op{at: "end", ended: true})
		}
		tell()
	}
}

// Frames returns the frames of a stack that belong to the code under test.
func Frames(stack string) string {
	var lines []string
	all := strings.Split(stack, "\n")
	for i := 1; i+1 < len(all); i += 2 {
		if !harness.MatchString(all[i]) {
			lines = append(lines, "    "+all[i], "    "+all[i+1])
		}
	}
	return strings.Join(lines, "\n")
}

var harness = regexp.MustCompile(`^(runtime|panic\(|testing\.|reflect\.|internal/)|/schedule\.|/modeltest\.(\(\*)?(behaviour|driver|concurrent|request|bind)\b`)

// Fail ends the run with a fault.
func Fail(fault string) {
	if g := current(); g != nil {
		g.stop(&op{at: "fault", fault: fault})
	}
}
