package spec

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so that collections would take a fifth of the time
	m.Run()
}
