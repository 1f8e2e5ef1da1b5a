package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mc/cli/internal/explore"
	"mc/internal/catalog"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/internal/vet"
	"mc/model"
	"mc/model/story"
)

// selection contains the values of the flags that select what to search.
type selection struct {
	specs, fixes, scenarios, set, properties []string
}

// addFlags adds the named flags to a command.
func (s *selection) addFlags(a *app, fs *pflag.FlagSet, names ...string) {
	add := func(name, usage string, parse func(string) error) {
		if slices.Contains(names, name) {
			a.addFlag(fs, name, usage, parse)
		}
	}
	add("spec", "use only the specs `NAMES`", listParser(&s.specs, "names"))
	add("fix", "enable fixes: on, off (default), complete or `NAMES`", s.parseFixes)
	add("scenario", "use the scenarios `NAMES`, or all; ozone-2.2 stands for every ozone-2.2.x", listParser(&s.scenarios, "names"))
	add("set", "change settings: `k=v,...`", listParser(&s.set, "name=value"))
	add("property", "check the properties `NAMES`, or all (default those that must hold)", listParser(&s.properties, "names"))
}

// parseFixes parses a value of --fix. It accepts true and false for on and off.
func (s *selection) parseFixes(text string) error {
	on, err := strconv.ParseBool(text)
	// ParseBool also accepts single characters such as t and 1, but these may be the names of fixes.
	if err == nil && len(text) > 1 {
		text = "off"
		if on {
			text = "on"
		}
	}
	return listParser(&s.fixes, "names")(text)
}

// flagsText returns the flags that were given, except for the specs, each after a space.
func (s *selection) flagsText() string {
	return explore.Flag("scenario", s.scenarios...) + explore.Flag("set", s.set...) +
		explore.Flag("fix", s.fixes...) + explore.Flag("property", s.properties...)
}

// addSpecs adds the specs that the positional arguments name. If the command line has an unknown flag, it drops the
// arguments that name no spec: they may be values of that flag, and should not cause a second error.
func (s *selection) addSpecs(a *app, args []string) {
	for _, arg := range args {
		if !a.hasUnknownFlag || slices.Contains(specNames(a.specs), arg) {
			s.specs = appendNew(s.specs, arg)
		}
	}
}

// targets returns the selected searches, one for each scenario of each spec, and records the errors in the
// selection. If no spec is named, it skips the specs that lack a selected name, and returns their names.
func (s *selection) targets(a *app) (targets []target, skipped []string) {
	targets, skipped = s.uncheckedTargets(a)
	s.checkAllSettings(a, targets)
	return targets, skipped
}

// checkAllSettings records an error for each setting without effect on a spec whose scenarios are all valid.
func (s *selection) checkAllSettings(a *app, targets []target) {
	counts := map[*model.Entry]int{}
	for _, t := range targets {
		counts[t.entry]++
		if counts[t.entry] == len(s.scenariosOf(t.entry)) {
			for _, one := range splitErrors(s.checkSettings(t.entry, t.selection.Set)) {
				a.addError(withFlagName(one))
			}
		}
	}
}

// checkSettings returns an error for each setting that has no effect on a spec in the selected scenarios.
func (s *selection) checkSettings(e *model.Entry, settings story.Settings) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second) // the spec's code may not return
	defer cancel()
	return vet.CheckSettings(ctx, e, s.scenariosOf(e), settings, s.fixes)
}

// uncheckedTargets is like targets, but accepts settings without effect.
func (s *selection) uncheckedTargets(a *app) (targets []target, skipped []string) {
	settings := s.settings(a)
	entries := a.entries(s.specs, a.defaultEntries())
	var missing []*machine.NameError // in the skipped specs
	for _, e := range entries {
		found, err := s.targetsOf(e, settings)
		if names := nameErrors(err); len(s.specs) == 0 && names != nil {
			skipped, missing = append(skipped, e.Name), append(missing, names...)
			continue
		}
		if len(entries) > 1 && found != nil {
			found[len(found)-1].machine.Remember() // the next spec may change a variable that this one reads
		}
		targets = append(targets, found...)
		for _, one := range splitErrors(err) {
			a.addError(withFlagName(one))
		}
	}
	if len(skipped) > 0 && len(skipped) == len(entries) {
		a.addError(unknownToAll(missing, len(entries)))
	}
	return targets, skipped
}

// settings parses the values of --set and records their errors.
func (s *selection) settings(a *app) story.Settings {
	settings := story.Settings{}
	for _, assignment := range s.set {
		name, value, ok := strings.Cut(assignment, "=")
		switch {
		case !ok || name == "":
			a.argErrorf("--set", assignment, "want name=value")
		case settings[name] != nil:
			a.argErrorf("--set", assignment, "%s is set twice", name)
		default:
			settings[name] = value
		}
	}
	return settings
}

