//go:build !js

package cli

import (
	"bufio"
	"os"
	_ "unsafe" // for go:linkname

	"mc/model"
)

// Main runs the command line of this process with the given specs.
// It returns the exit code.
func Main(specs []*model.Entry) int {
	return Extension{}.Main(specs)
}

// Main is like the function [Main], with the additions of x.
func (x Extension) Main(specs []*model.Entry) int {
	a := &app{extension: x, specs: specs, args: os.Args[1:], out: bufio.NewWriter(os.Stdout), err: os.Stderr}
	// See https://no-color.org: any non-empty value disables colours.
	a.color = plainTerminal(os.Stdout) && os.Getenv("NO_COLOR") == ""
	setPanicOnExit0(true)
	defer setPanicOnExit0(false)
	return a.run()
}

// setPanicOnExit0 makes os.Exit(0) panic, as it does under go test. A spec that calls it then has an
// error, and does not end mc as if everything held. Go keeps this function for other test runners:
// see https://go.dev/issue/67401.
//
//go:linkname setPanicOnExit0 internal/testlog.SetPanicOnExit0
func setPanicOnExit0(bool)
