package cli

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"mc/checker"
	"mc/cli/internal/explore"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/story"
)

type climber struct{ N uint32 }

// climbing returns a spec that counts up to *limit, and violates Low above height. Its build function calls assign
// with whether the fix or the setting makes it stop in time.
func climbing(name string, height uint32, limit *uint32, assign func(stops bool)) *model.Entry {
	return model.Define(name, "counts", func(c *model.Config) *model.Spec[climber] {
		fixed, careful := c.Fix("stop", "stop in time"), c.Bool("careful", false, "stop in time")
		assign(fixed || careful)
		return &model.Spec[climber]{
			Init: []climber{{}},
			Actions: []model.Action[climber]{
				model.Act("Climb", func(s *climber) bool { return s.N < *limit }, func(s *climber) { s.N++ }),
			},
			Terminal:   func(s *climber) bool { return s.N == *limit },
			Properties: []model.Property[climber]{model.Always("Low", func(s *climber) bool { return s.N <= height })},
		}
	}).With(story.About{
		Scenarios: []story.Scenario{
			{Name: "usual", Default: true}, {Name: "careful", Set: story.Settings{"careful": true}},
		},
		Claims: []story.Claim{{ID: "1", Text: "the fix helps", Source: story.Ours, Verdicts: []story.Verdicts{
			{Fix: []string{"on"}, Holds: []string{"Low"}}, {Violated: []string{"Low"}},
		}}},
	})
}

// assigning returns a spec whose build function assigns *limit in every call.
func assigning(name string, height uint32, limit *uint32) *model.Entry {
	return climbing(name, height, limit, func(stops bool) {
		*limit = height + 1
		if stops {
			*limit = height
		}
	})
}

// sticky returns a spec whose build function lowers a variable, and never raises it again.
func sticky(height uint32) *model.Entry {
	limit := height + 1
	return climbing("a", height, &limit, func(stops bool) {
		if stops {
			limit = height
		}
	})
}

const (
	// Heights: mc compares the first two between builds, the second only because the states are small.
	shallow, middle, deep = 2, 3000, 9000
	stickyError           = "keeps a value from an earlier call"
)

func TestSettingsInVariables(t *testing.T) {
	for _, c := range testenv.Sample(4, []struct {
		args       string
		code       int
		want       string
		stickyFail bool // whether a sticky variable is an error; otherwise the verdict is right even for a deep one
	}{
		{"check a", 12, "Low is violated", false},
		{"check a --fix on", 0, "holds", false},
		{"check a --set careful=true", 0, "holds", true},
		{"check a --scenario usual,careful", 12, "Low is violated", true},
		{"check a --scenario careful,usual", 12, "Low is violated", true},
		{"fixes a", 0, "✓ on", true},
		{"claims a", 0, "2 agree", true},
		{"vet a", 0, "", true},
	}) {
		run := func(kind string, code int, want string, e *model.Entry) {
			got, text := runCommand([]*model.Entry{e}, strings.Fields(c.args)...)
			if got != code || !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%s, %s: got exit code %d, want %d and %q in:\n%s", c.args, kind, got, code, want, text)
			}
		}
		run("shallow", c.code, c.want, assigning("a", shallow, new(uint32)))
		run("deep", c.code, c.want, assigning("a", deep, new(uint32)))
		if c.stickyFail {
			run("sticky", 14, stickyError, sticky(shallow))
			run("sticky, middle", 14, stickyError, sticky(testenv.Size[uint32](middle/5, middle)))
		} else {
			run("sticky", c.code, c.want, sticky(deep))
		}
	}
}

func TestSpecsShareVariable(t *testing.T) {
	limit := new(uint32)
	if code, text := runCommand([]*model.Entry{assigning("a", deep+5, limit), assigning("b", deep, limit)}, "check"); code != 12 ||
		strings.Contains(text, "✓") {
		t.Errorf("got exit code %d, want 12 and two violations in:\n%s", code, text)
	}
	*limit = shallow + 1
	reader := climbing("a", shallow, limit, func(bool) {})
	writer := climbing("b", shallow, limit, func(bool) { *limit = shallow })
	if code, text := runCommand([]*model.Entry{reader, writer}, "check"); code != 14 {
		t.Errorf("got exit code %d, want 14 for:\n%s", code, text)
	}
}

func TestVariablesInParallelSearches(t *testing.T) {
	e := assigning("a", deep, new(uint32))
	var searches sync.WaitGroup
	for i := range testenv.Size(4, 16) {
		fix := []string{"off", "on"}[i%2]
		searches.Go(func() {
			m, err := e.Machine(model.Selection{Fix: []string{fix}})
			if err != nil {
				t.Error(err)
				return
			}
			if search, err := checker.Check(t.Context(), m, checker.Options{}); err != nil || search.Passed() != (fix == "on") {
				t.Errorf("fix %s: got %+v, %v", fix, search, err)
			}
		})
	}
	searches.Wait()
}

func TestVariablesInExplorer(t *testing.T) {
	specs := []*model.Entry{assigning("a", shallow, new(uint32))}
	const path = `"path": {"steps": ["Climb", "Climb", "Climb"], "loop": -1, "property": "Low"}`
	for _, c := range [][2]string{
		{`"ask": "check", "selection": {"fix": ["on"]}`, `"passed":true`},
		{`"ask": "check"`, `"passed":false`},
		{`"ask": "replay", "selection": {"fix": ["on"]}, "original": {}, ` + path, `"confirmed":false`},
		{`"ask": "replay", "original": {"fix": ["on"]}, "path": {"steps": ["Climb", "Climb"], "loop": -1}`, `"steps"`},
		{`"ask": "replay", ` + path, `"confirmed":true`},
	} {
		request := fmt.Sprintf(`{"spec": "a", %s}`, c[0])
		if got := explore.Respond(context.Background(), specs, []byte(request), func(uint64) {}); !strings.Contains(string(got), c[1]) {
			t.Errorf("%s: got %s, want %s", request, got, c[1])
		}
	}
}

func TestBuildInBuild(t *testing.T) {
	inner := assigning("inner", shallow, new(uint32))
	limit := uint32(shallow)
	outer := climbing("a", shallow, &limit, func(bool) {
		m, err := inner.Machine(model.Selection{})
		if err == nil {
			_, err = checker.Check(t.Context(), m, checker.Options{})
		}
		if err != nil {
			t.Error(err)
		}
	})
	if code, text := runCommand([]*model.Entry{outer}, "check"); code != 0 {
		t.Errorf("got exit code %d for:\n%s", code, text)
	}
}

func TestFixesSayThatTheViewIsAssumed(t *testing.T) {
	e := model.Define("clock", "ticks", func(c *model.Config) *model.Spec[climber] {
		c.Fix("unneeded", "changes nothing")
		return &model.Spec[climber]{
			Init:    []climber{{}},
			Actions: []model.Action[climber]{model.Do("Tick", func(s *climber) { s.N++ })},
			View:    func(s *climber) { s.N = 0 },
		}
	})
	if code, printed := runCommand([]*model.Entry{e}, "fixes", "clock"); code != 0 || !strings.Contains(printed, sampledView) {
		t.Errorf("got the exit code %d and\n%s\nwant 0 and %q", code, printed, sampledView)
	}
}
