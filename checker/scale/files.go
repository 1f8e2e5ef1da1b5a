package scale

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"

	"mc/checker/internal/memory"
)

// The names in the directory: see the package comment.
const (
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

func readJSON(path string, into any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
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
//	block = the position of each part in the block and of its end, in words; the states of each part
type outbox struct {
	stride int
	parts  [][]uint64 // each has a fixed capacity
	hashes []uint64
	file   *os.File
}

// fill replaces a file by the states that produce passes to add.
func (o *outbox) fill(path string, produce func() error) error {
	return replace(path, func(f *os.File) error {
		o.file = f
		return cmp.Or(produce(), o.writeBlock())
	})
}

func (o *outbox) add(states []uint64) error {
	o.hashes = hashAll(states, o.stride, o.hashes)
	for i, h := range o.hashes {
		part := &o.parts[partOf(h, len(o.parts))]
		if *part = append(*part, states[i*o.stride:][:o.stride]...); len(*part) == cap(*part) {
			if err := o.writeBlock(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (o *outbox) writeBlock() error {
	head := []uint64{uint64(len(o.parts) + 1)}
	for i, words := range o.parts {
		head = append(head, head[i]+uint64(len(words)))
	}
	_, err := o.file.Write(memory.Bytes(head))
	for i, words := range o.parts {
		if err == nil && len(words) > 0 {
			_, err = o.file.Write(memory.Bytes(words))
		}
		o.parts[i] = words[:0]
	}
	return err
}

// readCandidates calls visit for the states of a part in a file that an outbox has written.
func (w *Worker) readCandidates(path string, part int, visit func(states []uint64) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	head := make([]uint64, w.s.Parts()+1)
	for at := 0; ; at += int(head[w.s.Parts()]) {
		if n, err := f.ReadAt(memory.Bytes(head), int64(at)*memory.WordBytes); err == io.EOF && n == 0 && at > 0 {
			return nil
		} else if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		if err := readWords(f, at+int(head[part]), at+int(head[part+1]), w.candidates, visit); err != nil {
			return err
		}
	}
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
