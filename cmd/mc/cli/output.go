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

	"mc/traces"
)

// output is a value of --out. It has either a file or stdout.
type output struct {
	traces.Format
	path   string
	file   *file
	stdout *bufio.Writer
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
		case !named && slices.Contains(f.Exts, strings.ToLower(filepath.Ext(text))):
			return output{Format: f, path: text}, nil
		}
	}
	if named {
		return output{}, unknown("--out", "format", name, names)
	}
	return output{}, fmt.Errorf("--out %s: want FORMAT=FILE; formats are %s", text, strings.Join(names, ", "))
}

// planOutputs parses --out and reports its errors. If one output is standard output, nothing
// else is printed there. Log may be nil.
func (c *check) planOutputs(log *file) {
	used, stdout := []*file{log}, c.out
	for _, text := range appendNew(nil, c.outs...) { // badFlag parses flags several times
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
		if o.Name == graphFormat.Name {
			if _, err := exec.LookPath("dot"); err != nil {
				c.badArg("--out", text, "needs Graphviz: %w", err)
			}
		}
		used, c.outputs = append(used, o.file), append(c.outputs, o)
	}
	if c.writes() {
		signal.Ignore(brokenPipe) // so that files are also written in "mc check | head"
	}
}

// writeOutputs writes the document to all outputs.
func (c *check) writeOutputs() error {
	if inGitHub() {
		defer c.writeToGitHub()
	}
	return errors.Join(each(c.outputs, c.write)...)
}

func (c *check) write(o output) error {
	show, first := c.show, c.show.First(&c.doc)
	show.Text.Color = c.color && o.stdout != nil
	if o.Behaviour != nil && first == nil {
		c.note("--out %s: not written, because there is no counterexample; to write how a state is reached, name the property with --property", o.path)
		return nil
	}
	var b bytes.Buffer
	err := catchPanic(func() error {
		if o.Behaviour != nil {
			b.WriteString(o.Behaviour(first.Trace))
		} else if err := o.Document(&b, &c.doc, &show); err != nil {
			return ioError{err}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("--out %s=%s: %w", o.Name, o.path, err)
	}
	if o.stdout != nil {
		_, _ = b.WriteTo(o.stdout) // flush returns the error
		return flush(o.stdout)
	}
	if err = o.file.write(b.Bytes()); err == nil && o.Behaviour != nil {
		c.note("%s shows %s", o.path, first.Title())
	}
	return err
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
svg and dot contain one counterexample, the first one that is printed. Choose it
with --scenario and --property.

In GitHub Actions, check writes the format github to standard error, and the
format markdown to the summary of the step.`
}
