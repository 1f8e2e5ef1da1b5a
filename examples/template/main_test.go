package main

import (
	"testing"

	"mc/model"
	"mc/modeltest"
)

// TestSpec looks for errors in the spec itself, such as guards that write.
func TestSpec(t *testing.T) { modeltest.Vet(t, definition) }

// TestProperties searches all states, like "go run . check".
func TestProperties(t *testing.T) { modeltest.Holds(t, definition, model.Selection{}) }
