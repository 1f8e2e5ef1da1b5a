// Package flagvalue parses the values of flags, for mc and mc-cluster. Its parsers are arguments of
// FlagSet.Func.
package flagvalue

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"
)

// Number returns a parser that stores a number from lowest to highest.
func Number[T int | uint64](to *T, lowest, highest uint64) func(string) error {
	return func(text string) error {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil || n < lowest || n > highest {
			return fmt.Errorf("want %d to %d", lowest, highest)
		}
		*to = T(n)
		return nil
	}
}

// Size returns a parser that stores a positive number of bytes.
func Size(to *int64) func(string) error {
	return func(text string) error {
		n, err := humanize.ParseBytes(text)
		if err != nil || n == 0 || n > math.MaxInt64 {
			return errors.New("want a size below 8EiB, such as 2GiB, 512MiB or 1000000")
		}
		*to = int64(n)
		return nil
	}
}

// Duration returns a parser that stores a duration that is not negative.
func Duration(to *time.Duration) func(string) error {
	return func(text string) (err error) {
		if *to, err = time.ParseDuration(text); err != nil || *to < 0 {
			return errors.New("want a duration such as 90s, 5m or 1h30m, or 0 for no limit")
		}
		return nil
	}
}
