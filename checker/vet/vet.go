// Package vet checks specs for common errors. Package inspect finds those that show in
// single states. This package finds the others by searching the spec's default
// scenarios.
//
// It reports actions that are never enabled, witnesses that are never reached and
// properties that hold vacuously, but only if the state spaces were searched
// completely. It reports a setting without effect only after trying its values in all
// configurations that the spec mentions, and together with changes of another setting.
package vet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"mc/checker"
	"mc/model"
	"mc/model/inspect"
	"mc/model/machine"
)

// Options limit the work. The zero value selects the defaults.
type Options struct {
	Workers   int
	MaxStates uint64 // per search; 0 for DefaultStates
	MaxMemory int64
	// StepTimeout is the same as in checker.Options. If a call of the spec does not
	// end, vetting stops.
	StepTimeout time.Duration
	Budget      inspect.Budget
	Settings    bool // also look for settings without effect, which can take long
	// Progress, if not nil, is called with a description of each part of the work.
	Progress func(what string)
}

// DefaultStates is the default limit of states per search.
const DefaultStates = 5_000_000

// Finding is an error at a line of the spec.
type Finding struct {
	machine.Location
	Text string `json:"text"`           // one sentence
	Hint bool   `json:"hint,omitempty"` // it may be as intended
}

// Result is the result of vetting one spec.
type Result struct {
	Findings []Finding // sorted by location, then text
	// Incomplete lists the checks that were not completed, with the reason.
	Incomplete []string
	// Hangs reports whether a call of the spec's code did not end. It is still running.
	Hangs bool
}

// Spec checks a spec.
func Spec(ctx context.Context, e *model.Entry, o Options) *Result {
	if o.MaxStates == 0 {
		o.MaxStates = DefaultStates
	}
	v := &vetting{ctx: ctx, e: e, o: o}
	v.run()
	slices.SortFunc(v.res.Findings, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.File, b.File), a.Line-b.Line, strings.Compare(a.Text, b.Text))
	})
	v.res.Findings = slices.Compact(v.res.Findings)
	return &v.res
}

// vetting is the state of one call of Spec.
type vetting struct {
	ctx    context.Context
	e      *model.Entry
	o      Options
	res    Result
	faulty bool // the spec has a fault, so its searches are not conclusive
}

func (v *vetting) find(at machine.Location, format string, a ...any) {
	v.res.Findings = append(v.res.Findings, Finding{at, fmt.Sprintf(format, a...), false})
}

func (v *vetting) incomplete(format string, a ...any) {
	v.res.Incomplete = append(v.res.Incomplete, fmt.Sprintf(format, a...))
}

func (v *vetting) progress(format string, a ...any) {
	if v.o.Progress != nil {
		v.o.Progress(fmt.Sprintf(format, a...))
	}
}

func (v *vetting) run() {
	machines := v.machines()
	v.fixesWithoutClaim(machines)
	// Search first, to detect calls that do not return.
	v.searches(machines)
	if v.res.Hangs {
		v.incomplete("other checks were skipped: a step does not return")
		return
	}
	v.progress("single states")
	seen := v.o.Budget.Spec(v.ctx, v.e)
	for _, p := range seen.Problems {
		v.find(p.Location, "%s", p.Text)
	}
	if v.ctx.Err() != nil {
		v.incomplete("%v, so other checks were skipped", context.Cause(v.ctx))
		return
	}
	if len(seen.Problems) > 0 || v.faulty {
		v.incomplete("other checks were skipped: the spec is at fault")
		return
	}
	if !v.o.Settings {
		return
	}
	trials := v.trials()
	if v.settingFaults(trials[0]); v.faulty {
		v.incomplete("other checks were skipped: the spec is at fault")
		return
	}
	for _, p := range seen.Idle {
		v.idleParameter(p, trials)
	}
	v.idleSettings(trials)
}

// machines returns the machines of the default scenarios, with the fixes off and on.
func (v *vetting) machines() (all []*machine.Machine) {
	for _, c := range v.e.Cases() {
		if !c.Default {
			continue
		}
		if m, err := v.e.Machine(c.Selection); err != nil {
			v.faulty = true // reported by inspect
		} else if c.Fix[0] == "off" || len(m.Config.Fixes()) > 0 {
			all = append(all, m)
		}
	}
	return all
}

