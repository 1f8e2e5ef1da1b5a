package conformance

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"mc/internal/core/machine"
	"mc/model/record"
)

// readCalls parses a trace and returns its calls in the order in which they begin. Each error
// begins with a line number.
func readCalls(m *machine.Machine, log int, trace io.Reader) ([]*call, error) {
	const maxLineBytes = 16 << 20 // limits memory use if the file is not a trace
	lines := bufio.NewScanner(trace)
	lines.Buffer(nil, maxLineBytes)
	p := &parser{
		m:     m,
		log:   log,
		open:  map[uint64]openCall{},
		ended: map[uint64]bool{},
		plain: map[string]*call{},
	}
	line := 1
	for ; lines.Scan(); line++ {
		if err := p.parseLine(line, strings.TrimSpace(lines.Text())); err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("line %d: %w", line, err)
	}
	return p.calls, p.checkUnfinished()
}

// A parser turns the lines of one trace into calls.
type parser struct {
	m     *machine.Machine
	log   int
	calls []*call
	open  map[uint64]openCall // by call number
	ended map[uint64]bool     // the numbers of the calls that have ended
	// plain caches plain events by their text, since programs repeat the same lines often.
	plain map[string]*call
}

// An openCall is a call whose end has not been read.
type openCall struct {
	*call
	beginning record.Event
}

// parseLine adds a call to p.calls, or ends an open call. It skips an empty line.
func (p *parser) parseLine(line int, text string) error {
	if text == "" {
		return nil
	}
	c := &call{text: text, log: p.log, begin: line, end: line}
	if same := p.plain[text]; same != nil {
		c.Event = same.Event
		c.text = same.text
		p.calls = append(p.calls, c)
		return nil
	}
	e, err := decode(text)
	if err != nil {
		return err
	}
	if open, isEnd := p.open[e.Call]; isEnd {
		open.end = line
		open.endText = text
		return p.endCall(open, e)
	}
	switch {
	case e.Call == 0:
		p.plain[text] = c
	case len(e.State) > 0:
		return fmt.Errorf("call %d begins with a state; record the state after the step at the end of the call", e.Call)
	default:
		c.end = never
		p.open[e.Call] = openCall{c, e}
	}
	p.calls = append(p.calls, c)
	c.Event, err = translate(p.m, e)
	return err
}

// endCall completes an open call with the event that ends it.
func (p *parser) endCall(c openCall, end record.Event) error {
	delete(p.open, end.Call)
	p.ended[end.Call] = true
	whole, err := merge(c.beginning, end)
	if err != nil {
		return fmt.Errorf("call %d contradicts its beginning in line %d: %w", end.Call, c.begin, err)
	}
	c.Event, err = translate(p.m, whole)
	return err
}

// checkUnfinished returns an error if the only line of an unfinished call may really be an end. An
// unfinished call need not take its step, so the result in that line would never be checked.
func (p *parser) checkUnfinished() error {
	byLine := func(a, b openCall) int { return cmp.Compare(a.begin, b.begin) }
	for _, c := range slices.SortedFunc(maps.Values(p.open), byLine) {
		number := c.beginning.Call
		if p.ended[number] {
			return fmt.Errorf(
				"line %d: several calls have the number %d, and it is unclear which has no end; give each call its own number, and end it only once",
				c.begin, number)
		}
		if c.beginning.Action == "" {
			return fmt.Errorf(
				"line %d: call %d has only this line, which names no action; add the missing beginning, or name the action",
				c.begin, number)
		}
	}
	return nil
}

// merge combines the two events of a call. The end may repeat the action and the arguments, but it
// is an error if they differ.
func merge(beginning, end record.Event) (record.Event, error) {
	whole := record.Event{
		Action: cmp.Or(beginning.Action, end.Action),
		Args:   record.Values{},
		State:  end.State,
	}
	if end.Action != "" && end.Action != whole.Action {
		return whole, fmt.Errorf("the action was %s, and is now %s", beginning.Action, end.Action)
	}
	maps.Copy(whole.Args, beginning.Args)
	for _, name := range slices.Sorted(maps.Keys(end.Args)) {
		value := end.Args[name]
		if old, has := whole.Args[name]; has && fmt.Sprint(old) != fmt.Sprint(value) {
			return whole, fmt.Errorf("the argument %s was %v, and is now %v", name, old, value)
		}
		whole.Args[name] = value
	}
	return whole, nil
}

// decode parses a line that must contain exactly one event.
func decode(line string) (e record.Event, _ error) {
	d := newDecoder(line)
	switch err := d.Decode(&e); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return e, errors.New("the line ends in the middle of an event; remove it to check the others")
	case err != nil:
		return e, fmt.Errorf(`%w; want an event, such as {"action":"Name"}`, err)
	case line[0] != '{' || d.InputOffset() < int64(len(line)):
		return e, errors.New("want one event in each line")
	}
	return e, checkKeys(newDecoder(line), 0)
}

func newDecoder(line string) *json.Decoder {
	d := json.NewDecoder(strings.NewReader(line))
	d.UseNumber()
	d.DisallowUnknownFields()
	return d
}

// checkKeys reads a JSON value at the given nesting depth. It returns an error if an object has a
// key twice, because package json keeps only the last value of that key.
func checkKeys(d *json.Decoder, depth int) error {
	first, err := d.Token()
	if _, hasElements := first.(json.Delim); !hasElements {
		return err
	}
	seen := map[string]bool{}
	for d.More() {
		if first == json.Delim('{') {
			token, err := d.Token()
			if err != nil {
				return err
			}
			key := token.(string)
			if depth == 0 { // package json ignores case in the field names of a struct
				key = strings.ToLower(key)
			}
			if seen[key] {
				return fmt.Errorf("the key %q occurs twice", key)
			}
			seen[key] = true
		}
		if err := checkKeys(d, depth+1); err != nil {
			return err
		}
	}
	_, err = d.Token() // the closing bracket
	return err
}
