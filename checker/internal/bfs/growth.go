package bfs

import (
	"bytes"
	"slices"

	"mc/internal/machine/memory"
)

// describeGrowth names the field and action that keep an incomplete search growing, or returns "".
// This finds counters without a bound.
//
// It compares samples of early states with late states, those of the last level. It names the field that most often
// has a new value in the late states, and the action that changes this field most often.
func (s *search) describeGrowth(lastLevel int) string {
	var early [][]byte
	// Leave out the last quarter of the levels, in which a counter can reach values that no early state has.
	// There may be millions of levels, so the gaps between the sampled ones grow.
	for level := 0; 4*level <= 3*lastLevel; level += level/4 + 1 {
		early = append(early, s.sample(level)...)
	}
	late := s.sample(lastLevel)
	field, mostNew := 0, 0
	for i := range s.m.FieldNames() {
		if n := s.countNewValues(i, early, late); n > mostNew {
			field, mostNew = i, n
		}
	}
	if mostNew == 0 {
		return ""
	}
	text := "field " + s.m.FieldNames()[field]
	// Steps may be slow, so expand only the deepest of the early samples.
	const fraction, atLeast = 64, 16
	expanded := min(len(early), s.set.Len()/fraction+atLeast)
	changes := s.countChanges(early[len(early)-expanded:], field)
	if most := slices.Max(changes); most > 0 {
		text += " and action " + s.m.Actions[slices.Index(changes, most)].Name
	}
	return text
}

// countNewValues returns the number of late states in which a field has a value that it has in no early state.
func (s *search) countNewValues(field int, early, late [][]byte) (n int) {
	known := map[string]bool{}
	for _, state := range early {
		known[string(s.m.FieldBytes(field, state))] = true
	}
	for _, state := range late {
		if !known[string(s.m.FieldBytes(field, state))] {
			n++
		}
	}
	return n
}

// sample returns evenly spaced states of a level. If states are large or have many fields, it returns fewer.
func (s *search) sample(level int) (states [][]byte) {
	// The caller keeps the samples of many levels, and compares each field.
	const leastStates, mostStates, mostFields, mostBytes = 16, 1 << 10, 1 << 15, 1 << 18
	byFields := mostFields / (len(s.m.FieldNames()) + 1) // there may be no fields
	byBytes := mostBytes / s.m.StateBytes
	size := max(leastStates, min(mostStates, byFields, byBytes))
	step := s.levelSize(level)/size + 1
	for writer, first := range s.levelStarts[level] {
		end := s.levelStarts[level+1][writer]
		for n := first; n < end; n += step {
			state := memory.Bytes(make([]uint64, s.m.StateBytes/memory.WordBytes))
			s.set.Read(s.sequences[writer].Ref(n), state)
			states = append(states, state)
		}
	}
	return states
}

// countChanges takes all steps from the given states. It counts, by action, the steps that change the field.
func (s *search) countChanges(states [][]byte, field int) []int {
	counts := make([]int, len(s.m.Actions))
	for _, state := range states {
		next := s.workers[0].Successors(state)
		for i, l := range next.Labels {
			if !bytes.Equal(s.m.FieldBytes(field, next.State(i)), s.m.FieldBytes(field, state)) {
				counts[s.m.ActionOf(l)]++
			}
		}
	}
	return counts
}
