package traces

import (
	"fmt"
	"strings"

	"mc/internal/result"
)

// conclusions returns what the fixes change: by outcome if there is an assessment, otherwise by property.
func (s specResults) conclusions() []item {
	if s.assessment != nil {
		return s.assessment.items()
	}
	return fixItems(s.runs, false)
}

// fixItems returns up to three items, if the runs were compared with other fixes: the properties that the
// fix repairs, those that it does not, and those that it violates. If short is set, more than two repaired
// properties are only counted.
func fixItems(runs []Run, short bool) []item {
	var repaired []string
	var unrepaired, broken groups // by the scenarios in which they are violated
	subject := "the fix"
	for _, property := range propertyNames(runs) {
		e := fixEffectOn(runs, property)
		if len(e.fixes) == 1 {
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
			subject = "it"
		}
	}
	add(markGood, "repairs", strings.Join(repaired, ", "))
	add(markBad, "does not repair", withSuffixes(unrepaired))
	add(markBad, "violates", withSuffixes(broken))
	return items
}

// withSuffixes lists the members of each group, followed by its key.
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

// scenarioSuffix returns " in a, b" if the property is violated with the fix in only some scenarios, or else "".
func (e fixEffect) scenarioSuffix() string {
	if len(e.violatedIn) == e.scenarios {
		return ""
	}
	return " in " + strings.Join(e.violatedIn, ", ")
}

// fixEffectOn compares the verdicts on a property with and without the fix.
func fixEffectOn(runs []Run, property string) fixEffect {
	var e fixEffect
	for _, run := range runs {
		r := run.Result(property)
		if r == nil || r.Compared == nil || r.Verdict == result.Incomplete {
			continue
		}
		// Either the run or the search that it was compared with has the fix.
		with, without := r.Compared.Verdict, r.Verdict
		e.fixes = r.Compared.Fixes
		if own := run.Config.Fixes(); len(own) > len(e.fixes) {
			with, without = without, with
			e.fixes = own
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
