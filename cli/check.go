package cli

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mc/checker"
	"mc/cli/internal/explore"
	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/model/result"
	"mc/traces"
)

// checkCmd is one run of mc check. It plans the searches, runs them, assesses what they prove about each
// bug (assess.go), prints a summary (summary.go), and writes files (output.go).
type checkCmd struct {
	*searcher
	sel        selection
	report     traces.Options
	outFlags   []string // the values of --out
	checkpoint string
	strict     bool

	outputs []output
	jobs    []*job
	// opposite has the same search without the fixes of a job, or with the fix if the job has none. A job
	// is missing if that makes no difference, or if nothing would print the comparison.
	opposite map[*job]*job
	// doc.Runs[i] lists the obligations of jobs[i]. It is filled before any search, and all output and the
	// exit code are derived from it.
	doc traces.Document
}

// checkCommand returns the command mc check.
func checkCommand(a *app) *cobra.Command {
	c := &checkCmd{opposite: map[*job]*job{}} // plan fills the map: for a search, the same one with the fix toggled
	cmd := &cobra.Command{
		Use:   "check [SPEC...]",
		Short: "search specs for violations of their properties",
		Long: `Check searches all states that a spec can reach. It checks the spec's safety
properties (invariants), its liveness properties under fairness, and its freedom
from deadlock. For each spec, it prints one counterexample.

Without a SPEC, it checks every spec that models a bug, in the spec's default
scenarios and without fixes. It skips specs that lack a name given with --fix,
--scenario, --set or --property.

--fix on switches on the fix of the bug report. A violation that the spec lists
as remaining is a known gap: it is printed, but the exit code is 0 unless you
name the property or give --strict. --fix complete adds what closes the gaps.

With --property, check checks only the named properties, also optional ones, and
shows how a witness is reached.

If a state space is too large, --checkpoint lets a search continue in files when
memory is full, and after an interruption. --simulate runs a simulation instead:
random behaviours, which find violations of safety but prove nothing.`,
		Example: `  {mc} check {spec}
  {mc} check {spec} --fix on
  {mc} check -o graphs/
  {mc} check --fix complete --strict -o results.xml`,
		ValidArgsFunction: a.completeSpecs(),
		RunE: func(cmd *cobra.Command, args []string) error {
			c.sel.addSpecs(a, args)
			if err := c.plan(cmd.Flags()); err != nil {
				return err
			}
			// The summary and the files are written even if printing a result has failed.
			return errors.Join(c.run(), c.printSummary(), c.writeOutputs())
		},
	}
	c.addFlags(a, cmd.Flags())
	return cmd
}

// addFlags adds the flags in the order of the help, and sets c.searcher.
func (c *checkCmd) addFlags(a *app, fs *pflag.FlagSet) {
	var limits pflag.FlagSet // they come last
	c.searcher = newSearcher(a, &limits)
	o, text := &c.options, &c.report.Text

	c.sel.addFlags(a, fs, "spec", "fix", "scenario", "set", "property")
	fs.BoolVar(&c.strict, "strict", false, "fail for known gaps too")
	fs.StringArrayVarP(&c.outFlags, "out", "o", nil, "also write `FILE`, such as f.dot, or DIR/ for all graphs; see "+program+" help formats")
	fs.BoolVar(&c.report.All, "all-traces", false, "print every counterexample, not only one")
	fs.BoolVar(&text.Full, "full", false, "print the source lines, messages and changed fields of each step, and every property")
	fs.BoolVar(&text.Coverage, "coverage", false, "print statistics about actions, fields and levels")
	fs.BoolVar(&o.StopAtFirst, "stop-at-first", false, "stop at the first violation")
	fs.BoolVar(&o.Symmetry, "symmetry", false, "treat members of symmetric sets as interchangeable")
	fs.StringVar(&c.checkpoint, "checkpoint", "", "keep the states in `FILE`, and continue a search that has left it")
	a.addFlag(fs, "simulate", "simulate `N` random behaviours of up to --max-depth steps instead of searching all states",
		numberParser(&o.Simulate, 1, math.MaxInt32))
	a.addFlag(fs, "seed", "start the simulation from the seed `N` (default 0)", numberParser(&o.Seed, 0, math.MaxUint64))
	fs.AddFlagSet(&limits)
	if addFlags := a.extension.CheckFlags; addFlags != nil {
		addFlags(fs)
	}
}

