// Package ristretto_test measures why mc does not use ristretto, a cache, as its seen set.
package ristretto_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dgraph-io/ristretto/v2"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/core/machine"
	"mc/model"
	"mc/model/story"
	"mc/spec/classic/twophase"
)

// BenchmarkSeenSet searches two-phase commit with mc, and then with ristretto as the seen set. It
// reports the ratio of the times, and the share of the states that ristretto has forgotten: the
// search took them for new a second time.
//
// ristretto adds a key in the background, and drops it if it is busy, unless the caller waits for
// each key. It evicts keys when it is full. A search that forgets may never end, so it stops at
// five times the number of states.
func BenchmarkSeenSet(b *testing.B) {
	m, err := catalog.Machine(twophase.Definition, model.Selection{Set: story.Settings{"rms": 7}})
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		waits   bool
		percent int64 // of the states, for which the cache has room
	}{{"room-for-all", false, 200}, {"room-for-all-waiting", true, 200}, {"room-for-a-tenth-waiting", true, 10}} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				exact, err := checker.Check(b.Context(), catalog.Public(m), checker.Options{Workers: 1})
				if err != nil {
					b.Fatal(err)
				}
				states := int64(exact.Distinct)
				started := time.Now()
				queue := search(b, m, states*c.percent/100, c.waits, 5*int(states))
				b.ReportMetric(time.Since(started).Seconds()/exact.Seconds, "x-time")
				found, forgotten := count(queue)
				b.ReportMetric(100*float64(found)/float64(states), "%found")
				b.ReportMetric(100*float64(forgotten)/float64(found), "%forgotten")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// search returns the states that a breadth-first search takes for new, up to about mostStates.
func search(b *testing.B, m *machine.Machine, room int64, waits bool, mostStates int) (queue [][]byte) {
	seen, err := ristretto.NewCache(&ristretto.Config[[]byte, struct{}]{
		NumCounters: 10 * room, MaxCost: room, BufferItems: 64, IgnoreInternalCost: true,
	})
	if err != nil {
		b.Fatal(err)
	}
	defer seen.Close()
	add := func(state []byte) {
		if _, known := seen.Get(state); known {
			return
		}
		seen.Set(state, struct{}{}, 1)
		if waits {
			seen.Wait()
		}
		queue = append(queue, slices.Clone(state))
	}
	add(m.Init[0])
	worker, successors := m.NewWorker(), m.NewBatch(m.Instances)
	for i := 0; i < len(queue) && len(queue) < mostStates; i++ {
		successors.Truncate(0)
		if fault := worker.Expand(queue[i], successors); fault != nil {
			b.Fatal(fault)
		}
		for n := range successors.Len() {
			add(successors.State(n))
		}
	}
	return queue
}

// count returns the number of distinct states, and of those that occur more than once.
func count(states [][]byte) (distinct, repeated int) {
	times := map[string]int{}
	for _, state := range states {
		times[string(state)]++
		if times[string(state)] == 2 {
			repeated++
		}
	}
	return len(times), repeated
}
