package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/explore"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/model"
	"mc/traces"
)

// check is one run of mc check: it plans the searches, runs them, and prints their results.
type check struct {
	*searcher
	sel            selection
	show           traces.Choice
	walks          int
	seed           uint64
	outs           []string
	checkpoint     string
	stop, symmetry bool
	strict         bool

	outputs  []output
	jobs     []*job
	opposite map[*job]*job // the same search without the fixes of a job, or with the fix if it has none
	// doc.Runs[i] lists the obligations of jobs[i]. It is filled before any search, and all output and the
	// exit code are derived from it.
	doc traces.Document
}

func checkCommand(a *app) *cobra.Command {
	c := &check{opposite: map[*job]*job{}}
	cmd := &cobra.Command{
		Use:   "check [SPEC...]",
		Short: "search specs for violations of their properties",
		Long: `Check searches all states that a spec can reach, and checks its properties and
its freedom from deadlock. For each spec, it prints one counterexample.

Without a SPEC, it checks every spec that models a bug, in the spec's default
scenarios and without fixes. It skips specs that lack a name given with --fix,
--scenario, --set or --property.

--fix on switches on the fix of the bug report. What the spec says that this fix
leaves violated is a known gap: it is printed, but the exit code is 0 unless you
name the property or give --strict. --fix complete adds what closes the gaps.

With --property, check checks only the named properties, also optional ones, and
shows how a witness is reached.

If a state space is too large, --checkpoint lets a search continue in files when
memory is full, and after an interruption. --walks takes random walks instead,
which find violations but prove nothing.`,
		Example: `  {mc} check {spec}
  {mc} check {spec} --fix on
  {mc} check -o graphs/
  {mc} check --fix complete --strict -o results.xml`,
		RunE: func(cmd *cobra.Command, args []string) error {
			c.sel.addSpecs(a, args)
			if err := c.plan(cmd.Flags()); err != nil {
				return err
			}
			return errors.Join(c.run(), c.printEnd())
		},
	}
	fs := cmd.Flags()
	c.sel.flags(a, fs, "spec", "fix", "scenario", "set", "property")
	fs.BoolVar(&c.strict, "strict", false, "fail for known gaps too")
	fs.StringArrayVarP(&c.outs, "out", "o", nil, "also write `FILE`, such as f.dot, or DIR/ for all graphs; see "+program+" help formats")
	fs.BoolVar(&c.show.All, "all-traces", false, "print every counterexample, not only one")
	fs.BoolVar(&c.show.Text.Full, "full", false, "print the code, messages and changed fields of each step, and every property")
	fs.BoolVar(&c.show.Text.Causes, "causes", false, "print which earlier steps each step depends on")
	fs.BoolVar(&c.show.Text.Coverage, "coverage", false, "print statistics about actions, fields and levels")
	fs.BoolVar(&c.stop, "stop-at-first", false, "stop at the first violation")
	fs.BoolVar(&c.symmetry, "symmetry", false, "treat members of symmetric sets as interchangeable")
	fs.StringVar(&c.checkpoint, "checkpoint", "", "keep the states in `FILE`, and continue a search that has left it")
	a.flag(fs, "walks", "take `N` random walks of up to --max-depth steps instead of searching all states", parseNumber(&c.walks, 1, math.MaxInt32))
	a.flag(fs, "seed", "start random walks from the seed `N` (default 0)", parseNumber(&c.seed, 0, math.MaxUint64))
	c.searcher = newSearcher(a, fs)
	if add := a.extension.CheckFlags; add != nil {
		add(fs)
	}
	return cmd
}

// plan finds the searches to run. It returns the errors in the command line.
func (c *check) plan(fs *pflag.FlagSet) error {
	targets, skipped := c.sel.targets(c.app)
	o := &c.options
	o.StopAtFirst, o.Symmetry, o.Coverage = c.stop, c.symmetry, c.show.Text.Coverage
	o.NoCoverage = !o.Coverage && !c.writes()
	o.AllSteps = c.show.Text.Full
	if configure := c.extension.Configure; configure != nil {
		configure(o)
	}
	var log *file
	if c.checkpoint != "" && len(targets) > 1 {
		c.badArg("--checkpoint", c.checkpoint, "want one search; choose one of %d with --spec and --scenario", len(targets))
	} else if c.checkpoint != "" {
		if log = c.file("--checkpoint", c.checkpoint); log != nil {
			o.Checkpoint = c.checkpoint
		}
	}
	c.refuse(fs, targets)
	c.planOutputs(log)
	if err := c.usageError(); err != nil {
		return err
	}
	if len(targets) == 0 {
		return errors.New("check: there are no specs")
	}
	if len(skipped) > 0 {
		c.note("skipped, because some names are unknown there: %s", strings.Join(skipped, ", "))
	}
	c.planText(targets)
	c.jobs = each(targets, c.planJob)
	c.doc.Runs = each(c.jobs, c.obligations)
	return nil
}

