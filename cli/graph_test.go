package cli

import (
	"testing"

	"mc/internal/catalog"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/spec"
)

// TestStateGraph checks that a graph of each bug has a few boxes, and a single one for what goes wrong,
// unless its fix is on.
func TestStateGraph(t *testing.T) {
	const most = 12
	for _, e := range testenv.Sample(4, filter(spec.All, func(e *model.Entry) bool { return e.Bug != "" })) {
		for _, fix := range []string{"off", "on"} {
			m, err := e.Machine(model.Selection{Scenario: catalog.Scenarios(e)[0].Scenario, Fix: []string{fix}})
			if err != nil {
				t.Fatal(err)
			}
			g, err := stateGraph(m, m.Requested(nil)[0])
			if err != nil {
				t.Fatal(err)
			}
			initial, wrong, states := 0, 0, 0
			for _, n := range g.Nodes {
				states += n.States
				initial += map[bool]int{true: 1}[n.Initial]
				wrong += map[bool]int{true: 1}[n.Violates]
			}
			if want := map[string]int{"off": 1}[fix]; initial != 1 || wrong != want || states != g.States || len(g.Nodes) > most {
				t.Errorf("%s, fix %s: got %d boxes, %d of them initial and %d wrong, with %d of %d states; want 1 initial and %d wrong",
					e.Name, fix, len(g.Nodes), initial, wrong, states, g.States, want)
			}
		}
	}
}