// plan adds a job for each target: a scenario of a spec that the command line selects. Unless the user names specs, it
// skips those that lack a selected name, such as that of a property. It returns all errors in the command line.
func (c *checkCmd) plan(fs *pflag.FlagSet) error {
	targets, skipped := c.sel.targets(c.app)
	c.planOptions()
	// These three calls record their errors, and usageError returns them.
	checkpoint := c.planCheckpoint(len(targets))
	c.validate(fs, targets)
	c.planOutputs(checkpoint) // no output may overwrite the checkpoint file
	if err := c.usageError(); err != nil {
		return err
	}
	if len(targets) == 0 {
		return errors.New("check: there are no specs")
	}
	if len(skipped) > 0 {
		c.logf("skipped, because some names are unknown there: %s", strings.Join(skipped, ", "))
	}
	c.planReport(targets)
	for _, t := range targets {
		c.addJob(t)
	}
	return nil
}

// planOptions makes the searches collect what the report will show. An extension may then change the options.
func (c *checkCmd) planOptions() {
	o := &c.options
	o.AllSteps = c.report.Text.Full
	// Coverage statistics cost another pass over the states.
	switch {
	case c.report.Text.Coverage: // the user has asked for them, so collect them at any cost
		o.Coverage = true
	case c.writesFiles(): // a file may show them, so keep the default: only small searches collect them
	default: // nothing would show them
		o.NoCoverage = true
	}
	if configure := c.extension.Configure; configure != nil {
		configure(o)
	}
}

// planCheckpoint validates --checkpoint for a number of searches, and sets the option. It returns the
// file, or nil if there is none or it has recorded an error.
func (c *checkCmd) planCheckpoint(searches int) *outputFile {
	if c.checkpoint == "" {
		return nil
	}
	if searches > 1 {
		c.argErrorf("--checkpoint", c.checkpoint, "want one search; choose one of %d with --spec and --scenario", searches)
		return nil
	}
	file := c.newOutputFile("--checkpoint", c.checkpoint)
	if file != nil {
		c.options.Checkpoint = c.checkpoint
	}
	return file
}

// validate records errors for flags that cannot be combined, or that a target does not support.
func (c *checkCmd) validate(fs *pflag.FlagSet, targets []target) {
	// With several targets, --symmetry is accepted if it applies to at least one.
	anySymmetric := slices.ContainsFunc(targets, func(t target) bool { return len(t.machine.Symmetry) > 0 })
	for _, t := range targets {
		if c.options.Symmetry && !anySymmetric {
			c.errorf("%s: --symmetry: the spec has no symmetric sets in this configuration", t.entry.Name)
		}
		o := c.options
		o.Properties = t.propertyIndices()
		o.Simulate = 0 // conflicts with --simulate are reported below, so Validate must not report them too
		c.addError(withFlagName(checker.Validate(t.machine, o)))
	}
	if fs.Changed("seed") && !fs.Changed("simulate") {
		c.argErrorf("--seed", "", "only with --simulate")
	}
	for _, name := range []string{"symmetry", "checkpoint", "coverage", "max-states", "max-memory"} {
		if fs.Changed("simulate") && fs.Changed(name) {
			c.argErrorf("--"+name, "", "cannot be combined with --simulate")
		}
	}
}

