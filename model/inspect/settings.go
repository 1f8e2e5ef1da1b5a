package inspect

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mc/model"
	"mc/model/machine"
	"mc/model/story"
)

// Effect is the effect of a setting in one configuration.
type Effect uint8

// The effects.
const (
	Unknown  Effect = iota // no difference was found, but not all states were compared
	NoEffect               // all values of the setting give the same state graph and properties
	HasEffect
)

// comparedStates is the maximum number of states in which values of a setting are compared.
const comparedStates = 10_000

// EffectOf compares the values of a setting or fix in a configuration, step by step from the
// initial states. It stops at the first difference, which is usually found after a few states.
// It calls the spec's code, which may not return; when ctx ends, the effect is Unknown.
func EffectOf(ctx context.Context, e *model.Entry, sel machine.Selection, name string) Effect {
	found := make(chan Effect, 1)
	go func() {
		effect := Unknown // also if the spec's code ends this goroutine
		defer func() { found <- effect }()
		effect = effectOf(ctx, e, sel, name)
	}()
	select {
	case effect := <-found:
		return effect
	case <-ctx.Done():
		return Unknown
	}
}

// CheckSettings returns a machine.SelectionError for each setting in set that has no effect in any of
// the scenarios, neither with the fixes nor without. An empty name stands for the defaults.
func CheckSettings(ctx context.Context, e *model.Entry, scenarios []string, set story.Settings, fixes []string) error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if slices.ContainsFunc(scenarios, func(scenario string) bool {
			return EffectOf(ctx, e, machine.Selection{Scenario: scenario, Set: set, Fix: fixes}, name) != NoEffect ||
				len(fixes) > 0 && EffectOf(ctx, e, machine.Selection{Scenario: scenario, Set: set}, name) != NoEffect
		}) {
			continue
		}
		problem := "has no effect"
		if len(scenarios) > 1 {
			problem += " in the scenarios " + strings.Join(scenarios, ", ")
		} else if scenarios[0] != "" {
			problem += " in scenario " + scenarios[0]
		}
		errs = append(errs, &machine.SelectionError{Spec: e.Name, Err: &machine.ValueError{
			Kind: "setting", Value: fmt.Sprint(name, "=", set[name]), Problem: problem,
		}})
	}
	return errors.Join(errs...)
}

func effectOf(ctx context.Context, e *model.Entry, sel machine.Selection, name string) Effect {
	m, err := e.Machine(sel)
	if err != nil {
		return Unknown
	}
	i := slices.IndexFunc(m.Config.Settings, func(s machine.Setting) bool { return s.Name == name || s.Key == name })
	if i < 0 {
		return Unknown
	}
	all := []*view{newView(m)}
	for _, value := range Values(m, i) {
		if value == m.Config.Settings[i].Value {
			continue
		}
		other, err := e.Machine(Changed(m, sel, i, value))
		if err != nil {
			return HasEffect // the other settings do not allow this value
		}
		all = append(all, newView(other))
	}
	return compare(ctx, all)
}

// Values returns the values to try for the i-th setting of m, beginning with the default: all if
// they are listed, otherwise the limits of the range and some neighbours.
func Values(m *machine.Machine, i int) []string {
	s, r := m.Config.Settings[i], m.Ranges[i]
	all := []string{s.Default}
	others := r.Values
	if others == nil {
		def, _ := strconv.Atoi(s.Default)
		for _, n := range []int{r.Min, r.Min + 1, def - 1, def + 1, r.Max} {
			if r.Min <= n && n <= r.Max {
				others = append(others, strconv.Itoa(n))
			}
		}
	}
	for _, value := range others {
		if !slices.Contains(all, value) {
			all = append(all, value)
		}
	}
	return all
}

// Changed returns the selection that created m, with another value of its i-th setting.
func Changed(m *machine.Machine, sel machine.Selection, i int, value string) machine.Selection {
	s := m.Config.Settings[i]
	if !s.Fix {
		sel.Set = maps.Clone(sel.Set)
		if sel.Set == nil {
			sel.Set = map[string]any{}
		}
		delete(sel.Set, s.Key)
		sel.Set[s.Name] = value
		return sel
	}
	sel.Fix = slices.DeleteFunc(m.Config.Fixes(), func(name string) bool { return name == s.Name })
	if value == "on" {
		sel.Fix = append(sel.Fix, s.Name)
	}
	return sel
}

// compare searches the state graphs of several machines of one spec together, as long as they are
// the same.
func compare(ctx context.Context, all []*view) Effect {
	seen := map[string]bool{}
	var queue [][]byte
	add := func(s []byte) {
		if !seen[string(s)] {
			seen[string(s)] = true
			queue = append(queue, slices.Clone(s))
		}
	}
	for _, v := range all {
		if v.outline != all[0].outline || !slices.EqualFunc(v.m.Init, all[0].m.Init, bytes.Equal) {
			return HasEffect
		}
	}
	for _, s := range all[0].m.Init {
		add(s)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if len(seen) > comparedStates || ctx.Err() != nil {
			return Unknown
		}
		for _, v := range all {
			if v.look(queue[0]); !bytes.Equal(v.seen, all[0].seen) {
				return HasEffect
			}
		}
		if steps := all[0].steps; steps != nil {
			for i := range steps.Len() {
				add(steps.State(i))
			}
		}
	}
	return NoEffect
}

// view is what compare sees of a machine.
type view struct {
	m       *machine.Machine
	judge   *machine.Judge
	onSteps []int  // properties of steps
	outline string // the names of the actions and properties, and the fairness

	// Of the current state:
	seen  []byte         // the values of all properties, and the steps
	steps *machine.Batch // nil if it has no successors
}

func newView(m *machine.Machine) *view {
	v := &view{m: m, judge: m.NewJudge(nil), outline: fmt.Sprint(m.Fairness)}
	for _, a := range m.Actions {
		v.outline += " " + a.Name
	}
	for i, p := range m.Properties {
		v.outline += fmt.Sprint(" ", p.Name, p.Kind, p.Question)
		if p.Kind.Scope() == machine.OnSteps {
			v.onSteps = append(v.onSteps, i)
		}
	}
	return v
}

// look evaluates a state. A fault of the spec counts as a difference to a machine without it.
func (v *view) look(s []byte) {
	v.seen, v.steps = v.seen[:0], nil
	note := func(n int, fault *machine.Fault) {
		v.seen = binary.AppendVarint(v.seen, int64(n))
		if fault != nil {
			v.seen = append(v.seen, fault.Error()...)
		}
	}
	for i := range v.m.Properties {
		values, fault := v.judge.Values(i, s)
		note(int(values), fault)
	}
	if within, fault := v.judge.Within(s); !within || fault != nil {
		note(-1, fault)
		return
	}
	steps, fault := v.judge.Steps(s)
	if note(steps.Len(), fault); fault != nil {
		return
	}
	for i, l := range steps.Labels {
		note(v.m.ActionOf(l), nil)
		v.seen = append(v.seen, steps.State(i)...)
		shown, fault := v.judge.Shown(s, steps.State(i), v.onSteps, nil)
		note(len(shown), fault)
		for _, p := range shown {
			note(p, nil)
		}
	}
	if steps.Len() == 0 {
		if terminal, fault := v.judge.Terminal(s); terminal || fault != nil {
			note(1, fault)
		}
	}
	v.steps = steps
}
