package story

import (
	"io/fs"
	"slices"
)

// About holds optional information about a spec: its bug, scenarios, gaps and claims.
type About struct {
	Bug       string // the bug report, such as "HDDS-17430"
	URL       string // the address of the bug report
	Scenarios []Scenario
	Gaps      []Gap
	Claims    []Claim
	// Source holds the Go files of the spec's package, which can embed them. Commands print
	// its package comment and the comments of state fields. It may be nil.
	Source fs.FS
}

// Scenario is a named set of settings.
type Scenario struct {
	Name    string
	Doc     string
	Set     Settings
	Default bool // checked when no scenario is named
}

// Gap is a guarantee that stays violated with the fix.
type Gap struct {
	Property string
	// Scenarios are those in which it is violated. None stands for all default scenarios; there
	// may be others.
	Scenarios []string
	Reason    string // one clause for users: what still goes wrong, and why the fix does not help
}

// WhyOpen returns why the fix leaves a guarantee violated in a scenario, or "" if it should hold.
func (a *About) WhyOpen(scenario, property string) string {
	for _, g := range a.Gaps {
		if g.Property == property && (g.Scenarios == nil || slices.Contains(g.Scenarios, scenario)) {
			return g.Reason
		}
	}
	return ""
}
