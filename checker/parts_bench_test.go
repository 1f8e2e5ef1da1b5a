package checker

import (
	"context"
	"testing"

	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// BenchmarkExpand expands states of specs. It reports the time per successor and per
// instance tried. Most of it is spent in the spec's functions.
func BenchmarkExpand(b *testing.B) {
	for _, c := range []struct {
		spec string
		set  story.Settings
	}{
		{"two-phase", story.Settings{"rms": 8}}, {"install-snapshot", nil}, {"append-window", nil},
		{"node-health", nil}, {"bcsid-map", nil},
	} {
		b.Run(c.spec, func(b *testing.B) {
			m := machineOf(b, definition(b, c.spec), model.Selection{Set: c.set})
			w, batch := m.NewWorker(), m.NewBatch(1024)
			var states [][]byte // those of a random walk
			here := m.Init[0]
			for n := range 256 {
				states = append(states, here)
				batch.Truncate(0)
				w.Expand(here, batch)
				if batch.Len() == 0 {
					here = m.Init[0]
					continue
				}
				here = append([]byte{}, batch.State(n*7%batch.Len())...)
			}
			generated := 0
			b.ResetTimer()
			for range b.N {
				for _, s := range states {
					batch.Truncate(0)
					w.Expand(s, batch)
					generated += batch.Len()
				}
			}
			elapsed := float64(b.Elapsed().Nanoseconds())
			b.ReportMetric(elapsed/float64(generated), "ns/successor")
			b.ReportMetric(elapsed/float64(b.N*len(states)*m.Instances), "ns/instance")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// wide is a state with counters and additional bytes that never change.
type wide[P any] struct {
	N    [4]uint8
	Rest P
}

// searchWide searches a grid of 20^4 such states.
func searchWide[P any](b *testing.B) {
	const side = 20
	def := model.Define("wide", "counters", func(*model.Config) *model.Spec[wide[P]] {
		return &model.Spec[wide[P]]{
			Init: []wide[P]{{}},
			Actions: []model.Action[wide[P]]{model.Act1("Up", model.Below[uint8]("i", 4),
				func(s *wide[P], i uint8) bool { return s.N[i] < side-1 },
				func(s *wide[P], i uint8) { s.N[i]++ })},
			Properties: []model.Property[wide[P]]{
				model.Always("InRange", func(s *wide[P]) bool { return s.N[0] < side }),
			},
		}
	})
	m := machineOf(b, def, model.Selection{})
	var r *result.Search
	b.ResetTimer()
	for range b.N {
		r = mustCheck(context.Background(), m, Options{Workers: 1})
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(uint64(b.N)*r.Generated), "ns/generated")
	b.ReportMetric(float64(r.MemoryBytes)/float64(r.Distinct), "B/state")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkStateSize searches the same state graph with states of different sizes.
func BenchmarkStateSize(b *testing.B) {
	b.Run("8bytes", func(b *testing.B) { searchWide[[4]uint8](b) })
	b.Run("32bytes", func(b *testing.B) { searchWide[[28]uint8](b) })
	b.Run("128bytes", func(b *testing.B) { searchWide[[124]uint8](b) })
	b.Run("256bytes", func(b *testing.B) { searchWide[[252]uint8](b) })
	b.Run("1024bytes", func(b *testing.B) { searchWide[[1020]uint8](b) })
	b.Run("4096bytes", func(b *testing.B) { searchWide[[4092]uint8](b) })
}
