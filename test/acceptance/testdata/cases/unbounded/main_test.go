package main

import (
	"testing"

	"mc/model"
	"mc/modeltest"
)

// TestHolds must fail with the counterexample, although the state space is infinite.
func TestHolds(t *testing.T) { modeltest.Holds(t, lock, model.Selection{}) }
