package modeltest

import (
	"testing"

	"mc/internal/test/stopspecs"
	"mc/model"
)

func TestViolatedEndsAtTheDeadlock(t *testing.T) {
	Violated(t, stopspecs.QuitsWide, model.Selection{}, "NoDeadlock")
	Violated(t, stopspecs.QuitsByte, model.Selection{}, "NoDeadlock")
}

func TestEarlyViolationHidesNoLateViolation(t *testing.T) {
	Violated(t, stopspecs.Grid, model.Selection{}, "Early", "Late")
	if late := Search(t, stopspecs.Grid, model.Selection{}).Result("Late"); !late.Fails() {
		t.Errorf("got the verdict %s, want violated", late.Verdict)
	}
}

func TestEarlyViolationHidesNoSpecError(t *testing.T) {
	for name, test := range map[string]func(testing.TB){
		"Vet":      func(t testing.TB) { Vet(t, stopspecs.Full) },
		"Holds":    func(t testing.TB) { Holds(t, stopspecs.Full, model.Selection{}) },
		"Violated": func(t testing.TB) { Violated(t, stopspecs.Full, model.Selection{}, "Early", "Late") },
		"Search":   func(t testing.TB) { Search(t, stopspecs.Full, model.Selection{}) },
	} {
		t.Run(name, func(t *testing.T) { checkReport(t, reported(t, test), true, "Seq") })
	}
}
