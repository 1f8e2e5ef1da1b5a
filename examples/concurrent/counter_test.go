package concurrent

import (
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mc/modeltest"
)

// testCounter tests the functions that start returns against counterSpec.
func testCounter(t *testing.T, start func(t testing.TB) (next func() uint8)) {
	t.Helper()
	modeltest.Concurrent(t, counterSpec, modeltest.Adapter[func() uint8, number]{
		New: func(t testing.TB, _ number) func() uint8 { return start(t) },
		Do:  modeltest.Steps{"Next": func(next func() uint8) uint8 { return next() }},
	})
}

// An update is lost between two atomic operations in one statement.
func TestBugAtomicStatement(t *testing.T) {
	modeltest.Concurrent(t, sumSpec, modeltest.Adapter[*atomic.Int32, number]{
		New:  func(testing.TB, number) *atomic.Int32 { return new(atomic.Int32) },
		Do:   modeltest.Steps{"Add": func(n *atomic.Int32) { n.Store(n.Load() + 1) }},
		Read: func(n *atomic.Int32) number { return number{uint8(n.Load())} },
	})
}

// swept is a counter with a goroutine that takes its lock every second.
type swept struct {
	mu     sync.Mutex
	n      uint8
	sweeps int
}

func newSwept(t testing.TB) *swept {
	c, stop := new(swept), make(chan struct{})
	t.Cleanup(func() { close(stop) })
	go func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				c.mu.Lock()
				c.sweeps++
				c.mu.Unlock()
			}
		}
	}()
	return c
}

// Next reads and writes in two locked sections. The janitor is harmless.
func TestBugBesideJanitor(t *testing.T) {
	testCounter(t, func(t testing.TB) func() uint8 {
		c := newSwept(t)
		return func() uint8 {
			c.mu.Lock()
			n := c.n + 1
			c.mu.Unlock()
			c.mu.Lock()
			c.n = n
			c.mu.Unlock()
			return n
		}
	})
}

func TestOKJanitor(t *testing.T) {
	testCounter(t, func(t testing.TB) func() uint8 {
		c := newSwept(t)
		return func() uint8 {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.n++
			return c.n
		}
	})
}

var replies = sync.Pool{New: func() any { return make(chan uint8, 1) }}

// Reply channels come from a package-level sync.Pool, so they outlive the system.
func TestOKPool(t *testing.T) {
	testCounter(t, func(testing.TB) func() uint8 {
		var n atomic.Int32
		return func() uint8 {
			reply := replies.Get().(chan uint8)
			defer replies.Put(reply)
			go func() { reply <- uint8(n.Add(1)) }()
			return <-reply
		}
	})
}

// The calls block inside the standard library, which has no yields.
func TestOKPipe(t *testing.T) {
	testCounter(t, func(t testing.TB) func() uint8 {
		r, w := io.Pipe()
		t.Cleanup(func() { r.Close() })
		go func() {
			for n := uint8(1); ; n++ {
				if _, err := w.Write([]byte{n}); err != nil {
					return
				}
			}
		}()
		return func() uint8 {
			var n [1]byte
			_, _ = r.Read(n[:]) // after an error, 0 is not allowed
			return n[0]
		}
	})
}

// A call sleeps while it holds a lock. This would stop the clock of testing/synctest.
func TestOKSleepLocked(t *testing.T) {
	testCounter(t, func(testing.TB) func() uint8 {
		var mu sync.Mutex
		var n uint8
		return func() uint8 {
			mu.Lock()
			defer mu.Unlock()
			time.Sleep(time.Millisecond)
			n++
			return n
		}
	})
}

// batched is a counter that collects calls, and answers them after 50 ms.
type batched struct {
	mu    sync.Mutex
	n     uint8
	batch []chan uint8
}

func (c *batched) next() uint8 {
	reply := make(chan uint8, 1)
	c.mu.Lock()
	c.batch = append(c.batch, reply)
	if len(c.batch) == 1 {
		time.AfterFunc(50*time.Millisecond, c.flush)
	}
	c.mu.Unlock()
	return <-reply
}

func (c *batched) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, reply := range c.batch {
		c.n++
		reply <- c.n
	}
	c.batch = nil
}

func TestOKTimer(t *testing.T) {
	testCounter(t, func(testing.TB) func() uint8 { return new(batched).next })
}
