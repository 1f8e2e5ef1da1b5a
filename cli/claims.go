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
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
	"mc/traces"
)

// claimsCmd is one run of mc claims.
type claimsCmd struct {
	*searcher
	sel        selection
	ids        []string
	long, full bool

	claims      []*claim
	jobByConfig map[string]*job    // cases with the same configuration share a search
	explained   map[[2]string]bool // the specs and properties whose traces were printed

	claimCounts   map[claimStatus]int
	verdictCounts map[comparison]int
}

// claim is a claim with its searches.
type claim struct {
	story.Claim
	entry *model.Entry
	cases []*scenarioCase
	ofBug bool // whether it comes from the list of known bugs
}

// claimGroup is a part of the claims of a spec. They are printed in this order.
type claimGroup int

const (
	ofReport claimGroup = iota
	beyondReport
	ofBugs
)

func (c *claim) group() claimGroup {
	switch {
	case c.ofBug:
		return ofBugs
	case c.Source == story.Ours:
		return beyondReport
	}
	return ofReport
}

// scenarioCase is a case of a claim in one of its scenarios.
type scenarioCase struct {
	*story.Verdicts
	scenario string
	job      *job // nil if the case is skipped
}

// comparison is the result of comparing a verdict with the expected one. Its text follows their number.
type comparison string

const (
	verdictAgrees     comparison = "agree"
	verdictDiffers    comparison = "differ"
	verdictIncomplete comparison = "incomplete"
	verdictSkipped    comparison = "skipped (long)"
)

// claimStatus is the result for a whole claim. Its text follows their number.
type claimStatus string

const (
	confirmed     claimStatus = "confirmed"
	refined       claimStatus = "refined"
	refuted       claimStatus = "refuted"
	undecided     claimStatus = "undecided"
	notModelled   claimStatus = "not modelled"
	notAsExpected claimStatus = "not as expected"
)

var claimMarks = map[claimStatus]string{confirmed: "✓", refined: "≈", refuted: "✗", undecided: "?", notModelled: "–", notAsExpected: "!"}

func claimsCommand(a *app) *cobra.Command {
	c := &claimsCmd{
		jobByConfig: map[string]*job{}, explained: map[[2]string]bool{},
		claimCounts: map[claimStatus]int{}, verdictCounts: map[comparison]int{},
	}
	cmd := &cobra.Command{
		Use:   "claims [SPEC...]",
		Short: "compare the verdicts of a spec with its claims",
		Long: `A claim states which verdicts a spec should have in which scenarios, and
names its source. Claims searches these scenarios and prints each claim with
its result. Claims of a bug report are confirmed, refined (true in part)
or refuted. The claims of the spec's authors follow, and two claims for each
known bug: it is found, and its own fix alone closes it.

The last part lists the verdicts that are not as expected, with their
counterexamples and the commands that repeat them. Then the exit code is 12.
With --full, each claim is followed by its verdicts.

Without a SPEC, it checks the claims of all specs.`,
		Example: `  {mc} claims {spec}
  {mc} claims {spec} --id 3 --full`,
		ValidArgsFunction: a.completeSpecs(),
		RunE: func(_ *cobra.Command, args []string) error {
			c.sel.addSpecs(a, args)
			if err := c.plan(); err != nil {
				return err
			}
			return c.run()
		},
	}
	fs := cmd.Flags()
	c.sel.addFlags(a, fs, "spec")
	a.addFlag(fs, "id", "check only the claims `IDS`", listParser(&c.ids, "names"))
	fs.BoolVar(&c.long, "long", false, "include searches that take more than about 10 seconds")
	fs.BoolVar(&c.full, "full", false, "print the verdicts of each claim, and counterexamples in full")
	c.searcher = newSearcher(a, fs)
	return cmd
}

// plan finds the searches for the selected claims. It returns the errors in the command line and
// in the claims.
func (c *claimsCmd) plan() error {
	var knownIDs []string
	for _, e := range c.entries(c.sel.specs, c.specs) {
		all := slices.Concat(e.Claims, catalog.BugClaims(e))
		if len(all) > 0 {
			buildDefaults(e)
		} else if len(c.sel.specs) > 0 {
			c.errorf("%s: the spec has no claims", e.Name)
		}
		var planned []*claim
		for i, stated := range all {
			knownIDs = append(knownIDs, stated.ID)
			if len(c.ids) == 0 || slices.Contains(c.ids, stated.ID) {
				cl := c.planClaim(e, stated)
				cl.ofBug = i >= len(e.Claims)
				planned = append(planned, cl)
			}
		}
		slices.SortStableFunc(planned, func(a, b *claim) int { return cmp.Compare(a.group(), b.group()) })
		c.claims = append(c.claims, planned...)
	}
	if len(knownIDs) == 0 {
		return cmp.Or(c.usageError(), errors.New("claims: no spec has claims"))
	}
	for _, id := range without(c.ids, knownIDs) {
		c.addError(unknownName("--id", "claim", id, knownIDs))
	}
	return c.usageError()
}

