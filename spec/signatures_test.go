package spec

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mc/internal/logs"
	"mc/internal/test/testenv"
)

// ozoneBugs are the signatures of all specs. They are tested together, because the logs of one bug must not look
// like those of another.
var ozoneBugs = logs.Of(All)[0]

// diagnose returns the first diagnosis of each bug whose logs are there.
func diagnose(t *testing.T, files ...string) map[string]logs.Diagnosis {
	t.Helper()
	in, err := ozoneBugs.Read(files...)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]logs.Diagnosis{}
	for _, s := range ozoneBugs.Signatures {
		if found := s.Diagnose(in); len(found) > 0 {
			all[s.Bug] = found[0]
		}
	}
	return all
}

// logSamples are logs of Ratis servers, the lines of reports, and some that were written by hand.
var logSamples = []struct {
	files, bug string
	answer     logs.Answer
	text       string // part of the text, or of what is missing
}{
	{"window-hang-*", "RATIS-2145", logs.Hit, "while the leader n1 went on"},
	{"window-late-purge-*", "RATIS-2145", logs.Hit, "n3 got no entries"},
	{"window-recovers-*", "RATIS-2145", logs.CannotTell, "hung after a timeout"},
	{"window-fixed-*", "RATIS-2145", logs.CannotTell, "hung after a timeout"},
	{"hang-*", "RATIS-2145", logs.CannotTell, "it looks like it. ozone-om-1 purged"},
	{"restarted-*", "RATIS-2145", logs.CannotTell, "(22s)"},
	{"slow-*", "RATIS-2145", logs.NotHit, "x1 has the fix"},
	{"slow-*", "HDDS-17573", logs.NotHit, "x2 installed a snapshot at 16:49:49, and reloaded"},
	{"idle-*", "RATIS-2145", logs.CannotTell, "next minute in which clients write"},
	{"disk-hangs-*", "RATIS-2145", logs.CannotTell, "its disk works"},
	{"incomplete-leader*", "RATIS-2145", logs.CannotTell, "the log of n3 from 20:30:07"},
	{"incomplete-*", "RATIS-2145", logs.CannotTell, "hung after a timeout"},
	{"reported-*", "RATIS-2145", logs.CannotTell, "it looks like it. node1 purged"},
	{"reported.log", "RATIS-2145", logs.Hit, "(3m40s)"},
	{"first-purge-*", "RATIS-2145", logs.CannotTell, "it looks like it. scm2 purged"},
	{"unreachable-*", "RATIS-2145", logs.CannotTell, "hung after a timeout"},
	{"leader-only.log", "HDDS-17573", logs.CannotTell, "the log of om2"},
	{"install-stuck.log", "HDDS-17573", logs.Hit, "rejected all AppendEntries until 21:14:46"},
	{"gap-*", "HDDS-17573", logs.Hit, "no notification made it reload"},
	{"gap-*", "RATIS-2507", logs.Hit, "its log at index 6 and its snapshot at 7"},
	{"install-used.log", "HDDS-17573", logs.NotHit, "reloaded at 21:16:10"},
	{"datanode.log", "HDDS-17430", logs.Hit, "could not commit a block"},
	{"scm.log", "HDDS-17067", logs.CannotTell, "audit log of SCM"},
}

func TestLogSamples(t *testing.T) {
	for _, r := range logSamples {
		if testenv.Short() && isLarge(r.files) {
			continue
		}
		files, err := filepath.Glob("testdata/logs/" + r.files)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: no files", r.files)
		}
		d, ok := diagnose(t, files...)[r.bug]
		if !ok || d.Answer != r.answer || !strings.Contains(d.Text+d.Missing, r.text) {
			t.Errorf("%s: got %s: %s (%s), want %s: %s", r.files, d.Answer, d.Text, d.Missing, r.answer, r.text)
		}
	}
	if all := diagnose(t, "testdata/logs/webserver.log"); len(all) > 0 {
		t.Errorf("a web server's log: got %v", all)
	}
}

// periods lists when a server was stuck, as the times of two lines. begin is empty if it never was, and end if
// it stayed so.
var periods = []struct{ files, bug, begin, end string }{
	{"window-hang-*", "RATIS-2145", "2026-12-17 19:43:59,689", "2026-12-17 19:44:23,461"},
	{"window-late-purge-*", "RATIS-2145", "2026-12-17 20:25:51,053", "2026-12-17 20:26:11,134"},
	{"window-recovers-*", "RATIS-2145", "", ""},
	{"window-fixed-*", "RATIS-2145", "", ""},
	{"hang-*", "RATIS-2145", "2026-12-22 16:43:14,200", ""},
	{"first-purge-*", "RATIS-2145", "2026-12-22 16:24:57,000", ""},
	{"slow-*", "RATIS-2145", "", ""},
	{"slow-*", "HDDS-17573", "", ""},
	{"unreachable-*", "RATIS-2145", "", ""},
	{"install-stuck.log", "HDDS-17573", "2026-12-17 21:14:22,000", ""},
	{"install-used.log", "HDDS-17573", "", ""},
	{"released/om-slow-disk/*.gz", "HDDS-17573", "2026-12-25 13:10:41,436", ""},
	{"released/om-download-refused/*.gz", "HDDS-17573", "2026-12-25 13:04:29,557", ""},
	{"released/om-recovers/*.gz", "HDDS-17573", "", ""},
	{"released/om-recovers/*.gz", "finding-3", "", ""},
	{"released/om-finding1/*.gz", "finding-1", "2026-12-25 12:50:24,943", "2026-12-25 12:50:24,944"},
	{"released/om-finding2/*.gz", "finding-2", "2026-12-25 13:12:08,068", ""},
	{"released/om-finding2/*.gz", "finding-3", "", ""},
	{"released/ratis-finding3/*.gz", "finding-3", "2026-12-25 12:39:39,049", ""},
	{"released/ratis-finding3/*.gz", "RATIS-2145", "", ""},
	{"datanode.log", "HDDS-17430", "2026-05-11 14:03:24,077", ""},
}

