package cli

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"mc/internal/catalog"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/model"
	"mc/model/story"
)

const hang = 24 // column of the descriptions

func showCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "show [SPEC]",
		Aliases: []string{"list"},
		Short:   "list the specs, or describe one: scenarios, fixes, properties",
		Long: `Without a name, show lists the specs. Otherwise it gives an overview of one:
what is modelled, its bounds, and the names for the flags of other commands.

With --full, it describes each setting, scenario, state field, action, fairness
condition, property and claim, and explains the terms.`,
		Example: "  {mc} show {spec}\n  {mc} show {spec} --full",
	}
	var sel selection
	sel.flags(a, cmd.Flags(), "spec")
	full := cmd.Flags().Bool("full", false, "describe every part of the spec")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		e := a.entry(appendNew(sel.specs, args...))
		if err := a.usageError(); err != nil {
			return err
		}
		if e == nil || cmd.CalledAs() == "list" && len(args) == 0 {
			a.list()
			return nil
		}
		m, err := e.Machine(catalog.Cases(e)[0].Selection)
		if err != nil {
			return err
		}
		if *full {
			page{a.out}.spec(e, m)
		} else {
			page{a.out}.overview(e, m)
		}
		return nil
	}
	return cmd
}

// overview describes a spec in its first configuration on one screen. It lists names, and explains them
// only if they are few.
func (p page) overview(e *model.Entry, m *machine.Machine) {
	p.text(0, titleOf(e)+": "+e.Doc)
	if lead, _, _ := strings.Cut(describe.CommentsIn(e.Source).Story, "\n\n"); lead != "" {
		fmt.Fprintln(p.w)
		p.text(0, lead)
	}
	var bounds, settings, parts, others, defaults, scenarios, properties section
	optional := 0
	for _, s := range m.Config.Settings {
		switch {
		case s.Part:
			parts.add(s.Name, s.Doc)
		case s.Fix:
			others.add(s.Name, s.Doc)
		case s.Bound != "":
			bounds.add(s.Name+"="+s.Value, s.Bound)
		default:
			settings.add(s.Name+"="+s.Value, s.Doc)
		}
	}
	for _, s := range e.Scenarios {
		if s.Default {
			defaults.add(s.Name, s.Doc)
		} else {
			scenarios.add(s.Name, s.Doc)
		}
	}
	for _, prop := range m.Properties {
		if prop.Question {
			optional++
		} else {
			properties.add(prop.Name, strings.TrimSuffix(string(prop.Kind)+": "+prop.Doc, ": "))
		}
	}
	rest := "actions, state fields"
	if len(bounds) > 0 && len(settings) > 0 {
		rest, settings = rest+", "+plural(len(settings), "other setting"), nil
	}
	if optional > 0 {
		rest += ", " + plural(optional, "optional property")
	}
	lists := []struct {
		title string
		items section
	}{
		{"Bounds", bounds}, {"Settings", settings}, {"Scenarios", defaults}, {"Not by default", scenarios},
		{"--fix on", parts}, {"Other fixes", others}, {"Properties", properties},
	}
	const explained, column = 14, 16 // the most names that get a line each, and the column of a list of names
	names := 0
	for _, l := range lists {
		names += len(l.items)
	}
	if names > explained {
		fmt.Fprintln(p.w)
	}
	for _, l := range lists {
		if names <= explained {
			p.section(l.title, l.items)
		} else if len(l.items) > 0 {
			p.item(0, column, l.title, strings.Join(each(l.items, func(item []string) string { return item[0] }), ", "))
		}
	}
	fmt.Fprintln(p.w)
	p.text(0, fmt.Sprintf("%s show %s --full describes these, and the %s.", program, e.Name, rest))
}

// list prints a line for each spec, first those that model a bug.
func (a *app) list() {
	longest := 0
	for _, e := range a.specs {
		longest = max(longest, len(e.Name))
	}
	for _, bugs := range []bool{true, false} {
		for _, e := range a.specs {
			if (e.Bug != "") == bugs {
				page{a.out}.item(0, longest+2, e.Name, bug(e)+e.Doc)
			}
		}
	}
}

// titleOf returns the name of a spec and its bug.
func titleOf(e *model.Entry) string {
	if e.Bug == "" {
		return e.Name
	}
	return e.Name + " (" + e.Bug + ")"
}

func bug(e *model.Entry) string {
	if e.Bug == "" {
		return ""
	}
	return e.Bug + ": "
}

