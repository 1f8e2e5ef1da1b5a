package checker_test

import (
	"sync"
	"testing"
	"testing/synctest"

	"mc/checker"
	"mc/internal/catalog"
	"mc/model"
	"mc/modeltest"
)

// The tests in this file check that the searches of one process do not wait for each other.

type ring struct{ N uint8 }

// ringDefinition returns a spec with n states, whose effect calls step.
func ringDefinition(step func()) *model.Definition {
	return model.Define("ring", "", func(c *model.Config) *model.Spec[ring] {
		n := uint8(c.Int("n", 3, 1, 100, ""))
		return &model.Spec[ring]{
			Init:       []ring{{}},
			Actions:    []model.Action[ring]{model.Do("Count", func(s *ring) { step(); s.N = (s.N + 1) % n })},
			Properties: []model.Property[ring]{model.Always("Small", func(s *ring) bool { return s.N < n })},
		}
	})
}

func driveRing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		modeltest.Drive(t, ringDefinition(func() {}), modeltest.Adapter[*ring, ring]{
			New:  func(_ testing.TB, s ring) *ring { return &s },
			Do:   modeltest.Steps{"Count": func(s *ring) { s.N = (s.N + 1) % 3 }},
			Read: func(s *ring) ring { return *s },
		})
	})
}

func TestSearchInsideASpec(t *testing.T) {
	inner := func() { modeltest.Holds(t, ringDefinition(func() {}), model.Selection{}) }
	modeltest.Holds(t, ringDefinition(sync.OnceFunc(inner)), model.Selection{})
	outer := model.Define("outer", "", func(*model.Config) *model.Spec[ring] {
		inner()
		return &model.Spec[ring]{Init: []ring{{}}}
	})
	if _, err := catalog.Machine(outer, model.Selection{}); err != nil {
		t.Error(err)
	}
}

// TestBesideASearchThatHangs would time out if a search or Drive waited for another search.
func TestBesideASearchThatHangs(t *testing.T) {
	started, release := make(chan bool), make(chan bool)
	m, _ := catalog.Machine(ringDefinition(sync.OnceFunc(func() { close(started); <-release })), model.Selection{})
	var hanging sync.WaitGroup
	hanging.Go(func() { _, _ = checker.Check(t.Context(), catalog.Public(m), checker.Options{}) })
	<-started
	modeltest.Holds(t, ringDefinition(func() {}), model.Selection{})
	driveRing(t)
	close(release)
	hanging.Wait()
}

func TestParallelSearchesAndDrives(t *testing.T) {
	def := ringDefinition(func() {})
	for n := 2; n < 18; n++ {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			m, _ := catalog.Machine(def, model.Selection{Set: map[string]any{"n": n}})
			if r, _ := checker.Check(t.Context(), catalog.Public(m),
				checker.Options{}); r.Distinct != uint64(n) || !r.Passed() {
				t.Errorf("got %d states and %+v, want %d and a pass", r.Distinct, r.Results, n)
			}
			driveRing(t)
		})
	}
}
