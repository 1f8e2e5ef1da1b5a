package logs

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	maxLineBytes    = 1 << 16 // the rest of a line is ignored
	maxMessageBytes = 1 << 14 // the rest of a stack trace is ignored
	maxCompressions = 4       // a gzip file can contain itself
	maxPrefixes     = 1000    // with more, the text before the time is not the name of a source
)

// message is a log message that following lines may continue.
type message struct {
	time time.Time
	file string
	line int
	text string

	source string // as in Event
}

// A reader reads one file. The lines of several sources, such as containers, may be interleaved. Their prefix, which is
// the text before the time, tells them apart.
type reader struct {
	*Logs
	writer   *regexp.Regexp // its first group is the server that wrote a line
	patterns []*Pattern     // the messages of interest

	name       string              // of the file
	log        string              // name without the suffixes of rotation and compression
	age        int                 // how often the file was rotated, or unknownAge
	part       *part               // the one that is being read; nil before the first message
	pasted     int                 // how often the time has jumped back in this file
	open       map[string]*message // the last message of each prefix
	last       *message            // the last message of all
	fromSystem bool                // the system has written some line of the file
}

// Read reads the messages that the signatures need. Files may be compressed, rotated, or pasted
// together, in any order; the name - is standard input. It returns an error if a file cannot be read.
func (b *Bugs) Read(names ...string) (*Logs, error) {
	var patterns []*Pattern
	for _, s := range b.Signatures {
		for _, p := range s.Patterns {
			if !slices.Contains(patterns, p) {
				patterns = append(patterns, p)
			}
		}
	}
	all := &Logs{}
	for _, name := range names {
		r := &reader{Logs: all, writer: b.System.Writer, patterns: patterns, name: name, open: map[string]*message{}}
		r.log, r.age = rotation(name)
		if err := r.readFile(); err != nil {
			return nil, err
		}
		if !r.fromSystem {
			all.Skipped = append(all.Skipped, name)
		}
	}
	// Events with the same time keep the order of their log: older files first, then by line.
	slices.SortFunc(all.Events, func(x, y *Event) int {
		return cmp.Or(x.Time.Compare(y.Time), cmp.Compare(x.Log, y.Log), cmp.Compare(y.age, x.age),
			cmp.Compare(x.File, y.File), cmp.Compare(x.Line, y.Line))
	})
	all.joinRotated()
	return all, nil
}

// rotatedName matches the names that log4j and logrotate give to the files of a log: with a number or a date.
var rotatedName = regexp.MustCompile(`^(.*\.(?:log|out))(?:\.(\d{1,4})|([.-]\d[\d_.-]{7,}))?(?:\.gz)?$`)

// unknownAge is the age of a rotated file that has a date instead of a number.
const unknownAge = -1

// rotation returns the log to which a file belongs, and how often the file was rotated: om.log and 2 for om.log.2.gz. A
// file with a date instead of a number has unknownAge.
func rotation(file string) (log string, age int) {
	m := rotatedName.FindStringSubmatch(file)
	if m == nil {
		return file, 0
	}
	log, number, date := m[1], m[2], m[3]
	if date != "" {
		return log, unknownAge
	}
	age, _ = strconv.Atoi(number) // 0 without a number
	return log, age
}

// joinRotated joins the parts that log rotation has split.
func (l *Logs) joinRotated() {
	// By log, and the oldest file of each first.
	slices.SortStableFunc(l.parts, func(x, y *part) int { return cmp.Or(cmp.Compare(x.log, y.log), cmp.Compare(y.age, x.age)) })
	var joined []*part
	for _, p := range l.parts {
		if len(joined) == 0 || !p.continues(joined[len(joined)-1]) {
			joined = append(joined, p)
			continue
		}
		last := joined[len(joined)-1]
		last.to, last.age = p.to, p.age // with the age of p, the next file can continue it too
		maps.Copy(last.servers, p.servers)
	}
	l.parts = joined
}

// continues reports whether p is in the file that directly follows that of older. Threads log concurrently, so
// the times of the two files may overlap by a moment.
func (p *part) continues(older *part) bool {
	nextFile := older.log == p.log && p.age != unknownAge && older.age == p.age+1
	return nextFile && !p.from.Before(older.to.Add(-time.Second))
}

