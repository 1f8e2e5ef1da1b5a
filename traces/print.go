package traces

import (
	"cmp"
	"fmt"
	"io"
	"strings"
)

// TextOptions control the text format.
type TextOptions struct {
	Full     bool // print what each step does in the code and in the state, and all properties
	Coverage bool // print statistics about actions, fields and levels
	Causes   bool // print which earlier steps each step depends on
	Color    bool // use escape sequences for colours
	Width    int  // in columns; 0 means 80
}

// style is the style of a span. It never carries information that is not in the text.
type style string

const (
	normal style = ""
	strong style = "1"
	faint  style = "2"
	where  style = "36"   // lanes, in cyan
	bad    style = "1;31" // in bold red
	good   style = "1;32" // in bold green
)

// span is text in one style. It may contain control characters.
type span struct {
	style style
	text  string
}

// printer formats paragraphs.
type printer struct {
	TextOptions
	buf    strings.Builder
	margin string // printed before every line
	title  string // printed already
}

// minWidth is the minimum width of a page. minText is the minimum width of an indented
// text.
const minWidth, minText = 30, 15

func newPrinter(o TextOptions) *printer {
	o.Width = max(cmp.Or(o.Width, 80), minWidth)
	return &printer{TextOptions: o}
}

// write writes a complete text. All formats build theirs first, so that only this call can fail.
func write(w io.Writer, text string) error {
	_, err := io.WriteString(w, text)
	return err
}

// markup builds the text of a format line by line.
type markup struct{ strings.Builder }

func (m *markup) line(format string, args ...any) { fmt.Fprintf(m, format+"\n", args...) }

func (p *printer) blank() {
	p.buf.WriteString(strings.TrimRight(p.margin, " ") + "\n")
}

// para prints a paragraph. The first line is indented by indent columns, the others by
// hang. Lines break at spaces, or inside words that are longer than a line.
func (p *printer) para(indent, hang int, spans ...span) {
	width := p.Width - columns(p.margin)
	most := max(0, width-minText)
	indent, hang = min(indent, most), min(hang, most)
	line := strings.Repeat(" ", indent)
	column := indent
	end := func() {
		p.buf.WriteString(strings.TrimRight(p.margin+line, " ") + "\n")
		line, column = strings.Repeat(" ", hang), hang
	}
	for i, word := range words(spans) {
		needed := 1
		for _, s := range word {
			needed += columns(s.text)
		}
		if i > 0 && column+needed > width {
			end()
		} else if i > 0 {
			line, column = line+" ", column+1
		}
		for _, s := range word {
			for text := s.text; text != ""; {
				head, tail := cut(text, width-column)
				if column+columns(head) > width && column > hang {
					end()
					continue
				}
				line += p.paint(span{s.style, head})
				column += columns(head)
				if text = tail; tail != "" {
					end()
				}
			}
		}
	}
	end()
}

// command prints a command line. It breaks it before flags, with backslashes, so that it can be pasted.
func (p *printer) command(indent int, command string) {
	for _, line := range CommandLines(command, p.Width-indent) {
		p.buf.WriteString(strings.Repeat(" ", indent) + p.paint(span{faint, line}) + "\n")
	}
}

// CommandLines breaks a command line before flags, so that its lines have at most width columns if
// possible. All but the last end with a backslash.
func CommandLines(command string, width int) []string {
	parts := strings.Split(Plain(command), " --")
	lines := parts[:1:1]
	for i, part := range parts[1:] {
		last, room := &lines[len(lines)-1], width
		if i+2 < len(parts) {
			room -= len(` \`)
		}
		if columns(*last+" --"+part) <= room || strings.Count(*last, "'")%2 == 1 {
			*last += " --" + part
		} else {
			*last += ` \`
			lines = append(lines, "  --"+part)
		}
	}
	return lines
}

func (p *printer) paint(s span) string {
	if !p.Color || s.style == normal || s.text == "" {
		return s.text
	}
	return "\x1b[" + string(s.style) + "m" + s.text + "\x1b[0m"
}

// words splits spans at spaces and escapes control characters. A word may have several styles.
func words(spans []span) [][]span {
	all := [][]span{nil}
	for _, s := range spans {
		for i, text := range strings.Split(Plain(s.text), " ") {
			if i > 0 {
				all = append(all, nil)
			}
			all[len(all)-1] = append(all[len(all)-1], span{s.style, text})
		}
	}
	return all
}

// padRight adds spaces to text up to a width. Para keeps these, except at the end of a
// line.
func padRight(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-columns(Plain(text))))
}
