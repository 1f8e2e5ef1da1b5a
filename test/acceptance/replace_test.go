package acceptance

import (
	"fmt"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// replaceCode returns the Go source with the code before replaced by the code after. The source
// must have that code exactly once, but may differ in comments and layout.
func replaceCode(source, before, after string) (string, error) {
	code, wanted := tokenize(source), tokenize(before)
	matches := findTokens(code, wanted)
	if len(matches) == 0 {
		return "", fmt.Errorf("it lacks this code:\n%s", markStaleLines(code, before))
	}
	if len(matches) > 1 {
		return "", fmt.Errorf("it has this code %d times, want once:\n%s", len(matches), before)
	}
	first, last := code[matches[0]], code[matches[0]+len(wanted)-1]
	rest := source[last.offset+len(last.text):]
	rest = strings.TrimPrefix(rest, ",") // in a list, the new lines have their own commas
	// The statement may go on after the replaced code, and a line break would end it.
	if !endsInComment.MatchString(after) {
		after = strings.TrimSuffix(after, "\n")
	}
	return source[:first.offset] + after + rest, nil
}

var endsInComment = regexp.MustCompile(`//.*\n$`)

// A codeToken is a token of Go, with its byte offset in the source.
type codeToken struct {
	text   string
	offset int
}

// tokenize returns the tokens of Go code. It omits comments. It also omits commas and semicolons,
// because they come and go with line breaks.
func tokenize(code string) (tokens []codeToken) {
	file := token.NewFileSet().AddFile("", -1, len(code))
	var s scanner.Scanner
	s.Init(file, []byte(code), nil, 0)
	for {
		pos, kind, text := s.Scan()
		if kind == token.EOF {
			return tokens
		}
		if kind == token.COMMA || kind == token.SEMICOLON {
			continue
		}
		if text == "" {
			text = kind.String()
		}
		tokens = append(tokens, codeToken{text, file.Offset(pos)})
	}
}

// findTokens returns each index at which code has the wanted tokens.
func findTokens(code, wanted []codeToken) (matches []int) {
	sameText := func(a, b codeToken) bool { return a.text == b.text }
	for i := 0; i+len(wanted) <= len(code); i++ {
		if slices.EqualFunc(code[i:i+len(wanted)], wanted, sameText) {
			matches = append(matches, i)
		}
	}
	return matches
}

// markStaleLines returns the lines of before, and marks where the code differs from them.
func markStaleLines(code []codeToken, before string) string {
	var text strings.Builder
	matched := "" // the lines since the last difference
	for line := range strings.Lines(before) {
		switch {
		case findTokens(code, tokenize(line)) == nil:
			text.WriteString("missing:")
			matched = ""
		case findTokens(code, tokenize(matched+line)) == nil:
			text.WriteString("(the file has other code here)\n")
			matched = line
		default:
			matched += line
		}
		text.WriteString("\t" + line)
	}
	return text.String()
}

func TestReplaceCode(t *testing.T) {
	const before, after = "if ok { // BUG\n\tf(a, \"b c\")\n}\n", "g()\n"
	for source, want := range map[string]string{
		"x()\nif ok { /* reworded */ f(a, \"b c\") }\ny()": "x()\ng()\ny()",
		"if ok {\n// new\nf(\na,\n\"b c\",\n)\n}":          "g()",

		"if ok { f(a, \"b  c\") }":     "missing:\t\tf(a, \"b c\")\n",
		"if okay { f(a, \"b c\") }":    "missing:\tif ok {",
		"// if ok { f(a, \"b c\") }":   "it lacks this code",
		"if ok { x(); f(a, \"b c\") }": "BUG\n(the file has other code here)\n\t\tf(a",
		before + before:                "2 times",
	} {
		got, err := replaceCode(source, before, after)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && got != want {
			t.Errorf("%q: got %q (%v), want %q", source, got, err, want)
		}
	}
}

func TestReplaceElementOfList(t *testing.T) {
	for _, source := range []string{"{a, b}", "{a, b,\n}"} {
		const want = "{a, c, // new\n"
		got, err := replaceCode(source, "b,\n", "c, // new\n")
		if rest, _ := strings.CutPrefix(got, want); strings.TrimSpace(rest) != "}" {
			t.Errorf("%q: got %q (%v), want %q and a brace", source, got, err, want)
		}
	}
}
