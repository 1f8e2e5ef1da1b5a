// Package supervise runs goroutines that call the code of a spec, which may panic, loop forever, or end
// its goroutine.
package supervise

import (
	"context"
	"fmt"
	"strings"
	"time"

	"mc/internal/describe"
	"mc/internal/machine"
)

// ExplainTimeout is the time limit for a single call of the spec's code that only serves to explain a result.
const ExplainTimeout = 2 * time.Second

// Run calls search on a new goroutine and waits until it returns. It also ends if
// a call of the spec's code takes longer than the timeout, unless that is 0. It returns
// nil if search returned, and otherwise the fault of the call that did not. If search panics, it
// panics with a Crash.
//
// The workers must include all that search uses.
func Run(m *machine.Machine, workers []*machine.Worker, timeout time.Duration, search func()) *machine.Fault {
	done := make(chan struct{})
	var panicked any
	returned := false
	go func() {
		defer close(done)
		defer func() {
			if p := recover(); p != nil && p != (goexit{}) {
				panicked = Recovered(p)
			}
		}()
		search()
		returned = true
	}()
	if call := endless(workers, timeout, done); call != nil {
		return faultOf(m, call, machine.Endless, fmt.Sprintf("more than %v, ", timeout))
	}
	switch {
	case panicked != nil:
		panic(panicked)
	case returned:
		return nil
	}
	// It has neither returned nor panicked, so the spec has called runtime.Goexit.
	for _, w := range workers {
		if c := w.Calling(); c != nil {
			return faultOf(m, c, machine.Exits, "")
		}
	}
	return &machine.Fault{Kind: machine.Exits, Where: "a function of the spec"}
}

// endless returns the first call that takes longer than the timeout, or nil if done is
// closed first.
func endless(workers []*machine.Worker, timeout time.Duration, done <-chan struct{}) *machine.Call {
	tick := time.Tick(min(timeout, max(timeout/16, time.Millisecond))) // never, without a timeout
	last, since := make([]uint64, len(workers)), make([]time.Time, len(workers))
	for {
		select {
		case <-done:
			return nil
		case <-tick:
		}
		for i, w := range workers {
			number, calling := w.Progress()
			switch {
			case !calling || number != last[i] || since[i].IsZero():
				last[i], since[i] = number, time.Now()
			case time.Since(since[i]) > timeout:
				if c := w.Calling(); c != nil {
					return c
				}
			}
		}
	}
}

// faultOf returns the fault for a call that did not return. Its description begins with prefix.
func faultOf(m *machine.Machine, call *machine.Call, kind machine.FaultKind, prefix string) *machine.Fault {
	return &machine.Fault{
		Kind: kind, Where: m.Where(call), What: prefix + "in the state " + fieldsText(m, call.State),
		Call: call, Label: call.Label, InStep: call.Kind == machine.CallStep,
	}
}

// fieldsText returns the fields of a state that are not zero.
func fieldsText(m *machine.Machine, state []byte) string {
	var parts []string
	for _, f := range describe.Fields(m.Concrete(), state) {
		switch f.Value {
		case "", "0", "false", "{}", "[]":
		default:
			parts = append(parts, f.Name+"="+f.Value)
		}
	}
	if parts == nil {
		return "where all fields are 0, false or empty"
	}
	return strings.Join(parts, ", ")
}

// Prolong returns a context that ends some time after ctx.
func Prolong(ctx context.Context, by time.Duration) (_ context.Context, release func() bool) {
	late, cancel := context.WithCancel(context.Background())
	return late, context.AfterFunc(ctx, func() { time.AfterFunc(by, cancel) })
}
