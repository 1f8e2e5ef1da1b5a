package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"mc/checker"
	"mc/cli/internal/explore"
	"mc/internal/catalog"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model"
	"mc/model/result"
)

// search is one scenario, checked once.
type search struct {
	entry      *model.Entry
	selection  model.Selection
	machine    *machine.Machine
	properties []string        // names as in Machine.Named, or "all"; none for the default ones
	options    checker.Options // its Properties, if set, replace the names

	result *result.Search // nil until the search has ended
}

// newSearch builds a spec for a selection. If the spec lacks some of the named properties, it returns both a usable
// search and an error. The search has no options yet.
func newSearch(e *model.Entry, sel model.Selection, properties []string) (*search, error) {
	m, err := e.Machine(sel)
	if err != nil {
		return nil, err
	}
	for _, name := range properties {
		if name != "all" && m.Named(name) == nil {
			unknown := &machine.NameError{Kind: machine.PropertyName, Name: name, Have: propertyNames(m)}
			err = errors.Join(err, &model.SelectionError{Spec: e.Name, Err: unknown})
		}
	}
	return &search{entry: e, selection: sel, machine: m, properties: properties}, err
}

// String returns the spec and the scenario.
func (s *search) String() string { return plain.Join(" ", s.entry.Name, s.machine.Config.Scenario) }

// propertyIndices returns the indices of the properties to check, for checker.Options.
func (s *search) propertyIndices() []int {
	switch {
	case s.options.Properties != nil:
		return s.options.Properties
	case len(s.properties) == 0:
		return catalog.DefaultProperties(s.entry, s.machine)
	case slices.Contains(s.properties, "all"):
		return s.machine.Named(propertyNames(s.machine)...)
	}
	return s.machine.Named(s.properties...)
}

func propertyNames(m *machine.Machine) []string {
	return mapSlice(m.Properties, func(p machine.Property) string { return p.Name })
}

// withFixes returns a new search of the same scenario and properties, with other fixes.
func (s *search) withFixes(fixes ...string) (*search, error) {
	sel := s.selection
	sel.Fix = fixes
	return newSearch(s.entry, sel, s.properties)
}

// withMoreFixes is like withFixes, but adds the fixes. They may remove properties that s names.
func (s *search) withMoreFixes(fixes []string) (*search, error) {
	more, err := s.withFixes(slices.Concat(s.selection.Fix, fixes)...)
	if more == nil {
		return nil, err
	}
	return more, nil
}

// enabledFixes returns the name of each fix that is on, without groups such as "on".
func (s *search) enabledFixes() []string { return s.machine.Config.Fixes() }

// command returns the command line that repeats the search.
func (s *search) command() string {
	return explore.Command(program, s.entry, s.machine.Config, s.properties)
}

// newResult returns a result in which every property is incomplete.
func (s *search) newResult() *result.Search {
	res := result.NewSearch(s.machine, s.propertyIndices())
	res.Bug, res.Location = s.entry.Bug, catalog.Location(s.entry)
	return res
}

// processBytes is about the memory of mc without any state. A small limit could not be kept anyway, and
// leaves 16 MiB or two thirds to the search.
const processBytes = 18 << 20

// run searches with the given options. The result has every property of s, also if the search fails.
func (s *search) run(ctx context.Context, o checker.Options) *result.Search {
	o.Properties = s.propertyIndices()
	o.OtherMemory = min(processBytes, max(o.MaxMemory/3, o.MaxMemory-16<<20))
	found := s.checkIsolated(ctx, o)
	res := s.newResult()
	res.Settle(found)
	res.Bug, res.Location = s.entry.Bug, catalog.Location(s.entry) // the checker does not know these
	return res
}

// checkIsolated calls check on a goroutine of its own, so that neither a panic of mc nor a call of runtime.Goexit by a
// String method of the spec affects other searches. The Crash of the result then has the reason.
func (s *search) checkIsolated(ctx context.Context, o checker.Options) *result.Search {
	found := s.newResult()
	found.Crash = "the spec ended its goroutine while its trace was written" // unless check returns or panics
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if p := recover(); p != nil {
				found.Crash = supervise.Recovered(p).Error()
			}
		}()
		found = s.check(ctx, o)
	}()
	<-done
	return found
}

// check calls checker.Check. Its error becomes the reason why the result is incomplete.
func (s *search) check(ctx context.Context, o checker.Options) *result.Search {
	res, err := checker.Check(ctx, s.machine, o)
	if err != nil {
		res = s.newResult()
		res.Incomplete = err.Error()
	}
	// If the spec treats the members of a symmetric set differently, the checker normally begins again without that
	// symmetry. With a checkpoint it cannot, because the saved states are reduced by symmetry. That is no error of the
	// spec, so the search is incomplete.
	brokenSymmetry := res.Fault != nil && res.Fault.Fault.Set != ""
	if brokenSymmetry && o.Checkpoint != "" {
		res.Incomplete = fmt.Sprintf("%v; search without --symmetry or without --checkpoint", res.Fault.Fault)
		res.Fault, res.FaultTrace = nil, nil
	}
	res.MemoryBytes = cmp.Or(peakMemory(), res.MemoryBytes)
	return res
}
