package traces

import (
	"cmp"
	"fmt"
	"strings"

	"mc/internal/result"
)

// mermaidSource returns a trace as a sequence diagram in the Mermaid language. Messages are
// drawn when they are received, or when they are sent if nobody receives them.
func mermaidSource(t *result.Trace) string {
	t = withLanes(t)
	m := &mermaid{trace: t, chart: chartOf(t)}
	m.line("sequenceDiagram")
	m.line("  title %s", mermaidText(headline(t)))
	for i, name := range m.chart.lanes {
		m.line("  participant p%d as %s", i, mermaidText(shorten(name, 48)))
	}
	if len(m.chart.lanes) == 0 {
		m.line("  participant p0 as %s", mermaidText(t.Spec))
	}
	m.steps()
	return m.String()
}

type mermaid struct {
	markup
	trace *result.Trace
	chart *chart
}

func (m *mermaid) steps() {
	t := m.trace
	m.note(m.everywhere(), []string{selection(t.Spec, "", t.Config)}) // a long title would be cut off
	end := endingOf(t)
	for i := range t.Steps {
		if i > 0 {
			m.step(i)
		}
		if end != finite && i == t.Loop {
			m.line("  loop forever")
		}
	}
	if end == stuttering {
		m.note(m.everywhere(), []string{"no further steps"})
	}
	if end != finite {
		m.line("  end")
	}
	if text, _ := verdictMark(t); text != "" {
		m.note(m.everywhere(), []string{text})
	}
}

// everywhere returns the position of a note across all lanes.
func (m *mermaid) everywhere() string {
	if n := len(m.chart.lanes); n > 1 {
		return fmt.Sprintf("p0,p%d", n-1)
	}
	return "p0"
}

// step writes the messages that Steps[i] receives, a note with its sentence, and its calls and
// undelivered messages. If it has no sentence, the note contains its action and the changed fields.
func (m *mermaid) step(i int) {
	s, at := &m.trace.Steps[i], m.chart.at[i]
	lines := []string{fmt.Sprintf("%d %s", m.trace.Skipped+i, cmp.Or(s.Text, s.String()))}
	if s.Text == "" {
		lines = append(lines, assigned(changes(m.trace.Steps[i-1].Fields, s.Fields))...)
	}
	var after []string
	for j, msg := range s.Messages {
		a := &m.chart.arrows[m.chart.messages[i][j]]
		text := mermaidLines([]string{a.text}, 4, 24)
		switch {
		case a.call:
			after = append(after, fmt.Sprintf("  p%d->>p%d: %s", at, a.to, text))
			if a.reply != "" {
				after = append(after, fmt.Sprintf("  p%d-->>p%d: %s", a.to, at, mermaidLines([]string{a.reply}, 4, 24)))
			}
		case sends(msg) && a.inFlight():
			after = append(after, fmt.Sprintf("  p%d--)p%d: %s (%s)", at, a.to, text, a.later()))
		case !sends(msg) && a.from < 0:
			lines = append(lines, m.chart.message(i, j))
		case !sends(msg):
			m.line("  p%d-)p%d: %s (sent in step %d)", m.chart.at[a.from], at, text, a.from)
		}
	}
	m.note(fmt.Sprintf("p%d", at), lines)
	for _, line := range after {
		m.line("%s", line)
	}
}

// note writes lines in a box.
func (m *mermaid) note(over string, lines []string) {
	wide := max(24, 96/max(1, len(m.chart.lanes)))
	if strings.Contains(over, ",") {
		wide = 96
	}
	m.line("  Note over %s: %s", over, mermaidLines(lines, 12, wide))
}

// mermaidLines wraps and escapes text. Mermaid scales wide diagrams down until they are unreadable.
func mermaidLines(lines []string, most, width int) string {
	var texts []string
	for _, line := range lines {
		for _, part := range truncate(wrap(Plain(line), width), maxLines) {
			texts = append(texts, mermaidText(part))
		}
	}
	return strings.Join(truncate(texts, most), "<br/>")
}

// mermaidText escapes text for Mermaid. In Mermaid, # starts an entity or comment, ; ends
// a statement, %% starts a directive, and $$ a formula. Mermaid also interprets "wrap:"
// and "style". Other characters could start HTML or end the Markdown block.
func mermaidText(s string) string {
	return mermaidEscapes.Replace(value(strings.TrimSpace(shorten(Plain(s), 300))))
}

var mermaidEscapes = strings.NewReplacer("#", "#35;", ";", "#59;", "%", "#37;", "$", "#36;", "`", "#96;", "&", "#amp;",
	"<", "#lt;", ">", "#gt;", `"`, "#quot;", `\`, "#92;", "wrap:", "wrap#58;", "style", "styl#101;", "classDef", "classDe#102;")
