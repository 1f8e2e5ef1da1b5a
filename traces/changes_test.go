package traces

import (
	"strings"
	"testing"
)

func TestSequenceChange(t *testing.T) {
	for _, c := range [][3]string{
		{"1 2", "1 2 3", "+[…, 3]"},
		{"1 2 3", "2 3", "-[1, …]"},
		{"1 2 3", "2 3 4", "-[1, …] +[…, 4]"},
		{"1 2 3", "1 2", "-[…, 3]"},
		{"1 2", "0 1 2", "+[0, …]"},
		{"1 2 3", "1 3", "-[…, 2, …]"},
		{"1 2 3", "1 5 3", "-[…, 2, …] +[…, 5, …]"},
		{"1 1", "1", "-[1, …]"},
		{"", "1", ""},
		{"1", "2", ""},
	} {
		if got := sequenceChange(strings.Fields(c[0]), strings.Fields(c[1])); got != c[2] {
			t.Errorf("[%s] to [%s]: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
