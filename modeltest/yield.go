package modeltest

import (
	"hash/maphash"
	"math/rand/v2"
	"runtime"
	"strings"
	_ "unsafe" // for go:linkname
)

// Code that was compiled with the command yields shares these variables.
var (
	//go:linkname yieldHook modeltest_yields.hook
	yieldHook func(site uint32) // called before each statement with a number for it, unless it is nil

	//go:linkname yieldsLinked modeltest_yields.linked
	yieldsLinked bool // whether the program has such code
)

// longestYield is the most times that the hook lets other goroutines go first.
const longestYield = 1 << 6

// newYieldHook returns the hook for one run. It synchronizes with no other goroutine, so it hides no data race from
// the race detector.
//
// Half of the hooks yield at random moments. The others hold every goroutine at a few random statements, because
// many bugs need several goroutines in the same narrow window.
func newYieldHook() func(site uint32) {
	if rand.IntN(2) == 0 {
		// One statement in n yields, with n from 2 to 32. Short calls need many yields, and long ones few.
		n := uint64(2) << rand.IntN(5)
		return func(uint32) {
			if rand.Uint64N(n) == 0 {
				yield(1 << rand.IntN(6)) // 1 to 32 times
			}
		}
	}
	// The hash selects one statement in 4 to 32, the same ones for all goroutines. Others yield rarely and briefly.
	seed, sparse := maphash.MakeSeed(), uint64(4)<<rand.IntN(4)
	return func(site uint32) {
		if maphash.Comparable(seed, site)%sparse == 0 {
			yield(longestYield/2 + rand.IntN(longestYield/2))
		} else if rand.IntN(16) == 0 {
			yield(1)
		}
	}
}

// yield lets other goroutines go first, several times.
func yield(times int) {
	for range times {
		runtime.Gosched()
	}
}

// withYields returns the commands that run go test with yields. The environment may be empty.
func withYields(environment, arguments string) string {
	const command = "mc/modeltest/yields"
	return "go build -o yields " + command + "\n" + strings.TrimSpace(environment+` go test -toolexec="$PWD/yields" `+arguments)
}
