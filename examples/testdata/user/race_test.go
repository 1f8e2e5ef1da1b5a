//go:build race

package user

import (
	"sync/atomic"
	"testing"
)

// TestDataRace is linearizable, but writes a variable without a lock.
func TestDataRace(t *testing.T) {
	calls := 0
	test(t, func(n *atomic.Int32) {
		n.Add(1)
		calls++
	})
}
