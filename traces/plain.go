package traces

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	"github.com/rivo/uniseg"
)

// Plain returns text as one printable line. Text comes from specs and files, which may
// contain anything. Plain escapes control characters, invalid UTF-8, marks that change
// the writing direction, and workflow commands, which GitHub Actions would execute.
func Plain(s string) string { return printable(spellCommands(s)) }

func printable(s string) string {
	if strings.IndexFunc(s, unprintable) < 0 && utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		if r == utf8.RuneError && n == 1 || unprintable(r) {
			b.WriteString(strings.Trim(strconv.Quote(s[:n]), `"`))
		} else {
			b.WriteRune(r)
		}
		s = s[n:]
	}
	return b.String()
}

// spellCommands escapes ::command at the start of a word and ##[command]. After wrapping,
// these could be at the start of a line, where GitHub Actions executes them.
func spellCommands(s string) string {
	s = strings.ReplaceAll(s, "##[", `\x23#[`)
	if strings.HasPrefix(s, "::") {
		s = `\x3a` + s[1:]
	}
	return strings.ReplaceAll(s, " ::", ` \x3a:`)
}

// unprintable reports whether r is a control or formatting character, or an unusual
// space.
func unprintable(r rune) bool { return !unicode.IsPrint(r) }

// columns returns the width of s on a terminal.
func columns(s string) int { return uniseg.StringWidth(s) }

// cut splits s after at most width columns. It prefers to split after punctuation or
// before a capital in a camelCase word, if this is in the second half. Head is empty only
// if s is.
func cut(s string, width int) (head, tail string) {
	used, end, state := 0, 0, -1
	for rest := s; rest != ""; {
		var cluster string
		var w int
		cluster, rest, w, state = uniseg.FirstGraphemeClusterInString(rest, state)
		if used+w > width && end > 0 {
			if i := strings.LastIndexAny(s[:end], ".,:;/)]}"); i >= end/2 {
				end = i + 1
			} else if i := hump(s, end); i >= end/2 {
				end = i
			}
			break
		}
		used, end = used+w, end+len(cluster)
	}
	return s[:end], s[end:]
}

// hump returns the last position up to end where an upper-case letter follows a
// lower-case one, or -1.
func hump(s string, end int) int {
	for i := end; i > 0; i-- {
		if 'A' <= s[i] && s[i] <= 'Z' && 'a' <= s[i-1] && s[i-1] <= 'z' {
			return i
		}
	}
	return -1
}

// Wrap breaks text into lines of at most width columns, preferably at spaces. It replaces
// each sequence of white space by one space.
func Wrap(text string, width int) []string {
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil
	}
	return wrap(strings.Join(words, " "), width)
}

// wrap breaks s into lines of at most width columns, preferably at spaces.
func wrap(s string, width int) []string {
	p := printer{TextOptions: TextOptions{Width: width}}
	p.para(0, 0, span{normal, s})
	return strings.Split(strings.TrimSuffix(p.buf.String(), "\n"), "\n")
}

// shorten cuts text to most characters, of which the last is an ellipsis.
func shorten(s string, most int) string {
	if r := []rune(s); len(r) >= most {
		return string(r[:most-1]) + "…"
	}
	return s
}

// Plural returns n with thousands separators and the noun in singular or plural.
func Plural(n uint64, noun string) string {
	switch {
	case n == 1:
	case strings.HasSuffix(noun, "y"):
		noun = strings.TrimSuffix(noun, "y") + "ies"
	case strings.HasSuffix(noun, "ch"), strings.HasSuffix(noun, "x"):
		noun += "es"
	default:
		noun += "s"
	}
	return humanize.Comma(int64(n)) + " " + noun
}

// widest returns the width of the widest line when it is printed.
func widest(lines []string) (n int) {
	for _, l := range lines {
		n = max(n, columns(Plain(l)))
	}
	return n
}

// truncate returns at most most lines, with an ellipsis if some are missing.
func truncate(lines []string, most int) []string {
	if len(lines) > most {
		lines = append(lines[:most-1:most-1], lines[most-1]+"…")
	}
	return lines
}
