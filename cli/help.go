package cli

import (
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addHelp adds two topics to cobra's help, and an error for unknown ones.
func addHelp(root *cobra.Command) {
	root.AddCommand(
		&cobra.Command{Use: "exit-codes", Short: "list of exit codes", Long: exitCodesHelp()},
		&cobra.Command{Use: "formats", Short: "output formats of --out", Long: formatsHelp()})
	root.SetUsageTemplate(usageTemplate(root.UsageTemplate()))
	// Cobra adds its help command only when root runs. Add it now, so that it can get a check of its arguments.
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Args = func(_ *cobra.Command, args []string) error {
		if lastKnown, unknown, _ := root.Find(args); len(unknown) > 0 {
			return unknownName("help", "topic", unknown[0], commandNames(lastKnown))
		}
		return nil
	}
}

func commandNames(c *cobra.Command) []string { return mapSlice(c.Commands(), (*cobra.Command).Name) }

// version returns the version that the go command has given to this program, such as its tag, and that of Go.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version + " " + info.GoVersion
	}
	return "unknown"
}

// expandHelp replaces {mc} in a help text by the name of the program, and {spec} by one of its specs.
func (a *app) expandHelp(text string) string {
	spec := "SPEC"
	if entries := a.defaultEntries(); len(entries) > 0 {
		spec = entries[0].Name
	}
	return strings.NewReplacer("{mc}", program, "{spec}", spec).Replace(text)
}

// firstAdvancedFlag is the flag that begins the second part of the help of mc check.
const firstAdvancedFlag = "coverage"

// flagsHelp returns the wrapped descriptions of the basic or of the advanced flags in a set. The advanced ones are
// firstAdvancedFlag and all that follow it, except --help.
func flagsHelp(all *pflag.FlagSet, advanced bool) string {
	var part pflag.FlagSet
	inSecondPart := false
	all.VisitAll(func(f *pflag.Flag) {
		inSecondPart = inSecondPart || f.Name == firstAdvancedFlag
		isAdvanced := inSecondPart && f.Name != "help"
		if isAdvanced == advanced {
			part.AddFlag(f)
		}
	})
	return strings.TrimRight(part.FlagUsagesWrapped(columns), "\n")
}

// usageTemplate changes cobra's template so that it prints the flags in two sections: the basic ones (flagsHelp with
// false) and the advanced ones (with true).
func usageTemplate(original string) string {
	const flags = `{{flagsHelp .LocalFlags false}}{{with flagsHelp .LocalFlags true}}

Flags for details, limits and large state spaces:
{{.}}{{end}}`
	cobra.AddTemplateFunc("flagsHelp", flagsHelp)
	return strings.NewReplacer(
		"{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}", flags,
		"Additional Commands:", "Others:",
	).Replace(original)
}
