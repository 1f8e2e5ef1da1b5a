package modeltest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mc/model"
)

// This file tests the style that docs/gocode.md teaches for timers. N is a countdown in seconds, and
// M is 1 while something is pending.

func sleepOneTick[Sys any](Sys) { time.Sleep(time.Second + time.Microsecond) }

// A document is saved every three seconds, by a ticker.
type document struct {
	dirty  atomic.Uint32
	ticker *time.Ticker
}

func newDocument(t testing.TB, period time.Duration) *document {
	d := &document{ticker: time.NewTicker(period)}
	go func() {
		for {
			select {
			case <-d.ticker.C:
				d.dirty.Store(0)
			case <-t.Context().Done():
				return
			}
		}
	}()
	return d
}

func TestTickChecksTime(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Init = []state{{N: 3}}
		s.Actions = []model.Action[state]{
			model.Do("Edit", func(s *state) { s.M = 1 }),
			model.Do("Tick", func(s *state) {
				s.N--
				if s.N == 0 {
					*s = state{N: 3}
				}
			}),
		}
	})
	for name, c := range map[string]struct {
		period     time.Duration
		editResets bool
	}{
		"correct":              {period: 3 * time.Second},
		"too early":            {period: 2 * time.Second},
		"too late":             {period: 4 * time.Second},
		"an edit postpones it": {period: 3 * time.Second, editResets: true},
	} {
		edit := func(d *document) {
			d.dirty.Store(1)
			if c.editResets {
				d.ticker.Reset(c.period)
			}
		}
		a := Adapter[*document, state]{
			New:  func(t testing.TB, _ state) *document { return newDocument(t, c.period) },
			Do:   Steps{"Edit": edit, "Tick": sleepOneTick[*document]},
			Read: func(d *document) state { return state{M: uint8(d.dirty.Load())} },
			View: func(s state) state { return state{M: s.M} },
		}
		got := driven(t, def, a)
		text := got.text.String()
		if want := name != "correct"; got.failed != want || strings.Contains(text, mixedClocks) {
			t.Errorf("%s: got failed %v, want %v and no hint on waits:\n%s", name, got.failed, want, text)
		}
	}
}

const mixedClocks = "a possible cause is mixed clocks"

// A correct ticket ends three seconds after its login, which a worker audits. While Drive waits for
// that worker, the ticket ends. With the slower worker, Drive has not even called Tick by then.
func TestTickBesideSlowInternalAction(t *testing.T) {
	def := withActions(
		model.Act("Login", func(s *state) bool { return s.N == 0 }, func(s *state) { *s = state{N: 3, M: 1} }),
		model.Act("Audit", func(s *state) bool { return s.M == 1 }, func(s *state) { s.M = 0 }).Fair(model.Weak),
		model.Act("Tick", func(s *state) bool { return s.N > 0 }, func(s *state) { s.N-- }))
	type ticket struct{ valid, unaudited alarm }
	for _, delay := range []time.Duration{10 * time.Millisecond, time.Minute} {
		login := func(k *ticket) {
			k.valid = alarm{1, time.Now().Add(3 * time.Second)}
			k.unaudited = alarm{1, time.Now().Add(delay)}
		}
		a := Adapter[*ticket, state]{
			New:      func(testing.TB, state) *ticket { return new(ticket) },
			Do:       Steps{"Login": login, "Tick": sleepOneTick[*ticket]},
			Internal: []string{"Audit"},
			Read:     func(k *ticket) state { return state{N: k.valid.read().N, M: k.unaudited.read().N} },
			View:     func(s state) state { return state{N: min(s.N, 1), M: s.M} },
		}
		wantReport(t, driven(t, def, a), true, mixedClocks)
	}
}

// countdownDefinition sets M for three ticks after each Renew.
var countdownDefinition = withActions(
	model.Do("Renew", func(s *state) { *s = state{N: 3, M: 1} }),
	model.Do("Tick", func(s *state) {
		s.N = max(s.N, 1) - 1
		s.M = min(s.N, 1)
	}))

func onlyM(s state) state { return state{M: s.M} }

// A sweeper looks every 2 seconds, so it removes an entry 30 to 32 seconds after the last Renew.
func TestTickWithSweeper(t *testing.T) {
	type cache struct{ expiry atomic.Pointer[time.Time] }
	drive := func(lifetime, tick time.Duration) *fakeT {
		start := func(t testing.TB, _ state) *cache {
			c := new(cache)
			go func() {
				for t.Context().Err() == nil {
					if at := c.expiry.Load(); at != nil && time.Now().After(*at) {
						c.expiry.Store(nil)
					}
					select {
					case <-time.After(2 * time.Second):
					case <-t.Context().Done():
					}
				}
			}()
			return c
		}
		return driven(t, countdownDefinition, Adapter[*cache, state]{
			New: start,
			Do: Steps{
				"Renew": func(c *cache) { c.expiry.Store(new(time.Now().Add(lifetime))) },
				"Tick":  func(*cache) { time.Sleep(tick + time.Microsecond) },
			},
			Read: func(c *cache) (s state) {
				if c.expiry.Load() != nil {
					s.M = 1
				}
				return s
			},
			View: onlyM,
		})
	}
	wantReport(t, drive(30*time.Second, 10*time.Second), true, "the system has 1")
	wantReport(t, drive(30*time.Second, 11*time.Second), false)
	wantReport(t, drive(40*time.Second, 11*time.Second), true, "the system has 1")
	wantReport(t, drive(15*time.Second, 11*time.Second), true, "the system has 0")
}

