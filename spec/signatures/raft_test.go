package signatures

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mc/internal/logs"
)

// TestRaftOnReleases checks the logs of OM and Ratis in testdata/released. The file want says "hit BUG" or "no BUG".
// No other bug may be a hit, and logs without a bug must leave nothing undecided.
func TestRaftOnReleases(t *testing.T) {
	for _, dir := range releasedSets(t) {
		bug, stuck := wanted(t, dir)
		files, _ := filepath.Glob(dir + "/*.gz")
		all := answers(t, files...)
		if f, ok := all[bug]; !ok || stuck && f.Answer != logs.Hit {
			t.Errorf("%s: got %s for %s: %s", dir, f.Answer, bug, f.Text)
		}
		for other, f := range all {
			if other != bug && f.Answer == logs.Hit || !stuck && f.Answer != logs.NotHit || strings.Contains(f.Text, "null") {
				t.Errorf("%s: got %s for %s: %s", dir, f.Answer, other, f.Text)
			}
		}
	}
}

// TestRaftWithoutAServer leaves out the log of each server in turn. That may leave a bug undecided, but the answer
// must not become wrong.
func TestRaftWithoutAServer(t *testing.T) {
	t.Parallel()
	for _, dir := range releasedSets(t) {
		bug, stuck := wanted(t, dir)
		files, _ := filepath.Glob(dir + "/*.gz")
		for i, missing := range files {
			for name, f := range answers(t, append(files[:i:i], files[i+1:]...)...) {
				has := stuck && name == bug
				if f.Answer == logs.Hit && !has || f.Answer == logs.NotHit && has {
					t.Errorf("without %s: got %s for %s: %s", missing, f.Answer, name, f.Text)
				}
			}
		}
	}
}

func releasedSets(t *testing.T) []string {
	t.Helper()
	om, _ := filepath.Glob("testdata/released/om-*")
	ratis, _ := filepath.Glob("testdata/released/ratis-*")
	if len(om) == 0 || len(ratis) == 0 {
		t.Fatal("testdata/released: no logs of OM or Ratis")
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
	return strings.Replace(bug, "finding-", "finding ", 1), answer == "hit"
}

// TestRotated splits each log into files as log4j does. That must not change an answer.
func TestRotated(t *testing.T) {
	t.Parallel()
	for _, set := range []string{"om-finding1", "om-download-refused", "scm-stranded"} {
		files, _ := filepath.Glob("testdata/released/" + set + "/*.log.gz")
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
		got, want := answers(t, rotated...), answers(t, files...)
		for bug, f := range want {
			if got[bug].Answer != f.Answer || len(got) != len(want) {
				t.Errorf("%s: got %s for %s, want %s: %s", set, got[bug].Answer, bug, f.Answer, got[bug].Text)
			}
		}
	}
}

// linesOf returns the lines of a compressed file, with their line ends.
func linesOf(t *testing.T, file string) []string {
	t.Helper()
	packed, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(string(text)))
}

// TestOnlyTimeouts has only the leader's log of finding 3, which shows that something is wrong, but not what.
func TestOnlyTimeouts(t *testing.T) {
	if f := answers(t, "testdata/released/ratis-finding3/node-3.log.gz")["finding 3"]; f.Answer != logs.CannotTell {
		t.Errorf("got %s: %s", f.Answer, f.Text)
	}
}
