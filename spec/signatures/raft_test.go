package signatures

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mc/model/logs"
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
