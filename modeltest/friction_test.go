package modeltest

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mc/model"
	"mc/model/story"
)

type buffered struct {
	Full bool
	N    uint8
}

// bufferEntry has a buffer that is emptied in the background, and a number that has nothing to do
// with it.
var bufferEntry = model.Define("buffer", "", func(*model.Config) *model.Spec[buffered] {
	return &model.Spec[buffered]{
		Init: []buffered{{}},
		Actions: []model.Action[buffered]{
			model.Act("Put", func(s *buffered) bool { return !s.Full }, func(s *buffered) { s.Full = true }),
			model.Act("Flush", func(s *buffered) bool {
				return s.Full
			}, func(s *buffered) { s.Full = false }).Fair(model.Weak),
			model.Act("Count", func(s *buffered) bool { return s.N < 3 }, func(s *buffered) { s.N++ }),
			model.Act("Clear", func(s *buffered) bool { return s.N > 0 }, func(s *buffered) { s.N = 0 }),
		},
		Story: story.Story[buffered]{Picture: func(p *story.Picture, s *buffered) {
			p.Row("numbers").Range(story.Solid, 1, int(s.N))
		}},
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
			"Put": func(b *buffer) {
				b.full.Store(true)
				time.AfterFunc(time.Second, func() { b.full.Store(false) })
			},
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
		if got := driven(t, bufferEntry, a).text.String(); !strings.Contains(got,
			"; never: Count before Flush; skipped") {
			t.Errorf("got %s", got)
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
