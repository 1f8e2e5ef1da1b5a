package model_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"mc/model"
	"mc/model/story"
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

func TestNilInProperty(t *testing.T) {
	var missing func(*requests) bool
	var zero model.Formula[requests]
	idle := model.Now(isIdle)
	abstract := &model.Spec[requests]{Init: []requests{{}}}
	for name, p := range map[string]model.Property[requests]{
		"invariant":         model.Always("P", missing),
		"antecedent":        model.Implies("P", missing, isIdle),
		"consequent":        model.Implies("P", isIdle, missing),
		"step invariant":    model.EveryStep[requests]("P", nil),
		"witness":           model.Reachable("P", missing),
		"trigger":           model.LeadsTo("P", missing, isIdle),
		"goal":              model.LeadsTo("P", isIdle, missing),
		"eventually":        model.Eventually("P", missing),
		"eventually always": model.EventuallyAlways("P", missing),
		"always eventually": model.AlwaysEventually("P", missing),
		"always possible":   model.AlwaysPossible("P", missing),
		"predicate":         model.Temporal("P", idle.Or(model.Now(missing).Not())),
		"formula":           model.Temporal("P", zero),
		"subformula":        model.Temporal("P", idle.And(zero.Implies(zero)).Always()),
		"group":             model.ForEach[requests](model.Below[uint8]("i", 2), nil),
		"mapping":           model.Refines[requests]("P", abstract, nil),
		"abstract spec":     model.Refines("P", nil, func(s *requests) requests { return *s }),
		"impact":            model.Always("P", isIdle).Doc("", story.Impact[requests](nil)),
	} {
		_, err := specWith(p).Machine(model.Selection{})
		if _, isSpecError := errors.AsType[*model.SpecError](err); !isSpecError {
			t.Errorf("%s: got %v, want a spec error", name, err)
			continue
		}
		for _, want := range []string{"property_test.go:", "is nil"} {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", name, err, want)
			}
		}
	}
}

func TestZeroProperty(t *testing.T) {
	var zero model.Property[requests]
	group := model.ForEach(model.Below[uint8]("i", 2), func(uint8) model.Property[requests] { return zero })
	for i, p := range []model.Property[requests]{zero, zero.Doc("text", story.Note{}), zero.Of("Send"), group} {
		_, err := specWith(p).Machine(model.Selection{})
		if _, isSpecError := errors.AsType[*model.SpecError](err); !isSpecError {
			t.Errorf("property %d: got %v, want a spec error", i, err)
		}
	}
}
