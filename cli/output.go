package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"mc/internal/result"
	"mc/traces"
)

// output is a value of --out. It has a file, stdout, or neither: then path is a directory for pictures.
type output struct {
	traces.Format
	path   string
	file   *file
	stdout *bufio.Writer
}

// picture returns the kind of picture that Graphviz must render for the output, or "".
func (o *output) picture() string {
	kind := strings.ToLower(strings.TrimPrefix(filepath.Ext(o.path), "."))
	if o.Graphviz && slices.Contains([]string{"svg", "png", "pdf"}, kind) {
		return kind
	}
	return ""
}

// isDirectory reports whether a value of --out names a directory.
func isDirectory(text string) bool {
	if info, err := os.Stat(text); err == nil {
		return info.IsDir()
	}
	return text != "" && os.IsPathSeparator(text[len(text)-1]) && !strings.Contains(text, "=")
}

// formats returns the formats of --out.
func formats() []traces.Format { return append(slices.Clone(traces.Formats), graphFormat) }

// parseOutput splits FORMAT=FILE. If the format is missing, it follows from the file name.
func parseOutput(text string) (output, error) {
	name, path, named := strings.Cut(text, "=")
	var names []string
	for _, f := range formats() {
		switch names = append(names, f.Name); {
		case f.Name == name && named:
			return output{Format: f, path: path}, nil
		case f.Name == name:
			return output{}, fmt.Errorf("--out %s: want %[1]s=FILE", text)
		case !named && slices.ContainsFunc(f.Exts, func(ext string) bool { return strings.HasSuffix(strings.ToLower(text), ext) }):
			return output{Format: f, path: text}, nil
		}
	}
	if named {
		return output{}, unknown("--out", "format", name, names)
	}
	return output{}, fmt.Errorf("--out %s: want DIR/ or FORMAT=FILE; formats are %s", text, strings.Join(names, ", "))
}

// planOutputs parses --out and reports its errors. If one output is standard output, nothing
// else is printed there. Log may be nil.
func (c *check) planOutputs(log *file) {
	used, stdout := []*file{log}, c.out
	for _, text := range appendNew(nil, c.outs...) { // badFlag parses flags several times
		if isDirectory(text) {
			c.planDirectory(text)
			continue
		}
		o, err := parseOutput(text)
		switch {
		case err != nil:
			c.addError(err)
		case o.path != "-":
			if o.file = c.file("--out", o.path); o.file != nil && slices.ContainsFunc(used, o.file.replaces) {
				c.badArg("--out", text, "file is already used; want another one")
			}
		case c.out != stdout:
			c.badArg("--out", text, "standard output is already used; want a file")
		default:
			o.stdout, c.out = stdout, bufio.NewWriter(io.Discard)
		}
		if _, err := exec.LookPath("dot"); err != nil && o.picture() != "" {
			c.badArg("--out", text, "needs the program dot: install Graphviz (apt install graphviz, brew install graphviz), or write a .dot file")
		}
		used, c.outputs = append(used, o.file), append(c.outputs, o)
	}
	if c.writes() {
		signal.Ignore(brokenPipe) // so that files are also written in "mc check | head"
	}
}

// planDirectory creates a directory for pictures, and checks that it can be written.
func (c *check) planDirectory(path string) {
	if err := os.MkdirAll(path, 0o777); err != nil {
		c.addError(fileError("--out "+path, err))
	} else if c.file("--out", filepath.Join(path, "graph.dot")) != nil {
		c.outputs = append(c.outputs, output{path: path})
	}
}

// writeOutputs writes the document to all outputs.
func (c *check) writeOutputs() error {
	if inGitHub() {
		defer c.writeToGitHub()
	}
	return errors.Join(each(c.outputs, c.write)...)
}

// noCounterexample explains why a picture is not written.
const noCounterexample = "not written, because there is no counterexample; to draw a witness, name it with --property"

