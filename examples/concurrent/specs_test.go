// Package concurrent has small programs for modeltest.Concurrent. The tests whose names begin with TestBug fail,
// at least with yields. Those with TestOK pass.
package concurrent

import "mc/model"

type (
	number struct{ N uint8 }
	flag   struct{ Set bool }
	jobs   struct{ Jobs model.Seq[uint8, [2]uint8] }
)

// specOf returns a spec that starts in the zero state.
func specOf[S any](name string, actions ...model.Action[S]) *model.Entry {
	return model.Define(name, "", func(*model.Config) *model.Spec[S] {
		return &model.Spec[S]{Init: make([]S, 1), Actions: actions}
	})
}

// counterSpec has the action Next, which returns 1, 2, 3 and 4.
var counterSpec = specOf("counter", model.Act1("Next", model.Between[uint8]("n", 1, 4),
	func(s *number, n uint8) bool { return n == s.N+1 },
	func(s *number, n uint8) { s.N = n }))

// sumSpec has the action Add, which returns nothing.
var sumSpec = specOf("sum", model.Act("Add", func(s *number) bool { return s.N < 4 }, func(s *number) { s.N++ }))

// gateSpec has the actions Cancel and Wait. Wait returns after Cancel.
var gateSpec = specOf("gate",
	model.Do("Cancel", func(s *flag) { s.Set = true }),
	model.Act("Wait", func(s *flag) bool { return s.Set }, func(*flag) {}))

var job = model.Between[uint8]("job", 1, 2)

// queueSpec is the spec in docs/gocode.md.
var queueSpec = specOf("queue",
	model.Act1("Put", job,
		func(s *jobs, _ uint8) bool { return s.Jobs.Len() < 2 },
		func(s *jobs, j uint8) { s.Jobs.Push(j) }),
	model.Act1("Get", job,
		func(s *jobs, j uint8) bool { return !s.Jobs.Empty() && s.Jobs.First() == j },
		func(s *jobs, _ uint8) { s.Jobs.Pop() }))