// planReport chooses what to print. Several specs get one line each, unless a flag asks for details.
func (c *checkCmd) planReport(targets []target) {
	r := &c.report
	r.Scenarios, r.Properties = c.sel.scenarios, slices.Clone(c.sel.properties)
	// A name may stand for a family of properties, such as one for each client. Add its members.
	for _, t := range targets {
		for _, name := range c.sel.properties {
			r.Properties = appendNew(r.Properties, t.machine.Named(name)...)
		}
	}
	wantsDetails := r.All || r.Text != traces.TextOptions{} || len(r.Scenarios) > 0 || len(r.Properties) > 0
	severalSpecs := targets[0].entry != targets[len(targets)-1].entry // targets are grouped by spec
	if severalSpecs && !wantsDetails {
		longestName := slices.Max(mapSlice(targets, func(t target) int { return len(t.entry.Name) }))
		r.BriefWidth = longestName // any width but 0 selects the report with one line for each spec
	}
	r.Text.Color, r.ExploreCommand = c.color, c.commandToExplore
	r.OthersHint = "with --property" // as in "2 other counterexamples with --property"
}

// writesFiles reports whether results are written in other formats too.
func (c *checkCmd) writesFiles() bool { return len(c.outFlags) > 0 || inGitHubActions() }

// addJob plans the search of a target, and adds a run with its obligations: the verdicts that the search must deliver.
// It may also plan the opposite search, so that the report can show what the fix changes. To save time, the searches
// skip what no output would show.
func (c *checkCmd) addJob(t target) {
	onlyBriefReport := c.report.BriefWidth > 0 && !c.writesFiles() // a line for each spec and problem
	namesProperties := len(t.properties) > 0                       // the user has chosen them
	hasOutFlag := len(c.outFlags) > 0

	j := &job{target: t, options: c.options}
	switch {
	case c.options.Simulate > 0: // it cannot show that a property holds, so there is nothing to compare
	case onlyBriefReport: // it shows no behaviours, and compares only if a fix is on
		j = c.verdictJob(t)
	case !namesProperties && !hasOutFlag: // the text report shows the behaviour of a witness only if the user names it
		j.options.Behaviours = exceptWitnesses(t.machine)
	}
	obligations := j.newRun()
	if c.strict || namesProperties {
		obligations.Require() // even a violation that the spec lists as known counts as a failure
	}
	c.jobs, c.doc.Runs = append(c.jobs, j), append(c.doc.Runs, *obligations)
}

// addOpposite plans the opposite of j, the search of t: without fixes if t has some, and with the fix otherwise. It
// does nothing if the spec has no such search.
func (c *checkCmd) addOpposite(j *job, t target) {
	fix := "on"
	if t.selection.Fixes() {
		fix = "off"
	}
	if other := c.comparisonJob(t, fix); other != nil {
		c.opposite[j] = other
	}
}

// comparisonJob returns a search of a target with the given fixes in place of its own, so that the report can compare
// the verdicts. The search gives up if it has many states. The result is nil if these fixes do not exist, or are those
// of the target.
func (c *checkCmd) comparisonJob(t target, fixes ...string) *job {
	other, err := t.withFixes(fixes...)
	if err != nil || slices.Equal(other.enabledFixes(), t.enabledFixes()) {
		return nil
	}
	j := c.verdictJob(other)
	j.options = limitToSmall(j.options)
	j.options.StopAtFirst = false // the comparison needs a verdict for every property
	j.options.Simulate = 0        // only a search of all states shows that a property holds
	return j
}

// exceptWitnesses returns the indices of all properties but the witnesses, for Options.Behaviours. By default a report
// does not print the behaviour of a witness, so the search need not spend time to rebuild it.
func exceptWitnesses(m *machine.Machine) []int {
	indices := []int{} // nil would mean all
	for i, p := range m.Properties {
		if p.Kind != machine.Witness {
			indices = append(indices, i)
		}
	}
	return indices
}

