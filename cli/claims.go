package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/model"
	"mc/model/story"
	"mc/traces"
)

// claims is one run of mc claims.
type claims struct {
	*searcher
	sel        selection
	ids        []string
	long, full bool

	planned         []*claim
	jobs            []*job
	byConfig        map[string]*job // cases with the same configuration share a search
	marks, verdicts map[string]int  // how many claims and verdicts have each result
}

// claim is a claim with its searches.
type claim struct {
	story.Claim
	entry  *model.Entry
	trials []*trial
}

// trial is a case of a claim in one scenario.
type trial struct {
	*story.Case
	scenario string
	job      *job   // nil if the case is skipped
	sameAs   *trial // if not nil, the number of states must be the same
}

// Results of comparing a verdict with the expected one, as they are counted.
const agree, differ, undecided, skipped = "agree", "differ", "incomplete", "skipped (long)"

func claimsCommand(a *app) *cobra.Command {
	r := &claims{byConfig: map[string]*job{}, marks: map[string]int{}, verdicts: map[string]int{}}
	cmd := &cobra.Command{
		Use:   "claims [SPEC...]",
		Short: "compare the verdicts of a spec with its claims",
		Long: `A claim states which verdicts a spec should have in which configurations, and
names its source. Claims searches these configurations and prints each claim
with its outcome. Claims of a bug report are confirmed, refined (true in part)
or refuted. Findings beyond the report follow.

The last part lists the verdicts that are not as expected. Then the exit code
is 12. With --full, each claim is followed by its verdicts.

Without a SPEC, it checks the claims of all specs.`,
		Example: `  {mc} claims {spec}
  {mc} claims {spec} --id 3 --full`,
		RunE: func(_ *cobra.Command, args []string) error {
			r.sel.addSpecs(a, args)
			if err := r.plan(); err != nil {
				return err
			}
			return r.run()
		},
	}
	fs := cmd.Flags()
	r.sel.flags(a, fs, "spec")
	a.flag(fs, "id", "check only the claims `IDS`", parseList(&r.ids, "names"))
	fs.BoolVar(&r.long, "long", false, "include cases that take more than about 10 seconds")
	fs.BoolVar(&r.full, "full", false, "print the verdicts of each claim, and counterexamples if they differ")
	r.searcher = newSearcher(a, fs)
	return cmd
}

// plan finds the searches for the selected claims. It returns the errors in the command line and
// in the claims.
func (r *claims) plan() error {
	var have []string
	for _, e := range r.entries(r.sel.specs, anySpec) {
		if len(r.sel.specs) > 0 && len(e.Claims) == 0 {
			r.errorf("%s: the spec has no claims", e.Name)
		}
		var own []*claim // follow those of the report
		for _, stated := range e.Claims {
			c := &claim{Claim: stated, entry: e}
			if have = append(have, c.ID); len(r.ids) > 0 && !slices.Contains(r.ids, c.ID) {
				continue
			}
			if r.planClaim(c); c.ours() {
				own = append(own, c)
			} else {
				r.planned = append(r.planned, c)
			}
		}
		r.planned = append(r.planned, own...)
	}
	if len(have) == 0 {
		return cmp.Or(r.usageError(), errors.New("claims: no spec has claims"))
	}
	for _, id := range r.ids {
		if !slices.Contains(have, id) {
			r.addError(unknown("--id", "claim", id, have))
		}
	}
	return r.usageError()
}

// ours reports whether the claim is a finding of the spec's authors.
func (c *claim) ours() bool { return c.Source == "ours" }

// planClaim adds the trials of a claim, and reports its errors as those of the spec.
func (r *claims) planClaim(c *claim) {
	errorf := func(format string, args ...any) {
		r.addError(&machine.SpecError{Spec: c.entry.Name, Err: fmt.Errorf("claim %s: %s", c.ID, fmt.Sprintf(format, args...))})
	}
	if (len(c.Cases) == 0) != (c.NotModelled != "") {
		errorf("want either cases or a reason why it is not modelled")
	}
	for i := range c.Cases {
		k := &c.Cases[i]
		all := catalog.Selections(k)
		for _, sel := range all {
			t := &trial{Case: k, scenario: sel.Scenario}
			for _, err := range r.planTrial(c.entry, sel, t) {
				errorf("case %d: %v", i+1, err)
			}
			if k.SameStates && (i == 0 || len(catalog.Selections(&c.Cases[i-1])) != len(all)) {
				errorf("case %d: want as many scenarios as in the previous case, to compare their states", i+1)
			} else if k.SameStates {
				t.sameAs = c.trials[len(c.trials)-len(all)]
			}
			c.trials = append(c.trials, t)
		}
	}
}

