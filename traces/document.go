// Package traces writes the results of searches in all formats listed in Formats.
//
// A machine.Trace contains everything that is printed about a behaviour. All formats use
// chartOf to find out which component sends which message. Specs may contain arbitrary text;
// Plain escapes it before it is printed.
package traces

import "mc/model/machine"

// Version is the version of the JSON format of a Document.
const Version = 1

// Document contains the results of one command. --out json= writes it.
type Document struct {
	Version int           `json:"version"`
	Exit    int           `json:"exit"` // exit code of the command
	Runs    []machine.Run `json:"runs"`
}
