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

// A limiter has one permit for each minute of the clock.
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
	for _, isAligned := range []bool{false, true} {
		got := driven(t, def, Adapter[*time.Time, state]{
			New: func(testing.TB, state) *time.Time {
				if isAligned {
					time.Sleep(time.Until(minute().Add(time.Minute)))
				}
				return new(time.Time)
			},
			Do: Steps{
				"Take": func(used *time.Time) { *used = minute() },
				"Tick": func(*time.Time) { time.Sleep(20*time.Second + time.Microsecond) },
			},
			Read: func(used *time.Time) (s state) {
				if used.Equal(minute()) {
					s.M = 1
				}
				return s
			},
			View: onlyM,
		})
		wantReport(t, got, !isAligned)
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
