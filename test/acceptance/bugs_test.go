package acceptance

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mc/model/story"
	"mc/spec"
)

// TestMaintainer runs the commands of a maintainer on the four bugs. Each pattern must match the output, in
// which white space is reduced to single spaces, unless it begins with an exclamation mark.
func TestMaintainer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args string
		code int
		want []string
	}{
		{"check --spec install-snapshot", 12, []string{"snapshot", "purges", "nextIndex",
			"checkpoint", "reload", "Do not restart F", "-o graphs/", "mc explore"}},
		{"check node-health", 12, []string{"DeadNodeHandler", ` 2-4 dn1 `, "(✗ reachable: .* mc check node-health --property .*){3}"}},
		{"check bcsid-map", 12, []string{"BCSID", "(✗ reachable: .* mc check bcsid-map --property .*){2}"}},
		{"check --fix=true", 0, []string{
			"!✓", "HDDS-17067 narrowed, not closed", "OM terminates", "bounds: log entries",
			"install-snapshot --fix on,cancel-stale-appends,hold-apply node-health --fix on,recheck-heartbeat-age",
		}},
		{"check --fix on --strict", 12, nil},
		{"check install-snapshot --fix on --property FollowerCatchesUp", 13, nil},
		{"check install-snapshot --fix on --set restarts=0", 0, []string{"known gaps"}},
		{"check --fix complete --strict", 0, []string{"(✓ [^✓]* closed [^✓]*bounds: [^✓]*){4}", "!gap"}},
		{"check --scenario ozone-1.4", 12, []string{"!mc: skipped", `RATIS-2145.*NoPermanentHang is violated`}},
		{"check --scenario ozone-2.1.2,ozone-2.2.1 --fix complete --strict", 0, []string{"!mc: skipped"}},
		{"check bcsid-map --scenario all --max-states 1000", 12, []string{"ozone-2.2.1"}},
		{"fixes install-snapshot", 0, []string{"✓ on, cancel-stale-appends, hold-apply", `hold-apply \w+\.\w+: `}},
		{"fixes node-health", 0, []string{"✓ refresh-on-register, skip-known-on-reload, recheck-heartbeat-age"}},
	} {
		cmd := exec.Command(mc(t), append(strings.Fields(c.args), "-q")...)
		out, _ := cmd.CombinedOutput()
		if got := cmd.ProcessState.ExitCode(); got != c.code {
			t.Errorf("%s: got exit code %d, want %d:\n%s", c.args, got, c.code, out)
		}
		for _, want := range c.want {
			pattern, absent := strings.CutPrefix(want, "!")
			if regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(string(out)), " ")) == absent {
				t.Errorf("%s: want %q in:\n%s", c.args, want, out)
			}
		}
	}
}

// TestRemainingGraph checks that --out writes the counterexample that a fix leaves, and none for a complete fix.
func TestRemainingGraph(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for fix, want := range map[string]string{"on": "HDDS-17067: NoEraseInCheckWindow is violated", "complete": ""} {
		if _, err := output(dir, mc(t), "check", "node-health", "--fix", fix, "-o", fix+".dot"); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(filepath.Join(dir, fix+".dot"))
		if !strings.Contains(string(got), want) || (err != nil) != (want == "") {
			t.Errorf("--fix %s: got %v, want %q in %s", fix, err, want, got)
		}
	}
}

// current compares a file of the repository with what it should contain. The flag -update writes it.
func current(t *testing.T, file string, want []byte) {
	t.Helper()
	path := filepath.Join(repository, filepath.FromSlash(file))
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != string(want) {
		t.Errorf("%s is not current; run this test with -update: %v", file, err)
	}
}

// written returns the file that mc check writes in a format.
func written(t *testing.T, format, name, args string) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	// The command finds a violation, so its exit code is not 0.
	out, _ := exec.Command(mc(t), append([]string{"check", "-q", "--out", format + "=" + path}, strings.Fields(args)...)...).CombinedOutput()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return text
}

// currentGraph checks an SVG file that Graphviz has rendered. Its layout depends on the version of Graphviz and on
// fonts, so the file ends with a checksum of the graph, and only that is compared.
func currentGraph(t *testing.T, file, format, args string, graph []byte) {
	t.Helper()
	sum := fmt.Sprintf("<!-- SHA-256 of the dot file: %x -->\n", sha256.Sum256(graph))
	if got, _ := os.ReadFile(filepath.Join(repository, file)); strings.HasSuffix(string(got), sum) {
		return
	}
	if !*update {
		t.Fatalf("%s is not current; run this test with -update, which needs Graphviz", file)
	}
	current(t, file, append(written(t, format, "graph.svg", args), sum...))
}

// TestPictures checks that the pictures in the repository are those that mc draws now.
func TestPictures(t *testing.T) {
	t.Parallel()
	for _, e := range spec.All {
		if e.Bug == "" {
			continue
		}
		name := "traces/examples/" + e.Bug + "-" + e.Outcomes[0].Properties[0]
		graph := written(t, "dot", "graph.dot", e.Name)
		current(t, name+".dot", graph)
		currentGraph(t, name+".svg", "dot", e.Name, graph)
		current(t, name+"-chart.svg", written(t, "svg", "chart.svg", e.Name))
	}
	currentGraph(t, "docs/states.svg", "graph", "install-snapshot", written(t, "graph", "graph.dot", "install-snapshot"))
	current(t, "docs/paxos.svg", written(t, "svg", "chart.svg", "paxos --set quorum=1"))
}

// TestGlossary checks that the end of docs/glossary.md has the terms of the specs.
func TestGlossary(t *testing.T) {
	const file, heading = "docs/glossary.md", "## Ozone and Ratis\n"
	old, err := os.ReadFile(filepath.Join(repository, file))
	if err != nil {
		t.Fatal(err)
	}
	text, _, _ := strings.Cut(string(old), heading)
	text += heading
	listed := map[string]story.Term{}
	for _, e := range spec.All {
		if e.Terms != nil {
			text += fmt.Sprintf("\n### %s (%s)\n\n| term | meaning |\n| --- | --- |\n", e.Name, e.Bug)
		}
		for _, term := range e.Terms {
			first, known := listed[strings.ToLower(term.Name)]
			if !known {
				listed[strings.ToLower(term.Name)] = term
				text += fmt.Sprintf("| %s | %s |\n", term.Name, term.Doc)
			} else if first.Doc != term.Doc {
				t.Errorf("%s explains %s in other words than an earlier spec", e.Name, term.Name)
			}
		}
	}
	current(t, file, []byte(text))
}
