package ratis

import "testing"

func TestNextIndexForInconsistency(t *testing.T) {
	for _, row := range []struct {
		name                       string
		match, first, wanted, next int8
	}{
		{"what the follower asks for", 0, 3, 1, 1},
		{"not what it has acknowledged", 2, 4, 1, 3},
		{"unless the request began there", 2, 3, 2, 2},
		{"not the same request again", 0, 2, 2, 1},
		{"but never before the first entry", 0, 1, 1, 1},
		{"a request that is not in pendingRequests", 0, 0, 2, 2},
	} {
		if got := NextIndexForInconsistency(row.match, row.first, row.wanted); got != row.next {
			t.Errorf("%s: got %d, want %d", row.name, got, row.next)
		}
	}
}
