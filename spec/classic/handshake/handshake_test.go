package handshake

import (
	"testing"

	"mc/internal/machine"
	"mc/internal/result"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

func TestFix(t *testing.T) {
	if r := modeltest.Search(t, Entry, machine.Selection{}); !r.Has(result.Failed) {
		t.Error("got no violation without the fix")
	}
	modeltest.Holds(t, Entry, machine.Selection{Fix: []string{"on"}})
}
