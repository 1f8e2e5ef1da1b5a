package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mc/model/machine"
	"mc/traces"
)

func fixesCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fixes [SPEC]",
		Short: "compare the fixes of a bug: what each of them repairs",
		Long: `Fixes searches a spec with each of its fixes alone, including the alternatives
that --fix on leaves out, and then with all parts of --fix on. For each property
that is violated without a fix, it prints the fixes that repair it.`,
		Example: `  {mc} fixes {spec}`,
	}
	var sel selection
	sel.flags(a, cmd.Flags(), "spec", "scenario", "set", "property")
	s := newSearcher(a, cmd.Flags())
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		sel.addSpecs(a, args)
		if a.entry(sel.specs) == nil && len(sel.specs) == 0 {
			a.errorf("want one spec name; see %s show", program)
		}
		targets, _ := sel.targets(a)
		if err := a.usageError(); err != nil {
			return err
		}
		return compareFixes(s, targets)
	}
	return cmd
}

// compareFixes searches the scenarios of a spec without a fix, with each one alone, and with all.
func compareFixes(s *searcher, scenarios []target) error {
	fixes, parts := []string{"off"}, 0
	for _, setting := range scenarios[0].machine.Config.Settings {
		if setting.Fix {
			fixes = append(fixes, setting.Name)
		}
		if setting.Part {
			parts++
		}
	}
	if len(fixes) == 1 {
		return fmt.Errorf("%s: the spec has no fixes", scenarios[0].entry.Name)
	} else if parts > 1 {
		fixes = append(fixes, "on")
	}
	var jobs []*job
	for _, fix := range fixes {
		for _, t := range scenarios {
			with, err := t.withFix(fix)
			if err != nil {
				return err
			}
			jobs = append(jobs, s.verdictsOnly(with))
		}
	}
	s.start(jobs)
	for i, j := range jobs {
		if run := s.result(j); run == nil {
			s.leftOut("fixes not searched", fixes[i/len(scenarios):])
			return s.conclude(s.finish())
		} else if s.found(endOf(run)); s.outcome != asExpected {
			s.note("%s: %s", j, cmp.Or(run.Crash, run.Incomplete))
			return s.conclude(s.finish())
		}
	}
	page{s.out}.text(0, titleOf(scenarios[0].entry)+": which fix repairs what?")
	for _, res := range jobs[0].run.Results {
		page{s.out}.repairs(res.Property, slices.Collect(slices.Chunk(jobs, len(scenarios))))
	}
	return nil
}

// repairs prints what the fixes do to a property. ByFix has the searches of all scenarios with each
// fix, first those without one.
func (p page) repairs(property string, byFix [][]*job) {
	count := func(jobs []*job, v machine.Verdict) (n int) {
		for _, j := range jobs {
			if r := j.run.Result(property); r != nil && r.Verdict == v {
				n++
			}
		}
		return n
	}
	const unknown, always, sometimes, worse = "undecided with", "repaired by", "repaired in some scenarios by", "violated in more scenarios by"
	broken, effects := count(byFix[0], machine.Violated), map[string][]string{}
	for _, jobs := range byFix[1:] {
		fix := jobs[0].sel.Fix[0]
		if fix == "on" {
			fix = "all of --fix on"
		}
		switch open := count(jobs, machine.Violated); {
		case count(jobs, machine.Incomplete) > 0:
			effects[unknown] = append(effects[unknown], fix)
		case open > broken:
			effects[worse] = append(effects[worse], fix)
		case open == 0 && broken > 0:
			effects[always] = append(effects[always], fix)
		case open < broken:
			effects[sometimes] = append(effects[sometimes], fix)
		}
	}
	if broken+len(effects) > 0 {
		p.heading("    %s", traces.Plain(property))
	}
	if broken > 0 && len(effects) == 0 {
		p.text(6, "none of them")
	}
	for _, effect := range slices.Sorted(maps.Keys(effects)) {
		p.text(6, effect+" "+strings.Join(effects[effect], ", "))
	}
}
