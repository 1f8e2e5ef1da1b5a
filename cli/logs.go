package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mc/internal/conformance"
	"mc/internal/logs"
	"mc/internal/machine"
	"mc/traces"
)

func logsCommand(a *app) *cobra.Command {
	var sel selection
	var internal []string
	c := &cobra.Command{
		Use:   "logs FILE...",
		Short: "find out from log files whether a system has had one of the bugs",
		Long: `Logs looks for all known bugs in the log files of a system. For each bug, it
says what happened and when, and shows the lines that prove it. If the logs do
not suffice, it names those that are missing.

Give the logs of all servers for the same time, in any order. They may be
compressed, rotated, or written by docker, kubectl or journald; - is standard
input.

With --spec, FILE is a recording that a Go program has written with package
modeltest/record, and {mc} checks whether the spec allows its events.

The exit code is 12 if the logs show a bug or the spec does not allow a
recording, 20 if they cannot tell, and otherwise 0.`,
		Example: `  {mc} logs om1.log om2.log.gz om3.log
  {mc} logs --spec {spec} recording.jsonl`,
	}
	f := c.Flags()
	sel.flags(a, f, "spec", "fix", "scenario", "set")
	f.Lookup("spec").Usage = "the spec `NAME` of a recording"
	f.Lookup("scenario").Usage = "use the scenario `NAME` (default the first one)"
	a.flag(f, "internal", "the actions `NAMES` write no events", parseList(&internal, "names"))
	c.RunE = func(_ *cobra.Command, files []string) error {
		if len(sel.specs) > 0 {
			return a.checkRecording(&sel, internal, files)
		}
		f.Visit(func(flag *pflag.Flag) {
			if c.InheritedFlags().Lookup(flag.Name) == nil {
				a.errorf("--%s needs --spec", flag.Name)
			}
		})
		switch {
		case len(logs.Of(a.specs)) == 0:
			a.errorf("missing --spec")
		case len(files) == 0:
			a.errorf("want log files")
		}
		for _, name := range files {
			if info, err := os.Stat(name); name != "-" && err != nil {
				a.addError(fileError(name, err))
			} else if name != "-" && info.IsDir() {
				a.errorf("%s: is a directory; want log files", name)
			}
		}
		if err := a.usageError(); err != nil {
			return err
		}
		worst := asExpected
		for _, b := range logs.Of(a.specs) {
			in, err := b.Read(files...)
			if err != nil {
				return ioError{err}
			}
			worst = max(worst, page{a.out}.bugs(b, in))
		}
		a.code = worst.code()
		return nil
	}
	return c
}

// bugs prints what the logs say about each bug, the worst first.
func (p page) bugs(b *logs.Bugs, in *logs.Logs) outcome {
	type result struct {
		*logs.Signature
		found []logs.Diagnosis
	}
	var results []result
	var without []string
	for _, s := range b.Signatures {
		if found := s.Diagnose(in); len(found) > 0 {
			results = append(results, result{s, found})
		} else if s.Needs != "" {
			without = append(without, fmt.Sprintf("%s needs %s", s.Bug, s.Needs))
		}
	}
	if len(results) == 0 {
		p.text(0, fmt.Sprintf("Cannot tell: no log of %s.", b.System.Name))
		return incomplete
	}
	slices.SortStableFunc(results, func(x, y result) int { return cmp.Compare(y.found[0].Answer, x.found[0].Answer) })
	for _, r := range results {
		p.findings(r.Signature, r.found)
	}
	if len(without) > 0 {
		p.text(0, "Not searched for: "+strings.Join(without, "; ")+".")
	}
	if len(in.Skipped) > 0 {
		p.text(0, fmt.Sprintf("Skipped, because they are no logs of %s: %s.", b.System.Name, strings.Join(in.Skipped, ", ")))
	}
	return map[logs.Answer]outcome{logs.Hit: violated, logs.CannotTell: incomplete}[results[0].found[0].Answer]
}

// findings prints the findings about a bug.
func (p page) findings(s *logs.Signature, found []logs.Diagnosis) {
	for _, f := range found {
		answer := map[logs.Answer]string{logs.Hit: "Hit by", logs.CannotTell: "Cannot tell about", logs.NotHit: "Not hit by"}[f.Answer]
		p.text(0, fmt.Sprintf("%s %s: %s", answer, s.Bug, f.Text))
		if f.Answer == logs.NotHit {
			continue
		}
		for _, e := range f.Evidence {
			p.item(2, 4, e.Time.Format(time.DateTime)+" "+e.Place(), shortened(e.String()))
		}
		if f.Missing != "" {
			p.text(2, fmt.Sprintf("To decide it, see %s.", f.Missing))
		}
	}
	if found[0].Answer == logs.Hit {
		fixed := "No release has a fix yet"
		if s.Fixed != "" {
			fixed = "Fixed in " + s.Fixed
		}
		p.text(2, fmt.Sprintf("%s. Until then: %s", fixed, s.Remedy))
	}
	fmt.Fprintln(p.w)
}

// shortened returns the first two lines of a long message.
func shortened(text string) string {
	const most = 2 * (columns - 8)
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}

// checkRecording checks whether a spec allows the events that a program has recorded.
func (a *app) checkRecording(sel *selection, internal, files []string) error {
	if len(sel.specs) > 1 || len(sel.scenarios) > 1 {
		a.errorf("want one spec and scenario")
	}
	if len(files) != 1 {
		a.errorf("want one recording")
	}
	targets, _ := sel.targets(a)
	if len(targets) > 0 {
		m := targets[0].machine
		have := each(m.Actions, func(action machine.Action) string { return action.Name })
		for _, name := range internal {
			if m.Action(name) < 0 {
				a.addError(unknown("--internal", "action", name, have))
			}
		}
	}
	if err := a.usageError(); err != nil {
		return err
	}
	in := os.Stdin
	if files[0] != "-" {
		var err error
		if in, err = os.Open(files[0]); err != nil {
			return fileError(files[0], err)
		}
		defer in.Close()
	}
	m := targets[0].machine
	n, err := conformance.ValidateTrace(m, internal, in)
	no := new(conformance.Rejection)
	switch {
	case errors.As(err, &no):
		a.code = violated.code()
		lines := each(strings.Split(no.Error(), "\n"), traces.Plain) // with texts of the recording
		fmt.Fprintf(a.out, "No match: %s\n\n%s explained (exit code %d)\n", strings.Join(lines, "\n"), plural(n, "event"), a.code)
	case err != nil:
		return fmt.Errorf("%s: %w", files[0], err)
	case n == 0:
		return fmt.Errorf("%s: no events", files[0])
	default:
		fmt.Fprintf(a.out, "Match: %s explained by %s (exit code 0)\n", plural(n, "event"), m.Name)
	}
	return nil
}
