package schedule

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// At is a point before an operation on *p, such as an atomic one.
func At[T any](at string, p *T) *T {
	park(&op{at: at, uses: []use{{unsafe.Pointer(p), alone}}})
	return p
}

// Reads is a point before an operation that reads *p.
func Reads[T any](at string, p *T) *T {
	park(&op{at: at, uses: []use{{unsafe.Pointer(p), reads}}})
	return p
}

// Started is a point after a go statement, which only matters to programs with a data race.
func Started() { park(&op{}) }

// Yield is runtime.Gosched().
func Yield(at string) { park(&op{at: at, yields: true}) }

// Idle is synctest.Wait().
func Idle(at string) { park(&op{at: at, idle: true}) }

// CondWait is c.Wait().
func CondWait(at string, c *sync.Cond) {
	g := current()
	if g == nil {
		c.Wait()
		return
	}
	k := unsafe.Pointer(c)
	change(at, use{k, alone}, func(x *object) any {
		x.waiting = append(x.waiting, g)
		return nil
	})
	LockerUnlock(at, c.L)
	park(&op{at: at, ready: func(*run) bool { return g.woken }, then: func(*run, *step) any { g.woken = false; return nil }})
	acquire(k)
	LockerLock(at, c.L)
}

// Signal is c.Signal().
func Signal(at string, c *sync.Cond) { wake(at, c, 1); c.Signal() }

// Broadcast is c.Broadcast().
func Broadcast(at string, c *sync.Cond) { wake(at, c, 1<<30); c.Broadcast() }

func wake(at string, c *sync.Cond, most int) {
	k := unsafe.Pointer(c)
	release(k)
	park(&op{at: at, uses: []use{{k, alone}}, then: func(r *run, s *step) any {
		x := r.object(k)
		n := min(most, len(x.waiting))
		for _, g := range x.waiting[:n] {
			g.woken, g.clock = true, join(g.clock, s.clock)
		}
		x.waiting = x.waiting[n:]
		return nil
	}})
}

// Add is w.Add(n). Under control, the counter of w is that of the controller: package testing/synctest forbids to
// use a WaitGroup in several schedules.
func Add(at string, w *sync.WaitGroup, n int) {
	k := unsafe.Pointer(w)
	switch g := current(); {
	case g == nil:
		w.Add(n)
	case n < 0:
		release(k)
		g.notes = append(g.notes, note{use{k, done}, n})
	default:
		first := change(at, use{k, counts}, func(x *object) bool {
			x.n += n
			return x.n == n
		})
		if first {
			read(k) // the race detector knows from it that the first Add must come before Wait
		}
	}
}

// Done is w.Done().
func Done(at string, w *sync.WaitGroup) { Add(at, w, -1) }

// Wait is w.Wait().
func Wait(at string, w *sync.WaitGroup) {
	g := current()
	if g == nil {
		w.Wait()
		return
	}
	k := unsafe.Pointer(w)
	waited := false // written and read by the controller
	last := park(&op{at: at, uses: []use{{k, waits}}, ready: func(r *run) bool {
		waited = waited || r.object(k).n > 0
		return r.object(k).n == 0
	}, then: func(r *run, _ *step) any {
		return waited && !slices.ContainsFunc(r.all, func(o *goroutine) bool { return o != g && o.parked && slices.Contains(o.uses, use{k, waits}) })
	}}).value.(bool)
	if last {
		write(k)
	}
	acquire(k)
}

// Go is w.Go(f).
func Go(at string, w *sync.WaitGroup, f func()) {
	Add(at, w, 1)
	go Func(at, func() {
		defer Done(at, w)
		f()
	})()
}

// OnceDo is o.Do(f).
func OnceDo(at string, o *sync.Once, f func()) {
	if g := current(); g != nil { // a second caller waits until the first has ended
		k := unsafe.Pointer(o)
		first := park(&op{at: at, uses: []use{{k, alone}}, ready: func(r *run) bool { return r.object(k).n != 1 }, then: func(r *run, _ *step) any {
			x := r.object(k)
			x.n = max(x.n, 1)
			return x.n == 1
		}}).value.(bool)
		if first {
			defer func() { g.notes = append(g.notes, note{use{k, done}, 1}) }()
		}
	}
	o.Do(f)
}

// OnceFunc is sync.OnceFunc(f).
func OnceFunc(at string, f func()) func() {
	g := OnceValue(at, func() bool { f(); return true })
	return func() { g() }
}

// OnceValue is sync.OnceValue(f).
func OnceValue[T any](at string, f func() T) func() T {
	g := OnceValues(at, func() (T, bool) { return f(), true })
	return func() T { v, _ := g(); return v }
}

// OnceValues is sync.OnceValues(f).
func OnceValues[T, U any](at string, f func() (T, U)) func() (T, U) {
	g := sync.OnceValues(f)
	var o sync.Once
	return func() (T, U) {
		OnceDo(at, &o, func() { g() })
		return g()
	}
}

// Get is p.Get(). Each schedule begins with an empty pool.
func Get(at string, p *sync.Pool) any {
	if current() == nil {
		return p.Get()
	}
	k := unsafe.Pointer(p)
	v := change(at, use{k, alone}, func(x *object) any {
		if len(x.pool) == 0 {
			return nil
		}
		v := x.pool[len(x.pool)-1]
		x.pool = x.pool[:len(x.pool)-1]
		return v
	})
	acquire(k)
	if v == nil && p.New != nil {
		return p.New()
	}
	return v
}

