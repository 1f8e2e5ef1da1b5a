package modeltest

import (
	"regexp"
	"runtime"
	"strings"
)

// goroutines returns the stacks of the goroutines whose first line is wanted, each with that line and its frames.
func goroutines(wanted func(head string) bool) (stacks []string) {
	for stack := range strings.SplitSeq(dumpStacks(), "\n\n") {
		head, _, _ := strings.Cut(stack, "\n")
		if wanted(head) {
			stacks = append(stacks, head+"\n"+frames(stack))
		}
	}
	return stacks
}

// dumpStacks returns the stacks of all goroutines, separated by blank lines.
func dumpStacks() string {
	for size := 1 << 20; ; size *= 4 {
		buf := make([]byte, size)
		n := runtime.Stack(buf, true)
		if n < size {
			return string(buf[:n])
		}
	}
}

// frames returns the frames of a stack trace without addresses, and without those of the harness.
func frames(stack string) string {
	var lines []string
	all := strings.Split(stack, "\n")
	// After the heading, each frame has two lines: the function, and its file.
	for i := 1; i+1 < len(all); i += 2 {
		if !harness.MatchString(all[i]) {
			function, file := all[i], strings.TrimSpace(all[i+1])
			lines = append(lines, "    "+addresses.ReplaceAllString(function, ""), "        "+addresses.ReplaceAllString(file, ""))
		}
	}
	return strings.Join(lines, "\n")
}

var (
	// harness matches the functions of Go and of this package through which the system is called.
	harness = regexp.MustCompile(`^(runtime|panic\(|testing\.|reflect\.|internal/|sync\.runtime_)` +
		`|/modeltest\.(\(\*)?(behaviour|driver|request|Adapter)\b`)
	addresses = regexp.MustCompile(`\([^()]*\)$| \+0x[0-9a-f]+$`)
)
