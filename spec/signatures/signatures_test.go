package signatures

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mc/internal/logs"
)

// answers returns what the logs say about each bug whose logs are there.
func answers(t *testing.T, files ...string) map[string]logs.Finding {
	t.Helper()
	in, err := Bugs.Read(files...)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]logs.Finding{}
	for _, s := range Bugs.Signatures {
		if found := s.Answers(in); len(found) > 0 {
			all[s.Bug] = found[0]
		}
	}
	return all
}

// recordings are logs of Ratis servers, the lines of reports, and some that were written by hand.
var recordings = []struct {
	files, bug string
	answer     logs.Answer
	says       string // part of the text, or of what is missing
}{
	{"window-hang-*", "RATIS-2145", logs.Hit, "while the leader n1 went on"},
	{"window-late-purge-*", "RATIS-2145", logs.Hit, "n3 got no entries"},
	{"window-recovers-*", "RATIS-2145", logs.NotHit, "without help"},
	{"window-fixed-*", "RATIS-2145", logs.NotHit, "without help"},
	{"hang-*", "RATIS-2145", logs.Hit, "ozone-om-1 got no entries from 16:43:14"},
	{"restarted-*", "RATIS-2145", logs.Hit, "(22s)"},
	{"slow-*", "RATIS-2145", logs.NotHit, "no request of x1 timed out"},
	{"slow-*", "HDDS-17573", logs.NotHit, "x2 installed a snapshot at 16:49:49, and reloaded"},
	{"idle-*", "RATIS-2145", logs.CannotTell, "next minute in which clients write"},
	{"disk-hangs-*", "RATIS-2145", logs.Hit, "A disk that hangs looks the same"},
	{"incomplete-leader*", "RATIS-2145", logs.CannotTell, "the log of n3 from 20:30:07"},
	{"incomplete-*", "RATIS-2145", logs.CannotTell, "the log of n3 from 20:30:07"},
	{"reported-*", "RATIS-2145", logs.Hit, "node1 got no entries"},
	{"reported.log", "RATIS-2145", logs.Hit, "(3m40s)"},
	{"first-purge-*", "RATIS-2145", logs.Hit, "scm2 got no entries"},
	{"unreachable-*", "RATIS-2145", logs.NotHit, "also not for heartbeats"},
	{"leader-only.log", "HDDS-17573", logs.NotHit, "as its leader says"},
	{"install-stuck.log", "HDDS-17573", logs.Hit, "rejected all AppendEntries until 21:14:46"},
	{"gap-*", "HDDS-17573", logs.Hit, "no notification made it reload"},
	{"gap-*", "RATIS-2507", logs.Hit, "its log at index 6 and its snapshot at 7"},
	{"install-used.log", "HDDS-17573", logs.NotHit, "reloaded at 21:16:10"},
	{"datanode.log", "HDDS-17430", logs.Hit, "could not commit a block"},
	{"scm.log", "HDDS-17067", logs.CannotTell, "audit log of SCM"},
}

func TestRecordings(t *testing.T) {
	for _, r := range recordings {
		files, err := filepath.Glob("testdata/" + r.files)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: no files", r.files)
		}
		f, ok := answers(t, files...)[r.bug]
		if !ok || f.Answer != r.answer || !strings.Contains(f.Text+f.Missing, r.says) {
			t.Errorf("%s: got %s: %s (%s), want %s: %s", r.files, f.Answer, f.Text, f.Missing, r.answer, r.says)
		}
	}
	if all := answers(t, "testdata/webserver.log"); len(all) > 0 {
		t.Errorf("a web server's log: got %v", all)
	}
}

// periods tell when a server was stuck, as the time of a line. They are empty if it never was.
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
	{"released/om-recovers/*.gz", "finding 3", "", ""},
	{"released/om-finding1/*.gz", "finding 1", "2026-12-25 12:50:24,943", "2026-12-25 12:50:24,944"},
	{"released/om-finding2/*.gz", "finding 2", "2026-12-25 13:12:08,068", ""},
	{"released/om-finding2/*.gz", "finding 3", "", ""},
	{"released/ratis-finding3/*.gz", "finding 3", "2026-12-25 12:39:39,049", ""},
	{"released/ratis-finding3/*.gz", "RATIS-2145", "", ""},
	{"datanode.log", "HDDS-17430", "2026-05-11 14:03:24,077", ""},
}

// TestCut cuts the logs at lines of importance. A part may be a hit only if a server is stuck in it,
// and not hit only if none is.
func TestCut(t *testing.T) {
	t.Parallel()
	for _, p := range periods {
		texts, times := read(t, p.files)
		for _, at := range times {
			begun := p.begin != "" && at >= p.begin
			check(t, p.bug, p.files+" until "+at, texts, begun, false, func(l string) bool { return l <= at })
			stuck := p.begin != "" && (p.end == "" || at < p.end)
			check(t, p.bug, p.files+" after "+at, texts, stuck, false, func(l string) bool { return l > at })
		}
	}
}

// TestDamaged leaves out each line of importance.
func TestDamaged(t *testing.T) {
	t.Parallel()
	for _, p := range periods {
		texts, times := read(t, p.files)
		for _, at := range times {
			check(t, p.bug, p.files+" without "+at, texts, p.begin != "", true, func(l string) bool { return l != at })
		}
	}
}

// check reads the lines whose times are wanted. It reports a wrong answer.
func check(t *testing.T, bug, name string, texts []string, stuck, damaged bool, wanted func(string) bool) {
	t.Helper()
	var files []string
	for _, text := range texts {
		var part strings.Builder
		keep := true
		for line := range strings.Lines(text) {
			if at := timeOf(line); at != "" {
				keep = wanted(at)
			} else if damaged {
				keep = true // the line before is gone, but not its stack trace
			}
			if keep {
				part.WriteString(line)
			}
		}
		file := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(file, []byte(part.String()), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	f, ok := answers(t, files...)[bug]
	if ok && (f.Answer == logs.Hit && !stuck || f.Answer == logs.NotHit && stuck) {
		t.Errorf("%s: got %s: %s", name, f.Answer, f.Text)
	}
}

// timeOf returns the time of a line, or nothing if it continues another one.
func timeOf(line string) string {
	if !strings.HasPrefix(line, "20") || len(line) < 23 {
		return ""
	}
	return line[:23]
}

// read returns the texts of files, and the times of lines that match a pattern.
func read(t *testing.T, pattern string) (texts, times []string) {
	t.Helper()
	files, _ := filepath.Glob("testdata/" + pattern)
	if len(files) == 0 {
		t.Fatalf("%s: no files", pattern)
	}
	in, err := Bugs.Read(files...)
	if err != nil {
		t.Fatal(err)
	}
	large, most := strings.HasPrefix(pattern, "released/"), 12
	if large {
		most = 2
	}
	seen := map[*logs.Pattern]int{}
	for _, e := range in.Events {
		seen[e.Pattern]++
		if n := seen[e.Pattern]; !large || n&(n-1) == 0 { // a message may be repeated a thousand times
			times = append(times, e.Time.Format("2006-01-02 15:04:05,000"))
		}
	}
	times = slices.Compact(times)
	if os.Getenv("MC_LONG") == "" && len(times) > most {
		every := len(times) / most
		for i := range most {
			times[i] = times[(i+1)*every-1]
		}
		times = times[:most]
	}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		var in io.Reader = f
		if strings.HasSuffix(name, ".gz") {
			if in, err = gzip.NewReader(f); err != nil {
				t.Fatal(err)
			}
		}
		text, err := io.ReadAll(in)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, string(text))
	}
	return texts, times
}
