package traces

import (
	"fmt"
	"io"
	"strings"

	"mc/internal/describe/plain"
)

// Limits of an annotation in bytes.
const (
	maxGitHubMessage = 4096 // GitHub cuts longer ones
	maxGitHubTitle   = 200  // keeps it on one line
)

// WriteGitHub writes a workflow command for each unexpected result: a violation that is not excused, an error, and a
// verdict that is incomplete, vacuous or assumes a reduction. GitHub Actions shows the commands as annotations next to
// the lines of the spec. It ignores the options, and returns the error of w.
func WriteGitHub(w io.Writer, d *Document, _ Options) error {
	var b strings.Builder
	for _, s := range d.testSuites() {
		for _, t := range s.tests {
			doubtful := t.result != nil && (t.result.Vacuous || assumption(t.result) != "")
			if t.status == failed || t.status == errored || doubtful {
				b.WriteString(t.annotation(s.spec))
			}
		}
	}
	return write(w, b.String())
}

// annotation returns the workflow command "::severity properties::message" for the test.
func (t *testCase) annotation(spec string) string {
	severity := "warning"
	if t.status == failed || t.trace != nil { // a fault of the spec does not have the status failed, but has a trace
		severity = "error"
	}
	title := t.name
	if t.trace != nil && t.trace.Fault == "" && t.name == t.trace.Property {
		title = headline(t.trace)
	}
	properties := "title=" + githubPropertyEscapes.Replace(clip(plain.Escape(spec+": "+title), maxGitHubTitle))
	if at := t.location; at.File != "" {
		properties = fmt.Sprintf("file=%s,line=%d,%s", githubPropertyEscapes.Replace(at.File), at.Line, properties)
	}
	message := clip(strings.TrimSpace(plain.Escape(t.message)+"\n"+t.details()), maxGitHubMessage)
	return fmt.Sprintf("::%s %s::%s\n", severity, properties, githubMessageEscapes.Replace(message))
}

// clip shortens s to at most maxBytes, if possible at a line break, and marks that with an ellipsis.
func clip(s string, maxBytes int) string {
	const ellipsis = "…"
	if len(s) <= maxBytes {
		return s
	}
	s = strings.ToValidUTF8(s[:maxBytes-len(ellipsis)], "")
	if i := strings.LastIndexByte(s, '\n'); i > 0 {
		s = s[:i+1]
	}
	return s + ellipsis
}

// GitHub decodes these characters in the message and in the properties of a workflow command.
var (
	githubMessageEscapes  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	githubPropertyEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)
