// Package checkpoint stores the levels of a breadth-first search in one file. It only appends
// to it, so what is there is never lost:
//
//	file  = {frame}
//	frame = kind and size of the content in 4 bytes; checksum in 4 bytes; content
//
// The checksum covers the kind, size and content of this frame and of all before it. So it also
// shows that a frame is missing or in the wrong place.
//
// The first frame describes the search. Then follow the states of each level, in any order,
// and a frame that ends the level. About once a second there is a note with all else that the
// search knows. A search continues after the last note before the first damage.
package checkpoint

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"mc/internal/memory"
)

// The kinds of frames.
const (
	search = iota + 1
	states
	end
	note
)

// Every is the time between two notes: about this much work is lost if the process is killed.
const Every = time.Second

// MaxWords is the maximum size of the states in a frame.
const MaxWords = 1 << 13

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// File is an open file. Its methods must not be called concurrently.
type File struct {
	file  *os.File
	out   *bufio.Writer
	sum   uint32 // the checksum of the last frame
	note  []byte // for the last level, if it is not written yet and no states follow
	noted time.Time
}

// Open opens the file, or creates it for the search with the given description. The caller must pass
// the levels to Read before it appends others. No other process can open it until Close.
func Open(path, description string) (*File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	l := &File{file: f, out: bufio.NewWriterSize(f, 1<<18), noted: time.Now()}
	if err := l.claim(description); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return l, nil
}

// Validate returns the error that Open would return for an existing file. It creates and changes nothing.
func Validate(path, description string) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return errors.New(path + " is not a regular file")
	case info.Size() == 0:
		return nil
	}
	f, err := Open(path, description)
	if err != nil {
		return err
	}
	return f.Close()
}

// claim locks the file and checks that it begins with the description. If the file is empty, it
// writes the description.
func (l *File) claim(description string) error {
	if err := lock(l.file); err != nil {
		return err
	}
	if info, err := l.file.Stat(); err == nil && info.Size() == 0 {
		l.write(search, []byte(description))
		return l.out.Flush()
	}
	kind, there, err := next(l.file, nil, &l.sum)
	switch {
	case err != nil || kind != search:
		return fmt.Errorf("%s is damaged, or no checkpoint of a search", l.file.Name())
	case string(there) != description:
		return fmt.Errorf("%s is the checkpoint of another search, or of another version of the program", l.file.Name())
	}
	return nil
}

// Read calls add for the states of all levels up to the last note, and ended after each level.
// It decodes that note, if any, and removes all that follows.
func (l *File) Read(into any, add func(states []uint64), ended func()) error {
	var size, valid int64
	last := []byte("null")
	_ = l.frames(func(kind byte, content []byte, sum uint32) { // the last frame may be incomplete
		size += 8 + int64(len(content))
		switch kind {
		case search:
			valid, l.sum = size, sum
		case note:
			valid, l.sum, last = size, sum, slices.Clone(content)
		}
	})
	_, err := l.file.Seek(valid, io.SeekStart)
	if err := errors.Join(err, json.Unmarshal(last, into), l.file.Truncate(valid)); err != nil {
		return err
	}
	return l.frames(func(kind byte, content []byte, _ uint32) {
		switch kind {
		case states:
			add(memory.Words(content))
		case end:
			ended()
		}
	})
}

// frames calls visit for all frames.
func (l *File) frames(visit func(kind byte, content []byte, sum uint32)) error {
	r := bufio.NewReader(io.NewSectionReader(l.file, 0, 1<<62))
	buffer := memory.Bytes(make([]uint64, MaxWords)) // aligned
	var sum uint32
	for {
		kind, content, err := next(r, buffer, &sum)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		visit(kind, content, sum)
	}
}

// next reads the next frame and continues the checksum. It uses the memory of buffer if that is large enough.
func next(r io.Reader, buffer []byte, sum *uint32) (kind byte, content []byte, err error) {
	var head [8]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	size := int(binary.LittleEndian.Uint32(head[:]) >> 8)
	if cap(buffer) < size {
		buffer = make([]byte, size)
	}
	if _, err := io.ReadFull(r, buffer[:size]); err != nil {
		return 0, nil, err
	}
	*sum = frameSum(*sum, head[:4], buffer[:size])
	if *sum != binary.LittleEndian.Uint32(head[4:]) {
		return 0, nil, errors.New("damaged")
	}
	return head[0], buffer[:size], nil
}

func frameSum(before uint32, head, content []byte) uint32 {
	return crc32.Update(crc32.Update(before, castagnoli, head), castagnoli, content)
}

// write appends a frame. The error is that of the next Flush.
func (l *File) write(kind byte, content []byte) {
	var head [8]byte
	binary.LittleEndian.PutUint32(head[:], uint32(len(content))<<8|uint32(kind))
	l.sum = frameSum(l.sum, head[:4], content)
	binary.LittleEndian.PutUint32(head[4:], l.sum)
	_, _ = l.out.Write(head[:])
	_, _ = l.out.Write(content)
}

// Add appends states of a new level, at most MaxWords words.
func (l *File) Add(some []uint64) {
	l.note = nil
	l.write(states, memory.Bytes(some))
}

// End ends the level. It writes the note if the last one is old.
func (l *File) End(what any) (err error) {
	l.write(end, nil)
	if l.note, err = json.Marshal(what); err != nil || time.Since(l.noted) < Every {
		return err
	}
	return l.save()
}

// save writes the note, if any. Then the levels are safe, even if the machine stops.
func (l *File) save() error {
	if l.note == nil {
		return nil
	}
	l.write(note, l.note)
	err := cmp.Or(l.out.Flush(), l.file.Sync())
	l.note, l.noted = nil, time.Now()
	return err
}

// Close writes the last note and closes the file.
func (l *File) Close() error { return errors.Join(l.save(), l.file.Close()) }
