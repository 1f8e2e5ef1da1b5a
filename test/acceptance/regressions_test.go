package acceptance

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"mc/spec"
)

// TestRegressions puts bugs that Ozone and Ratis once had, and absurd fixes, into the specs, and runs the README's recipe
// for CI. The first command that fails must show the mechanism, since a maintainer sees no other.
//
// It does the same with the edits of a maintainer in testdata/edits: fixes that are right, partial or harmful, and edits that
// change no verdict. Each archive describes its case, and has these files:
//
//	spec        the name of the spec
//	command     the arguments of mc, or a go test command, to run in place of the recipe; this file may be missing
//	exit        the exit code of that command; this file may be missing
//	first       a regular expression for the first line of the output; this file may be missing
//	want        regular expressions, one on each line, for the output with its white space reduced to single spaces
//	recipe      the same for the output of the recipe, if the case has a command of its own; this file may be missing
//	a Go file   the lines to replace, a line "=>", and the new lines; the name may occur several times
//
// Nobody would require a check that refuses right edits. So an edit whose own command passes must also pass the recipe,
// unless the file recipe says what the recipe has shown about it.
//
// Each case compiles mc, so the commands run only with MC_REGRESSIONS=1, which .ci/long sets. Without it, the test only checks
// that the specs still have the lines to replace. It is no part of the recipe, so a stale case blocks no maintainer's change.
func TestRegressions(t *testing.T) {
	for _, dir := range []string{"regressions", "edits"} {
		files, _ := filepath.Glob("testdata/" + dir + "/*.txtar")
		if files == nil {
			t.Errorf("testdata/%s has no cases", dir)
		}
		for _, file := range files {
			t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
				archive, err := txtar.ParseFile(file)
				if err != nil {
					t.Fatal(err)
				}
				fields, overlay := applyEdits(t, archive)
				if os.Getenv("MC_REGRESSIONS") != "" {
					t.Parallel()
					checkEdit(t, fields, overlay)
				}
			})
		}
	}
}

const recipePasses = "the recipe passes"

// checkEdit builds mc with an edit, and compares the answers with the files of the edit's archive.
func checkEdit(t *testing.T, fields map[string]string, overlay string) {
	program := filepath.Join(t.TempDir(), "mc")
	if _, err := output(repository, "go", "build", "-ldflags=-w", "-overlay", overlay, "-o", program, "./cmd/mc"); err != nil {
		t.Fatal(err)
	}
	run := func(command string) (got string, exit int) {
		cmd := exec.Command(program, strings.Fields(command)...)
		if args, ok := strings.CutPrefix(command, "go test "); ok {
			cmd = exec.Command("go", append([]string{"test", "-overlay", overlay}, strings.Fields(args)...)...)
		}
		cmd.Dir = repository
		var stderr strings.Builder // follows the output, so that a progress line is never the first line
		cmd.Stderr = &stderr
		out, _ := cmd.Output()
		return string(out) + stderr.String(), cmd.ProcessState.ExitCode()
	}
	recipe := func() (got string, exit int) {
		name := fields["spec"]
		for _, command := range []string{"check " + name + " --fix on", "go test " + specPackage(name) + " -run " + recipeTests(t)} {
			if got, exit = run(command); exit != 0 {
				return got, exit
			}
		}
		return recipePasses, 0
	}
	expect := func(got, patterns string) {
		if want := strings.Split(patterns, "\n"); !matchesAll(want, strings.Join(strings.Fields(got), " ")) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}

	var got string
	var exit int
	if fields["command"] == "" {
		got, exit = recipe()
	} else {
		got, exit = run(fields["command"])
	}
	if want := fields["exit"]; want != "" && want != strconv.Itoa(exit) {
		t.Errorf("got exit code %d, want %s:\n%s", exit, want, got)
	}
	if first, _, _ := strings.Cut(got, "\n"); !regexp.MustCompile(fields["first"]).MatchString(first) {
		t.Errorf("got the first line %q, want %q in it", first, fields["first"])
	}
	expect(got, fields["want"])
	if fields["command"] != "" && (exit == 0 || fields["recipe"] != "") {
		got, _ = recipe()
		expect(got, cmp.Or(fields["recipe"], "^"+recipePasses+"$"))
	}
}

// TestRecipeSelectsTests checks that the recipe runs one test in each spec of a bug. If its -run matched nothing, go test would pass.
func TestRecipeSelectsTests(t *testing.T) {
	for _, e := range spec.All {
		if e.Bugs == nil {
			continue
		}
		list, err := output(repository, "go", "test", "-vet=off", specPackage(e.Name), "-list", recipeTests(t))
		if got := regexp.MustCompile(`(?m)^Test\w+`).FindAllString(list, -1); err != nil || len(got) != 1 {
			t.Errorf("%s: got the tests %q (%v), want one", e.Name, got, err)
		}
	}
}

// recipeTests returns the argument of -run in the recipe. The README and the script of the workflow must agree on it.
func recipeTests(t *testing.T) (pattern string) {
	for _, file := range []string{"README.md", ".github/workflows/ci.yml"} {
		text, err := os.ReadFile(filepath.Join(repository, file))
		m := regexp.MustCompile(`(?m)^ *(?:- run: )?go test \./spec/\.\.\. -run (\S+)`).FindStringSubmatch(string(text))
		if m == nil || pattern != "" && pattern != m[1] {
			t.Fatalf("%s: got %q (%v), want go test ./spec/... -run %s", file, m, err, pattern)
		}
		pattern = m[1]
	}
	return pattern
}

func specPackage(name string) string { return "./spec/" + strings.ReplaceAll(name, "-", "") }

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
		case "spec", "command", "exit", "first", "want", "recipe":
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
				t.Fatalf("the case is out of date: %s has these lines %d times, want once (%v):\n%s", f.Name, n, err, before)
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
