package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"mc/checker"
	"mc/internal/machine"
	"mc/internal/supervise"
)

// addError records errors in the command line.
func (a *app) addError(err error) { a.errs = append(a.errs, splitErrors(err)...) }

func (a *app) errorf(format string, args ...any) { a.addError(fmt.Errorf(format, args...)) }

// badArg reports an argError.
func (a *app) badArg(arg, value, format string, args ...any) {
	a.addError(&argError{arg, value, fmt.Errorf(format, args...)})
}

// usageError returns the recorded errors, or nil.
func (a *app) usageError() error { return errors.Join(a.errs...) }

// splitErrors returns the errors that were joined in err.
func splitErrors(err error) []error {
	if err == nil {
		return nil
	}
	many, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return []error{err}
	}
	var all []error
	for _, one := range many.Unwrap() {
		all = append(all, splitErrors(one)...)
	}
	return all
}

// errorLines returns the lines to print for an error, each once: the scenarios of a spec report the
// same errors.
func errorLines(err error) (lines []string) {
	const most = 40
	for _, one := range splitErrors(err) {
		if errors.As(one, new(*machine.SpecError)) { // may contain several errors
			lines = appendNew(lines, strings.Split(one.Error(), "\n")...)
		} else {
			lines = appendNew(lines, one.Error())
		}
	}
	if len(lines) > most {
		return append(lines[:most], fmt.Sprintf("and %d more", len(lines)-most))
	}
	return lines
}

// argError is an error in an argument.
type argError struct {
	arg   string // the flag, such as --fix, or another name of the argument
	value string // as given; empty if the error is not about the value
	err   error
}

func (e *argError) Error() string { return strings.TrimSpace(e.arg+" "+e.value) + ": " + e.err.Error() }

func (e *argError) Unwrap() error { return e.err }

// unknown returns an argError for a name that is not in have.
func unknown(arg, kind, name string, have []string) error {
	return &argError{arg, name, &unknownName{NameError: &machine.NameError{Kind: kind, Name: name, Have: have}}}
}

// unknownName formats a NameError without the name, which the surrounding argError
// contains.
type unknownName struct {
	*machine.NameError
	help string // how to list the names; empty to list them here
}

// listedBy maps kinds of names to the commands that list them.
var listedBy = map[string]string{
	"setting": "show SPEC", "fix": "show SPEC", "scenario": "show SPEC", "property": "show SPEC",
	"spec": "show", "command": "help",
}

func (e *unknownName) Unwrap() error { return e.NameError }

func (e *unknownName) Error() string {
	hint := e.help
	if near := nearest(e.Name, e.Have); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, " or ") + "?"
	} else if hint == "" && len(e.Have) == 0 {
		hint = "there are none"
	} else if hint == "" {
		hint = "want " + strings.Join(e.Have, ", ")
		if lists := listedBy[e.Kind]; lists != "" && len(hint) > 2*columns {
			hint = "see " + program + " " + lists
		}
	}
	return fmt.Sprintf("no such %s; %s", e.Kind, hint)
}

// nearest returns the names in have that are most similar to name, at most three. A name
// is similar if it contains name, or if at most two letters or a third of them differ.
func nearest(name string, have []string) []string {
	lower := strings.ToLower(name)
	distance := func(h string) int { return levenshtein.ComputeDistance(lower, strings.ToLower(h)) }
	near := slices.DeleteFunc(slices.Clone(have), func(h string) bool {
		part := len(lower) >= 3 && strings.Contains(strings.ToLower(h), lower)
		d := distance(h)
		return !part && (d > max(2, len(h)/3) || d >= min(len(h), len(lower)))
	})
	slices.SortStableFunc(near, func(a, b string) int { return cmp.Compare(distance(a), distance(b)) })
	for i, n := range near {
		if i == 3 || distance(n) > distance(near[0]) {
			return near[:i]
		}
	}
	return near
}

// flagOf maps the kinds of names in a machine.Selection to the flags that set them.
var flagOf = map[string]string{"setting": "--set", "fix": "--fix", "scenario": "--scenario", "property": "--property"}

// explained converts an error of package model or checker to an argError.
func explained(err error) error {
	switch e := err.(type) {
	case *machine.SelectionError:
		return fmt.Errorf("%s: %w", e.Spec, explained(e.Err))
	case *machine.NameError:
		return unknown(flagOf[e.Kind], e.Kind, e.Name, e.Have)
	case *machine.ValueError:
		return &argError{flagOf[e.Kind], e.Value, errors.New(e.Problem)}
	case *checker.OptionError:
		return fmt.Errorf("%s: --%s: %s", e.Spec, strings.ToLower(e.Option), e.Reason)
	}
	return err
}

// ioError is an error of a file or stream.
type ioError struct{ error }

// fileError returns an ioError with the name of a file and the system error behind err.
func fileError(name string, err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return ioError{fmt.Errorf("%s: %w", name, err)}
}

// errInternal marks a panic of mc.
var errInternal = errors.New("internal error")

// catchPanic calls f and returns its error, or errInternal if it panics. So a bug in one format does
// not lose the other output.
func catchPanic(f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: %v", errInternal, supervise.Recovered(r))
		}
	}()
	return f()
}
