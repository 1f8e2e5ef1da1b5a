package vet

import (
	"strings"
	"testing"

	"mc/checker"
	"mc/model"
)

func TestActionThatOnlyReads(t *testing.T) {
	type cache struct{ Full bool }
	r := Spec(t.Context(), model.Define("cache", "a cache", func(*model.Config) *model.Spec[cache] {
		return &model.Spec[cache]{
			Init:       []cache{{}},
			Actions:    []model.Action[cache]{model.Do("Flip", func(s *cache) { s.Full = !s.Full }), model.Do("Get", func(*cache) {})},
			Properties: []model.Property[cache]{model.Reachable("Full", func(s *cache) bool { return s.Full })},
		}
	}), checker.Options{})
	if len(r.Diagnostics) != 1 || !r.Diagnostics[0].Hint || !strings.HasPrefix(r.Diagnostics[0].Text, "action Get changes no state") {
		t.Errorf("got %+v, want a hint that Get changes no state", r.Diagnostics)
	}
}
