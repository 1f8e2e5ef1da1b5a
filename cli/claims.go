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

// claimsCmd is mc claims.
type claimsCmd struct {
	*searcher
	sel        selection
	ids        []string
	long, full bool

	claims    []*claim
	shared    map[string]*search // by spec and selection: see sharedSearch
	explained map[[2]string]bool // the specs and properties whose traces were printed

	claimCounts   map[claimStatus]int
	verdictCounts map[verdictMatch]int
}

// claim is a claim with its searches.
type claim struct {
	story.Claim
	entry     *model.Entry
	scenarios []*claimScenario
	ofBug     bool // whether it comes from the list of known bugs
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

// claimScenario has the verdicts that a claim expects in one scenario.
type claimScenario struct {
	*story.Verdicts
	scenario string
	search   *search // nil if it is skipped because it takes long
}

// verdictMatch is whether a verdict is the expected one. Its text follows their number.
type verdictMatch string

const (
	verdictAgrees     verdictMatch = "agree"
	verdictDiffers    verdictMatch = "differ"
	verdictIncomplete verdictMatch = "incomplete"
	verdictSkipped    verdictMatch = "skipped (long)"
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
		shared: map[string]*search{}, explained: map[[2]string]bool{},
		claimCounts: map[claimStatus]int{}, verdictCounts: map[verdictMatch]int{},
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

// planClaim plans the searches of a claim. An invalid claim is recorded as an error of the spec.
func (c *claimsCmd) planClaim(e *model.Entry, stated story.Claim) *claim {
	errorf := func(format string, args ...any) {
		c.addError(&model.SpecError{Spec: e.Name, Err: fmt.Errorf("claim %s: %s", stated.ID, fmt.Sprintf(format, args...))})
	}
	if hasVerdicts, hasReason := len(stated.Verdicts) > 0, stated.NotModelled != ""; hasVerdicts == hasReason {
		errorf("want either verdicts or a reason why it is not modelled")
	}
	planned := &claim{Claim: stated, entry: e}
	for i := range stated.Verdicts {
		expected := &stated.Verdicts[i]
		for _, sel := range catalog.Selections(expected) {
			sc := &claimScenario{Verdicts: expected, scenario: sel.Scenario}
			for _, err := range c.planScenario(e, sel, sc) {
				errorf("Verdicts[%d]: %v", i, err)
			}
			planned.scenarios = append(planned.scenarios, sc)
		}
	}
	return planned
}

// planScenario sets sc.search, and returns the errors in sc, such as unknown settings or properties.
func (c *claimsCmd) planScenario(e *model.Entry, sel model.Selection, sc *claimScenario) []error {
	var errs []error
	s, err := newSearch(e, sel, sc.Properties())
	for _, one := range splitErrors(err) {
		if n, ok := errors.AsType[*machine.NameError](one); ok {
			errs = append(errs, unknownName("", string(n.Kind), n.Name, n.Have))
		} else {
			errs = append(errs, errors.Unwrap(one)) // removes the SelectionError, which only adds the name of the spec
		}
	}
	if s == nil {
		return errs
	}
	if !sc.Long || c.long {
		sc.search = c.sharedSearch(s)
	}
	return append(errs, sc.validate(s.machine)...)
}

// validate returns the errors in the expected verdicts.
func (sc *claimScenario) validate(m *machine.Machine) []error {
	var errs []error
	for _, p := range m.Properties {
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
		if m.Named(name) != nil && m.Property(name) < 0 {
			errs = append(errs, fmt.Errorf("%s is a family of properties; want its members", name))
		}
	}
	if len(names) == 0 {
		errs = append(errs, errors.New("want an expected verdict"))
	}
	return errs
}

// sharedSearch adds the properties of s to the one search that all claims with its settings and fixes share.
func (c *claimsCmd) sharedSearch(s *search) *search {
	key := fmt.Sprint(s.entry.Name, model.SelectionOf(s.machine))
	if c.shared[key] == nil {
		c.shared[key] = c.verdictSearch(s)
	}
	shared := c.shared[key]
	shared.properties = appendNew(shared.properties, s.properties...)
	return shared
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
		table, matches := c.compareClaim(cl)
		status, explanation := cl.evaluate(matches)
		c.count(status, matches)
		textColumn := 9
		if cl.ofBug {
			textColumn = 22 // their IDs are longer
		}
		out.definition(2, textColumn, claimMarks[status]+" "+cl.ID, cl.Text, explanation)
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
	return slices.ContainsFunc(cl.scenarios, func(sc *claimScenario) bool {
		return sc.search != nil && sc.search.result != nil && reasonOfEnding(sc.search.result) >= specError
	})
}

// count adds a claim and its verdicts to the counts, and records what they mean for the exit code.
func (c *claimsCmd) count(status claimStatus, matches []verdictMatch) {
	c.claimCounts[status]++
	for _, match := range matches {
		c.verdictCounts[match]++
		switch match {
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

// evaluate returns the status of a claim, and an explanation unless it is confirmed.
func (c *claim) evaluate(matches []verdictMatch) (status claimStatus, explanation string) {
	switch {
	case slices.Contains(matches, verdictDiffers):
		return notAsExpected, "some verdicts are not as expected"
	case c.NotModelled != "":
		return notModelled, "not modelled: " + c.NotModelled
	case slices.Contains(matches, verdictIncomplete):
		return undecided, "incomplete"
	case c.Refuted != "":
		return refuted, "refuted: " + c.Refuted
	case c.Refined != "":
		return refined, "refined: " + c.Refined
	case !slices.Contains(matches, verdictAgrees): // all searches were skipped
		return undecided, "skipped, because it takes long"
	}
	return confirmed, ""
}

// compareClaim searches for the verdicts of a claim. It returns them as a table, and whether each is as expected.
func (c *claimsCmd) compareClaim(cl *claim) (table string, matches []verdictMatch) {
	var b strings.Builder
	if len(cl.scenarios) > 0 {
		verdictRow{want: "expected", got: "found", states: "states", steps: "steps"}.print(&b)
	}
	for _, sc := range cl.scenarios {
		res := c.resultOf(sc)
		textWriter{&b}.text(2, sc.heading(res))
		// If the search has broken down, the verdicts do not show why. Print the whole report.
		if res != nil && slices.Contains([]exitReason{specError, stepHangs, crashed}, reasonOfEnding(res)) {
			c.record(reasonOfEnding(res))
			_ = traces.Report(&b, []result.Search{*res}, traces.Options{})
		}
		for _, property := range sc.Properties() {
			matches = append(matches, c.compareVerdict(&b, sc, res, property))
		}
	}
	return b.String(), matches
}

// resultOf returns nil if the search is skipped, or if c.ctx has ended.
func (c *claimsCmd) resultOf(sc *claimScenario) *result.Search {
	if sc.search == nil {
		return nil
	}
	return c.await(sc.search)
}

// heading returns the scenario, its fixes and settings, and how many states were cut. res may be nil.
func (sc *claimScenario) heading(res *result.Search) string {
	var bounded string
	if res != nil && res.Cut > 0 {
		bounded = "bounded: " + plain.Count(res.Cut, "state") + " cut"
	}
	return plain.Join("; ", sc.scenario, "fix "+cmp.Or(strings.Join(sc.Fix, ","), "off"), sc.Set.String(), bounded)
}

// compareVerdict prints the expected and the actual verdict on a property. res may be nil.
func (c *claimsCmd) compareVerdict(w io.Writer, sc *claimScenario, res *result.Search, property string) verdictMatch {
	want := catalog.Expected(sc.Verdicts)[property]
	row := verdictRow{property: property, want: string(want)}
	if res == nil || res.Result(property).Verdict == result.Incomplete {
		match := verdictIncomplete
		if sc.search == nil {
			match = verdictSkipped
		}
		row.got = string(match)
		row.print(w)
		return match
	}
	r := res.Result(property)
	row.got, row.states = string(r.Verdict), plain.Number(res.Distinct)
	if r.Verdict == result.IfFound(r.Kind) {
		row.steps = fmt.Sprint(r.Steps)
	}
	if r.Verdict == want {
		row.print(w)
		return verdictAgrees
	}
	row.mark = "!"
	row.print(w)
	c.explainDifference(w, sc.search, r)
	return verdictDiffers
}

// explainDifference prints the command that repeats an unexpected verdict. If that has a counterexample or witness, it
// searches again and prints the trace: for the first such verdict of each property, or with --full for each.
func (c *claimsCmd) explainDifference(w io.Writer, shared *search, r *result.Result) {
	s := c.verdictSearch(shared)
	s.properties = []string{r.Property}
	for _, line := range plain.WrapCommand(s.command(), 74) {
		fmt.Fprintln(w, "      "+line)
	}
	key := [2]string{s.entry.Name, r.Property}
	if r.Verdict != result.IfFound(r.Kind) || c.explained[key] && !c.full {
		return
	}
	c.explained[key] = true
	s.options.Behaviours = nil // all
	if res := c.await(s); res != nil && res.Result(r.Property).Trace != nil {
		fmt.Fprintf(w, "\n%s\n", traces.Text(res.Result(r.Property), traces.TextOptions{Full: c.full, Color: c.color}))
	}
}

// verdictRow is a line in the table of a claim's verdicts.
type verdictRow struct{ mark, property, want, got, states, steps string }

func (r verdictRow) print(w io.Writer) {
	line := fmt.Sprintf("  %1s %-31s %-11s  %-14s %10s  %5s", r.mark, plain.Escape(r.property), r.want, r.got, r.states, r.steps)
	fmt.Fprintln(w, strings.TrimRight(line, " "))
}
