package traces

import (
	"cmp"
	"fmt"
	"strings"

	"mc/internal/describe/diff"
	"mc/internal/describe/plain"
	"mc/model/result"
)

// Sizes of a Mermaid diagram, in characters and lines. Mermaid scales wide diagrams down until they are unreadable.
const (
	mermaidWidth        = 96  // of a note across all lanes
	mermaidLabelWidth   = 24  // of the label of an arrow; also the least width of a note
	mermaidLaneWidth    = 48  // of the name of a lane
	mermaidMaxText      = 300 // of any text that is not wrapped
	mermaidLinesPerNote = 12
	mermaidLinesOnArrow = 4
)

// mermaidWriter collects a sequence diagram in the Mermaid language. Lane i is the participant pi.
type mermaidWriter struct {
	markup
	*chart
}

// mermaid returns a trace as a sequence diagram. A message is drawn when it is received, or when it
// is sent if no step receives it.
func mermaid(t *result.Trace) string {
	t = withDerivedLanes(t)
	m := &mermaidWriter{chart: newChart(t)}
	m.linef("sequenceDiagram")
	m.linef("  title %s", escapeMermaid(headline(t)))
	for i, name := range m.lanes {
		m.linef("  participant p%d as %s", i, escapeMermaid(plain.Shorten(name, mermaidLaneWidth)))
	}
	if len(m.lanes) == 0 { // notes need a participant to stand on
		m.linef("  participant p0 as %s", escapeMermaid(t.Spec))
	}
	// The configuration is a note, because a long title would be cut off.
	const noBug = ""
	m.wideNote(configText(t.Spec, noBug, t.Config))
	for i := range t.Steps {
		if i > 0 { // Steps[0] is the initial state
			m.step(i)
		}
		if i == t.Loop {
			m.linef("  loop forever")
		}
	}
	if endingOf(t) == stuttering {
		m.wideNote("no further steps")
	}
	if endingOf(t) != finite { // close "loop forever"
		m.linef("  end")
	}
	if text := conclusion(t).text; text != "" {
		m.wideNote(text)
	}
	return m.String()
}

// step writes the messages that Steps[i] receives, a note with its sentence, and the messages that it
// sends. If it has no sentence, the note contains its action and the changed fields.
func (m *mermaidWriter) step(i int) {
	t, lane := m.trace, m.laneOf[i]
	step := &t.Steps[i]
	note := []string{fmt.Sprint(t.Skipped+i, " ", cmp.Or(step.Text, step.String()))}
	if step.Text == "" {
		note = append(note, diff.Texts(diff.Changed(t.Steps[i-1].Fields, step.Fields))...)
	}
	// An arrow is a message, and its sender is the index of the step that sends it.
	for j, a := range m.arrowOf[i] {
		if a.sender < 0 { // it was sent before the trace starts, so no lane can be its origin
			note = append(note, m.messageText(i, j))
		} else if a.sender < i { // in Mermaid, -) is the arrow of an asynchronous message
			m.linef("  p%d-)p%d: %s (sent in step %d)", m.laneOf[a.sender], lane, mermaidLabel(a.text), t.Skipped+a.sender)
		}
	}
	noteWidth := max(mermaidLabelWidth, mermaidWidth/len(m.lanes))
	m.linef("  Note over p%d: %s", lane, mermaidLines(note, mermaidLinesPerNote, noteWidth))
	for _, a := range m.arrowOf[i] {
		if a.sender == i {
			m.sent(lane, a)
		}
	}
}

// sent writes the arrow of a message that a lane sends, if it is a call or is never received. A call is followed by its
// reply. Any other message gets its arrow at the step that receives it.
func (m *mermaidWriter) sent(lane int, a *arrow) {
	switch {
	case a.call:
		m.linef("  p%d->>p%d: %s", lane, a.toLane, mermaidLabel(a.text))
		if a.reply != "" {
			m.linef("  p%d-->>p%d: %s", a.toLane, lane, mermaidLabel(a.reply))
		}
	case a.inFlight():
		m.linef("  p%d--)p%d: %s (%s)", lane, a.toLane, mermaidLabel(a.text), m.inFlightText(a))
	}
}

// wideNote writes a note across all lanes. In the diagram, the lanes are the participants p0, p1 and so on.
func (m *mermaidWriter) wideNote(text string) {
	over := "p0"
	if len(m.lanes) > 1 {
		over = fmt.Sprint("p0,p", len(m.lanes)-1)
	}
	m.linef("  Note over %s: %s", over, mermaidLines([]string{text}, mermaidLinesPerNote, mermaidWidth))
}

func mermaidLabel(text string) string {
	return mermaidLines([]string{text}, mermaidLinesOnArrow, mermaidLabelWidth)
}

// mermaidLines wraps and escapes paragraphs, and returns at most n lines of them.
func mermaidLines(paragraphs []string, n, width int) string {
	var lines []string
	for _, paragraph := range paragraphs {
		for _, line := range wrapLabel(paragraph, width) {
			lines = append(lines, escapeMermaid(line))
		}
	}
	return strings.Join(plain.FirstLines(lines, n), "<br/>")
}

// escapeMermaid escapes text for Mermaid. In Mermaid, # starts an entity or comment, ; ends
// a statement, %% starts a directive, and $$ a formula. Mermaid also interprets "wrap:"
// and "style". Other characters could start HTML or end the Markdown block.
func escapeMermaid(s string) string {
	s = strings.TrimSpace(plain.Shorten(plain.Escape(s), mermaidMaxText))
	return mermaidEscapes.Replace(plain.NonEmpty(s))
}

var mermaidEscapes = strings.NewReplacer("#", "#35;", ";", "#59;", "%", "#37;", "$", "#36;", "`", "#96;", "&", "#amp;",
	"<", "#lt;", ">", "#gt;", `"`, "#quot;", `\`, "#92;", "wrap:", "wrap#58;", "style", "styl#101;", "classDef", "classDe#102;")
