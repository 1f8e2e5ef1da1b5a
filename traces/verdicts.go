package traces

import (
	"mc/internal/describe/plain"
	"mc/model/result"
)

// isQualified reports whether a verdict means less than its word: it is vacuous, assumes a
// reduction, or applies only within the constraint.
func isQualified(r *result.Result) bool { return r.Vacuous || assumption(r) != "" || r.Pruned > 0 }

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

// resultText returns a verdict with its qualifications, such as "violated, 5 steps".
func resultText(r *result.Result) string {
	text := string(r.Verdict)
	if r.Vacuous {
		text += " vacuously"
	}
	if r.ReachedElsewhere {
		text += ", but reachable in another scenario"
	}
	if r.Pruned > 0 {
		text += " within the constraint"
	}
	text = plain.Join(", ", text, assumption(r))
	if hasLength(r) {
		text += ", " + plain.Count(r.Steps, "step")
	}
	return text
}

func verdictMark(r *result.Result) span {
	switch {
	case r.ReachedElsewhere:
		return span{faint, "-"}
	case r.Holds():
		return markSpan(markGood)
	case r.Fails():
		return markSpan(markBad)
	}
	return markSpan(markUnknown)
}

// verdictCell returns the short form of a result for tables, such as "✗ 5".
func verdictCell(r *result.Result) span {
	cell := verdictMark(r)
	if hasLength(r) {
		cell.text += " " + plain.Number(r.Steps)
	}
	if r.Vacuous {
		cell.text += " vacuous"
	}
	cell.text = plain.Join(" ", cell.text, assumption(r))
	if r.Pruned > 0 {
		cell.text += " constrained"
	}
	return cell
}

// hasLength reports whether a behaviour of known length proves the verdict. The length of a lasso
// is not known if the search stopped before building it.
func hasLength(r *result.Result) bool {
	proven := r.Verdict == result.Violated || r.Verdict == result.Reachable
	return proven && (r.Trace != nil || r.Steps > 0 || !r.Kind.Temporal())
}
