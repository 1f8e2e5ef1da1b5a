// Package sentences tests that what a spec says about steps and violations agrees with the states.
package sentences

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"unicode/utf8"

	"mc/internal/catalog"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/vet"
	"mc/model"
)

// Facts maps parts of sentences, as regular expressions, to functions that report whether they are true.
type Facts[S any] map[string]func(x *Case[S]) bool

// Case is a sentence with a part that a regular expression matches. The sentence describes a step, or
// explains why a violation lasts in a state. Then From and To are the same.
type Case[S any] struct {
	Machine  *machine.Machine
	From, To *S
	Step     string // the instance of the action; empty for a violation
	Text     string
	parts    []string
}

// Part returns the i-th group of the regular expression, and Number returns it as a number.
func (x *Case[S]) Part(i int) string { return x.parts[i] }
func (x *Case[S]) Number(i int) int  { n, _ := strconv.Atoi(x.parts[i]); return n }

// Setting returns the value of a setting or fix.
func (x *Case[S]) Setting(name string) string {
	i := slices.IndexFunc(x.Machine.Config.Settings, func(s machine.Setting) bool { return s.Name == name })
	return x.Machine.Config.Settings[i].Value
}

const (
	walks = 12 // for each configuration
	steps = 40
	width = 75 // characters of a line
)

// Check takes random walks in many configurations of a spec. Each step must have a sentence that fits
// on a line, and each property a headline for its violation. For every sentence, the facts that match it must be true. Every fact must match.
func Check[S any](t *testing.T, e *model.Entry, facts Facts[S]) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes some seconds")
	}
	c := &checker[S]{t: t, facts: facts, parts: map[string]*regexp.Regexp{}, used: map[string]bool{}, wrong: map[string]bool{}}
	for part := range facts {
		c.parts[part] = regexp.MustCompile(part)
	}
	r := rand.New(rand.NewPCG(1, 1))
	for _, m := range machines(t, e, r) {
		for _, p := range m.Properties {
			if n := utf8.RuneCountInString(p.Violated); p.Kind != machine.Witness && (n == 0 || n > width) {
				t.Errorf("%s: got headline %q, want 1 to %d characters", p.Name, p.Violated, width)
			}
		}
		for range walks {
			c.walk(m, r)
		}
	}
	for part := range facts {
		if !c.used[part] {
			t.Errorf("no sentence has %q", part)
		}
	}
}

type checker[S any] struct {
	t     *testing.T
	facts Facts[S]
	parts map[string]*regexp.Regexp
	used  map[string]bool // facts that have matched
	wrong map[string]bool // sentences that were reported
}

func (c *checker[S]) walk(m *machine.Machine, r *rand.Rand) {
	j, state := m.NewEvaluator([]int{}), m.Init[r.IntN(len(m.Init))]
	for range steps {
		next, fault := j.Steps(state)
		if fault != nil {
			c.t.Fatal(fault)
		}
		if next.Len() == 0 {
			return
		}
		i := r.IntN(next.Len())
		by, to := next.Labels[i], slices.Clone(next.State(i))
		x := Case[S]{Machine: m, From: m.Decode(state).(*S), To: m.Decode(to).(*S), Step: m.Instance(state, by).String(), Text: describe.Sentence(m, state, to, by)}
		if n := utf8.RuneCountInString(x.Text); n == 0 || n > width {
			c.report(&x, fmt.Sprintf("want 1 to %d characters", width))
		}
		c.check(x)
		x.From, x.Step = x.To, ""
		for p := range m.Properties {
			if x.Text = describe.Lasts(m, p, to); x.Text != "" {
				c.check(x)
			}
		}
		state = to
	}
}

func (c *checker[S]) check(x Case[S]) {
	for part, isTrue := range c.facts {
		if x.parts = c.parts[part].FindStringSubmatch(x.Text); x.parts == nil {
			continue
		}
		if c.used[part] = true; !isTrue(&x) {
			c.report(&x, "not true")
		}
	}
}

func (c *checker[S]) report(x *Case[S], what string) {
	if c.wrong[x.Text] {
		return
	}
	c.wrong[x.Text] = true
	var set []string
	for _, s := range x.Machine.Config.Settings {
		if s.Value != s.Default {
			set = append(set, s.Name+"="+s.Value)
		}
	}
	c.t.Errorf("%s: %q\nstep %s, settings %v\nfrom %+v", what, x.Text, x.Step, set, *x.From)
}

// machines returns the scenarios and claims, and the default scenarios also with another value of each
// setting.
func machines(t *testing.T, e *model.Entry, r *rand.Rand) (all []*machine.Machine) {
	t.Helper()
	add := func(sel machine.Selection) *machine.Machine {
		m, err := e.Machine(sel)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, m)
		return m
	}
	for _, c := range catalog.Cases(e) {
		m := add(c.Selection)
		if !c.Default {
			continue
		}
		for i := range m.Config.Settings {
			values := vet.Values(m, i)
			add(vet.Changed(m, c.Selection, i, values[r.IntN(len(values))]))
		}
	}
	return all
}
