package spec

import (
	"math/bits"
	"slices"
	"strings"
	"testing"

	"mc/internal/test/testenv"
	"mc/model/story"
)

// message is a message of Paxos commit. Which fields it has depends on its kind.
type message struct {
	kind                byte
	ins, acc, bal, mbal int8
	val                 byte
}

const (
	phase1a = iota
	phase1b
	phase2a
	phase2b
	commit
	abort
)

// messages is a set of messages: bit i stands for the i-th element of a growing list.
type messages [4]uint64

type paxosState struct {
	rm  [2]byte
	acc [2][4]struct { // aState
		mbal, bal int8
		val       byte
	}
	msgs messages
}

// TestTLC counts the states of the published scenario of Paxos commit. TLC generates a state again
// for every combination of ballots and majorities for which Decide finds a decision, so the test
// counts these too.
func TestTLC(t *testing.T) {
	if testenv.Short() {
		t.Skip("large")
	}
	got, more := paxosCommit(2, 3, 1)
	if want := (graph{1321761, 15242979, 28}); got != want || got.generated+more != 16959159 {
		t.Errorf("got %+v, %d as TLC counts, want %+v, 16959159", got, got.generated+more, want)
	}
}

func paxosTwin(set story.Settings) graph {
	g, _ := paxosCommit(int8(number(set, "rms")), int8(number(set, "acceptors")), int8(number(set, "ballots")))
	return g
}

// paxosCommit is the specification PaxosCommit in the appendix of the paper. The second result
// is the number of additional reasons why Decide is enabled.
func paxosCommit(rms, acceptors, last int8) (g graph, more uint64) {
	var known []message
	index := map[message]int{}
	bit := func(m message) (word int, mask uint64) {
		i, ok := index[m]
		if !ok {
			i = len(known)
			index[m] = i
			known = append(known, m)
		}
		return i / 64, 1 << (i % 64)
	}
	sent := func(s *paxosState, m message) bool {
		word, mask := bit(m)
		return s.msgs[word]&mask != 0
	}
	send := func(s *paxosState, m message) {
		word, mask := bit(m)
		s.msgs[word] |= mask
	}
	each := func(s *paxosState, kind byte, f func(m message)) {
		for i, m := range known {
			if m.kind == kind && s.msgs[i/64]>>(i%64)&1 != 0 {
				f(m)
			}
		}
	}
	var majorities [][]int8
	for set := range 1 << acceptors {
		if int8(bits.OnesCount(uint(set))) == acceptors/2+1 {
			var members []int8
			for a := range acceptors {
				if set>>a&1 != 0 {
					members = append(members, a)
				}
			}
			majorities = append(majorities, members)
		}
	}
	// decided counts the ballots and majorities that contain a decision.
	decided := func(s *paxosState, r int8, v byte) (ways int) {
		for b := range last + 1 {
			for _, ms := range majorities {
				if !slices.ContainsFunc(ms, func(a int8) bool {
					return !sent(s, message{kind: phase2b, ins: r, acc: a, bal: b, val: v})
				}) {
					ways++
				}
			}
		}
		return ways
	}

	next := func(s paxosState, to func(paxosState)) {
		commits, aborts := 1, 0
		for r := range rms {
			commits *= decided(&s, r, 'p')
			aborts += decided(&s, r, 'a')
			if s.rm[r] == 'w' {
				for _, v := range []byte{'p', 'a'} {
					t := s
					t.rm[r] = v
					send(&t, message{kind: phase2a, ins: r, val: v})
					to(t)
				}
			}
			for kind, phase := range map[byte]byte{commit: 'c', abort: 'a'} {
				if sent(&s, message{kind: kind}) {
					t := s
					t.rm[r] = phase
					to(t)
				}
			}
			for b := int8(1); b <= last; b++ {
				t := s
				send(&t, message{kind: phase1a, ins: r, bal: b})
				to(t)
				proposed := false
				each(&s, phase2a, func(m message) { proposed = proposed || m.ins == r && m.bal == b })
				for _, ms := range majorities {
					voters, maxbal, val := 0, int8(-1), byte('a')
					each(&s, phase1b, func(m message) {
						if m.ins == r && m.mbal == b && slices.Contains(ms, m.acc) {
							voters++
							if m.bal > maxbal {
								maxbal, val = m.bal, m.val
							}
						}
					})
					if !proposed && voters == len(ms) {
						t := s
						send(&t, message{kind: phase2a, ins: r, bal: b, val: val})
						to(t)
					}
				}
			}
		}
		for kind, ways := range map[byte]int{commit: commits, abort: aborts} {
			if ways > 0 {
				t := s
				send(&t, message{kind: kind})
				to(t)
				more += uint64(ways - 1)
			}
		}
		for a := range acceptors {
			each(&s, phase1a, func(m message) {
				if at := s.acc[m.ins][a]; at.mbal < m.bal {
					t := s
					t.acc[m.ins][a].mbal = m.bal
					send(&t, message{kind: phase1b, ins: m.ins, acc: a, mbal: m.bal, bal: at.bal, val: at.val})
					to(t)
				}
			})
			each(&s, phase2a, func(m message) {
				if s.acc[m.ins][a].mbal <= m.bal {
					t := s
					at := &t.acc[m.ins][a]
					at.mbal, at.bal, at.val = m.bal, m.bal, m.val
					send(&t, message{kind: phase2b, ins: m.ins, acc: a, bal: m.bal, val: m.val})
					to(t)
				}
			})
		}
	}

	var init paxosState
	for r := range rms {
		init.rm[r] = 'w'
		for a := range acceptors {
			init.acc[r][a].bal, init.acc[r][a].val = -1, 'n'
		}
	}
	return measure([]paxosState{init}, next), more
}

