package acceptance

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// closes matches what mc fixes prints for a fix that closes all violated properties. The fix without
// a name is that of --fix on.
// repaired matches the first property that mc fixes lists: the effect of the bug.
var repaired = regexp.MustCompile(`(?m)^    \w+\n      repaired by (.*)\n`)

// TestFixes checks which fixes repair the bugs.
func TestFixes(t *testing.T) {
	for spec, want := range map[string]string{
		"append-window": "remove-on-timeout", "bcsid-map": "all of --fix on", "install-snapshot": "ratis-append-path, reload-at-completion", "node-health": "refresh-on-register, ignore-dead-reports,",
	} {
		out, err := output(repository, mc(t), "fixes", "-q", spec)
		if err != nil {
			t.Fatal(err)
		}
		if m := repaired.FindStringSubmatch(out); m == nil || m[1] != want {
			t.Errorf("%s: got %q, want %q, in:\n%s", spec, m, want, out)
		}
	}
}

// pictures lists the pictures of counterexamples in the repository. The flag -update
// draws them again.
var pictures = []struct{ file, args string }{
	{"spec/appendwindow/testdata/stall-1.svg", "--spec append-window --scenario stall-1 --property NoPermanentHang"},
	{"spec/bcsidmap/testdata/putblock-with-raft.svg", "--spec bcsid-map --scenario putblock-with-raft --property NoPipelineCloseAsked"},
	{"spec/installsnapshot/testdata/slow-disk.svg", "--spec install-snapshot --scenario slow-disk --property NeverStuckInstalled"},
	{"spec/nodehealth/testdata/recon.svg", "--spec node-health --scenario recon --property HealthyContainerHasReachableCopy"},
}

func TestPictures(t *testing.T) {
	t.Parallel()
	for _, p := range pictures {
		now := filepath.Join(t.TempDir(), "now.svg")
		// The command finds a violation, so its exit code is not 0.
		_ = exec.Command(mc(t), append(strings.Fields("check -q --out "+now), strings.Fields(p.args)...)...).Run()
		got, err := os.ReadFile(now)
		if err != nil {
			t.Fatalf("%s: %v", p.file, err)
		}
		path := filepath.Join(repository, filepath.FromSlash(p.file))
		if *update {
			if err := os.WriteFile(path, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if string(got) != string(want) {
			t.Errorf("%s differs from the output of mc check %s --out svg=; run this test with -update", p.file, p.args)
		}
	}
}
