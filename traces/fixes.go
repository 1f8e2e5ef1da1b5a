package traces

import (
	"fmt"
	"strings"

	"mc/model/result"
)

// conclusions returns the lines of a report on what the fixes change. If there is an assessment, they are about the
// outcomes: the harms that the bug report describes. Otherwise they are about the properties.
func (s specResults) conclusions() []item {
	if s.assessment != nil {
		return s.assessment.items()
	}
	const onlyCountRepaired = false // name each property that the fixes repair
	return fixItems(s.runs, onlyCountRepaired)
}

// fixItems returns up to three lines of a report on what a fix changes: the properties that it repairs, those that it
// does not repair, and those that are violated only with it. It returns none unless the runs were compared with
// searches that differ in the fix. If short is set, more than two repaired properties are only counted.
func fixItems(runs []result.Run, short bool) []item {
	var repaired []string
	var unrepaired, broken groups // by the scenarios in which they are violated
	subject := "the fix"
	for _, property := range propertyNames(runs) {
		e := fixEffectOn(runs, property)
		if len(e.fixes) == 1 { // a fix of several parts has no single name
			subject = "the fix " + e.fixes[0]
		}
		switch {
		case e.violatedWithout && e.violatedIn == nil:
			repaired = append(repaired, property)
		case e.violatedWithout:
			unrepaired.add(e.scenarioSuffix(), property)
		case e.violatedIn != nil:
			broken.add(e.scenarioSuffix(), property)
		}
	}
	if short && len(repaired) > 2 {
		repaired = []string{fmt.Sprint(len(repaired), " properties")}
	}

	var items []item
	add := func(mark, verb, object string) {
		if object != "" {
			items = append(items, item{mark: mark, text: subject + " " + verb + " " + object})
			subject = "it" // only the first line names the fix
		}
	}
	add(markGood, "repairs", strings.Join(repaired, ", "))
	add(markBad, "does not repair", withSuffixes(unrepaired))
	add(markBad, "violates", withSuffixes(broken))
	return items
}

// withSuffixes lists groups of properties, each followed by its key. The key names the scenarios in which the
// properties are violated, such as " in a, b", or is "" for all scenarios.
func withSuffixes(gs groups) string {
	var texts []string
	for _, g := range gs {
		texts = append(texts, g.list()+g.key)
	}
	return strings.Join(texts, "; ")
}

// fixEffect is what a fix changes for one property.
type fixEffect struct {
	fixes           []string // the parts of the fix
	violatedWithout bool     // whether the property is violated in some scenario without the fix
	violatedIn      []string // scenarios in which it is violated with the fix
	scenarios       int      // number of scenarios that were compared
}

// scenarioSuffix names the scenarios in which the property is violated with the fix, as in " in a, b". There must be at
// least one. It returns "" if these are all scenarios.
func (e fixEffect) scenarioSuffix() string {
	if len(e.violatedIn) == e.scenarios {
		return ""
	}
	return " in " + strings.Join(e.violatedIn, ", ")
}

// fixEffectOn compares the verdicts on a property with and without the fix.
func fixEffectOn(runs []result.Run, property string) fixEffect {
	var e fixEffect
	for _, run := range runs {
		r := run.Result(property)
		if r == nil || r.Compared == nil || r.Verdict == result.Incomplete {
			continue
		}
		// r.Compared is the result of a second search. Of the two, the one with more fixes switched on has the fix.
		var with, without result.Verdict
		if own := run.Config.Fixes(); len(own) > len(r.Compared.Fixes) {
			with, without, e.fixes = r.Verdict, r.Compared.Verdict, own
		} else {
			with, without, e.fixes = r.Compared.Verdict, r.Verdict, r.Compared.Fixes
		}
		e.scenarios++
		if without == result.Violated {
			e.violatedWithout = true
		}
		if with == result.Violated {
			e.violatedIn = append(e.violatedIn, run.Config.Scenario)
		}
	}
	return e
}
