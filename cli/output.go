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

	"mc/internal/describe/plain"
	"mc/model/result"
	"mc/traces"
)

// output is a value of --out. It has a file, or stdout, or neither: then path is a directory for pictures.
type output struct {
	traces.Format
	path   string
	file   *outputFile
	stdout *bufio.Writer
}

// imageFormat returns the extension of the file, such as "png", if the output is in the dot language and Graphviz must
// render it as an image. Otherwise it returns "".
func (o *output) imageFormat() string {
	format := strings.ToLower(strings.TrimPrefix(filepath.Ext(o.path), "."))
	if o.Graphviz && slices.Contains([]string{"svg", "png", "pdf"}, format) {
		return format
	}
	return ""
}

// formats returns the formats of --out. As a variable, it would link them all into the page of mc explore.
func formats() []traces.Format { return append(slices.Clone(traces.Formats), graphFormat) }

// formatOfFile returns the format that the extension of a file stands for.
func formatOfFile(path string) (traces.Format, bool) {
	for _, f := range formats() {
		for _, extension := range f.Extensions {
			if strings.HasSuffix(strings.ToLower(path), extension) {
				return f, true
			}
		}
	}
	return traces.Format{}, false
}

// parseOutput parses a value of --out that is FORMAT=FILE, or a FILE with a known extension.
func parseOutput(text string) (output, error) {
	names := mapSlice(formats(), func(f traces.Format) string { return f.Name })
	name, path, hasFormat := strings.Cut(text, "=")
	i := slices.Index(names, name)
	switch {
	case hasFormat && i >= 0:
		return output{Format: formats()[i], path: path}, nil
	case hasFormat:
		return output{}, unknownName("--out", "format", name, names)
	case i >= 0:
		return output{}, fmt.Errorf("--out %s: want %s=FILE", text, text)
	}
	if f, ok := formatOfFile(text); ok {
		return output{Format: f, path: text}, nil
	}
	return output{}, fmt.Errorf("--out %s: want DIR/ or FORMAT=FILE; formats are %s", text, strings.Join(names, ", "))
}

// isDirectory reports whether a value of --out names a directory: one that exists, or a new one with a slash.
func isDirectory(text string) bool {
	if info, err := os.Stat(text); err == nil {
		return info.IsDir()
	}
	endsInSlash := text != "" && os.IsPathSeparator(text[len(text)-1])
	return endsInSlash && !strings.Contains(text, "=")
}

// planOutputs adds an output for each value of --out, and records an error for each invalid one. No output may
// overwrite the checkpoint file, which is nil if there is none.
func (c *checkCmd) planOutputs(checkpoint *outputFile) {
	// After an invalid flag, the command line is parsed again, which repeats the values. So drop duplicates.
	for _, text := range appendNew(nil, c.outFlags...) {
		if isDirectory(text) {
			c.planDirectory(text)
		} else {
			c.planFile(text, checkpoint)
		}
	}
	if c.writesFiles() {
		signal.Ignore(sigpipe) // so that files are also written in "mc check | head"
	}
}

// planFile adds the output for text, a value of --out that is not a directory. It records an error if another output or
// the checkpoint, which may be nil, already uses the file.
func (c *checkCmd) planFile(text string, checkpoint *outputFile) {
	o, err := parseOutput(text)
	if err != nil {
		c.addError(err)
		return
	}
	if o.path == "-" {
		if slices.ContainsFunc(c.outputs, func(other output) bool { return other.stdout != nil }) {
			c.argErrorf("--out", text, "standard output is already used; want a file")
		}
		// This output takes over standard output, and the usual report is discarded.
		o.stdout = c.stdout
		c.stdout = bufio.NewWriter(io.Discard)
	} else {
		o.file = c.newOutputFile("--out", o.path)
		used := append(mapSlice(c.outputs, func(other output) *outputFile { return other.file }), checkpoint)
		if o.file != nil && slices.ContainsFunc(used, o.file.replaces) {
			c.argErrorf("--out", text, "file is already used; want another one")
		}
	}
	if _, err := exec.LookPath("dot"); err != nil && o.imageFormat() != "" {
		c.argErrorf("--out", text,
			"needs the program dot: install Graphviz (apt install graphviz, brew install graphviz), or write a .dot file")
	}
	c.outputs = append(c.outputs, o)
}

