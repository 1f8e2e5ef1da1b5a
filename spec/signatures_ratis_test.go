package spec

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mc/internal/logs"
	"mc/internal/test/testenv"
)

// TestLogsOfRatisReleases checks the logs of OM and Ratis in testdata/logs/released. The file want says "hit BUG" or "no BUG".
// No other bug may be a hit, and logs without a bug must leave nothing undecided.
func TestLogsOfRatisReleases(t *testing.T) {
	for _, dir := range testenv.Sample(3, releasedSets(t)) {
		bug, stuck := wanted(t, dir)
		files, _ := filepath.Glob(dir + "/*.gz")
		all := diagnose(t, files...)
		if d, ok := all[bug]; !ok || stuck && d.Answer != logs.Hit {
			t.Errorf("%s: got %s for %s: %s", dir, d.Answer, bug, d.Text)
		}
		for other, d := range all {
			otherHit := other != bug && d.Answer == logs.Hit
			undecided := !stuck && d.Answer != logs.NotHit
			if otherHit || undecided || strings.Contains(d.Text, "null") {
				t.Errorf("%s: got %s for %s: %s", dir, d.Answer, other, d.Text)
			}
		}
	}
}

// TestLogsWithoutAServer leaves out the log of each server in turn. That may leave a bug undecided, but the answer
// must not become wrong.
func TestLogsWithoutAServer(t *testing.T) {
	t.Parallel()
	for _, dir := range testenv.Sample(7, releasedSets(t)) {
		bug, stuck := wanted(t, dir)
		files, _ := filepath.Glob(dir + "/*.gz")
		for i, missing := range files {
			for name, d := range diagnose(t, slices.Concat(files[:i], files[i+1:])...) {
				has := stuck && name == bug
				if d.Answer == logs.Hit && !has || d.Answer == logs.NotHit && has {
					t.Errorf("without %s: got %s for %s: %s", missing, d.Answer, name, d.Text)
				}
			}
		}
	}
}

func releasedSets(t *testing.T) []string {
	t.Helper()
	om, _ := filepath.Glob("testdata/logs/released/om-*")
	ratis, _ := filepath.Glob("testdata/logs/released/ratis-*")
	if len(om) == 0 || len(ratis) == 0 {
		t.Fatal("testdata/logs/released: no logs of OM or Ratis")
	}
	return append(om, ratis...)
}

// wanted returns the bug that a set of logs is about, and whether it has happened.
func wanted(t *testing.T, dir string) (bug string, hit bool) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "want"))
	if err != nil {
		t.Fatal(err)
	}
	answer, bug, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	return bug, answer == "hit"
}

// TestLogsRotated splits each log into files as log4j does. That must not change an answer.
func TestLogsRotated(t *testing.T) {
	t.Parallel()
	for _, set := range testenv.Sample(3, []string{"om-finding1", "om-download-refused", "scm-stranded"}) {
		files, _ := filepath.Glob("testdata/logs/released/" + set + "/*.log.gz")
		dir, rotated := t.TempDir(), []string{}
		for _, file := range files {
			lines := linesOf(t, file)
			parts := slices.Collect(slices.Chunk(lines, len(lines)/7+1))
			slices.Reverse(parts)
			for age, part := range parts {
				name := filepath.Join(dir, strings.TrimSuffix(filepath.Base(file), ".gz"))
				if age > 0 {
					name += "." + strconv.Itoa(age)
				}
				if err := os.WriteFile(name, []byte(strings.Join(part, "")), 0o666); err != nil {
					t.Fatal(err)
				}
				rotated = append(rotated, name)
			}
		}
		got, want := diagnose(t, rotated...), diagnose(t, files...)
		for bug, d := range want {
			if got[bug].Answer != d.Answer || len(got) != len(want) {
				t.Errorf("%s: got %s for %s, want %s: %s", set, got[bug].Answer, bug, d.Answer, got[bug].Text)
			}
		}
	}
}

// TestLogsWithOnlyTimeouts has only the leader's log of finding-3, which shows that something is wrong, but not what.
func TestLogsWithOnlyTimeouts(t *testing.T) {
	if d := diagnose(t, "testdata/logs/released/ratis-finding3/node-3.log.gz")["finding-3"]; d.Answer != logs.CannotTell {
		t.Errorf("got %s: %s", d.Answer, d.Text)
	}
}
