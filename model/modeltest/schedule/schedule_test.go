package schedule

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

var seed = flag.Uint64("seed", 1, "seed of random programs")

// shared is what random programs work on.
type shared struct {
	locks  [2]sync.Mutex
	rw     sync.RWMutex
	full   chan int // buffered
	meet   chan int
	n      [2]atomic.Int32
	plain  int // guarded by rw
	group  sync.WaitGroup
	cond   *sync.Cond
	once   sync.Once
	plain2 int // set by once
}

// instruction does something and returns what it has seen.
type instruction func(s *shared, me int) int

func randomInstruction(r *rand.Rand, dones *int, first bool) instruction {
	i, v := r.IntN(2), r.IntN(9)
	lock := func(s *shared, me int) int {
		Lock("lock", &s.locks[i])
		defer Unlock("unlock", &s.locks[i])
		At("add", &s.n[i])
		return int(s.n[i].Add(1))
	}
	switch []int{0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 7, 8, 8, 9, 10, 11, 12, 13, 14, 15, 16, 16, 17, 17}[r.IntN(24)] {
	case 0:
		return lock
	case 1: // two locks, one within the other
		return func(s *shared, me int) int {
			Lock("outer", &s.locks[1-i])
			defer Unlock("unlock", &s.locks[1-i])
			return lock(s, me)
		}
	case 2:
		return func(s *shared, _ int) int { Send("full <-", s.full)(v); return 0 }
	case 3:
		return func(s *shared, _ int) int { return Recv("<-full", s.full) }
	case 4:
		return func(s *shared, _ int) int { Send("meet <-", s.meet)(v); return 0 }
	case 5:
		return func(s *shared, _ int) int { return Recv("<-meet", s.meet) }
	case 6:
		return func(s *shared, _ int) int {
			c, d := RecvC(s.meet), SendC(s.full)(v)
			return 10*Select("select", i == 0, c, d) + c.V
		}
	case 7:
		return func(s *shared, _ int) int { return Select("try", true, SendC(s.meet)(v)) }
	case 8:
		return func(s *shared, _ int) int { return int(Reads("load", &s.n[i]).Load()) }
	case 9:
		return func(s *shared, _ int) int {
			Lock("lock", &s.locks[0])
			defer Unlock("unlock", &s.locks[0])
			if Reads("load", &s.n[0]).Load() == 0 {
				CondWait("cond wait", s.cond)
			}
			return int(s.n[0].Load())
		}
	case 10:
		return func(s *shared, _ int) int { Signal("signal", s.cond); return 0 }
	case 11:
		return func(s *shared, _ int) int { Broadcast("broadcast", s.cond); return 0 }
	case 12:
		*dones++
		return func(s *shared, _ int) int { Done("done", &s.group); return 0 }
	case 13:
		return func(s *shared, _ int) int { Wait("wait", &s.group); return int(Reads("load", &s.n[i]).Load()) }
	case 14:
		return func(s *shared, _ int) int {
			if first { // only one goroutine may wait for all others
				Idle("idle")
			}
			return int(Reads("load", &s.n[i]).Load())
		}
	case 15:
		return func(s *shared, _ int) int {
			OnceDo("once", &s.once, func() { s.plain2 = int(Reads("load", &s.n[i]).Load()) })
			return s.plain2
		}
	case 16:
		return func(s *shared, _ int) int {
			RLock("rlock", &s.rw)
			defer RUnlock("runlock", &s.rw)
			return s.plain
		}
	default:
		return func(s *shared, _ int) int {
			WLock("wlock", &s.rw)
			defer WUnlock("wunlock", &s.rw)
			s.plain = 10*s.plain + v
			return s.plain
		}
	}
}

// outcomes returns all results of a program.
func outcomes(t *testing.T, dones int, program [][]instruction, all bool) (map[string]bool, int) {
	found := map[string]bool{}
	runs := 0
	for systematic := (&tree{all: all}); ; {
		seen := make([][]int, len(program))
		s := &searcher{Options: Options{Steps: 2000}, t: t, f: func(*testing.T) {
			x := &shared{full: make(chan int, 1), meet: make(chan int)}
			x.cond = sync.NewCond(&x.locks[0])
			Add("add", &x.group, dones)
			for i, instructions := range program {
				g := Spawn("go")
				go func() {
					defer g.Start()()
					for _, do := range instructions {
						seen[i] = append(seen[i], do(x, i))
					}
				}()
			}
		}}
		s.Leaks = true
		r := s.try(systematic)
		if runs++; systematic.lost {
			t.Fatal("not deterministic")
		}
		if len(r.all) > 0 && !r.ended {
			found[fmt.Sprint(seen, kindOf(r.fault))] = true
		}
		if !systematic.advance() || runs == most {
			return found, runs
		}
	}
}

const most = 4000 // schedules of a program

// TestReduction compares the results of random programs with those of a search without reduction.
func TestReduction(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	reduced, whole, results := 0, 0, 0
	for n := range uint64(60) {
		r := rand.New(rand.NewPCG(*seed, n))
		dones := 0
		program := make([][]instruction, 2+r.IntN(2))
		for i := range program {
			for range 1 + r.IntN(4-len(program)+1) {
				program[i] = append(program[i], randomInstruction(r, &dones, i == 0))
			}
		}
		want, all := outcomes(t, dones, program, true)
		if all == most {
			continue
		}
		got, few := outcomes(t, dones, program, false)
		if !maps.Equal(got, want) {
			t.Fatalf("-seed %d, program %d: got %d results, want %d:\n%q\n%q", *seed, n, len(got), len(want), slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
		}
		reduced, whole, results = reduced+few, whole+all, results+len(want)
	}
	t.Logf("%d schedules instead of %d for %d results", reduced, whole, results)
}