// planTrial sets the job of a trial, and returns the errors in its case.
func (r *claims) planTrial(e *model.Entry, sel machine.Selection, t *trial) (errs []error) {
	names, want := t.Properties(), catalog.Expected(t.Case)
	target, err := newTarget(e, sel, names)
	for _, one := range splitErrors(err) {
		if n, ok := errors.AsType[*machine.NameError](one); ok {
			errs = append(errs, unknown("", n.Kind, n.Name, n.Have))
		} else {
			errs = append(errs, errors.Unwrap(one)) // without the name of the spec
		}
	}
	if target.machine == nil {
		return errs
	}
	for _, p := range target.machine.Properties {
		if v, ok := want[p.Name]; ok && v != result.IfFound(p.Kind) && v != result.IfNotFound(p.Kind) {
			errs = append(errs, fmt.Errorf("%s: want the verdict %s or %s", p.Name, result.IfFound(p.Kind), result.IfNotFound(p.Kind)))
		}
	}
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			errs = append(errs, fmt.Errorf("%s is named twice", name))
		}
	}
	for _, name := range names {
		if target.machine.Property(name) < 0 && target.machine.Named(name) != nil {
			errs = append(errs, fmt.Errorf("%s is a family of properties; want its members", name))
		}
	}
	if len(names) == 0 {
		errs = append(errs, errors.New("want an expected verdict"))
	}
	if t.Long && !r.long {
		return errs
	}
	key := fmt.Sprint(e.Name, target.machine.Config.Selection())
	if t.job = r.byConfig[key]; t.job == nil {
		if t.job = r.verdictsOnly(target); r.full {
			t.job.options.Behaviours = nil // all
		}
		r.byConfig[key], r.jobs = t.job, append(r.jobs, t.job)
	}
	t.job.properties = appendNew(t.job.properties, names...)
	return errs
}

// run runs the searches and prints each claim with its outcome.
func (r *claims) run() error {
	r.start(r.jobs)
	var differences strings.Builder
	for i, c := range r.planned {
		if r.ctx.Err() != nil {
			r.leftOut("not run", each(r.planned[i:], func(c *claim) string { return c.ID }))
			break
		}
		r.printHeading(i)
		table, results := r.compare(c)
		mark, what, why := c.judge(results)
		r.marks[what]++
		page{r.out}.item(2, 9, mark+" "+c.ID, c.Text, why)
		if r.full {
			fmt.Fprint(r.out, table)
		} else if slices.Contains(results, differ) {
			page{&differences}.item(0, 0, "", c.ID+" "+c.Text)
			differences.WriteString(table)
		}
		_ = r.out.Flush() // conclude returns the error
	}
	if differences.Len() > 0 {
		fmt.Fprint(r.out, "\nNot as expected:\n", &differences)
	}
	fmt.Fprintln(r.out)
	page{r.out}.text(0, counted(r.marks, "claim", "confirmed", "refined", "refuted", "undecided", "not modelled", "not as expected"))
	return r.conclude(counted(r.verdicts, "verdict", agree, differ, undecided, skipped) + "; " + r.finish())
}

// counted returns the sum of counts and those that are not 0, such as "3 claims: 2 confirmed, 1 refuted".
func counted(counts map[string]int, noun string, order ...string) string {
	sum, parts := 0, []string(nil)
	for _, what := range order {
		if n := counts[what]; n > 0 {
			sum, parts = sum+n, append(parts, fmt.Sprint(n, " ", what))
		}
	}
	return strings.TrimSuffix(plural(sum, noun)+": "+strings.Join(parts, ", "), ": ")
}

// printHeading prints the spec before its first claim, and the title before each group of claims.
func (r *claims) printHeading(i int) {
	c := r.planned[i]
	first := i == 0 || r.planned[i-1].entry != c.entry
	if first {
		if i > 0 {
			fmt.Fprintln(r.out)
		}
		fmt.Fprintln(r.out, titleOf(c.entry))
	}
	if first && !c.ours() {
		page{r.out}.heading("The report:")
	} else if c.ours() && hasBug(c.entry) && (first || !r.planned[i-1].ours()) {
		page{r.out}.heading("Beyond the report:")
	}
}

