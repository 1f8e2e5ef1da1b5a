package traces

import (
	"regexp"
	"strings"
	"testing"

	"mc/internal/describe/page"
	"mc/internal/describe/plain"
	"mc/internal/test/tracetest"
	"mc/model/result"
)

func textOf(tr *result.Trace, o TextOptions) string {
	return Text(&result.Result{Trace: tr}, o)
}

func TestTextGolden(t *testing.T) {
	for name, tr := range tracetest.Samples(t) {
		t.Run(name, func(t *testing.T) {
			tracetest.Golden(t, name+".txt", []byte(textOf(tr, TextOptions{})))
			tracetest.Golden(t, name+".full.txt", []byte(textOf(tr, TextOptions{Full: true})))
		})
	}
}

// TestTextWidth checks that no line is too wide or ends in a space, and that all
// characters are printable.
func TestTextWidth(t *testing.T) {
	for name, tr := range tracetest.Samples(t) {
		const width = page.Width
		for _, full := range []bool{false, true} {
			for i, line := range strings.Split(textOf(tr, TextOptions{Full: full}), "\n") {
				if plain.Width(line) > width {
					t.Errorf("%s at width %d: line %d has %d columns: %s", name, width, i+1, plain.Width(line), line)
				}
				if strings.TrimRight(line, " ") != line || plain.Escape(line) != line {
					t.Errorf("%s at width %d: line %d ends in a space or is not plain: %q", name, width, i+1, line)
				}
			}
		}
	}
}

var colours = regexp.MustCompile("\x1b\\[[0-9;]+m")

func TestColorAddsNothing(t *testing.T) {
	for name, tr := range tracetest.Samples(t) {
		plainText, coloured := textOf(tr, TextOptions{}), textOf(tr, TextOptions{Color: true})
		if got := colours.ReplaceAllString(coloured, ""); got != plainText {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, plainText)
		}
		if coloured == plainText {
			t.Errorf("%s: no colour", name)
		}
	}
}
