package traces

import (
	"bytes"
	"math"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"mc/internal/core/machine"
	"mc/internal/test/testenv"
	"mc/internal/test/tracetest"
	"mc/model/result"
)

func TestDotGolden(t *testing.T) {
	for name, tr := range tracetest.Samples(t) {
		t.Run(name, func(t *testing.T) { tracetest.Golden(t, name+".dot", []byte(Dot(tr))) })
	}
}

// dotSVG renders a graph with Graphviz and checks that there are no warnings.
func dotSVG(t *testing.T, text string) string {
	t.Helper()
	testenv.Need(t, "dot", "-V")
	c := exec.Command("dot", "-Tsvg")
	c.Stdin = strings.NewReader(text)
	var out, complaints bytes.Buffer
	c.Stdout, c.Stderr = &out, &complaints
	if err := c.Run(); err != nil || complaints.Len() > 0 {
		t.Fatalf("dot: %v: %s", err, complaints.String())
	}
	return out.String()
}

func TestDotRenders(t *testing.T) {
	for name, tr := range tracetest.Samples(t) {
		t.Run(name, func(t *testing.T) {
			picture := dotSVG(t, Dot(tr))
			for _, s := range tr.Steps[1:] {
				if name != "hostile" && s.Text == "" && !strings.Contains(picture, s.Action) {
					t.Errorf("the picture does not show %s", s.Action)
				}
			}
		})
	}
}

// The order of the parts depends on how Graphviz stacks them, so the test reads their positions in
// the picture.
func TestDotLeadsWithTheBug(t *testing.T) {
	tr := &result.Trace{Bug: "X-1", Property: "Kept",
		Meaning: "data is lost", Impact: "It stays lost.", Command: "mc check",
		Verdict: result.Violated, Loop: 0, Steps: []result.TraceStep{{}, {Instance: machine.Instance{Action: "Drop"}}}}
	picture, above := dotSVG(t, Dot(tr)), math.Inf(-1)
	for _, text := range []string{"1: data is lost", "initial state",
		"repeated forever:", "1 Drop", "It stays lost", "mc check"} {
		match := regexp.MustCompile(` y="(\S+)".*` + text).FindStringSubmatch(picture)
		if match == nil {
			t.Fatalf("%q is missing in:\n%s", text, picture)
		}
		y, _ := strconv.ParseFloat(match[1], 64)
		if y <= above {
			t.Errorf("%q: got y = %v, want more than %v", text, y, above)
		}
		above = y
	}
}

func TestDotKeepsBackslashes(t *testing.T) {
	const evil = `\N\G\E`
	tr := &result.Trace{Spec: evil, Property: evil, Kind: machine.Invariant, Verdict: result.Violated,
		Lanes: []string{evil + "1", evil + "2"}, Loop: -1,
		Steps: []result.TraceStep{
			{Fields: []result.Field{{Name: evil, Value: "0"}}},
			{Instance: machine.Instance{Action: evil}, Lane: evil + "1",
				Fields: []result.Field{{Name: evil, Value: evil}}},
			{Instance: machine.Instance{Action: "Take"}, Lane: evil + "2",
				Fields: []result.Field{{Name: evil, Value: evil}}},
		}}
	if got := strings.Count(dotSVG(t, Dot(tr)), evil); got != 11 {
		t.Errorf("it is drawn %d times, want 11", got)
	}
}

func TestNilTrace(t *testing.T) {
	for format, got := range map[string]string{
		"Dot": Dot(nil), "Dot of nothing": Dot(), "SVG": SVG(nil), "ITF": ITF(nil),
		"Steps": Steps(nil, nil, TextOptions{}), "Text": Text(nil, TextOptions{}),
	} {
		if got != "" {
			t.Errorf("%s: got %q, want nothing", format, got)
		}
	}
	if _, err := Render(t.Context(), nil, "png"); err == nil {
		t.Error("got no error for an empty graph")
	}
}

func TestLongTraceIsNotDrawn(t *testing.T) {
	withLength := func(steps int) *result.Trace {
		tr := tracetest.Handmade()
		tr.Skipped = steps - tr.Length()
		return tr
	}
	longest, tooLong := withLength(1000), withLength(1001)
	if Dot(longest) == "" || SVG(longest) == "" {
		t.Error("got no picture of 1,000 steps")
	}
	if Dot(tooLong) != "" || SVG(tooLong) != "" {
		t.Error("got a picture of 1,001 steps")
	}
	if Dot(tooLong, longest, nil) != Dot(longest) {
		t.Error("the traces that are left out change the graph")
	}
}
