// Package lru finds hashicorp/golang-lru#189 in v2.0.7: if a value takes the place of an expired
// one, the function for evicted values is not called for the old one. So what it holds is never
// released.
package lru

import (
	"testing"
	"time"

	"github.com/hashicorp/golang-lru/v2/expirable"

	"mc/model"
	"mc/modeltest"
)

const keys = 2

type Key uint8

// State is a cache of files. A file is opened if the cache does not have it, and closed when it is
// evicted.
type State struct {
	Fresh model.Seq[Key, [keys]Key] // keys of the files that have not expired, oldest first
	Lost  int8                      // files that are open, but not in the cache
}

func (s *State) has(k Key) (has bool) {
	for i := range s.Fresh.Len() {
		has = has || s.Fresh.At(i) == k
	}
	return has
}

// Nothing is ever lost.
func spec(*model.Config) *model.Spec[State] {
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("Open", model.Below[Key]("key", keys), func(s *State, k Key) bool {
				return !s.has(k)
			}, func(s *State, k Key) { s.Fresh.Push(k) }).By("caller"),
			model.Act("Expire", func(s *State) bool { return !s.Fresh.Empty() }, func(s *State) { s.Fresh.Pop() }).
				By("timer"),
		},
	}
}

type system struct {
	*expirable.LRU[Key, time.Time] // with the time when a file expires
	fresh                          []Key
	open                           int
}

const ttl = 100 * time.Second

func start(testing.TB, State) *system {
	s := &system{}
	s.LRU = expirable.NewLRU(0, func(Key, time.Time) { s.open-- }, ttl)
	return s
}

func (s *system) add(k Key) {
	s.open++
	s.Add(k, time.Now().Add(ttl))
	s.fresh = append(s.fresh, k)
	time.Sleep(time.Millisecond) // the next file expires later
}

func (s *system) expire() {
	end, _ := s.Get(s.fresh[0])
	s.fresh = s.fresh[1:]
	time.Sleep(time.Until(end) + 1)
}

func TestCache(t *testing.T) {
	modeltest.Bubble(t, func(t *testing.T) {
		modeltest.Drive(t, model.Define("cache", "a cache of open files", spec), modeltest.Adapter[*system, State]{
			New:  start,
			Do:   modeltest.Steps{"Open": (*system).add, "Expire": (*system).expire},
			Read: func(s *system) State { return State{Lost: int8(s.open - s.Len())} },
			View: func(s State) State { return State{Lost: s.Lost} },
		})
	})
}
