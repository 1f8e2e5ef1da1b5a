package acceptance

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	commands = regexp.MustCompile(`(?m)^  (\w+)  `)
	examples = regexp.MustCompile(`(?ms)^Examples:\n(.*?)\n\n`)
)

// TestExamples runs the examples in the help texts. It stops those that take long.
func TestExamples(t *testing.T) {
	program, dir := mc(t), t.TempDir()
	run := func(args ...string) (string, int) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if args[0] == "help" { // its output is needed
			ctx = t.Context()
		}
		folder := dir
		if i := slices.Index(args, "--out"); i > 0 && args[0] == "explore" { // needs the source
			args[i+1], folder = filepath.Join(dir, args[i+1]), repository
		}
		cmd := exec.CommandContext(ctx, program, args...)
		cmd.Dir = folder
		out, _ := cmd.CombinedOutput()
		return string(out), cmd.ProcessState.ExitCode()
	}
	all, _ := run("help")
	found := 0
	for _, command := range commands.FindAllStringSubmatch(all, -1) {
		help, _ := run("help", command[1])
		for _, m := range examples.FindAllStringSubmatch(help, -1) {
			for line := range strings.Lines(m[1]) {
				found++
				args := strings.Fields(line)[1:]
				if out, code := run(args...); slices.Contains([]int{2, 70, 74}, code) {
					t.Errorf("%s: exit code %d\n%s", strings.TrimSpace(line), code, out)
				}
			}
		}
	}
	if found < 10 {
		t.Errorf("got only %d examples", found)
	}
}
