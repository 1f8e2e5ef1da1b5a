// Package testenv tells tests how much time they have.
package testenv

import "os"

// Short reports whether to skip tests that take long. It is true unless the environment variable
// MC_LONG is set, as in .ci/run.
func Short() bool { return os.Getenv("MC_LONG") == "" }