// isLarge reports whether a pattern matches logs that take long to read.
func isLarge(files string) bool { return strings.HasPrefix(files, "released/om-") || files == "slow-*" }

// TestLogsCut cuts the logs at events. A part may be a hit only if a server is stuck in it, and not hit only if
// none is.
func TestLogsCut(t *testing.T) {
	t.Parallel()
	for _, p := range testenv.Sample(3, periods) {
		if testenv.Short() && isLarge(p.files) {
			continue
		}
		set := readLogSet(t, p.files)
		for _, at := range set.times {
			wasStuck := p.begin != ""
			set.until(at).check(t, p.bug, wasStuck && at >= p.begin)
			set.after(at).check(t, p.bug, wasStuck && (p.end == "" || at < p.end))
		}
	}
}

// TestLogsDamaged leaves out the first line of an event, but not its stack trace.
func TestLogsDamaged(t *testing.T) {
	t.Parallel()
	for _, p := range testenv.Sample(2, periods) {
		if testenv.Short() && isLarge(p.files) {
			continue
		}
		set := readLogSet(t, p.files)
		for _, at := range set.times {
			set.without(at).check(t, p.bug, p.begin != "")
		}
	}
}

// A logSet is the logs of some servers.
type logSet struct {
	name  string
	files [][]string // the lines of each file
	times []string   // a sample of the times of events
}

// until returns the messages up to a time, and after returns the others.
func (s logSet) until(at string) logSet {
	return s.filter("until "+at, func(_, message string) bool { return message <= at })
}

func (s logSet) after(at string) logSet {
	return s.filter("after "+at, func(_, message string) bool { return message == "" || message > at })
}

// without returns the lines that do not have a time.
func (s logSet) without(at string) logSet {
	return s.filter("without "+at, func(line, _ string) bool { return line != at })
}

// filter returns the lines for which keep is true. It gets the time of the line and that of its message, which may
// begin on an earlier line. Each is "" if there is none.
func (s logSet) filter(name string, keep func(line, message string) bool) logSet {
	part := logSet{name: s.name + " " + name}
	for _, lines := range s.files {
		var kept []string
		messageTime := ""
		for _, line := range lines {
			messageTime = cmp.Or(timeOf(line), messageTime)
			if keep(timeOf(line), messageTime) {
				kept = append(kept, line)
			}
		}
		part.files = append(part.files, kept)
	}
	return part
}

// check reports an error if the answer about a bug contradicts whether a server is stuck.
func (s logSet) check(t *testing.T, bug string, stuck bool) {
	t.Helper()
	dir := t.TempDir()
	defer os.RemoveAll(dir) // before the test ends, since it writes many copies
	var files []string
	for i, lines := range s.files {
		file := filepath.Join(dir, strconv.Itoa(i))
		if err := os.WriteFile(file, []byte(strings.Join(lines, "")), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	d, ok := diagnose(t, files...)[bug]
	if ok && (d.Answer == logs.Hit && !stuck || d.Answer == logs.NotHit && stuck) {
		t.Errorf("%s: got %s: %s", s.name, d.Answer, d.Text)
	}
}

// timeOf returns the time of a line, or "" if it continues another one.
func timeOf(line string) string {
	if !strings.HasPrefix(line, "20") || len(line) < 23 {
		return ""
	}
	return line[:23]
}

func readLogSet(t *testing.T, pattern string) logSet {
	t.Helper()
	files, _ := filepath.Glob("testdata/logs/" + pattern)
	if len(files) == 0 {
		t.Fatalf("%s: no files", pattern)
	}
	in, err := ozoneBugs.Read(files...)
	if err != nil {
		t.Fatal(err)
	}
	set := logSet{name: pattern, times: sampleTimes(in.Events, strings.HasPrefix(pattern, "released/"))}
	for _, file := range files {
		set.files = append(set.files, linesOf(t, file))
	}
	return set
}

// sampleTimes returns the times of some events. Large logs get fewer, because all files are read again for each.
// With MC_LONG=1, it adds more.
func sampleTimes(events []*logs.Event, large bool) []string {
	var times []string
	seen := map[*logs.Pattern]uint{}
	for _, e := range events {
		seen[e.Pattern]++
		// A large log may repeat a message a thousand times. Take its 1st, 2nd, 4th, 8th ... occurrence.
		if !large || bits.OnesCount(seen[e.Pattern]) == 1 {
			times = append(times, e.Time.Format("2006-01-02 15:04:05,000"))
		}
	}
	times = slices.Compact(times)
	short, long := 12, 60
	if large {
		short, long = 2, 10
	}
	if testenv.Short() {
		return spread(times, 2)
	}
	sample := append(spread(times, short), spread(times, long)...)
	return slices.Compact(slices.Sorted(slices.Values(sample)))
}

// spread returns at most n of the times, at equal distances.
func spread(times []string, n int) (sample []string) {
	step := max(len(times)/n, 1)
	for i := step - 1; i < len(times) && len(sample) < n; i += step {
		sample = append(sample, times[i])
	}
	return sample
}

// linesOf returns the lines of a file that may be compressed, with their line ends.
func linesOf(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(file, ".gz") {
		z, err := gzip.NewReader(bytes.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		text, err = io.ReadAll(z)
		if err != nil {
			t.Fatal(err)
		}
	}
	return slices.Collect(strings.Lines(string(text)))
}
