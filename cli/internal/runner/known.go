package runner

import (
	"context"
	"slices"
	"strings"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/core/machine"
	"mc/internal/core/setting"
	"mc/internal/describe/plain"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
)

// This file contains what searches say about known bugs.

// isTarget reports whether the report's patch is meant to fix a known bug.
func isTarget(e *model.Definition, b story.Bug) bool {
	return IsReported(e, b) && len(b.RemainsAfter) == 0
}

// FixIsOn reports whether a known bug has a fix, and every part of that fix is on in c.
func FixIsOn(b story.Bug, c setting.Configuration) bool {
	return len(b.Fix) > 0 && missingFixes(c, b.Fix...) == nil
}

// IsReported reports whether a known bug is described by the report that its spec models.
func IsReported(e *model.Definition, b story.Bug) bool { return b.Source == "" || b.Source == e.Bug }

// About returns what a spec says about a known bug: where it is reported, how it is known, and its fix.
func About(e *model.Definition, b story.Bug) string {
	var source string
	switch {
	case b.Source == story.Ours:
		source = "no report is known"
	case IsReported(e, b) && len(b.RemainsAfter) > 0 && e.Bug != "":
		source = e.Bug + " says that this bug remains after its patch"
	case b.Source != "":
		source = "reported in " + b.Source
	}
	fix := "no fix is known"
	if len(b.Fix) > 0 {
		fix = "its fix is" + Flag("fix", b.Fix...)
	}
	return plain.Join("; ", source, b.Evidence.String(), fix)
}

// IsUnlisted reports whether the report's patch is on in m, and no known bug lists the check of a property. If such a
// default check fails, the violation is new. With another fix, it may be a rest of the report's bug.
func IsUnlisted(e *model.Definition, m *machine.Machine, property string) bool {
	lists := func(b story.Bug) bool {
		return slices.Contains(m.Named(catalog.ListedIn(b, m.Config.Scenario)...), m.Property(property))
	}
	patchIsOn := m.Config.FixParts("on") != nil && missingFixes(m.Config, "on") == nil
	return patchIsOn && e.Bugs != nil && !slices.ContainsFunc(e.Bugs, lists)
}

// HideFaulty removes the marks of known bugs from the counterexample of a new violation.
func HideFaulty(t *result.Trace) {
	for i := range t.Steps {
		t.Steps[i].Faulty = nil
	}
}

// judge returns what the searches of p without added fixes show about a known bug.
func (p *Plan) judge(b story.Bug) result.Bug {
	bug := result.Bug{Bug: b, Reported: IsReported(p.Definition, b), Verdict: result.NotFound}
	if len(p.Searches) == 0 {
		bug.Verdict = result.NotApplicable
	}
	for _, scenario := range catalog.ScenariosOf(b) {
		searches := slices.DeleteFunc(p.WithAddedFixes(false), func(s result.Search) bool { return s.Config.Scenario != scenario })
		if len(searches) == 0 && p.ID == "" { // a bug's own plan lacks only the scenarios that its release contradicts
			bug.Verdict = result.NotDecided
		}
		for _, s := range searches {
			for _, name := range b.Properties {
				switch r := catalog.ResultOf(&s, name); {
				case r.Fails():
					bug.Verdict, bug.Search, bug.Result = result.Found, &s, r
					return bug
				case !r.Holds():
					bug.Verdict = result.NotDecided
				}
			}
		}
	}
	return bug
}

// KnownBugs plans the search for each of the given known bugs, as [Query.Bug] does, and passes it to run, which must set
// the verdict. It returns the plans in the given order, or the first error in planning.
//
// The bugs that the report's patch is meant to fix run first. If there are some and none occurs, the given fixes replace
// the patch, which is then not added for the bugs that remain after it: it could hide a bug, or have one of its own. If it is
// undecided whether they occur, these bugs are undecided too.
func (q Query) KnownBugs(e *model.Definition, bugs []story.Bug, release story.Scenario, run func(*Plan)) ([]*Plan, error) {
	plans := make([]*Plan, len(bugs))
	hasTarget := slices.ContainsFunc(bugs, func(b story.Bug) bool { return isTarget(e, b) })
	needsPatch, undecided := !hasTarget || len(bugs) < len(e.Bugs), false
	for _, targets := range []bool{true, false} {
		for i, b := range bugs {
			if isTarget(e, b) != targets {
				continue
			}
			dropsPatch := !needsPatch && slices.Contains(b.RemainsAfter, "on")
			if dropsPatch {
				b.RemainsAfter = slices.DeleteFunc(slices.Clone(b.RemainsAfter), func(fix string) bool { return fix == "on" })
			}
			p, err := q.Bug(e, b, release)
			if err != nil {
				return nil, err
			}
			run(p)
			plans[i] = p
			if verdict := p.Bugs[0].Verdict; targets {
				needsPatch, undecided = needsPatch || verdict == result.Found, undecided || verdict == result.NotDecided
			} else if dropsPatch && undecided {
				p.Bugs[0].Verdict, p.Searches = result.NotDecided, nil
			}
		}
	}
	return plans, nil
}

// FindRemaining sets p.Known, if p has the default checks and they have passed. A bug that is found while its fix is off
// is an expected failure. Any other search that does not pass joins the plan, so that it counts for the exit code and
// every format shows it. FindRemaining returns the errors of [Query.Bug].
func (r *Runner) FindRemaining(ctx context.Context, p *Plan) error {
	if !p.IsDefault() || !p.Passed() {
		return nil
	}
	finder := Runner{Options: r.Options, Begin: r.Begin}
	finder.Options.Checkpoint, finder.Options.StopAt = "", checker.StopAtFirst
	plans, err := p.Query.KnownBugs(p.Definition, p.Definition.Bugs, story.Scenario{}, func(own *Plan) {
		b := p.judge(own.bugs[0])
		if b.Verdict == result.NotFound && len(b.RemainsAfter) == 0 { // the default checks include its checks
			own.Bugs, own.Searches = []result.Bug{b}, nil
			return
		}
		finder.Options.Behaviours = []int{} // an expected failure needs no trace
		if FixIsOn(b.Bug, own.Searches[0].Config) {
			finder.Options.Behaviours = nil
		}
		finder.Run(ctx, own)
		for _, s := range own.Searches {
			if s.Size != nil {
				s.Size.CanUseDisk = false // these searches get no checkpoint
			}
		}
	})
	r.hang = finder.hang
	var ids []string
	for _, own := range plans {
		b, unexpected := own.Bugs[0], own.unexpected()
		p.Known, p.Searches = append(p.Known, b), append(p.Searches, unexpected...)
		if b.Verdict == result.Found && FixIsOn(b.Bug, b.Search.Config) {
			p.Notes = append(p.Notes, b.ID+" is found although its fix is on")
		} else if len(unexpected) > 0 {
			ids = append(ids, b.ID)
		}
	}
	if ids != nil {
		p.Notes = append(p.Notes, "in the search for "+strings.Join(ids, ", "))
	}
	return err
}

// unexpected returns the searches for a known bug that neither pass nor fail as expected. A limit does not matter once
// the bug is found.
func (p *Plan) unexpected() []result.Search {
	b := p.Bugs[0]
	expected := b.Verdict == result.Found && !FixIsOn(b.Bug, b.Search.Config)
	return slices.DeleteFunc(slices.Clone(p.Searches), func(s result.Search) bool {
		failsAssertion := s.Result(machine.Assertions) != nil && !slices.Contains(b.Properties, machine.Assertions)
		return s.Passed() || s.Omitted || expected && s.EvalErrorBehaviour == nil && s.Crash == "" && !failsAssertion
	})
}