// run runs the searches, and prints the results of each spec when they are complete. It returns only
// internal errors.
func (c *checkCmd) run() error {
	c.start()
	var errs []error
	var skipped []string
	first := 0 // the first job of the current spec
	for i, j := range c.jobs {
		c.awaitResults(j, &c.doc.Runs[i])
		if j.run == nil {
			skipped = append(skipped, j.String())
		}
		end := i + 1
		lastOfSpec := end == len(c.jobs) || c.jobs[end].entry != j.entry
		if lastOfSpec {
			c.assess(c.jobs[first:end], c.doc.Runs[first:end])
			errs = append(errs, c.printSpec(j.entry.Name))
			first = end
		}
	}
	if skipped != nil {
		c.recordSkipped("not searched", skipped)
	}
	return errors.Join(errs...)
}

// awaitResults waits for the search of a job, and fills run with its results and with the commands that repeat it.
//
// A job may have an opposite: the same search with the fix toggled. After a small search, run also gets the verdicts of
// the opposite, so that the report can show what the fix changes.
func (c *checkCmd) awaitResults(j *job, run *result.Run) {
	searched := c.awaitOrSkip(j) // incomplete if the command was stopped before the job began
	run.Settle(searched)         // copies the results for the properties that run lists
	run.Command = j.command() + c.searchFlagsText()
	for _, r := range run.Results {
		if r.Trace != nil {
			r.Trace.Bug = run.Bug
			r.Trace.Command = explore.Command(program, j.entry, run.Config, []string{r.Property}) + c.searchFlagsText()
		}
	}
	if run.FaultTrace != nil { // the spec's code has failed, so a comparison is of no use
		run.FaultTrace.Bug, run.FaultTrace.Command = run.Bug, run.Command
		return
	}
	if c.options.Simulate == 0 && (c.report.BriefWidth == 0 || c.writesFiles() || j.selection.Fixes()) {
		c.addOpposite(j, j.target)
	}
	if opposite := c.opposite[j]; opposite != nil && run.Distinct <= smallSearch {
		if other := opposite.await(c.ctx); other != nil {
			run.Compare(other)
		}
	}
}

// searchFlagsText returns the flags that a command needs to find the same traces again, apart from those that select
// the spec and its settings. --max-depth matters only in a simulation, where it sets the length of the random walks.
func (c *checkCmd) searchFlagsText() string {
	o := c.options
	switch {
	case o.Simulate > 0 && o.MaxDepth > 0:
		return fmt.Sprintf(" --simulate %d --seed %d --max-depth %d", o.Simulate, o.Seed, o.MaxDepth)
	case o.Simulate > 0:
		return fmt.Sprintf(" --simulate %d --seed %d", o.Simulate, o.Seed)
	case o.Symmetry:
		return " --symmetry"
	}
	return ""
}

// commandToExplore returns the command that opens a trace in a browser. It leaves out what the page
// chooses anyway: the first default scenario, and its first failure.
func (c *checkCmd) commandToExplore(t *result.Trace) string {
	sel := selection{set: c.sel.set, fixes: c.sel.fixes}
	spec := c.optionalEntry([]string{t.Spec}) // looks up the name; not nil, since the spec has just been searched
	if t.Config.Scenario != catalog.DefaultScenarios(spec)[0] {
		sel.scenarios = []string{t.Config.Scenario}
	}
	firstRun := c.doc.Only(t.Spec).Runs[0]
	failures := filter(firstRun.Results, func(r result.Result) bool { return r.Status() == result.Failed })
	isFirstFailure := len(failures) > 0 && failures[0].Trace == t
	// If the user has selected properties, the page might find another failure first, so name the property then too.
	if !isFirstFailure || len(c.sel.properties) > 0 {
		sel.properties = []string{t.Property}
	}
	return program + " explore " + t.Spec + sel.flagsText()
}

// printSpec prints the results of one spec. It returns an error only after a panic. A write error must not prevent the
// output files, so c.stdout remembers it, and the command reports it at the end.
func (c *checkCmd) printSpec(name string) error {
	defer c.stdout.Flush()
	return catchPanic(func() error {
		_ = traces.WriteText(c.stdout, c.doc.Only(name), c.report)
		return nil
	})
}
