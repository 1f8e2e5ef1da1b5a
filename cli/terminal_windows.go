package cli

import (
	"os"

	"golang.org/x/sys/windows"
)

// enableEscapes switches a console to virtual terminal mode, and reports whether it succeeded.
// Without that mode, a console prints escape sequences instead of interpreting them.
func enableEscapes(f *os.File) bool {
	const escapes = windows.ENABLE_PROCESSED_OUTPUT | windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING
	console := windows.Handle(f.Fd())
	var mode uint32
	if windows.GetConsoleMode(console, &mode) != nil {
		return false
	}
	return windows.SetConsoleMode(console, mode|escapes) == nil
}
