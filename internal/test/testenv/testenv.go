// Package testenv tells tests how much time and which tools they have, and isolates them from their
// environment.
package testenv

import (
	"os"
	"os/exec"
	"regexp"
	"testing"
)

// Isolate removes the environment variables that change what mc or a Temporal client does. A
// TestMain calls it if its tests run either of them.
func Isolate() {
	setting := regexp.MustCompile(`^(GITHUB_\w*|TEMPORAL_\w*|NO_COLOR|TERM)=`)
	for _, variable := range os.Environ() {
		if m := setting.FindStringSubmatch(variable); m != nil {
			os.Unsetenv(m[1])
		}
	}
}

// Need runs a command that succeeds if a tool is installed, such as "dot -V". If the command fails,
// Need skips the test. If MC_NEED_TOOLS is set, as in .ci/run, it fails the test instead.
func Need(t *testing.T, tool string, args ...string) {
	t.Helper()
	if err := exec.Command(tool, args...).Run(); err != nil {
		end := t.Skip
		if os.Getenv("MC_NEED_TOOLS") != "" {
			end = t.Fatal
		}
		end("needs", tool, args, err)
	}
}

// Short reports whether to skip tests that take long. It is true unless the environment variable
// MC_LONG is set, as in .ci/long.
func Short() bool { return os.Getenv("MC_LONG") == "" }

// Size returns short if [Short] is true, and otherwise long.
func Size[T any](short, long T) T {
	if Short() {
		return short
	}
	return long
}

// Sample returns every n-th case, beginning with the first, if [Short] is true, and otherwise all
// cases.
func Sample[T any](n int, cases []T) (sample []T) {
	for i := 0; i < len(cases); i += Size(n, 1) {
		sample = append(sample, cases[i])
	}
	return sample
}
