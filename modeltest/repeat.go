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
// SPEC:INITIAL:STEPS.
const repeatVariable = "MODELTEST"

// script is what a test does with one system.
type script struct {
	initial int
	steps   []machine.Label // may include pauses
}

// command returns the shell command that repeats a script, after a line that introduces it.
func (d *driver) command(s script) string {
	return fmt.Sprintf("To repeat only this:\n  %s=%s:%d:%s go test %s",
		repeatVariable, d.entry.Name, s.initial, formatSteps(s.steps), d.testArguments())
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

// parse returns the script in a value of repeatVariable. It skips the test if the script is for another spec, and ends
// it if the script is invalid.
func (d *driver) parse(text string) script {
	d.t.Helper()
	parts := strings.SplitN(text, ":", 3)
	if len(parts) != 3 {
		d.t.Fatalf("%s=%s: want SPEC:INITIAL:STEPS", repeatVariable, text)
	}
	spec, initialText, stepsText := parts[0], parts[1], parts[2]
	if spec != d.entry.Name {
		d.t.Skipf("%s=%s is for another spec", repeatVariable, text)
	}
	var initialErr error
	initial, err := strconv.Atoi(initialText)
	if err != nil || initial < 0 || initial >= len(d.m.Init) {
		initialErr = errors.New("there is no initial state " + initialText)
	}
	steps, stepsErr := d.parseSteps(stepsText)
	if err := errors.Join(initialErr, stepsErr); err != nil {
		d.t.Fatalf("%s=%s: %v; the spec may have changed", repeatVariable, text, err)
	}
	return script{initial, steps}
}

// parseSteps parses the result of formatSteps. A step that the test does not perform is an error.
func (d *driver) parseSteps(list string) ([]machine.Label, error) {
	var labels []machine.Label
	var errs []error
	for _, step := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		n, err := strconv.Atoi(step)
		exists := err == nil && n >= 0 && n < d.m.Instances
		switch {
		case exists && d.performs(machine.Label(n)):
			labels = append(labels, machine.Label(n))
		case step == "-":
			labels = append(labels, pause)
		default:
			errs = append(errs, errors.New("there is no step "+step))
		}
	}
	return labels, errors.Join(errs...)
}

// formatSteps returns the numbers of the labels, separated by commas. A pause is written as -.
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
