package spec

import (
	"os"
	"slices"
	"strings"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/traces"
)

const howToAccept = "if the change is meant, run MC_LONG=1 go test ./spec -update"

// TestVerdicts compares the results with the patches of the reports with those in .ci/verdicts. mc check --fix on adds
// the fixes of the open bugs before it looks for unknown violations, so it misses one that such a fix happens to cure.
func TestVerdicts(t *testing.T) {
	const path = "../.ci/verdicts"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	pinned := map[string]string{} // the lines below each command
	for block := range strings.SplitSeq(string(text), "\n\n") {
		command, lines, _ := strings.Cut(block, "\n")
		pinned[command] = lines + "\n"
	}
	var all strings.Builder
	for _, e := range All {
		if len(e.Bugs) == 0 {
			continue
		}
		for _, scenario := range catalog.DefaultScenarios(e) {
			m := machinetest.New(t, e, model.Selection{Scenario: scenario, Fix: []string{"on"}})
			o := checker.Options{Properties: catalog.DefaultProperties(e, m), Traces: true}
			if testenv.Short() {
				o.Workers, o.NoCoverage, o.Traces = 1, true, false
			}
			command := "mc check " + e.Name + " --scenario " + scenario + " --fix on"
			lines := verdictLines(t, checkertest.Check(t, m, o))
			all.WriteString(command + "\n" + lines + "\n")
			if !*update && lines != pinned[command] {
				o.Traces = true
				reportChange(t, command, checkertest.Check(t, m, o), lines, pinned[command])
			}
		}
	}
	if *update {
		if err := os.WriteFile(path, []byte(all.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// verdictLines returns a search in the format verdicts, without its heading.
func verdictLines(t *testing.T, search *result.Search) string {
	format := traces.Formats[slices.IndexFunc(traces.Formats, func(f traces.Format) bool { return f.Name == "verdicts" })]
	var text strings.Builder
	if err := format.Write(&text, &traces.Document{Searches: []result.Search{*search}}, traces.Options{}); err != nil {
		t.Fatal(err)
	}
	_, lines, _ := strings.Cut(text.String(), "\n")
	return lines
}

// reportChange fails the test with each new verdict and its trace, or else with the new counts.
func reportChange(t *testing.T, command string, search *result.Search, got, want string) {
	t.Helper()
	const accept = "if the change is meant, run go test ./spec -run Verdicts -update"
	changed := false
	for _, r := range search.Results {
		if !strings.Contains(want, "  "+r.Property+" "+string(r.Verdict)) {
			changed = true
			t.Errorf("%s has the new verdict %s\n%s\nto repeat it: %s --property %[1]s\n%[5]s",
				r.Property, r.Verdict, traces.Text(&r, traces.TextOptions{}), command, accept)
		}
	}
	switch {
	case changed:
	case strings.Count(got, "\n") != strings.Count(want, "\n") || strings.Count(got, "vacuous") != strings.Count(want, "vacuous"):
		t.Errorf("%s: a property is gone, or is vacuous where it was not, or the reverse:\ngot\n%swant\n%s%s", command, got, want, accept)
	default:
		t.Errorf("%s: only counts have changed:\ngot\n%swant\n%s%s", command, got, want, accept)
	}
}
