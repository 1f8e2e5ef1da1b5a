//go:build !js

package cli

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"mc/explore"
)

func exploreCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explore [SPEC]",
		Short: "explore specs and their bugs in a browser",
		Long: `Explore serves a web page on this machine until it is interrupted. It prints the
address. Readers see how a bug happens, switch on its fix to see what changes,
and take other steps themselves. The address contains what they see.

With --out, explore writes the page to a file instead. The file contains the
specs and the model checker, and needs no server and no network. To write it,
{mc} compiles itself as WebAssembly. This needs Go, and a folder of the module
that contains the program.`,
		Example: `  {mc} explore
  {mc} explore {spec}
  {mc} explore --out bugs.html`,
	}
	out := cmd.Flags().String("out", "", "write the page to `FILE`")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		start := "" // the spec to open
		if e := a.entry(args); e != nil && len(args) > 0 {
			start = e.Name
		}
		var f *file
		if *out == "-" {
			a.badArg("--out", *out, "want the name of a file")
		} else if cmd.Flags().Changed("out") {
			f = a.file("--out", *out)
		}
		if err := a.usageError(); err != nil {
			return err
		}
		if f == nil {
			return a.serveExplorer(start)
		}
		return a.writeExplorer(start, f)
	}
	return cmd
}

// knownTime is the time limit for the searches whose results are stored in a page. Its
// readers search the rest.
const knownTime = 20 * time.Second

// writeExplorer writes the page to a file.
func (a *app) writeExplorer(start string, f *file) error {
	compiled, err := explore.Build("")
	if err != nil {
		return fmt.Errorf("explore: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), knownTime)
	defer cancel()
	contents := explore.NewPage(ctx, a.specs, start)
	contents.Program = compiled
	var b bytes.Buffer
	if err := contents.Write(&b); err != nil {
		return err
	}
	if err := f.write(b.Bytes()); err != nil {
		return err
	}
	a.note("%s: %.1f MB", f.path, float64(b.Len())/1e6)
	return nil
}
