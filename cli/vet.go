package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mc/internal/machine"
	"mc/internal/vet"
	"mc/model"
	"mc/traces"
)

func vetCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "vet [SPEC...]",
		Short: "find errors in a spec, such as guards that write",
		Long: `Vet looks for errors in the specs themselves. Run it after writing or changing a
spec. It prints each error with its file and line:

- guards or properties that change the state
- non-deterministic code, such as map iteration, time or random numbers
- code that panics, including String, Draw and Picture
- symmetric sets whose members are not interchangeable
- actions that are never enabled, and Reachable properties that are never true
- implications and temporal properties whose premise is never true
- fixes without a claim
- settings, fixes and parameters that have no effect

Without SPEC, it checks all specs. The exit code is 14 if there are errors, and
20 if a search was incomplete.`,
		Example: `  {mc} vet
  {mc} vet {spec}`,
	}
	s := newSearcher(a, cmd.Flags())
	cmd.Flag("max-depth").Hidden = true
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if s.options.MaxDepth > 0 {
			a.badArg("--max-depth", "", "cannot be used with vet, which needs complete searches")
		}
		var sel selection
		sel.addSpecs(a, args)
		entries := a.entries(sel.specs, anySpec)
		if err := a.usageError(); err != nil {
			return err
		}
		return vetAll(s, entries)
	}
	return cmd
}

// vetAll prints the errors of specs in the format of compilers.
func vetAll(s *searcher, entries []*model.Entry) error {
	s.start(nil)
	specs, errs, hints := 0, 0, 0
	for _, e := range entries {
		if s.ctx.Err() != nil {
			s.leftOut("not vetted", specNames(entries[specs:]))
			break
		}
		specs++
		r := vetSpec(s, e)
		for _, f := range r.Findings {
			if f.Hint {
				hints++
				f.Text = "hint: " + f.Text
			} else {
				errs++
				s.found(specError)
			}
			lines := traces.Wrap(fmt.Sprintf("%s: %s: %s", where(f.Location), e.Name, f.Text), columns-4)
			fmt.Fprintln(s.out, strings.Join(lines, "\n    "))
		}
		for _, what := range r.Incomplete {
			s.note("%s: incomplete: %s", e.Name, what)
			s.found(incomplete)
		}
		if r.Hangs {
			s.found(stepHangs)
			s.hangs(e)
		}
		_ = s.out.Flush() // conclude returns the error
	}
	s.finish()
	return s.conclude(fmt.Sprintf("%s: %s, %s", plural(specs, "spec"), plural(errs, "error"), plural(hints, "hint")))
}

// vetSpec vets one spec, and prints its progress on a terminal.
func vetSpec(s *searcher, e *model.Entry) *vet.Result {
	limits := s.options
	o := vet.Options{Settings: true, Workers: limits.Workers, MaxStates: limits.MaxStates, MaxMemory: limits.MaxMemory, StepTimeout: limits.StepTimeout}
	if f, ok := s.err.(*os.File); ok && !s.quiet && plainTerminal(f) {
		o.Progress = func(what string) { fmt.Fprintf(f, "%s%s: %s", wipe, e.Name, what) }
		defer fmt.Fprint(f, wipe)
	}
	return vet.Spec(s.ctx, e, o)
}

// where returns the line of a finding as compilers print it.
func where(l machine.Location) string {
	if l.File == "" {
		return "unknown place"
	}
	return fmt.Sprint(l.File, ":", l.Line)
}
