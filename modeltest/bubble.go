package modeltest

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// bubbleOf returns the name of the testing/synctest bubble that the caller runs in, or "".
func bubbleOf() string {
	var head [128]byte // goroutine 21 [running, synctest bubble 1]:
	return bubbleName.FindString(string(head[:runtime.Stack(head[:], false)]))
}

var bubbleName = regexp.MustCompile(`synctest bubble \d+`)

// outside starts f on a goroutine that belongs to no testing/synctest bubble, and so uses the real clock. A go
// statement would not do: its goroutine joins the bubble of the caller.
func outside(f func()) {
	// Only cleanup functions are certain to run outside of all bubbles. So attach one to an object that is
	// garbage at once, and is too large to share its memory block with others.
	runtime.AddCleanup(new([64]byte), func(int) { go f() }, 0)
	runtime.GC()
}

// patience is the real time without progress after which watch looks for the reason.
var patience = 2 * time.Second

// watch ends the process if the simulated clock of the test's testing/synctest bubble stands still. That happens if a
// goroutine runs forever, or waits for something that synctest does not control, such as a sync.Mutex. No timeout can
// fire then, so the test would hang.
//
// It polls from outside the bubble, in real time, until stop is called.
func (d *driver) watch() (stop func()) {
	var stopped atomic.Bool
	outside(func() {
		// A poll is idle if no call into the system has finished since the last one. These count idle polls in a row.
		const (
			suspicious = 4               // from here on, inspect the goroutines
			hopeless   = 30 * suspicious // from here on, even a running goroutine counts as stuck
		)
		interval := patience / suspicious
		lastCalls, idlePolls, lastStacks := int64(0), 0, ""
		for ; !stopped.Load(); time.Sleep(interval) {
			if calls := d.callsMade.Load(); calls != lastCalls {
				lastCalls, idlePolls, lastStacks = calls, 0, ""
				continue
			}
			idlePolls++
			if idlePolls < suspicious {
				continue
			}
			givenUp := idlePolls >= hopeless
			stacks := d.frozen(givenUp)
			if stacks != "" && (stacks == lastStacks || givenUp) {
				d.abort(stacks)
			}
			lastStacks = stacks
		}
	})
	return func() { stopped.Store(true) }
}

// frozen returns the stacks of the goroutines that stop the simulated clock of a testing/synctest bubble. That clock
// advances only when all goroutines of the bubble are "durably" blocked, and waiting for a lock does not count.
//
// If one of these goroutines waits for no lock, it may just be slow. frozen then returns "", unless the caller has
// given up waiting.
func (d *driver) frozen(givenUp bool) string {
	inBubble := regexp.MustCompile(d.bubble + `\b`)
	stopsClock := func(head string) bool { return inBubble.MatchString(head) && !strings.Contains(head, "durable") }
	stacks := goroutines(stopsClock)
	// The status of a goroutine that waits for a lock looks like [sync.Mutex.Lock].
	mayGoOn := func(stack string) bool { return !strings.Contains(stack, " [sync.") }
	if !givenUp && slices.ContainsFunc(stacks, mayGoOn) {
		return ""
	}
	return strings.Join(stacks, "\n\n")
}

// abort reports the current behaviour as failed, with the stacks that stop the clock, and ends the process.
func (d *driver) abort(stacks string) {
	b := d.playing.Load()
	if b == nil {
		return
	}
	lastCall, _ := b.calling.Load().(string)
	const why = "The clock stands still while a goroutine runs, or waits for a sync.Mutex or for I/O. So the test\n" +
		"cannot go on. If this is only a long wait, test without testing/synctest.\n\n"
	b.failure = &failure{kind: freezes, where: lastCall, detail: why + stacks}
	fmt.Printf("--- FAIL: %s\n    %s\n", d.t.Name(), strings.ReplaceAll(d.failureMessage(counterexample{behaviour: b}), "\n", "\n    "))
	os.Exit(1)
}

// Bubble runs f like [synctest.Test], but goroutines of the system may be left when f returns. Some libraries have
// goroutines that nobody can stop. It ends the test if f fails it, and passes on any other panic.
func Bubble(t *testing.T, f func(t *testing.T)) {
	ended := make(chan any)
	go func() {
		defer func() { ended <- recover() }()
		synctest.Test(t, f)
	}()
	// The runtime has no exported value for this panic, so only its text identifies it.
	if p := <-ended; p != nil && !strings.Contains(fmt.Sprint(p), "blocked goroutines remain") {
		panic(p)
	}
	if t.Failed() {
		t.FailNow()
	}
}
