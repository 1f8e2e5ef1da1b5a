package traces

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"mc/internal/result"
)

// jira writes the markup of Jira, which shows Markdown as plain text.
type jira struct{ markup }

// writeJira writes the selected behaviours as text for a bug report: the steps with the code that
// each of them stands for, the last state, why nothing ends it, what the fix changes, and the command
// that finds it.
func writeJira(w io.Writer, d *Document, c *Choice) error {
	var j jira
	for _, runs := range bySpec(d.Runs) {
		a := d.Assessment(runs[0].Spec)
		shown, _ := c.Of(runs, a)
		for i := range shown {
			j.behaviour(shown[i].Trace)
			if command := shown[i].Command; command != "" {
				j.block("$ " + command)
			}
		}
		if shown == nil {
			mark, text, _ := overall(runs)
			j.line("h3. %s\n\n%s %s\n", jiraText(titleOf(runs)), mark, jiraText(text))
		}
		for _, x := range fixItems(runs, a) {
			j.line("%s %s\n", x.mark, jiraText(x.text))
		}
		for _, line := range append(caveats(runs), boundsOf(runs)) {
			if line != "" {
				j.line("%s\n", jiraText(line))
			}
		}
	}
	return write(w, j.String())
}

// row writes a row of a table. Heads are separated by ||, other cells by |.
func (j *jira) row(separator string, cells ...string) {
	for _, c := range cells {
		j.WriteString(separator + " " + jiraText(c) + " ")
	}
	j.line(separator)
}

// block writes lines without markup.
func (j *jira) block(lines ...string) {
	j.line("{noformat}")
	for _, l := range lines {
		j.line("%s", strings.ReplaceAll(Plain(l), "{noformat", "{ noformat"))
	}
	j.line("{noformat}\n")
}

func (j *jira) behaviour(t *result.Trace) {
	c := chartOf(t)
	end := endingOf(t)
	j.line("h3. %s\n", jiraText(cmp.Or(strings.TrimSpace(meaningText(t.Meaning, t.Expected)), headline(t))))
	j.line("%s in %s; %s\n", jiraText(headline(t)), jiraText(selection(t.Spec, t.Bug, t.Config)), jiraText(extent(t)))
	j.row("||", "", "component", "step", "code")
	for i := range t.Steps {
		if i > 0 && !folded(t, i) {
			text, _ := c.tell(t, i)
			j.row("|", stepNumber(t, i), c.lanes[c.at[i]], text, t.Steps[i].Doc)
		}
		if end != finite && i == t.Loop {
			j.row("|", "", "", "forever:", "")
		}
	}
	if end == stuttering {
		j.row("|", "", "", "no further steps", "")
	}
	j.line("")
	if rows := t.Steps[len(t.Steps)-1].Picture; rows != nil {
		j.block(pictureLines(rows)...)
	}
	for _, l := range lastsLines(t) {
		j.line("%s\n", jiraText(l))
	}
}

var (
	jiraEscapes = strings.NewReplacer(`\`, `\\`, "{", `\{`, "}", `\}`, "[", `\[`, "]", `\]`, "|", `\|`, "*", `\*`, "!", `\!`, "^", `\^`, "~", `\~`)
	// jiraOpening matches characters that are markup only before a word.
	jiraOpening = regexp.MustCompile(`(^|[^\pL\pN\\])([-+_?])`)
)

func jiraText(s string) string {
	return jiraOpening.ReplaceAllString(jiraEscapes.Replace(Plain(s)), `$1\$2`)
}