// Put is p.Put(v).
func Put(at string, p *sync.Pool, v any) {
	if current() == nil {
		p.Put(v)
		return
	}
	k := unsafe.Pointer(p)
	release(k)
	change(at, use{k, alone}, func(x *object) any {
		x.pool = append(x.pool, v)
		return nil
	})
}

// alarm is the time when a timer strikes.
type alarm struct {
	time.Time
	every time.Duration // for a ticker
}

// In returns d, after which a timer strikes.
func In(d time.Duration) time.Duration { remind(alarm{time.Now().Add(d), 0}); return d }

// Every returns d, the period of a ticker.
func Every(d time.Duration) time.Duration { remind(alarm{time.Now().Add(d), d}); return d }

// On returns t, when a context ends.
func On(t time.Time) time.Time { remind(alarm{t, 0}); return t }

func remind(a alarm) {
	if g := current(); g != nil {
		g.alarms = append(g.alarms, a)
	}
}

// Sleep is time.Sleep(d).
func Sleep(at string, d time.Duration) {
	if current() == nil {
		time.Sleep(d)
		return
	}
	until := time.Now().Add(In(d))
	park(&op{at: at, yields: true, ready: func(*run) bool { return !time.Now().Before(until) }})
}

// Stop is t.Stop().
func Stop(at string, t *time.Timer) bool {
	struck := t.C != nil && change(at, use{pointer(t.C), alone}, func(x *object) bool { // its value is lost
		had := x.held != nil
		x.held = nil
		return had
	})
	return t.Stop() || struck
}

// Reset is t.Reset(d).
func Reset(at string, t *time.Timer, d time.Duration) bool {
	active := Stop(at, t)
	return t.Reset(In(d)) || active
}

// Func is f for a function that starts goroutines with it.
func Func(at string, f func()) func() {
	t := Spawn(at)
	return func() { defer t.Start()(); f() }
}

// Ctx is a point before an operation that reads whether c has ended.
func Ctx[C context.Context](at string, c C) C {
	park(&op{at: at, uses: []use{{contexts, reads}}})
	return c
}

// Cancel returns its arguments, with a point before cancel.
func Cancel(c context.Context, cancel context.CancelFunc) (context.Context, context.CancelFunc) {
	return c, func() { endContext("cancel"); cancel() }
}

// CancelCause returns its arguments, with a point before cancel.
func CancelCause(c context.Context, cancel context.CancelCauseFunc) (context.Context, context.CancelCauseFunc) {
	return c, func(err error) { endContext("cancel"); cancel(err) }
}

// AfterFunc is context.AfterFunc(c, f).
func AfterFunc(at string, c context.Context, f func()) func() bool {
	park(&op{at: at, uses: []use{{contexts, alone}}})
	stop := context.AfterFunc(c, Func(at, f))
	return func() bool { endContext("stop of AfterFunc"); return stop() }
}

func endContext(what string) {
	if current() == nil {
		return
	}
	var pcs [8]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	f, more := frames.Next()
	for more && strings.Contains(f.Function, "/schedule.") {
		f, more = frames.Next()
	}
	park(&op{at: fmt.Sprintf("%s:%d %s", filepath.Base(f.File), f.Line, what), uses: []use{{contexts, alone}}})
}

// frame is a test or subtest that runs under control.
type frame struct {
	name     string
	mu       sync.Mutex
	cleanups []func()
	ctx      context.Context
	cancel   context.CancelFunc
}

// run runs f and then the functions that it has passed to Cleanup.
func (b *frame) run(f func()) {
	b.ctx, b.cancel = context.WithCancel(context.Background())
	defer func() {
		b.cancel()
		for {
			b.mu.Lock()
			n := len(b.cleanups)
			if n == 0 {
				b.mu.Unlock()
				return
			}
			last := b.cleanups[n-1]
			b.cleanups = b.cleanups[:n-1]
			b.mu.Unlock()
			last()
		}
	}()
	f()
}

// Run is t.Run(name, f), which a bubble forbids.
func Run(at string, t *testing.T, name string, f func(*testing.T)) bool {
	g := current()
	if g == nil {
		return t.Run(name, f)
	}
	before := t.Failed()
	outer := g.test
	g.test = &frame{name: outer.name + "/" + strings.ReplaceAll(name, " ", "_")}
	inner := g.test
	var w sync.WaitGroup
	Go(at, &w, func() { inner.run(func() { f(t) }) })
	g.test = outer
	Wait(at, &w)
	return before || !t.Failed()
}

// Name is t.Name().
func Name(_ string, t testing.TB) string {
	if g := current(); g != nil {
		return g.test.name
	}
	return t.Name()
}

// Cleanup is t.Cleanup(f). The function must run under control, too.
func Cleanup(_ string, t testing.TB, f func()) {
	g := current()
	if g == nil {
		t.Cleanup(f)
		return
	}
	g.test.mu.Lock()
	defer g.test.mu.Unlock()
	g.test.cleanups = append(g.test.cleanups, f)
}

// Context is t.Context().
func Context(_ string, t testing.TB) context.Context {
	if g := current(); g != nil {
		return g.test.ctx
	}
	return t.Context()
}

// Parallel is t.Parallel(). Under control, tests run one after the other.
func Parallel(_ string, t *testing.T) {
	if current() == nil {
		t.Parallel()
	}
}

// Deadline is t.Deadline(), which a bubble forbids.
func Deadline(_ string, t *testing.T) (time.Time, bool) {
	if current() == nil {
		return t.Deadline()
	}
	return time.Time{}, false
}

// Bubble is synctest.Test(t, f).
func Bubble(at string, t *testing.T, f func(*testing.T)) {
	if current() == nil {
		synctest.Test(t, f)
	} else {
		Run(at, t, "", f)
	}
}
