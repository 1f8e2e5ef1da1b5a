package acceptance

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// TestRegressions puts bugs that Ozone and Ratis once had, and absurd fixes, into the specs, and runs the README's recipe
// for CI. The first command that fails must show the mechanism, since a maintainer sees no other.
//
// It does the same with the edits of a maintainer in testdata/edits: fixes that are right, partial or harmful, and edits that
// change no verdict. Each archive describes its case, and has these files:
//
//	spec        the name of the spec
//	command     the arguments of mc, to run in place of the recipe; this file may be missing
//	env         environment variables for the commands, such as MC_LONG=1; this file may be missing
//	exit        the exit code of that command; this file may be missing
//	first       a regular expression for the first line of the output; this file may be missing
//	want        regular expressions, one on each line, for the output with its white space reduced to single spaces
//	a Go file   the lines to replace, a line "=>", and the new lines; the name may occur several times
//
// Each case compiles mc, so the test runs only with MC_REGRESSIONS=1. .ci/long sets that. A case is skipped if the
// spec no longer has its lines, since an edit that changes no verdict must fail no test.
func TestRegressions(t *testing.T) {
	regressions, _ := filepath.Glob("testdata/regressions/*.txtar")
	edits, _ := filepath.Glob("testdata/edits/*.txtar")
	fitting := 0
	for _, file := range append(regressions, edits...) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			archive, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			fields, overlay := applyEdits(t, archive)
			fitting++
			if os.Getenv("MC_REGRESSIONS") == "" {
				t.Skip("the edits fit; set MC_REGRESSIONS=1 to run the recipe")
			}
			program := filepath.Join(t.TempDir(), "mc")
			if _, err := output(repository, "go", "build", "-ldflags=-w", "-overlay", overlay, "-o", program, "./cmd/mc"); err != nil {
				t.Fatal(err)
			}
			name := fields["spec"]
			commands := [][]string{
				{program, "check", name, "--fix", "on"},
				{"go", "test", "-overlay", overlay, "./spec/" + strings.ReplaceAll(name, "-", "")},
			}
			if own := fields["command"]; own != "" {
				commands = [][]string{append([]string{program}, strings.Fields(own)...)}
			}
			got, exit := "the recipe passes", 0
			for _, command := range commands {
				cmd := exec.Command(command[0], command[1:]...)
				cmd.Dir = repository
				cmd.Env = append(cmd.Environ(), strings.Fields(fields["env"])...)
				var stderr strings.Builder // follows the output, so that a progress line is never the first line
				cmd.Stderr = &stderr
				if out, err := cmd.Output(); err != nil || len(commands) == 1 {
					got, exit = string(out)+stderr.String(), cmd.ProcessState.ExitCode()
					break
				}
			}
			if want := fields["exit"]; want != "" && want != strconv.Itoa(exit) {
				t.Errorf("got exit code %d, want %s:\n%s", exit, want, got)
			}
			if first, _, _ := strings.Cut(got, "\n"); !regexp.MustCompile(fields["first"]).MatchString(first) {
				t.Errorf("got the first line %q, want %q in it", first, fields["first"])
			}
			if want := strings.Split(fields["want"], "\n"); !matchesAll(want, strings.Join(strings.Fields(got), " ")) {
				t.Errorf("want %q in:\n%s", want, got)
			}
		})
	}
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "/") && fitting < len(regressions) {
		t.Errorf("only %d cases still fit the specs; bring the others up to date", fitting)
	}
}

func matchesAll(patterns []string, text string) bool {
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			return false
		}
	}
	return patterns[0] != ""
}

// applyEdits returns the files of an archive that are no edits, and a file for go build -overlay with its edits.
func applyEdits(t *testing.T, archive *txtar.Archive) (fields map[string]string, overlay string) {
	t.Helper()
	dir := t.TempDir()
	write := func(path string, data []byte) {
		if err := os.WriteFile(path, data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	fields, replace := map[string]string{}, map[string]string{}
	for _, f := range archive.Files {
		switch text := string(f.Data); f.Name {
		case "spec", "command", "env", "exit", "first", "want":
			fields[f.Name] = strings.TrimSpace(text)
		default:
			original := filepath.Join(repository, f.Name)
			edited := filepath.Join(dir, strings.ReplaceAll(f.Name, "/", "-"))
			source, err := os.ReadFile(edited)
			if err != nil {
				source, err = os.ReadFile(original)
			}
			before, after, _ := strings.Cut(text, "=>\n")
			if n := strings.Count(string(source), before); err != nil || n != 1 {
				t.Skipf("%s has these lines %d times, want once (%v):\n%s", f.Name, n, err, before)
			}
			write(edited, []byte(strings.Replace(string(source), before, after, 1)))
			replace[original] = edited
		}
	}
	text, _ := json.Marshal(map[string]any{"Replace": replace})
	overlay = filepath.Join(dir, "overlay.json")
	write(overlay, text)
	return fields, overlay
}
