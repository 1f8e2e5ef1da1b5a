package disk

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"

	"mc/internal/memory"
)

// The names in the directory: see the package comment.
const (
	markFile   = "made-by-mc"
	partFile   = "part-%d"
	levelDir   = "level-%d"
	nextFile   = levelDir + "/next-%d"
	foundFile  = levelDir + "/found-%d"
	recordFile = levelDir + "/record"
)

func (s *Search) path(name string, numbers ...any) string {
	return filepath.Join(s.dir, fmt.Sprintf(name, numbers...))
}

// levelDirs returns the levels that have a directory.
func (s *Search) levelDirs() (all []int) {
	entries, _ := os.ReadDir(s.dir) // none before the search begins
	for _, e := range entries {
		var level int
		if _, err := fmt.Sscanf(e.Name(), levelDir, &level); err == nil {
			all = append(all, level)
		}
	}
	return all
}

// create opens a file for writing without emptying it. It creates the file and its directory if necessary.
func create(path string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return nil, err
	}
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
}

// replace writes a file under another name and then renames it. So readers see a complete file, even if
// the writer is killed, or if one that was thought dead is still writing.
func replace(path string, write func(*os.File) error) error {
	f, err := create(fmt.Sprintf("%s.%x", path, rand.Uint64()))
	if err != nil {
		return err
	}
	if err := cmp.Or(write(f), f.Close()); err != nil {
		_ = os.Remove(f.Name()) // the disk may be full
		return err
	}
	return os.Rename(f.Name(), path)
}

// syncFile waits until a file is on the disk. Tests replace it.
var syncFile = func(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0) // Windows needs this mode
	if err != nil {
		f, err = os.Open(path) // a directory
	}
	if err != nil {
		return err
	}
	return cmp.Or(f.Sync(), f.Close())
}

// seedOf returns the first value of the checksums in a file. It ties them to the search and the name of the file, so
// that no file can stand in for another.
func (s *Search) seedOf(path string) uint32 {
	name := filepath.Base(filepath.Dir(path)) + "/" + filepath.Base(path)
	return crc32.Checksum([]byte(s.description+name), castagnoli)
}

// writeJSON writes a value to a file that will be renamed to path: a checksum in 8 digits, and then JSON.
func (s *Search) writeJSON(f *os.File, path string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%08x%s", crc32.Update(s.seedOf(path), castagnoli, text), text)
	return err
}

// readJSON reads a file that writeJSON has written.
func (s *Search) readJSON(path string, into any) error {
	const digits = 8
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if len(text) < digits || string(text[:digits]) != fmt.Sprintf("%08x", crc32.Update(s.seedOf(path), castagnoli, text[digits:])) {
		return s.damaged(path, true)
	}
	return json.Unmarshal(text[digits:], into)
}

// readWords reads the words from to to-1 of a file. It calls visit each time it has filled the buffer.
func readWords(f *os.File, from, to int, buffer []uint64, visit func([]uint64) error) error {
	for ; from < to; from += len(buffer) {
		words := buffer[:min(len(buffer), to-from)]
		if _, err := f.ReadAt(memory.Bytes(words), int64(from)*memory.WordBytes); err != nil {
			return fmt.Errorf("%s: %w", f.Name(), err)
		}
		if err := visit(words); err != nil {
			return err
		}
	}
	return nil
}

// outbox sorts states by their parts and writes them to a file of candidates:
//
//	file  = {block}
//	block = head; the states of each part
//	head  = the position of each part in the block and of its end, in words; the checksum of
//	        each part; the number of the block from 1, or lastBlock; the checksum of the head so far
//
// The checksum of a head continues that of the head before.
type outbox struct {
	stride int
	parts  [][]uint64 // each has a fixed capacity
	hashes []uint64
	file   *os.File
	blocks uint64 // in the file
	sum    uint32 // of its last head
	seedOf func(path string) uint32
}

const lastBlock = math.MaxUint64

// fill replaces a file by the states that produce passes to add.
func (o *outbox) fill(path string, produce func() error) error {
	return replace(path, func(f *os.File) error {
		o.file, o.blocks, o.sum = f, 0, o.seedOf(path)
		return cmp.Or(produce(), o.writeBlock(lastBlock))
	})
}

