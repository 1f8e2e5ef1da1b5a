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

// outside starts f on a goroutine that belongs to no bubble.
func outside(f func()) {
	// Only cleanup functions are certain to run outside of all bubbles.
	runtime.AddCleanup(new([64]byte), func(int) { go f() }, 0)
	runtime.GC()
}

// patience is the real time without progress after which watch looks for the reason.
var patience = 2 * time.Second

// watch ends the process if the clock of the bubble stands still, because a goroutine runs forever or
// waits for something that testing/synctest does not control, such as a sync.Mutex. Neither Drive nor
// the bubble can end then.
func (d *driver) watch() (stop func()) {
	var stopped atomic.Bool
	outside(func() {
		const looks = 4
		stacks := ""
		for last, same := int64(0), 0; !stopped.Load(); time.Sleep(patience / looks) {
			if now := d.progress.Load(); now != last {
				last, same, stacks = now, 0, ""
			} else if same++; same >= looks {
				before, late := stacks, same >= 30*looks
				if stacks = d.frozen(late); stacks != "" && (stacks == before || late) {
					d.abort(stacks)
				}
			}
		}
	})
	return func() { stopped.Store(true) }
}

// frozen returns the stacks of the goroutines that stop the clock of the bubble. Unless it is late, it returns
// "" if one of them may still go on, because it does not wait for a lock.
func (d *driver) frozen(late bool) string {
	name := regexp.MustCompile(d.bubble + `\b`)
	frozen := goroutines(func(head string) bool { return name.MatchString(head) && !strings.Contains(head, "durable") })
	if !late && slices.ContainsFunc(frozen, func(stack string) bool { return !strings.Contains(stack, " [sync.") }) {
		return ""
	}
	return strings.Join(frozen, "\n\n")
}

// abort reports the current behaviour and ends the process.
func (d *driver) abort(stacks string) {
	b := d.playing.Load()
	if b == nil {
		return
	}
	where, _ := b.calling.Load().(string)
	b.failure = &failure{kind: freezes, where: where, detail: "The clock stands still while a goroutine runs, or waits for a sync.Mutex or for I/O. So the test\n" +
		"cannot go on. If this is only a long wait, test without testing/synctest.\n\n" + stacks}
	fmt.Printf("--- FAIL: %s\n    %s\n", d.t.Name(), strings.ReplaceAll(d.describe(shrunk{behaviour: b}), "\n", "\n    "))
	os.Exit(1)
}

// Bubble runs f like synctest.Test, but goroutines of the system may be left when f returns. Some libraries have
// goroutines that nobody can stop.
func Bubble(t *testing.T, f func(t *testing.T)) {
	ended := make(chan any)
	go func() {
		defer func() { ended <- recover() }()
		synctest.Test(t, f)
	}()
	if p := <-ended; p != nil && !strings.Contains(fmt.Sprint(p), "blocked goroutines remain") {
		panic(p)
	}
	if t.Failed() {
		t.FailNow()
	}
}
