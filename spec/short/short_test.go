package short

import (
	"slices"
	"testing"

	"mc/internal/catalog"
	"mc/model"
	"mc/model/result"
	"mc/modeltest"
)

// TestBugsAndFixes checks that each property needs its fix, and that its counterexample marks a
// faulty step with the report's ID. With all fixes, everything holds.
func TestBugsAndFixes(t *testing.T) {
	for _, c := range []struct {
		def      *model.Definition
		bug      string
		property string
		others   []string // the spec's fixes, except the one that the property needs
	}{
		{AppendWindow, "RATIS-2145", "FollowerCatchesUp", nil},
		{BCSIDMap, "HDDS-17430", "NoPipelineCloseAsked", nil},
		{InstallSnapshot, "HDDS-17573", "FinishedInstallIsUsed", nil},
		{NodeHealth, "HDDS-17067", "NoStrandedReplicaOnDeadNode", []string{"recheck-before-remove"}},
		{NodeHealth, "HDDS-17067", "NoEraseOutsideCheckWindow", []string{"refresh-on-register"}},
	} {
		t.Run(c.property, func(t *testing.T) {
			modeltest.Holds(t, c.def, model.Selection{Fix: []string{"on"}})

			search := modeltest.Search(t, c.def, model.Selection{Fix: c.others}, c.property)
			found := catalog.ResultOf(search, c.property)
			if found.Verdict != result.Violated {
				t.Fatalf("without its fix: got %s, want violated", found.Verdict)
			}
			var marks []string
			for _, step := range found.Trace.Steps {
				for _, branch := range step.Faulty {
					marks = append(marks, branch.Bug)
				}
			}
			if !slices.Contains(marks, c.bug) {
				t.Errorf("got the marks %q, want %s", marks, c.bug)
			}
		})
	}
}
