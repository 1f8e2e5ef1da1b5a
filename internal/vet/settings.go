package vet

import (
	"iter"
	"strings"

	"mc/checker"
	"mc/internal/machine"
	"mc/model"
)

// trialStates is the maximum number of states in searches for trying settings and parameters.
const trialStates = 20_000

// settingsOf returns the settings of a machine that are not at their defaults, as text.
func settingsOf(m *machine.Machine) string {
	var set []string
	for _, s := range m.Config.Settings {
		if s.Value != s.Default {
			set = append(set, s.Name+"="+s.Value)
		}
	}
	return strings.Join(set, " ")
}

// settingFaults looks for faults of the spec that only other settings reveal. It changes one setting of the first
// trial at a time, searches briefly, and reports the first fault.
func (v *vetting) settingFaults() {
	base := v.trials[0]
	o := v.options()
	o.MaxStates, o.Properties = min(trialStates, v.opts.MaxStates), []int{} // no properties: only faults matter
	for i, s := range base.m.Config.Settings {
		v.opts.Progress("values of " + s.Name)
		for _, value := range Values(base.m, i) {
			m, err := v.entry.Machine(Changed(base.m, base.Selection, i, value))
			if err != nil || value == s.Value { // the other settings forbid the value, or nothing changes
				continue
			}
			r, err := checker.Check(v.ctx, m, o)
			if err == nil && r.Fault != nil {
				v.fault(m, *r.Fault.Fault, ", with "+settingsOf(m))
				v.result.Hangs = !r.SpecReturns()
				return
			}
		}
	}
}

// unusedSettings reports settings without effect.
func (v *vetting) unusedSettings() {
	m := v.trials[0].m
	for i, s := range m.Config.Settings {
		v.opts.Progress("setting " + s.Name)
		what := "setting"
		if s.Fix {
			what = "fix"
		}
		tried := map[Effect]bool{}
		for sel := range v.variants(i) {
			effect := EffectOf(v.ctx, v.entry, sel, s.Name)
			tried[effect] = true
			if effect == HasEffect || v.ctx.Err() != nil {
				break
			}
		}
		switch {
		case tried[HasEffect] || v.ctx.Err() != nil: // nothing to report
		case tried[NoEffect]:
			v.report(s.Site.Location(), "%s %s has no effect: the values %s give the same states and verdicts",
				what, s.Name, strings.Join(Values(m, i), ", "))
		default: // every comparison ended without an answer
			v.incomplete("%s %s was not tried: all scenarios are too large; add a smaller one", what, s.Name)
		}
	}
}

// variants yields scenarios in which to look for an effect of the i-th setting. First come the trials. Many settings
// only matter together with another one, so then comes each default scenario with one other setting changed.
func (v *vetting) variants(i int) iter.Seq[model.Selection] {
	return func(yield func(model.Selection) bool) {
		for _, t := range v.trials {
			if !yield(t.Selection) {
				return
			}
		}
		for _, t := range v.trials {
			if !t.Default {
				continue
			}
			for j := range t.m.Config.Settings {
				for _, value := range Values(t.m, j) {
					if j != i && !yield(Changed(t.m, t.Selection, j, value)) {
						return
					}
				}
			}
		}
	}
}
