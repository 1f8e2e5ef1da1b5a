package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/term"

	"mc/checker"
	"mc/internal/describe/plain"
	"mc/internal/machine"
)

// eraseLine is the escape sequence that erases the current line of a terminal.
const eraseLine = "\r\x1b[K"

// progress prints the progress of a search: on a terminal as a line that is updated, otherwise as
// a line every ten seconds.
type progress struct {
	*search
	w             io.Writer
	terminalWidth int           // 0 if w is no terminal
	interval      time.Duration // between lines
	memory        func() int64  // returns the bytes of the process, or 0 if they are unknown

	printed  checker.Progress // in the last line
	elapsed  time.Duration    // at the last update
	reported int              // number of elements of Found that were reported
}

func newProgress(s *search, w io.Writer) *progress {
	p := &progress{search: s, w: w, interval: 10 * time.Second, memory: peakMemory}
	if f, ok := w.(*os.File); ok && isTerminal(f) {
		p.interval, p.terminalWidth = time.Second/4, columns
		if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 0 {
			p.terminalWidth = width
		}
	}
	return p
}

// erase erases the line on a terminal, if one was printed.
func (p *progress) erase() {
	if p.terminalWidth > 0 && p.printed.Elapsed > 0 {
		fmt.Fprint(p.w, eraseLine)
	}
}

// update prints new violations, and a line if one is due.
func (p *progress) update(now checker.Progress) {
	// With symmetry or on disk, some properties need a second search. It counts time and violations from zero.
	secondSearch := now.Elapsed < p.elapsed || len(now.Found) < p.reported
	if secondSearch {
		p.erase()
		p.printed, p.reported = checker.Progress{}, 0
	}
	p.elapsed = now.Elapsed
	p.reportViolations(now)
	if now.Elapsed-p.printed.Elapsed < p.interval {
		return
	}
	line := p.line(now)
	if p.terminalWidth > 0 {
		// Leave the last column free: a line that wraps cannot be erased.
		fmt.Fprint(p.w, eraseLine, line[:min(len(line), p.terminalWidth-1)])
	} else {
		fmt.Fprintf(p.w, "%s: %s\n", program, line)
	}
	p.printed = now
}

// reportViolations prints the properties that have been violated since the last call, if the search takes
// more than a second. Their counterexamples are printed when it ends.
func (p *progress) reportViolations(now checker.Progress) {
	if now.Elapsed < time.Second {
		return
	}
	for _, found := range now.Found[p.reported:] {
		if property := &p.machine.Properties[found.Property]; property.Kind != machine.Witness {
			p.erase()
			fmt.Fprintf(p.w, "%s: %s: %s: violated, %s; still searching\n", program, p.search, property.Name, plain.Count(found.Steps, "step"))
		}
	}
	p.reported = len(now.Found)
}

// line returns the progress line. The rate is that since the last line.
func (p *progress) line(now checker.Progress) string {
	if now.Walks > 0 { // a simulation
		return fmt.Sprintf("%s: %s simulated, %s", p.search, plain.Count(now.Walks, "behaviour"), plain.Count(now.Generated, "step"))
	}
	interval := max(now.Elapsed-p.printed.Elapsed, time.Nanosecond)
	rate := uint64(float64(now.Distinct-p.printed.Distinct) / interval.Seconds())
	memory := humanize.IBytes(uint64(cmp.Or(p.memory(), now.Memory)))
	return fmt.Sprintf("%s: %s states, depth %d, %s/s, frontier %s, %s",
		p.search, plain.Number(now.Distinct), now.Depth, plain.Number(rate), plain.Number(now.Frontier), memory)
}
