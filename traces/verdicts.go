package traces

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/dustin/go-humanize"

	"mc/internal/result"
)

// writeVerdicts writes the command of each search, and below it a line for its size and one for each
// verdict. The text does not depend on the machine, so a file in a repository can be compared with git
// diff.
func writeVerdicts(w io.Writer, d *Document, _ *Choice) error {
	var b strings.Builder
	for i := range d.Runs {
		r := &d.Runs[i]
		fmt.Fprintf(&b, "%s\n  %d states, %d generated, depth %d\n", Plain(cmp.Or(r.Command, r.Spec)), r.Distinct, r.Generated, r.Depth)
		if why := cmp.Or(r.Crash, r.Incomplete); why != "" {
			fmt.Fprintf(&b, "  incomplete: %s\n", Plain(why))
		}
		for j := range r.Results {
			fmt.Fprintf(&b, "  %s %s\n", Plain(r.Results[j].Property), outcome(&r.Results[j]))
		}
	}
	return write(w, b.String())
}

// verdictText returns a verdict with its qualifications.
func verdictText(r *result.Result) string {
	text := string(r.Verdict)
	if r.Vacuous {
		text += " vacuously"
	}
	if r.AssumesSymmetry {
		text += ", assuming symmetry"
	}
	if r.Bound > 0 {
		text += fmt.Sprintf(" (bounded: %s cut)", Plural(r.Bound, "state"))
	}
	return text
}

// outcome returns the verdict and the length of its trace.
func outcome(r *result.Result) string {
	s := verdictText(r)
	if showsSteps(r) {
		s += ", " + Plural(uint64(max(r.Steps, 0)), "step")
	}
	if r.Gap != "" {
		s += ", a known gap"
	}
	return s
}

func verdictStyle(v result.Verdict) (mark string, s style) {
	switch v {
	case result.Holds, result.Reachable:
		return "✓", good
	case result.Violated, result.Unreachable:
		return "✗", bad
	}
	return "?", strong
}

// verdictCell returns a short form of a verdict, which legend explains.
func verdictCell(r *result.Result) span {
	mark, s := verdictStyle(r.Verdict)
	if showsSteps(r) {
		mark += " " + humanize.Comma(int64(r.Steps))
	}
	if r.Vacuous {
		mark += " vacuous"
	}
	if r.AssumesSymmetry {
		mark += " assuming symmetry"
	}
	if r.Bound > 0 {
		mark += " bounded"
	}
	if r.Status() == result.KnownGap {
		mark = "(" + mark + ")"
	}
	return span{s, mark}
}

// showsSteps reports whether a behaviour of known length proves the verdict. The length of a lasso
// is not known if the search stopped before building it.
func showsSteps(r *result.Result) bool {
	proven := r.Verdict == result.Violated || r.Verdict == result.Reachable
	return proven && (r.Trace != nil || r.Steps > 0 || !r.Kind.Temporal())
}
