package disk

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"os"
	"slices"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
)

// A step writes the successors of its states to one file of candidates, sorted by their partitions:
//
//	file     = {section}; a list for each partition; the span of each list
//	section  = header; the mask of its codec; packed states of one partition
//	list     = header, whose tag is the partition; the span of each of its sections
//	span     = offset and size in words
//
// So a level has one file for each partition, and a step reads only its own part of each.
const (
	spanWords  = 2
	sectionTag = math.MaxUint32 // no list has it
)

// candidateFile is a complete file of candidates, which may exist only in memory.
type candidateFile struct {
	name  string
	seed  uint32
	file  *os.File // nil if it is in memory
	words []uint64 // the content, if it is
	io.ReaderAt
	sizeWords int64
}

// outbox writes files of candidates.
type outbox struct {
	s *Search
	// sections has the states for the next section of each partition. Their capacity is fixed.
	sections [][]uint64
	// keepWords is the size up to which a file stays in memory.
	keepWords int

	// The current file.
	name      string
	seed      uint32
	draft     *draft      // nil until the file exceeds keepWords
	unwritten []uint64    // the end of the file
	size      int64       // in words, including unwritten
	spans     [][]uint64  // by partition
	codec     *seen.Codec // fits all states so far
	hashes    []uint64    // buffer
}

// collect writes a file of candidates (successor states for the next level) with the given name. It calls produce,
// which must pass the states to o.add. If the file is small enough to stay in memory, collect returns it instead of
// writing it.
func (o *outbox) collect(name string, produce func() error) (kept *candidateFile, err error) {
	o.reset(name)
	err = produce()
	// Append the states that still wait in the buffer of each partition, and then the table of contents.
	for i := range o.sections {
		if err == nil && len(o.sections[i]) > 0 {
			err = o.endSection(i)
		}
	}
	if err == nil {
		o.appendContents()
		if o.draft == nil && len(o.unwritten) <= o.keepWords { // nothing is on disk yet, and it is small
			words := slices.Clone(o.unwritten)
			reader := bytes.NewReader(memory.Bytes(words))
			return &candidateFile{name: name, seed: o.seed, words: words, ReaderAt: reader, sizeWords: o.size}, nil
		}
		err = o.flush()
	}
	// The draft is the file under a temporary name. finish renames it, or removes it after an error.
	if o.draft != nil {
		err = o.draft.finish(err)
	}
	return nil, err
}

// reset empties the outbox for a new file with the given name.
func (o *outbox) reset(name string) {
	o.name = name
	o.seed = o.s.seed(name) // the initial value of the file's checksums
	o.codec = o.s.lastCodec()
	o.draft, o.unwritten, o.size = nil, o.unwritten[:0], 0
	for i := range o.sections { // each partition has a buffer of states, and a list of their places in the file
		o.sections[i], o.spans[i] = o.sections[i][:0], o.spans[i][:0]
	}
}

// add adds states, which lie one after the other in the slice, to the current file. The hash of a state assigns it to
// a partition. Each partition has a buffer, which is appended to the file as a section when it is full.
func (o *outbox) add(states []uint64) error {
	words := o.s.stateWords
	o.hashes = hashAll(states, words, o.hashes)
	for i, h := range o.hashes {
		partition := partitionOf(h, len(o.sections))
		o.sections[partition] = append(o.sections[partition], states[i*words:][:words]...)
		if len(o.sections[partition]) < cap(o.sections[partition]) {
			continue
		}
		if err := o.endSection(partition); err != nil {
			return err
		}
	}
	return nil
}

// endSection compresses the states that were collected for a partition, and appends them to the file as a section.
//
// A section has a header, a mask of the bits in which states differ, and only these bits of each state.
func (o *outbox) endSection(partition int) error {
	states, start := o.sections[partition], len(o.unwritten)
	pack := func() (fit bool) {
		// Reserve a word for the header. Cutting at start drops a failed attempt.
		withHeader := append(o.unwritten[:start], 0)
		head := append(withHeader, o.codec.Mask()...)
		o.unwritten, fit = o.codec.Pack(head, states)
		return fit
	}
	fit := pack()
	if !fit { // some bits vary for the first time: pack again with a wider mask
		o.codec = o.s.codec(o.codec.MaskFor(states))
		pack() // now they fit
	}
	// endBlock fills in the header. It also adds the section's offset and length to the partition's list of spans, by
	// which a reader finds the section in the file.
	o.spans[partition] = o.endBlock(start, sectionTag, o.spans[partition])
	o.sections[partition] = states[:0]

	// Write to the disk only in large pieces. A file of up to keepWords stays in memory.
	mayStayInMemory := len(o.unwritten) <= o.keepWords
	worthAWrite := len(o.unwritten) > sequentialWords
	if mayStayInMemory || !worthAWrite {
		return nil
	}
	return o.flush()
}

