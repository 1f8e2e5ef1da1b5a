package cli

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/term"

	"mc/checker"
	"mc/internal/machine"
)

// progress prints the progress of a search: on a terminal as a line that is updated, otherwise as
// a line every ten seconds.
type progress struct {
	target
	w        io.Writer
	width    int           // of the terminal, or 0 if there is none
	every    time.Duration // time between lines
	last     checker.Progress
	elapsed  time.Duration // at the last call of show
	reported int           // number of properties that were reported
}

func newProgress(t target, w io.Writer) *progress {
	p := &progress{target: t, w: w, every: 10 * time.Second}
	if f, ok := w.(*os.File); ok && plainTerminal(f) {
		p.every = time.Second / 4
		if p.width, _, _ = term.GetSize(int(f.Fd())); p.width <= 0 {
			p.width = columns
		}
	}
	return p
}

// wipe erases the line on a terminal.
func (p *progress) wipe() {
	if p.width > 0 && p.last.Elapsed > 0 {
		fmt.Fprint(p.w, wipe)
	}
}

const wipe = "\r\x1b[K" // erases the line

func (p *progress) show(now checker.Progress) {
	if now.Elapsed < p.elapsed || len(now.Found) < p.reported { // a second search has begun
		p.wipe()
		p.last, p.reported = checker.Progress{}, 0
	}
	p.elapsed = now.Elapsed
	p.found(now)
	if now.Elapsed-p.last.Elapsed < p.every {
		return
	}
	if line := p.line(now); p.width == 0 {
		fmt.Fprintf(p.w, "%s: %s\n", program, line)
	} else {
		fmt.Fprint(p.w, wipe, line[:min(len(line), p.width-1)])
	}
	p.last = now
}

// found reports the properties that have been violated since the last call, if the search takes
// more than a second. Their counterexamples are printed when it ends.
func (p *progress) found(now checker.Progress) {
	if now.Elapsed < time.Second {
		return
	}
	for _, f := range now.Found[p.reported:] {
		if info := &p.machine.Properties[f.Property]; info.Kind != machine.Witness {
			p.wipe()
			fmt.Fprintf(p.w, "%s: %s: %s: violated, %s; still searching\n", program, p.target, info.Name, plural(f.Steps, "step"))
		}
	}
	p.reported = len(now.Found)
}

// line returns the progress line. The rate is that since the last line.
func (p *progress) line(now checker.Progress) string {
	if now.Walks > 0 {
		return fmt.Sprintf("%s: %s walks, %s steps", p.target, number(now.Walks), number(now.Generated))
	}
	rate := float64(now.Distinct-p.last.Distinct) / max(1e-9, (now.Elapsed-p.last.Elapsed).Seconds())
	return fmt.Sprintf("%s: %s states, depth %d, %s/s, frontier %s, %s", p.target, number(now.Distinct), now.Depth,
		number(uint64(rate)), number(now.Frontier), humanize.IBytes(uint64(now.Memory)))
}