// planClaim plans the searches that check a claim, a statement about a spec. Each case of the claim expects certain
// verdicts, and gets a search for each of its scenarios. An invalid claim is recorded as an error of the spec.
func (c *claimsCmd) planClaim(e *model.Entry, stated story.Claim) *claim {
	errorf := func(format string, args ...any) {
		c.addError(&model.SpecError{Spec: e.Name, Err: fmt.Errorf("claim %s: %s", stated.ID, fmt.Sprintf(format, args...))})
	}
	if hasCases, hasReason := len(stated.Verdicts) > 0, stated.NotModelled != ""; hasCases == hasReason {
		errorf("want either verdicts or a reason why it is not modelled")
	}
	planned := &claim{Claim: stated, entry: e}
	for i := range stated.Verdicts {
		statedCase := &stated.Verdicts[i]
		for _, sel := range catalog.Selections(statedCase) {
			sc := &scenarioCase{Verdicts: statedCase, scenario: sel.Scenario}
			for _, err := range c.planCase(e, sel, sc) {
				errorf("Verdicts[%d]: %v", i, err)
			}
			planned.cases = append(planned.cases, sc)
		}
	}
	return planned
}

// planCase sets sc.job to the search that decides a case, which is one scenario of a claim. A long case gets no search
// unless c.long is set. planCase returns the errors in the case, such as unknown settings or properties.
func (c *claimsCmd) planCase(e *model.Entry, sel model.Selection, sc *scenarioCase) []error {
	var errs []error
	t, err := newTarget(e, sel, sc.Properties())
	for _, one := range splitErrors(err) {
		if n, ok := errors.AsType[*machine.NameError](one); ok {
			errs = append(errs, unknownName("", string(n.Kind), n.Name, n.Have))
		} else {
			errs = append(errs, errors.Unwrap(one)) // removes the SelectionError, which only adds the name of the spec
		}
	}
	if t.machine == nil { // the spec could not be built; after an unknown property, t is still usable
		return errs
	}
	if !sc.Long || c.long {
		sc.job = c.sharedJob(t)
	}
	return append(errs, sc.validate(t.machine)...)
}

// validate returns the errors in the expected verdicts of a case.
func (sc *scenarioCase) validate(m *machine.Machine) []error {
	var errs []error
	for _, p := range m.Properties {
		// A property has two possible verdicts: a search finds a counterexample or witness, or it does not.
		found, notFound := result.IfFound(p.Kind), result.IfNotFound(p.Kind)
		if v, ok := catalog.Expected(sc.Verdicts)[p.Name]; ok && v != found && v != notFound {
			errs = append(errs, fmt.Errorf("%s: want the verdict %s or %s", p.Name, found, notFound))
		}
	}
	names := sc.Properties()
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			errs = append(errs, fmt.Errorf("%s is named twice", name))
		}
		// Named also finds the members of a family, a group of properties with a common name.
		isFamily := m.Named(name) != nil && m.Property(name) < 0
		if isFamily {
			errs = append(errs, fmt.Errorf("%s is a family of properties; want its members", name))
		}
	}
	if len(names) == 0 {
		errs = append(errs, errors.New("want an expected verdict"))
	}
	return errs
}

// sharedJob returns the job that searches the configuration of a target, and adds the target's properties to it.
// Claims about the same configuration share a job, so that it is searched only once.
func (c *claimsCmd) sharedJob(t target) *job {
	key := fmt.Sprint(t.entry.Name, model.SelectionOf(t.machine))
	j := c.jobByConfig[key]
	if j == nil {
		j = c.verdictJob(t)
		c.jobByConfig[key] = j
	}
	j.properties = appendNew(j.properties, t.properties...)
	return j
}