// appendContents ends a file of successor states with its table of contents. The states are in sections, each for one
// partition, and a span is the offset and size of a part of the file. The table has two parts:
//   - for each partition, a block that lists the spans of its sections
//   - the spans of these lists, which a reader finds at the end of the file
func (o *outbox) appendContents() {
	listSpans := make([]uint64, 0, spanWords*len(o.spans))
	for partition, spans := range o.spans {
		start := len(o.unwritten)
		// Reserve a word for the header, which endBlock fills in with a checksum and the partition.
		withHeader := append(o.unwritten, 0)
		o.unwritten = append(withHeader, spans...)
		listSpans = o.endBlock(start, uint32(partition), listSpans) // appends the span of this list
	}
	o.unwritten = append(o.unwritten, listSpans...)
	o.size += int64(len(listSpans)) // endBlock has already added the lists to the size of the file
}

// endBlock completes the block that begins at o.unwritten[start]. It fills in the block's header with a checksum and
// with tag, a number that identifies the block's content. It appends two words to spans and returns the result: the
// offset of the block in the file, and its length.
func (o *outbox) endBlock(start int, tag uint32, spans []uint64) []uint64 {
	block, offset := o.unwritten[start:], o.size
	seal(block, tag, o.seed, offset)
	o.size += int64(len(block))
	return append(spans, uint64(offset), uint64(len(block)))
}

// flush appends o.unwritten to the draft, which is the current file under a temporary name. It creates the draft if
// necessary.
func (o *outbox) flush() (err error) {
	if o.draft == nil {
		o.draft, err = o.s.newDraft(o.name)
		if err != nil {
			return err
		}
	}
	_, err = o.draft.Write(memory.Bytes(o.unwritten))
	o.unwritten = o.unwritten[:0]
	return err
}

// candidatesFrom returns the file of the successors (candidates for the next level) that a partition has generated.
// Every partition reads its share from all of these files. They stay open, since otherwise a level would open a file
// for each pair of partitions.
func (s *Search) candidatesFrom(partition int) (*candidateFile, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.candidates[partition]; f != nil {
		return f, nil
	}
	name := fmt.Sprintf(candidatesName, s.Depth(), partition)
	file, err := s.open(name, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, cmp.Or(err, file.Close())
	}
	f := &candidateFile{
		name: name, file: file, ReaderAt: file, sizeWords: info.Size() / memory.WordBytes,
		seed: s.seed(name), // the initial value of the file's checksums
	}
	s.candidates[partition] = f
	return f, nil
}

// inbox reads files of candidates.
type inbox struct {
	blockReader
	codec  *seen.Codec // of the last section
	spans  []uint64    // buffers
	states []uint64
}

// read calls visit for the candidates of a partition in a file, in the order in which they were added. Candidates are
// successor states that may be new. They are stored in sections; a span is the offset and size of one.
func (in *inbox) read(s *Search, f *candidateFile, partition int, visit func(states []uint64) error) error {
	if err := in.readList(s, f, partition); err != nil { // sets in.spans
		return err
	}
	for span := range slices.Chunk(in.spans, spanWords) {
		offset, size := span[0], span[1]
		section, err := in.block(int64(offset), int(size))
		if err != nil {
			return err
		}
		// After its header, a section has the mask of the bits that vary, and then the states reduced to these bits.
		mask, packed := section[headerWords:][:s.stateWords], section[headerWords+s.stateWords:]
		if in.codec == nil || !slices.Equal(mask, in.codec.Mask()) {
			in.codec = s.codec(mask)
		}
		// Unpack the section in pieces, to limit memory: the process that wrote it may have had more than this one.
		pieceStates := max(1, sequentialWords/s.stateWords)
		for piece := range slices.Chunk(packed, pieceStates*in.codec.Words()) {
			in.states = in.codec.Unpack(in.states, piece)
			if err := visit(in.states); err != nil {
				return err
			}
		}
	}
	return nil
}

// readList finds out where a file of successor states has those of one partition, and stores the result in in.spans.
//
// A span is the offset and size of a part of the file. The file has three parts: sections of states; for each partition
// a list with the spans of its sections; and a directory with the span of each list.
func (in *inbox) readList(s *Search, f *candidateFile, partition int) error {
	const noReadAhead = 0 // what follows belongs to other partitions
	in.reset(s, f.name, f.seed, f, noReadAhead)
	// The directory is at the end of the file, in the order of the partitions.
	spanOffset := f.sizeWords - int64(spanWords*(s.Partitions()-partition))
	if spanOffset < 0 {
		return s.errDamaged(f.name)
	}
	span, err := in.words(spanOffset, spanWords)
	if err != nil {
		return err
	}
	// The directory has no checksum, so check the bounds of the span. The list's checksum and tag reveal other damage.
	offset, size := span[0], span[1]
	if offset > uint64(spanOffset) || size == 0 || size > uint64(spanOffset)-offset {
		return s.errDamaged(f.name)
	}
	list, err := in.block(int64(offset), int(size))
	if err != nil {
		return err
	}
	if tagOf(list) != uint32(partition) { // the header of a list names its partition
		return s.errDamaged(f.name)
	}
	in.spans = append(in.spans[:0], list[headerWords:]...)
	return nil
}