func (o *outbox) add(states []uint64) error {
	o.hashes = hashAll(states, o.stride, o.hashes)
	for i, h := range o.hashes {
		part := &o.parts[partOf(h, len(o.parts))]
		if *part = append(*part, states[i*o.stride:][:o.stride]...); len(*part) == cap(*part) {
			o.blocks++
			if err := o.writeBlock(o.blocks); err != nil {
				return err
			}
		}
	}
	return nil
}

func (o *outbox) writeBlock(number uint64) error {
	head := []uint64{uint64(2*len(o.parts) + 3)}
	for i, words := range o.parts {
		head = append(head, head[i]+uint64(len(words)))
	}
	for _, words := range o.parts {
		head = append(head, uint64(checksum(0, words)))
	}
	head = append(head, number)
	o.sum = checksum(o.sum, head)
	_, err := o.file.Write(memory.Bytes(append(head, uint64(o.sum))))
	for i, words := range o.parts {
		if err == nil && len(words) > 0 {
			_, err = o.file.Write(memory.Bytes(words))
		}
		o.parts[i] = words[:0]
	}
	return err
}

// readCandidates calls visit for the states of a part in the file that the outbox of the part from has written.
func (w *Worker) readCandidates(from, part int, visit func(states []uint64) error) error {
	f, err := w.s.candidatesOf(from)
	if err != nil {
		return err
	}
	n, path := w.s.Parts(), f.Name()
	head, headSum := make([]uint64, 2*n+3), w.s.seedOf(path)
	for at, last := 0, false; !last; at += int(head[n]) {
		if _, err := f.ReadAt(memory.Bytes(head), int64(at)*memory.WordBytes); err != nil {
			return cmp.Or(w.s.damaged(path, err == io.EOF), err)
		}
		headSum = checksum(headSum, head[:2*n+2])
		if head[2*n+2] != uint64(headSum) {
			return w.s.damaged(path, true)
		}
		var sum uint32
		err := readWords(f, at+int(head[part]), at+int(head[part+1]), w.candidates, func(states []uint64) error {
			sum = checksum(sum, states)
			return visit(states)
		})
		if err != nil {
			return cmp.Or(w.s.damaged(path, errors.Is(err, io.EOF)), err)
		}
		if head[n+1+part] != uint64(sum) {
			return w.s.damaged(path, true)
		}
		last = head[2*n+1] == lastBlock
	}
	return nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum continues a checksum with more states.
func checksum(sum uint32, states []uint64) uint32 {
	return crc32.Update(sum, castagnoli, memory.Bytes(states))
}

// damaged returns an error if a file is damaged.
func (s *Search) damaged(path string, is bool) error {
	if !is {
		return nil
	}
	return fmt.Errorf("%s is damaged or belongs to another search; remove %s to continue from the checkpoint", path, s.dir)
}

// sums returns the checksum of the complete levels in each part.
func (s *Search) sums() (sums []uint32, err error) {
	w := s.NewWorker()
	defer w.Close()
	sums = make([]uint32, s.Parts())
	for part, end := range s.Firsts[s.Depth()] {
		err = cmp.Or(err, w.readPart(part, 0, end, func(states []uint64) error {
			sums[part] = checksum(sums[part], states)
			return nil
		}))
	}
	return sums, err
}

// claim creates the directory, unless it has the files of somebody else.
func (s *Search) claim() error {
	entries, _ := os.ReadDir(s.dir)
	if _, err := os.Stat(s.path(markFile)); err != nil && len(entries) > 0 {
		return fmt.Errorf("%s has files that are not those of a search", s.dir)
	}
	f, err := create(s.path(markFile))
	if err != nil {
		return err
	}
	return f.Close()
}

// readPart calls visit for the states from to to-1 of a part.
func (w *Worker) readPart(part, from, to int, visit func(states []uint64) error) error {
	f, err := os.Open(w.s.path(partFile, part))
	if err != nil {
		return err
	}
	defer f.Close()
	return readWords(f, from*w.s.stride, to*w.s.stride, w.known, visit)
}
