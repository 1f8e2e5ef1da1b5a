package release

import (
	"slices"
	"testing"
)

func TestMerged(t *testing.T) {
	merged := Merged{{Name: "old", Since: "2.9.0"}, {Name: "new", Since: "2.10.0"}, {Name: "unreleased"}}
	for version, want := range map[string][]string{"2.8.1": nil, "2.9.0": {"old"}, "2.10.1": {"old", "new"}} {
		if got := merged.In(Release{Ozone: version}); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", version, got, want)
		}
	}
	if got, want := merged.Names(), []string{"old", "new", "unreleased"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