// run runs the searches and prints each claim with its status, then the verdicts that differ, then the counts.
func (c *claimsCmd) run() error {
	c.start()
	out := textWriter{c.stdout}
	var differences strings.Builder
	for i, cl := range c.claims {
		if c.ctx.Err() != nil {
			c.recordSkipped("not checked", mapSlice(c.claims[i:], func(cl *claim) string { return cl.ID }))
			break
		}
		c.printHeadings(i)
		table, comparisons := c.compareClaim(cl) // expected and actual verdicts, as text and as values
		status, explanation := cl.evaluate(comparisons)
		c.count(status, comparisons)
		const indent = 2
		textColumn := 9
		if cl.ofBug {
			textColumn = 22 // their IDs are longer
		}
		out.definition(indent, textColumn, claimMarks[status]+" "+cl.ID, cl.Text, explanation)
		if c.full {
			fmt.Fprint(c.stdout, table)
		} else if status == notAsExpected || c.hasBrokenSearch(cl) {
			textWriter{&differences}.blank()
			textWriter{&differences}.text(0, cl.ID+" "+cl.Text)
			differences.WriteString(table)
		}
		_ = c.stdout.Flush() // printLastLine returns the error
	}
	if differences.Len() > 0 {
		fmt.Fprint(c.stdout, "\nNot as expected:\n", &differences)
	}
	out.blank()
	out.text(0, countsText(c.claimCounts, "claim", confirmed, refined, refuted, undecided, notModelled, notAsExpected))
	verdicts := countsText(c.verdictCounts, "verdict", verdictAgrees, verdictDiffers, verdictIncomplete, verdictSkipped)
	return c.printLastLine(verdicts + "; " + c.setExitCode())
}

// hasBrokenSearch reports whether a search of a claim has ended with an error of the spec or of mc.
func (c *claimsCmd) hasBrokenSearch(cl *claim) bool {
	return slices.ContainsFunc(cl.cases, func(sc *scenarioCase) bool {
		return sc.job != nil && sc.job.result != nil && reasonOfEnding(sc.job.result) >= specError
	})
}

// count adds a claim and its verdicts to the counts, and records what they mean for the exit code.
func (c *claimsCmd) count(status claimStatus, comparisons []comparison) {
	c.claimCounts[status]++
	for _, comp := range comparisons {
		c.verdictCounts[comp]++
		switch comp {
		case verdictDiffers:
			c.record(claimDiffers)
		case verdictIncomplete:
			c.record(incomplete)
		}
	}
}

// countsText returns the sum of counts and those that are not 0, such as "3 claims: 2 confirmed, 1 refuted".
func countsText[K ~string](counts map[K]int, noun string, order ...K) string {
	var parts []string
	sum := 0
	for _, key := range order {
		if n := counts[key]; n > 0 {
			sum += n
			parts = append(parts, fmt.Sprintf("%d %s", n, key))
		}
	}
	return plain.Join(": ", plain.Count(sum, noun), strings.Join(parts, ", "))
}

// printHeadings prints the headings above c.claims[i]. Each spec begins with its title.
func (c *claimsCmd) printHeadings(i int) {
	cl, out := c.claims[i], textWriter{c.stdout}
	firstOfSpec := i == 0 || c.claims[i-1].entry != cl.entry
	firstOfGroup := firstOfSpec || c.claims[i-1].group() != cl.group()
	if firstOfSpec {
		if i > 0 {
			out.blank()
		}
		fmt.Fprintln(c.stdout, specTitle(cl.entry))
	}
	switch {
	case firstOfGroup && cl.ofBug:
		out.heading("Known bugs:")
	case firstOfGroup && cl.group() == ofReport:
		out.heading("The report:")
	case firstOfGroup && hasBug(cl.entry): // a spec that models no bug has no report to go beyond
		out.heading("Beyond the report:")
	}
}

// evaluate returns the status of a claim, and an explanation unless it is confirmed. A claim is a statement about the
// system, with the verdicts that its author expects. Each comparison is that of one such verdict with the actual one.
func (c *claim) evaluate(comparisons []comparison) (status claimStatus, explanation string) {
	switch {
	case slices.Contains(comparisons, verdictDiffers):
		return notAsExpected, "some verdicts are not as expected"
	case c.NotModelled != "":
		return notModelled, "not modelled: " + c.NotModelled
	case slices.Contains(comparisons, verdictIncomplete):
		return undecided, "incomplete"
	// The claim's author has noted that the verdicts show it to be false (Refuted), or true only in part (Refined).
	case c.Refuted != "":
		return refuted, "refuted: " + c.Refuted
	case c.Refined != "":
		return refined, "refined: " + c.Refined
	case !slices.Contains(comparisons, verdictAgrees): // all searches were skipped
		return undecided, "skipped, because it takes long"
	}
	return confirmed, ""
}

