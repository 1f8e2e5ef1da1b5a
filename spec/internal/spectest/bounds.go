package spectest

import (
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
	"mc/modeltest"
)

// CheckBoundIsNamed checks hangs that only a bound of the spec causes. Each property must hold in
// sel. If the setting has the value tooLow instead, each must have a counterexample that tells the
// reader to raise that setting.
func CheckBoundIsNamed(
	t testing.TB, def *model.Definition, sel model.Selection, setting string, tooLow int, properties ...string,
) {
	t.Helper()
	modeltest.Holds(t, def, sel, properties...)
	sel.Set = story.Settings(sel.Set).With(story.Settings{setting: tooLow})
	want := "raise the setting " + setting
	for _, property := range properties {
		r := modeltest.Search(t, def, sel, property).Result(property)
		if r.Trace == nil {
			t.Errorf("%s=%d: got %s %s, want a counterexample", setting, tooLow, property, r.Verdict)
		} else if !strings.Contains(r.Trace.Impact, want) {
			t.Errorf("%s=%d: got %q for %s, want %q in it", setting, tooLow, r.Trace.Impact, property, want)
		}
	}
}
