package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mc/internal/catalog"
	"mc/internal/explore"
	"mc/internal/machine"
	"mc/internal/vet"
	"mc/model"
	"mc/model/story"
	"mc/traces"
)

// selection contains the flags that select what to search.
type selection struct {
	specs, fixes, scenarios, set, properties []string
}

// flags adds the named flags to a command.
func (s *selection) flags(a *app, fs *pflag.FlagSet, names ...string) {
	add := func(name, usage string, parse func(string) error) {
		if slices.Contains(names, name) {
			a.flag(fs, name, usage, parse)
		}
	}
	add("spec", "use only the specs `NAMES`", parseList(&s.specs, "names"))
	add("fix", "enable fixes: on, off (default), complete or `NAMES`", s.parseFixes)
	add("scenario", "use the scenarios `NAMES`, or all; ozone-2.2 stands for every ozone-2.2.x", parseList(&s.scenarios, "names"))
	add("set", "change settings: `k=v,...`", parseList(&s.set, "name=value"))
	add("property", "check the properties `NAMES`, or all (default those that must hold)", parseList(&s.properties, "names"))
}

// parseFixes parses a value of --fix. It accepts true and false for on and off.
func (s *selection) parseFixes(text string) error {
	if value, err := strconv.ParseBool(text); err == nil && len(text) > 1 {
		text = map[bool]string{true: "on", false: "off"}[value]
	}
	return parseList(&s.fixes, "names")(text)
}

// String returns the flags that were given, except for the specs, each after a space.
func (s *selection) String() (flags string) {
	add := func(name string, values []string) {
		if len(values) > 0 {
			flags += " --" + name + " " + traces.Quoted(strings.Join(values, ","))
		}
	}
	add("scenario", s.scenarios)
	add("set", s.set)
	add("fix", s.fixes)
	add("property", s.properties)
	return flags
}

// addSpecs adds the specs that are named without --spec. After an unknown flag, an argument that is
// no spec may be the value of that flag.
func (s *selection) addSpecs(a *app, args []string) {
	for _, arg := range args {
		if !a.flagsUnknown || slices.Contains(specNames(a.specs), arg) {
			s.specs = appendNew(s.specs, arg)
		}
	}
}

// targets returns the selected searches, one for each scenario of each spec. If no spec is named,
// it skips those that lack a selected name.
func (s *selection) targets(a *app) (found []target, skipped []string) {
	var lacks []*machine.NameError // of the skipped specs
	set, entries := s.settings(a), a.entries(s.specs, hasBug)
	for _, e := range entries {
		ts, err := s.targetsOf(e, set)
		if names := unknownNames(err); len(s.specs) == 0 && names != nil {
			skipped, lacks = append(skipped, e.Name), append(lacks, names...)
			continue
		}
		found = append(found, ts...)
		a.errs = append(a.errs, each(splitErrors(err), explained)...)
	}
	if len(skipped) > 0 && len(skipped) == len(entries) {
		a.addError(unknownToAll(lacks, len(entries)))
	}
	return found, skipped
}

// settings parses the values of --set and reports their errors.
func (s *selection) settings(a *app) story.Settings {
	set := story.Settings{}
	for _, part := range s.set {
		switch name, value, ok := strings.Cut(part, "="); {
		case !ok || name == "":
			a.badArg("--set", part, "want name=value")
		case set[name] != nil:
			a.badArg("--set", part, "%s is set twice", name)
		default:
			set[name] = value
		}
	}
	return set
}

// targetsOf returns the searches of one spec and all errors.
func (s *selection) targetsOf(e *model.Entry, set story.Settings) (found []target, errs error) {
	scenarios := s.scenariosOf(e)
	for _, name := range scenarios {
		t, err := newTarget(e, machine.Selection{Scenario: name, Set: set, Fix: s.fixes}, s.properties)
		if errs = errors.Join(errs, err); err == nil {
			found = append(found, t)
		}
	}
	if len(set) == 0 || errs != nil {
		return found, errs
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second) // the spec's code may not return
	defer cancel()
	return found, vet.CheckSettings(ctx, e, scenarios, set, s.fixes)
}

// scenariosOf returns the scenarios to search. A name that the spec lacks may stand for several: all, or
// a version without its last numbers. Other unknown names are kept, so that they are reported.
func (s *selection) scenariosOf(e *model.Entry) (names []string) {
	if len(s.scenarios) == 0 {
		return catalog.DefaultScenarios(e)
	}
	have := each(e.Scenarios, func(x story.Scenario) string { return x.Name })
	for _, name := range s.scenarios {
		series := slices.DeleteFunc(slices.Clone(have), func(h string) bool { return !strings.HasPrefix(h, name+".") })
		switch {
		case slices.Contains(have, name):
			names = appendNew(names, name)
		case name == "all":
			names = appendNew(appendNew(names, catalog.DefaultScenarios(e)...), have...)
		case len(series) > 0:
			names = appendNew(names, series...)
		default:
			names = appendNew(names, name)
		}
	}
	return names
}