// judge returns the mark of a claim whose verdicts have these results, what it means, and an
// explanation unless the claim is confirmed.
func (c *claim) judge(results []string) (mark, what, why string) {
	switch {
	case slices.Contains(results, differ):
		return "!", "not as expected", "some verdicts are not as expected"
	case c.NotModelled != "":
		return "–", "not modelled", "not modelled: " + c.NotModelled
	case slices.Contains(results, undecided):
		return "?", "undecided", "incomplete"
	case c.Refuted != "":
		return "✗", "refuted", "refuted: " + c.Refuted
	case c.Refined != "":
		return "≈", "refined", "refined: " + c.Refined
	case !slices.Contains(results, agree):
		return "?", "undecided", "skipped, because it takes long"
	}
	return "✓", "confirmed", ""
}

// compare compares the verdicts of a claim with the expected ones. It returns a table of them, and
// the result for each one.
func (r *claims) compare(c *claim) (table string, results []string) {
	var b strings.Builder
	if len(c.trials) > 0 {
		printRow(&b, " ", "", "expected", "found", "states", "steps")
	}
	for _, t := range c.trials {
		run := r.runOf(t)
		page{&b}.text(2, t.heading(run))
		if run != nil && endOf(run) >= specError {
			r.found(endOf(run))
			_ = traces.Report(&b, []result.Run{*run}, &traces.Choice{}) // b returns no errors
		}
		for _, name := range t.Properties() {
			results = append(results, r.compareVerdict(&b, t, run, name))
		}
		if was := r.runOf(t.sameAs); was != nil && run != nil && was.Incomplete+run.Incomplete == "" {
			results = append(results, compareStates(&b, was, run))
		}
	}
	for _, result := range results {
		r.verdicts[result]++
		r.found(map[string]outcome{differ: claimDiffers, undecided: incomplete}[result])
	}
	return b.String(), results
}

// runOf returns the search of a trial, or nil if there is none.
func (r *claims) runOf(t *trial) *result.Run {
	if t == nil || t.job == nil {
		return nil
	}
	return r.result(t.job)
}

// heading returns the configuration of a trial. Run may be nil.
func (t *trial) heading(run *result.Run) string {
	parts := []string{t.scenario, "fix " + cmp.Or(strings.Join(t.Fix, ","), "off"), t.Set.String()}
	if run != nil && run.Cut > 0 {
		parts = append(parts, "bounded: "+traces.Plural(run.Cut, "state")+" cut")
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "; ")
}

// compareVerdict prints the expected and the actual verdict on a property, and returns the result.
func (r *claims) compareVerdict(w io.Writer, t *trial, run *result.Run, name string) string {
	want := catalog.Expected(t.Case)[name]
	if t.job == nil {
		printRow(w, " ", name, want, skipped, "", "")
		return skipped
	}
	if run == nil || run.Result(name).Verdict == result.Incomplete {
		printRow(w, " ", name, want, undecided, "", "")
		return undecided
	}
	found, steps := run.Result(name), ""
	if found.Verdict == result.IfFound(found.Kind) {
		steps = fmt.Sprint(found.Steps)
	}
	if found.Verdict == want {
		printRow(w, " ", name, want, found.Verdict, number(run.Distinct), steps)
		return agree
	}
	printRow(w, "!", name, want, found.Verdict, number(run.Distinct), steps)
	if found.Trace != nil {
		b := traces.Behaviour{Trace: found.Trace, Result: found}
		fmt.Fprintf(w, "\n%s\n", b.Text(traces.TextOptions{Full: true, Color: r.color}))
	}
	return differ
}

func printRow(w io.Writer, mark, property string, want, found result.Verdict, states, steps string) {
	row := fmt.Sprintf("  %s %-31s %-11s  %-14s %10s  %5s", mark, traces.Plain(property), want, found, states, steps)
	fmt.Fprintln(w, strings.TrimRight(row, " "))
}

// compareStates prints whether two searches have the same number of states, and returns the result.
func compareStates(w io.Writer, was, is *result.Run) string {
	size := func(r *result.Run) string { return number(r.Distinct) + ", " + number(r.Generated) + " generated" }
	if size(was) != size(is) {
		fmt.Fprintf(w, "  ! want as many states as the previous case: %s;\n    got %s\n", size(was), size(is))
		return differ
	}
	fmt.Fprintf(w, "    same number of states as the previous case: %s\n", size(is))
	return agree
}