// obligations returns the run of a job before its search: all results are incomplete.
func (c *check) obligations(j *job) result.Run {
	run := result.NewRun(j.machine, j.indices())
	if c.strict || len(j.properties) > 0 {
		run.Require()
	}
	return *run
}

// refuse reports flags that cannot be combined, or that a target does not support.
func (c *check) refuse(fs *pflag.FlagSet, targets []target) {
	symmetric := slices.ContainsFunc(targets, func(t target) bool { return len(t.machine.Symmetry) > 0 })
	for _, t := range targets {
		if c.symmetry && !symmetric {
			c.errorf("%s: --symmetry: the spec has no symmetric sets in this configuration", t.entry.Name)
		}
		o := c.options
		o.Properties = t.indices()
		c.addError(explained(checker.Validate(t.machine, o)))
	}
	if fs.Changed("seed") && !fs.Changed("walks") {
		c.badArg("--seed", "", "only with --walks")
	}
	for _, name := range []string{"symmetry", "checkpoint", "coverage", "max-states", "max-memory"} {
		if fs.Changed("walks") && fs.Changed(name) {
			c.badArg("--"+name, "", "cannot be combined with --walks")
		}
	}
}

// planText chooses what to print. Several specs get one line each, unless a flag asks for more.
func (c *check) planText(targets []target) {
	s := &c.show
	s.Scenarios, s.Properties, s.More = c.sel.scenarios, c.sel.properties, "with --property"
	for _, t := range targets {
		for _, name := range c.sel.properties {
			s.Properties = appendNew(slices.Clip(s.Properties), t.machine.Named(name)...)
		}
	}
	s.Explore = c.exploreCommand
	details := s.All || s.Text != traces.TextOptions{} || len(s.Scenarios)+len(s.Properties) > 0
	if !details && targets[0].entry != targets[len(targets)-1].entry {
		s.Brief = slices.Max(each(targets, func(t target) int { return len(t.entry.Name) }))
	}
	s.Text.Color = c.color
}

// exploreCommand returns the command that opens a trace in a browser. It leaves out what the page chooses
// anyway: the first default scenario, and its first failure.
func (c *check) exploreCommand(t *result.Trace) string {
	sel := selection{set: c.sel.set, fixes: c.sel.fixes}
	if t.Config.Scenario != catalog.DefaultScenarios(c.entry([]string{t.Spec}))[0] {
		sel.scenarios = []string{t.Config.Scenario}
	}
	results := c.doc.Of(t.Spec)[0].Results
	first := slices.IndexFunc(results, func(r result.Result) bool { return r.Status() == result.Failed })
	if len(c.sel.properties) > 0 || first < 0 || results[first].Trace != t {
		sel.properties = strings.Fields(t.Property)
	}
	return program + " explore " + t.Spec + sel.String()
}

// writes reports whether results are written in other formats too.
func (c *check) writes() bool { return len(c.outs) > 0 || inGitHub() }

// planJob returns the search of a target. It looks only for what is printed or written.
func (c *check) planJob(t target) *job {
	j := &job{target: t, options: c.options}
	switch {
	case c.walks > 0:
		j.options.Simulate, j.options.Seed = c.walks, c.seed
		return j
	case c.show.Brief > 0 && !c.writes():
		j = c.verdictsOnly(t)
		if !t.sel.Fixes() {
			return j
		}
	case len(t.properties) == 0 && len(c.outs) == 0:
		j.options.Behaviours = exceptWitnesses(t.machine)
	}
	fix := "on"
	if t.sel.Fixes() {
		fix = "off"
	}
	if other := c.forComparison(t, fix); other != nil {
		c.opposite[j] = other
	}
	return j
}

// forComparison returns a search of a target with other fixes, which ends if it is not small. It returns nil
// if these fixes make no difference.
func (c *check) forComparison(t target, fixes ...string) *job {
	other, err := t.withFix(fixes...)
	if err != nil || slices.Equal(other.machine.Config.Fixes(), t.machine.Config.Fixes()) {
		return nil
	}
	j := c.verdictsOnly(other)
	j.options = small(j.options)
	j.options.StopAtFirst = false
	return j
}

// exceptWitnesses returns the properties whose behaviours are printed when no property is
// named. Finding the others would take time.
func exceptWitnesses(m *machine.Machine) []int {
	all := []int{}
	for i, p := range m.Properties {
		if p.Kind != machine.Witness {
			all = append(all, i)
		}
	}
	return all
}