// planDirectory creates a directory for pictures, and adds it to the outputs. It records an error instead if no file
// can be written there.
func (c *checkCmd) planDirectory(path string) {
	if err := os.MkdirAll(path, 0o777); err != nil {
		c.addError(fileError("--out "+path, err))
		return
	}
	// The names of the pictures are not known yet, so probe with any name.
	if c.newOutputFile("--out", filepath.Join(path, "graph.dot")) != nil {
		c.outputs = append(c.outputs, output{path: path})
	}
}

// writeOutputs writes the document to all outputs, and returns all their errors.
func (c *checkCmd) writeOutputs() error {
	err := errors.Join(mapSlice(c.outputs, c.writeOutput)...)
	if inGitHubActions() {
		c.writeToGitHub()
	}
	return err
}

// whyNoPicture returns the reason why a document has no trace to draw.
func whyNoPicture(doc *traces.Document) string {
	for _, search := range doc.AllSearches() {
		for _, r := range search.Results {
			if r.Verdict == result.Violated && r.Trace == nil {
				return r.Property + " is violated, but its trace is missing"
			}
		}
	}
	return "there is no counterexample; to draw a witness, name it with --property"
}

// writeOutput writes the results to one output of --out. A format that only draws traces gets the first one of each
// spec.
func (c *checkCmd) writeOutput(o output) error {
	options := c.report
	options.Text.Color = c.color && o.stdout != nil
	options.Excused = o.Name != "text"    // the text must match the usual report on standard output
	if o.file == nil && o.stdout == nil { // a directory
		return c.writePictures(o.path, c.doc.TracesToDraw(options))
	}
	if o.Write != nil {
		return o.emit(func(w io.Writer) error { return o.Write(w, &c.doc, options) })
	}
	chosen := c.doc.FirstTraces(options)
	if chosen == nil {
		c.logf("--out %s: not written, because %s", o.path, whyNoPicture(&c.doc))
		return nil
	}
	if o.Single {
		chosen = chosen[:1]
	}
	if err := o.emitTraces(chosen...); err != nil {
		return err
	}
	if o.file != nil {
		c.logf("%s shows %s", o.path, strings.Join(mapSlice(chosen, traceTitle), "; "))
	}
	return nil
}

// traceTitle returns the spec, the scenario and the property of a trace.
func traceTitle(t *result.Trace) string {
	subject := cmp.Or(t.Property, "the run")
	if t.Fault != "" {
		subject = "spec error"
	}
	return plain.Join(" ", t.Spec, t.Config.Scenario) + ": " + subject
}

// writePictures writes a graph and a sequence chart of each trace into a directory. Those of a known bug have its ID as
// their name.
func (c *checkCmd) writePictures(dir string, all []*result.Trace) error {
	if all == nil {
		c.logf("--out %s: not written, because %s", dir, whyNoPicture(&c.doc))
	}
	bugNames := map[*result.Trace]string{}
	for _, l := range c.doc.Bugs {
		for _, b := range l.Bugs {
			if _, r := b.Violation(); r != nil {
				bugNames[r.Trace] = b.ID
			}
		}
	}
	var errs []error
	var written []string
	used := map[string]bool{}
	for _, t := range all {
		subject := cmp.Or(t.Property, "run")
		if t.Fault != "" {
			subject = "error"
		}
		name := fileName(cmp.Or(t.Bug, t.Spec), subject)
		if id, isBug := bugNames[t]; isBug {
			name = fileName(id)
			if used[name] && len(c.sel.scenarios) > 0 { // an earlier release has the bug too
				continue
			}
		}
		// Another spec or scenario may have a trace for the same bug and property.
		if used[name] {
			name = fileName(name, t.Spec, t.Config.Scenario)
		}
		used[name] = true
		base := filepath.Join(dir, name)
		if err := errors.Join(writePicture(base+".dot", t), writePicture(base+"-chart.svg", t)); err != nil {
			errs = append(errs, err)
		} else {
			written = append(written, base)
		}
	}
	const maxListed = 4
	if len(written) > maxListed {
		c.logf("wrote %d graphs with their charts, such as %s.dot", len(written), written[0])
		written = nil
	}
	for _, base := range written {
		c.logf("wrote %s.dot and %s-chart.svg", base, filepath.Base(base))
	}
	return errors.Join(errs...)
}

