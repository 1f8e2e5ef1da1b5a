// Package schedule runs a function under every schedule of its goroutines, one goroutine at a time.
//
// Goroutines stop at points: before operations on channels, locks, atomics and whatever else lets them affect each
// other. The functions in points.go and others.go take the place of these operations. Command race
// (mc/checker/race) writes them into copies of the packages under test.
//
// A controller, a goroutine of the same testing/synctest bubble, waits until all others have stopped. It knows which
// operations are possible, and lets one goroutine go on to its next point. A goroutine never asks for a lock or a
// channel that is not ready, so nothing waits but at points. Time passes when no operation is possible.
//
// Plain reads and writes have no points. Two of them conflict only in a data race, and the race detector finds
// it: the controller hides its own synchronization from it.
package schedule

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Options limits a search.
type Options struct {
	Schedules int           // 0 means 10,000
	Time      time.Duration // 0 means 10 seconds
	Steps     int           // of each schedule; 0 means 2,000
	Package   string        // under test
	Repeat    string        // the only schedule to run, from Result.Schedule
	Early     bool          // whether timers may strike although a goroutine can run
	Ticks     bool          // whether each step takes a microsecond; otherwise, time passes while all goroutines wait
	Leaks     bool          // whether goroutines must not wait forever after the end
}

// Result is the result of a search.
type Result struct {
	Fault    string // what went wrong, or ""
	Steps    string // the steps that led there
	Schedule string // for Options.Repeat
	Always   bool   // whether other schedules have the fault, too
	Runs     int
	Complete bool   // whether all schedules were searched
	Differ   int    // number of schedules in which conflicting operations have different orders
	Cut      string // where a run was cut because it was too long, or ""
	Chance   string // why equal schedules can have different steps, or ""
	Outside  string // what the search cannot control, or ""
}

// searcher is a search for a fault of f.
type searcher struct {
	Options
	t   *testing.T
	f   func(*testing.T)
	res Result

	seed    uint64 // of random numbers
	choices bool   // whether there was ever a choice
	globals globals
}

// Search runs f under many schedules: in turn the next of a systematic search and a random one. It stops at the
// first fault and looks for a simpler schedule that has it.
func Search(t *testing.T, o Options, f func(*testing.T)) Result {
	o.Schedules, o.Steps = cmp.Or(o.Schedules, 10000), cmp.Or(o.Steps, 2000)
	o.Time = cmp.Or(o.Time, 10*time.Second)
	s := &searcher{Options: o, t: t, f: f}
	s.globals.save()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // there is never work for two
	defer watch()()
	if o.Repeat != "" {
		p, seed := parse(o.Repeat)
		s.seed = seed
		s.report(s.try(p))
	} else if r := s.all(); r != nil {
		s.found(r)
	}
	return s.res
}

// racyRuns is the number of random schedules after a complete search. They can find faults that depend on a data
// race, for which there is no other search.
const racyRuns = 30

// all tries different schedules. It returns the first run with a fault, or nil.
func (s *searcher) all() *run {
	systematic := &tree{}
	if s.Early { // time can pass anywhere, so there are too many
		systematic = nil
		if r := s.try(plan(nil)); r.fault != "" {
			return r
		}
	}
	for start := time.Now(); s.res.Runs < s.Schedules && time.Since(start) < s.Time; {
		if systematic != nil {
			r := s.try(systematic)
			if !r.ended {
				s.res.Differ++
			}
			switch {
			case r.fault != "":
				return r
			case systematic.lost:
				s.res.Chance = cmp.Or(s.res.Chance, "the test does not always do the same")
				systematic = nil
			case !systematic.advance():
				s.res.Complete = s.res.Cut == "" && s.res.Chance == ""
				if !s.choices && s.res.Chance == "" {
					return nil
				} else if s.res.Complete {
					s.Schedules = s.res.Runs + racyRuns
				}
				systematic = nil
			}
		}
		if s.res.Runs > 100 || systematic == nil { // small tests are complete by then
			if s.res.Chance != "" {
				s.seed = uint64(s.res.Runs)
			}
			if r := s.try(chance{rand.New(rand.NewPCG(1, uint64(s.res.Runs))), s.res.Runs/2%2 == 0}); r.fault != "" {
				return r
			}
		}
	}
	return nil
}

