package cli

import (
	"fmt"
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
	root.SetUsageFunc(writeUsage)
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
		if advanced == (inSecondPart && f.Name != "help") {
			part.AddFlag(f)
		}
	})
	return strings.TrimRight(part.FlagUsagesWrapped(columns), "\n")
}

// writeUsage writes the usage of a command in cobra's layout, but with the flags in two sections.
//
// It is not a template: if a program can execute one, the linker must keep every exported method of every type.
func writeUsage(c *cobra.Command) error {
	var b strings.Builder
	section := func(title, text string) {
		if text = strings.TrimRight(text, " \n"); text != "" {
			fmt.Fprintf(&b, "\n\n%s\n%s", title, text)
		}
	}
	b.WriteString("Usage:")
	if c.Runnable() {
		b.WriteString("\n  " + c.UseLine())
	}
	if c.HasAvailableSubCommands() {
		b.WriteString("\n  " + c.CommandPath() + " [command]")
	}
	if len(c.Aliases) > 0 {
		section("Aliases:", "  "+c.NameAndAliases())
	}
	section("Examples:", c.Example)
	commands, topics := map[string]string{}, "" // the lines for each group of commands, and for the help topics
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() || sub.Name() == "help" {
			commands[sub.GroupID] += fmt.Sprintf("  %-*s %s\n", sub.NamePadding(), sub.Name(), sub.Short)
		} else if sub.IsAdditionalHelpTopicCommand() {
			topics += fmt.Sprintf("  %-*s %s\n", sub.CommandPathPadding(), sub.CommandPath(), sub.Short)
		}
	}
	ungrouped := "Available Commands:"
	for _, group := range c.Groups() {
		section(group.Title, commands[group.ID])
		ungrouped = "Others:"
	}
	section(ungrouped, commands[""])
	section("Flags:", flagsHelp(c.LocalFlags(), false))
	section("Flags for details, limits and large state spaces:", flagsHelp(c.LocalFlags(), true))
	section("Global Flags:", c.InheritedFlags().FlagUsages())
	section("Additional help topics:", topics)
	if c.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\n\nUse \"%s [command] --help\" for more information about a command.", c.CommandPath())
	}
	_, err := fmt.Fprintln(c.OutOrStderr(), b.String())
	return err
}
