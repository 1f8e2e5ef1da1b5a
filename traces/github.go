package traces

import (
	"fmt"
	"io"
	"strings"

	"mc/internal/result"
)

// githubMessage is the maximum length of a message in bytes. GitHub cuts longer ones.
// githubTitle keeps titles on one line.
const githubMessage, githubTitle = 4096, 200

// GitHub writes an annotation for each problem as a workflow command. GitHub Actions
// shows it next to the line of the spec.
func GitHub(w io.Writer, d *Document, _ *Choice) error {
	var b strings.Builder
	for _, r := range d.Runs {
		for _, t := range testsOf(&r) {
			if t.status == failed || t.status == broken || t.vacuous() || t.assumesSymmetry() {
				b.WriteString(t.annotation(&r))
			}
		}
	}
	return write(w, b.String())
}

func (t *test) vacuous() bool { return t.shown.Result != nil && t.shown.Result.Vacuous }

func (t *test) assumesSymmetry() bool { return t.shown.Result != nil && t.shown.Result.AssumesSymmetry }

// annotation returns the workflow command for a test of a search.
func (t *test) annotation(r *result.Run) string {
	command, place, title := "error", "", t.name
	if trace := t.shown.Trace; trace == nil && t.status != failed { // no violation was found
		command = "warning"
	} else if trace != nil && trace.Fault == "" {
		title = headline(trace)
	}
	if t.at.File != "" {
		place = fmt.Sprintf("file=%s,line=%d,", githubValues.Replace(t.at.File), t.at.Line)
	}
	title = clip(Plain(r.Spec+": "+title), githubTitle)
	text := clip(strings.TrimSpace(Plain(t.message)+"\n"+t.details(r)), githubMessage)
	return fmt.Sprintf("::%s %stitle=%s::%s\n", command, place, githubValues.Replace(title), githubEscapes.Replace(text))
}

// clip shortens text to at most most bytes, if possible at a line break.
func clip(s string, most int) string {
	const dots = "…"
	if len(s) <= most {
		return s
	}
	s = strings.ToValidUTF8(s[:most-len(dots)], "")
	if i := strings.LastIndexByte(s, '\n'); i > 0 {
		s = s[:i+1]
	}
	return s + dots
}

// GitHub decodes these characters in messages and in properties.
var (
	githubEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	githubValues  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)
