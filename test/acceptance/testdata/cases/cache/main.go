// A look-aside cache in front of a database. A reader that misses loads the value and then fills the cache. A write in
// between invalidates the cache, and the late fill puts the old value back. The fix is a lease: an invalidation revokes it.
//
// With --set writes=0 the number of writes has no bound, as in a first draft. Version then grows, and the other fields copy it.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Reader uint8

type Request struct {
	Missed, Leased bool
	Loaded         uint16 // the version that the database has returned, or 0
}

type State struct {
	Version  uint16     // in the database
	Cached   uint16     // 0 if the cache is empty
	Requests [3]Request `index:"reader"`
}

func build(c *model.Config) *model.Spec[State] {
	leases := c.Fix("leases", "the cache refuses a fill if it was invalidated since the miss")
	writes := uint16(c.Int("writes", 3, 0, 9, "number of writes, or 0 for no bound"))
	readers := model.Below[Reader]("reader", 3)
	return &model.Spec[State]{
		Init: []State{{Version: 1}},
		Actions: []model.Action[State]{
			model.Act1("Miss", readers, func(s *State, r Reader) bool { return s.Cached == 0 && !s.Requests[r].Missed },
				func(s *State, r Reader) { s.Requests[r] = Request{Missed: true, Leased: true} }).By(readers),
			model.Act1("Load", readers, func(s *State, r Reader) bool { return s.Requests[r].Missed && s.Requests[r].Loaded == 0 },
				func(s *State, r Reader) { s.Requests[r].Loaded = s.Version }).By(readers),
			model.Act1("Fill", readers, func(s *State, r Reader) bool { return s.Requests[r].Loaded != 0 },
				func(s *State, r Reader) {
					if !leases || s.Requests[r].Leased {
						s.Cached = s.Requests[r].Loaded
					}
					s.Requests[r] = Request{}
				}).By(readers),
			model.Act("WriteAndInvalidate", func(s *State) bool { return writes == 0 || s.Version <= writes },
				func(s *State) {
					s.Version++
					s.Cached = 0
					for r := range s.Requests {
						s.Requests[r].Leased = false
					}
				}).By("writer"),
		},
		Properties: []model.Property[State]{
			model.Always("CacheIsFresh", func(s *State) bool { return s.Cached == 0 || s.Cached == s.Version }),
		},
		IgnoreDeadlocks: true,
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("cache", "a look-aside cache", build)}))
}