// readFile adds the events and parts of the file.
func (r *reader) readFile() error {
	file := os.Stdin
	if r.name != "-" {
		var err error
		file, err = os.Open(r.name)
		if err != nil {
			return err
		}
		defer file.Close()
	}
	in, err := decode(file)
	if err != nil {
		return fmt.Errorf("%s: %w", r.name, err)
	}
	for n := 1; ; n++ {
		line, err := readLine(in)
		if line != "" {
			r.add(n, line)
		}
		if err == io.EOF {
			r.finishAll()
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
}

// decode returns the text of a file that may be compressed, or in UTF-16 as PowerShell writes it.
func decode(file io.Reader) (*bufio.Reader, error) {
	for range maxCompressions + 1 {
		in := bufio.NewReaderSize(file, maxLineBytes)
		magic, _ := in.Peek(2) // a shorter file is plain text, and a read error recurs later
		switch string(magic) {
		case "\x1f\x8b": // gzip
			var err error
			if file, err = gzip.NewReader(in); err != nil {
				return nil, err
			}
		case "\xff\xfe": // the byte order mark of little-endian UTF-16
			_, err := in.Discard(len(magic))
			return bufio.NewReaderSize(&utf16Reader{in: in}, maxLineBytes), err
		default:
			return in, nil
		}
	}
	return nil, fmt.Errorf("compressed more than %d times", maxCompressions)
}

// utf16Reader converts little-endian UTF-16 to UTF-8.
type utf16Reader struct {
	in     *bufio.Reader
	text   []byte // converted, but not read yet
	buffer []byte // for text
}

func (r *utf16Reader) Read(p []byte) (n int, err error) {
	if len(r.text) == 0 {
		err = r.convert()
	}
	n = copy(p, r.text)
	r.text = r.text[n:]
	return n, err
}

// convert sets r.text to the next part of the input, or returns an error if there is none.
func (r *utf16Reader) convert() error {
	const unitBytes = 2
	raw, err := r.in.Peek(r.in.Size())
	if len(raw) < unitBytes {
		return err
	}
	text, at := r.buffer[:0], 0
	for ; at+unitBytes <= len(raw); at += unitBytes {
		c := rune(binary.LittleEndian.Uint16(raw[at:]))
		if utf16.IsSurrogate(c) {
			if at+2*unitBytes <= len(raw) {
				second := rune(binary.LittleEndian.Uint16(raw[at+unitBytes:]))
				if pair := utf16.DecodeRune(c, second); pair != utf8.RuneError {
					c, at = pair, at+unitBytes
				}
			} else if err == nil {
				break // its second half comes with the next part
			}
		}
		text = utf8.AppendRune(text, c)
	}
	r.text, r.buffer = text, text
	_, err = r.in.Discard(at)
	return err
}

// readLine returns the next line, or its first part if it is too long.
func readLine(in *bufio.Reader) (string, error) {
	line, err := in.ReadSlice('\n')
	text := strings.TrimRight(string(line), "\r\n")
	for errors.Is(err, bufio.ErrBufferFull) { // skip the rest of the line
		_, err = in.ReadSlice('\n')
	}
	return text, err
}

// add adds line n, which begins a message or continues one.
func (r *reader) add(n int, line string) {
	at, prefix, text := parse(line)
	if at.IsZero() || stackTraceLine.MatchString(text) {
		if m := r.continued(prefix, line); m != nil && len(m.text) < maxMessageBytes {
			m.text += "\n" + text
		}
		return
	}
	// A new message completes the previous one of its source. With too many sources, complete all, to bound the memory.
	if m := r.open[prefix]; m != nil {
		r.finish(m)
	} else if len(r.open) >= maxPrefixes {
		r.finishAll()
	}
	r.last = &message{time: at, file: r.name, line: n, text: text}
	r.open[prefix] = r.last
	r.cover(at, text)
	r.last.source = r.source(prefix)
}

// processPrefix matches the name of a container, as docker compose and kubectl put it before each line.
var processPrefix = regexp.MustCompile(`^(?:([\w.-]+) +\| |\[(pod/[^\]]+)\] )`)

// source returns the Source of the current line, given its text before the time.
func (r *reader) source(prefix string) string {
	if m := processPrefix.FindStringSubmatch(prefix); m != nil {
		return r.log + " " + m[1] + m[2]
	}
	if r.pasted > 0 {
		return fmt.Sprintf("%s, part %d", r.log, r.pasted+1)
	}
	return r.log
}

// cover extends the current part to the time of a message, and records which server has written it.
func (r *reader) cover(at time.Time, text string) {
	// If the time jumps back by more than a minute, another log has been pasted here. Threads that log concurrently
	// cause smaller jumps.
	if r.part == nil || at.Before(r.part.to.Add(-time.Minute)) {
		if r.part != nil {
			r.pasted++
		}
		r.part = &part{log: r.log, age: r.age, from: at, to: at, servers: map[string]bool{}}
		r.parts = append(r.parts, r.part)
	}
	if at.After(r.part.to) {
		r.part.to = at
	}
	if m := r.writer.FindStringSubmatch(text); m != nil {
		server := m[1]
		r.fromSystem = true
		// Only a line other than a warning counts as covering the server: a log may be filtered to show only warnings.
		if !strings.Contains(text, "WARN") {
			r.part.servers[server] = true
		}
	}
}

// continued returns the message that a line of a stack trace, or one without a time, continues: the last one of the
// same source, or else the last one of all, which is nil at the start of a file.
func (r *reader) continued(prefix, line string) *message {
	// An empty prefix identifies no source.
	if m := r.open[prefix]; m != nil && prefix != "" {
		return m
	}
	// In a line without a time, the end of the prefix is unknown, so try all known prefixes.
	for p, m := range r.open {
		if p != "" && strings.HasPrefix(line, p) {
			return m
		}
	}
	return r.last
}

// finish adds an event for each pattern that matches a complete message.
func (r *reader) finish(m *message) {
	for _, p := range r.patterns {
		if e := p.match(*m); e != nil {
			e.Source = m.source
			e.Log, e.age = r.log, r.age
			r.Events = append(r.Events, e)
			r.fromSystem = true
		}
	}
}

// finishAll completes the open messages of all sources.
func (r *reader) finishAll() {
	for _, m := range r.open {
		r.finish(m)
	}
	clear(r.open)
}

// stackTraceLine matches a line of a stack trace, which docker and journald give a time of its own.
var stackTraceLine = regexp.MustCompile(`^(?: std(?:out|err) F |.{0,80}\]: )?\s*` + // the prefix of CRI or journald
	`(?:\tat |\.\.\. \d+ more|Caused by: |java\.[\w.]+(?:Exception|Error)\b)`)
