package model_test

import (
	"sync"
	"testing"

	"mc/model"
)

// specWith returns a spec that has one state and the given property.
func specWith(p model.Property[requests]) *model.Definition {
	return model.Define("idle", "", func(*model.Config) *model.Spec[requests] {
		return &model.Spec[requests]{Init: []requests{{}}, Properties: []model.Property[requests]{p}}
	})
}

func isIdle(s *requests) bool { return s.Timer == 0 }

// TestSharedProperty builds several machines with one property at once, as parallel tests do. It
// needs the race detector: see .ci/long.
func TestSharedProperty(t *testing.T) {
	def := specWith(model.Always("Idle", isIdle))
	var builders sync.WaitGroup
	for range 4 {
		builders.Go(func() {
			for range 500 {
				if _, err := def.Machine(model.Selection{}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	builders.Wait()
}
