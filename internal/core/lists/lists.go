// Package lists has a function on slices that package slices lacks.
package lists

import "slices"

// AppendNew appends the elements that the list does not contain yet.
func AppendNew[T comparable](list []T, elements ...T) []T {
	for _, e := range elements {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}
