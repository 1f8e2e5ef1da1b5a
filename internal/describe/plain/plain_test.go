package plain

import (
	"slices"
	"strings"
	"testing"

	"mc/internal/test/testenv"
)

func TestEscape(t *testing.T) {
	for _, test := range []struct{ name, text, want string }{
		{"words", "a b", "a b"},
		{"empty", "", ""},
		{"signs", `→ ✗ "<&>\`, `→ ✗ "<&>\`},
		{"wide", "日本", "日本"},
		{"accent", "e\u0301", "e\u0301"},
		{"escape sequence", "\x1b[2J", `\x1b[2J`},
		{"8-bit escape sequence", "\u009b2J", `\u009b2J`},
		{"line breaks", "a\r\nb\tc\u2028d", `a\r\nb\tc\u2028d`},
		{"delete", "a\x7f", `a\x7f`},
		{"bidirectional marks", "\u202eab\u2066\u200f", `\u202eab\u2066\u200f`},
		{"invisible characters", "a\u200bb\u00ad\ufeff", `a\u200bb\u00ad\ufeff`},
		{"other spaces", "a\u00a0b\u3000", `a\u00a0b\u3000`},
		{"tag characters", "a\U000e0041", `a\U000e0041`},
		{"invalid UTF-8", "a\xff\xc3", `a\xff\xc3`},
		{"replacement character", "\ufffd", "\ufffd"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := Escape(test.text); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestWrap(t *testing.T) {
	for _, test := range []struct {
		name, text string
		width      int
		want       []string
	}{
		{"empty", "", 5, []string{""}},
		{"fits", "a b c", 5, []string{"a b c"}},
		{"breaks at a space", "ab cd ef", 5, []string{"ab cd", "ef"}},
		{"long word", "abcdefgh ij", 5, []string{"abcde", "fgh", "ij"}},
		{"long word after others", "ab cdefghij", 5, []string{"ab", "cdefg", "hij"}},
		{"punctuation", "Class.method", 7, []string{"Class.", "method"}},
		{"capitals", "appendEntriesAsync,", 17, []string{"appendEntries", "Async,"}},
		{"early capital", "aBcdefghij", 7, []string{"aBcdefg", "hij"}},
		{"early punctuation", "a.bcdefghij", 7, []string{"a.bcdef", "ghij"}},
		{"wide characters", "日本語の", 5, []string{"日本", "語の"}},
		{"too wide", "日本", 1, []string{"日", "本"}},
		{"combining accents", "e\u0301e\u0301e\u0301", 2, []string{"e\u0301e\u0301", "e\u0301"}},
		{"spaces inside", "a  b", 5, []string{"a  b"}},
		{"spaces at a break", "abc   def", 5, []string{"abc", "def"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := Wrap(test.text, test.width); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestWrapLong checks that wrapping takes linear time.
func TestWrapLong(t *testing.T) {
	text := strings.Repeat("x", testenv.Size(1<<16, 1<<20))
	if got := len(Wrap(text, 64)); got != len(text)/64 {
		t.Errorf("got %d lines, want %d", got, len(text)/64)
	}
}

func TestWrapCommand(t *testing.T) {
	got := WrapCommand("mc check --set "+ShellQuote("a=x --y")+" --fix on", 18)
	if want := []string{`mc check \`, `  --set 'a=x --y' \`, "  --fix on"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBreakKeepsFieldsTogether(t *testing.T) {
	const step = "Get(m={To: 1, Ack: true}): Got 0 → 1; Net -{m} +{To: 2, Id: {N: 1, By: 0}}"
	for width, want := range map[int]string{
		50: "Get(m={To: 1, Ack: true}): Got 0 → 1; |Net -{m} +{To: 2, Id: {N: 1, By: 0}}",
		32: "Get(m={To: 1, Ack: true}): |Got 0 → 1; |Net -{m} |+{To: 2, Id: {N: 1, By: 0}}",
	} {
		if got := strings.Join(Break(step, width, width, "; ", "): ", "} "), "|"); got != want {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}
