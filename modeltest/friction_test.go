package modeltest

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mc/internal/machine"
	"mc/model"
	"mc/model/story"
)

type buffered struct {
	Full bool
	N    uint8
}

// bufferEntry has a buffer that is emptied in the background, and a number that has nothing to do with it.
var bufferEntry = model.Define("buffer", "", func(*model.Config) *model.Spec[buffered] {
	return &model.Spec[buffered]{
		Init: []buffered{{}},
		Actions: []model.Action[buffered]{
			model.Act("Put", func(s *buffered) bool { return !s.Full }, func(s *buffered) { s.Full = true }),
			model.Act("Flush", func(s *buffered) bool { return s.Full }, func(s *buffered) { s.Full = false }).Fair(model.Weak),
			model.Act("Count", func(s *buffered) bool { return s.N < 3 }, func(s *buffered) { s.N++ }),
			model.Act("Clear", func(s *buffered) bool { return s.N > 0 }, func(s *buffered) { s.N = 0 }),
		},
		Story: story.Story[buffered]{Picture: func(p *story.Picture, s *buffered) { p.Row("numbers").Range(story.Solid, 1, int(s.N)) }},
	}
})

// buffer flushes one second after Put.
type buffer struct {
	full    atomic.Bool
	n, most uint8 // it counts to most
}

func bufferAdapter(most uint8) Adapter[*buffer, buffered] {
	return Adapter[*buffer, buffered]{
		New: func(testing.TB, buffered) *buffer { return &buffer{most: most} },
		Do: Steps{
			"Put":   func(b *buffer) { b.full.Store(true); time.AfterFunc(time.Second, func() { b.full.Store(false) }) },
			"Count": func(b *buffer) { b.n = min(b.n+1, b.most) },
		},
		Internal: []string{"Flush"},
		Skip:     []string{"Clear"},
		Read:     func(b *buffer) buffered { return buffered{b.full.Load(), b.n} },
		Budget:   Budget{Walks: 1, Steps: 10},
	}
}

// TestSummary checks what Drive logs about steps that did not happen.
func TestSummary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := bufferAdapter(3)
		if got := driven(t, bufferEntry, a).text.String(); !strings.Contains(got, "took 14 of 14 steps") ||
			!strings.Contains(got, "; skipped: Clear") || strings.Contains(got, "never") {
			t.Errorf("got %s", got)
		}
		a.Do["Put"] = func(*buffer) {} // flushes at once
		if got := driven(t, bufferEntry, a).text.String(); !strings.Contains(got, "; never: Count before Flush; skipped") {
			t.Errorf("got %s", got)
		}
	})
}

// TestLate moves an internal step as far to the end as the observations allow.
func TestLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := bufferAdapter(3)
		a.Read, a.View = func(b *buffer) buffered { return buffered{N: b.n} }, func(s buffered) buffered { return buffered{N: s.N} }
		d := a.newDriver(t, bufferEntry)
		d.bubble, d.shortWait, d.pauseBudget = bubbleOf(), time.Minute, time.Hour
		put, flush, count := machine.Instance{Action: "Put"}, machine.Instance{Action: "Flush"}, machine.Instance{Action: "Count"}
		early, misfit := d.m.Follow(d.m.Init[0], []machine.Instance{put, flush, count, put, flush})
		if misfit != nil {
			t.Fatal(misfit)
		}
		x := counterexample{behaviour: d.replay(0, []machine.Label{early.Labels[0], early.Labels[2], pause, early.Labels[3], pause})}
		got := ""
		for _, l := range x.postponeInternal(early).Labels {
			got += d.m.Instance(nil, l).String() + " "
		}
		if want := "Put Count Flush Put Flush "; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// TestBubble drives a system with a goroutine that nobody can stop.
func TestBubble(t *testing.T) {
	ticks := 0
	Bubble(t, func(t *testing.T) {
		go func() {
			for range time.Tick(time.Second) {
				ticks++
			}
		}()
		time.Sleep(3500 * time.Millisecond)
	})
	if ticks != 3 {
		t.Errorf("got %d ticks, want 3", ticks)
	}
}
