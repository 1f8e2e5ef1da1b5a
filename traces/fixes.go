package traces

import (
	"fmt"
	"strings"

	"mc/internal/result"
)

// fixLine describes what a fix does to some properties.
type fixLine struct {
	mark span
	text string
}

// fixLines returns a line for the properties that the fix repairs, and lines for the others, if the
// runs were compared. If short, it gives only the number of many repaired ones.
func fixLines(runs []result.Run, short bool) (lines []fixLine) {
	var repaired, open, worse groups
	subject, repairs := "the fix", 0
	for _, name := range properties(runs) {
		x, where := effectOn(runs, name), ""
		if len(x.fix) == 1 {
			subject = "the fix " + x.fix[0]
		}
		if len(x.with) < x.compared {
			where = " in " + strings.Join(x.with, ", ")
		}
		switch {
		case x.without && x.with == nil:
			repaired.add("", name)
			repairs++
		case x.without:
			open.add(where, name)
		case x.with != nil:
			worse.add(where, name)
		}
	}
	if repairs > 2 && short {
		repaired[0].names = fmt.Sprint(repairs, " properties")
	}
	add := func(mark span, verb string, which groups) {
		if which != nil {
			lines = append(lines, fixLine{mark, subject + " " + verb + " " + strings.Join(which.format("%s%s"), "; ")})
			subject = "it"
		}
	}
	add(span{good, "✓"}, "repairs", repaired)
	add(span{bad, "✗"}, "does not repair", open)
	add(span{bad, "✗"}, "violates", worse)
	return lines
}

// fixItems returns what the fixes change: by outcome if there is an assessment, otherwise by property.
func fixItems(runs []result.Run, a *Assessment) (all []item) {
	if a != nil {
		return a.items()
	}
	for _, l := range fixLines(runs, false) {
		all = append(all, item{mark: l.mark.text, text: l.text})
	}
	return all
}

// effect is what a fix changes for one property.
type effect struct {
	fix      []string // its parts
	without  bool     // whether the property is violated without the fix
	with     []string // scenarios in which it is violated with the fix
	compared int      // number of scenarios
}

func effectOn(runs []result.Run, property string) (x effect) {
	for _, run := range runs {
		r := run.Result(property)
		if r == nil || r.Compared == nil || r.Verdict == result.Incomplete {
			continue
		}
		without, with := r.Verdict, r.Compared.Verdict
		x.fix = r.Compared.Fixes
		if len(x.fix) < len(run.Config.Fixes()) {
			x.fix, without, with = run.Config.Fixes(), with, without
		}
		x.compared++
		x.without = x.without || without == result.Violated
		if with == result.Violated {
			x.with = append(x.with, run.Config.Scenario)
		}
	}
	return x
}
