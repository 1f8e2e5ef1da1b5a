package explore

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"

	"mc/checker"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/model"
	"mc/traces"
)

// Path is a sequence of steps from an initial state.
type Path struct {
	Initial int      `json:"initial"` // index of the initial state
	Steps   []string `json:"steps"`   // instances as text, such as "Grant(client=1)"
	Loop    int      `json:"loop"`    // see machine.Behaviour
	// Property is what a counterexample violates, or "".
	Property string `json:"property"`
}

func pathOf(m *machine.Machine, b *machine.Behaviour, property string) *Path {
	p := &Path{Loop: b.Loop, Property: property}
	p.Initial = slices.IndexFunc(m.Init, func(s []byte) bool { return slices.Equal(s, b.States[0]) })
	for i, l := range b.Labels {
		p.Steps = append(p.Steps, m.Instance(b.States[i], l).String())
	}
	return p
}

// take takes the steps of the path on m.
func (p *Path) take(m *machine.Machine) (*machine.Behaviour, *machine.StepError, error) {
	if len(m.Init) == 0 {
		return nil, nil, errors.New("the spec has no initial state")
	}
	if p.Initial < 0 || p.Initial >= len(m.Init) {
		return nil, nil, errors.New("there is no such initial state")
	}
	var steps []machine.Instance
	for _, text := range p.Steps {
		steps = append(steps, instance(m, text))
	}
	b, misfit := m.Follow(m.Init[p.Initial], steps)
	if misfit == nil && p.Loop >= 0 && p.Loop < len(b.States) {
		b.Loop = p.Loop
	}
	return b, misfit, nil
}

// takeAll is like take, but returns an error if a step is not possible.
func (p *Path) takeAll(m *machine.Machine) (*machine.Behaviour, error) {
	b, misfit, err := p.take(m)
	if err == nil && misfit != nil {
		err = misfit
	}
	return b, err
}

// instance returns the instance with the given text. If m has none, the text becomes the
// name of an unknown action.
func instance(m *machine.Machine, text string) machine.Instance {
	for i := range m.Actions {
		a := &m.Actions[i]
		if !strings.HasPrefix(text, a.Name) {
			continue
		}
		for n := range a.Instances {
			in := m.InstanceOf(machine.Move{Label: a.First + machine.Label(n)})
			if a.Element != nil { // any text may be an element
				last := &in.Args[len(in.Args)-1]
				lead := strings.TrimSuffix(in.String(), last.Value+")")
				last.Value = strings.TrimSuffix(strings.TrimPrefix(text, lead), ")")
			}
			if in.String() == text {
				return in
			}
		}
	}
	return machine.Instance{Action: text}
}

// Step is a step that was taken or is possible.
type Step struct {
	Name  string `json:"name"`
	Lane  string `json:"lane"`
	Text  string `json:"text"`  // a sentence about it, if the spec has one
	Fault string `json:"fault"` // an error in the spec
	// Fields are those that the step changes, or all in the initial state. They are only set in Walked.Steps.
	Fields []traces.FieldChange `json:"fields,omitempty"`
}

func stepsOf(t *result.Trace) (all []Step) {
	for _, s := range t.Steps {
		all = append(all, Step{Name: s.Instance.String(), Lane: s.Lane, Text: s.Text})
	}
	return all
}

// Walked is the answer to "walk".
type Walked struct {
	Path     *Path           `json:"path"` // the steps that were taken
	Lanes    []string        `json:"lanes"`
	Steps    []Step          `json:"steps"` // the first one stands for the initial state
	Pictures [][]machine.Row `json:"pictures"`
	// Stopped is the first step that is not possible.
	Stopped *Stop `json:"stopped"`
	// Differs is the first step that leads to another state than in the configuration
	// where the path was found, and Without has the steps there.
	Differs int      `json:"differs"`
	Changed []Change `json:"changed"`
	Without []Step   `json:"without"`
	// Shown reports whether the path violates its property or, if that is a witness,
	// reaches it.
	Shown   bool   `json:"shown"`
	Witness bool   `json:"witness"`
	Meaning string `json:"meaning"` // what is wrong if the property is violated
	Lasts   string `json:"lasts"`   // why nothing ends the violation
}

// Stop explains why a step is not possible.
type Stop struct {
	Step int    `json:"step"`
	Name string `json:"name"`
	Why  string `json:"why"`
}

// Change is a field with its values in two configurations.
type Change struct {
	Name string `json:"name"`
	From string `json:"from"`
	To   string `json:"to"`
}

