package plain

import (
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

// Break splits s, which has no control characters, into lines: at spaces, or inside words that are longer than a line.
// The first line has at most firstWidth columns, and the others at most width. A line keeps the space at which it was
// broken, which does not count, so the concatenation of the lines is s.
func Break(s string, firstWidth, width int) []string {
	var lines []string
	start, end := 0, 0 // s[start:end] is the current line
	room := firstWidth
	newLine := func() {
		lines = append(lines, s[start:end])
		start, room = end, width
	}
	for i, word := range strings.Split(s, " ") {
		if i > 0 { // the space before the word
			end++
			room--
			if uniseg.StringWidth(word) > room {
				newLine()
			}
		}
		for word != "" {
			head, tail := cutWord(word, room)
			end += len(head)
			room -= uniseg.StringWidth(head)
			if tail != "" {
				newLine()
			}
			word = tail
		}
	}
	newLine()
	return lines
}

// cutWord splits a word after at most width columns, but after at least one character. It prefers to split
// after punctuation, or else before a capital in camelCase, unless the head then has less than half of what would fit.
func cutWord(word string, width int) (head, tail string) {
	end := fittingBytes(word, width)
	if end == len(word) {
		return word, ""
	}
	if i := strings.LastIndexAny(word[:end], ".,:;/)]}"); i >= end/2 {
		end = i + 1
	} else if i := lastCamelHump(word[:end+1]); i >= end/2 { // the capital begins the tail, so it need not fit
		end = i
	}
	return word[:end], word[end:]
}

// fittingBytes returns the length in bytes of the longest prefix of s that has at most width columns. The prefix
// includes the first character even if that is too wide, so that wrapping makes progress.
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

// lastCamelHump returns the index of the last upper-case letter that follows a lower-case one, or -1.
func lastCamelHump(s string) int {
	for i := len(s) - 1; i > 0; i-- {
		if 'A' <= s[i] && s[i] <= 'Z' && 'a' <= s[i-1] && s[i-1] <= 'z' {
			return i
		}
	}
	return -1
}

// WrapCommand escapes a command line and breaks it before flags, so that its lines have at most width
// columns if possible. All but the last end with a backslash, so that they can be pasted into a shell.
func WrapCommand(command string, width int) []string {
	const continuation = ` \`
	parts := strings.Split(Escape(command), " --")
	line, flags := parts[0], parts[1:]
	var lines []string
	for i, flag := range flags {
		room := width
		if i < len(flags)-1 { // another flag follows, so the line may need a backslash
			room -= len(continuation)
		}
		// After an odd number of quotes, the " --" is part of a quoted value, which must not be broken.
		inQuotes := strings.Count(line, "'")%2 == 1
		if longer := line + " --" + flag; Width(longer) <= room || inQuotes {
			line = longer
		} else {
			lines = append(lines, line+continuation)
			line = "  --" + flag
		}
	}
	return append(lines, line)
}