// run runs the searches and prints the results of each spec when they are complete.
func (c *check) run() (err error) {
	var ahead []*job
	if len(c.jobs) > 1 { // a single search uses all cores
		for _, j := range c.jobs {
			ahead = appendNew(ahead, j, cmp.Or(c.opposite[j], j))
		}
	}
	c.start(ahead)
	var missing []string
	first := 0 // of the current spec
	for i, j := range c.jobs {
		c.settle(j, &c.doc.Runs[i])
		if j.run == nil {
			missing = append(missing, j.String())
		}
		if i+1 == len(c.jobs) || c.jobs[i+1].entry != j.entry {
			c.assess(c.jobs[first:i+1], c.doc.Runs[first:i+1])
			err = errors.Join(err, c.print(j.entry))
			first = i + 1
		}
	}
	if missing != nil {
		c.leftOut("not searched", missing)
	}
	return err
}

// settle runs a job and enters its results into its list of obligations, with the verdicts of the
// opposite search.
func (c *check) settle(j *job, run *result.Run) {
	found := c.result(j)
	if found == nil {
		found = j.unsearched(context.Cause(c.ctx))
	}
	run.Settle(found)
	run.Command = j.command() + c.repeatedFlags()
	for _, res := range run.Results {
		if res.Trace != nil {
			res.Trace.Bug, res.Trace.Command = run.Bug, c.commandFor(j.entry, run, res.Property)
		}
	}
	if run.FaultTrace != nil {
		run.FaultTrace.Bug, run.FaultTrace.Command = run.Bug, run.Command
	}
	if c.opposite[j] != nil && run.Distinct <= smallSearch && run.FaultTrace == nil {
		if other := c.opposite[j].result(c.ctx); other != nil {
			run.Compare(other)
		}
	}
}

// commandFor returns the command that shows the result of a run for one property.
func (c *check) commandFor(e *model.Entry, run *result.Run, property string) string {
	return explore.Command(program, e, run.Config, []string{property}) + c.repeatedFlags()
}

// assess adds to the document what the runs of a spec show about the outcomes of its report.
func (c *check) assess(jobs []*job, runs []result.Run) {
	e := jobs[0].entry
	a := traces.Assess(e.Outcomes, runs, jobs[0].sel.Fixes())
	if len(a.Outcomes) == 0 || len(c.sel.properties) > 0 {
		return
	}
	for _, p := range a.Problems() {
		p.Command = c.shortCommand(e, runs, p)
	}
	if !a.Fixed {
		a.WithFix = c.assessFix(jobs, runs)
	} else if len(a.Problems()) > 0 && !a.Undecided {
		a.Needed = c.needed(jobs)
	}
	c.doc.Assessments = append(c.doc.Assessments, a)
}

// shortCommand returns a command that prints the counterexample of a problem. It keeps the selection of
// this command, and names the scenario only if the property fails in an earlier one too.
func (c *check) shortCommand(e *model.Entry, runs []result.Run, p *traces.Problem) string {
	sel := c.sel
	sel.properties = []string{p.Property}
	first := slices.IndexFunc(runs, func(r result.Run) bool { return r.Result(p.Property) != nil && r.Result(p.Property).Fails() })
	if &runs[first] != p.Run || len(sel.scenarios) > 0 {
		sel.scenarios = strings.Fields(p.Scenario)
	}
	return program + " check " + e.Name + sel.String() + c.repeatedFlags()
}

// assessFix returns the assessment of the opposite searches, or nil if one of them was not made.
func (c *check) assessFix(jobs []*job, runs []result.Run) *traces.Assessment {
	var fixed []result.Run
	for i, j := range jobs {
		compared := slices.ContainsFunc(runs[i].Results, func(r result.Result) bool { return r.Compared != nil })
		if !compared {
			return nil
		}
		other := c.opposite[j].result(c.ctx)
		other.Compare(&runs[i])
		fixed = append(fixed, *other)
	}
	return traces.Assess(jobs[0].entry.Outcomes, fixed, true)
}

// needed returns further fixes with which searches have shown every property to hold, or nil. They are
// those of --fix complete, without the ones that only other scenarios need.
func (c *check) needed(jobs []*job) (fixes []string) {
	for _, j := range jobs {
		complete, err := j.withFix("complete")
		if err != nil {
			return nil
		}
		for _, fix := range complete.machine.Config.Fixes() {
			if !slices.Contains(j.machine.Config.Fixes(), fix) {
				fixes = appendNew(fixes, fix)
			}
		}
	}
	checked := false
	for i := len(fixes) - 1; i >= 0 && len(fixes) > 1; i-- {
		if fewer := slices.Delete(slices.Clone(fixes), i, i+1); c.holdWith(jobs, fewer) {
			fixes, checked = fewer, true
		}
	}
	if !checked && !c.holdWith(jobs, fixes) {
		return nil
	}
	return fixes
}

