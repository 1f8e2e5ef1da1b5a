package modeltest

// This file drives three systems whose calls race with a timer.

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"mc/model"
)

// A lease belongs to one client, until that releases it or fails to renew it.
type lease struct {
	sync.Mutex
	bug    string
	ttl    time.Duration
	holder uint8 // 0 if free
	timer  *time.Timer
}

func (l *lease) arm() {
	var timer *time.Timer
	timer = time.AfterFunc(l.ttl, func() {
		l.Lock()
		defer l.Unlock()
		if l.timer == timer {
			l.holder = 0
		}
	})
	l.timer = timer
}

func (l *lease) ifHolder(c uint8, f func()) error {
	l.Lock()
	defer l.Unlock()
	if l.holder != c {
		return fmt.Errorf("the holder is %d", l.holder)
	}
	f()
	return nil
}

func (l *lease) Acquire(c uint8) error { return l.ifHolder(0, func() { l.holder = c; l.arm() }) }

func (l *lease) Renew(c uint8) error {
	return l.ifHolder(c, func() {
		if stopped := l.timer.Stop(); l.bug != "renew never rearms" || !stopped {
			l.arm()
		}
	})
}

func (l *lease) Release(c uint8) error {
	return l.ifHolder(c, func() {
		if l.bug != "release waits for expiry" {
			l.timer.Stop()
			l.holder = 0
		}
	})
}

func (l *lease) Holder() uint8 { l.Lock(); defer l.Unlock(); return l.holder }

type leaseState struct{ Holder uint8 }

var leaseSpec = model.Define("lease", "", func(*model.Config) *model.Spec[leaseState] {
	client := model.Between[uint8]("client", 1, 2)
	holds := func(s *leaseState, c uint8) bool { return s.Holder == c }
	return &model.Spec[leaseState]{Init: []leaseState{{}}, Actions: []model.Action[leaseState]{
		model.Act1("Acquire", client,
			func(s *leaseState, _ uint8) bool { return s.Holder == 0 },
			func(s *leaseState, c uint8) { s.Holder = c }),
		model.Act1("Renew", client, holds, func(*leaseState, uint8) {}),
		model.Act1("Release", client, holds, func(s *leaseState, _ uint8) { s.Holder = 0 }),
		model.Act1("Holder", model.Below[uint8]("is", 3), holds, func(*leaseState, uint8) {}),
		model.Act("Expire",
			func(s *leaseState) bool { return s.Holder != 0 },
			func(s *leaseState) { s.Holder = 0 }).Fair(model.Weak),
	}}
})

func leaseAdapter(bug string, ttl time.Duration) Adapter[*lease, leaseState] {
	return Adapter[*lease, leaseState]{
		New: func(testing.TB, leaseState) *lease { return &lease{bug: bug, ttl: ttl} },
		Do: Steps{
			"Acquire": (*lease).Acquire,
			"Renew":   (*lease).Renew,
			"Release": (*lease).Release,
			"Holder":  (*lease).Holder,
		},
		Internal: []string{"Expire"},
		Read:     func(l *lease) leaseState { return leaseState{l.Holder()} },
	}
}

func TestLease(t *testing.T) {
	checkTimers(t, leaseSpec, leaseAdapter, "renew never rearms", "release waits for expiry")
}

// A ttlCache has room for two entries. Each call first drops those that have expired.
type ttlCache struct {
	bug     string
	ttl     time.Duration
	entries map[uint8]ttlEntry
	used    int
}

type ttlEntry struct {
	value uint8
	end   time.Time // zero means never
}

func (c *ttlCache) Get(k uint8) uint8 {
	for k, e := range c.entries {
		if !e.end.IsZero() && time.Now().After(e.end) {
			delete(c.entries, k)
			c.used--
		}
	}
	return c.entries[k].value
}

func (c *ttlCache) Add(k, v uint8) error {
	if c.Get(k) != 0 || c.used == 2 {
		return errors.New("not stored")
	}
	c.entries[k] = ttlEntry{v, time.Now().Add(c.ttl)}
	c.used++
	return nil
}

func (c *ttlCache) Replace(k, v uint8) error {
	if c.Get(k) == 0 {
		return errors.New("not found")
	}
	e := ttlEntry{value: v}
	if c.bug != "replace drops the ttl" {
		e.end = c.entries[k].end
	}
	c.entries[k] = e
	return nil
}

func (c *ttlCache) Delete(k uint8) error {
	if c.Get(k) == 0 {
		return errors.New("not found")
	}
	if delete(c.entries, k); c.bug != "delete leaks room" {
		c.used--
	}
	return nil
}

type cacheState struct{ Value [2]uint8 }

