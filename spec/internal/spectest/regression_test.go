package spectest

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"mc/model"
	"mc/model/story"
)

type counter struct{ N uint8 }

// counting returns a spec that counts up to last, by ones or by twos. Its constraint ends at 20.
func counting(last uint8) *model.Definition {
	return model.Define("counting", "counts", func(c *model.Config) *model.Spec[counter] {
		stride := uint8(c.Int("stride", 1, 1, 2, "size of a step"))
		return &model.Spec[counter]{
			Init: []counter{{}},
			Actions: []model.Action[counter]{
				model.Act("Count", func(s *counter) bool { return s.N < last }, func(s *counter) { s.N += stride }),
			},
			Properties: []model.Property[counter]{
				model.Always("Below2", func(s *counter) bool { return s.N < 2 }),
				model.Always("Below6", func(s *counter) bool { return s.N < 6 }),
				model.AlwaysPossible("Ends", func(s *counter) bool { return s.N >= last }),
			},
			Constraint:      func(s *counter) bool { return s.N < 20 },
			IgnoreDeadlocks: true,
		}
	}).With(story.About{Scenarios: []story.Scenario{
		{Name: "ones", Default: true},
		{Name: "twos", Default: true, Set: story.Settings{"stride": 2}},
	}})
}

// recorder keeps the failures of a check in place of reporting them.
type recorder struct {
	testing.TB
	text string
}

func (r *recorder) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }
func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

// wantFailure runs a check, and expects want in its failure. If want is empty, the check must pass.
func wantFailure(t *testing.T, run func(testing.TB, *model.Definition), e *model.Definition, want string) {
	t.Helper()
	r := &recorder{TB: t}
	var wg sync.WaitGroup
	wg.Go(func() { run(r, e) })
	wg.Wait()
	if !strings.Contains(r.text, want) || want == "" && r.text != "" {
		t.Errorf("got the failure %q, want %q", r.text, want)
	}
}

func TestListOfFailingChecks(t *testing.T) {
	better, today, worse, undecided := counting(0), counting(4), counting(6), counting(30)
	rewrite := func(t testing.TB, e *model.Definition) {
		*update = true
		defer func() { *update = false }()
		CheckFailingChecks(t, e)
	}
	t.Chdir(t.TempDir())
	wantFailure(t, checkWithoutFixes, today, "To write it: go test")
	wantFailure(t, rewrite, today, "")
	wantFailure(t, checkWithoutFixes, today, "")

	wantFailure(t, checkWithoutFixes, better, "")
	wantFailure(t, CheckFailingChecks, better, "ones Below2 is listed, but now holds")
	wantFailure(t, checkWithoutFixes, worse, "mc check counting --scenario twos --property Below6") // the shorter counterexample
	wantFailure(t, CheckFailingChecks, worse, "ones Below6 is violated, but not listed")

	wantFailure(t, rewrite, undecided, "Ends is incomplete")
	wantFailure(t, CheckFailingChecks, today, "")
	wantFailure(t, rewrite, worse, "")
	wantFailure(t, checkWithoutFixes, worse, "")
	wantFailure(t, checkWithoutFixes, undecided, "Ends is incomplete")

	writeFailing(t, today, []check{{"ones", "Renamed"}})
	wantFailure(t, checkWithoutFixes, better, "no such default check")
}

func TestCombinations(t *testing.T) {
	c := Conditions{
		ByName:      map[string]story.Settings{"D": {"d": 1}, "a": {"a": 1}, "b": {"b": 1}, "c": {"c": 1}, "aa": {"a": 2}, "bb": {"b": 2}},
		Deployments: []string{"D"},
		Twice:       []string{"aa", "bb"},
		Omitted:     []Omission{{Names: []string{"D", "c"}}, {Names: []string{"b", "c"}, Long: true}},
	}
	for names, want := range map[string][2]bool{ // without and with all triples
		"a b": {true, true}, "D a b": {true, true}, "D aa": {true, true}, "aa b": {true, true},
		"a b c": {false, true}, "b c": {false, true}, "a aa": {}, "aa bb": {}, "D aa b": {}, "D a c": {},
	} {
		is := func(combination []string) bool { return strings.Join(combination, " ") == names }
		if got := [2]bool{slices.ContainsFunc(c.combinations(false), is), slices.ContainsFunc(c.combinations(true), is)}; got != want {
			t.Errorf("%s: got %v, want %v", names, got, want)
		}
	}
}

func TestCounterMustReachTwo(t *testing.T) {
	c := Conditions{ByName: map[string]story.Settings{"once": {"stride": 1}}}
	wantFailure(t, c.validateCounters, counting(0), "no condition raises stride above 1")
	c.ByName["twice"] = story.Settings{"stride": 2}
	wantFailure(t, c.validateCounters, counting(0), "")
}

func TestCommandRepeatsOneSearch(t *testing.T) {
	e := counting(4)
	e.Scenarios = e.Scenarios[1:]
	const want = "mc check counting --scenario twos --set stride=1"
	if got := command(e, model.Selection{Set: story.Settings{}}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
