//go:build !js

package explore

import (
	"context"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"io"
	"strings"
	"text/template"

	"mc/internal/machine"
	"mc/model"
	"mc/traces"
)

//go:embed web
var files embed.FS

// Page is a page that explores the specs of a program. It needs no other files.
type Page struct {
	// Program is the program for the browser. Without it, the page asks its server: see
	// Handler.
	Program *Program `json:"-"`
	// Known holds what readers see first, so that they need not wait for the program.
	Known []Known `json:"known"`
	// Start is the spec to open, in the configuration of its first known answer. If it is empty, the page
	// starts with a list of the specs.
	Start string `json:"start"`
}

// Known is a question and its answer.
type Known struct {
	Question Question `json:"question"`
	Answer   any      `json:"answer"`
}

// NewPage returns a page that knows each bug in its first scenario, without its fix and after
// switching it on. It starts with the spec named start, unless that is empty. Answers that are
// not found before ctx ends are left to the page.
func NewPage(ctx context.Context, specs []*model.Entry, start string) *Page {
	p := &Page{Start: start}
	for _, s := range list(specs) {
		if s.Bug == "" && s.Name != start {
			continue
		}
		off := machine.Selection{Scenario: s.Scenarios[0].Name}
		on := machine.Selection{Scenario: off.Scenario, Fix: []string{"on"}}
		if path := p.open(ctx, specs, s.Name, off); path != nil {
			p.know(ctx, specs, Question{Ask: "check", Spec: s.Name, On: on})
			p.know(ctx, specs, Question{Ask: "describe", Spec: s.Name, On: on})
			p.know(ctx, specs, Question{Ask: "walk", Spec: s.Name, On: on, Path: *path, Found: &off})
		}
	}
	p.know(ctx, specs, Question{Ask: "specs"})
	return p
}

// open adds the answers that the page needs to open a configuration. It returns the path that the page
// shows, or nil if the search does not end.
func (p *Page) open(ctx context.Context, specs []*model.Entry, spec string, on machine.Selection) *Path {
	found, ok := p.know(ctx, specs, Question{Ask: "check", Spec: spec, On: on}).(*Checked)
	if !ok {
		return nil
	}
	path := found.First
	if path == nil {
		path = &Path{Loop: -1}
	}
	p.know(ctx, specs, Question{Ask: "describe", Spec: spec, On: on})
	p.know(ctx, specs, Question{Ask: "walk", Spec: spec, On: on, Path: *path})
	return path
}

// know adds an answer. It returns nil if there is none: then the page asks
// again, and shows the error.
func (p *Page) know(ctx context.Context, specs []*model.Entry, q Question) any {
	answer, err := q.answer(ctx, specs, func(uint64) {})
	if found, ok := answer.(*Checked); err != nil || ok && found.Incomplete != "" {
		return nil
	}
	p.Known = append(p.Known, Known{q, answer})
	return answer
}

// Write writes the page.
func (p *Page) Write(w io.Writer) error {
	program, connect := p.Program, "'none'"
	if program == nil {
		program, connect = &Program{}, "'self'"
	}
	read := func(name string) string {
		text, err := files.ReadFile("web/" + name)
		if err != nil {
			panic(err) // the file is embedded
		}
		return string(text)
	}
	known, err := traces.JSON(*p)
	if err != nil {
		return err
	}
	style, script := read("page.css"), read("page.js")
	t := template.Must(template.New("page").Parse(read("page.html")))
	return t.Execute(w, map[string]any{
		"Policy": "default-src 'none'; style-src " + hashOf(style) + "; script-src " + hashOf(script) +
			" 'wasm-unsafe-eval'; worker-src blob:; img-src data:; connect-src " + connect + "; base-uri 'none'; form-action 'none'",
		"Style": style, "Script": script, "Worker": program.support + read("worker.js"),
		"Known":  strings.ReplaceAll(string(known), "<", `\u003c`), // so that it cannot end the element
		"Module": encode(program.module), "Size": len(program.module),
	})
}

// encode returns data as text with 7 bits in each character. It adds 128 to characters that a
// browser would change, or that could end an element.
func encode(data []byte) string {
	var text strings.Builder
	put := func(c uint) {
		if c &= 127; c == 0 || c == '\r' || c == '<' {
			c += 128
		}
		text.WriteRune(rune(c))
	}
	rest, bits := uint(0), 0
	for _, b := range data {
		rest = rest<<8 | uint(b)
		for bits += 8; bits >= 7; {
			bits -= 7
			put(rest >> bits)
		}
	}
	if bits > 0 {
		put(rest << (7 - bits))
	}
	return text.String()
}

// hashOf returns the hash that allows a browser to use an inline style or script.
func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
