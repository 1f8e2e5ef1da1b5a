package spectest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"unicode/utf8"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/test/checkertest"
	"mc/internal/vet"
	"mc/model"
)

// Facts maps parts of sentences, as regular expressions, to functions that report whether they are true.
type Facts[S any] map[string]func(x *Sentence[S]) bool

// A Sentence is a text of the spec with a part that a regular expression matches. It describes a step, or
// explains why a violation lasts in a state. Then From and To are the same.
type Sentence[S any] struct {
	Machine  *machine.Machine
	From, To *S
	Step     string // the instance of the action; empty for a violation
	Text     string
	parts    []string
}

// Part returns the i-th group of the regular expression.
func (x *Sentence[S]) Part(i int) string { return x.parts[i] }

// Number returns the i-th group as a number, or 0 if it is none.
func (x *Sentence[S]) Number(i int) int {
	n, _ := strconv.Atoi(x.parts[i])
	return n
}

// Setting returns the value of a setting or fix.
func (x *Sentence[S]) Setting(name string) string {
	i := slices.IndexFunc(x.Machine.Config.Settings, func(s machine.Setting) bool { return s.Name == name })
	return x.Machine.Config.Settings[i].Value
}

const (
	walksPerRound = 12 // in each configuration
	maxRounds     = 10 // later rounds only serve to reach facts that no sentence has matched yet
	stepsPerWalk  = 40
	maxStates     = 3_000 // of the search for counterexamples
	maxColumns    = 75
)

// CheckSentences tests the sentences that describe the steps of a spec. It follows the counterexamples of the
// scenarios, and random walks in many configurations. Each step must have a sentence that fits on a line, and each
// property a headline for its violation. A fact is a regular expression with a predicate, which must be true for each
// step whose sentence matches. Every fact must match some sentence. more adds configurations for sentences that no
// scenario or claim reaches.
func CheckSentences[S any](t *testing.T, e *model.Entry, facts Facts[S], more ...model.Selection) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes some seconds")
	}
	c := &factChecker[S]{t: t, reported: map[string]bool{}}
	for expr, isTrue := range facts {
		c.facts = append(c.facts, &fact[S]{pattern: regexp.MustCompile(expr), isTrue: isTrue})
	}
	// A fixed seed makes the test deterministic.
	random := rand.New(rand.NewPCG(1, 1))
	configurations := machines(t, e, random, more)
	for _, m := range configurations {
		checkHeadlines(t, m)
	}
	for _, s := range e.Scenarios {
		c.followCounterexamples(build(t, e, model.Selection{Scenario: s.Name}))
	}
	for range maxRounds {
		for _, m := range configurations {
			for range walksPerRound {
				c.walk(m, random)
			}
		}
		// Further rounds only look for the facts that have not matched yet.
		c.facts = slices.DeleteFunc(c.facts, func(f *fact[S]) bool { return f.matched })
		if len(c.facts) == 0 {
			return
		}
	}
	for _, f := range c.facts {
		t.Errorf("no sentence has %q", f.pattern)
	}
}

// checkHeadlines checks that each property other than a witness has a headline for its violation that fits on a line.
func checkHeadlines(t *testing.T, m *machine.Machine) {
	t.Helper()
	for _, p := range m.Properties {
		if p.Kind != machine.Witness && !fitsOnLine(p.Violated) {
			t.Errorf("%s: got headline %q, want 1 to %d characters", p.Name, p.Violated, maxColumns)
		}
	}
}

// fitsOnLine reports whether text has 1 to maxColumns characters.
func fitsOnLine(text string) bool { return text != "" && utf8.RuneCountInString(text) <= maxColumns }

type fact[S any] struct {
	pattern *regexp.Regexp
	isTrue  func(*Sentence[S]) bool
	matched bool // by some sentence
}

type factChecker[S any] struct {
	t        *testing.T
	facts    []*fact[S]
	reported map[string]bool // wrong sentences
}

