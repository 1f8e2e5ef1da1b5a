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
	old, now := changedRanges(before, after, queue)
	if old.from != now.from { // the tail of before is the head of after
		add(before[:old.to], true, false)
		add(before[old.to:], false, false)
		add(after[now.from:], false, true)
		return merged
	}
	add(before[:old.from], false, false)
	rest := after[now.from:now.to]
	for _, v := range before[old.from:old.to] {
		if i := slices.Index(rest, v); i >= 0 {
			add(rest[:i], false, true)
			add(rest[i:i+1], false, false)
			rest = rest[i+1:]
		} else {
			add([]T{v}, true, false)
		}
	}
	add(rest, false, true)
	add(before[old.to:], false, false)
	return merged
}

// span is the indices from, …, to-1 of a list.
type span struct{ from, to int }

// changedRanges returns a part of before and a part of after, without which the lists are equal. They lie between
// a common prefix and suffix or, if queue is set and that keeps as many elements, at the front of before and at the end
// of after.
func changedRanges[T comparable](before, after []T, queue bool) (old, now span) {
	shorter := min(len(before), len(after))
	prefix, suffix := 0, 0
	for prefix < shorter && before[prefix] == after[prefix] {
		prefix++
	}
	for prefix+suffix < shorter && before[len(before)-1-suffix] == after[len(after)-1-suffix] {
		suffix++
	}
	for overlap := shorter; queue && overlap >= max(1, prefix+suffix); overlap-- {
		if slices.Equal(before[len(before)-overlap:], after[:overlap]) {
			return span{0, len(before) - overlap}, span{overlap, len(after)}
		}
	}
	return span{prefix, len(before) - suffix}, span{prefix, len(after) - suffix}
}