// unknownNames returns the unknown names in the errors of one spec, each once.
func unknownNames(err error) (all []*machine.NameError) {
	seen := map[[2]string]bool{}
	for _, one := range splitErrors(err) {
		if n, ok := errors.AsType[*machine.NameError](one); ok && !seen[[2]string{n.Kind, n.Name}] {
			seen[[2]string{n.Kind, n.Name}] = true
			all = append(all, n)
		}
	}
	return all
}

// unknownToAll returns an error for each name that all specs lack, with the names that they have.
func unknownToAll(lacks []*machine.NameError, specs int) (errs error) {
	count, have := map[[2]string]int{}, map[string][]string{}
	for _, n := range lacks {
		key := [2]string{n.Kind, n.Name}
		have[n.Kind] = appendNew(have[n.Kind], n.Have...)
		if count[key]++; count[key] == specs {
			errs = errors.Join(errs, unknown(flagOf[n.Kind], n.Kind, n.Name, have[n.Kind]))
		}
	}
	return cmp.Or(errs, errors.New("no spec has all of these names; choose one with --spec"))
}

// entries returns the specs with these names or bugs, and reports unknown ones. Without names, it
// returns those that fit, or all if none does.
func (a *app) entries(names []string, fits func(*model.Entry) bool) (chosen []*model.Entry) {
	if len(names) == 0 {
		some := slices.ContainsFunc(a.specs, fits)
		return slices.DeleteFunc(slices.Clone(a.specs), func(e *model.Entry) bool { return some && !fits(e) })
	}
	for _, name := range names {
		i := slices.IndexFunc(a.specs, func(e *model.Entry) bool { return e.Name == name || hasBug(e) && strings.EqualFold(e.Bug, name) })
		if i < 0 {
			a.addError(unknown("", "spec", cmp.Or(name, `""`), specNames(a.specs)))
		} else {
			chosen = appendNew(chosen, a.specs[i])
		}
	}
	return chosen
}

// entry returns the one spec that is named, or the only one of the program, or nil.
func (a *app) entry(names []string) *model.Entry {
	if len(names) > 1 {
		a.errorf("want one spec name; see %s show", program)
	}
	if found := a.entries(names, anySpec); len(found) == 1 {
		return found[0]
	}
	return nil
}

func hasBug(e *model.Entry) bool { return e.Bug != "" }
func anySpec(*model.Entry) bool  { return true }

func specNames(specs []*model.Entry) []string {
	return each(specs, func(e *model.Entry) string { return e.Name })
}

// target is a configuration of a spec and the properties to judge in it.
type target struct {
	entry      *model.Entry
	sel        machine.Selection
	machine    *machine.Machine
	properties []string // none for those that must hold; "all" stands for all
}

// newTarget builds the machine of a target. If only properties are unknown, it returns the target
// with the error.
func newTarget(e *model.Entry, sel machine.Selection, properties []string) (target, error) {
	m, err := e.Machine(sel)
	if err != nil {
		return target{}, err
	}
	have := each(m.Properties, func(p machine.Property) string { return p.Name })
	for _, name := range properties {
		if name != "all" && m.Named(name) == nil {
			err = errors.Join(err, &machine.SelectionError{Spec: e.Name, Err: &machine.NameError{Kind: "property", Name: name, Have: have}})
		}
	}
	return target{e, sel, m, properties}, err
}

func (t target) String() string {
	return strings.TrimSpace(t.entry.Name + " " + t.machine.Config.Scenario)
}

// indices returns the properties as checker.Options wants them.
func (t target) indices() (all []int) {
	for i, p := range t.machine.Properties {
		if slices.ContainsFunc(t.properties, func(name string) bool { return name == "all" || slices.Contains(t.machine.Named(name), p.Name) }) {
			all = append(all, i)
		}
	}
	return all
}

// withFix returns the same search with other fixes.
func (t target) withFix(fixes ...string) (target, error) {
	t.sel.Fix = fixes
	return newTarget(t.entry, t.sel, t.properties)
}

// command returns the command line that repeats the search.
func (t target) command() string {
	return explore.Command(program, t.entry, t.machine.Config, t.properties)
}
