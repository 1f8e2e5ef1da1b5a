package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/stategraph"
	"mc/traces"
)

const (
	graphBoxes  = 100     // in a readable picture
	graphStates = 1 << 20 // to merge into boxes; they take some hundred MB
)

// graphFormat draws the states of the first search that has found a violation, or else of the first search.
var graphFormat = traces.Format{
	Name: "graph", About: "all states as a Graphviz graph, merged by their phase", Graphviz: true,
	Document: func(w io.Writer, d *traces.Document, _ *traces.Choice) error {
		if len(d.Runs) == 0 || len(d.Runs[0].Machine.Init) == 0 || len(d.Runs[0].Results) == 0 {
			return errors.New("there are no states to draw")
		}
		run, property := graphed(d.Runs)
		g, err := stateGraph(run.Machine, run.Machine.Property(property))
		if err != nil {
			return err
		}
		g.Bug, g.Command = run.Bug, run.Command
		_, err = io.WriteString(w, g.Dot())
		return err
	},
}

// graphed returns the first violated safety property, if possible no known gap, or else the first property.
func graphed(runs []result.Run) (run *result.Run, property string) {
	for _, status := range []result.Status{result.Failed, result.KnownGap} {
		for i := range runs {
			for _, r := range runs[i].Results {
				if r.Status() == status && r.Verdict == result.Violated && !r.Kind.Temporal() {
					return &runs[i], r.Property
				}
			}
		}
	}
	return &runs[0], runs[0].Results[0].Property
}

// stateGraph returns a graph that marks the violations of a property.
func stateGraph(m *machine.Machine, property int) (*traces.StateGraph, error) {
	phase := func(state []byte) (rows []machine.Row) {
		for _, r := range describe.Picture(m, state) {
			r.Boxes = slices.DeleteFunc(r.Boxes, func(b machine.Box) bool { return b.Column > 0 })
			if r.Phase && len(r.Boxes) > 0 {
				rows = append(rows, r)
			}
		}
		return rows
	}
	merged := phase(m.Init[0]) != nil
	o := stategraph.Options{Properties: []int{property}, MaxNodes: graphBoxes, MaxStates: graphStates}
	if merged {
		o.Group = func(state []byte) string { return fmt.Sprint(phase(state)) }
	}
	space, err := stategraph.Build(context.Background(), m, o)
	if large := new(stategraph.TooLarge); errors.As(err, &large) {
		return nil, fmt.Errorf("%s has %w; choose a smaller scenario, or merge states with story.Picture.Phase", m.Name, err)
	} else if err != nil {
		return nil, err
	}
	p := &m.Properties[property]
	g := &traces.StateGraph{Spec: m.Name, Config: m.Config, Violation: cmp.Or(result.Meaning(p, result.Violated), p.Name+" is violated"), States: space.States}
	for _, n := range space.Nodes {
		node := traces.StateNode{Rows: phase(n.State), States: n.States, Initial: n.Initial, Cut: n.Cut, Violates: len(n.Shows) > 0 || n.Deadlock && p.Kind == machine.NoDeadlock}
		if !merged {
			node.Rows = describe.Pictures(describe.Trace(m, &machine.Behaviour{States: [][]byte{n.State}, Loop: -1}))[0]
		}
		g.Nodes = append(g.Nodes, node)
	}
	for _, arc := range space.Arcs {
		actions := each(arc.Labels, func(l machine.Label) string { return m.Actions[m.ActionOf(l)].Name })
		g.Arcs = append(g.Arcs, traces.StateArc{From: arc.From, To: arc.To, Actions: appendNew(nil, actions...), Violates: len(arc.Shows) > 0})
	}
	return g, nil
}
