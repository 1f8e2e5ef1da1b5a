package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mc/internal/describe/plain"
)

// addFlag adds a flag whose value is passed to parse. An error of parse is recorded and does not end the
// parsing, so that all errors are reported at once.
func (a *app) addFlag(fs *pflag.FlagSet, name, usage string, parse func(string) error) {
	fs.Func(name, usage, func(text string) error {
		if err := parse(text); err != nil {
			a.argErrorf("--"+name, plain.NonEmpty(text), "%w", err)
		}
		return nil
	})
}

// numberParser returns a parser that stores a number from lowest to highest.
func numberParser[T int | uint64](to *T, lowest, highest uint64) func(string) error {
	return func(text string) error {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil || n < lowest || n > highest {
			return fmt.Errorf("want %d to %d", lowest, highest)
		}
		*to = T(n)
		return nil
	}
}

// sizeParser returns a parser that stores a positive number of bytes.
func sizeParser(to *int64) func(string) error {
	return func(text string) error {
		n, err := humanize.ParseBytes(text)
		if err != nil || n == 0 || n > math.MaxInt64 {
			return errors.New("want a size below 8EiB, such as 2GiB, 512MiB or 1000000")
		}
		*to = int64(n)
		return nil
	}
}

// durationParser returns a parser that stores a duration of at least shortest in *to. want describes the accepted
// values for the error message.
func durationParser(to *time.Duration, shortest time.Duration, want string) func(string) error {
	return func(text string) error {
		d, err := time.ParseDuration(text)
		if err != nil || d < shortest {
			return errors.New("want " + want)
		}
		*to = d
		return nil
	}
}

// listParser returns a parser that appends comma-separated elements to *to, without duplicates. If an element is empty,
// the parser appends the others and returns an error, since parsing goes on after an error. The argument want
// describes the elements in that error.
func listParser(to *[]string, want string) func(string) error {
	return func(text string) error {
		elements := mapSlice(strings.Split(text, ","), strings.TrimSpace)
		*to = appendNew(*to, without(elements, []string{""})...)
		if slices.Contains(elements, "") {
			return fmt.Errorf("want %s separated by commas", want)
		}
		return nil
	}
}

// handleFlagError is called when pflag stops at an error. To report all errors at once, it records that
// one, parses the arguments again without the rejected one, and runs the command, which finds the rest.
func (a *app) handleFlagError(c *cobra.Command, err error) error {
	_, args, _ := c.Root().Find(a.args)
	for err != nil {
		rejected := a.recordFlagError(c, err)
		i := lastIndexOfFlag(args, rejected)
		if i < 0 {
			break
		}
		args = slices.Concat(args[:i], args[i+1:])
		err = c.ParseFlags(args)
	}
	// Help topics and cobra's own commands, which belong to no group, would not report the recorded errors.
	if c.HasParent() && c.GroupID == "" {
		return a.usageError()
	}
	return c.RunE(c, c.Flags().Args())
}

// lastIndexOfFlag returns the index of the last argument that is flag or flag=value, or -1.
func lastIndexOfFlag(args []string, flag string) int {
	for i, arg := range slices.Backward(args) {
		if arg == flag || strings.HasPrefix(arg, flag+"=") {
			return i
		}
	}
	return -1
}

// recordFlagError rewords and records an error of the flag parser pflag, and returns the flag that it is about.
func (a *app) recordFlagError(c *cobra.Command, err error) (flag string) {
	switch e := err.(type) {
	case *pflag.NotExistError:
		flag = "--" + e.GetSpecifiedName()
		if short := e.GetSpecifiedShortnames(); short != "" {
			flag = "-" + short
		}
		a.recordUnknownFlag(c, flag)
	case *pflag.InvalidValueError:
		flag = "--" + e.GetFlag().Name
		if e.GetFlag().Value.Type() == "bool" {
			a.errorf("%s=%s: want true or false", flag, e.GetValue())
		} else { // mc parses the values of its own flags itself (see addFlag), so an Extension has added this one
			a.errorf("%s=%s: %w", flag, e.GetValue(), e.Unwrap())
		}
	case *pflag.ValueRequiredError:
		flag = "--" + e.GetSpecifiedName()
		a.errorf("%s: want a value", flag)
	case *pflag.InvalidSyntaxError:
		flag = e.GetSpecifiedFlag()
		a.errorf("%s: want --name or --name=value", flag)
	default:
		a.addError(err)
	}
	return flag
}

// recordUnknownFlag records an error for a flag that a command does not have.
func (a *app) recordUnknownFlag(c *cobra.Command, flag string) {
	var known []string
	c.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
	subcommand := strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), program))
	a.argErrorf(subcommand, flag, "no such flag; %s", cmp.Or(didYouMean(flag, known), "see "+c.CommandPath()+" --help"))
	a.hasUnknownFlag = true
}
