package bfs

import (
	"bytes"
	"slices"

	"mc/internal/memory"
)

// growth compares a sample of the last level with samples of the first three quarters
// of all levels. It names the field with the most new values, and the action that
// changes it most often. This finds counters without a limit.
func (s *search) growth(last int) string {
	var early [][]byte
	for index := 0; 4*index <= 3*last; index += index/4 + 1 {
		early = append(early, s.sample(index)...)
	}
	late, field, most := s.sample(last), 0, 0
	for i := range s.m.FieldNames() {
		known, fresh := map[string]bool{}, 0
		for _, state := range early {
			known[string(s.m.FieldBytes(i, state))] = true
		}
		for _, state := range late {
			if !known[string(s.m.FieldBytes(i, state))] {
				fresh++
			}
		}
		if fresh > most {
			field, most = i, fresh
		}
	}
	if most == 0 {
		return ""
	}
	few := min(len(early), s.set.Len()/64+16) // since steps may be slow
	text, changes := "field "+s.m.FieldNames()[field], s.changes(early[len(early)-few:], field)
	if most := slices.Max(changes); most > 0 {
		text += " and action " + s.m.Actions[slices.Index(changes, most)].Name
	}
	return text
}

// sample returns evenly spaced states of a level.
func (s *search) sample(index int) (states [][]byte) {
	most := max(16, min(1<<10, 1<<15/(len(s.m.FieldNames())+1), 1<<18/s.m.StateBytes))
	step := s.levelSize(index)/most + 1
	for owner, first := range s.levels[index] {
		for seq := first; seq < s.levels[index+1][owner]; seq += step {
			state := memory.Bytes(make([]uint64, s.m.StateBytes/memory.WordBytes))
			s.set.Read(s.known[owner].Ref(seq), state)
			states = append(states, state)
		}
	}
	return states
}

// changes returns for each action the number of steps from the states that change a field.
func (s *search) changes(states [][]byte, field int) []int {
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
