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
	"mc/internal/memory"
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

// collect writes a file of candidates with the given name. It calls produce, which must pass the states to o.add. If
// the file is small enough to stay in memory, collect returns it instead of writing it.
func (o *outbox) collect(name string, produce func() error) (kept *candidateFile, err error) {
	o.name, o.seed, o.codec = name, o.s.seed(name), o.s.lastCodec()
	o.draft, o.unwritten, o.size = nil, o.unwritten[:0], 0
	for i := range o.sections {
		o.sections[i], o.spans[i] = o.sections[i][:0], o.spans[i][:0]
	}
	err = produce()
	for i := range o.sections {
		if err == nil && len(o.sections[i]) > 0 {
			err = o.endSection(i)
		}
	}
	if err == nil {
		o.appendLists()
		if o.draft == nil && len(o.unwritten) <= o.keepWords { // nothing is on disk yet, and it is small
			words := slices.Clone(o.unwritten)
			reader := bytes.NewReader(memory.Bytes(words))
			return &candidateFile{name: name, seed: o.seed, words: words, ReaderAt: reader, sizeWords: o.size}, nil
		}
		err = o.flush()
	}
	if o.draft != nil {
		err = o.draft.finish(err)
	}
	return nil, err
}

// add adds consecutive states to the current file. It collects them by partition, and appends a section to the file
// when it is full.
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

// endSection packs the states that were collected for a partition, and appends them to the file as a section.
func (o *outbox) endSection(partition int) error {
	states, start := o.sections[partition], len(o.unwritten)
	pack := func() (fit bool) {
		withHeader := append(o.unwritten[:start], 0) // endBlock sets it
		head := append(withHeader, o.codec.Mask()...)
		o.unwritten, fit = o.codec.Pack(head, states)
		return fit
	}
	fit := pack()
	if !fit { // some bits vary for the first time: pack again with a wider mask
		o.codec = o.s.codec(o.codec.MaskFor(states))
		pack()
	}
	o.spans[partition] = o.endBlock(start, sectionTag, o.spans[partition])
	o.sections[partition] = states[:0]
	if len(o.unwritten) <= max(o.keepWords, sequentialWords) { // it may stay in memory, or is not worth a write yet
		return nil
	}
	return o.flush()
}

// appendLists appends the end of the file: for each partition a list with the spans (offset and size) of its sections,
// and then the spans of these lists.
func (o *outbox) appendLists() {
	listSpans := make([]uint64, 0, spanWords*len(o.spans))
	for partition, spans := range o.spans {
		start := len(o.unwritten)
		withHeader := append(o.unwritten, 0) // endBlock sets it
		o.unwritten = append(withHeader, spans...)
		listSpans = o.endBlock(start, uint32(partition), listSpans)
	}
	o.unwritten = append(o.unwritten, listSpans...)
	o.size += int64(len(listSpans))
}

// endBlock seals the block that begins at o.unwritten[start], and appends its span to spans.
func (o *outbox) endBlock(start int, tag uint32, spans []uint64) []uint64 {
	block, offset := o.unwritten[start:], o.size
	seal(block, tag, o.seed, offset)
	o.size += int64(len(block))
	return append(spans, uint64(offset), uint64(len(block)))
}

// flush writes o.unwritten to the disk.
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

// candidatesFrom returns the file with the candidates for the next level that a partition has generated. Each step
// reads from all of these files. They stay open, since otherwise a level would open files for each pair of partitions.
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
	f := &candidateFile{name: name, seed: s.seed(name), file: file, ReaderAt: file, sizeWords: info.Size() / memory.WordBytes}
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

// read calls visit for the candidates of a partition in a file, in the order in which they were added.
func (in *inbox) read(s *Search, f *candidateFile, partition int, visit func(states []uint64) error) error {
	if err := in.readList(s, f, partition); err != nil {
		return err
	}
	for span := range slices.Chunk(in.spans, spanWords) {
		offset, size := span[0], span[1]
		section, err := in.block(int64(offset), int(size))
		if err != nil {
			return err
		}
		mask, packed := section[headerWords:][:s.stateWords], section[headerWords+s.stateWords:]
		if in.codec == nil || !slices.Equal(mask, in.codec.Mask()) {
			in.codec = s.codec(mask)
		}
		// The writer may have had more memory, so its sections are unpacked in pieces.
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

// readList starts reading a file, and sets in.spans to the sections of a partition.
func (in *inbox) readList(s *Search, f *candidateFile, partition int) error {
	const noReadAhead = 0 // what follows belongs to other partitions
	in.reset(s, f.name, f.seed, f, noReadAhead)
	// The file ends with the span (offset and size) of each partition's list.
	spanOffset := f.sizeWords - int64(spanWords*(s.Partitions()-partition))
	if spanOffset < 0 {
		return s.errDamaged(f.name)
	}
	span, err := in.words(spanOffset, spanWords)
	if err != nil {
		return err
	}
	// This span has no checksum. But if it is wrong, it does not lead to a block with the right checksum and tag.
	offset, size := span[0], span[1]
	if offset > uint64(spanOffset) || size == 0 || size > uint64(spanOffset)-offset {
		return s.errDamaged(f.name)
	}
	list, err := in.block(int64(offset), int(size))
	if err != nil {
		return err
	}
	if tagOf(list) != uint32(partition) {
		return s.errDamaged(f.name)
	}
	in.spans = append(in.spans[:0], list[headerWords:]...)
	return nil
}