// targetsOf returns the valid searches of one spec, and the errors of the others.
func (s *selection) targetsOf(e *model.Entry, settings story.Settings) ([]target, error) {
	var targets []target
	var errs []error
	scenarios := s.scenariosOf(e)
	if len(scenarios) > 1 || len(settings) > 0 {
		buildDefaults(e)
	}
	for _, scenario := range scenarios {
		t, err := newTarget(e, model.Selection{Scenario: scenario, Set: settings, Fix: s.fixes}, s.properties)
		if err != nil {
			errs = append(errs, err)
		} else {
			targets = append(targets, t)
		}
	}
	return targets, errors.Join(errs...)
}

// buildDefaults builds a spec without settings and fixes, before a command builds several configurations. If one of
// them sets a variable for good, mc can then see that the defaults behave differently.
func buildDefaults(e *model.Entry) {
	_, _ = e.Machine(model.Selection{}) // the defaults need not be valid
}

// scenariosOf returns the scenarios to search. A name that is no scenario of the spec may stand for several: "all" for
// all of them, and a prefix such as "ozone-2.1" for "ozone-2.1.0" and the other versions that begin so. Other unknown
// names are kept, so that they are reported.
func (s *selection) scenariosOf(e *model.Entry) []string {
	if len(s.scenarios) == 0 {
		return catalog.DefaultScenarios(e)
	}
	known := mapSlice(e.Scenarios, func(sc story.Scenario) string { return sc.Name })
	var names []string
	for _, name := range s.scenarios {
		versions := filter(known, func(k string) bool { return strings.HasPrefix(k, name+".") })
		switch {
		case slices.Contains(known, name):
			names = appendNew(names, name)
		case name == "all":
			// The default scenarios come first. They may include "", the default settings, which known lacks.
			names = appendNew(names, slices.Concat(catalog.DefaultScenarios(e), known)...)
		case versions != nil:
			names = appendNew(names, versions...)
		default:
			names = appendNew(names, name)
		}
	}
	return names
}

// nameKey identifies a name of some kind, such as a setting.
type nameKey struct {
	kind machine.NameKind
	name string
}

// nameErrors returns the errors about unknown names among the errors of one spec, each name once.
func nameErrors(err error) []*machine.NameError {
	var all []*machine.NameError
	seen := map[nameKey]bool{}
	for _, one := range splitErrors(err) {
		if e, ok := errors.AsType[*machine.NameError](one); ok && !seen[nameKey{e.Kind, e.Name}] {
			seen[nameKey{e.Kind, e.Name}] = true
			all = append(all, e)
		}
	}
	return all
}

// unknownToAll returns the error for a command line that none of n specs accepts. Each spec lacks some name in it, such
// as that of a scenario, and missing has an error for each spec and name. The result lists the names that all n specs
// lack, and suggests the names that they have.
func unknownToAll(missing []*machine.NameError, n int) error {
	var err error
	lackedBy := map[nameKey]int{}
	known := map[machine.NameKind][]string{} // by kind
	for _, e := range missing {
		known[e.Kind] = appendNew(known[e.Kind], e.Have...) // Have lists the names that the spec does have
		key := nameKey{e.Kind, e.Name}
		lackedBy[key]++
		if lackedBy[key] == n {
			err = errors.Join(err, unknownName(flagOfKind[e.Kind], string(e.Kind), e.Name, known[e.Kind]))
		}
	}
	return cmp.Or(err, errors.New("no spec has all of these names; choose one with --spec"))
}

// defaultEntries returns the specs that mc check searches if none is named: those that model a bug, or else all.
func (a *app) defaultEntries() []*model.Entry {
	if bugs := filter(a.specs, hasBug); bugs != nil {
		return bugs
	}
	return a.specs
}

// entries returns the specs with these names or bugs, or the defaults if there are no names. It records an
// error for each unknown name.
func (a *app) entries(names []string, defaults []*model.Entry) []*model.Entry {
	if len(names) == 0 {
		return defaults
	}
	var found []*model.Entry
	for _, name := range names {
		named := filter(a.specs, func(e *model.Entry) bool { return e.Name == name })
		if named == nil {
			named = filter(a.specs, func(e *model.Entry) bool { return modelsReport(e, name) })
		}
		if named == nil {
			a.addError(a.unknownSpec(name))
		}
		found = appendNew(found, named...)
	}
	return found
}

// reportKey matches the key of a bug report, such as HDDS-16932.
var reportKey = regexp.MustCompile(`\b[A-Z][A-Z0-9]*-[0-9]+\b`)

