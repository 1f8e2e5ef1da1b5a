//go:build (darwin || freebsd || netbsd || openbsd || dragonfly) && !race

package memory

// preferHuge does nothing: these systems decide themselves or have no huge pages.
func preferHuge([]byte) {}
