package modeltest

import (
	"errors"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mc/internal/test/testenv"
	"mc/model"
)

// timed is a system with a timer in each state: argument 2 of its table.
type timed struct {
	table
	delays  []time.Duration // by state; 0 stands for a worker that acts at once
	latency time.Duration   // how long a call sleeps before it acts
	refuses *tableCall      // the planted bug, or nil

	at    int
	since time.Time
}

type tableCall struct{ state, k int }

func randomTimed(r *rand.Rand) timed {
	s := timed{table: randomTable(r)}
	delays := []time.Duration{0, 0, time.Millisecond, time.Second, 45 * time.Second, 5 * time.Hour}
	for from, to := range s.to[2] {
		delay := delays[r.IntN(len(delays))]
		if to <= from { // a loop of fast timers would make the test slow
			delay = 20 * time.Minute
		}
		s.delays = append(s.delays, delay)
	}
	return s
}

func (s *timed) read() number {
	for s.to[2][s.at] >= 0 && time.Since(s.since) >= s.delays[s.at] {
		s.since = s.since.Add(s.delays[s.at])
		s.at = s.to[2][s.at]
	}
	return number{uint8(s.at)}
}

func (s *timed) call(k uint8) error {
	time.Sleep(s.latency)
	s.read()
	hasBug := s.refuses != nil && *s.refuses == tableCall{s.at, int(k)}
	if hasBug || s.to[k][s.at] < 0 {
		return errors.New("refused")
	}
	s.at = s.to[k][s.at]
	s.since = time.Now()
	return nil
}

// possibleCalls lists the calls in each state that the system reaches, and stays in for some time.
func (s *timed) possibleCalls() (calls []tableCall) {
	reached := map[int]bool{}
	var visit func(state int)
	visit = func(state int) {
		if state < 0 || reached[state] {
			return
		}
		reached[state] = true
		visit(s.to[2][state])
		stays := s.to[2][state] < 0 || s.delays[state] > 0
		for k := range 2 {
			if stays && s.to[k][state] >= 0 {
				calls = append(calls, tableCall{state, k})
				visit(s.to[k][state])
			}
		}
	}
	visit(0)
	return calls
}

// adapter has no random walks, so that no bug is found by luck.
func (s timed) adapter() Adapter[*timed, number] {
	return Adapter[*timed, number]{
		New: func(testing.TB, number) *timed {
			started := s
			started.since = time.Now()
			return &started
		},
		Do:       Steps{"Go": (*timed).call},
		Internal: []string{"Stir"},
		Read:     (*timed).read,
		Budget:   Budget{Walks: -1},
	}
}

// withTimer returns the table's spec, in which argument 2 is the fair action Stir.
func (x *table) withTimer() *model.Definition {
	return model.Define("table", "", func(*model.Config) *model.Spec[number] {
		return &model.Spec[number]{Init: []number{{}}, Actions: []model.Action[number]{
			model.Act1("Go", model.Below[uint8]("k", 2),
				func(s *number, k uint8) bool { return x.to[k][s.N] >= 0 },
				func(s *number, k uint8) { s.N = uint8(x.to[k][s.N]) }),
			model.Act("Stir",
				func(s *number) bool { return x.to[2][s.N] >= 0 },
				func(s *number) { s.N = uint8(x.to[2][s.N]) }).Fair(model.Weak),
		}}
	})
}

// TestWrongRefusals plants a refusal in each possible call of random systems with timers.
func TestWrongRefusals(t *testing.T) {
	planted := 0
	machines := testenv.Size(30, 2000)
	for n := range uint64(machines) {
		system := randomTimed(rand.New(rand.NewPCG(*seed, n)))
		for _, call := range system.possibleCalls() {
			planted++
			system.refuses = &call
			text := driven(t, system.withTimer(), system.adapter()).text.String()
			if !strings.Contains(text, refuses) || strings.Contains(text, "Skip") {
				t.Fatalf("-seed %d, machine %d: got\n%s\nwant the refusal of %+v", *seed, n, text, call)
			}
		}
	}
	t.Logf("found %d refusals", planted)
	if planted < machines {
		t.Errorf("got %d planted refusals, want at least %d", planted, machines)
	}
}

