// Package lookahead lets an invariant predict a hang by running the spec's own actions.
//
// Such an invariant has a shorter counterexample than a liveness property. It may miss a hang, so the spec needs the
// liveness property too.
package lookahead

import "mc/model"

// maxRounds bounds the work if the actions never come to rest.
const maxRounds = 8

// Persists reports whether p holds in s, and still holds after each action when the fair actions take turns on a copy
// of s. It tries only this one schedule.
func Persists[S comparable](s *S, actions []model.Action[S], p func(*S) bool) bool {
	if !p(s) {
		return false
	}
	later := *s
	for range maxRounds {
		before := later
		for _, a := range actions {
			a.TakeIfFair(&later)
			if !p(&later) {
				return false
			}
		}
		if later == before {
			break
		}
	}
	return true
}
