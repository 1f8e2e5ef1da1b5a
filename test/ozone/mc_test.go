package ozone

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"mc/model"
	"mc/model/result"
)

// buildMC builds the program mc from this checkout, once, and returns its path.
var buildMC = sync.OnceValues(func() (string, error) {
	file, err := filepath.Abs(filepath.Join("build", "mc"))
	if err != nil {
		return "", err
	}
	out, err := exec.Command("go", "build", "-C", "../..", "-o", file, "./cmd/mc").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("go build: %v\n%s", err, out)
	}
	return file, nil
})

// mc runs the program mc, and returns its output, whatever the exit code is.
func mc(t *testing.T, args ...string) string {
	t.Helper()
	file, err := buildMC()
	must(t, err)
	cmd := exec.Command(file, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out)
}

// counterexample returns the steps that mc check prints now for a property, as modeltest.Replay
// takes them. For a lasso, steps[loop:] repeat forever; otherwise loop is -1. It ends the test if
// there is no trace.
func counterexample(
	t *testing.T, def *model.Definition, sel model.Selection, property string,
) (steps []string, loop int) {
	t.Helper()
	args := []string{"check", def.Name, "--property", property}
	if sel.Scenario != "" {
		args = append(args, "--scenario", sel.Scenario)
	}
	for _, name := range slices.Sorted(maps.Keys(sel.Set)) {
		args = append(args, "--set", fmt.Sprint(name, "=", sel.Set[name]))
	}
	if len(sel.Fix) > 0 {
		args = append(args, "--fix", strings.Join(sel.Fix, ","))
	}
	t.Log("mc", strings.Join(args, " "))
	file := filepath.Join(t.TempDir(), "result.json")
	out := mc(t, append(args, "-o", "json="+file)...)
	var d struct{ Searches []result.Search }
	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, &d)
	}
	if err != nil || len(d.Searches) != 1 {
		t.Fatalf("got %d searches (%v), want 1; name a scenario\n%s", len(d.Searches), err, out)
	}
	r := d.Searches[0].Result(property)
	if r == nil || r.Trace == nil {
		t.Fatalf("mc prints no trace for %s\n%s", property, out)
	}
	for _, step := range r.Trace.Instances() {
		steps = append(steps, step.String())
	}
	return steps, r.Trace.Loop
}
