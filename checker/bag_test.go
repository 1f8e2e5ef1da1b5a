package checker

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

// letter is a message with padding.
type letter struct {
	To   uint8
	Text int16
}

const kinds, room = 4, 3 // different letters, and letters on their way

// mail is a network of letters in a bag. counted is the same network with the number of
// letters of each kind.
type (
	mail struct {
		At  uint8
		Net model.Bag[letter, [room]letter]
	}
	counted struct {
		At  uint8
		Net [kinds]uint8
	}
)

// mailDefinitions returns two specs of the same random network.
func mailDefinitions(r *rand.Rand) (bags, counts *model.Definition) {
	var letters [kinds]letter
	for i := range letters {
		letters[i] = letter{uint8(i % 2), int16(300 * (i - 2))}
	}
	const places = 3
	type rule struct {
		guard              [places]bool
		takes, adds, moves int
		once               bool
	}
	var rules []rule
	for range 2 + r.IntN(7) {
		u := rule{takes: r.IntN(kinds+2) - 2, adds: r.IntN(kinds+1) - 1, moves: r.IntN(places), once: r.IntN(2) == 0}
		for i := range u.guard {
			u.guard[i] = r.IntN(3) > 0
		}
		rules = append(rules, u)
	}
	full := r.IntN(places)
	bag, count := &model.Spec[mail]{Init: []mail{{}}}, &model.Spec[counted]{Init: []counted{{}}}
	total := func(s *counted) (n int) {
		for _, k := range s.Net {
			n += int(k)
		}
		return n
	}
	for i, u := range rules {
		bag.Actions = append(bag.Actions, model.Act(fmt.Sprint("A", i),
			func(s *mail) bool {
				return u.guard[s.At] && (s.Net.Len() < room || u.adds < 0) &&
					(u.takes < 0 || s.Net.Has(letters[u.takes]))
			},
			func(s *mail) {
				s.At = uint8(u.moves)
				if u.takes >= 0 {
					s.Net.Remove(letters[u.takes])
				}
				if u.adds >= 0 && u.once {
					s.Net.Include(letters[u.adds])
				} else if u.adds >= 0 {
					s.Net.Add(letters[u.adds])
				}
			}))
		count.Actions = append(count.Actions, model.Act(fmt.Sprint("A", i),
			func(s *counted) bool {
				return u.guard[s.At] && (total(s) < room || u.adds < 0) && (u.takes < 0 || s.Net[u.takes] > 0)
			},
			func(s *counted) {
				s.At = uint8(u.moves)
				if u.takes >= 0 {
					s.Net[u.takes]--
				}
				if u.adds >= 0 && (!u.once || s.Net[u.adds] == 0) {
					s.Net[u.adds]++
				}
			}))
	}
	bag.Properties = []model.Property[mail]{
		model.Always("Room", func(s *mail) bool { return s.Net.Len() < room || int(s.At) != full }),
		model.DeadlockFree[mail]("D"),
	}
	count.Properties = []model.Property[counted]{
		model.Always("Room", func(s *counted) bool { return total(s) < room || int(s.At) != full }),
		model.DeadlockFree[counted]("D"),
	}
	return model.Define("bags", "", func(*model.Config) *model.Spec[mail] { return bag }),
		model.Define("counts", "", func(*model.Config) *model.Spec[counted] { return count })
}

// TestBags compares random networks in bags with networks in counters: the search of the
// former with the naive checker on the latter.
func TestBags(t *testing.T) {
	machines := testenv.Size(300, 3000)
	violated, largest := 0, uint64(0)
	for seed := range uint64(machines) {
		bags, counts := mailDefinitions(rand.New(rand.NewPCG(seed, 5)))
		m := machineOf(t, bags, model.Selection{})
		agree(t, fmt.Sprint("seed ", seed), m, 1, 2)
		got, want := naiveCheck(m,
			allProperties(m)), naiveCheck(machineOf(t, counts, model.Selection{}), allProperties(m))
		if got.distinct != want.distinct || got.generated != want.generated || got.depth != want.depth {
			t.Fatalf("seed %d: got %d distinct, %d generated, depth %d, want %d, %d, %d", seed,
				got.distinct, got.generated, got.depth, want.distinct, want.generated, want.depth)
		}
		for p, v := range want.verdicts {
			if got.verdicts[p] != v {
				t.Fatalf("seed %d: %s: got %s, want %s", seed, m.Properties[p].Name, got.verdicts[p], v)
			}
			if v == result.Violated {
				violated++
			}
		}
		largest = max(largest, want.distinct)
	}
	if violated < machines/10 || largest < 50 {
		t.Errorf("%d violations, at most %d states: the machines are too similar", violated, largest)
	}
}
