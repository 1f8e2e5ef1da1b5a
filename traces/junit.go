package traces

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// JUnit XML as most CI systems read it; see https://llg.cubic.org/docs/junit. The
// attributes file and line are extensions that some of them support.
type (
	junitSuites struct {
		XMLName xml.Name `xml:"testsuites"`
		Name    string   `xml:"name,attr"`
		junitCounts
		Suites []junitSuite `xml:"testsuite"`
	}
	junitCounts struct {
		Tests    int    `xml:"tests,attr"`
		Failures int    `xml:"failures,attr"`
		Errors   int    `xml:"errors,attr"`
		Skipped  int    `xml:"skipped,attr"`
		Time     string `xml:"time,attr"`
	}
	junitSuite struct {
		Name string `xml:"name,attr"`
		junitCounts
		Properties *[]junitProperty `xml:"properties>property"`
		Cases      []junitCase      `xml:"testcase"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string     `xml:"name,attr"`
		Class   string     `xml:"classname,attr"`
		File    string     `xml:"file,attr,omitempty"`
		Line    int        `xml:"line,attr,omitempty"`
		Skipped *junitText `xml:"skipped"`
		Error   *junitText `xml:"error"`
		Failure *junitText `xml:"failure"`
	}
	junitText struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",cdata"`
	}
)

// writeJUnit writes a document as JUnit XML. Each search is a suite with a test for each
// property. For claims, each claim is a suite with a test for each verdict.
func writeJUnit(w io.Writer, d *Document, _ *Choice) error {
	all := junitSuites{Name: "mc"}
	seconds := 0.0
	for _, s := range suitesOf(d) {
		j := junitSuiteOf(&s)
		all.Tests += j.Tests
		all.Failures += j.Failures
		all.Errors += j.Errors
		all.Skipped += j.Skipped
		seconds += s.seconds
		all.Suites = append(all.Suites, j)
	}
	all.Time = junitTime(seconds)
	var b bytes.Buffer
	b.WriteString(xml.Header)
	e := xml.NewEncoder(&b)
	e.Indent("", "  ")
	if err := e.Encode(&all); err != nil {
		return err
	}
	b.WriteByte('\n')
	_, err := b.WriteTo(w)
	return err
}

func junitSuiteOf(s *suite) junitSuite {
	j := junitSuite{Name: Plain(s.name)}
	j.Time = junitTime(s.seconds)
	var properties []junitProperty
	add := func(name, value string) {
		if value != "" {
			properties = append(properties, junitProperty{name, Plain(value)})
		}
	}
	add("claim", s.about)
	if r := s.run; r != nil {
		add("distinct states", strconv.FormatUint(r.Distinct, 10))
		add("generated", strconv.FormatUint(r.Generated, 10))
		add("depth", strconv.Itoa(r.Depth))
		add("command", r.Command)
	}
	if properties != nil {
		j.Properties = &properties
	}
	for i := range s.tests {
		t := &s.tests[i]
		c := junitCase{Name: Plain(t.name), Class: Plain(s.class), File: t.at.File, Line: t.at.Line}
		j.Tests++
		switch t.status {
		case skipped:
			j.Skipped++
			c.Skipped = &junitText{Message: Plain(t.message)}
		case broken:
			j.Errors++
			c.Error = t.junitText()
		case failed:
			j.Failures++
			c.Failure = t.junitText()
		}
		j.Cases = append(j.Cases, c)
	}
	return j
}

// junitText returns the message of a failed test with its trace.
func (t *test) junitText() *junitText {
	var b strings.Builder
	if t.trace != nil {
		shown := Behaviour{Trace: t.trace, Result: t.result}
		b.WriteString("\n" + shown.Text(TextOptions{}))
	}
	if t.run != nil && t.run.Command != "" {
		fmt.Fprintf(&b, "\nrepeat: %s\n", Plain(t.run.Command))
	}
	return &junitText{Message: Plain(t.message), Type: Plain(t.kind), Text: b.String()}
}

func junitTime(seconds float64) string { return strconv.FormatFloat(seconds, 'f', 3, 64) }
