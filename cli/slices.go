package cli

import "slices"

// mapSlice returns the result of f for each element.
func mapSlice[T, R any](list []T, f func(T) R) []R {
	var results []R
	for _, e := range list {
		results = append(results, f(e))
	}
	return results
}

// filter returns a new list with the elements for which keep is true.
func filter[T any](list []T, keep func(T) bool) []T {
	var kept []T
	for _, e := range list {
		if keep(e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// without returns a new list with the elements that are not excluded.
func without[T comparable](list, excluded []T) []T {
	return filter(list, func(e T) bool { return !slices.Contains(excluded, e) })
}