// unknownSpec returns the error for a name that is no spec. If a spec knows it as a report, the error says where.
func (a *app) unknownSpec(name string) error {
	isName := func(key string) bool { return key != "" && key != story.Ours && strings.EqualFold(key, name) }
	pointTo := func(what, command, arg string) error {
		return &argError{"", name, fmt.Errorf("no such spec; for %s, see %s %s %s", what, program, command, arg)}
	}
	for _, e := range a.specs {
		for _, b := range e.Bugs {
			if isName(b.Source) {
				return pointTo("its bug", "check", b.ID)
			}
		}
	}
	for _, e := range a.specs {
		for _, c := range e.Claims {
			if isName(c.Source) || slices.ContainsFunc(reportKey.FindAllString(c.Source+" "+c.Text, -1), isName) {
				return pointTo("claims about it", "claims", e.Name)
			}
		}
	}
	return unknownName("", "spec", plain.NonEmpty(name), specNames(a.specs))
}

// optionalEntry returns the one spec that is named, or else the only one of the program, or nil. It records
// an error for several or unknown names.
func (a *app) optionalEntry(names []string) *model.Entry {
	if len(names) > 1 {
		a.errorf("want one spec name; see %s show", program)
	}
	switch found := a.entries(names, a.specs); {
	case len(found) == 1:
		return found[0]
	case len(found) > 1 && len(names) == 1:
		a.errorf("%s: several specs model it; want one of %s", names[0], strings.Join(specNames(found), ", "))
	}
	return nil
}

// requiredEntry returns the spec that the arguments name, or the program's only spec if they name none. It records an
// error if a name is unknown, if there are several names, or if a name is needed but missing.
func (a *app) requiredEntry(names []string) *model.Entry {
	e := a.optionalEntry(names)
	if e == nil && len(names) == 0 {
		a.errorf("want one spec name; see %s show", program)
	}
	return e
}

func hasBug(e *model.Entry) bool { return e.Bug != "" }

func modelsReport(e *model.Entry, key string) bool { return hasBug(e) && strings.EqualFold(e.Bug, key) }

func specNames(specs []*model.Entry) []string {
	return mapSlice(specs, func(e *model.Entry) string { return e.Name })
}

// target is a configuration of a spec and the properties to check in it.
type target struct {
	entry      *model.Entry
	selection  model.Selection
	machine    *machine.Machine
	properties []string // names of properties or families, or "all"; none for those that must hold
}

// newTarget builds a spec in the selected configuration, and checks that it has the named properties. If it lacks some,
// newTarget returns both a usable target and an error.
func newTarget(e *model.Entry, sel model.Selection, properties []string) (target, error) {
	m, err := e.Machine(sel)
	if err != nil {
		return target{}, err
	}
	known := mapSlice(m.Properties, func(p machine.Property) string { return p.Name })
	for _, name := range properties {
		if name != "all" && m.Named(name) == nil {
			unknown := &machine.NameError{Kind: machine.PropertyName, Name: name, Have: known}
			err = errors.Join(err, &model.SelectionError{Spec: e.Name, Err: unknown})
		}
	}
	return target{e, sel, m, properties}, err
}

// String returns the spec and the scenario.
func (t target) String() string { return plain.Join(" ", t.entry.Name, t.machine.Config.Scenario) }

// propertyIndices returns the indices of the properties that t names, for checker.Options. If t names none, it returns
// the default ones.
func (t target) propertyIndices() []int {
	if len(t.properties) == 0 {
		return catalog.DefaultProperties(t.entry, t.machine)
	}
	var named []string // the name of a family of properties stands for all its members
	for _, name := range t.properties {
		named = append(named, t.machine.Named(name)...)
	}
	var indices []int
	for i, p := range t.machine.Properties {
		if slices.Contains(t.properties, "all") || slices.Contains(named, p.Name) {
			indices = append(indices, i)
		}
	}
	return indices
}

// withFixes returns the same search with other fixes.
func (t target) withFixes(fixes ...string) (target, error) {
	t.selection.Fix = fixes
	return newTarget(t.entry, t.selection, t.properties)
}

// withMoreFixes returns the same search with further fixes. They may remove properties that t names.
func (t target) withMoreFixes(fixes []string) (target, error) {
	more, err := t.withFixes(slices.Concat(t.selection.Fix, fixes)...)
	if more.machine != nil {
		return more, nil
	}
	return more, err
}

// enabledFixes returns the name of each fix that is on, without groups such as "on".
func (t target) enabledFixes() []string { return t.machine.Config.Fixes() }

// command returns the command line that repeats the search.
func (t target) command() string {
	return explore.Command(program, t.entry, t.machine.Config, t.properties)
}
