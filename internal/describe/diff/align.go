package diff

// Element is an element of a list before or after a step.
type Element[T any] struct {
	Value          T
	Removed, Added bool
}

// Align merges the lists before and after into one list. Omitting its Added elements gives before,
// and omitting its Removed elements gives after. It keeps a longest common subsequence. Of equal
// elements, the first leaves and the last is new, as in a queue.
func Align[T comparable](before, after []T) (merged []Element[T]) {
	// common[i][j] is the length of that sequence for before[i:] and after[j:].
	common := make([][]int, len(before)+1)
	for i := len(before); i >= 0; i-- {
		common[i] = make([]int, len(after)+1)
		for j := len(after) - 1; j >= 0 && i < len(before); j-- {
			common[i][j] = max(common[i+1][j], common[i][j+1])
			if before[i] == after[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	for i, j := 0, 0; i < len(before) || j < len(after); {
		switch {
		case i < len(before) && common[i+1][j] == common[i][j]:
			merged = append(merged, Element[T]{Value: before[i], Removed: true})
			i++
		case i < len(before) && before[i] == after[j]:
			merged = append(merged, Element[T]{Value: before[i]})
			i++
			j++
		default:
			merged = append(merged, Element[T]{Value: after[j], Added: true})
			j++
		}
	}
	return merged
}
