package catalog

import (
	"fmt"
	"slices"

	"mc/internal/machine"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// Sweep searches for violations that belong to no known bug, and stores the searches in the list that [FindBugs] has
// returned for q. It checks the default properties in the default scenarios, those of the bugs, and the release. If q
// names bugs, it checks only the scenarios of those that were not found.
//
// An open bug would hide others behind its violations, so the sweep adds the fix of each bug that is not known to be
// absent. If it cannot, it leaves out the properties of the bug.
//
// A bug has vanished if it is not found even without any fix: somebody has changed the spec, perhaps to try a repair.
// The sweep never adds its fix, which would replace that change. Unless a bug has vanished, the sweep does nothing if
// the whole list fails already because of a bug that was found without any fixes, or although its own fix is on.
func Sweep(e *model.Entry, q Query, list *result.BugList, search Search) error {
	s := sweep{entry: e, query: q, list: list, search: search, omitted: map[string][]string{}}
	if err := s.findVanished(); err != nil {
		return err
	}
	failsAlready := slices.ContainsFunc(list.Bugs, func(b result.Bug) bool {
		return b.Verdict == result.Found && (len(q.Fixes) == 0 || b.FixIsOn)
	})
	if q.IDs == nil && failsAlready && s.vanished == nil || q.IDs != nil && !list.Has(result.NotFound) {
		return nil
	}
	list.Narrow = q.IDs != nil
	for _, declared := range e.Bugs {
		b, err := s.verdictOn(declared)
		if err != nil {
			return err
		}
		s.avoid(declared, &b)
	}
	for _, scenario := range s.scenarios() {
		if err := s.check(scenario); err != nil {
			return err
		}
	}
	dropReachedElsewhere(list.Sweep)
	s.noteOtherViolations()
	return nil
}

// sweep is one call of [Sweep].
type sweep struct {
	entry  *model.Entry
	query  Query
	list   *result.BugList
	search Search

	vanished []*result.Bug
	omitted  map[string][]string // the properties to leave out, by scenario
}

// listed returns the verdict of the list on a bug, or nil if the query does not ask for it.
func (s *sweep) listed(declared story.Bug) *result.Bug {
	if i := slices.IndexFunc(s.list.Bugs, func(b result.Bug) bool { return b.ID == declared.ID }); i >= 0 {
		return &s.list.Bugs[i]
	}
	return nil
}

func (s *sweep) findVanished() error {
	for _, declared := range s.entry.Bugs {
		b := s.listed(declared)
		if b == nil || b.Verdict != result.NotFound || b.FixIsOn {
			continue
		}
		if len(s.query.Fixes) > 0 || s.query.Release != "" { // they may be why it is not found
			plain, err := Query{}.find(s.entry, declared, s.search)
			if err != nil {
				return err
			}
			if plain.Verdict != result.NotFound {
				continue
			}
		}
		s.vanished = append(s.vanished, b)
	}
	return nil
}

// verdictOn returns what is known of a bug. One that the query does not ask for is searched only if the change that
// has made another one vanish may have closed it too.
func (s *sweep) verdictOn(declared story.Bug) (result.Bug, error) {
	if b := s.listed(declared); b != nil {
		return *b, nil
	}
	if s.vanished != nil {
		return s.query.find(s.entry, declared, s.search)
	}
	b := Describe(s.entry, declared)
	b.Assumed = declared.After
	return b, nil
}

// replacesChange reports whether a fix switches on some of the fix of a bug that has vanished.
func (s *sweep) replacesChange(fix string) bool {
	return slices.ContainsFunc(s.vanished, func(b *result.Bug) bool {
		config := b.Searches[0].Config
		own := enabled(config, b.Fix)
		return slices.ContainsFunc(enabled(config, []string{fix}), func(f string) bool { return slices.Contains(own, f) })
	})
}

// avoid keeps the violations of a bug out of the sweep.
func (s *sweep) avoid(declared story.Bug, b *result.Bug) {
	add := func(fixes []string) {
		s.list.Added = union(s.list.Added, slices.DeleteFunc(slices.Clone(fixes), s.replacesChange))
	}
	omit := func(scenarios []string) {
		s.list.Open = append(s.list.Open, b.ID)
		for _, scenario := range scenarios {
			s.omitted[scenario] = union(s.omitted[scenario], declared.Properties)
		}
	}
	switch {
	case slices.ContainsFunc(s.vanished, func(v *result.Bug) bool { return v.ID == b.ID }):
		add(b.Assumed) // the change may be in their code
	case b.Verdict == result.NotFound || b.Verdict == result.NotApplicable:
	case len(b.Fix) == 0:
		omit(ScenariosOf(declared))
	case b.Verdict == result.Found && b.FixIsOn || !b.FixIsOn && slices.ContainsFunc(b.Fix, s.replacesChange):
		omit(s.allScenarios())
		s.list.Narrow = s.list.Narrow || b.Fails() // its violations would fill the other scenarios
	case !b.FixIsOn:
		add(slices.Concat(b.Assumed, b.Fix))
	}
}

func (s *sweep) allScenarios() []string {
	scenarios := DefaultScenarios(s.entry)
	for _, declared := range s.entry.Bugs {
		scenarios = union(scenarios, ScenariosOf(declared))
	}
	if s.query.Release != "" {
		scenarios = union(scenarios, []string{s.query.Release})
	}
	return scenarios
}

func (s *sweep) scenarios() (scenarios []string) {
	if !s.list.Narrow {
		return s.allScenarios()
	}
	for _, declared := range s.entry.Bugs {
		if b := s.listed(declared); b != nil && b.Verdict == result.NotFound {
			scenarios = union(scenarios, ScenariosOf(declared))
		}
	}
	return scenarios
}

// check searches one scenario. A narrow sweep leaves out the witnesses, which only other scenarios may reach.
func (s *sweep) check(scenario string) error {
	e := s.entry
	sel, applies := s.query.selection(e, scenario, s.list.Added)
	if !applies {
		return nil
	}
	m, err := e.Machine(sel)
	if err != nil {
		return &model.SpecError{Spec: e.Name, Err: fmt.Errorf("%s%s", WithoutSpecName(err), inScenario(sel))}
	}
	omitted := m.Named(s.omitted[scenario]...)
	properties := slices.DeleteFunc(DefaultProperties(e, m), func(i int) bool {
		return slices.Contains(omitted, i) || s.list.Narrow && m.Properties[i].Kind == machine.Witness
	})
	if len(properties) > 0 {
		s.list.Sweep = append(s.list.Sweep, *s.search(m, properties))
	}
	return nil
}

// noteOtherViolations sets Instead in the bugs that were not found.
func (s *sweep) noteOtherViolations() {
	for _, declared := range s.entry.Bugs {
		b := s.listed(declared)
		if b == nil || b.Verdict != result.NotFound {
			continue
		}
		for _, search := range s.list.Sweep {
			for _, r := range search.Results {
				if r.Verdict == result.Violated && slices.Contains(ScenariosOf(declared), search.Config.Scenario) {
					b.Instead = union(b.Instead, []string{r.Property})
				}
			}
		}
	}
}

// dropReachedElsewhere removes the results of unreachable witnesses that another search reaches. The scenario of a bug is
// narrow, and need not show everything that the spec can do.
func dropReachedElsewhere(searches []result.Search) {
	reached := map[string]bool{}
	for _, search := range searches {
		for _, r := range search.Results {
			reached[r.Property] = reached[r.Property] || r.Verdict == result.Reachable
		}
	}
	for i := range searches {
		searches[i].Results = slices.DeleteFunc(slices.Clone(searches[i].Results), func(r result.Result) bool {
			return r.Verdict == result.Unreachable && reached[r.Property]
		})
	}
}