// TestCorrectTimers drives correct random systems, of which the test sees more or less.
func TestCorrectTimers(t *testing.T) {
	for n := range uint64(testenv.Size(30, 1000)) {
		system := randomTimed(rand.New(rand.NewPCG(*seed, n)))
		for _, latency := range []time.Duration{0, 2 * time.Second} {
			for _, read := range []string{"whole", "part", "slow", "none"} {
				system.latency = latency
				a := system.adapter()
				a.Budget = Budget{Walks: 1, Steps: 10}
				switch read {
				case "part":
					a.View = func(s number) number { return number{s.N / 2} }
				case "slow":
					a.Read = func(s *timed) number { defer time.Sleep(time.Second); return s.read() }
				case "none":
					a.Read = nil
				}
				got := driven(t, system.withTimer(), a)
				text := got.text.String()
				mustPass := read == "whole" && latency == 0 && system.possibleCalls() != nil
				if strings.Contains(text, repeatVariable) || mustPass && got.failed {
					t.Fatalf("-seed %d, machine %d, latency %v, read %s:\n%s", *seed, n, latency, read, text)
				}
			}
		}
	}
}

func TestLeftOutCalls(t *testing.T) {
	// Go leads from state 0 to 1 and back, and the timer leads back too.
	x := table{[3][]int{{1, 0}, {-1, -1}, {-1, 0}}}
	for delay, want := range map[time.Duration]bool{0: true, time.Second: false} {
		system := timed{table: x, delays: []time.Duration{0, delay}}
		got := driven(t, x.withTimer(), system.adapter())
		if text := got.text.String(); got.failed || strings.Contains(text, "left out some calls of Go\n") != want {
			t.Errorf("delay %v: got\n%s\nwant a pass; calls left out: %v", delay, text, want)
		}
	}
}

// TestStaleTimer drives a lease whose timer still acts after Release, and repeats the failure.
func TestStaleTimer(t *testing.T) {
	type lease struct {
		held bool
		end  time.Time
	}
	for _, ttl := range []time.Duration{time.Second, 3 * time.Hour} {
		a := Adapter[*lease, cached]{
			New: func(testing.TB, cached) *lease { return new(lease) },
			Do: Steps{
				"Acquire": func(l *lease) { *l = lease{true, time.Now().Add(ttl)} },
				"Release": func(l *lease) { l.held = false },
			},
			Internal: []string{"Expire"},
			Read: func(l *lease) cached {
				fired := !l.end.IsZero() && time.Until(l.end) <= 0
				return cached{l.held != fired}
			},
			Budget: Budget{Walks: -1},
		}
		want := regexp.MustCompile(`(?s)after a wait.* 2  Release: Full true → false\s+` +
			`then the test waits for \S+\s+✗ Full: the system has true.*MODELTEST=(\S+)`)
		t.Setenv(repeatVariable, "")
		for range 2 {
			text := driven(t, leaseDefinition, a).text.String()
			match := want.FindStringSubmatch(text)
			if match == nil {
				t.Fatalf("ttl %v: got\n%s\nwant %v", ttl, text, want)
			}
			t.Setenv(repeatVariable, match[1])
		}
	}
}

// TestSleepingCall drives a lease whose Release sleeps, and then returns an error.
func TestSleepingCall(t *testing.T) {
	for latency, want := range map[time.Duration]string{
		time.Second: "Release returns an error",
		time.Hour:   "Each call slept, and ended as if Expire had come first.",
	} {
		got := driven(t, leaseDefinition, Adapter[*time.Time, cached]{
			New: func(testing.TB, cached) *time.Time { return new(time.Time) },
			Do: Steps{
				"Acquire": func(end *time.Time) { *end = time.Now().Add(time.Minute) },
				"Release": func(*time.Time) error { time.Sleep(latency); return errors.New("not held") },
			},
			Internal: []string{"Expire"},
			Read:     func(end *time.Time) cached { return cached{time.Until(*end) > 0} },
			Budget:   Budget{Walks: 1},
		})
		if text := got.text.String(); !got.failed || !strings.Contains(text, want) || strings.Contains(text, "Skip") {
			t.Errorf("latency %v: got\n%s\nwant a failure with %q, and no Skip", latency, text, want)
		}
	}
}

// TestWorkerBeyondConstraint drives a worker that copies N at once, even outside the constraint.
func TestWorkerBeyondConstraint(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Actions = []model.Action[state]{
			model.Do("Up", func(s *state) { s.N++ }),
			model.Do("Copy", func(s *state) { s.M = s.N }),
		}
		s.Constraint = func(s *state) bool { return s.N < 3 }
	})
	a := counterAdapter()
	a.Internal = []string{"Copy"}
	drive := func(t testing.TB) { Drive(t, def, a) }
	a.Do["Up"] = func(s *state) { s.N++; s.M = s.N }
	wantOutcome(t, "correct", false, "took", drive)
	a.Do["Up"] = func(s *state) { s.N++; s.M = s.N % 3 }
	wantOutcome(t, "wrong", true, "M: the system has 0", drive)
}

