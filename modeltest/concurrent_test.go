package modeltest

import (
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"mc/model"
)

// counting is the spec of a counter that stops at 3. Wait waits until the counter is at least 2.
var counting = model.Define("counter", "", func(*model.Config) *model.Spec[number] {
	n := model.Between[uint8]("n", 1, 3)
	return &model.Spec[number]{Init: []number{{}}, Actions: []model.Action[number]{
		model.Act1("Add", n, func(s *number, n uint8) bool { return s.N < 3 && n == s.N+1 }, func(s *number, _ uint8) { s.N++ }),
		model.Act("Wait", func(s *number) bool { return s.N >= 2 }, func(*number) {}),
	}}
})

type counter struct {
	mu     sync.Mutex
	more   *sync.Cond
	n      uint8
	faults faults
}

type faults struct{ torn, silent, lost, hangs, panics bool }

func (c *counter) add() (n uint8) {
	c.mu.Lock()
	n = c.n + 1
	if c.faults.torn {
		c.mu.Unlock()
		runtime.Gosched()
		c.mu.Lock()
	}
	if !c.faults.lost || n != 3 {
		c.n = n
	}
	c.mu.Unlock()
	if c.faults.hangs && n == 2 {
		c.mu.Lock()
	}
	if !c.faults.silent {
		c.more.Broadcast()
	}
	return n
}

func (c *counter) wait() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.n < 2 {
		if c.faults.panics {
			panic("too early")
		}
		c.more.Wait()
	}
}

// atOnce calls Concurrent with few runs and returns what it reports.
func atOnce[Sys, S any](t *testing.T, e *model.Entry, a Adapter[Sys, S]) *fakeT {
	a.Runs = 2000
	return reported(t, func(t testing.TB) { Concurrent(t, e, a) })
}

// TestConcurrent tests counters with different faults. The package examples has tests with yields.
func TestConcurrent(t *testing.T) {
	for name, c := range map[string]struct {
		faults
		want []string
	}{
		"correct": {faults{}, []string{"no failure in 2000 runs", "Other schedules may fail.", "has no yields", `-toolexec="$PWD/yields"`}},
		"torn": {faults{torn: true}, []string{
			"counter: the calls are not linearizable\n", "    goroutine 1   goroutine 2\n    Add\n    │             Add\n", "returns n=1",
			"✗ Add(n=1) is impossible; the spec allows Add(n=2)\n", "MODELTEST=counter:0:/0,0 ",
		}},
		"silent": {faults{silent: true}, []string{
			"counter: Wait waits forever\n", "has not returned", "✗ the spec allows Wait\n",
			"[sync.Cond.Wait]", "(*counter).wait\n", "concurrent_test.go:",
		}},
		"lost":   {faults{lost: true}, []string{"no linearization leads to the state of the system\n", "✗ N: the system has 2, the spec has 3\n"}},
		"hangs":  {faults{hangs: true}, []string{" waits forever\n", "[sync.Mutex.Lock]"}},
		"panics": {faults{panics: true}, []string{"counter: Wait panics: too early\n", "ends abnormally", "concurrent_test.go:"}},
	} {
		t.Run(name, func(t *testing.T) {
			a := Adapter[*counter, number]{
				New: func(testing.TB, number) *counter {
					x := &counter{faults: c.faults}
					x.more = sync.NewCond(&x.mu)
					return x
				},
				Do:    Steps{"Add": (*counter).add, "Wait": (*counter).wait},
				Read:  (*counter).read,
				Waits: []string{"Wait"},
			}
			if c.silent || c.hangs {
				a.Timeout = time.Second / 2
			}
			first := atOnce(t, counting, a)
			wantReport(t, first, c.faults != faults{}, c.want...)
			if _, again, found := strings.Cut(first.text.String(), "MODELTEST="); found {
				t.Setenv(repeatVariable, strings.Fields(again)[0])
				wantReport(t, atOnce(t, counting, a), true, c.want[0])
			}
		})
	}
}

func (c *counter) read() number {
	c.mu.Lock()
	defer c.mu.Unlock()
	return number{c.n}
}

// TestNothingAtOnce has a spec in which no call is possible after another one.
func TestNothingAtOnce(t *testing.T) {
	e := model.Define("once", "", func(*model.Config) *model.Spec[number] {
		return &model.Spec[number]{Init: []number{{}}, Actions: []model.Action[number]{
			model.Act("Close", func(s *number) bool { return s.N == 0 }, func(s *number) { s.N = 1 }),
		}}
	})
	a := Adapter[int, number]{New: func(testing.TB, number) int { return 0 }, Do: Steps{"Close": func(int) {}}}
	wantReport(t, atOnce(t, e, a), true, "nothing was checked")
}

// TestInternalStepFirst has calls that are only possible after a step of a goroutine of the system.
func TestInternalStepFirst(t *testing.T) {
	e := model.Define("server", "", func(*model.Config) *model.Spec[number] {
		return &model.Spec[number]{Init: []number{{}}, Actions: []model.Action[number]{
			model.Do("Start", func(s *number) { s.N = 1 }),
			model.Act("Ask", func(s *number) bool { return s.N == 1 }, func(*number) {}),
		}}
	})
	a := Adapter[*counter, number]{
		New: func(testing.TB, number) *counter {
			c := &counter{faults: faults{silent: true}}
			go c.add()
			return c
		},
		Do: Steps{"Ask": func(c *counter) {
			if c.read().N == 0 {
				panic("not started")
			}
		}},
		Internal: []string{"Start"},
	}
	wantReport(t, atOnce(t, e, a), true, "never reached a state", "nothing was checked")
	a.Read = (*counter).read
	wantReport(t, atOnce(t, e, a), false, "no failure in")
}

// TestOtherChoice has a correct system that never chooses the way to some state of the spec. It must not receive
// the calls that are possible only there.
func TestOtherChoice(t *testing.T) {
	e := model.Define("fork", "", func(*model.Config) *model.Spec[number] {
		way := model.Between[uint8]("way", 1, 2)
		return &model.Spec[number]{Init: []number{{}}, Actions: []model.Action[number]{
			model.Act1("Choose", way, func(s *number, _ uint8) bool { return s.N == 0 }, func(s *number, way uint8) { s.N = way }),
			model.Act1("Walk", way, func(s *number, way uint8) bool { return s.N == way }, func(*number, uint8) {}),
		}}
	})
	a := Adapter[int, number]{
		New: func(testing.TB, number) int { return 0 },
		Do:  Steps{"Choose": func(int) uint8 { return 1 }, "Walk": func(int, uint8) {}},
	}
	wantReport(t, atOnce(t, e, a), false, "did not reach the state for the calls")
}
