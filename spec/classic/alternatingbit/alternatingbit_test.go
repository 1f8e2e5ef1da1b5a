package alternatingbit

import (
	"testing"

	"mc/model"
	"mc/model/result"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

// TestSameValueAgain checks that an earlier packet with the same value does not count as the arrival of a later one.
func TestSameValueAgain(t *testing.T) {
	everyPacketMayBeLost := model.Selection{Set: map[string]any{"values": 1, "fairness": "weak"}}
	if r := modeltest.Search(t, Entry, everyPacketMayBeLost, "Arrives"); !r.Has(result.Failed) {
		t.Error("got no violation, want a packet that never arrives")
	}
}
