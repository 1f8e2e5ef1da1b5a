// Package ttlcache finds jellydator/ttlcache#205 in v3.4.0: Range skips an item that Touch moves.
package ttlcache

import (
	"testing"

	"github.com/jellydator/ttlcache/v3"

	"mc/model"
	"mc/modeltest"
)

const keys = 3

// State never changes: the cache always has all keys.
type State struct{ Full bool }

func spec(*model.Config) *model.Spec[State] {
	return &model.Spec[State]{
		Init: []State{{Full: true}},
		Actions: []model.Action[State]{
			model.Act1("Touch", model.Below[uint8]("key", keys), nil, func(*State, uint8) {}),
			model.Act1("SeesAll", model.Values("ok", true, false), func(s *State, ok bool) bool { return ok == s.Full }, func(*State, bool) {}),
		},
	}
}

type cache struct{ *ttlcache.Cache[uint8, int] }

func start(testing.TB, State) cache {
	c := cache{ttlcache.New[uint8, int]()}
	for key := range uint8(keys) {
		c.Set(key, 0, ttlcache.NoTTL)
	}
	return c
}

func (c cache) seesAll() bool {
	seen := 0
	c.Range(func(item *ttlcache.Item[uint8, int]) bool {
		seen |= 1 << item.Key()
		return true
	})
	return seen == 1<<keys-1
}

func TestCache(t *testing.T) {
	modeltest.Concurrent(t, model.Define("cache", "a cache whose items stay", spec), modeltest.Adapter[cache, State]{
		New: start,
		Do:  modeltest.Steps{"Touch": cache.Touch, "SeesAll": cache.seesAll},
	})
}
