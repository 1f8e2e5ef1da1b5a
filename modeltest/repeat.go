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

// The values of the argument concurrent of parse.
const (
	forDrive      = false
	forConcurrent = true
)

// script is what a test does with one system.
type script struct {
	initial int
	steps   []machine.Label // one after the other; Drive also has pauses
	calls   []machine.Label // then at once
}

// command returns the shell command that repeats a script, after a line that introduces it. A script has steps that
// run in sequence, and perhaps calls that then run concurrently. An environment variable passes it to the test.
func (d *driver) command(s script) string {
	text := formatSteps(s.steps)
	if s.calls != nil {
		text += "/" + formatSteps(s.calls)
	}
	variable := fmt.Sprintf("%s=%s:%d:%s", repeatVariable, d.entry.Name, s.initial, text)
	if s.calls == nil {
		return "To repeat only this:\n  " + variable + " go test " + d.testArguments()
	}
	// With yields, goroutines can switch at each statement, which makes a race more likely to recur.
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
	// The flag -run has a pattern for each level of subtests.
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(d.t.Name()), "/", "$/^") + "$"
	return fmt.Sprintf("%s-run '%s' %s", flags, pattern, strings.TrimSuffix(d.caller.Package(), "_test"))
}

// parse returns the script in a value of repeatVariable, for Concurrent or else for Drive. It skips the test if the
// script is for another spec or the other function, and ends it if the script is invalid.
func (d *driver) parse(text string, concurrent bool) (s script) {
	d.t.Helper()
	parts := strings.SplitN(text, ":", 3)
	if len(parts) != 3 {
		d.t.Fatalf("%s=%s: want SPEC:INITIAL:STEPS", repeatVariable, text)
	}
	spec, initialText := parts[0], parts[1]
	steps, calls, hasCalls := strings.Cut(parts[2], "/") // only Concurrent has calls, which it makes at once
	if spec != d.entry.Name || hasCalls != concurrent {
		d.t.Skipf("%s=%s is for another spec or test", repeatVariable, text)
	}
	var initialErr error
	initial, err := strconv.Atoi(initialText)
	if err != nil || initial < 0 || initial >= len(d.m.Init) {
		initialErr = errors.New("there is no initial state " + initialText)
	}
	// The steps of a script for Concurrent may include internal steps. Those of a script for Drive may include pauses.
	stepLabels, stepsErr := d.parseSteps(steps, stepKinds{internal: concurrent, pauses: !concurrent})
	callLabels, callsErr := d.parseSteps(calls, stepKinds{})
	s = script{initial, stepLabels, callLabels}
	errs := []error{initialErr, stepsErr, callsErr}
	if concurrent && len(s.calls) < 2 {
		errs = append(errs, errors.New("want two calls or more"))
	}
	if err := errors.Join(errs...); err != nil {
		d.t.Fatalf("%s=%s: %v; the spec may have changed", repeatVariable, text, err)
	}
	return s
}

// stepKinds are the kinds of entries that a list of steps may have, besides the steps that the test performs.
type stepKinds struct{ internal, pauses bool }

// parseSteps parses labels that are separated by commas. Internal steps and pauses, written as -, are
// errors unless they are allowed.
func (d *driver) parseSteps(list string, allowed stepKinds) ([]machine.Label, error) {
	var labels []machine.Label
	var errs []error
	for _, step := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		n, err := strconv.Atoi(step)
		exists := err == nil && n >= 0 && n < d.m.Instances
		switch {
		case exists && (allowed.internal || d.performs(machine.Label(n))):
			labels = append(labels, machine.Label(n))
		case step == "-" && allowed.pauses:
			labels = append(labels, pause)
		default:
			errs = append(errs, errors.New("there is no step "+step))
		}
	}
	return labels, errors.Join(errs...)
}

// formatSteps returns the numbers of the labels, separated by commas, as parseSteps reads them. A pause, in which the
// test waits for internal actions of the system, is written as -.
func formatSteps(labels []machine.Label) string {
	texts := make([]string, len(labels))
	for i, l := range labels {
		texts[i] = fmt.Sprint(l)
		if l == pause {
			texts[i] = "-"
		}
	}
	return strings.Join(texts, ",")
}
