package traces

import (
	"fmt"
	"slices"

	"github.com/emicklei/dot"

	"mc/internal/describe/diff"
	"mc/internal/describe/plain"
	"mc/model/result"
)

// This file draws the dot graphs of specs that have no pictures: each state is a table of its fields.

// Sizes in characters and lines. They keep a graph below 1,000 points.
const (
	nameColumns   = 36
	valueColumns  = 72
	edgeColumns   = 48
	maxMiddleRows = 16 // of a table in the middle of a trace; larger ones have only the changed fields
	maxValueLines = 24
)

// addTableNodes adds the states of a trace from top to bottom, with the steps on the edges. It returns
// the node of each state.
func addTableNodes(g *dot.Graph, t *result.Trace, prefix string) []dot.Node {
	changing := changingFields(t)
	nodes := make([]dot.Node, len(t.Steps))
	for i, step := range t.Steps {
		nodes[i] = addStateNode(g, prefix, i, stateTable(t, i, changing))
		nodes[i].Attrs("margin", "0.04", "group", prefix+"states") // a group is drawn in a straight line
		if i == 0 {
			continue
		}
		label := edgeLabel(wrapLabel(fmt.Sprint(t.Skipped+i, " ", step.String()), edgeColumns), "  ", blue)
		if step.Text != "" {
			label += edgeLabel(plain.Wrap(lanePrefix(t, i)+step.Text, edgeColumns), "  ", black)
		}
		if mark := faultyText(&step); mark != "" {
			label += edgeLabel([]string{mark}, "  ", red)
		}
		g.Edge(nodes[i-1], nodes[i]).Attrs("color", grey, "fontname", dotFont, "fontsize", fontSize, "label", label)
	}
	return nodes
}

func changingFields(t *result.Trace) map[string]bool {
	changing := map[string]bool{}
	for i := range t.Steps {
		for _, f := range diff.Step(t, i) {
			if f.Kind != diff.Unchanged {
				changing[f.Name] = true
			}
		}
	}
	return changing
}

// tableRows returns the indices of the fields to draw in the table of the state Steps[i]. These are the changing
// fields, and in the first and the last state also those that are not zero. A trace of a single state shows all fields.
func tableRows(t *result.Trace, i int, changing map[string]bool) []int {
	fields, last := diff.Step(t, i), len(t.Steps)-1
	var rows []int
	for j, f := range fields {
		if changing[f.Name] || (i == 0 || i == last) && !t.Steps[i].Fields[j].Zero || last == 0 {
			rows = append(rows, j)
		}
	}
	// To keep the graph small, a long table between the first and the last state shows only the fields that change.
	if len(rows) > maxMiddleRows && 0 < i && i < last {
		rows = slices.DeleteFunc(rows, func(j int) bool { return fields[j].Kind == diff.Unchanged })
	}
	return rows
}

// stateTable returns the label of the state after Steps[i], with its changed fields highlighted.
func stateTable(t *result.Trace, i int, changing map[string]bool) dot.HTML {
	const maxNameLines = 2
	heading, colour := fmt.Sprint("state ", t.Skipped+i), grey
	if c := conclusion(t); i == len(t.Steps)-1 && c.text != "" {
		heading, colour = heading+": "+c.text, dotColour(c.style)
	}
	var m markup
	m.printf(`<TABLE BORDER="0" CELLSPACING="0" CELLPADDING="2">`)
	m.printf(`<TR><TD ALIGN="LEFT" COLSPAN="2">%s</TD></TR>`, dotLines(wrapLabel(heading, valueColumns), colour))
	for _, j := range tableRows(t, i, changing) {
		before, after := t.Steps[max(0, i-1)].Fields[j], t.Steps[i].Fields[j] // equal in the first state
		attributes := `ALIGN="LEFT" BALIGN="LEFT" VALIGN="TOP"`
		if before.Value != after.Value {
			attributes += ` BGCOLOR="#fff3c4"`
		}
		name := dotLines(plain.FirstLines(plain.Wrap(after.Name, nameColumns), maxNameLines), grey)
		m.printf(`<TR><TD %s>%s</TD><TD %s>%s</TD></TR>`, attributes, name, attributes, valueLines(before, after))
	}
	m.printf("</TABLE>")
	return dot.HTML(m.String())
}

// valueLines returns the value of a field as lines of an HTML label. What is new is bold, and what is
// removed is struck out. A collection of records gets a line for each one.
func valueLines(before, after result.Field) string {
	const unchanged, changed, struckOut = "%s", "<B>%s</B>", `<FONT COLOR="` + grey + `"><S>%s</S></FONT>`
	var m markup
	add := func(format, text string) {
		for _, line := range plain.FirstLines(plain.Wrap(text, valueColumns), maxValueLines) {
			m.printf(format+`<BR ALIGN="LEFT"/>`, escapeDot(plain.NonEmpty(line)))
		}
	}
	elements := diff.Align(before.Elements, after.Elements, after.Ordered)
	short := plain.Width(before.Value)+plain.Width(after.Value) < valueColumns/2
	hasRecords := len(elements) > 0 && diff.IsRecord(elements[0].Value)
	switch {
	case before.Value == after.Value && (!hasRecords || len(elements) > maxValueLines):
		add(unchanged, after.Value)
	case hasRecords || !short && elements != nil:
		for _, e := range elements {
			switch {
			case e.Removed:
				add(struckOut, "- "+e.Value)
			case e.Added:
				add(changed, "+ "+e.Value)
			case len(elements) <= maxValueLines:
				add(unchanged, "  "+e.Value)
			}
		}
		if len(elements) > maxValueLines {
			add(unchanged, "  and the unchanged elements")
		}
	case short:
		add(changed, plain.NonEmpty(before.Value)+" → "+plain.NonEmpty(after.Value))
	default:
		add(struckOut, before.Value)
		add(changed, after.Value)
	}
	return m.String()
}
