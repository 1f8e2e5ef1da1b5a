package checker

import (
	"reflect"
	"testing"
)

// TestOptionsReachTheEngine fails if forEngine does not copy an option of the search algorithms.
func TestOptionsReachTheEngine(t *testing.T) {
	o := Options{
		Properties: []int{1}, Behaviours: []int{2}, Workers: 3, StopAt: 4, Partitions: 5, Simulate: 6, Seed: 7, MaxStates: 8, MaxDepth: 9,
		MaxMemory: 10, OtherMemory: 11, StepTimeout: 12, ProgressEvery: 13, Checkpoint: "file", Progress: func(Progress) {},
		HasViolation: true, Symmetry: true, Traces: true, viewVerified: true,
	}
	for field, value := range reflect.ValueOf(o.forEngine()).Fields() {
		if value.IsZero() {
			t.Errorf("%s is not copied", field.Name)
		}
	}
}
