package cli

import (
	"fmt"
	"slices"
	"strings"

	"mc/cli/internal/explore"
	"mc/internal/catalog"
	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
)

// This file has the part of mc check that searches for the known bugs of a spec.

// bugQuery is a spec whose known bugs are searched.
type bugQuery struct {
	entry *model.Entry
	catalog.Query
}

// takeBugIDs replaces each argument that is the ID of a known bug by the specs that list it, and records the ID. The key
// of a report can be both an ID and a name of its spec. It names the spec if the rest of the command line needs that.
func (c *checkCmd) takeBugIDs(args []string) (specs []string) {
	isSpec := func(arg string) bool {
		lists := func(e *model.Entry) bool { return bugID(e, arg) != "" }
		return slices.Contains(specNames(c.specs), arg) || !slices.ContainsFunc(c.specs, lists)
	}
	namesSpec := len(c.sel.specs) > 0 || slices.ContainsFunc(args, isSpec)
	c.bugIDs = map[*model.Entry][]string{}
	for _, arg := range args {
		if isSpec(arg) {
			specs = append(specs, arg)
			continue
		}
		for _, e := range c.specs {
			id := bugID(e, arg)
			switch {
			case id == "" && !modelsReport(e, arg):
				continue
			case id != "" && !namesSpec && c.searchesBugs(e):
				c.bugIDs[e] = appendNew(c.bugIDs[e], id)
			case modelsReport(e, arg):
			case namesSpec:
				c.errorf("%s: want either bugs or specs, not both", arg)
			default:
				c.errorf("%s: a bug has its own searches; for these flags, name the spec %s", arg, e.Name)
			}
			specs = append(specs, e.Name)
		}
	}
	return specs
}

// bugID returns the ID of a known bug as a spec spells it, or "" if the spec does not list it.
func bugID(e *model.Entry, name string) string {
	for _, b := range e.Bugs {
		if strings.EqualFold(b.ID, name) {
			return b.ID
		}
	}
	return ""
}

// searchesBugs reports whether the command searches for the known bugs of a spec, instead of checking its properties in
// the scenarios that the flags select.
func (c *checkCmd) searchesBugs(e *model.Entry) bool {
	oneSearch := c.options.Simulate > 0 || c.checkpoint != "" || c.report.Text.Coverage
	return !oneSearch && c.sel.leavesBugsAlone(e) && (len(c.sel.scenarios) == 0 || c.sel.releasesOf(e) != nil)
}

// leavesBugsAlone reports whether a spec has known bugs, and the flags change neither settings nor properties.
func (sel *selection) leavesBugsAlone(e *model.Entry) bool {
	return len(e.Bugs) > 0 && len(sel.set) == 0 && len(sel.properties) == 0
}

// releasesOf returns the scenarios that the flags select, or nil unless all of them are releases.
func (sel *selection) releasesOf(e *model.Entry) []string {
	names := sel.scenariosOf(e)
	isOther := func(name string) bool { return !catalog.IsRelease(e, name) }
	if len(sel.scenarios) == 0 || slices.ContainsFunc(names, isOther) {
		return nil
	}
	return names
}

// planBugs adds a query for each selected release of a spec, or one without a release.
func (c *checkCmd) planBugs(e *model.Entry) {
	releases := c.sel.releasesOf(e)
	if releases == nil {
		releases = []string{""}
	}
	fixes := without(c.sel.fixes, []string{"off"})
	for _, release := range releases {
		q := catalog.Query{IDs: c.bugIDs[e], Release: release, Fixes: fixes, Strict: c.strict}
		c.queries = append(c.queries, bugQuery{e, q})
	}
	c.report.Bugs = append(c.report.Bugs, c.bugIDs[e]...)
}

