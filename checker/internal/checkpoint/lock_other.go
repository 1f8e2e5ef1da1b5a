//go:build !unix

package checkpoint

import "os"

// lock does nothing, since these systems lock files in other ways.
func lock(*os.File) error { return nil }