// failed is the fault of a test that has called Fail.
const failed = "the test failed"

// try runs f once.
func (s *searcher) try(c chooser) *run {
	s.res.Runs++
	r := &run{chooser: c, Options: &s.Options, seed: s.seed}
	r.tree, _ = c.(*tree)
	s.globals.restore()
	InBubble(s.t, "deadlock", func(t *testing.T) {
		running.Store(r)
		defer running.Store(nil)
		r.failed = t.Failed
		r.control(t.Name(), func() { s.f(t) })
	})
	running.Store(nil) // also after a deadlock
	hear()
	s.choices = s.choices || r.choices
	if chance := random.Load(); chance != nil {
		s.res.Chance = *chance
	}
	if r.cut && s.res.Cut == "" {
		s.res.Cut = r.log[len(r.log)-1].at
	}
	return r
}

// InBubble is synctest.Test, but it returns if the test has failed, or if the bubble ends with a panic that
// contains the harmless text.
func InBubble(t *testing.T, harmless string, f func(*testing.T)) {
	ended := make(chan any)
	go func() {
		defer func() { ended <- recover() }()
		synctest.Test(t, f)
	}()
	if p := <-ended; p != nil && !strings.Contains(fmt.Sprint(p), harmless) {
		panic(p)
	}
}

// found reports a fault.
func (s *searcher) found(r *run) {
	const others = 10
	s.res.Always = true
	for n := range uint64(others) {
		s.res.Always = s.res.Always && kindOf(s.try(chance{rand.New(rand.NewPCG(2, n)), false}).fault) == kindOf(r.fault)
	}
	s.report(s.simpler(r))
}

// simpler leaves out deviations from the plan in which each goroutine runs until it waits.
func (s *searcher) simpler(r *run) *run {
	best := r
	start := time.Now()
	for size := max(1, len(best.picks)/2); size > 0; size /= 2 {
		for at := len(best.picks) - size; at > -size && time.Since(start) < s.Time/4; at -= size {
			p := slices.Clone(best.picks)
			p = slices.Delete(p, max(0, at), min(len(p), max(0, at+size)))
			n := s.try(p)
			if n.fault != "" && kindOf(n.fault) == kindOf(r.fault) && len(n.picks) < len(best.picks) {
				best = n
			}
		}
	}
	return best
}

// kindOf returns the first line of a fault.
func kindOf(fault string) string {
	kind, _, _ := strings.Cut(fault, "\n")
	return kind
}

func (s *searcher) report(r *run) {
	s.res.Fault, s.res.Schedule, s.res.Steps = r.fault, r.picks.String(r.seed), r.text()
}

// text lists the steps. A star marks a step of another goroutine although the last one could go on.
func (r *run) text() string {
	var lines []string
	for _, l := range r.log {
		who, mark := "", " "
		if l.g != nil {
			who = fmt.Sprintf("g%d", l.g.id)
		}
		if l.turn {
			mark = "*"
		}
		if l.at != "" {
			lines = append(lines, fmt.Sprintf("%5d %s %-3s %s\n", len(lines)+1, mark, who, l.at))
		}
	}
	const most = 100
	if n := len(lines) - most; n > 0 {
		lines = append([]string{fmt.Sprintf("    … %d steps\n", n)}, lines[n:]...)
	}
	return strings.Join(lines, "")
}

// String returns the plan and the seed of random numbers as text, such as 3:1,8:2@7.
func (p plan) String(seed uint64) string {
	texts := []string{"0:0"}
	for _, d := range p {
		texts = append(texts, fmt.Sprintf("%d:%d", d.turn, d.move))
	}
	text := strings.Join(texts[min(1, len(p)):], ",")
	if seed > 0 {
		text += fmt.Sprintf("@%d", seed)
	}
	return text
}

func parse(text string) (p plan, seed uint64) {
	text, after, _ := strings.Cut(text, "@")
	seed, _ = strconv.ParseUint(after, 10, 64)
	for _, part := range strings.Split(text, ",") {
		var d deviation
		fmt.Sscanf(part, "%d:%d", &d.turn, &d.move)
		p = append(p, d)
	}
	return p, seed
}
