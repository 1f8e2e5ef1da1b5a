package logs

import (
	"regexp"
	"strings"
)

// A Pattern describes a log message.
type Pattern struct{ forms []form }

// form is one wording of a message.
type form struct {
	literal string // the longest text without placeholders; most lines do not contain it
	regexp  *regexp.Regexp
}

var placeholder = regexp.MustCompile(`<\w+>|\{\w+\}|\*`)

// Message returns the pattern of a log message. Its texts are those of the LOG statement in different
// releases, with a placeholder for each argument: <name> is a word, {name} a number, and * any text.
func Message(texts ...string) *Pattern {
	p := &Pattern{}
	for _, text := range texts {
		p.forms = append(p.forms, compile(text))
	}
	return p
}

// compile translates a text with placeholders into a form.
func compile(text string) form {
	var f form
	expr := "(?s)" // a dot also matches the newlines of a stack trace
	placeholders := placeholder.FindAllString(text, -1)
	for i, literal := range placeholder.Split(text, -1) {
		if len(literal) > len(f.literal) {
			f.literal = literal
		}
		expr += regexp.QuoteMeta(literal)
		if i < len(placeholders) {
			expr += expand(placeholders[i])
		}
	}
	f.regexp = regexp.MustCompile(expr)
	return f
}

// expand returns the regular expression for a placeholder. <name> and {name} become groups with that name.
func expand(arg string) string {
	name := strings.Trim(arg, "<>{}")
	switch arg[0] {
	case '<': // a word, which ends at a space or at the punctuation that follows names in logs
		return `(?P<` + name + `>[^\s@>:,"(\[]+)`
	case '{':
		return `(?P<` + name + `>\d+)`
	}
	return `.*`
}

// match returns the message as an event if it has one of the forms of the pattern, and otherwise nil.
func (p *Pattern) match(m message) *Event {
	for _, f := range p.forms {
		if !strings.Contains(m.text, f.literal) {
			continue
		}
		if args := f.regexp.FindStringSubmatch(m.text); args != nil {
			return &Event{Pattern: p, Time: m.time, File: m.file, Line: m.line, text: m.text, form: f.regexp, args: args}
		}
	}
	return nil
}