// writePicture writes a trace to a file, whose extension must be that of a format.
func writePicture(path string, t *result.Trace) error {
	format, _ := formatOfFile(path)
	o := output{Format: format, path: path, file: &outputFile{flag: "--out", path: resolveLinks(path)}}
	return o.emitTraces(t)
}

// fileName joins names from a spec, which may contain anything, to a part of a file name.
func fileName(parts ...string) string {
	name := strings.TrimLeft(strings.Join(parts, "-"), ".-") // neither hidden nor like a flag
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, name)
}

// emitTraces writes traces to an output whose format draws them.
func (o *output) emitTraces(all ...*result.Trace) error {
	return o.emit(func(w io.Writer) error {
		_, err := io.WriteString(w, o.Draw(all...))
		return err
	})
}

// emit calls generate and writes its text to the output. If the output is an image, emit first renders the text in that
// format. If generate fails or panics, nothing is written.
func (o *output) emit(generate func(io.Writer) error) error {
	var contents []byte
	err := catchPanic(func() error {
		var b bytes.Buffer
		err := generate(&b)
		contents = b.Bytes()
		if err == nil && o.imageFormat() != "" {
			contents, err = traces.Render(contents, o.imageFormat())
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

func inGitHubActions() bool { return os.Getenv("GITHUB_ACTIONS") == "true" }

// writeToGitHub reports the results to GitHub Actions, as annotations and in the summary of the workflow's step. The
// annotations go to standard error, since standard output may be a document. Errors do not change the exit code.
func (c *checkCmd) writeToGitHub() {
	if !slices.Contains(c.outFlags, "github=-") { // that output has written them to standard output already
		_ = traces.WriteGitHub(c.stderr, &c.doc, c.report)
	}
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if path == "" {
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err == nil {
		err = cmp.Or(traces.WriteMarkdown(f, &c.doc, c.report), f.Close())
	}
	if err != nil {
		c.logf("GITHUB_STEP_SUMMARY %v", fileError(path, err))
	}
}

func formatsHelp() string {
	const indent, docColumn = 2, 13
	var list strings.Builder
	for _, f := range formats() {
		doc := f.Doc
		if len(f.Extensions) > 0 {
			doc += " (" + strings.Join(f.Extensions, ", ") + ")"
		}
		textWriter{&list}.definition(indent, docColumn, f.Name, doc)
	}
	return `The flag --out FORMAT=FILE of check and logs writes the results to a file. It
may be repeated. FORMAT= may be omitted if FILE has one of the extensions below.
The file - is standard output; then nothing else is printed there.

` + list.String() + `
--out DIR/ writes a dot graph NAME.dot and a sequence chart NAME-chart.svg for
each known bug that is found, named by its ID, or for each violated property.

chart and dot contain the first counterexample of each spec. Choose it with
--scenario and --property. Graphviz renders dot and graph if FILE ends with
.png, .pdf or .svg. So X.svg is the picture of X.dot, and X-chart.svg the chart.

In GitHub Actions, check writes the format github to standard error, and the
format markdown to the summary of the step.`
}
