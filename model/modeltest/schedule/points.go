package schedule

import (
	"reflect"
	"sync"
	"unsafe"
)

// The functions of this file take the place of operations in rewritten code. Without a search, they do what the
// operation does.

// Recv is <-c.
func Recv[C ~<-chan T | ~chan T, T any](at string, c C) T { v, _ := Recv2(at, c); return v }

// Recv2 is v, ok := <-c.
func Recv2[C ~<-chan T | ~chan T, T any](at string, c C) (T, bool) {
	if current() == nil {
		v, ok := <-c
		return v, ok
	}
	r := RecvC(c)
	Select(at, false, r)
	return r.V, r.OK
}

// Ranger is a loop over a channel.
type Ranger[T any] struct {
	next func() (T, bool)
	V    T
}

// Range is range c.
func Range[C ~<-chan T | ~chan T, T any](at string, c C) *Ranger[T] {
	return &Ranger[T]{next: func() (T, bool) { return Recv2(at, c) }}
}

// Next receives the next value. It reports whether there is one.
func (r *Ranger[T]) Next() (ok bool) { r.V, ok = r.next(); return ok }

// Send is c <- v.
func Send[C ~chan<- T | ~chan T, T any](at string, c C) func(T) {
	return func(v T) {
		if current() == nil {
			c <- v
			return
		}
		Select(at, false, SendC(c)(v))
	}
}

// Close is close(c).
func Close[C ~chan<- T | ~chan T, T any](at string, c C) {
	change(at, use{pointer(c), alone}, func(x *object) any { x.closed = true; return nil })
	close(c)
}

func pointer[C any](c C) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&c)) }

// Case is a case of a select statement.
type Case interface {
	side() *end
	ready(r *run) bool // whether it can take place without a partner
	do(with Case)      // with the partner, or nil
	native() reflect.SelectCase
	set(v reflect.Value, ok bool)
}

// end is the end of a channel that a case uses. Its address orders the case and its partner for the race detector.
type end struct {
	key      unsafe.Pointer
	sends    bool
	buffered bool
	signal   bool // whether it receives from a channel that may belong to a context
}

func (e *end) side() *end { return e }

// meets reports whether two cases can be partners.
func (e *end) meets(o *end) bool { return e.key == o.key && e.sends != o.sends && !e.buffered }

// RecvCase receives V.
type RecvCase[T any] struct {
	end
	c  <-chan T
	V  T
	OK bool
}

// RecvC is case <-c.
func RecvC[C ~<-chan T | ~chan T, T any](c C) *RecvCase[T] {
	_, signal := any(c).(<-chan struct{})
	return &RecvCase[T]{end: end{pointer(c), false, cap(c) > 0, signal}, c: c}
}

func (r *RecvCase[T]) ready(run *run) bool {
	x := run.object(r.key)
	if len(r.c) > 0 || x.closed || x.held != nil {
		return true
	}
	hide()
	defer show()
	select { // package time sends, or package context has closed it
	case v, ok := <-r.c:
		if x.closed = !ok; ok {
			x.held = &SendCase[T]{v: v}
		}
		return true
	default:
		return false
	}
}

func (r *RecvCase[T]) do(from Case) {
	if from == nil {
		r.V, r.OK = <-r.c
		return
	}
	acquire(unsafe.Pointer(from.side()))
	r.take(from.(*SendCase[T]))
}

func (r *RecvCase[T]) native() reflect.SelectCase {
	return reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(r.c)}
}

func (r *RecvCase[T]) set(v reflect.Value, ok bool) { r.V, _ = v.Interface().(T); r.OK = ok }

//go:norace
func (r *RecvCase[T]) take(s *SendCase[T]) { r.V, r.OK = s.v, true }

// SendCase sends a value.
type SendCase[T any] struct {
	end
	c chan<- T
	v T
}

// SendC is case c <- v.
func SendC[C ~chan<- T | ~chan T, T any](c C) func(T) *SendCase[T] {
	return func(v T) *SendCase[T] { return &SendCase[T]{end{pointer(c), true, cap(c) > 0, false}, c, v} }
}

func (s *SendCase[T]) ready(r *run) bool { return len(s.c) < cap(s.c) || r.object(s.key).closed }

func (s *SendCase[T]) do(to Case) {
	if to == nil {
		s.c <- s.v
		return
	}
	acquire(unsafe.Pointer(to.side()))
}