// The sweeper's recipe makes no call between expiry and sweep. So it passes a Get that still shows an
// expired entry, and a second test with whole ticks must find that.
func TestTickWithStaleGet(t *testing.T) {
	drive := func(staleFor, tick time.Duration) *fakeT {
		return driven(t, countdownDefinition, Adapter[*alarm, state]{
			New: func(testing.TB, state) *alarm { return new(alarm) },
			Do: Steps{
				"Renew": func(a *alarm) { *a = alarm{1, time.Now().Add(30*time.Second + staleFor)} },
				"Tick":  func(*alarm) { time.Sleep(tick + time.Microsecond) },
			},
			Read: func(a *alarm) state { return state{M: a.read().N} },
			View: onlyM,
		})
	}
	wantReport(t, drive(2*time.Second, 11*time.Second), false)
	wantReport(t, drive(2*time.Second, 10*time.Second), true, "the system has 1")
	wantReport(t, drive(0, 10*time.Second), false)
}

// A limiter has one permit for each minute of the clock.
type limiter struct {
	isOver  func(now, end time.Time) bool
	nextEnd func(end time.Time) time.Time
	end     time.Time // of the current window
	used    uint8
}

func (l *limiter) refill() {
	if l.isOver(time.Now(), l.end) {
		l.end = l.nextEnd(l.end)
		l.used = 0
	}
}

func TestTickWithTimeOfDay(t *testing.T) {
	def := definition(func(s *model.Spec[state]) {
		s.Init = []state{{N: 3}}
		s.Actions = []model.Action[state]{
			model.Do("Take", func(s *state) { s.M = 1 }),
			model.Do("Tick", func(s *state) {
				s.N--
				if s.N == 0 {
					*s = state{N: 3}
				}
			}),
		}
	})
	minute := func() time.Time { return time.Now().Truncate(time.Minute) }
	byClock := func(time.Time) time.Time { return minute().Add(time.Minute) }
	byOwnStart := func(end time.Time) time.Time { return end.Add(time.Minute) }
	notBefore := func(now, end time.Time) bool { return !now.Before(end) }
	const roundTime, recipe = time.Minute, time.Minute + time.Microsecond
	for name, c := range map[string]struct {
		limiter limiter
		begin   time.Duration // when New returns, counted from the start of a minute
		fails   bool
	}{
		"at an odd time":             {limiter{isOver: notBefore, nextEnd: byClock}, 30 * time.Second, true},
		"with the recipe":            {limiter{isOver: notBefore, nextEnd: byClock}, recipe, false},
		"After, at a round time":     {limiter{isOver: time.Time.After, nextEnd: byClock}, roundTime, true},
		"After, with the recipe":     {limiter{isOver: time.Time.After, nextEnd: byClock}, recipe, false},
		"counted from its own start": {limiter{isOver: notBefore, nextEnd: byOwnStart}, recipe, true},
	} {
		t.Run(name, func(t *testing.T) {
			got := driven(t, def, Adapter[*limiter, state]{
				New: func(testing.TB, state) *limiter {
					time.Sleep(time.Until(minute().Add(time.Minute + 20*time.Second)))
					l := c.limiter
					l.end = l.nextEnd(time.Now())
					time.Sleep(time.Until(minute().Add(c.begin)))
					return &l
				},
				Do: Steps{
					"Take": func(l *limiter) { l.refill(); l.used = 1 },
					"Tick": func(*limiter) { time.Sleep(20*time.Second + time.Microsecond) },
				},
				Read: func(l *limiter) state { l.refill(); return state{M: l.used} },
				View: onlyM,
			})
			wantReport(t, got, c.fails)
		})
	}
}

// Wait returns three seconds after its call. M counts the blocked calls.
func TestTickWithBlockingCall(t *testing.T) {
	def := withActions(
		model.Act("Wait", func(s *state) bool { return s.M == 0 }, func(s *state) { *s = state{N: 3, M: 1} }),
		model.Do("Tick", func(s *state) {
			s.N = max(s.N, 1) - 1
			s.M = min(s.N, 1)
		}))
	for _, delay := range []time.Duration{0, 3 * time.Second, time.Hour} {
		wait := func(blocked *atomic.Int32) {
			go func() {
				blocked.Add(1)
				time.Sleep(delay)
				blocked.Add(-1)
			}()
		}
		Bubble(t, func(t *testing.T) {
			got := driven(t, def, Adapter[*atomic.Int32, state]{
				New:  func(testing.TB, state) *atomic.Int32 { return new(atomic.Int32) },
				Do:   Steps{"Wait": wait, "Tick": sleepOneTick[*atomic.Int32]},
				Read: func(blocked *atomic.Int32) state { return state{M: uint8(blocked.Load())} },
				View: onlyM,
			})
			wantReport(t, got, delay != 3*time.Second)
		})
	}
}