// followCounterexamples checks the steps of the counterexamples and witnesses that a short search finds.
func (c *factChecker[S]) followCounterexamples(m *machine.Machine) {
	o := checker.Options{MaxStates: maxStates, Workers: 1, NoCoverage: true} // only the behaviours are needed
	// Select all properties, also those that are not checked by default.
	for p := range m.Properties {
		o.Properties = append(o.Properties, p)
	}
	for _, res := range checkertest.Check(c.t, m, o).Results {
		if b := res.Behaviour; b != nil {
			for i, label := range b.Labels {
				c.checkStep(m, b.States[i], b.States[i+1], label)
			}
		}
	}
}

// walk checks the steps of a random walk.
func (c *factChecker[S]) walk(m *machine.Machine, r *rand.Rand) {
	evaluator := m.NewEvaluator([]int{}) // no properties: only the steps are needed
	state := m.Init[r.IntN(len(m.Init))]
	for range stepsPerWalk {
		next, fault := evaluator.Steps(state)
		if fault != nil {
			c.t.Fatal(fault)
		}
		if next.Len() == 0 {
			return
		}
		i := r.IntN(next.Len())
		to := slices.Clone(next.State(i))
		c.checkStep(m, state, to, next.Labels[i])
		state = to
	}
}

// checkStep checks the sentence of a step, and the explanations of violations in the state after it.
func (c *factChecker[S]) checkStep(m *machine.Machine, from, to []byte, label machine.Label) {
	x := Sentence[S]{
		Machine: m, From: m.Decode(from).(*S), To: m.Decode(to).(*S),
		Step: m.Instance(from, label).String(), Text: describe.Sentence(m, from, to, label),
	}
	if !fitsOnLine(x.Text) {
		c.report(&x, fmt.Sprintf("want 1 to %d characters", maxColumns))
	}
	c.checkFacts(x)
	// Lasts explains why a violation does not end. That is about one state, not about a step, so both states are the
	// new one.
	x.From, x.Step = x.To, ""
	for p := range m.Properties {
		x.Text = describe.Lasts(m, p, to)
		if x.Text != "" {
			c.checkFacts(x)
		}
	}
}

// checkFacts reports an error for each fact whose pattern matches the sentence, but whose predicate is false for it.
func (c *factChecker[S]) checkFacts(x Sentence[S]) {
	for _, f := range c.facts {
		x.parts = f.pattern.FindStringSubmatch(x.Text) // the predicate can read the submatches
		if x.parts == nil {
			continue
		}
		f.matched = true // a fact that never matches is reported at the end
		if !f.isTrue(&x) {
			c.report(&x, "not true")
		}
	}
}

// report reports an error for a sentence, with the settings that differ from their defaults. Each text is reported
// only once.
func (c *factChecker[S]) report(x *Sentence[S], what string) {
	if c.reported[x.Text] {
		return
	}
	c.reported[x.Text] = true
	var changed []string
	for _, s := range x.Machine.Config.Settings {
		if s.Value != s.Default {
			changed = append(changed, s.Name+"="+s.Value)
		}
	}
	c.t.Errorf("%s: %q\nstep %s, settings %v\nfrom %+v", what, x.Text, x.Step, changed, *x.From)
}

// machines returns the configurations to check. These are those of the scenarios and claims, and those in more. For
// each default scenario and each setting, it adds one with a random value of that setting.
func machines(t *testing.T, e *model.Entry, random *rand.Rand, more []model.Selection) (all []*machine.Machine) {
	t.Helper()
	for _, c := range catalog.Cases(e) {
		m := build(t, e, c.Selection)
		all = append(all, m)
		if !c.Default {
			continue
		}
		for i := range m.Config.Settings {
			values := vet.Values(m, i) // the values of setting i that are worth trying
			value := values[random.IntN(len(values))]
			withValue := vet.Changed(m, c.Selection, i, value)
			all = append(all, build(t, e, withValue))
		}
	}
	for _, sel := range more {
		all = append(all, build(t, e, sel))
	}
	return all
}

// build returns the machine of a configuration, or ends the test.
func build(t *testing.T, e *model.Entry, sel model.Selection) *machine.Machine {
	t.Helper()
	m, err := e.Machine(sel)
	if err != nil {
		t.Fatal(err)
	}
	return m
}