// write writes one output.
func (c *check) write(o output) error {
	show := c.show
	show.Text.Color = c.color && o.stdout != nil
	show.Gaps = o.Name != "text"
	if o.file == nil && o.stdout == nil {
		return c.writePictures(o.path, show.Each(&c.doc))
	}
	if o.Behaviour == nil {
		return c.emit(o, func(b *bytes.Buffer) error { return o.Document(b, &c.doc, &show) })
	}
	shown := show.Firsts(&c.doc)
	if shown == nil {
		c.note("--out %s: %s", o.path, noCounterexample)
		return nil
	}
	if o.Single {
		shown = shown[:1]
	}
	err := c.draw(o, shown...)
	if err == nil && o.file != nil {
		c.note("%s shows %s", o.path, strings.Join(each(shown, func(b traces.Behaviour) string { return b.Title() }), "; "))
	}
	return err
}

// writePictures writes a graph and a sequence chart of each behaviour into a directory.
func (c *check) writePictures(dir string, all []traces.Behaviour) (errs error) {
	if all == nil {
		c.note("--out %s: %s", dir, noCounterexample)
	}
	var names []string
	for _, b := range all {
		name := fileName(cmp.Or(b.Bug, b.Spec), cmp.Or(b.Property, "error"))
		if slices.Contains(names, name) {
			name = fileName(name, b.Spec, b.Config.Scenario)
		}
		names = append(names, name)
		var err error
		for _, ext := range []string{".dot", ".svg"} {
			o, _ := parseOutput(ext)
			o.path = filepath.Join(dir, name+ext)
			o.file = &file{flag: "--out", path: resolved(o.path)}
			err = errors.Join(err, c.draw(o, b))
		}
		if err == nil {
			c.note("wrote %s.dot and .svg", filepath.Join(dir, name))
		}
		errs = errors.Join(errs, err)
	}
	return errs
}

// fileName joins names from a spec, which may contain anything, to a part of a file name.
func fileName(parts ...string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, strings.TrimLeft(strings.Join(parts, "-"), ".-"))
}

// draw writes behaviours to an output whose format draws them.
func (c *check) draw(o output, shown ...traces.Behaviour) error {
	return c.emit(o, func(b *bytes.Buffer) error {
		b.WriteString(o.Behaviour(each(shown, func(b traces.Behaviour) *result.Trace { return b.Trace })...))
		return nil
	})
}

// emit calls format for the contents of an output, renders them if they are a picture, and writes them.
func (c *check) emit(o output, format func(*bytes.Buffer) error) error {
	var contents []byte
	err := catchPanic(func() (err error) {
		var b bytes.Buffer
		err = format(&b)
		contents = b.Bytes()
		if err == nil && o.picture() != "" {
			contents, err = traces.Render(contents, o.picture())
		}
		if err != nil {
			return ioError{err}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("--out %s=%s: %w", o.Name, o.path, err)
	}
	if o.stdout != nil {
		_, _ = o.stdout.Write(contents) // flush returns the error
		return flush(o.stdout)
	}
	return o.file.write(contents)
}

// inGitHub reports whether mc runs in a workflow of GitHub Actions.
func inGitHub() bool { return os.Getenv("GITHUB_ACTIONS") == "true" }

// writeToGitHub writes annotations and adds to the summary of the step. The annotations go to
// standard error, since standard output may be a document. Errors do not change the exit code.
func (c *check) writeToGitHub() {
	if !slices.Contains(c.outs, "github=-") {
		_ = traces.GitHub(c.err, &c.doc, &c.show)
	}
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if path == "" {
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err == nil {
		err = cmp.Or(traces.Markdown(f, &c.doc, &c.show), f.Close())
	}
	if err != nil {
		c.note("GITHUB_STEP_SUMMARY %v", fileError(path, err))
	}
}

func formatsHelp() string {
	var list strings.Builder
	for _, f := range formats() {
		if len(f.Exts) > 0 {
			f.About += " (" + strings.Join(f.Exts, ", ") + ")"
		}
		page{&list}.item(2, 13, f.Name, f.About)
	}
	return `The flag --out FORMAT=FILE of check writes the results to a file. It may be
repeated. FORMAT= may be omitted if FILE has one of the extensions below. The
file - is standard output; then nothing else is printed there.

` + list.String() + `
--out DIR/ writes a dot graph and a sequence chart for each outcome of each bug,
or for each violated property. With a fix, it writes them for what remains.

svg and dot contain the first counterexample of each spec. Choose it with
--scenario and --property. Graphviz renders dot and graph if FILE ends with
.png, .pdf or .svg: --out dot=steps.svg.

In GitHub Actions, check writes the format github to standard error, and the
format markdown to the summary of the step.`
}