// spec describes a spec in its first configuration. It leaves out empty sections.
func (p page) spec(e *model.Entry, m *machine.Machine) {
	p.item(0, len(e.Name)+2, e.Name, bug(e)+e.Doc)
	about := describe.CommentsIn(e.Source)
	if about.Story != "" {
		fmt.Fprintln(p.w)
		p.text(0, about.Story)
	}
	var settings, fixes, scenarios, sets, properties, optional, claims section
	for i, s := range m.Config.Settings {
		list := &settings
		if s.Fix {
			list = &fixes
		}
		list.add(s.Name, s.Doc+" ("+choices(s, m.Ranges[i])+")", s.Key)
	}
	for _, s := range e.Scenarios {
		note := s.Set.String()
		if s.Default {
			note = strings.TrimPrefix(note+"; default", "; ")
		}
		scenarios.add(s.Name, s.Doc, note)
	}
	for _, y := range m.Symmetry {
		sets.add(y.Name, plural(y.Members, "interchangeable member"))
	}
	for _, prop := range m.Properties {
		list, kind := &properties, string(prop.Kind)
		if prop.Question {
			list = &optional
		}
		list.add(prop.Name, strings.TrimSuffix(kind+": "+prop.Doc, ": "))
	}
	for _, c := range e.Claims {
		claims.add(c.ID, c.Text, sourceOf(c))
	}
	p.section("Settings (--set name=value)", settings)
	p.section("Fixes (--fix name)", fixes)
	p.section("Scenarios (--scenario name)", scenarios)
	p.section("State", fieldsOf(m, about))
	p.section("Actions", actionsOf(m))
	p.section("Fairness conditions", fairnessOf(m))
	p.section("Symmetric sets (--symmetry)", sets)
	p.section("Properties (checked by default)", properties)
	p.section("Optional properties (checked if named with --property)", optional)
	p.section("Claims ("+program+" claims "+e.Name+")", claims)
	p.section("Terms", each(e.Terms, func(t story.Term) []string { return []string{t.Name, t.Doc} }))
}

// section is a list of items. Each is a term followed by the parts of its description.
type section [][]string

func (s *section) add(item ...string) { *s = append(*s, item) }

func (p page) section(title string, items section) {
	if len(items) > 0 {
		p.heading("%s", title)
	}
	for _, item := range items {
		p.item(2, hang, item[0], item[1:]...)
	}
}

// fieldsOf lists the commented fields of the state.
func fieldsOf(m *machine.Machine, about *describe.Comments) (list section) {
	index := regexp.MustCompile(`\[[^\]]*\]`) // of an array element
	origins, listed := m.FieldOrigins(), map[string]bool{}
	for _, name := range m.FieldNames() {
		if text := about.Fields[origins[name]]; text != "" && !listed[origins[name]] {
			listed[origins[name]] = true
			list.add(index.ReplaceAllString(name, ""), text)
		}
	}
	return list
}

func actionsOf(m *machine.Machine) (list section) {
	for _, act := range m.Actions {
		var params, excluded, guard string
		for i, d := range act.Params {
			if act.IsElement(i) {
				d.Values = []string{"each one in a collection of the state"}
			}
			params += fmt.Sprintf(" %s: %s;", d.Name, strings.Join(d.Values, ", "))
		}
		if act.Excluded {
			excluded = strings.TrimSuffix("excluded by the settings of scenario "+m.Config.Scenario, " of scenario ")
		}
		if len(act.Conjuncts) > 0 {
			guard = "when " + strings.Join(act.Conjuncts, "; ")
		}
		list.add(act.Name, act.Doc, strings.TrimSuffix(params, ";"), guard, excluded)
	}
	return list
}

func fairnessOf(m *machine.Machine) (list section) {
	for _, f := range m.Fairness {
		term, of := "WF("+f.Name+")", " of "
		if f.Strength == model.Strong {
			term = "SF(" + f.Name + ")"
		}
		if f.Per == "*" {
			of = " of each instance of "
		} else if f.Per != "" {
			of = ", for each " + f.Per + ", of "
		}
		list.add(term, f.Strength.String()+" fairness"+of+strings.Join(f.Actions, ", "))
	}
	return list
}

func choices(s machine.Setting, r machine.Range) string {
	switch {
	case !s.Fix && r.Values != nil:
		return strings.Join(r.Values, ", ") + "; default " + s.Default
	case !s.Fix:
		return r.String() + "; default " + s.Default
	case s.Part:
		return "part of --fix on"
	}
	return "not part of --fix on"
}

func sourceOf(c story.Claim) string {
	text := "source: " + c.Source
	for _, more := range [][2]string{{"refined", c.Refined}, {"refuted", c.Refuted}, {"not modelled", c.NotModelled}} {
		if more[1] != "" {
			text += "; " + more[0] + ": " + more[1]
		}
	}
	return text
}
