package ozone

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"mc/model"
	"mc/traces"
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

// mc runs the program mc, and returns its output and exit code.
func mc(t *testing.T, args ...string) (string, int) {
	t.Helper()
	file, err := buildMC()
	must(t, err)
	cmd := exec.Command(file, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// counterexample returns the steps that mc check prints now for a property, as modeltest.Replay takes them. For
// a lasso, steps[loop:] repeat forever; otherwise loop is -1. It ends the test if there is no trace.
func counterexample(t *testing.T, e *model.Entry, on model.Selection, property string) (steps []string, loop int) {
	t.Helper()
	args := []string{"check", e.Name, "--property", property}
	if on.Scenario != "" {
		args = append(args, "--scenario", on.Scenario)
	}
	for _, name := range slices.Sorted(maps.Keys(on.Set)) {
		args = append(args, "--set", fmt.Sprint(name, "=", on.Set[name]))
	}
	if len(on.Fix) > 0 {
		args = append(args, "--fix", strings.Join(on.Fix, ","))
	}
	t.Log("mc", strings.Join(args, " "))
	file := filepath.Join(t.TempDir(), "result.json")
	out, _ := mc(t, append(args, "--out", "json="+file)...)
	var d traces.Document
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

// An answer is how mc logs begins its sentence about a bug.
type answer string

const (
	hit        answer = "Hit by"
	notHit     answer = "Not hit by"
	cannotTell answer = "Cannot tell about"
)

// answers has the answer for each bug, by the name that mc logs prints.
type answers map[string]answer

// checkLogs passes the files that match some patterns to mc logs. It fails the test unless the worst answer
// about each bug in want is the given one, no other bug is a hit, and the exit code says whether there is a hit.
func checkLogs(t *testing.T, want answers, patterns ...string) {
	t.Helper()
	args := []string{"logs"}
	for _, pattern := range patterns {
		files, err := filepath.Glob(pattern)
		if len(files) == 0 {
			t.Fatalf("no log file matches %s (%v)", pattern, err)
		}
		args = append(args, files...)
	}
	out, code := mc(t, args...)
	got := parseAnswers(out)
	var problems []string
	for _, bug := range slices.Sorted(maps.Keys(want)) {
		if got[bug] != want[bug] {
			problems = append(problems, fmt.Sprintf("%s: got %q, want %q", bug, got[bug], want[bug]))
		}
	}
	for _, bug := range slices.Sorted(maps.Keys(got)) {
		if got[bug] == hit && want[bug] == "" {
			problems = append(problems, bug+": got a hit, want none")
		}
	}
	const exitHit, exitCannotTell = 12, 20
	codes := []int{0, exitCannotTell}
	if slices.Contains(slices.Collect(maps.Values(want)), hit) {
		codes = []int{exitHit}
	}
	if !slices.Contains(codes, code) {
		problems = append(problems, fmt.Sprintf("got exit code %d, want one of %v", code, codes))
	}
	if len(problems) > 0 {
		t.Errorf("mc logs: %s\n%s", strings.Join(problems, "; "), out)
	}
}

var answerLine = regexp.MustCompile(`(?m)^(` + string(hit+"|"+notHit+"|"+cannotTell) + `) ([^:\n]+):`)

// parseAnswers returns the first answer about each bug in the output of mc logs, which is the worst.
func parseAnswers(out string) answers {
	all := answers{}
	for _, found := range slices.Backward(answerLine.FindAllStringSubmatch(out, -1)) {
		all[found[2]] = answer(found[1])
	}
	return all
}
