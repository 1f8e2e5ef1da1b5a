//go:build race

package cli

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestSharedBuffer checks the advice in docs/trust.md: the race detector finds a write to a local
// variable of build. It needs cgo, so it is built only with -race. The spec yields while it uses
// its buffer, so the workers overlap whatever the load and the number of cores are.
func TestSharedBuffer(t *testing.T) {
	source, err := os.ReadFile("testdata/scratch/main.go")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", "-race", ".", "check", "--workers", "2", "--set", "yield=1")
	cmd.Dir, cmd.Env = "testdata/scratch", append(os.Environ(), "GORACE=halt_on_error=1")
	out, err := cmd.CombinedOutput()
	_, report, _ := strings.Cut(string(out), "WARNING: DATA RACE")
	for i, line := range strings.Split(string(source), "\n") {
		if strings.HasSuffix(line, "// RACE") && strings.Contains(report, fmt.Sprintf("scratch/main.go:%d ", i+1)) {
			return
		}
	}
	t.Errorf("got %v, want a data race in a line that uses the buffer\n%s", err, out)
}
