package traces

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"mc/model/machine"
)

// markdown writes GitHub Flavored Markdown for pull requests and issues.
type markdown struct{ strings.Builder }

// diagramBytes is the size up to which GitHub draws a diagram.
const diagramBytes = 50_000

// Markdown writes the selected behaviours of each spec as lists of steps with sequence diagrams,
// followed by a table of all verdicts.
func Markdown(w io.Writer, d *Document, c *Choice) error {
	var m markdown
	for _, runs := range BySpec(d.Runs) {
		m.line("## %s\n", prose(selection(runs[0].Spec, runs[0].Bug, inCommon(runs))))
		shown, others := c.Of(runs)
		for i := range shown {
			m.behaviour(&shown[i], c.Text)
		}
		if others > 0 {
			m.line("%s not shown.\n", Plural(uint64(others), "other behaviour"))
		}
		m.verdicts(runs)
	}
	_, err := io.WriteString(w, strings.TrimRight(m.String(), "\n")+"\n")
	return err
}

func (m *markdown) line(format string, args ...any) { fmt.Fprintf(m, format+"\n", args...) }

// verdicts writes a table with a column for each run, and the statistics.
func (m *markdown) verdicts(runs []machine.Run) {
	t := tableOf(runs)
	m.line("### Verdicts\n")
	if len(t.Rows) > 0 {
		head := "| property |"
		for _, h := range t.Heads {
			head += " " + prose(h) + " |"
		}
		m.line("%s meaning |\n|%s", head, strings.Repeat(" --- |", len(t.Heads)+2))
		for _, row := range t.Rows {
			line := "| " + tableCode(row.Name) + " |"
			for _, c := range row.Cells {
				line += " " + prose(c) + " |"
			}
			m.line("%s %s |", line, prose(row.Note))
		}
		m.line("")
	}
	for _, note := range t.Notes {
		m.line("- %s", prose(note))
	}
	for i := range runs {
		m.line("- %s: %s", prose(runName(&runs[i])), prose(statistics(&runs[i])))
		for _, s := range warnings(&runs[i]) {
			m.line("- %s", prose(s.text))
		}
	}
	m.line("")
}

// glossary explains the fields that change.
func (m *markdown) glossary(t *machine.Trace) {
	if len(t.Docs) == 0 {
		return
	}
	m.line("\n<details><summary>Fields</summary>\n")
	for _, f := range t.Steps[0].Fields {
		if doc := t.Docs[f.Name]; doc != "" {
			m.line("- %s: %s", code(f.Name), prose(doc))
		}
	}
	m.line("\n</details>")
}

func (m *markdown) behaviour(b *Behaviour, o TextOptions) {
	t := b.Trace
	m.line("### %s\n", prose(headline(t)))
	if strings.TrimSpace(t.Meaning) != "" {
		m.line("%s\n", prose(t.Meaning))
	}
	m.line("%s\n", prose(selection(t.Spec, "", t.Config)+"; "+extent(t)))
	m.steps(t, o)
	text, _ := verdictMark(t)
	lines := []string{text}
	if o.Causes {
		lines = append(lines, causesText(t.Because))
	}
	lines = append(lines, lastsLines(t)...)
	lines = append(lines, b.otherResults()...)
	if b.Result != nil {
		lines = append(lines, explanationLines(b.Result)...)
	}
	for i, line := range lines {
		switch {
		case line == "":
		case i == 0:
			m.line("%s\n", bold(line))
			m.picture(t.Steps[len(t.Steps)-1].Picture)
		default:
			m.line("- %s", prose(line))
		}
	}
	m.glossary(t)
	var diagram strings.Builder
	_ = writeMermaid(&diagram, t) // a strings.Builder returns no errors
	if diagram.Len() > diagramBytes {
		m.line("\nThe sequence diagram is too large for GitHub.\n")
		return
	}
	m.line("\n<details><summary>Sequence diagram</summary>\n\n```mermaid\n%s```\n\n</details>\n", diagram.String())
}

// picture writes the picture of a state as preformatted text.
func (m *markdown) picture(rows []machine.Row) {
	if rows != nil {
		text := strings.Join(pictureLines(rows), "\n")
		fence := longer("``", text)
		m.line("%s\n%s\n%[1]s\n", fence, text)
	}
}

