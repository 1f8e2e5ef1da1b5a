package diff

import "slices"

// Element is an element of a list before or after a step.
type Element[T any] struct {
	Value          T
	Removed, Added bool
}

// Align merges two lists, such that the elements that are not Added are before, and those that are not Removed are
// after. If queue is set, elements may have left at the front while equal ones have entered at the end.
func Align[T comparable](before, after []T, queue bool) (merged []Element[T]) {
	add := func(values []T, removed, added bool) {
		for _, v := range values {
			merged = append(merged, Element[T]{v, removed, added})
		}
	}
	shorter := min(len(before), len(after))
	prefix, suffix := 0, 0
	for prefix < shorter && before[prefix] == after[prefix] {
		prefix++
	}
	for prefix+suffix < shorter && before[len(before)-1-suffix] == after[len(after)-1-suffix] {
		suffix++
	}
	// If the tail of before is the head of after, and that keeps as many elements, the queue has moved.
	for overlap := shorter; queue && overlap >= max(1, prefix+suffix); overlap-- {
		if gone := len(before) - overlap; slices.Equal(before[gone:], after[:overlap]) {
			add(before[:gone], true, false)
			add(after[:overlap], false, false)
			add(after[overlap:], false, true)
			return merged
		}
	}
	add(before[:prefix], false, false)
	rest := after[prefix : len(after)-suffix]
	for _, v := range before[prefix : len(before)-suffix] {
		if i := slices.Index(rest, v); i >= 0 {
			add(rest[:i], false, true)
			add(rest[i:i+1], false, false)
			rest = rest[i+1:]
		} else {
			add([]T{v}, true, false)
		}
	}
	add(rest, false, true)
	add(before[len(before)-suffix:], false, false)
	return merged
}
