package bfs

import (
	"testing"

	"mc/checker/internal/engine"
)

// TestReplayTriesAsManyOrders checks that a replay tries as many orders as the costliest state of
// the search has needed, whether that state was the first or the last of its worker.
func TestReplayTriesAsManyOrders(t *testing.T) {
	const most = 3
	for _, ordersByState := range [][]int{{most, 1}, {1, most}} {
		s := newSearch(toggle(t), engine.Options{Workers: 2})
		for _, orders := range ordersByState {
			for tried := 1; tried <= orders; tried++ {
				s.workers[1].stopTrying(tried)
			}
		}
		s.explore(t.Context())
		for tried, want := range map[int]bool{most: false, most + 1: true} {
			if got := s.workers[0].stopTrying(tried); got != want {
				t.Errorf("orders %v: stopTrying(%d): got %v, want %v", ordersByState, tried, got, want)
			}
		}
		s.close()
	}
}
