package spec

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mc/internal/logs"
	"mc/internal/test/testenv"
)

// TestLogsWithGaps removes a part of one file from each sample. That may leave a bug undecided, but it must neither
// exclude a bug that has happened, nor prove one that has not.
func TestLogsWithGaps(t *testing.T) {
	t.Parallel()
	type sample struct{ files, bug string }
	happened := map[sample]bool{{"reported-*", "RATIS-2145"}: true, {"restarted-*", "RATIS-2145"}: true,
		{"disk-hangs-*", "RATIS-2145"}: false, {"gap-*", "HDDS-17573"}: true, {"gap-*", "RATIS-2507"}: true}
	for _, p := range periods {
		happened[sample{p.files, p.bug}] = p.begin != ""
	}
	dirs, _ := filepath.Glob("testdata/logs/released/*")
	for _, dir := range dirs {
		bug, hit := wanted(t, dir)
		happened[sample{"released/" + filepath.Base(dir) + "/*.gz", bug}] = hit
	}
	samples := slices.SortedFunc(maps.Keys(happened), func(a, b sample) int { return strings.Compare(a.files+a.bug, b.files+b.bug) })
	for _, s := range testenv.Sample(3, samples) {
		if testenv.Short() && isLarge(s.files) {
			continue
		}
		files, _ := filepath.Glob("testdata/logs/" + s.files)
		checkGaps(t, s.files, files, s.bug, happened[s])
	}
}

// checkGaps removes ranges of events from each file in turn. The reader does not notice a gap, so this is the same as
// removing their lines. A range at the beginning or the end is worse than a shorter file, which covers less time.
func checkGaps(t *testing.T, name string, files []string, bug string, happened bool) {
	t.Helper()
	in, err := ozoneBugs.Read(files...)
	if err != nil || len(files) == 0 {
		t.Fatalf("%s: got %d files, %v", name, len(files), err)
	}
	wrong := map[bool]logs.Answer{true: logs.NotHit, false: logs.Hit}[happened]
	signature := ozoneBugs.Signatures[slices.IndexFunc(ozoneBugs.Signatures, func(s *logs.Signature) bool { return s.Bug == bug })]
	all := slices.DeleteFunc(in.Events, func(e *logs.Event) bool { return !e.Is(signature.Patterns...) })
	for _, file := range files {
		cuts := cutsOf(all, file)
		for i, from := range cuts {
			for _, to := range cuts[i+1:] {
				in.Events = slices.DeleteFunc(slices.Clone(all), func(e *logs.Event) bool {
					return e.File == file && from <= e.Line && e.Line < to
				})
				if found := signature.Diagnose(in); len(found) > 0 && found[0].Answer == wrong {
					t.Errorf("%s without lines %d to %d of %s: got %s by %s: %s", name, from, to-1,
						filepath.Base(file), wrong, bug, found[0].Text)
					return
				}
			}
		}
	}
}

// cutsOf returns the sorted lines of a file at which a gap may begin or end: those around the first and the last event
// of each pattern, and some others.
func cutsOf(events []*logs.Event, file string) []int {
	lines := map[*logs.Pattern][]int{}
	for _, e := range events {
		if e.File == file {
			lines[e.Pattern] = append(lines[e.Pattern], e.Line)
		}
	}
	perPattern := testenv.Size(1, 12)
	cuts := map[int]bool{}
	for _, of := range lines {
		for i, line := range of {
			if len(of) <= 4 || i == len(of)-1 || i%((len(of)+perPattern-1)/perPattern) == 0 {
				cuts[line], cuts[line+1] = true, true
			}
		}
	}
	return slices.Sorted(maps.Keys(cuts))
}
