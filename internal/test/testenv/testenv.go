// Package testenv tells tests how much time they have.
package testenv

import "os"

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

// Sample returns every n-th case, beginning with the first, if [Short] is true, and otherwise all cases.
func Sample[T any](n int, cases []T) (sample []T) {
	for i := 0; i < len(cases); i += Size(n, 1) {
		sample = append(sample, cases[i])
	}
	return sample
}