func (s *SendCase[T]) native() reflect.SelectCase {
	return reflect.SelectCase{Dir: reflect.SelectSend, Chan: reflect.ValueOf(s.c), Send: reflect.ValueOf(&s.v).Elem()}
}

func (s *SendCase[T]) set(reflect.Value, bool) {}

// Select returns the index of the case that takes place, or -1 for default.
func Select(at string, dflt bool, cases ...Case) int {
	if current() == nil {
		all := make([]reflect.SelectCase, len(cases))
		for i, c := range cases {
			all[i] = c.native()
		}
		if dflt {
			all = append(all, reflect.SelectCase{Dir: reflect.SelectDefault})
		}
		i, v, ok := reflect.Select(all)
		if i == len(cases) {
			return -1
		}
		cases[i].set(v, ok)
		return i
	}
	for _, c := range cases {
		release(unsafe.Pointer(c.side()))
	}
	next := park(&op{at: at, cases: cases, dflt: dflt})
	if next.kase >= 0 {
		cases[next.kase].do(next.from)
	}
	return next.kase
}

// Locks. A goroutine does not ask for a lock until it is free.

// TryLocks is set by code that uses TryLock. Otherwise, nobody can see whether a lock is taken, and there need
// not be a point before Unlock.
var TryLocks bool

// free reports whether a lock can be taken, and leaves it as it is.
func free(tryLock func() bool, unlock func()) bool {
	hide()
	defer show()
	ok := tryLock()
	if ok {
		unlock()
	}
	return ok
}

// Lock is m.Lock().
func Lock(at string, m *sync.Mutex) {
	park(&op{at: at, uses: []use{{unsafe.Pointer(m), alone}}, ready: func(*run) bool { return free(m.TryLock, m.Unlock) }})
	m.Lock()
}

// Unlock is m.Unlock().
func Unlock(at string, m *sync.Mutex) {
	unlock(at, use{unsafe.Pointer(m), done}, m.Unlock, func() bool { return free(m.TryLock, m.Unlock) })
}

// unlock calls do and notes that a lock becomes free. If it is free already, the run fails: do would end the process.
func unlock(at string, u use, do func(), free func() bool) {
	switch g := current(); {
	case g == nil:
		do()
	case !free():
		if TryLocks && !g.ending {
			park(&op{at: at, uses: []use{{u.key, alone}}})
		}
		g.notes = append(g.notes, note{use: u})
		do()
	case !g.ending:
		Fail("fatal error: unlock of unlocked mutex at " + at)
	}
}

// WLock is m.Lock().
func WLock(at string, m *sync.RWMutex) {
	k := unsafe.Pointer(m)
	writers := unsafe.Add(k, 1) // a writer that waits keeps new readers out
	change(at, use{writers, counts}, func(x *object) any { x.n++; return nil })
	park(&op{at: at, uses: []use{{k, alone}}, ready: func(*run) bool { return free(m.TryLock, m.Unlock) },
		then: func(r *run, _ *step) any { r.object(writers).n--; return nil }})
	m.Lock()
}

// WUnlock is m.Unlock().
func WUnlock(at string, m *sync.RWMutex) {
	unlock(at, use{unsafe.Pointer(m), done}, m.Unlock, func() bool { return free(m.TryRLock, m.RUnlock) })
}

// RLock is m.RLock().
func RLock(at string, m *sync.RWMutex) {
	k := unsafe.Pointer(m)
	writers := unsafe.Add(k, 1)
	park(&op{at: at, uses: []use{{k, reads}, {writers, reads}}, ready: func(r *run) bool { return r.object(writers).n == 0 && free(m.TryRLock, m.RUnlock) }})
	m.RLock()
}

// RUnlock is m.RUnlock().
func RUnlock(at string, m *sync.RWMutex) {
	unlock(at, use{unsafe.Pointer(m), rdone}, m.RUnlock, func() bool { return free(m.TryLock, m.Unlock) })
}

// LockerLock is l.Lock().
func LockerLock(at string, l sync.Locker) {
	switch l := l.(type) {
	case *sync.Mutex:
		Lock(at, l)
	case *sync.RWMutex:
		WLock(at, l)
	default:
		l.Lock() // of an instrumented type, or a read lock
	}
}

// LockerUnlock is l.Unlock().
func LockerUnlock(at string, l sync.Locker) {
	switch l := l.(type) {
	case *sync.Mutex:
		Unlock(at, l)
	case *sync.RWMutex:
		WUnlock(at, l)
	default:
		l.Unlock()
	}
}
