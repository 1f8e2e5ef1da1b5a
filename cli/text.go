package cli

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"mc/internal/describe/plain"
)

// columns is the width of the output. It is fixed, so that the output is the same in every
// terminal.
const columns = 80

// textWriter prints escaped text, wrapped to the width of the output.
type textWriter struct{ w io.Writer }

func (t textWriter) blank() { fmt.Fprintln(t.w) }

// text prints paragraphs, which blank lines separate. An indented paragraph, which is a list or
// code, keeps its lines.
func (t textWriter) text(text string) {
	for i, paragraph := range strings.Split(strings.TrimSpace(text), "\n\n") {
		if i > 0 {
			t.blank()
		}
		lines := plain.Reflow(paragraph, columns)
		if code := strings.ReplaceAll(paragraph, "\t", "    "); strings.HasPrefix(code, " ") {
			lines = mapSlice(strings.Split(code, "\n"), plain.Escape)
		}
		for _, line := range lines {
			fmt.Fprintln(t.w, line)
		}
	}
}

// definition prints an indented term, and its description from the given column on. Each part of
// the description starts a new line. If the term reaches that column, the description begins below
// it.
func (t textWriter) definition(indent, column int, term string, parts ...string) {
	var lines []string
	for _, part := range parts {
		lines = append(lines, plain.Reflow(part, columns-column)...)
	}
	head := strings.Repeat(" ", indent) + plain.Escape(term)
	const minGap = 2 // spaces between the term and its description
	if len(lines) > 0 && plain.Width(head)+minGap <= column {
		head = plain.PadRight(head, column) + lines[0]
		lines = lines[1:]
	}
	fmt.Fprintln(t.w, head)
	for _, line := range lines {
		fmt.Fprintf(t.w, "%*s%s\n", column, "", line)
	}
}

// isTerminal reports whether f is a terminal that can move its cursor.
func isTerminal(f *os.File) bool {
	return term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb" && enableEscapes(f)
}
