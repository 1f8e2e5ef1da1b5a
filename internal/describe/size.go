package describe

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"mc/internal/describe/page"
	"mc/internal/describe/plain"
	"mc/model/result"
)

// PrintSize prints which fields make a search large. The fields that still grow come first and count
// as one, since a counter and its copies hide each other.
func PrintSize(p *page.Printer, size *result.Size) {
	const maxLines, minFactor, maxNameWidth = 4, 1.1, 26
	var rows [][2]string // in two columns; a row without a second column may use the whole line
	isSteady := func(f result.FieldSize) bool { return f.Growth == nil }
	growing := slices.DeleteFunc(slices.Clone(size.Fields), isSteady)
	if len(growing) > 0 {
		names := growingNames(growing)
		text := factorText(size.GrowingFactor, len(growing)) + "; still growing"
		if len(growing) > 1 || plain.Width(names) > maxNameWidth {
			rows = [][2]string{{names}, {"  " + text}, {"  (" + growthText(growing) + ")"}}
		} else {
			rows = [][2]string{{names, text}, {"", "  (" + growthText(growing) + ")"}}
		}
	}
	for _, f := range size.Fields {
		if f.Growth == nil && f.Factor >= minFactor && len(rows) < maxLines {
			rows = append(rows, [2]string{f.Name, factorText(f.Factor, 1)})
		}
	}
	p.Blank()
	if states := plain.Count(size.States, "state"); rows == nil {
		p.Note(page.Strong, "Of the first "+states+", no single field causes many.")
	} else {
		p.Note(page.Strong, "Of the first "+states+", these fields cause the most:")
	}
	width := 0
	for _, row := range rows {
		if row[1] != "" {
			width = max(width, plain.Width(row[0]))
		}
	}
	for _, row := range rows {
		p.Line(4, plain.Escape(plain.PadRight(row[0], width)+"  "+row[1]))
	}
}

// growingNames returns as many names as fit a line.
func growingNames(growing []result.FieldSize) string {
	var names []string
	for _, f := range growing {
		names = append(names, f.Name)
	}
	text := strings.Join(names, ", ")
	for n := len(names) - 1; n > 0 && plain.Width(text) > page.Width-4; n-- {
		text = strings.Join(names[:n], ", ") + " and " + plain.Count(len(names)-n, "other")
	}
	return text
}

// growthText returns two measurements of the first of the growing fields.
func growthText(growing []result.FieldSize) string {
	f := growing[0]
	early, late := f.Growth[1], f.Growth[len(f.Growth)-1]
	text := "up to " + plain.Number(early.Value)
	if f.Collection {
		text = plain.Count(early.Value, "element")
	}
	if len(growing) > 1 {
		text = f.Name + ": " + text
	}
	return fmt.Sprintf("%s at depth %s, %s at depth %s",
		text, plain.Number(early.Depth), plain.Number(late.Value), plain.Number(late.Depth))
}

// factorText describes the effect of ignoring the given number of fields. Only a small factor has a
// decimal place.
func factorText(factor float64, fields int) string {
	number := fmt.Sprintf("%.1f", factor)
	if factor >= 10 {
		number = plain.Number(int(factor + 0.5))
	}
	return number + " times fewer states without " + english.PluralWord(fields, "it", "them")
}
