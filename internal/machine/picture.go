package machine

import (
	"fmt"
	"slices"
	"strings"
)

// Row is a row of boxes in a picture of a state. In all states, the rows of the same part of the
// system have the same label.
type Row struct {
	Label string `json:"label"`
	Boxes []Box  `json:"boxes"`
	Phase bool   `json:"-"` // states that agree in these rows are in the same phase
}

// Box is a part of a Row.
type Box struct {
	Text string `json:"text"`
	// Column is the column of the box, so that those in different rows can be compared. If it is 0, the
	// box follows the columns.
	Column int  `json:"column,omitempty"`
	Look   Look `json:"look,omitempty"`
}

// Look is the meaning of a box.
type Look string

// The meanings of boxes.
const (
	Solid Look = ""     // it is there
	Open  Look = "open" // it is not there yet, or not in use
	Right Look = "good"
	Wrong Look = "bad"
)

// Picture returns the spec's picture of a state, or nil if it draws none. RowsOf then replaces it.
func (m *Machine) Picture(state []byte) []Row {
	rows, fault := m.picture(state)
	if fault != nil {
		return []Row{{Label: "picture", Boxes: []Box{{Text: fault.What, Look: Wrong}}}}
	}
	return rows
}

// PictureError returns an error if the spec's picture of a state panics or has two rows with the same
// label.
func (m *Machine) PictureError(state []byte) error {
	rows, fault := m.picture(state)
	if fault != nil {
		return fault
	}
	for i, r := range rows {
		if slices.ContainsFunc(rows[:i], func(o Row) bool { return o.Label == r.Label }) {
			return fmt.Errorf("Picture: two rows have the label %q", r.Label)
		}
	}
	return nil
}

func (m *Machine) picture(state []byte) (rows []Row, fault *Fault) {
	if m.spec.Picture == nil {
		return nil, nil
	}
	defer func() {
		if r := recover(); r != nil {
			rows, fault = nil, FaultOf(r, "Picture")
		}
	}()
	rows = m.spec.Picture(m.copyOf(state))
	for i := range rows {
		rows[i].Label = escaped(rows[i].Label)
		for j := range rows[i].Boxes {
			rows[i].Boxes[j].Text = escaped(rows[i].Boxes[j].Text)
		}
	}
	return rows, nil
}

// Pictures returns a picture of each state. If the spec draws none, they show the fields that change.
func (t *Trace) Pictures() (all [][]Row) {
	for _, s := range t.Steps {
		if s.Picture != nil {
			all = append(all, s.Picture)
		} else {
			all = append(all, RowsOf(s.Fields))
		}
	}
	if len(all) == 1 || t.Steps[0].Picture != nil {
		return all
	}
	changes := make([]bool, len(all[0]))
	for i := range changes {
		changes[i] = slices.ContainsFunc(all, func(rows []Row) bool { return !slices.Equal(rows[i].Boxes, all[0][i].Boxes) })
	}
	for i, rows := range all {
		all[i] = nil
		for j, r := range rows {
			if changes[j] {
				all[i] = append(all[i], r)
			}
		}
	}
	return all
}

// RowsOf returns fields as rows, as a picture for specs that draw none. The elements of an array
// share a row, and so do the fields of an inner struct that are not 0, false or empty. Values that
// print as a list become a box for each element.
func RowsOf(fields []Field) (rows []Row) {
	for _, f := range fields {
		label, part, inner := f.Name, "", false
		if i := strings.LastIndexAny(f.Name, ".["); i > 0 {
			label, part, inner = f.Name[:i], strings.TrimSuffix(f.Name[i+1:], "]"), f.Name[i] == '.'
		}
		if len(rows) == 0 || rows[len(rows)-1].Label != label {
			rows = append(rows, Row{Label: label})
		}
		row := &rows[len(rows)-1]
		if texts, ok := elements(f.Value); ok && part == "" {
			for _, text := range texts {
				row.Boxes = append(row.Boxes, Box{Text: text})
			}
			continue
		}
		if f.Zero && inner {
			continue
		}
		b := Box{Text: f.Value}
		switch {
		case part != "" && (f.Value == "true" || f.Value == "false"):
			b.Text = part
		case part != "":
			b.Text = part + ": " + f.Value
		}
		if f.Zero {
			b.Look = Open
		}
		row.Boxes = append(row.Boxes, b)
	}
	return rows
}

// elements splits text such as [a, b] or {a, b}.
func elements(text string) (all []string, ok bool) {
	if len(text) < 2 || !slices.Contains([]string{"[]", "{}"}, text[:1]+text[len(text)-1:]) {
		return nil, false
	}
	text = text[1 : len(text)-1]
	depth, from := 0, 0
	for i, c := range text {
		switch c {
		case '[', '{', '(':
			depth++
		case ']', '}', ')':
			depth--
		case ',':
			if depth == 0 {
				all, from = append(all, strings.TrimSpace(text[from:i])), i+1
			}
		}
	}
	if rest := strings.TrimSpace(text[from:]); rest != "" {
		all = append(all, rest)
	}
	return all, true
}