// TestWrongResultBeforeTimer misses a cached value, which would be right only after its expiry.
func TestWrongResultBeforeTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := cacheAdapter(time.Minute)
		a.Do["Get"] = func(*cache) (hit bool) { return false }
		wantReport(t, driven(t, cacheEntry, a), true, "takes Get(hit=false)\n", "allows only Get(hit=true)\n")
	})
}

// TestStrayTimer drives a lease that starts a timer where the spec has none.
func TestStrayTimer(t *testing.T) {
	// Go(k=0) takes the lease for a while, and Go(k=1) forever.
	spec := table{[3][]int{{1, -1, -1}, {2, -1, -1}, {-1, 0, -1}}}
	system := timed{table: spec, delays: []time.Duration{0, time.Second, time.Second}}
	system.to[2] = []int{-1, 0, 0}
	a := system.adapter()
	a.Budget = Budget{}
	wantReport(t, driven(t, spec.withTimer(), a), true, "after a wait", "the system has 0, the spec has 2")
}

// TestHangBesideHeartbeat drives a system whose heartbeat changes M while N waits for its expiry.
func TestHangBesideHeartbeat(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Actions = []model.Action[state]{
			model.Do("Beat", func(s *state) { s.M = 1 - s.M }).Fair(model.Weak),
			model.Do("Expire", func(s *state) { s.N = 1 }).Fair(model.Weak),
		}
	})
	for ttl, want := range map[time.Duration]string{time.Hour: "took", 1e6 * time.Hour: waits} {
		wantReport(t, driven(t, def, Adapter[time.Time, state]{
			New:      func(testing.TB, state) time.Time { return time.Now() },
			Internal: []string{"Beat", "Expire"},
			Read: func(begin time.Time) state {
				passed := time.Since(begin)
				return state{N: uint8(min(passed/ttl, 1)), M: uint8(passed / time.Second % 2)}
			},
			Budget: Budget{Walks: 1, Steps: 5},
		}), want == waits, want)
	}
}

// TestResultBeyondConstraint drives a timer that counts past the constraint before a call.
func TestResultBeyondConstraint(t *testing.T) {
	const last = 8
	def := definition(func(s *model.Spec[state]) {
		s.Actions = []model.Action[state]{
			model.Do("Retry", func(s *state) { s.N = min(s.N+1, last) }),
			model.Act1("GaveUp", model.Values("is", false, true),
				func(s *state, is bool) bool { return is == (s.N == last) },
				func(*state, bool) {}),
		}
		s.Constraint = func(s *state) bool { return s.N < 3 }
	})
	wantReport(t, driven(t, def, Adapter[time.Time, state]{
		New:      func(testing.TB, state) time.Time { return time.Now() },
		Do:       Steps{"GaveUp": func(begin time.Time) bool { return time.Since(begin) > last*time.Second }},
		Internal: []string{"Retry"},
	}), false)
}

// sleepyLease returns a correct lease of a minute, whose Release first sleeps for latency.
func sleepyLease(latency time.Duration) Adapter[*time.Time, cached] {
	return Adapter[*time.Time, cached]{
		New: func(testing.TB, cached) *time.Time { return new(time.Time) },
		Do: Steps{
			"Acquire": func(end *time.Time) { *end = time.Now().Add(time.Minute) },
			"Release": func(end *time.Time) error {
				time.Sleep(latency)
				if time.Until(*end) <= 0 {
					return errors.New("not held")
				}
				*end = time.Time{}
				return nil
			},
		},
		Internal: []string{"Expire"},
		Read:     func(end *time.Time) cached { return cached{time.Until(*end) > 0} },
		Budget:   Budget{Walks: 2, Steps: 20},
	}
}

// A call that a timer overtakes may return an error, but nothing excuses a panic.
func TestLateCallMustNotPanic(t *testing.T) {
	a := sleepyLease(time.Hour)
	release := a.Do["Release"].(func(*time.Time) error)
	a.Do["Release"] = func(end *time.Time) {
		if err := release(end); err != nil {
			panic(err)
		}
	}
	wantReport(t, driven(t, leaseDefinition, a), true, "Release panics")
}

// The lease may expire while Read sleeps, so its result does not show that Release is allowed.
func TestSlowReadIsNotCurrent(t *testing.T) {
	a := sleepyLease(0)
	read := a.Read
	a.Read = func(end *time.Time) cached {
		s := read(end)
		time.Sleep(2 * time.Minute)
		return s
	}
	wantReport(t, driven(t, leaseDefinition, a), true, "without sleeping")
}

