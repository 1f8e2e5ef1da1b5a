package acceptance

import (
	"strings"
	"testing"
)

// TestTemporalAnswers checks that no temporal property holds for the wrong reason, and that no advice leads there. The
// commands run in order, in one directory. The wanted and unwanted words refer to the text and to JUnit.
func TestTemporalAnswers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, c := range []struct {
		command        string
		exit           int
		want, unwanted string
	}{
		{"livelock", 13, "StableLeader is violated", ""},
		{"livelock --set bound=constraint --property all", 20, "This state is outside the constraint", "NoEndlessChurn holds"},
		{"livelock --set bound=constraint --property all --checkpoint C", 20, "This state is outside the constraint", ""},
		{"livelock --set bound=constraint --property all --fix on", 0, "No violation", "even without fairness"},
		{"livelock --set bound=constraint --property all --fix on --full", 0, "NoEndlessChurn holds even without fairness", ""},
		{"livelock --set bound=none --max-states 300000", 20, "Hide what grows with a View", "Limit what grows"},
		{"livelock --set bound=none --max-memory 8MiB", 20, "can decide only the safety properties", ""},
		{"assumption", 13, "Answers is violated", "F(Crash)"},
		{"assumption --set crash=weak", 0, "Answers holds vacuously", ""},
		{"assumption --set crash=weak -o markdown=-", 0, "Answers has a check that holds only vacuously |", ""},
		{"saved-trace --checkpoint F --max-depth 3", 13, "counterexample: 1 step", "shortest counterexample: 1 step"},
		{"saved-trace --checkpoint F", 12, "counterexample: 1 step", "shortest counterexample: 1 step"},
	} {
		a := runCase(t, dir, c.command)
		got := strings.Join(strings.Fields(a.text+a.file(t, "out.xml")), " ")
		if a.Exit != c.exit || !strings.Contains(got, c.want) || c.unwanted != "" && strings.Contains(got, c.unwanted) {
			t.Errorf("%s: got exit code %d, want %d, with %q and without %q:\n%s", c.command, a.Exit, c.exit, c.want, c.unwanted, a.text)
		}
	}
}
