package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"mc/checker"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model"
)

// addError records the errors that are joined in err, which may be nil, as errors in the command line.
func (a *app) addError(err error) { a.usageErrors = append(a.usageErrors, splitErrors(err)...) }

// errorf records an error in the command line.
func (a *app) errorf(format string, args ...any) { a.addError(fmt.Errorf(format, args...)) }

func (a *app) argErrorf(arg, value, format string, args ...any) {
	a.addError(&argError{arg, value, fmt.Errorf(format, args...)})
}

// usageError returns the recorded errors, or nil.
func (a *app) usageError() error { return errors.Join(a.usageErrors...) }

// splitErrors returns the errors that were joined in err.
func splitErrors(err error) []error {
	if err == nil {
		return nil
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return []error{err}
	}
	var all []error
	for _, one := range joined.Unwrap() {
		all = append(all, splitErrors(one)...)
	}
	return all
}

// isError reports whether err is or wraps an error of type E.
func isError[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// errorLines returns the lines to print for an error, each once: the scenarios of a spec report the
// same errors.
func errorLines(err error) []string {
	var lines []string
	for _, one := range splitErrors(err) {
		if isError[*model.SpecError](one) { // it has a line for each error in the spec
			lines = appendNew(lines, strings.Split(one.Error(), "\n")...)
		} else {
			lines = appendNew(lines, one.Error())
		}
	}
	const maxLines = 40
	return abbreviate(lines, maxLines)
}

// abbreviate returns the first n items, followed by the number of the others if there are any.
func abbreviate(items []string, n int) []string {
	if len(items) <= n {
		return items
	}
	return append(items[:n:n], fmt.Sprintf("and %d more", len(items)-n))
}

// argError is an error in an argument.
type argError struct {
	arg   string // the flag, such as --fix; may be empty for other arguments
	value string // as given; empty if the error is not about the value
	err   error
}

func (e *argError) Error() string { return plain.Join(" ", e.arg, e.value) + ": " + e.err.Error() }

func (e *argError) Unwrap() error { return e.err }

// unknownName returns an argError for a name of some kind, such as "spec", that is not among the known ones.
func unknownName(arg, kind, name string, known []string) error {
	return &argError{arg, name, fmt.Errorf("no such %s; %s", kind, nameHint(kind, name, known))}
}

// listingCommand maps kinds of names to the commands that list them.
var listingCommand = map[string]string{
	"setting": "show SPEC", "fix": "show SPEC", "scenario": "show SPEC", "property": "show SPEC",
	"spec": "show", "command": "help",
}

// nameHint helps with an unknown name: it suggests similar ones, lists all, or names the command that does.
func nameHint(kind, name string, known []string) string {
	if hint := didYouMean(name, known); hint != "" {
		return hint
	}
	if len(known) == 0 {
		return "there are none"
	}
	list := "want " + strings.Join(known, ", ")
	if command := listingCommand[kind]; command != "" && len(list) > 2*columns {
		return "see " + program + " " + command
	}
	return list
}

// didYouMean suggests the known names that are most similar to name, or returns "" if none is similar.
func didYouMean(name string, known []string) string {
	nearest := nearestNames(name, known)
	if nearest == nil {
		return ""
	}
	return "did you mean " + strings.Join(nearest, " or ") + "?"
}

// nearestNames returns up to three similar names that have the smallest edit distance to name, ignoring
// case. A name is similar if it contains name, or if at most two letters or a third of them differ.
func nearestNames(name string, known []string) []string {
	const maxNames, minSubstring = 3, 3
	name = strings.ToLower(name)
	distance := func(k string) int { return levenshtein.ComputeDistance(name, strings.ToLower(k)) }
	similar := filter(known, func(k string) bool {
		contains := len(name) >= minSubstring && strings.Contains(strings.ToLower(k), name)
		fewTypos := distance(k) <= max(2, len(k)/3)
		sharesLetters := distance(k) < min(len(k), len(name)) // any two short names have few typos
		return contains || fewTypos && sharesLetters
	})
	if similar == nil {
		return nil
	}
	smallest := slices.Min(mapSlice(similar, distance))
	nearest := filter(similar, func(k string) bool { return distance(k) == smallest })
	return nearest[:min(len(nearest), maxNames)]
}

// flagOfKind maps the kinds of names in a selection to the flags that set them.
var flagOfKind = map[machine.NameKind]string{
	machine.SettingName:  "--set",
	machine.FixName:      "--fix",
	machine.ScenarioName: "--scenario",
	machine.PropertyName: "--property",
}

// withFlagName rewords an error of package model or checker so that it names the flag that caused it.
// It returns other errors, and nil, unchanged.
func withFlagName(err error) error {
	switch e := err.(type) {
	case *model.SelectionError:
		return fmt.Errorf("%s: %w", e.Spec, withFlagName(e.Err))
	case *machine.NameError:
		return unknownName(flagOfKind[e.Kind], string(e.Kind), e.Name, e.Have)
	case *machine.ValueError:
		return &argError{flagOfKind[e.Kind], e.Value, errors.New(e.Problem)}
	case *checker.OptionError: // these flags are named as the options are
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
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %v", errInternal, supervise.Recovered(p))
		}
	}()
	return f()
}
