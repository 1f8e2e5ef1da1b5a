package disk

import (
	"bufio"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	"mc/checker/internal/checkpoint"
	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/memory"
)

// Search is a search in a directory.
type Search struct {
	record
	o           engine.Options
	plan        engine.Plan
	dir         string
	description string    // of the search; all checksums depend on it
	stride      int       // words of a state
	saved       int       // depth of the last record in the directory
	Started     time.Time // of the whole check

	opening    sync.Mutex
	candidates map[int]*os.File // by part: the files of the next level, which all steps of this process share
}

// record is what is known between two levels.
type record struct {
	Firsts   [][]int      // by level, up to the next one, and by part: the position of its first state
	Sums     []uint32     // by part: the checksum of the complete levels
	Restored []int        // by part: the end of the last level of the checkpoint, until that level is complete again
	Tally    engine.Tally // of the complete levels, without expanding the last one
	Pending  engine.Tally // of expanding the last level; it counts once the next one is complete
}

// suffix is added to the name of the checkpoint to name the directory.
const suffix = ".parts"

// minParts is the number of parts, unless a search begins with more workers.
var minParts = 16

// Begun reports whether the search of a checkpoint has moved to disk.
func Begun(checkpoint string) bool {
	s := Search{dir: checkpoint + suffix}
	return slices.ContainsFunc(s.levelDirs(), func(level int) bool {
		_, err := os.Stat(s.path(recordFile, level))
		return err == nil
	})
}

// Open returns the search in the files beside o.Checkpoint. The error is fs.ErrNotExist if it has not begun.
// Without o.MaxMemory, it uses 1 GiB.
func Open(m *machine.Machine, o engine.Options) (*Search, error) {
	o.Workers, o.MaxMemory = cmp.Or(max(0, o.Workers), runtime.GOMAXPROCS(0)), memory.Limit(cmp.Or(o.MaxMemory, 1<<30))
	s := &Search{o: o, dir: o.Checkpoint + suffix, stride: m.StateBytes / memory.WordBytes, Started: time.Now()}
	s.plan = o.Plan(m, m.Safety(o.Properties))
	for _, level := range s.levelDirs() {
		if _, err := os.Stat(s.path(recordFile, level)); err == nil {
			s.saved = max(s.saved, level)
		}
	}
	s.description = checkpoint.Describe(m, s.plan.Properties, o.Symmetry)
	path := s.path(recordFile, s.saved)
	if _, err := os.Stat(path); err != nil {
		return s, fs.ErrNotExist
	}
	if s.readJSON(path, &s.record) != nil || s.Depth() != s.saved {
		return nil, s.damaged(path, true)
	}
	return s, nil
}

// Reload continues s at the last record in its directory, which other processes may have written. It must not be
// called during a step. After an error, s is unchanged.
func (s *Search) Reload() error {
	now, err := Open(s.plan.Machine, s.o)
	if err == nil {
		s.Close()
		s.record, s.saved = now.record, now.saved
	}
	return err
}

// candidatesOf returns the open file with the candidates for the next level that come from a part. Each step reads
// from all of these files, so opening them for each step would take time in the square of the number of parts.
func (s *Search) candidatesOf(part int) (*os.File, error) {
	s.opening.Lock()
	defer s.opening.Unlock()
	if f := s.candidates[part]; f != nil {
		return f, nil
	}
	f, err := os.Open(s.path(nextFile, s.Depth(), part))
	if err != nil {
		return nil, err
	}
	if s.candidates == nil {
		s.candidates = map[int]*os.File{}
	}
	s.candidates[part] = f
	return f, nil
}

// Close closes the files that steps have opened. It must not be called during a step. Later steps open them again.
func (s *Search) Close() {
	for _, f := range s.candidates {
		f.Close() // it was only read
	}
	s.candidates = nil
}