// fixesWithoutClaim reports fixes that no claim uses.
func (v *vetting) fixesWithoutClaim(machines []*machine.Machine) {
	if len(machines) == 0 {
		return
	}
	claimed := map[string]bool{}
	for _, c := range v.e.Claims {
		for i := range c.Cases {
			for _, name := range c.Cases[i].Fix {
				claimed[name] = true
			}
		}
	}
	if len(v.e.Claims) == 0 {
		return
	}
	m := machines[0]
	for _, s := range m.Config.Settings {
		if s.Fix && !claimed[s.Name] && !(s.Part && claimed["on"]) {
			v.find(s.Site.Location(), "fix %s is not part of any claim, so its effect is not checked", s.Name)
		}
	}
}

// where describes the given machines for the text of a finding.
func where(machines []*machine.Machine) string {
	var names []string
	for _, m := range machines {
		if s := m.Config.Scenario; s != "" && !slices.Contains(names, s) {
			names = append(names, s)
		}
	}
	switch len(names) {
	case 0:
		return "in the default configuration"
	case 1:
		return "in scenario " + names[0]
	}
	return "in the scenarios " + strings.Join(names, ", ")
}

func (v *vetting) options() checker.Options {
	return checker.Options{
		Workers: v.o.Workers, MaxStates: v.o.MaxStates, MaxMemory: v.o.MaxMemory, StepTimeout: v.o.StepTimeout,
		NoCoverage: true, Behaviours: []int{},
	}
}

// searches searches all default scenarios and reports what never happens.
func (v *vetting) searches(machines []*machine.Machine) {
	enabled := map[string]bool{}            // by action
	shown := map[string]bool{}              // by witness, and by property that can hold vacuously
	results := map[string]machine.Result{}  // by name, for the same properties
	actions := map[string]*machine.Action{} // by name, from the first scenario that has it
	var witnesses, whole = false, true
	for _, m := range machines {
		for i := range m.Properties {
			witnesses = witnesses || m.Properties[i].Kind == machine.Witness
		}
		v.progress("%s", strings.TrimSpace("scenario "+m.Config.Scenario))
		r := v.search(m)
		if r == nil {
			whole = false
			if v.res.Hangs {
				return
			}
			continue
		}
		for _, c := range r.Actions {
			if actions[c.Action] == nil {
				actions[c.Action] = &m.Actions[m.Action(c.Action)]
			}
			enabled[c.Action] = enabled[c.Action] || c.Enabled > 0
		}
		for _, res := range r.Results {
			results[res.Property] = res
			if res.Kind == machine.Witness {
				shown[res.Property] = shown[res.Property] || res.Verdict != machine.Unreachable
			} else {
				shown[res.Property] = shown[res.Property] || !res.Vacuous
			}
		}
	}
	if !witnesses && len(machines) > 0 {
		v.res.Findings = append(v.res.Findings, Finding{v.e.Location(), "add a Reachable property, to see that the interesting states occur", true})
	}
	if !whole {
		return
	}
	for name, a := range actions {
		if !enabled[name] {
			v.find(a.Location(), "action %s is never enabled %s", name, where(machines))
		}
	}
	for name, res := range results {
		switch {
		case shown[name]:
		case res.Kind == machine.Witness:
			v.find(res.Location, "%s is never reached %s", name, where(machines))
		default:
			v.find(res.Location, "property %s says nothing: its condition is never true %s", name, where(machines))
		}
	}
}

// search searches the complete state space of one machine. It returns nil if that is
// not possible.
func (v *vetting) search(m *machine.Machine) *machine.Run {
	// The first search checks the guarantees. It may end early, when all of them are
	// decided.
	o := v.options()
	judged := v.check(m, o)
	if judged == nil {
		return nil
	}
	o.Properties, o.NoCoverage, o.Coverage = []int{}, false, true
	whole := v.check(m, o)
	if whole == nil {
		return nil
	}
	whole.Results = judged.Results
	return whole
}

func (v *vetting) check(m *machine.Machine, o checker.Options) *machine.Run {
	r, err := checker.Check(v.ctx, m, o)
	switch {
	case err != nil:
		v.incomplete("%v", err)
		return nil
	case r.Fault != nil:
		p := inspect.ProblemOf(m, v.e, r.Fault.Fault)
		v.find(p.Location, "%s", p.Text)
		v.faulty, v.res.Hangs = true, r.Hangs()
		return nil
	case r.Incomplete == checker.NoInitialState:
		v.faulty = true // reported by inspect
		return nil
	case r.Incomplete != "":
		v.incomplete("cannot check what is never enabled, reached or true %s: %s", where([]*machine.Machine{m}), r.Incomplete)
		return nil
	}
	return r
}
