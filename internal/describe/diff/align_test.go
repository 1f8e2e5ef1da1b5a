package diff

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestAlign(t *testing.T) {
	for _, c := range [][3]string{
		{"ab", "aba", "ab+a"}, {"a", "aa", "a+a"}, {"aba", "ba", "-aba"}, {"aba", "ab", "ab-a"},
		{"ab", "ba", "-ab+a"}, {"abc", "xby", "-a+xb-c+y"}, {"", "a", "+a"}, {"a", "", "-a"},
	} {
		got := ""
		for _, e := range Align([]rune(c[0]), []rune(c[1])) {
			if e.Removed {
				got += "-"
			} else if e.Added {
				got += "+"
			}
			got += string(e.Value)
		}
		if got != c[2] {
			t.Errorf("%s to %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

// TestAlignKeepsBothLists also checks that sorted lists lose and gain no equal elements, as sets
// and bags need.
func TestAlignKeepsBothLists(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 5000 {
		var lists, got [2][]int
		queue := random.IntN(2) == 0
		for i := range lists {
			for range random.IntN(6) {
				lists[i] = append(lists[i], random.IntN(3))
			}
			if !queue {
				slices.Sort(lists[i])
			}
		}
		merged := Align(lists[0], lists[1])
		for _, e := range merged {
			if !e.Added {
				got[0] = append(got[0], e.Value)
			}
			if !e.Removed {
				got[1] = append(got[1], e.Value)
			}
			if !queue && e.Added && slices.Contains(merged, Element[int]{Value: e.Value, Removed: true}) {
				t.Fatalf("%v: got %v, which removes and adds %d", lists, merged, e.Value)
			}
		}
		if !slices.Equal(got[0], lists[0]) || !slices.Equal(got[1], lists[1]) {
			t.Fatalf("%v: got %v", lists, merged)
		}
	}
}