// Begin is like Open, but begins the search if necessary. It locks the checkpoint until unlock is called.
func Begin(m *machine.Machine, o engine.Options) (s *Search, unlock func() error, err error) {
	file, err := checkpoint.Open(o.Checkpoint, checkpoint.Describe(m, m.Safety(o.Properties), o.Symmetry))
	if err != nil {
		return nil, nil, err
	}
	if s, err = Open(m, o); errors.Is(err, fs.ErrNotExist) {
		if err = s.divide(file); err == nil {
			err = s.seed()
		}
	} else if err == nil {
		sums, unread := s.sums()
		err = s.damaged("a part", unread != nil || !slices.Equal(sums, s.Sums))
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return s, file.Close, nil
}

// divide writes the levels of the checkpoint to the parts.
func (s *Search) divide(file *checkpoint.File) error {
	if err := s.claim(); err != nil {
		return err
	}
	out := make([]*bufio.Writer, cmp.Or(s.o.Partitions, max(minParts, s.o.Workers)))
	for part := range out {
		f, err := create(s.path(partFile, part))
		if err != nil {
			return err
		}
		defer f.Close()
		out[part] = bufio.NewWriterSize(f, 1<<15)
	}
	sizes := make([]int, len(out))
	mark := func() { s.Firsts = append(s.Firsts, slices.Clone(sizes)) }
	mark()
	err := file.Read(&s.Pending, func(states []uint64) {
		for state := range slices.Chunk(states, s.stride) {
			part := partOf(hasher.Hash(state), len(out))
			_, _ = out[part].Write(memory.Bytes(state)) // Flush returns the error
			sizes[part]++
		}
	}, mark)
	for _, w := range out {
		err = cmp.Or(err, w.Flush())
	}
	return err
}

// seed writes the first candidates and the first record. The last level of the checkpoint has not been expanded, so
// its states become candidates again. If the checkpoint has no level, the initial states do.
func (s *Search) seed() (err error) {
	w, ends := s.NewWorker(), s.Firsts[s.Depth()]
	defer w.Close()
	if s.Depth() == 0 {
		w.e.Start()
		s.Pending.Take(&w.e.Tally)
	} else {
		s.Firsts, s.Restored = s.Firsts[:s.Depth()], ends
	}
	for part, first := range s.Firsts[s.Depth()] {
		err := w.out.fill(s.path(nextFile, s.Depth(), part), func() error {
			defer w.e.Clear()
			return cmp.Or(w.out.add(w.e.Batch.Words()), w.readPart(part, first, ends[part], w.out.add))
		})
		if err != nil {
			return err
		}
	}
	if s.Sums, err = s.sums(); err != nil {
		return err
	}
	return s.Save()
}

// Parts returns the number of parts.
func (s *Search) Parts() int { return len(s.Firsts[0]) }

// Depth returns the number of complete levels.
func (s *Search) Depth() int { return len(s.Firsts) - 1 }

// before returns the number of states before a level.
func (s *Search) before(level int) (n uint64) {
	for _, first := range s.Firsts[level] {
		n += uint64(first)
	}
	return n
}

// size returns the number of states in a complete level.
func (s *Search) size(level int) uint64 { return s.before(level+1) - s.before(level) }

// exhausted reports whether all states have been expanded.
func (s *Search) exhausted() bool {
	return s.Depth() > 1 && s.size(s.Depth()-1) == 0 && !s.Tally.Faulty()
}

// Ends reports whether the search ends with the last level. If it is incomplete then, why is the reason.
func (s *Search) Ends() (why string, ends bool) {
	if s.exhausted() {
		return "", true
	}
	why, ends = s.plan.Ends(&s.Tally, s.Depth())
	if limit := s.o.MaxStates; !ends && limit > 0 && s.before(s.Depth()) > limit {
		return "limit of " + engine.Grouped(limit) + " states", true
	}
	return why, ends
}

// Join completes the next level, after the steps of all parts.
func (s *Search) Join() error {
	level, results := s.Depth(), make([]stepResult, s.Parts())
	for part := range results {
		if err := s.readJSON(s.path(foundFile, level+1, part), &results[part]); err != nil {
			return err
		}
	}
	s.Close()
	s.Tally.Take(&s.Pending)
	var ends []int
	for part, r := range results {
		ends, s.Sums[part] = append(ends, r.End), r.Sum
		s.Tally.Take(&r.Judged)
		s.Pending.Take(&r.Expanded)
	}
	s.Firsts, s.Restored = append(s.Firsts, ends), nil
	if level == s.saved {
		return nil // a restarted search needs these candidates
	}
	return os.RemoveAll(s.path(levelDir, level))
}

// Save writes a record. Then the complete levels are safe, even if the machine stops.
func (s *Search) Save() error {
	level := s.Depth()
	for part := range s.Parts() {
		if err := cmp.Or(syncFile(s.path(partFile, part)), syncFile(s.path(nextFile, level, part))); err != nil {
			return err
		}
	}
	err := replace(s.path(recordFile, level), func(f *os.File) error {
		return cmp.Or(s.writeJSON(f, s.path(recordFile, level), s.record), syncFile(f.Name()))
	})
	if err != nil {
		return err
	}
	s.saved = level
	_, _ = syncFile(s.path(levelDir, level)), syncFile(s.dir) // not all systems can do this for directories
	for _, old := range s.levelDirs() {
		if old < level {
			_ = os.RemoveAll(s.path(levelDir, old)) // if it fails, the next call tries again
		}
	}
	return nil
}
