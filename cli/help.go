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
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Args = func(_ *cobra.Command, args []string) error {
		if c, rest, _ := root.Find(args); len(rest) > 0 {
			return unknown("help", "topic", rest[0], commandNames(c))
		}
		return nil
	}
}

func commandNames(c *cobra.Command) []string { return each(c.Commands(), (*cobra.Command).Name) }

// version returns the version that the go command has given to this program.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version + " " + info.GoVersion
	}
	return "unknown"
}

// fill replaces {mc} in a help text by the name of the program, and {spec} by one of its specs.
func (a *app) fill(text string) string {
	spec := append(specNames(a.entries(nil, hasBug)), "SPEC")[0]
	return strings.NewReplacer("{mc}", program, "{spec}", spec).Replace(text)
}

// firstForExperts is the flag that begins the second part of the help of mc check.
const firstForExperts = "causes"

// usageTemplate changes cobra's template: it wraps the descriptions of flags, and prints those for
// experts last.
func usageTemplate(text string) string {
	cobra.AddTemplateFunc("flags", func(all *pflag.FlagSet, experts bool) string {
		part, later := &pflag.FlagSet{}, false
		all.VisitAll(func(f *pflag.Flag) {
			later = later || f.Name == firstForExperts
			if (later && f.Name != "help") == experts {
				part.AddFlag(f)
			}
		})
		return strings.TrimRight(part.FlagUsagesWrapped(columns), "\n")
	})
	return strings.NewReplacer(
		"{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}", "{{flags .LocalFlags false}}{{with flags .LocalFlags true}}\n\nFlags for details, limits and large state spaces:\n{{.}}{{end}}",
		"Additional Commands:", "Others:",
	).Replace(text)
}
