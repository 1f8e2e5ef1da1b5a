//go:build !unix

package cli

// peakMemory returns 0, since the peak of this process is unknown.
func peakMemory() int64 { return 0 }
