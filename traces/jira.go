package traces

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"mc/internal/describe/picture"
	"mc/internal/describe/plain"
	"mc/model/result"
)

// jiraWriter collects text in the markup of Jira, which shows Markdown as plain text.
type jiraWriter struct{ markup }

// writeJira writes the selected traces as text for a bug report. For each it writes the steps with the code that they
// stand for, the last state, why the failure lasts, and the command that finds it. It ends each spec with what the fix
// changes, and the limits of the search.
func writeJira(w io.Writer, d *Document, o Options) error {
	var j jiraWriter
	for _, s := range d.specs() {
		chosen, _ := s.choose(o)
		for _, b := range chosen {
			j.trace(b.Trace)
		}
		if chosen == nil { // without a trace, print the configuration and its verdict
			mark, text, _ := overallVerdict(s.runs)
			j.heading(commonConfigText(s.runs))
			j.marked(mark, text)
		}
		for _, it := range s.conclusions() {
			j.marked(it.mark, it.text)
		}
		for _, line := range caveats(s.runs) {
			j.paragraph(line)
		}
		if bounds := Bounds(s.runs...); bounds != "" {
			j.paragraph(bounds)
		}
	}
	return write(w, j.String())
}

// trace writes a section about a trace: its steps, a picture of the last state, why that violates the property, and the
// command that shows the trace again. The heading is what the verdict means, or else the verdict itself.
func (j *jiraWriter) trace(t *result.Trace) {
	j.heading(cmp.Or(strings.TrimSpace(meaningText(t.Meaning, t.Expected)), headline(t)))
	j.paragraph(headline(t) + " in " + configText(t.Spec, t.Bug, t.Config) + "; " + lengthText(t))
	j.stepTable(t)
	if rows := lastStep(t).Picture; rows != nil {
		j.verbatim(picture.Lines(rows)...)
	}
	for _, line := range whyLines(t) {
		j.paragraph(line)
	}
	if t.Command != "" {
		j.verbatim("$ " + t.Command)
	}
}

// stepTable writes a table with a row for each step of a trace. Consecutive steps in which only time passes are folded
// into one row. Extra rows mark where the loop begins, and that the behaviour stops.
func (j *jiraWriter) stepTable(t *result.Trace) {
	c := newChart(t)
	j.row("||", "", "component", "step", "code")
	for i, step := range t.Steps {
		if i > 0 && !isFolded(t, i) { // Steps[0] is the initial state
			text, _ := c.describe(i)
			j.row("|", stepNumber(t, i), c.stepLane(i), text, step.Doc)
		}
		if i == t.Loop {
			j.row("|", "", "", "forever:", "")
		}
	}
	if endingOf(t) == stuttering {
		j.row("|", "", "", "no further steps", "")
	}
	j.linef("")
}

func (j *jiraWriter) heading(text string) { j.linef("h3. %s\n", escapeJira(text)) }

func (j *jiraWriter) paragraph(text string) { j.linef("%s\n", escapeJira(text)) }

// marked writes a paragraph that begins with the mark of a verdict.
func (j *jiraWriter) marked(mark, text string) { j.linef("%s %s\n", mark, escapeJira(text)) }

// row writes a row of a table. Heads are separated by ||, other cells by |.
func (j *jiraWriter) row(separator string, cells ...string) {
	for _, cell := range cells {
		j.printf("%s %s ", separator, escapeJira(cell))
	}
	j.linef("%s", separator)
}

// verbatim writes a block of lines without markup.
func (j *jiraWriter) verbatim(lines ...string) {
	j.linef("{noformat}")
	for _, line := range lines {
		// The space keeps a tag in the text from ending the block.
		j.linef("%s", strings.ReplaceAll(plain.Escape(line), "{noformat", "{ noformat"))
	}
	j.linef("{noformat}\n")
}

var (
	jiraEscapes = strings.NewReplacer(
		`\`, `\\`, "{", `\{`, "}", `\}`, "[", `\[`, "]", `\]`, "|", `\|`, "*", `\*`, "!", `\!`, "^", `\^`, "~", `\~`)
	// jiraOpening matches characters that are markup only before a word.
	jiraOpening = regexp.MustCompile(`(^|[^\pL\pN\\])([-+_?])`)
)

func escapeJira(s string) string {
	return jiraOpening.ReplaceAllString(jiraEscapes.Replace(plain.Escape(s)), `$1\$2`)
}
