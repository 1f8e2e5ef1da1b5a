package modeltest

import (
	"errors"
	"fmt"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"

	"mc/internal/machine"
)

// repeatVariable is the environment variable with the only script that a test runs. Its form is
// SPEC:INITIAL:STEPS for Drive, and SPEC:INITIAL:STEPS/CALLS for Concurrent.
const repeatVariable = "MODELTEST"

// script is what a test does with one system.
type script struct {
	initial int
	steps   []machine.Label // one after the other; Drive also has pauses
	calls   []machine.Label // then at once
}

// command returns the command that repeats a script.
func (d *driver) command(s script) string {
	numbers := strings.NewReplacer(" ", ",", "[", "", "]", "", fmt.Sprint(pause), "-")
	text := numbers.Replace(fmt.Sprint(s.steps))
	if s.calls != nil {
		text += "/" + numbers.Replace(fmt.Sprint(s.calls))
	}
	variable := fmt.Sprintf("%s=%s:%d:%s", repeatVariable, d.entry.Name, s.initial, text)
	if s.calls == nil {
		return "To repeat only this:\n  " + variable + " go test " + d.testArguments()
	}
	return "To run only these calls, many times:\n  " + indented(withYields(variable, d.testArguments()))
}

// testArguments returns the arguments with which go test builds and runs only this test.
func (d *driver) testArguments() string {
	var flags string
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			switch s.Key {
			case "-race":
				flags += "-race "
			case "-tags":
				flags += "-tags=" + s.Value + " "
			}
		}
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(d.t.Name()), "/", "$/^") + "$"
	return fmt.Sprintf("%s-run '%s' %s", flags, pattern, strings.TrimSuffix(d.caller.Package(), "_test"))
}

// parse returns the script in a value of repeatVariable. It skips the test if the script is for another one.
func (d *driver) parse(text string, concurrent bool) (s script) {
	d.t.Helper()
	parts := strings.SplitN(text, ":", 3)
	if len(parts) != 3 {
		d.t.Fatalf("%s=%s: want SPEC:INITIAL:STEPS", repeatVariable, text)
	}
	steps, calls, atOnce := strings.Cut(parts[2], "/")
	if parts[0] != d.entry.Name || atOnce != concurrent {
		d.t.Skipf("%s=%s is for another spec or test", repeatVariable, text)
	}
	var errs []error
	labels := func(list string, internal bool) (all []machine.Label) {
		for _, step := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
			if l, err := strconv.Atoi(step); err == nil && l >= 0 && l < d.m.Instances && (internal || d.performs(machine.Label(l))) {
				all = append(all, machine.Label(l))
			} else if step == "-" && !concurrent {
				all = append(all, pause)
			} else {
				errs = append(errs, errors.New("there is no step "+step))
			}
		}
		return all
	}
	initial, err := strconv.Atoi(parts[1])
	if err != nil || initial < 0 || initial >= len(d.m.Init) {
		errs = append(errs, errors.New("there is no initial state "+parts[1]))
	}
	s = script{initial, labels(steps, concurrent), labels(calls, false)}
	if concurrent && len(s.calls) < 2 {
		errs = append(errs, errors.New("want two calls or more"))
	}
	if errs != nil {
		d.t.Fatalf("%s=%s: %v; the spec may have changed", repeatVariable, text, errors.Join(errs...))
	}
	return s
}
