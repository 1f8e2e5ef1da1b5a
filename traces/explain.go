package traces

import (
	"fmt"
	"strings"

	"mc/internal/result"
)

// explanationLines explains why the lasso of a temporal property is possible, and which fairness
// conditions would exclude it, if known.
func explanationLines(r *result.Result) (lines []string) {
	if r == nil || r.Explanation == nil {
		return nil
	}
	e := r.Explanation
	switch stays := endingOf(r.Trace) == stuttering; {
	case stays && len(e.Neglected) == 0:
		lines = append(lines, "may stop here, because no step is possible")
	case stays:
		lines = append(lines, mayStop(e.Neglected))
	case len(e.Neglected) == 0:
		lines = append(lines, "all actions that are enabled in the loop are taken")
	default:
		lines = neglectLines(e.Neglected)
	}
	would := "would hold"
	if e.Part {
		would += " in the searched part"
	}
	switch {
	case len(e.Remedy) > 0:
		lines = append(lines, would+" with these additional fairness conditions: "+strings.Join(e.Remedy, ", "))
	case e.CutShort:
		lines = append(lines, "it is unknown whether more fairness would help, because the search for conditions was cut short")
	case e.Leaves:
		lines = append(lines, "whether more fairness would help is unknown: with it, all behaviours leave the searched part")
	case e.Tried > 0:
		lines = append(lines, "fairness of whole actions would not help: tried "+Plural(uint64(e.Tried), "set")+" of conditions")
	}
	return lines
}

// neglectLines describes the actions that a loop neglects. Actions with the same
// description share a line.
func neglectLines(all []result.Neglect) (lines []string) {
	var alike groups
	for _, n := range all {
		why := "not fair"
		if len(n.Conditions) == 1 {
			why = n.Conditions[0] + " allows this"
		} else if len(n.Conditions) > 1 {
			why = strings.Join(n.Conditions, ", ") + " allow this"
		}
		alike.add(fmt.Sprintf("enabled in %d of %s of the loop, %s", n.Enabled, Plural(uint64(n.States), "state"), why), n.Action)
	}
	return alike.format("never takes %s (%s)")
}

// mayStop explains why a behaviour may stop although actions are enabled.
func mayStop(enabled []result.Neglect) string {
	var names []string
	for _, n := range enabled {
		names = append(names, n.Action)
	}
	why := [...]string{" is enabled, and it is not fair", " are enabled, and neither is fair", " are enabled, and none of them is fair"}
	return "may stop here: only " + enumerated(names) + why[min(len(names), len(why))-1]
}

// writeCauses prints the causes of a step, if enabled.
func (p *printer) writeCauses(indent int, causes []result.Cause) {
	if !p.Causes || len(causes) == 0 {
		return
	}
	lead, parts := "because of step ", []string(nil)
	for _, c := range causes {
		parts = append(parts, fmt.Sprintf("%d (%s)", c.Step, strings.Join(joinNames(c.Fields), ", ")))
	}
	if len(parts) > 1 {
		lead = "because of steps "
	}
	p.para(indent, indent+2, span{faint, lead + enumerated(parts)})
}

// joinNames joins elements of an array: Status[w1], Status[w2] become Status[w1, w2].
func joinNames(fields []string) (names []string) {
	cs := make([]change, len(fields))
	for i, f := range fields {
		cs[i] = change{name: f}
	}
	for _, c := range joinElements(cs) {
		names = append(names, c.name)
	}
	return names
}
