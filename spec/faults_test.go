package spec

import (
	"maps"
	"slices"
	"testing"

	"mc/internal/catalog"
	"mc/internal/test/machinetest"
	"mc/model"
)

// TestFaultsAreSearched checks that each switch and bound that is off by default is on in a scenario that mc check
// or spectest.CheckComplete searches with all fixes. A setting that is no fault is listed here, with what it is instead.
func TestFaultsAreSearched(t *testing.T) {
	noFaults := map[string][]string{
		"bcsid-map": {
			"no-readd-writechunk", "no-witnessed-table", "snapshot-on-stop-always", // other code
			"crash-if-snapshot-has-all", // fewer crashes
		},
		"install-snapshot": {
			"pre-ratis-1481",                            // other code
			"follower-accepts-all", "notifications-win", // fewer behaviours
			"commit-lags", // another initial state
		},
		"node-health": {
			"measure-windows", // a history variable
		},
	}
	for _, e := range All {
		if len(e.Bugs) == 0 {
			continue
		}
		off := map[string]string{}
		for _, s := range machinetest.New(t, e, model.Selection{}).Config.Settings {
			if !s.Fix && slices.Contains([]string{"false", "0", "no", "none"}, s.Value) {
				off[s.Name] = s.Value
			}
		}
		scenarios := catalog.DefaultScenarios(e)
		for _, b := range e.Bugs {
			scenarios = append(scenarios, catalog.ScenariosOf(b)...)
		}
		for _, scenario := range scenarios {
			for _, s := range machinetest.New(t, e, model.Selection{Scenario: scenario}).Config.Settings {
				if s.Value != off[s.Name] {
					delete(off, s.Name)
				}
			}
		}
		if got, want := slices.Sorted(maps.Keys(off)), slices.Sorted(slices.Values(noFaults[e.Name])); !slices.Equal(got, want) {
			t.Errorf("%s: got the settings %q, which none of these scenarios turns on; want %q", e.Name, got, want)
		}
	}
}
