package vet

import (
	"iter"
	"strings"

	"mc/checker"
	"mc/model/inspect"
	"mc/model/machine"
)

// trialStates is the maximum number of states in searches for trying settings and parameters.
const trialStates = 20_000

// trials returns the configurations that the spec mentions, with their machines and without duplicates.
func (v *vetting) trials() (all []*trial) {
	seen := map[string]bool{}
	for _, c := range v.e.Cases() {
		if m, err := v.e.Machine(c.Selection); err == nil && !seen[settingsOf(m)] {
			seen[settingsOf(m)] = true
			all = append(all, &trial{c.Default, c.Selection, m})
		}
	}
	return all
}

type trial struct {
	byDefault bool // see machine.Case
	sel       machine.Selection
	machine   *machine.Machine
}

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

// settingFaults searches with each other value of each setting and reports the first fault, which
// the defaults do not have.
func (v *vetting) settingFaults(t *trial) {
	o := v.options()
	o.MaxStates, o.Properties = min(trialStates, v.o.MaxStates), []int{}
	for i, s := range t.machine.Config.Settings {
		v.progress("values of %s", s.Name)
		for _, value := range inspect.Values(t.machine, i) {
			m, err := v.e.Machine(inspect.Changed(t.machine, t.sel, i, value))
			if err != nil || value == s.Value {
				continue
			}
			if r, err := checker.Check(v.ctx, m, o); err == nil && r.Fault != nil {
				p := inspect.ProblemOf(m, v.e, r.Fault.Fault)
				v.find(p.Location, "%s, with %s", p.Text, settingsOf(m))
				v.faulty, v.res.Hangs = true, r.Hangs()
				return
			}
		}
	}
}

// idleSettings reports settings without effect.
func (v *vetting) idleSettings(trials []*trial) {
	m := trials[0].machine
	for i, s := range m.Config.Settings {
		v.progress("setting %s", s.Name)
		what := "setting"
		if s.Fix {
			what = "fix"
		}
		tried := map[inspect.Effect]bool{}
		for sel := range v.variants(trials, i) {
			effect := inspect.EffectOf(v.ctx, v.e, sel, s.Name)
			if tried[effect] = true; effect == inspect.HasEffect || v.ctx.Err() != nil {
				break
			}
		}
		switch {
		case tried[inspect.HasEffect]:
		case v.ctx.Err() != nil:
			v.incomplete("settings without effect: not all settings were tried")
			return
		case tried[inspect.NoEffect]:
			v.find(s.Site.Location(), "%s %s has no effect: the values %s give the same states and verdicts",
				what, s.Name, strings.Join(inspect.Values(m, i), ", "))
		default:
			v.incomplete("%s %s was not tried: all scenarios are too large; add a smaller one", what, s.Name)
		}
	}
}

// variants yields configurations in which the i-th setting may have an effect: all trials, and
// the default scenarios with another value of one more setting, since many settings only matter
// together.
func (v *vetting) variants(trials []*trial, i int) iter.Seq[machine.Selection] {
	return func(yield func(machine.Selection) bool) {
		for _, t := range trials {
			if !yield(t.sel) {
				return
			}
		}
		for _, t := range trials {
			if !t.byDefault {
				continue
			}
			for j := range t.machine.Config.Settings {
				for _, value := range inspect.Values(t.machine, j) {
					if j != i && !yield(inspect.Changed(t.machine, t.sel, j, value)) {
						return
					}
				}
			}
		}
	}
}
