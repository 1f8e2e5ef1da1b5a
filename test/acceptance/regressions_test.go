package acceptance

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// TestRegressions puts bugs that Ozone and Ratis once had, and absurd fixes, into the specs, and runs the README's recipe
// for CI. The first command that fails must show the mechanism, since a maintainer sees no other.
//
// Each archive in testdata/regressions describes its bug, and has these files:
//
//	spec        the name of the spec
//	want        regular expressions, one on each line, for the output with its white space reduced to single spaces
//	a Go file   the lines to replace, a line "=>", and the new lines; the name may occur several times
//
// Each case compiles mc, so the test runs only with MC_REGRESSIONS=1. .ci/long sets that.
func TestRegressions(t *testing.T) {
	files, _ := filepath.Glob("testdata/regressions/*.txtar")
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			archive, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			name, want, overlay := applyEdits(t, archive)
			if os.Getenv("MC_REGRESSIONS") == "" {
				t.Skip("the edits fit; set MC_REGRESSIONS=1 to run the recipe")
			}
			program := filepath.Join(t.TempDir(), "mc")
			if _, err := output(repository, "go", "build", "-overlay", overlay, "-o", program, "./cmd/mc"); err != nil {
				t.Fatal(err)
			}
			for _, command := range [][]string{
				{program, "check", name, "--fix", "on"},
				{program, "check", name, "--fix", "complete"},
				{"go", "test", "-overlay", overlay, "./spec/" + strings.ReplaceAll(name, "-", "")},
			} {
				cmd := exec.Command(command[0], command[1:]...)
				cmd.Dir = repository
				out, err := cmd.CombinedOutput()
				if err == nil {
					continue
				}
				t.Logf("%s: %v\n%s", strings.Join(command[1:], " "), err, out)
				if !matchesAll(want, strings.Join(strings.Fields(string(out)), " ")) {
					t.Errorf("the first command that fails does not match %q", want)
				}
				return
			}
			t.Error("the recipe passes")
		})
	}
}

func matchesAll(patterns []string, text string) bool {
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			return false
		}
	}
	return len(patterns) > 0
}

// applyEdits returns the spec and the patterns of an archive, and a file for go build -overlay with its edits.
func applyEdits(t *testing.T, archive *txtar.Archive) (name string, want []string, overlay string) {
	t.Helper()
	dir := t.TempDir()
	write := func(path string, data []byte) {
		if err := os.WriteFile(path, data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	replace := map[string]string{}
	for _, f := range archive.Files {
		switch text := string(f.Data); f.Name {
		case "spec":
			name = strings.TrimSpace(text)
		case "want":
			want = strings.Split(strings.TrimSpace(text), "\n")
		default:
			original := filepath.Join(repository, f.Name)
			edited := filepath.Join(dir, strings.ReplaceAll(f.Name, "/", "-"))
			source, err := os.ReadFile(edited)
			if err != nil {
				source, err = os.ReadFile(original)
			}
			before, after, _ := strings.Cut(text, "=>\n")
			if n := strings.Count(string(source), before); err != nil || n != 1 {
				t.Fatalf("%s has these lines %d times, want once (%v):\n%s", f.Name, n, err, before)
			}
			write(edited, []byte(strings.Replace(string(source), before, after, 1)))
			replace[original] = edited
		}
	}
	text, _ := json.Marshal(map[string]any{"Replace": replace})
	overlay = filepath.Join(dir, "overlay.json")
	write(overlay, text)
	return name, want, overlay
}