// compareClaim compares the verdicts of a claim with the expected ones. A claim is a statement about a bug, and each of
// its cases lists the verdicts that one search should find. compareClaim returns a table of the verdicts, and the
// result of each comparison.
func (c *claimsCmd) compareClaim(cl *claim) (table string, comparisons []comparison) {
	var b strings.Builder
	if len(cl.cases) > 0 {
		verdictRow{want: "expected", got: "found", states: "states", steps: "steps"}.print(&b)
	}
	for _, sc := range cl.cases {
		search := c.resultOf(sc)
		textWriter{&b}.text(2, sc.heading(search))
		// If the search has broken down, the verdicts do not show why. Print the whole report.
		if search != nil && slices.Contains([]exitReason{specError, stepHangs, crashed}, reasonOfEnding(search)) {
			c.record(reasonOfEnding(search))                                  // for the exit code
			_ = traces.Report(&b, []result.Search{*search}, traces.Options{}) // b returns no errors
		}
		for _, property := range sc.Properties() {
			comparisons = append(comparisons, c.compareVerdict(&b, sc, search, property))
		}
	}
	return b.String(), comparisons
}

// runOf returns the run of a case. It returns nil if the case is skipped, or if c.ctx has ended.
func (c *claimsCmd) resultOf(sc *scenarioCase) *result.Search {
	if sc.job == nil {
		return nil
	}
	return c.await(sc.job)
}

// heading returns the configuration of a case as a line of text. It adds how many states the spec's bound has cut off
// in the run, which may be nil.
func (sc *scenarioCase) heading(search *result.Search) string {
	var bounded string
	if search != nil && search.Cut > 0 {
		bounded = "bounded: " + plain.Count(search.Cut, "state") + " cut"
	}
	return plain.Join("; ", sc.scenario, "fix "+cmp.Or(strings.Join(sc.Fix, ","), "off"), sc.Set.String(), bounded)
}

// compareVerdict prints the expected and the actual verdict on a property, and returns how they compare.
// The run may be nil.
func (c *claimsCmd) compareVerdict(w io.Writer, sc *scenarioCase, search *result.Search, property string) comparison {
	want := catalog.Expected(sc.Verdicts)[property]
	row := verdictRow{property: property, want: string(want)}
	if search == nil || search.Result(property).Verdict == result.Incomplete {
		comp := verdictIncomplete
		if sc.job == nil { // no search was started for this case
			comp = verdictSkipped
		}
		row.got = string(comp)
		row.print(w)
		return comp
	}
	r := search.Result(property)
	row.got, row.states = string(r.Verdict), plain.Number(search.Distinct)
	foundBehaviour := r.Verdict == result.IfFound(r.Kind) // Reachable for a witness, and otherwise Violated
	if foundBehaviour {
		row.steps = fmt.Sprint(r.Steps)
	}
	if r.Verdict == want {
		row.print(w)
		return verdictAgrees
	}
	row.mark = "!"
	row.print(w)
	c.explainDifference(w, sc.job.target, r)
	return verdictDiffers
}

// explainDifference prints the command that repeats an unexpected verdict. If that has a counterexample or witness, it
// searches again and prints the trace: for the first such verdict of each property, or with --full for each.
func (c *claimsCmd) explainDifference(w io.Writer, t target, r *result.Result) {
	t.properties = []string{r.Property}
	for _, line := range plain.WrapCommand(t.command(), 74) {
		fmt.Fprintln(w, "      "+line)
	}
	key := [2]string{t.entry.Name, r.Property}
	if r.Verdict != result.IfFound(r.Kind) || c.explained[key] && !c.full {
		return
	}
	c.explained[key] = true
	j := c.verdictJob(t)
	j.options.Behaviours = nil // all
	if search := c.await(j); search != nil && search.Result(r.Property).Trace != nil {
		fmt.Fprintf(w, "\n%s\n", traces.Text(search.Result(r.Property), traces.TextOptions{Full: c.full, Color: c.color}))
	}
}

// verdictRow is a line in the table of a claim's verdicts.
type verdictRow struct{ mark, property, want, got, states, steps string }

func (r verdictRow) print(w io.Writer) {
	line := fmt.Sprintf("  %1s %-31s %-11s  %-14s %10s  %5s", r.mark, plain.Escape(r.property), r.want, r.got, r.states, r.steps)
	fmt.Fprintln(w, strings.TrimRight(line, " "))
}
