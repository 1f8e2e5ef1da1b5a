package plain

import (
	"regexp"
	"strings"

	"github.com/rivo/uniseg"
)

// Wrap escapes s and breaks it into at least one line of at most width columns. See [Break].
func Wrap(s string, width int) []string {
	lines := Break(Escape(s), width, width)
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}
	return lines
}

// Reflow is like [Wrap], but first replaces each run of white space by one space. It returns nil if
// s has no words.
func Reflow(s string, width int) []string {
	words := strings.Fields(s)
	if len(words) == 0 {
		return nil
	}
	return Wrap(strings.Join(words, " "), width)
}

// Break splits s, which has no control characters, into lines: at spaces, or inside words that are
// longer than a line. The first line has at most firstWidth columns, and the others at most width.
// A line keeps the spaces at which it was broken, which do not count, so the concatenation of the
// lines is s.
//
// It prefers to break after the given separators; earlier separators in the list take precedence.
// Each must end with a space.
func Break(s string, firstWidth, width int, separators ...string) (lines []string) {
	for room := firstWidth; ; room = width {
		end := fittingBytes(s, room)
		if end < len(s) {
			end = breakPoint(s, end, append(separators, " "))
		}
		rest := strings.TrimLeft(s[end:], " ")
		lines = append(lines, s[:len(s)-len(rest)])
		s = rest
		if s == "" {
			return lines
		}
	}
}

// breakPoint returns where to end the first line of s, given how many bytes fit: after the first
// kind of separator that fits, or else inside a word, if possible after punctuation or before a
// capital in camelCase.
func breakPoint(s string, fitting int, separators []string) int {
	for _, separator := range separators {
		if i := strings.LastIndex(s[:fitting+1], separator); i > 0 { // its space need not fit
			return i + len(separator)
		}
	}
	if head := wordHead.FindStringIndex(s[:fitting+1]); head != nil && head[1] > fitting/2 {
		return head[1] - 1
	}
	return fitting
}

// wordHead matches a word up to the last place where it may be broken, and one more byte.
var wordHead = regexp.MustCompile(`^.*([a-z][A-Z]|[.,:;/)\]}]\w)`)

// fittingBytes returns the length in bytes of the longest prefix of s that has at most width
// columns. The prefix includes the first character even if that is too wide, so that wrapping makes
// progress.
func fittingBytes(s string, width int) int {
	end := 0
	for characters := uniseg.NewGraphemes(s); characters.Next(); {
		width -= characters.Width()
		if width < 0 && end > 0 {
			break
		}
		_, end = characters.Positions()
	}
	return end
}

// WrapCommand escapes a command line and breaks it before flags, so that its lines have at most
// width columns if possible. All but the last end with a backslash, so that they can be pasted into
// a shell.
func WrapCommand(command string, width int) []string {
	const continuation = ` \`
	parts := strings.Split(Escape(command), " --")
	line, flags := parts[0], parts[1:]
	var lines []string
	for _, flag := range flags {
		// After an odd number of quotes, the " --" is part of a quoted value, which must not be
		// broken.
		inQuotes := strings.Count(line, "'")%2 == 1
		if longer := line + " --" + flag; Width(longer+continuation) <= width || inQuotes {
			line = longer
		} else {
			lines = append(lines, line+continuation)
			line = "  --" + flag
		}
	}
	return append(lines, line)
}
