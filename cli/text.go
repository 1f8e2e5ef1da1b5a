package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	"golang.org/x/term"

	"mc/traces"
)

// page prints text wrapped to the width of a page.
type page struct{ w io.Writer }

// text prints paragraphs, separated by blank lines and indented.
func (p page) text(indent int, text string) {
	for i, para := range strings.Split(strings.TrimSpace(text), "\n\n") {
		if i > 0 {
			fmt.Fprintln(p.w)
		}
		for _, line := range traces.Wrap(para, columns-indent) {
			fmt.Fprintf(p.w, "%*s%s\n", indent, "", line)
		}
	}
}

// item prints a term and its description in column hang. Each part starts a new line.
func (p page) item(indent, hang int, term string, parts ...string) {
	var lines []string
	for _, part := range parts {
		lines = append(lines, traces.Wrap(part, columns-hang)...)
	}
	head := strings.Repeat(" ", indent) + traces.Plain(term)
	if len(lines) == 0 || utf8.RuneCountInString(head)+2 > hang {
		fmt.Fprintln(p.w, head)
	} else {
		fmt.Fprintf(p.w, "%-*s%s\n", hang, head, lines[0])
		lines = lines[1:]
	}
	for _, line := range lines {
		fmt.Fprintf(p.w, "%*s%s\n", hang, "", line)
	}
}

// heading prints the title of a section.
func (p page) heading(format string, args ...any) { fmt.Fprintf(p.w, "\n"+format+"\n", args...) }

func plural(n int, noun string) string { return traces.Plural(uint64(n), noun) }

// columns is the width of the output. It is fixed, so that the output is the same in
// every terminal.
const columns = 80

// plainTerminal reports whether f is a terminal that can move its cursor.
func plainTerminal(f *os.File) bool {
	return term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb"
}

// number formats n with thousands separators.
func number(n uint64) string { return humanize.Comma(int64(n)) }
