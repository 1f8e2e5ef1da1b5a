package logs

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"
)

// TestRotatedFilesAreJoined checks that the time between two files is covered only if no file can be missing.
func TestRotatedFilesAreJoined(t *testing.T) {
	begins := Message("<server> begins")
	bugs := &Bugs{System: &System{Writer: regexp.MustCompile(`(om\d)`)}, Signatures: []*Signature{{Patterns: []*Pattern{begins}}}}
	for older, want := range map[string]bool{"om.log.1": true, "om.log.2": false, "om.log.2026-01-01": false, "scm.log.1": false} {
		dir, files := t.TempDir(), []string{}
		for name, text := range map[string]string{
			older:    "2026-01-01 10:00:00,000 INFO om1 begins\n",
			"om.log": "2026-01-01 10:10:00,000 INFO om1 goes on\n",
		} {
			files = append(files, filepath.Join(dir, name))
			if err := os.WriteFile(files[len(files)-1], []byte(text), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		in, err := bugs.Read(files...)
		if err != nil || len(in.Events) != 1 {
			t.Fatalf("%s: got %v, %v, want one event", older, in, err)
		}
		if e := in.Events[0]; in.SameLog(e, e.Time.Add(5*time.Minute)) != want {
			t.Errorf("%s and om.log: got joined %v, want %v", older, !want, want)
		}
	}
}