// petersonTwin models the lock with a level, a victim and a program counter for each
// process, numbered from 1.
func petersonTwin(set story.Settings) graph {
	type state struct {
		line   [7]string
		target [7]int // local variable of the process: the level it tries to enter
		level  [7]int
		last   [7]int
	}
	n := number(set, "procs")
	next := func(s state, to func(state)) {
		for i := 1; i <= n; i++ {
			t := s
			switch s.line[i] {
			case "":
				t.line[i], t.target[i] = "raise", 1
			case "raise":
				t.level[i], t.line[i] = s.target[i], "name"
			case "name":
				t.last[s.target[i]], t.line[i] = i, "wait"
			case "wait":
				others := false
				for k := 1; k <= n; k++ {
					others = others || k != i && s.level[k] >= s.target[i]
				}
				if others && s.last[s.target[i]] == i {
					continue
				}
				if s.target[i] == n-1 {
					t.line[i] = "critical"
				} else {
					t.line[i] = "raise"
					t.target[i]++
				}
			case "critical":
				t.level[i], t.target[i], t.line[i] = 0, 0, ""
			}
			to(t)
		}
	}
	return measure([]state{{}}, next)
}

// electionTwin represents each channel as text with a letter for each message. Capital
// letters are announcements.
func electionTwin(set story.Settings) graph {
	type state struct {
		number, role [7]byte
		leader       [7]byte
		channel      [7]string
	}
	n := number(set, "procs")
	var init []state
	var orders func(prefix, rest string)
	orders = func(prefix, rest string) {
		if rest == "" {
			s := state{}
			copy(s.number[:], prefix)
			init = append(init, s)
		}
		for i := range rest {
			orders(prefix+rest[i:i+1], rest[:i]+rest[i+1:])
		}
	}
	orders("a", "bcdefg"[:n-1])

	next := func(s state, to func(state)) {
		for p := range n {
			from := (p + n - 1) % n
			me := s.number[p]
			if s.role[p] == 0 {
				t := s
				t.role[p] = 'c'
				t.channel[p] += string(me)
				to(t)
			}
			if s.channel[from] == "" {
				continue
			}
			m := s.channel[from][:1]
			t := s
			t.channel[from] = s.channel[from][1:]
			who, announcement := strings.ToLower(m)[0], m != strings.ToLower(m)
			switch {
			case announcement && who == me: // the announcement came back
			case announcement:
				t.leader[p] = who
				t.channel[p] += m
			case who > me:
				t.role[p] = 'r'
				t.channel[p] += m
			case who == me:
				t.role[p], t.leader[p] = 'l', me
				t.channel[p] += strings.ToUpper(m)
			case s.role[p] == 0: // the process starts first
				continue
			}
			to(t)
		}
	}
	return measure(init, next)
}

// chandyLamportTwin represents channels as text: t is a token, and m a marker. It keeps what each
// process has recorded of itself and of its channels, and which channels it still records.
func chandyLamportTwin(set story.Settings) graph {
	type state struct {
		tokens    [3]int
		channel   [3][3]string // by sender and receiver
		itself    [3]string    // recorded tokens of the process, or ""
		recording [3][3]bool
		recorded  [3][3]string
	}
	n := number(set, "procs")
	record := func(s *state, p int) {
		s.itself[p] = "tokens: " + strings.Repeat("t", s.tokens[p])
		for q := range n {
			if q != p {
				s.recording[q][p] = true
				s.channel[p][q] += "m"
			}
		}
	}
	next := func(s state, to func(state)) {
		for p := range n {
			if s.itself[p] == "" {
				t := s
				record(&t, p)
				to(t)
			}
			for q := range n {
				if q != p && s.tokens[p] > 0 {
					t := s
					t.tokens[p]--
					t.channel[p][q] += "t"
					to(t)
				}
				if s.channel[q][p] == "" {
					continue
				}
				t := s
				t.channel[q][p] = s.channel[q][p][1:]
				if s.channel[q][p][0] == 't' {
					t.tokens[p]++
					if s.recording[q][p] {
						t.recorded[q][p] += "t"
					}
				} else {
					if s.itself[p] == "" {
						record(&t, p)
					}
					t.recording[q][p] = false
				}
				to(t)
			}
		}
	}
	return measure([]state{{tokens: [3]int{number(set, "tokens")}}}, next)
}
