package traces

import (
	"cmp"
	"io"

	"mc/internal/describe/plain"
	"mc/model/result"
)

// writeVerdicts writes the command of each search, and below it a line for its size and one for each
// verdict. The text does not depend on the machine, so a file in a repository can be compared with git
// diff.
func writeVerdicts(w io.Writer, d *Document, _ Options) error {
	var m markup
	for _, search := range d.Searches {
		writeSearch(&m, cmp.Or(search.Command, search.Spec), &search)
	}
	for _, l := range d.Bugs {
		for _, b := range l.Bugs {
			m.linef("%s", plain.Escape(b.ID+" "+string(b.Verdict)+" in "+listTitle(l)))
			for _, search := range b.Searches {
				writeSearch(&m, b.ID+" in scenario "+cmp.Or(search.Config.Scenario, "default"), &search)
			}
		}
		for _, search := range l.Sweep {
			writeSearch(&m, cmp.Or(search.Command, search.Spec), &search)
		}
	}
	return write(w, m.String())
}

func writeSearch(m *markup, heading string, search *result.Search) {
	m.linef("%s", plain.Escape(heading))
	m.linef("  %d states, %d generated, depth %d", search.Distinct, search.Generated, search.Depth)
	if reason := endReason(search); reason != "" {
		m.linef("  incomplete: %s", plain.Escape(reason))
	}
	for _, r := range search.Results {
		m.linef("  %s %s", plain.Escape(r.Property), resultText(&r))
	}
}

// isQualified reports whether a verdict means less than its word: it is vacuous, assumes a reduction, or
// applies only up to a bound.
func isQualified(r *result.Result) bool { return r.Vacuous || assumption(r) != "" || r.Bound > 0 }

// assumption returns the reductions that a verdict rests on although they were only sampled, or "".
func assumption(r *result.Result) string {
	switch {
	case r.AssumesSymmetry && r.AssumesView:
		return "assuming symmetry and the view"
	case r.AssumesSymmetry:
		return "assuming symmetry"
	case r.AssumesView:
		return "assuming the view"
	}
	return ""
}

// verdictText returns a verdict with its qualifications.
func verdictText(r *result.Result) string {
	text := string(r.Verdict)
	if r.Vacuous {
		text += " vacuously"
	}
	if assumed := assumption(r); assumed != "" {
		text += ", " + assumed
	}
	if r.Bound > 0 {
		text += " (bounded: " + plain.Count(r.Bound, "state") + " cut)"
	}
	return text
}

// resultText returns the verdict in words, such as "violated, 5 steps".
func resultText(r *result.Result) string {
	text := verdictText(r)
	if hasLength(r) {
		steps := max(r.Steps, 0) // a search never sets a negative length, but callers can build any Result
		text += ", " + plain.Count(steps, "step")
	}
	return text
}

func vacuousText(r *result.Result) string {
	return r.Property + " holds vacuously: its antecedent is never true"
}

func verdictMark(v result.Verdict) span {
	switch v {
	case result.Holds, result.Reachable:
		return markSpan(markGood)
	case result.Violated, result.Unreachable:
		return markSpan(markBad)
	}
	return markSpan(markUnknown)
}

// verdictCell returns the short form of a result for tables, such as "✗ 5".
func verdictCell(r *result.Result) span {
	cell := verdictMark(r.Verdict)
	if hasLength(r) {
		cell.text += " " + plain.Number(r.Steps)
	}
	if r.Vacuous {
		cell.text += " vacuous"
	}
	if assumed := assumption(r); assumed != "" {
		cell.text += " " + assumed
	}
	if r.Bound > 0 {
		cell.text += " bounded"
	}
	return cell
}

// hasLength reports whether a behaviour of known length proves the verdict. The length of a lasso
// is not known if the search stopped before building it.
func hasLength(r *result.Result) bool {
	proven := r.Verdict == result.Violated || r.Verdict == result.Reachable
	return proven && (r.Trace != nil || r.Steps > 0 || !r.Kind.Temporal())
}