// alarmAdapter returns a system in which ToOne and ToTwo set N. The internal action Reset clears a 1
// after the given delay. A second timer clears a 2 after a second, and is no internal action.
func alarmAdapter(delay time.Duration) Adapter[*alarm, state] {
	return Adapter[*alarm, state]{
		New: func(testing.TB, state) *alarm { return new(alarm) },
		Do: Steps{
			"ToOne": func(a *alarm) { *a = alarm{1, time.Now().Add(delay)} },
			"ToTwo": func(a *alarm) { *a = alarm{2, time.Now().Add(time.Second)} },
		},
		Internal: []string{"Reset"},
		Read:     (*alarm).read,
	}
}

// An alarm shows a value until a certain time, and then 0.
type alarm struct {
	value uint8
	until time.Time
}

func (a *alarm) read() state {
	if time.Now().Before(a.until) {
		return state{N: a.value}
	}
	return state{}
}

// These systems are correct, as long as Drive does not wait for the second timer.
func TestOtherTimers(t *testing.T) {
	toOne := move("ToOne", 0, 1)
	toTwo := move("ToTwo", 0, 2)
	reset := move("Reset", 1, 0).Fair(model.Weak)
	withLapse := withActions(toOne, toTwo, reset, move("Lapse", 2, 0))

	t.Run("skipped", func(t *testing.T) {
		a := alarmAdapter(time.Second)
		a.Skip = []string{"Lapse"}
		wantReport(t, driven(t, withLapse, a), false)
	})
	t.Run("a call that sleeps", func(t *testing.T) {
		a := alarmAdapter(time.Second)
		a.Do["Lapse"] = func(*alarm) { time.Sleep(time.Second) }
		wantReport(t, driven(t, withLapse, a), false)
	})
	t.Run("a spec without time", func(t *testing.T) {
		wantReport(t, driven(t, withActions(toOne, toTwo, reset), alarmAdapter(0)), false)
	})
}

// Here ToTwo races with Reset, and should stop the timer. That call lies beyond the budget, so a
// walk must wait after it, although an action is skipped.
func TestStaleTimerInWalk(t *testing.T) {
	def := withActions(move("ToOne", 0, 1), move("ToTwo", 1, 2), move("Reset", 1, 0), move("Crash", 0, 3))
	a := alarmAdapter(time.Second)
	a.Skip = []string{"Crash"}
	a.Budget.States = 1
	wantReport(t, driven(t, def, a), true, "after a wait")
}

// An early Flush does the timer's work itself, so only the steps Fire and Flush explain its outcome.
// That must not count as a test of a Flush after the timer has fired, which is broken here.
func TestOvertakenCallIsNotCovered(t *testing.T) {
	const pending, fired, flushed = 0, 1, 2
	flush := model.Act("Flush",
		func(s *state) bool { return s.N != flushed },
		func(s *state) {
			if s.N == fired {
				s.N = flushed
			}
		})
	type buffer struct {
		deadline  time.Time
		isFlushed bool
	}
	hasFired := func(b *buffer) bool { return time.Until(b.deadline) <= 0 }
	a := Adapter[*buffer, state]{
		New:      func(testing.TB, state) *buffer { return &buffer{deadline: time.Now().Add(time.Second)} },
		Do:       Steps{"Flush": func(b *buffer) { b.isFlushed = !hasFired(b) }},
		Internal: []string{"Fire"},
		Read: func(b *buffer) state {
			switch {
			case b.isFlushed:
				return state{N: flushed}
			case hasFired(b):
				return state{N: fired}
			}
			return state{N: pending}
		},
		Budget: Budget{Walks: -1},
	}
	def := withActions(flush, move("Fire", pending, fired))
	wantReport(t, driven(t, def, a), true, "N: the system has 1")
}

// The test waits once for each of two timers, and the second timer leads to a wrong state. The report
// must give the whole time since the call.
func TestReportAddsUpWaits(t *testing.T) {
	const first, second = 20 * time.Second, 30 * time.Second
	def := withActions(move("Start", 0, 1), move("Warn", 1, 2).Fair(model.Weak), move("Expire", 2, 3).Fair(model.Weak))
	a := Adapter[*time.Time, state]{
		New:      func(testing.TB, state) *time.Time { return new(time.Time) },
		Do:       Steps{"Start": func(started *time.Time) { *started = time.Now() }},
		Internal: []string{"Warn", "Expire"},
		Read: func(started *time.Time) state {
			switch {
			case started.IsZero():
				return state{N: 0}
			case time.Since(*started) < first:
				return state{N: 1}
			case time.Since(*started) < second:
				return state{N: 2}
			}
			return state{N: 9}
		},
	}
	text := driven(t, def, a).text.String()
	match := regexp.MustCompile(`then the test waits for (\S+)`).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("got\n%s\nwant a wait", text)
	}
	if got, _ := time.ParseDuration(match[1]); got < second {
		t.Errorf("got a wait of %s, want at least %v", match[1], second)
	}
}