// findBugs adds the answer to a query to the document. It returns an error if the list of bugs does not fit the spec.
func (c *checkCmd) findBugs(q bugQuery) error {
	once := func(m *machine.Machine, properties []int) *result.Search { return c.searchOnce(q.entry, m, properties) }
	list, err := catalog.FindBugs(q.entry, q.Query, once)
	if err == nil {
		err = catalog.Sweep(q.entry, q.Query, list, once)
	}
	if err != nil {
		return err
	}
	for i := range list.Bugs {
		b := &list.Bugs[i]
		command := program + " check " + b.ID + explore.Flag("scenario", q.Release) + explore.Flag("fix", q.Fixes...)
		for j := range b.Searches {
			b.Searches[j].Command = command + c.searchFlagsText()
		}
		if s, r := b.Violation(); r != nil && r.Trace != nil {
			own := *r.Trace // another release may share the search
			own.Bug, own.Command = b.ID, s.Command
			r.Trace = &own
		}
	}
	for i := range list.Sweep {
		c.addCommands(q.entry, &list.Sweep[i], nil)
	}
	if c.report.Text.Full && q.IDs == nil && q.Release == "" && list.Sweep == nil {
		for _, s := range c.defaultSearches[q.entry] {
			res := once(s.machine, catalog.DefaultProperties(q.entry, s.machine))
			c.report.Tables[q.entry.Name] = append(c.report.Tables[q.entry.Name], *res)
		}
	}
	c.doc.Bugs = append(c.doc.Bugs, list)
	return nil
}

// searchOnce checks some properties of a machine, unless an earlier call has done the same. Releases often have the
// same code.
func (c *checkCmd) searchOnce(e *model.Entry, m *machine.Machine, properties []int) *result.Search {
	key := fmt.Sprint(e.Name, model.SelectionOf(m), properties)
	if c.searched[key] == nil {
		s := &search{entry: e, machine: m, options: c.options}
		s.options.Properties, s.options.Behaviours = m.Requested(properties), exceptWitnesses(m)
		c.searched[key] = c.awaitOrSkip(s)
	}
	res := *c.searched[key]
	res.Results = slices.Clone(res.Results)
	return &res
}

func reasonOfBugs(l *result.BugList) exitReason {
	worst := asExpected
	for _, b := range l.Bugs {
		for _, res := range b.Searches {
			// A limit does not matter once the bug is found.
			if reason := reasonOfEnding(&res); reason > incomplete {
				worst = max(worst, reason)
			}
		}
		if res, _ := b.Violation(); b.Fails() {
			worst = max(worst, reasonOfSearch(res))
		} else if b.Verdict == result.NotDecided {
			worst = max(worst, incomplete)
		}
	}
	for _, res := range l.Sweep {
		worst = max(worst, reasonOfSearch(&res))
	}
	return worst
}

// printBugHints prints the commands that show more about the known bugs.
func (c *checkCmd) printBugHints() {
	var first, example *result.Bug // the first one that was found, and one whose trace was not printed
	var excused, fixable, patched bool
	printedTrace := c.report.BriefWidth == 0 && !c.report.AllBugs && len(c.sel.scenarios) == 0
	for _, l := range c.doc.Bugs {
		for i := range l.Bugs {
			b := &l.Bugs[i]
			if b.Verdict != result.Found {
				continue
			}
			if example == nil && (first != nil || !printedTrace || b.Excused) {
				example = b
			}
			if first == nil {
				first = b
			}
			excused = excused || b.Excused
			fixable = fixable || len(b.Fix) > 0 && !b.FixIsOn
			patched = patched || slices.Contains(b.Fix, "on")
		}
	}
	if first == nil || c.report.Bugs != nil {
		return
	}
	check := c.checkSpecs() + explore.Flag("scenario", c.sel.scenarios...)
	if example != nil && !c.report.All {
		fmt.Fprintf(c.stdout, "To see a counterexample: %s check %s%s\n", program, example.ID, c.sel.flagsText())
	}
	fixes := c.doc.Bugs[0].Fixes
	if len(c.outFlags) == 0 && !printedTrace && len(fixes) == 0 {
		fmt.Fprintf(c.stdout, "To get the graphs: %s -o graphs/\n", check)
	}
	switch {
	case len(fixes) == 0 && patched:
		fmt.Fprintf(c.stdout, "To see what the fixes close: %s --fix on\n", check)
	case fixable:
		fmt.Fprintf(c.stdout, "To switch on all known fixes: %s --fix complete\n", check)
	}
	if excused {
		fmt.Fprintln(c.stdout, "Bugs that these fixes are not meant to close fail the check only with --strict.")
	}
}
