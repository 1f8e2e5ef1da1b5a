package logs

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

var (
	fails = Message("<server>@g1: failed at index {index}")
	why   = Message("java.io.IOException: *\tat Disk.write(")
	bugs  = Bugs{
		System:     &System{Writer: regexp.MustCompile(`(\w+)@g1`)},
		Signatures: []*Signature{{Patterns: []*Pattern{fails, why}}},
	}
)

// lines are messages with the time 2026-12-17 19:43:59,123 and later.
var lines = []string{
	"INFO s1@g1: starts",
	"WARN s1@g1: failed at index 7\njava.io.IOException: full\n\tat Disk.write(Disk.java:7)",
	"INFO s2@g1: failed at index 8",
}

func at(i int) time.Time {
	return time.Date(2026, 12, 17, 19, 43, 59, 123e6, time.UTC).Add(time.Duration(i) * time.Second)
}

// each returns the text in which every line has a prefix, and every message a time.
func each(prefix, layout string) string {
	var b strings.Builder
	for i, message := range lines {
		for j, line := range strings.Split(message, "\n") {
			b.WriteString(prefix)
			if j == 0 {
				b.WriteString(at(i).Format(layout) + " [main] ")
			}
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}

// collected returns JSON lines, one for each message, or for each line of its text.
func collected(split bool, fields func(at time.Time, text string) any) string {
	var b strings.Builder
	for i, message := range lines {
		parts := []string{message}
		if split {
			parts = strings.Split(message, "\n")
		}
		for _, text := range parts {
			line, _ := json.Marshal(fields(at(i), text))
			b.Write(append(line, '\n'))
		}
	}
	return b.String()
}

func zipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text)) // to memory
	z.Close()
	return b.String()
}

func wide(text string) string {
	out := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(text)) {
		out = append(out, byte(u), byte(u>>8))
	}
	return string(out)
}

// TestRead reads the same messages as different tools write them.
func TestRead(t *testing.T) {
	const usual, iso = "2006-01-02 15:04:05,000", "2006-01-02T15:04:05.000"
	for name, text := range map[string]string{
		"log4j":          each("", usual),
		"slashes":        each("", "2006/01/02 15:04:05,000"),
		"offset":         strings.ReplaceAll(each("", iso), " [main]", "+00:00 [main]"),
		"other offset":   strings.ReplaceAll(strings.ReplaceAll(each("", iso), "T19:", "T21:"), " [main]", "+0200 [main]"),
		"docker compose": each("om1-1  | ", usual),
		"kubectl":        each("[pod/om-0/om] ", usual),
		"colours":        each("\x1b[36mom1  |\x1b[0m ", usual),
		"journald":       each("Dec 17 19:43:59 host om[123]: ", usual),
		"milliseconds": collected(false, func(at time.Time, text string) any {
			return map[string]any{"timeMillis": at.UnixMilli(), "message": text}
		}),
		"docker":      collected(true, func(at time.Time, text string) any { return map[string]any{"time": at, "log": text + "\n"} }),
		"logstash":    collected(false, func(at time.Time, text string) any { return map[string]any{"@timestamp": at, "message": text} }),
		"zipped":      zipped(each("", usual)),
		"PowerShell":  wide(strings.ReplaceAll(each("", usual), "\n", "\r\n")),
		"two sources": each("om1 | ", usual) + "om2 | " + at(0).Format(usual) + " INFO s3@g1: starts\n",
	} {
		in := read(t, text)
		var got []string
		for _, e := range in.Events {
			got = append(got, fmt.Sprint(e.Time.Format(usual), " ", e.Get("server"), e.Int("index")))
		}
		want := []string{"2026-12-17 19:44:00,123 s17", "2026-12-17 19:44:00,123 0", "2026-12-17 19:44:01,123 s28"}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
		if !in.Covers("s1", at(1), at(1)) || in.Covers("s1", at(5), at(9)) || len(in.Skipped) > 0 {
			t.Errorf("%s: wrong times or servers", name)
		}
	}
}

func read(t *testing.T, text string) *Logs {
	t.Helper()
	name := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	in, err := bugs.Read(name)
	if err != nil {
		t.Fatal(err)
	}
	return in
}

// TestReadOthers reads files that are no logs of the system.
func TestReadOthers(t *testing.T) {
	for _, text := range []string{
		"", "\x00\x01\x02", strings.Repeat("x", 1<<20), "{", `{"time":1}`, "2026-12-17 19:43:59 GET /", "2026-99-99 99:99:99 x",
	} {
		if in := read(t, text); len(in.Skipped) != 1 || len(in.Events) > 0 {
			t.Errorf("%.30q: got %v", text, in)
		}
	}
}

// TestPasted reads two logs that were pasted into one file, the later one first.
func TestPasted(t *testing.T) {
	later := strings.ReplaceAll(each("", time.DateTime), "2026-12-17", "2026-12-18")
	in := read(t, later+each("", time.DateTime))
	if len(in.Events) != 6 || in.Events[0].Time.Day() != 17 {
		t.Errorf("got %v", in.Events)
	}
	if in.Covers("s1", at(3600), at(7200)) {
		t.Error("no log covers the time in between")
	}
}

func TestNumbersThatAreNoTimes(t *testing.T) {
	for _, number := range []string{`"Inf"`, `"-Inf"`, `"NaN"`, `"1e999"`, `1e300`, `-1e300`, `-5`, `0`} {
		if at, _, text := parse(`{"msg":"x","time":` + number + `}`); !at.IsZero() || text != "x" {
			t.Errorf("%s: got %v and %q, want no time", number, at, text)
		}
	}
}

// TestUTF16 has pairs of surrogates at both alignments, so that one lies across the end of a buffer.
func TestUTF16(t *testing.T) {
	pairs := strings.Repeat("😀", maxLineBytes)
	text := "ä" + pairs + "€" + pairs
	file := strings.NewReader(wide(text))
	in, err := decode(file)
	if err != nil || file.Len() == 0 {
		t.Fatalf("got %v and %d unread bytes, want most of the file to be unread", err, file.Len())
	}
	if got, err := io.ReadAll(in); err != nil || string(got) != text {
		t.Errorf("got %.20q (%d bytes) and %v, want %.20q (%d bytes)", got, len(got), err, text, len(text))
	}
}

func TestNestedCompression(t *testing.T) {
	text := "x"
	for times := range maxCompressions + 2 {
		if _, err := decode(strings.NewReader(text)); (err != nil) != (times > maxCompressions) {
			t.Errorf("compressed %d times: got %v", times, err)
		}
		text = zipped(text)
	}
}
