package logs

import (
	"regexp"
	"strconv"
	"strings"
)

// A Pattern describes a log message.
type Pattern struct{ forms []form }

// form is one wording of a message.
type form struct {
	words  string // the longest text without placeholders; most lines do not contain it
	regexp *regexp.Regexp
}

var placeholder = regexp.MustCompile(`<\w+>|\{\w+\}|\*`)

// Message returns the pattern of a log message. Its texts are those of the LOG statement in different
// releases, with a placeholder for each argument: <name> is a word, {name} a number, and * any text.
func Message(texts ...string) *Pattern {
	p := &Pattern{}
	for _, text := range texts {
		f, expr, next := form{}, "(?s)", 0
		for _, at := range append(placeholder.FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
			words, arg := text[next:at[0]], text[at[0]:at[1]]
			if len(words) > len(f.words) {
				f.words = words
			}
			expr += regexp.QuoteMeta(words)
			switch name := strings.Trim(arg, "<>{}"); {
			case arg == "*":
				expr += `.*`
			case strings.HasPrefix(arg, "<"):
				expr += `(?P<` + name + `>[^\s@>:,"(\[]+)`
			case arg != "":
				expr += `(?P<` + name + `>\d+)`
			}
			next = at[1]
		}
		f.regexp = regexp.MustCompile(expr)
		p.forms = append(p.forms, f)
	}
	return p
}

// match returns the event that a message is, or nil.
func (p *Pattern) match(m message) *Event {
	for _, f := range p.forms {
		if strings.Contains(m.text, f.words) {
			if args := f.regexp.FindStringSubmatch(m.text); args != nil {
				return &Event{Pattern: p, Time: m.time, File: m.file, Line: m.line, text: m.text, form: f.regexp, args: args}
			}
		}
	}
	return nil
}

// Get returns an argument of the message, or nothing if it has none with this name.
func (e *Event) Get(name string) string {
	if i := e.form.SubexpIndex(name); i > 0 {
		return e.args[i]
	}
	return ""
}

// Int returns a number in the message.
func (e *Event) Int(name string) int {
	n, _ := strconv.Atoi(e.Get(name)) // the pattern has digits there
	return n
}
