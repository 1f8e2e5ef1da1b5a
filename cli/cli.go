// Package cli implements the command line of mc. To check your own specs, call Main from
// your own program:
//
//	func main() { os.Exit(cli.Main([]*model.Entry{lock.Entry})) }
//
// Each command validates all of its arguments before it starts, and reports all errors at
// once. Results go to standard output, everything else to standard error.
package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mc/checker"
	"mc/model"
	"mc/traces"
)

// program is the name of the running program. Printed commands and errors begin with it.
var program = strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")

// Extension adds to the command line, for programs that search in another way, such as on a cluster.
type Extension struct {
	// Commands are added to the others. An error that one of them returns is printed in one line, and the exit
	// code is 74, or 2 for errors in its flags.
	Commands []*cobra.Command
	// CheckFlags adds flags to the command check. It may be nil.
	CheckFlags func(*pflag.FlagSet)
	// Configure changes the options of the searches of check, after its flags are parsed. It may be nil.
	Configure func(*checker.Options)
}

// app is one run of the command line.
type app struct {
	specs     []*model.Entry
	args      []string
	extension Extension

	out   *bufio.Writer // keeps its first error, which flush returns
	err   io.Writer
	color bool

	errs         []error // errors in the command line, in the order found
	flagsUnknown bool    // whether one of them is an unknown flag
	code         int     // exit code of a command that returned no error
}

// run executes the command line, prints its errors, and returns the exit code.
func (a *app) run() int {
	err := catchPanic(func() error {
		root := a.root()
		root.SetArgs(a.args)
		root.SetOut(a.out) // also the help
		return root.Execute()
	})
	if failed := a.out.Flush(); err == nil || errors.Is(err, failed) {
		err = flush(a.out)
	}
	if err == nil {
		return a.code
	}
	for _, line := range errorLines(err) {
		a.note("%s", line)
	}
	return exitOfError(err)
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use: program,
		Long: `mc is a model checker. It searches all states that a system can reach, and
prints the shortest sequence of steps that violates a property.

The documentation is in the source of mc:
  docs/             a tutorial, how to write specs, how far to trust an answer
  go doc mc/model   the reference for specs
  AGENTS.md         the rules for specs on one page, also for AI assistants`,
		Example: a.fill(`  {mc} show          list the specs
  {mc} check         search all of them, or those that model a bug
  {mc} check SPEC    search one, and print its counterexample
  {mc} show SPEC     describe it`),
		Version:       version(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE: func(root *cobra.Command, args []string) error {
			if len(args) > 0 { // its flags are unknown too, so they are not reported
				return unknown("", "command", args[0], commandNames(root))
			}
			if err := a.usageError(); err != nil {
				return err
			}
			return root.Help()
		},
	}
	group := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title})
		for _, c := range commands {
			c.GroupID, c.Long, c.Example = title, a.fill(c.Long), a.fill(c.Example)
			c.Flags().SortFlags = false
			if strings.Contains(c.Use, "SPEC") {
				c.ValidArgsFunction = cobra.FixedCompletions(specNames(a.specs), cobra.ShellCompDirectiveNoFileComp)
			}
		}
		root.AddCommand(commands...)
	}
	group("Is the system correct?", checkCommand(a), fixesCommand(a), claimsCommand(a))
	group("What happens in it?", exploreCommand(a), showCommand(a))
	group("Does my own system have the bug, or my spec an error?", logsCommand(a), vetCommand(a))
	for _, c := range a.extension.Commands {
		run := c.RunE
		c.RunE = func(c *cobra.Command, args []string) error {
			if err := a.usageError(); err != nil {
				return err
			}
			if err := run(c, args); err != nil {
				return ioError{err}
			}
			return nil
		}
	}
	if a.extension.Commands != nil {
		group("For large state spaces:", a.extension.Commands...)
	}
	a.flag(root.PersistentFlags(), "color", "`WHEN` to use colours: auto (default), always or never", a.setColor)
	root.SetFlagErrorFunc(a.badFlag)
	addHelp(root)
	return root
}

func (a *app) setColor(when string) error {
	if when == "always" || when == "never" {
		a.color = when == "always"
	} else if when != "auto" {
		return errors.New("want auto, always or never")
	}
	return nil
}

// note prints one line to standard error. It escapes control characters.
func (a *app) note(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	fmt.Fprintf(a.err, "%s: %s\n", program, traces.Plain(text))
}

// flush flushes standard output. It is no error if its reader has exited.
func flush(out *bufio.Writer) error {
	if err := out.Flush(); err != nil && !errors.Is(err, syscall.EPIPE) {
		return fileError("standard output", err)
	}
	return nil
}
