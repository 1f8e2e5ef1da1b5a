package release

import (
	"strings"

	"mc/spec/internal/ratis"
)

// Merged lists the fixes of a spec that upstream has merged. The required check runs with all of
// them, and the scenario of a release has those that the release contains.
type Merged []Fix

// Fix is a fix that Ozone or Ratis has merged.
type Fix struct {
	Name string // as for --fix; "on" stands for all parts of the report's patch
	// Since is the first release of Ozone that contains the fix, such as "1.4.1". It is empty
	// until there is such a release.
	Since string
}

// Names returns the names of all fixes, whether they are released or not.
func (m Merged) Names() (names []string) {
	for _, fix := range m {
		names = append(names, fix.Name)
	}
	return names
}

// In returns the names of the fixes that a release contains.
func (m Merged) In(r Release) (names []string) {
	for _, fix := range m {
		if fix.Since != "" && !ratis.Before(r.Ozone, fix.Since) {
			names = append(names, fix.Name)
		}
	}
	return names
}

// Describe returns a clause for the doc of a release's scenario, such as ", with --fix retry".
// It returns "" if the release contains no fix.
func (m Merged) Describe(r Release) string {
	names := m.In(r)
	if names == nil {
		return ""
	}
	return ", with --fix " + strings.Join(names, ",")
}
