package model

// Functions returns all functions from 0, …, n-1 to the given values, like [0..n-1 -> values] in
// TLA+. Each function is an array: Functions[[3]bool](3, false, true). If the values are untyped
// integer constants, also name their type, or they would be ints: Functions[[3]uint8, uint8](3, 0,
// 1). It panics if n exceeds the array length.
func Functions[A arrayOfLength1To64[T], T any](n int, values ...T) []A {
	return arrays[A](n, values, false)
}

// Permutations returns all orderings of the values, as arrays. See [Functions].
func Permutations[A arrayOfLength1To64[T], T any](values ...T) []A {
	return arrays[A](len(values), values, true)
}

// arrays returns all arrays whose first n elements are among the values. If once is true, no value
// occurs twice in an array.
func arrays[A arrayOfLength1To64[T], T any](n int, values []T, once bool) (all []A) {
	used := make([]bool, len(values))
	var a A
	var fill func(at int)
	fill = func(at int) {
		if at == n {
			all = append(all, a)
			return
		}
		for i, v := range values {
			if once && used[i] {
				continue
			}
			old := a[at]
			a[at] = v
			used[i] = true
			fill(at + 1)
			a[at] = old
			used[i] = false
		}
	}
	fill(0)
	return all
}
