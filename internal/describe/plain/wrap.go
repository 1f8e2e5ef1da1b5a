package plain

import (
	"math"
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
//
// It breaks inside braces only if their contents do not fit on a line, and then after a comma if possible.
func Break(s string, firstWidth, width int) []string {
	return breakRanked(s, ranks(s, false), firstWidth, width)
}

// BreakList is like [Break] for a step and its changes, as in "A(x=1): a 0 → 1; b 2 → 3". It keeps each of these on one
// line if possible.
func BreakList(s string, firstWidth, width int) []string {
	return breakRanked(s, ranks(s, true), firstWidth, width)
}

// ranks returns for each byte of s how bad it is to break there, if it is a space.
func ranks(s string, isList bool) []int {
	const perBrace = 3
	rank, depth := make([]int, len(s)), 0
	for i := 1; i < len(s); i++ {
		before := s[i-1]
		if before == '{' {
			depth++
		} else if before == '}' {
			depth = max(0, depth-1)
		}
		switch {
		case depth > 0 && before == ',':
			rank[i] = perBrace * depth
		case depth > 0: // inside a field, which is worse than between the fields of an inner record
			rank[i] = perBrace * (len(s) - depth)
		case !isList, before == ';', strings.HasSuffix(s[:i], "):"):
		case before == '}' || before == ',':
			rank[i] = 1
		default:
			rank[i] = 2
		}
	}
	return rank
}

// phrases splits s at its spaces with the lowest rank. It splits the parts further until they fit on a line, or are
// single words. The first part has room for firstWidth columns.
func phrases(s string, rank []int, firstWidth, width int) (all []string) {
	lowest := math.MaxInt
	for i := range len(s) {
		if s[i] == ' ' {
			lowest = min(lowest, rank[i])
		}
	}
	if lowest == math.MaxInt || uniseg.StringWidth(s) <= firstWidth {
		return []string{s}
	}
	for start, end := 0, 0; end <= len(s); end++ {
		if end == len(s) || s[end] == ' ' && rank[end] == lowest {
			all = append(all, phrases(s[start:end], rank[start:end], firstWidth, width)...)
			start, firstWidth = end+1, width
		}
	}
	return all
}

func breakRanked(s string, rank []int, firstWidth, width int) []string {
	var lines []string
	start, end := 0, 0 // s[start:end] is the current line
	room := firstWidth
	newLine := func() {
		lines = append(lines, s[start:end])
		start, room = end, width
	}
	for i, word := range phrases(s, rank, firstWidth, width) {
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
