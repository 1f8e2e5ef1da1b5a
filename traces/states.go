package traces

import (
	"fmt"
	"slices"
	"strings"

	"github.com/emicklei/dot"

	"mc/internal/result"
)

// This file shows the states of specs that draw no pictures: as tables of their fields.

// Sizes in characters. They keep a graph below 1,000 points.
const (
	nameColumns  = 36
	valueColumns = 72
	edgeColumns  = 48
	mostRows     = 16 // of a table in the middle of a trace; larger ones show only what has changed
	mostLines    = 24 // of one value, or of the fields that a property does not read
)

// drawStates adds the states of a trace from top to bottom, with the steps on the edges. It returns the node of
// each state. The first table has all fields, and the others those that change or that the property reads.
func drawStates(g *dot.Graph, t *result.Trace, id string) []dot.Node {
	c, nodes, last := chartOf(t), make([]dot.Node, len(t.Steps)), len(t.Steps)-1
	relevant := map[string]bool{}
	for i := range t.Steps {
		for _, f := range FieldsAfter(t, i) {
			relevant[f.Name] = relevant[f.Name] || f.Change != "" || slices.Contains(t.Reads, f.Name)
		}
	}
	for i, s := range t.Steps {
		var rows []int // indices of fields
		fields := FieldsAfter(t, i)
		for j, f := range fields {
			if relevant[f.Name] || i == 0 && (!s.Fields[j].Zero || last == 0) {
				rows = append(rows, j)
			}
		}
		if len(rows) > mostRows && 0 < i && i < last {
			rows = slices.DeleteFunc(rows, func(j int) bool { return fields[j].Change == "" })
		}
		nodes[i] = g.Node(fmt.Sprintf("%ss%06d", id, i))
		nodes[i].Attrs("shape", "box", "fontname", font, "fontsize", fontSize, "color", grey, "margin", "0.04", "group", id+"states")
		nodes[i].Attrs("label", stateTable(t, i, fields, rows))
		if i > 0 {
			label := fmt.Sprint(t.Skipped+i, " ", s.Instance)
			if s.Text != "" {
				label = fmt.Sprint(t.Skipped+i, " ", c.lead(t, i), s.Text)
			}
			lines := truncate(wrap(Plain(label), edgeColumns), maxLines)
			for n := range lines {
				lines[n] = "  " + lines[n] // a distance from the arrow
			}
			g.Edge(nodes[i-1], nodes[i]).Attrs("color", grey, "fontname", font, "fontsize", fontSize, "label", dot.HTML(leftLines(lines, blue)))
		}
	}
	return nodes
}

// stateTable returns the label of the state after Steps[i], with the given rows of its fields.
func stateTable(t *result.Trace, i int, fields []FieldChange, rows []int) dot.HTML {
	var b strings.Builder
	heading, colour := fmt.Sprint("state ", t.Skipped+i), grey
	if mark, s := verdictMark(t); i == len(t.Steps)-1 && mark != "" {
		heading, colour = heading+": "+mark, map[style]string{bad: red, good: blue}[s]
	}
	b.WriteString(`<TABLE BORDER="0" CELLSPACING="0" CELLPADDING="2">`)
	fmt.Fprintf(&b, `<TR><TD ALIGN="LEFT" COLSPAN="2">%s</TD></TR>`, leftLines(truncate(wrap(Plain(heading), valueColumns), maxLines), colour))
	for _, j := range rows {
		cell := `<TD ALIGN="LEFT" BALIGN="LEFT" VALIGN="TOP"`
		if fields[j].Change != "" {
			cell += ` BGCOLOR="#fff3c4"`
		}
		name := leftLines(truncate(wrap(Plain(fields[j].Name), nameColumns), 2), grey)
		fmt.Fprintf(&b, `<TR>%s>%s</TD>%[1]s>%[3]s</TD></TR>`, cell, name, valueLines(t.Steps[max(0, i-1)].Fields[j], t.Steps[i].Fields[j]))
	}
	b.WriteString("</TABLE>")
	return dot.HTML(b.String())
}

// valueLines returns the value of a field as lines of an HTML label. What has changed is bold. A collection that
// does not fit on a line gets one for each element.
func valueLines(before, after result.Field) string {
	var b strings.Builder
	write := func(format, s string) {
		for _, line := range truncate(wrap(Plain(s), valueColumns), mostLines) {
			fmt.Fprintf(&b, format+`<BR ALIGN="LEFT"/>`, text(value(line)))
		}
	}
	const usual, changed, gone = "%s", "<B>%s</B>", `<FONT COLOR="` + grey + `"><S>%s</S></FONT>`
	removed, added := before.Compare(after)
	records := slices.ContainsFunc(slices.Concat(removed, after.Elements), func(e string) bool { return strings.HasPrefix(e, "{") })
	switch {
	case records && len(after.Elements) <= mostLines:
		for _, e := range removed {
			write(gone, "- "+e)
		}
		for _, e := range after.Elements {
			if i := slices.Index(added, e); i >= 0 {
				added = slices.Delete(added, i, i+1)
				write(changed, "+ "+e)
			} else {
				write(usual, "  "+e)
			}
		}
	case before.Value == after.Value:
		write(usual, after.Value)
	case columns(before.Value)+columns(after.Value) < valueColumns/2:
		write(changed, value(before.Value)+" → "+value(after.Value))
	default:
		write(changed, after.Value)
	}
	return b.String()
}

// readFields returns the fields of the last state that the property of a trace reads.
func readFields(t *result.Trace) []change {
	all := compare(nil, t.Steps[len(t.Steps)-1].Fields)
	return joinElements(slices.DeleteFunc(all, func(c change) bool { return !slices.Contains(t.Reads, c.name) }))
}

// lastState prints the state in which a trace ends, first the fields that its property reads.
func (x *textTrace) lastState() {
	t := x.trace
	last := len(t.Steps) - 1
	read := readFields(t)
	others := joinElements(slices.DeleteFunc(compare(nil, t.Steps[last].Fields), func(c change) bool { return slices.Contains(t.Reads, c.name) }))
	omitted := 0
	if !x.Full && len(others) > mostLines {
		others, omitted = others[:mostLines], len(others)-mostLines
	}
	x.blank()
	title := fmt.Sprint("State after step ", t.Length())
	if read != nil {
		title += "; " + t.Property + " reads the fields with *"
	}
	x.para(2, 4, span{strong, title + ":"})
	names := 0
	for _, c := range slices.Concat(read, others) {
		names = max(names, min(columns(Plain(c.name)), widestName))
	}
	for i, c := range slices.Concat(read, others) {
		mark := "  "
		if i < len(read) {
			mark = "* "
		}
		x.fieldLines(mark+padRight(c.name, names)+"  ", 4+2+names+2, value(c.to))
	}
	if omitted > 0 {
		x.para(6, 6, span{faint, Plural(uint64(omitted), "other field") + " with --full"})
	}
}

// fieldLines prints a field after its lead. A collection of records that does not fit gets a line for each one.
func (x *textTrace) fieldLines(lead string, hang int, value string) {
	parts := recordsOf(value)
	switch {
	case hang+columns(value) <= x.Width || len(parts) == 1:
		x.para(4, hang+2, span{normal, lead + value})
	default:
		x.para(4, hang+2, span{normal, lead})
		for _, part := range parts {
			x.para(8, 10, span{normal, part})
		}
	}
}

// recordsOf splits the text of a collection after each of its records.
func recordsOf(value string) []string { return strings.SplitAfter(value, "}, ") }
