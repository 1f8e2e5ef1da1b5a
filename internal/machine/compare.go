package machine

import "slices"

// FirstDifference compares two expansions of a state. The first one is in a from
// position first on, the second one is all of b. It returns the first instance with
// different successors.
func FirstDifference(a *Batch, first int, b *Batch) (by Label, differ bool) {
	n := a.Len() - first
	for i := range max(n, b.Len()) {
		switch {
		case i == n:
			return b.Labels[i], true
		case i == b.Len():
			return a.Labels[first+i], true
		case a.Labels[first+i] != b.Labels[i]:
			return min(a.Labels[first+i], b.Labels[i]), true
		case !slices.Equal(a.State(first+i), b.State(i)):
			return b.Labels[i], true
		}
	}
	return 0, false
}
