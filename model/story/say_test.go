package story_test

import (
	"fmt"
	"runtime"
	"sync"
	"testing"

	"mc/checker"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

type pump uint16

type order struct {
	pump   pump
	Litres [2]int32
}

type plant struct {
	Level uint32
	Order order
}

// fill calls Say with arguments that would be allocated if they escaped.
func fill(s *plant) {
	s.Level += 1000
	s.Order = order{300, [2]int32{-1000, int32(s.Level)}}
	name := [3]byte{'a', 'b', 'c'}
	story.Say(s, s.Order.pump, "pumps %d of %v from %s %v", s.Level, s.Order, string(name[:]), s.Order.Litres[:])
	story.Send(s, s.Order.pump, "%d", s.Level)
	story.Receive(s, "%d", s.Level)
	story.Faulty(s, "P-1")
	story.TimePasses(s)
}

func firstStep(t *testing.T, effect func(*plant)) result.TraceStep {
	m := machinetest.New(t, model.Define("plant", "", func(*model.Config) *model.Spec[plant] {
		return &model.Spec[plant]{
			Init:       []plant{{}},
			Actions:    []model.Action[plant]{model.Act("Fill", func(s *plant) bool { return s.Level == 0 }, effect)},
			Properties: []model.Property[plant]{model.Always("Empty", func(s *plant) bool { return s.Level == 0 })},
		}
	}), model.Selection{})
	return checkertest.Check(t, m, checker.Options{}).Results[0].Trace.Steps[1]
}

func TestSay(t *testing.T) {
	step := firstStep(t, fill)
	want := "pump 300: pumps 1000 of {300 [-1000 1000]} from abc [-1000 1000]"
	if got := step.Lane + ": " + step.Text; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := step.Clauses[0].Function; got != "fill" {
		t.Errorf("got the function %s, want fill", got)
	}
}

func TestSayDoesNotAllocate(t *testing.T) {
	var s plant
	if got := testing.AllocsPerRun(100, func() { fill(&s) }); got != 0 {
		t.Errorf("got %v allocations, want 0", got)
	}
}

func TestSourceLines(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	step := firstStep(t, func(s *plant) {
		s.Level++
		story.Say(&s.Order, "a", "speaks for a part of the state")
		story.Faulty(s, "P-1")
		other := *s
		story.Say(&other, "a", "speaks for a copy")
	})
	got := fmt.Sprint(step.Clauses, step.Faulty)
	want := fmt.Sprintf("[{a speaks for a part of the state {model/story/say_test.go "+
		"%d} }] [{P-1 {model/story/say_test.go %d}}]", line+3, line+4)
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestSayInParallel checks that a step gets no clauses from other searches and traces that run at
// the same time.
func TestSayInParallel(t *testing.T) {
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			step := firstStep(t, func(s *plant) {
				s.Level++
				for range 50 {
					runtime.Gosched()
				}
				story.Say(s, "a", "%d", i)
			})
			if step.Text != fmt.Sprint(i) {
				t.Errorf("got %q, want %d", step.Text, i)
			}
		})
	}
	all.Wait()
}
