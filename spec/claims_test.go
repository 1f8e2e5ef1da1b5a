package spec

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/checkertest"
	"mc/internal/machine"
	"mc/internal/testenv"
	"mc/model"
	"mc/model/story"
)

var update = flag.Bool("update", false, "write the golden files")

// TestClaims checks all cases of all claims. Verdicts must agree with the claim, and state
// counts with the golden file, so that no change of a spec goes unnoticed. Small state
// spaces are searched with 2 workers and again with 1 or 8, large ones with 2.
func TestClaims(t *testing.T) {
	for _, e := range All {
		if len(e.Claims) == 0 {
			continue
		}
		t.Run(e.Name, func(t *testing.T) { runClaims(t, e) })
	}
}

func runClaims(t *testing.T, e *model.Entry) {
	path := filepath.Join(strings.ReplaceAll(e.Name, "-", ""), "testdata", "claims.golden")
	pinned := readGolden(t, path)
	var lines []string
	runs := 0
	for _, claim := range e.Claims {
		var before []string // counts of the case before, for each scenario
		for n := range claim.Cases {
			c := &claim.Cases[n]
			var now []string
			for _, sel := range catalog.Selections(c) {
				key := strings.Join([]string{claim.ID, sel.Scenario, c.Set.String(), strings.Join(c.Fix, ",")}, " | ")
				if testenv.Short() && (c.Long || runs%20 != 0) {
					runs++
					if old, ok := pinned[key]; ok {
						lines = append(lines, old)
					}
					continue
				}
				runs++
				started := time.Now()
				line := key + " | " + runCase(t, e, claim.ID, c, sel, 2)
				now = append(now, line)
				if time.Since(started) < time.Second/10 {
					workers := []int{1, 8}[runs%2]
					if other := key + " | " + runCase(t, e, claim.ID, c, sel, workers); other != line {
						t.Errorf("%d workers: got %s, want %s", workers, other, line)
					}
				}
				if *update {
					lines = append(lines, line)
				} else if pinned[key] != line {
					t.Errorf("got  %s\nwant %s\nif the change is meant, run go test ./spec -update", line, pinned[key])
				}
			}
			if c.SameStates && len(now) == len(before) {
				for i := range now {
					if states(now[i]) != states(before[i]) {
						t.Errorf("claim %s: got %s, want as many states as in %s", claim.ID, now[i], before[i])
					}
				}
			}
			before = now
		}
	}
	if *update {
		text := "# claim | scenario | settings | fixes | distinct states, generated, depth, steps of each property\n" + strings.Join(lines, "\n") + "\n"
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// states returns the numbers of distinct and generated states in a line.
func states(line string) string {
	return strings.Join(strings.SplitN(line[strings.LastIndex(line, " | ")+3:], ", ", 3)[:2], ", ")
}

func readGolden(t *testing.T, path string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil && !*update {
		t.Fatal(err)
	}
	pinned := map[string]string{}
	for _, line := range strings.Split(string(text), "\n") {
		if i := strings.LastIndex(line, " | "); i >= 0 && !strings.HasPrefix(line, "#") {
			pinned[line[:i]] = line
		}
	}
	return pinned
}

// runCase checks a case in one scenario and returns its counts.
func runCase(t *testing.T, e *model.Entry, id string, c *story.Case, sel machine.Selection, workers int) string {
	t.Helper()
	m, err := e.Machine(sel)
	if err != nil {
		t.Fatal(err)
	}
	var properties []int
	for _, name := range c.Properties() {
		p := m.Property(name)
		if p < 0 {
			t.Fatalf("claim %s: no property %s", id, name)
		}
		properties = append(properties, p)
	}
	r := checkertest.Check(t, m, checker.Options{Properties: properties, Workers: workers})
	if r.Fault != nil {
		t.Errorf("claim %s: %v", id, r.Fault.Fault)
	}
	figures := []string{fmt.Sprint(r.Distinct), fmt.Sprint(r.Generated), fmt.Sprint(r.Depth)}
	want := catalog.Expected(c)
	for _, res := range r.Results {
		name := res.Property
		if res.Verdict != want[name] {
			t.Errorf("claim %s, %s %s, fix %q: %s: got %s, want %s", id, sel.Scenario, c.Set, c.Fix, name, res.Verdict, want[name])
		}
		figures = append(figures, name+" "+string(res.Verdict))
		if b := res.Behaviour; b != nil {
			figures[len(figures)-1] += fmt.Sprintf(" %d", b.Steps())
			if err := m.Replay(b); err != nil {
				t.Errorf("claim %s: %s: %v", id, name, err)
			}
		}
	}
	return strings.Join(figures, ", ")
}