// holdWith reports whether small searches show that every property of the jobs holds with more fixes.
func (c *check) holdWith(jobs []*job, more []string) bool {
	for _, j := range jobs {
		with := c.forComparison(j.target, slices.Concat(j.sel.Fix, more)...)
		if with == nil {
			return false
		}
		with.options.StopAtFirst = true
		if run := with.result(c.ctx); run == nil || !run.Passed() || run.Has(result.KnownGap) {
			return false
		}
	}
	return true
}

// repeatedFlags returns the flags that the command to repeat a search needs, apart from its selection.
func (c *check) repeatedFlags() (flags string) {
	if c.symmetry {
		flags = " --symmetry"
	}
	if c.walks > 0 {
		flags = fmt.Sprintf(" --walks %d --seed %d", c.walks, c.seed)
		if depth := c.options.MaxDepth; depth > 0 {
			flags += fmt.Sprint(" --max-depth ", depth)
		}
	}
	return flags
}

// print prints the results of one spec. It returns only internal errors: c.out keeps its own until the
// end, and files are still written.
func (c *check) print(e *model.Entry) error {
	defer c.out.Flush()
	err := catchPanic(func() error { return c.doc.Report(c.out, e.Name, &c.show) })
	if errors.Is(err, errInternal) {
		return err
	}
	return nil
}

// printEnd prints what to do next and the last line, sets the exit code, and writes the outputs.
func (c *check) printEnd() error {
	counts, verdicts := map[result.Status]int{}, 0
	for i := range c.doc.Runs {
		c.found(outcomeOf(&c.doc.Runs[i]))
		for _, res := range c.doc.Runs[i].Results {
			counts[res.Status()]++
			verdicts++
		}
	}
	if c.show.Brief > 0 {
		c.printNext()
	}
	c.printNeeded()
	text := c.finish()
	if c.code == 0 && counts[result.Passed] < verdicts {
		text = plural(counts[result.Passed], "verdict") + " as expected"
		if n := counts[result.Vacuous]; n > 0 {
			text += fmt.Sprintf(", %d vacuous", n)
		}
		if n := counts[result.KnownGap]; n > 0 {
			text += ", " + plural(n, "known gap")
		}
	}
	text = plural(len(c.jobs), "search") + ": " + text
	if slices.ContainsFunc(c.outputs, func(o output) bool { return o.stdout != nil }) {
		c.note("%s (exit code %d)", text, c.code)
	}
	c.doc.Exit = c.code
	return errors.Join(c.conclude(text), c.writeOutputs())
}

// printNext prints the commands that show more than the brief results do.
func (c *check) printNext() {
	first := func(s result.Status) int {
		return slices.IndexFunc(c.doc.Runs, func(r result.Run) bool { return r.Has(s) })
	}
	fmt.Fprintln(c.out)
	flags := c.sel.String()
	if c.strict {
		flags += " --strict"
	}
	if i := first(result.Failed); i >= 0 {
		fmt.Fprintf(c.out, "To see a counterexample: %s check %s%s\n", program, c.doc.Runs[i].Spec, flags)
		check := strings.Join(append([]string{program, "check"}, c.sel.specs...), " ")
		if len(c.outs) == 0 {
			fmt.Fprintf(c.out, "To get the graphs: %s%s -o graphs/\n", check, flags)
		}
		if flags == "" && len(c.doc.Assessments) > 0 {
			fmt.Fprintf(c.out, "To see what the fixes change: %s --fix on\n", check)
		}
	} else if i := first(result.KnownGap); i >= 0 {
		fmt.Fprintf(c.out, "To see why these remain: %s check %s%s\n", program, c.doc.Runs[i].Spec, flags)
	}
}

// printNeeded prints the further fixes with which everything was checked to hold.
func (c *check) printNeeded() {
	var lines section
	longest := 0
	for _, a := range c.doc.Assessments {
		if a.Needed != nil {
			lines.add(a.Spec, "--fix "+strings.Join(slices.Concat(c.sel.fixes, a.Needed), ","))
			longest = max(longest, len(a.Spec))
		}
	}
	if lines != nil {
		fmt.Fprintln(c.out, "With more fixes every property holds; --fix complete includes them:")
	}
	for _, line := range lines {
		page{c.out}.item(2, longest+4, line[0], line[1])
	}
}