func (q *Question) walk(e *model.Entry, m *machine.Machine) (*Walked, error) {
	w := &Walked{Lanes: m.Lanes, Differs: -1}
	goal := machine.Goal{Property: m.Property(q.Path.Property)}
	if q.Path.Property != "" && goal.Property < 0 {
		return nil, &machine.NameError{Kind: "property", Name: q.Path.Property}
	}
	path, found, err := q.original(e, m)
	if err != nil {
		return nil, err
	}
	b, misfit, err := path.take(m)
	if err != nil {
		return nil, err
	}
	if found != nil {
		w.compare(m, b, found)
	}
	if goal.Property >= 0 && found != nil { // the changed system may fail earlier
		_, err := m.StepsToGoal(b, goal)
		w.Shown = err == nil
	} else if goal.Property >= 0 {
		w.Shown = m.Verify(b, goal) == nil
	}
	if misfit != nil {
		w.Stopped = stop(misfit)
		if misfit.Blocked != nil && misfit.Step < len(w.Without) {
			goOn(m, b, w.Without[misfit.Step].Lane, len(w.Without))
			if w.Differs < 0 && b.Steps() >= misfit.Step {
				w.Differs = misfit.Step
			}
		}
	}
	t := describe.Trace(m, b)
	w.Path, w.Steps, w.Pictures = pathOf(m, b, q.Path.Property), stepsOf(t), describe.Pictures(t)
	for i := range w.Steps {
		w.Steps[i].Fields = slices.DeleteFunc(traces.FieldsAfter(t, i), func(f traces.FieldChange) bool { return i > 0 && f.Change == "" })
	}
	if goal.Property >= 0 {
		p := &m.Properties[goal.Property]
		w.Meaning, w.Witness = meaning(p, result.IfFound(p.Kind)), p.Kind == machine.Witness
		if w.Shown && !w.Witness {
			w.Lasts = describe.Lasts(m, goal.Property, b.States[b.Steps()])
		}
	}
	return w, nil
}

// original returns the path to take on m. If it was found in another configuration, found is its
// trace there, and the path begins in the most similar initial state of m.
func (q *Question) original(e *model.Entry, m *machine.Machine) (path Path, found *result.Trace, err error) {
	if path = q.Path; q.Found == nil {
		return path, nil, nil
	}
	other, err := e.Machine(*q.Found)
	if err != nil {
		return path, nil, err
	}
	b, _, err := path.take(other)
	if err != nil {
		return path, nil, err
	}
	found, path.Steps, path.Loop = describe.Trace(other, b), path.Steps[:b.Steps()], b.Loop
	fewest := math.MaxInt
	for i, s := range m.Init {
		n := len(describe.Differences(found.Steps[0].Fields, found.Visible(describe.Fields(m, s))))
		if n < fewest || slices.Equal(s, b.States[0]) { // hidden fields count too
			path.Initial, fewest = i, n
		}
	}
	return path, found, nil
}

// compare records the first difference between b and its trace in another configuration.
func (w *Walked) compare(m *machine.Machine, b *machine.Behaviour, found *result.Trace) {
	w.Without = stepsOf(found)
	for i := 0; i < len(b.States) && w.Changed == nil; i++ {
		for _, f := range describe.Differences(found.Steps[i].Fields, found.Visible(describe.Fields(m, b.States[i]))) {
			w.Differs, w.Changed = i, append(w.Changed, Change{f.Name, f.Want, f.Got})
		}
	}
}

// stop explains why a step is not possible.
func stop(f *machine.StepError) *Stop {
	s := &Stop{Step: f.Step, Name: f.Instance.String(), Why: f.Unknown}
	switch {
	case f.Blocked != nil:
		s.Why = f.Blocked.Reason
	case f.Fault != nil:
		s.Why = f.Fault.Error()
	}
	return s
}

// goOn appends the steps of a lane to b, as long as only one is possible. It shows what the
// component does instead of a step that a fix has made impossible.
func goOn(m *machine.Machine, b *machine.Behaviour, lane string, most int) {
	for range most {
		var only *machine.Behaviour
		for _, next := range following(m, b.States[b.Steps()]) {
			if next.Fault != nil || describe.Trace(m, next).Steps[1].Lane != lane {
				continue
			}
			if only != nil {
				return
			}
			only = next
		}
		if only == nil {
			return
		}
		b.States, b.Labels = append(b.States, only.States[1]), append(b.Labels, only.Labels[0])
	}
}

// following returns the steps from a state to different ones, and those that fail.
func following(m *machine.Machine, state []byte) (all []*machine.Behaviour) {
	w := m.NewWorker()
	for l := range machine.Label(m.Instances) {
		next, blocked, fault := w.Step(state, l)
		if blocked == nil && (fault != nil || !slices.Equal(next, state)) {
			all = append(all, &machine.Behaviour{States: [][]byte{state, slices.Clone(next)}, Labels: []machine.Label{l}, Loop: -1, Fault: fault})
		}
	}
	return all
}

// Place is the answer to "look": the steps that are possible at the end of a path.
type Place struct {
	Steps []Step `json:"steps"`
}

func (p *Path) look(m *machine.Machine) (*Place, error) {
	b, err := p.takeAll(m)
	if err != nil {
		return nil, err
	}
	state := b.States[b.Steps()]
	here := &Place{}
	for _, next := range following(m, state) {
		if next.Fault != nil {
			here.Steps = append(here.Steps, Step{Name: m.Instance(state, next.Labels[0]).String(), Fault: next.Fault.Error()})
		} else {
			here.Steps = append(here.Steps, stepsOf(describe.Trace(m, next))[1])
		}
	}
	return here, nil
}

// Drawings is the answer to "draw": the files that mc check --out writes for a path.
type Drawings struct {
	Chart string `json:"chart"` // a sequence chart as SVG
	Dot   string `json:"dot"`
}

func (p *Path) draw(ctx context.Context, e *model.Entry, m *machine.Machine) (*Drawings, error) {
	b, err := p.takeAll(m)
	if err != nil {
		return nil, err
	}
	t := checker.Explain(ctx, m, b, m.Property(p.Property))
	if t.Property != "" {
		t.Command = Command(programName(), e, m.Config, []string{p.Property})
	}
	t.Bug = e.Bug
	return &Drawings{Chart: traces.SVG(t), Dot: traces.Dot(t)}, nil
}
