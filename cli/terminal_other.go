//go:build !windows

package cli

import "os"

// enableEscapes returns true, since only a Windows console needs a mode for escape sequences.
func enableEscapes(*os.File) bool { return true }
