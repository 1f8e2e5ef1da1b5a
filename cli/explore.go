//go:build !js

package cli

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"mc/internal/explore"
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
  {mc} explore {spec} --fix on --port 8080
  {mc} explore --out bugs.html`,
	}
	var sel selection
	port := 0
	sel.flags(a, cmd.Flags(), "spec", "fix", "scenario", "set", "property")
	a.flag(cmd.Flags(), "port", "listen on `PORT` of 127.0.0.1 (default any free one)", parseNumber(&port, 1, 65535))
	out := cmd.Flags().StringP("out", "o", "", "write the page to `FILE`")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		sel.addSpecs(a, args)
		start := sel.link(a)
		if cmd.Flags().Changed("out") && (port != 0 || sel.String() != "") {
			a.badArg("--out", *out, "cannot be combined with --port, --fix, --scenario, --set or --property")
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
			return a.serveExplorer(start, port)
		}
		return a.writeExplorer(start.Get("spec"), f)
	}
	return cmd
}

// link returns the part of the page's address that opens a selection, and reports its errors. If several
// scenarios are selected, the page opens the first one.
func (s *selection) link(a *app) url.Values {
	link := url.Values{}
	if len(s.specs) == 0 && s.String() == "" {
		return link
	}
	e := a.entry(s.specs)
	if e == nil {
		if len(s.specs) == 0 {
			a.errorf("want one spec name; see %s show", program)
		}
		return link
	}
	link.Set("spec", e.Name)
	if s.String() == "" {
		return link
	}
	targets, _ := s.targets(a)
	if len(targets) == 0 {
		return link
	}
	t := targets[0]
	if t.sel.Scenario != "" {
		link.Set("scenario", t.sel.Scenario)
	}
	for name, value := range t.sel.Set {
		link.Set("set."+name, fmt.Sprint(value))
	}
	if t.sel.Fixes() {
		link["fix"] = t.sel.Fix
	}
	if named := t.indices(); len(named) == 1 {
		link.Set("property", t.machine.Properties[named[0]].Name)
	}
	return link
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
