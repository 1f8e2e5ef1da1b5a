package spec

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/test/checkertest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/story"
)

var update = flag.Bool("update", false, "write the golden files")

// TestClaims checks the scenarios of all claims: with MC_LONG=1 or -update all of them, and otherwise every 60th.
// Verdicts must agree with the claim, and state counts with the golden file, so that no change of a spec goes
// unnoticed.
func TestClaims(t *testing.T) {
	for _, e := range All {
		if len(e.Claims) == 0 {
			continue
		}
		t.Run(e.Name, func(t *testing.T) {
			path := filepath.Join(folderOf(e), "testdata", "claims.golden")
			c := &claimChecker{t: t, entry: e, pinned: readGolden(t, path)}
			for _, claim := range e.Claims {
				c.checkClaim(claim)
			}
			if *update {
				writeGolden(t, path, c.lines)
			}
		})
	}
}

// folderOf returns the folder of a spec's package, relative to this one.
func folderOf(e *model.Entry) string {
	pkg := strings.ReplaceAll(e.Name, "-", "")
	if _, err := os.Stat(pkg); err == nil {
		return pkg
	}
	return filepath.Join("classic", pkg)
}

type claimChecker struct {
	t        *testing.T
	entry    *model.Entry
	pinned   map[string]string // the summaries in the golden file, by search
	lines    []string          // of a new golden file
	searches int               // so far, including those that were skipped
}

// claimSearch is the result of one search of a claim.
type claimSearch struct {
	distinct uint64
	agrees   bool   // with the verdicts of the claim
	summary  string // the counts and verdicts, for the golden file
}

func (c *claimChecker) checkClaim(claim story.Claim) {
	for i := range claim.Verdicts {
		one := &claim.Verdicts[i]
		for _, sel := range catalog.Selections(one) {
			sampled := !one.Long && c.searches%60 == 0
			c.searches++
			if !testenv.Short() || *update || sampled {
				c.checkScenario(claim.ID, one, sel)
			}
		}
	}
}

// checkScenario searches one scenario with 2 workers, and compares the result with the golden file. It searches a small
// one again with 1 or 8 workers.
func (c *claimChecker) checkScenario(id string, one *story.Verdicts, sel model.Selection) {
	const small = 50_000 // distinct states
	key := strings.Join([]string{id, sel.Scenario, one.Set.String(), strings.Join(one.Fix, ",")}, separator)
	got := searchScenario(c.t, c.entry, id, one, sel, 2)
	if got.distinct <= small {
		workers := []int{1, 8}[c.searches%2]
		if other := searchScenario(c.t, c.entry, id, one, sel, workers); other != got {
			c.t.Errorf("%s, %d workers: got %s, want %s", key, workers, other.summary, got.summary)
		}
	}
	c.lines = append(c.lines, key+separator+got.summary)
	if !*update && got.agrees && got.summary != c.pinned[key] {
		c.t.Errorf("%s: only counts have changed:\ngot  %s\nwant %s\n%s", key, got.summary, c.pinned[key], howToAccept)
	}
}

const separator = " | "

// readGolden returns the last column of each line, by the columns before it.
func readGolden(t *testing.T, path string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil && !*update {
		t.Fatal(err)
	}
	pinned := map[string]string{}
	for line := range strings.SplitSeq(string(text), "\n") {
		if i := strings.LastIndex(line, separator); i >= 0 && !strings.HasPrefix(line, "#") {
			pinned[line[:i]] = line[i+len(separator):]
		}
	}
	return pinned
}

func writeGolden(t *testing.T, path string, lines []string) {
	t.Helper()
	const header = "# claim | scenario | settings | fixes | distinct states, generated, depth, steps of each property\n"
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(header+strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

// searchScenario searches one scenario of a claim. It checks the verdicts, and replays the counterexamples.
func searchScenario(t *testing.T, e *model.Entry, id string, c *story.Verdicts, sel model.Selection, workers int) claimSearch {
	t.Helper()
	m, err := e.Machine(sel)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range c.Properties() {
		if m.Named(name) == nil {
			t.Fatalf("claim %s: no property %s", id, name)
		}
	}
	r := checkertest.Check(t, m, checker.Options{Properties: m.Named(c.Properties()...), Workers: workers})
	if r.Fault != nil {
		t.Errorf("claim %s: %v", id, r.Fault.Fault)
	}
	figures := []string{fmt.Sprint(r.Distinct), fmt.Sprint(r.Generated), fmt.Sprint(r.Depth)}
	want, agrees := catalog.Expected(c), true
	for _, name := range c.Properties() {
		if got := catalog.ResultOf(r, name).Verdict; got != want[name] {
			agrees = false
			t.Errorf("claim %s: %s: got %s, want %s; mc claims %s --id %[1]s shows why", id, name, got, want[name], e.Name)
		}
	}
	for _, res := range r.Results {
		name := res.Property
		figures = append(figures, name+" "+string(res.Verdict))
		if b := res.Behaviour; b != nil {
			figures[len(figures)-1] += fmt.Sprintf(" %d", b.Steps())
			if err := m.Replay(b); err != nil {
				t.Errorf("claim %s: %s: %v", id, name, err)
			}
		}
	}
	return claimSearch{r.Distinct, agrees, strings.Join(figures, ", ")}
}