func (m *markdown) steps(t *machine.Trace, o TextOptions) {
	c := chartOf(t)
	end := endingOf(t)
	if o.Full {
		m.line("0. initial state")
		m.fields(indentOf(0), joinElements(compare(nil, t.Steps[0].Fields)))
	} else {
		m.line("0. initial state<br><sub>%s</sub>", prose(initialText(t)))
	}
	seen := map[string]bool{}
	for i := range t.Steps {
		if i > 0 {
			m.step(t, c, i, o, seen)
		}
		if end != finite && i == t.Loop {
			m.line("\n**Forever:**\n")
		}
	}
	switch end {
	case stuttering:
		m.line("no further steps\n")
	case looping:
		m.line("\nBack to the state after step %d.\n", t.Loop)
	default:
		m.line("")
	}
}

// step writes what a step does, and its changes in small print. With o.Full, it writes a list of all
// fields and messages instead.
func (m *markdown) step(t *machine.Trace, c *chart, i int, o TextOptions, seen map[string]bool) {
	s := &t.Steps[i]
	text, more := c.tell(t, i)
	if s.Text == "" {
		text = code(text)
	} else {
		text = prose(text)
	}
	if len(c.lanes) > 1 {
		text = bold(c.lanes[c.at[i]]) + " " + text
	}
	if !o.Full && more != "" {
		text += "<br><sub>" + prose(more) + "</sub>"
	}
	m.line("%d. %s", i, text)
	in := indentOf(i)
	if o.Full {
		if s.Text != "" {
			m.line(in+"- %s", code(s.String()))
		}
		if strings.TrimSpace(s.Doc) != "" && !seen[s.Action] { // an empty item would turn the line above into a heading
			m.line(in+"- %s", prose(s.Doc))
		}
		seen[s.Action] = true
		for j := range s.Messages {
			m.line(in+"- %s", prose(c.message(i, j)))
		}
		m.fields(in, joinElements(compare(t.Steps[i-1].Fields, s.Fields)))
	}
	if text := causesText(s.Because); o.Causes && text != "" {
		m.line(in+"- %s", prose(text))
	}
}

// indentOf returns the indentation of text that belongs to a numbered item.
func indentOf(i int) string { return strings.Repeat(" ", len(strconv.Itoa(i))+len(". ")) }

func (m *markdown) fields(in string, cs []change) {
	for _, c := range cs {
		if c.changed {
			m.line(in+"- %s: %s → %s", code(c.name), code(value(c.from)), code(value(c.to)))
		} else {
			m.line(in+"- %s: %s", code(c.name), code(value(c.to)))
		}
	}
}

var backticks = regexp.MustCompile("`+")

// longer returns more backticks than ticks and any run of them in s.
func longer(ticks, s string) string {
	longest := len(ticks)
	for _, run := range backticks.FindAllString(s, -1) {
		longest = max(longest, len(run))
	}
	return strings.Repeat("`", longest+1)
}

// code returns s as inline code.
func code(s string) string {
	s = Plain(s)
	fence := longer("", s)
	// Markdown removes one space on both sides, unless there are only spaces.
	if strings.Trim(s, " ") == "" {
		return fence + strconv.Quote(s) + fence
	}
	if strings.HasPrefix(s, "`") || strings.HasSuffix(s, "`") || strings.HasPrefix(s, " ") && strings.HasSuffix(s, " ") {
		s = " " + s + " "
	}
	return fence + s + fence
}

var markdownEscapes = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", `\<`, ">", `\>`,
	"&", `\&`, "~", `\~`, "|", `\|`, "#", `\#`, "!", `\!`, "$", `\$`)

// prose escapes text for Markdown. It formats words with an @ as code, because GitHub
// would notify these users.
func prose(s string) string {
	words := strings.Split(Plain(s), " ")
	for i, w := range words {
		if strings.Contains(w, "@") {
			words[i] = tableCode(w)
		} else {
			words[i] = markdownEscapes.Replace(w)
		}
	}
	text := strings.TrimLeft(strings.Join(words, " "), " ")
	if m := blockStart.FindString(text); m != "" {
		digits := strings.IndexAny(m, ".)-+=:")
		text = m[:digits] + `\` + text[digits:]
	}
	return text
}

// bold returns escaped text in bold.
func bold(s string) string { return "**" + prose(value(strings.TrimSpace(s))) + "**" }

// blockStart matches text that would start a list or heading.
var blockStart = regexp.MustCompile(`^(?:\d+[.)](?: |$)|[-+=:])`)

// tableCode returns inline code for a table cell, where | must be escaped.
func tableCode(s string) string { return strings.ReplaceAll(code(s), "|", `\|`) }
