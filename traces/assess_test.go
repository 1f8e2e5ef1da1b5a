package traces

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/model/result"
	"mc/model/story"
)

// runsOf returns searches written as "scenario: A=xv B=v; ...". The letters are the verdicts without and with the
// fix: v holds, x is violated, ? is incomplete. A single letter was not compared.
func runsOf(text string) (runs []result.Run) {
	verdicts := map[byte]result.Verdict{'v': result.Holds, 'x': result.Violated, '?': result.Incomplete}
	for part := range strings.SplitSeq(text, "; ") {
		scenario, results, _ := strings.Cut(part, ":")
		r := result.Run{Spec: "s", Config: machine.Configuration{Scenario: scenario}}
		for _, word := range strings.Fields(results) {
			name, letters, _ := strings.Cut(word, "=")
			switch name {
			case "cut":
				r.Cut = 1
			case "limit":
				r.Incomplete = "limit"
			case "crash":
				r.Crash = "crash"
			default:
				res := result.Result{Property: name, Verdict: verdicts[letters[len(letters)-1]], Meaning: "bad " + name, Expected: name == "Y"}
				if len(letters) == 2 {
					res.Compared = &result.Compared{Verdict: verdicts[letters[0]]}
				}
				r.Results = append(r.Results, res)
			}
		}
		runs = append(runs, r)
	}
	return runs
}

func TestAssess(t *testing.T) {
	outcomes := []story.Outcome{
		{Text: "first", Properties: []string{"A", "B"}},
		{Text: "second", Properties: []string{"C"}, Scenarios: []string{"q", "p"}},
		{Text: "third", Properties: []string{"D"}, Scenarios: []string{"r"}},
	}
	for _, c := range []struct {
		fixed      bool
		runs, want string
	}{
		{false, "p: A=x B=v C=v", "✗ reachable | reachable, not reachable | A in p"},
		{false, "p: A=v B=x C=x X=x; q: A=x B=v C=x", "✗ 2 outcomes are reachable | reachable, reachable | A in q, C in q, X in p"},
		{false, "p: A=xv B=v", "✓ not reachable | not reachable | "},
		{false, "p: A=v B=v X=x Y=x; q: X=x", "! not reachable, but 2 other problems remain | not reachable | X in p, Y in p"},
		{true, "p: A=xv B=vv C=vv", "✓ closed | closed, not reachable | "},
		{true, "p: A=v B=v", "✓ not reachable | not reachable | "},
		{true, "p: A=xv B=vv cut", "✓ closed (bounded) | closed | "},
		{true, "p: A=xv B=xx cut", "✗ narrowed, not closed | narrowed, not closed | B in p"},
		{true, "p: A=xv B=vv; q: A=xx B=vv", "✗ narrowed, not closed | narrowed, not closed | A in q"},
		{true, "p: A=xv B=vv C=xx X=x", "✗ narrowed, not closed; 1 other problem | closed, reachable | C in p, X in p"},
		{true, "p: A=xv B=xx C=xv X=?", "✗ narrowed, not closed | narrowed, not closed, closed | B in p"},
		{true, "p: A=xx B=vv", "✗ reachable | reachable | A in p"},
		{true, "p: A=xv B=x?", "? incomplete | incomplete | "},
		{true, "p: A=xv B=vv X=?", "? closed, but other results are incomplete | closed | "},
		{true, "p: A=xv B=vv limit; q: A=xv B=vv", "? closed, but other results are incomplete | closed | "},
		{true, "p: A=xv B=vv crash", "? closed, but other results are incomplete | closed | "},
		// An outcome ignores the scenarios of other outcomes, and is not closed without its properties.
		{true, "p: C=xv D=xx", "! closed, but 1 other problem remains | closed | D in p"},
		{true, "Another: C=xv", "? incomplete | incomplete, closed | "},
		{true, "release: C=xv D=xx", "✗ narrowed, not closed | closed, reachable | D in release"},
	} {
		// Each case has the outcomes whose properties it names.
		named := slices.DeleteFunc(slices.Clone(outcomes), func(o story.Outcome) bool { return !strings.Contains(c.runs, o.Properties[0]) })
		a := Assess(named, runsOf(c.runs), c.fixed)
		var verdicts, problems []string
		for _, o := range a.Outcomes {
			verdicts = append(verdicts, string(o.Verdict))
		}
		for _, p := range a.Problems() {
			problems = append(problems, p.Property+" in "+p.Scenario)
		}
		mark, text := a.Summary()
		if got := fmt.Sprintf("%s %s | %s | %s", mark, text, strings.Join(verdicts, ", "), strings.Join(problems, ", ")); got != c.want {
			t.Errorf("%s: got %q, want %q", c.runs, got, c.want)
		}
	}
}

// TestAssessmentText checks which problems are listed, at length and briefly.
func TestAssessmentText(t *testing.T) {
	outcomes := []story.Outcome{{Text: "first", Properties: []string{"A", "B"}}}
	for _, c := range []struct {
		fixed             bool
		runs, long, brief string
	}{
		{false, "p: A=x B=v X=x", "✗ reachable: first why mc show ✓ with --fix on: closed", "✗ reachable first"},
		{false, "p: A=v B=v Y=x", "✓ not reachable: first ✗ remains: Y is violated why mc show",
			"! not reachable, but 1 other problem remains Y is violated"},
		{true, "p: A=xv B=xx X=x", "✗ narrowed, not closed: first why mc show ✗ remains: bad X why mc show",
			"✗ narrowed, not closed; 1 other problem bad B bad X"},
		{true, "p: A=xx B=v X=x", "✗ reachable: first why mc show ✗ remains: bad X why mc show", "✗ reachable first bad X"},
		{true, "p: A=? B=v", "? incomplete: first", "? incomplete"},
	} {
		a := Assess(outcomes, runsOf(c.runs), c.fixed)
		for _, p := range a.Problems() {
			p.Window, p.Command = "why", "mc show"
		}
		if !c.fixed {
			a.WithFix = Assess(outcomes, runsOf("p: A=xv B=v"), true)
		}
		long := newPrinter(TextOptions{})
		long.items(a.items(), 6)
		mark, summary := a.Summary()
		brief := strings.Join(append([]string{mark, summary}, a.briefLines()...), " ")
		for got, want := range map[string]string{long.buf.String(): c.long, brief: c.brief} {
			if got := strings.Join(strings.Fields(got), " "); got != want {
				t.Errorf("%s: got %q, want %q", c.runs, got, want)
			}
		}
	}
}

func TestBounds(t *testing.T) {
	config := func(crashes string) result.Run {
		settings := []machine.Setting{{Value: "x"}, {Value: crashes, Bound: "crashes"}, {Value: "3", Bound: "entries"}}
		return result.Run{Config: machine.Configuration{Settings: settings}}
	}
	if got, want := Bounds(config("10"), config("9")), "bounds: crashes 9 to 10, entries 3"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Bounds(result.Run{}); got != "" {
		t.Errorf("got %q without bounds", got)
	}
}