var cacheSpec = model.Define("cache", "", func(*model.Config) *model.Spec[cacheState] {
	key, value := model.Below[uint8]("key", 2), model.Between[uint8]("value", 1, 2)
	has := func(s *cacheState, k uint8) bool { return s.Value[k] != 0 }
	set := func(s *cacheState, k, v uint8) { s.Value[k] = v }
	drop := func(s *cacheState, k uint8) { s.Value[k] = 0 }
	return &model.Spec[cacheState]{Init: []cacheState{{}}, Actions: []model.Action[cacheState]{
		model.Act2("Add", key, value, func(s *cacheState, k, _ uint8) bool { return !has(s, k) }, set),
		model.Act2("Replace", key, value, func(s *cacheState, k, _ uint8) bool { return has(s, k) }, set),
		model.Act1("Delete", key, has, drop),
		model.Act2("Get", key, model.Below[uint8]("got", 3),
			func(s *cacheState, k, v uint8) bool { return s.Value[k] == v }, set),
		model.Act1("Expire", key, has, drop).Fair(model.Weak),
	}}
})

func TestCache(t *testing.T) {
	checkTimers(t, cacheSpec, func(bug string, ttl time.Duration) Adapter[*ttlCache, cacheState] {
		return Adapter[*ttlCache, cacheState]{
			New: func(testing.TB, cacheState) *ttlCache {
				return &ttlCache{bug: bug, ttl: ttl, entries: map[uint8]ttlEntry{}}
			},
			Do: Steps{
				"Add":     (*ttlCache).Add,
				"Replace": (*ttlCache).Replace,
				"Delete":  (*ttlCache).Delete,
				"Get":     (*ttlCache).Get,
			},
			Internal: []string{"Expire"},
			Read:     func(c *ttlCache) cacheState { return cacheState{[2]uint8{c.Get(0), c.Get(1)}} },
		}
	}, "replace drops the ttl", "delete leaks room")
}

// A debouncer saves the last value of a burst, once no other has come for a while.
type debouncer struct {
	sync.Mutex
	bug                   string
	delay                 time.Duration
	first, pending, saved uint8
	burst                 int // a timer acts only if this has not changed
}

func (d *debouncer) Submit(v uint8) {
	d.Lock()
	defer d.Unlock()
	if d.pending == 0 {
		d.first = v
	}
	d.pending = v
	d.burst++
	burst := d.burst
	time.AfterFunc(d.delay, func() {
		d.Lock()
		defer d.Unlock()
		if d.burst == burst {
			d.saved, d.pending = v, 0
		}
	})
}

func (d *debouncer) end(f func()) error {
	d.Lock()
	defer d.Unlock()
	if d.pending == 0 {
		return errors.New("nothing is pending")
	}
	f()
	d.pending = 0
	return nil
}

func (d *debouncer) Flush() error {
	return d.end(func() {
		d.burst++
		if d.saved = d.pending; d.bug == "flush saves the first value" {
			d.saved = d.first
		}
	})
}

func (d *debouncer) Cancel() error {
	return d.end(func() {
		if d.bug != "cancel leaves the timer" {
			d.burst++
		}
	})
}

func (d *debouncer) state() debouncerState {
	d.Lock()
	defer d.Unlock()
	return debouncerState{d.pending, d.saved}
}

type debouncerState struct{ Pending, Saved uint8 }

var debouncerSpec = model.Define("debouncer", "", func(*model.Config) *model.Spec[debouncerState] {
	pending := func(s *debouncerState) bool { return s.Pending != 0 }
	save := func(s *debouncerState) { *s = debouncerState{Saved: s.Pending} }
	return &model.Spec[debouncerState]{Init: []debouncerState{{}}, Actions: []model.Action[debouncerState]{
		model.Act1("Submit", model.Between[uint8]("value", 1, 2), nil,
			func(s *debouncerState, v uint8) { s.Pending = v }),
		model.Act("Flush", pending, save),
		model.Act("Cancel", pending, func(s *debouncerState) { s.Pending = 0 }),
		model.Act1("Saved", model.Below[uint8]("is", 3),
			func(s *debouncerState, v uint8) bool { return s.Saved == v }, func(*debouncerState, uint8) {}),
		model.Act("Fire", pending, save).Fair(model.Weak),
	}}
})

func TestDebouncer(t *testing.T) {
	checkTimers(t, debouncerSpec, func(bug string, delay time.Duration) Adapter[*debouncer, debouncerState] {
		return Adapter[*debouncer, debouncerState]{
			New: func(testing.TB, debouncerState) *debouncer { return &debouncer{bug: bug, delay: delay} },
			Do: Steps{"Submit": (*debouncer).Submit, "Flush": (*debouncer).Flush, "Cancel": (*debouncer).Cancel,
				"Saved": func(d *debouncer) uint8 { return d.state().Saved }},
			Internal: []string{"Fire"},
			Read:     (*debouncer).state,
		}
	}, "flush saves the first value", "cancel leaves the timer")
}

// checkTimers drives the correct system and each bug. Without Read, the racing calls are never made,
// so that the test must fail without a counterexample.
func checkTimers[Sys, S any](
	t *testing.T, def *model.Definition, adapter func(string, time.Duration) Adapter[Sys, S], bugs ...string,
) {
	const delay = 30 * time.Second
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) { wantReport(t, driven(t, def, adapter(bug, delay)), true, repeatVariable) })
	}
	correct := adapter("", delay)
	correct.Budget.Walks = 2
	wantReport(t, driven(t, def, correct), false)
	correct.Read = nil
	wantReport(t, driven(t, def, correct), true, "never called", "from Do to Skip")
}
