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

	"mc/internal/machine"
)

// flag adds a flag. An error of parse is recorded and does not end the parsing, so that all errors
// are reported at once.
func (a *app) flag(fs *pflag.FlagSet, name, usage string, parse func(string) error) {
	fs.Func(name, usage, func(text string) error {
		if err := parse(text); err != nil {
			a.badArg("--"+name, cmp.Or(text, `""`), "%w", err)
		}
		return nil
	})
}

// parseNumber returns a parser for numbers from least to most.
func parseNumber[T int | uint64](to *T, least, most uint64) func(string) error {
	return func(text string) error {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil || n < least || n > most {
			return fmt.Errorf("want %d to %d", least, most)
		}
		*to = T(n)
		return nil
	}
}

// parseSize returns a parser for a positive number of bytes.
func parseSize(to *int64) func(string) error {
	return func(text string) error {
		n, err := humanize.ParseBytes(text)
		if err != nil || n == 0 || n > math.MaxInt64 {
			return errors.New("want a size below 8EiB, such as 2GiB, 512MiB or 1000000")
		}
		*to = int64(n)
		return nil
	}
}

// parseDuration returns a parser for durations from least on. Want describes them.
func parseDuration(to *time.Duration, least time.Duration, want string) func(string) error {
	return func(text string) (err error) {
		if *to, err = time.ParseDuration(text); err != nil || *to < least {
			return errors.New("want " + want)
		}
		return nil
	}
}

// parseList returns a parser that appends comma-separated elements, without duplicates. Want
// describes them.
func parseList(to *[]string, want string) func(string) error {
	return func(text string) (err error) {
		for one := range strings.SplitSeq(text, ",") {
			if one = strings.TrimSpace(one); one == "" {
				err = fmt.Errorf("want %s separated by commas", want)
			} else {
				*to = appendNew(*to, one)
			}
		}
		return err
	}
}

// badFlag handles an error of the flag parser. It records the error, removes the argument
// and parses the rest, and then runs the command to collect its other errors.
func (a *app) badFlag(c *cobra.Command, err error) error {
	_, args, _ := c.Root().Find(a.args)
	for err != nil {
		bad, wrong := a.flagError(c, err)
		a.addError(wrong)
		i := len(args) - 1
		for i >= 0 && args[i] != bad && !strings.HasPrefix(args[i], bad+"=") {
			i--
		}
		if i < 0 {
			break
		}
		args = slices.Concat(args[:i], args[i+1:])
		err = c.ParseFlags(args)
	}
	if c.HasParent() && c.GroupID == "" { // a help topic, or a command of cobra
		return a.usageError()
	}
	return c.RunE(c, c.Flags().Args())
}

// flagError returns the argument that pflag rejected and an error that describes it.
func (a *app) flagError(c *cobra.Command, err error) (arg string, wrong error) {
	var unknown *pflag.NotExistError
	var value *pflag.InvalidValueError
	var none *pflag.ValueRequiredError
	var syntax *pflag.InvalidSyntaxError
	switch {
	case errors.As(err, &unknown):
		arg = "--" + unknown.GetSpecifiedName()
		if short := unknown.GetSpecifiedShortnames(); short != "" {
			arg = "-" + short
		}
		var have []string
		c.Flags().VisitAll(func(f *pflag.Flag) { have = append(have, "--"+f.Name) })
		a.flagsUnknown = true
		in, help := strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), program)), c.CommandPath()+" --help"
		return arg, &argError{in, arg, &unknownName{&machine.NameError{Kind: "flag", Name: arg, Have: have}, "see " + help}}
	case errors.As(err, &value):
		arg = "--" + value.GetFlag().Name
		if value.GetFlag().Value.Type() != "bool" { // a flag of an Extension
			return arg, fmt.Errorf("%s=%s: %w", arg, value.GetValue(), value.Unwrap())
		}
		return arg, fmt.Errorf("%s=%s: want true or false", arg, value.GetValue())
	case errors.As(err, &none):
		arg = "--" + none.GetSpecifiedName()
		return arg, fmt.Errorf("%s: want a value", arg)
	case errors.As(err, &syntax):
		arg = syntax.GetSpecifiedFlag()
		return arg, fmt.Errorf("%s: want --name or --name=value", arg)
	}
	return "", err
}

// appendNew appends the elements that the list does not contain.
func appendNew[T comparable](list []T, elements ...T) []T {
	for _, e := range elements {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}

// each returns the result of f for each element.
func each[T, R any](list []T, f func(T) R) (results []R) {
	for _, e := range list {
		results = append(results, f(e))
	}
	return results
}
