//go:build !js

package cli

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"mc/cli/internal/explore"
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
		ValidArgsFunction: a.completeSpecs(),
	}
	var sel selection
	var port int
	fs := cmd.Flags()
	sel.addFlags(a, fs, "spec", "fix", "scenario", "set", "property")
	a.addFlag(fs, "port", "listen on `PORT` of 127.0.0.1 (default any free one)", numberParser(&port, 1, 65535))
	out := fs.StringP("out", "o", "", "write the page to `FILE`")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		sel.addSpecs(a, args)
		query := sel.pageParameters(a)
		var file *outputFile
		if fs.Changed("out") {
			if port != 0 || sel.flagsText() != "" {
				a.argErrorf("--out", *out, "cannot be combined with --port, --fix, --scenario, --set or --property")
			}
			if *out == "-" {
				a.argErrorf("--out", *out, "want the name of a file")
			} else {
				file = a.newOutputFile("--out", *out)
			}
		}
		if err := a.usageError(); err != nil {
			return err
		}
		if file == nil {
			return a.serveExplorer(query, port)
		}
		return a.writeExplorer(query.Get("spec"), file)
	}
	return cmd
}

// pageParameters returns the URL query with which the page opens the selected spec, scenario, settings and fixes. Of
// several scenarios, it opens the first. Invalid flags are recorded as errors in a.
func (sel *selection) pageParameters(a *app) url.Values {
	params := url.Values{}
	hasFlags := sel.flagsText() != "" // other than --spec
	if len(sel.specs) == 0 && !hasFlags {
		return params
	}
	e := a.requiredEntry(sel.specs)
	if e == nil {
		return params
	}
	params.Set("spec", e.Name)
	if !hasFlags {
		return params
	}
	searches, _ := sel.searches(a)
	if len(searches) == 0 {
		return params
	}
	s := searches[0]
	if s.selection.Scenario != "" {
		params.Set("scenario", s.selection.Scenario)
	}
	for name, value := range s.selection.Set {
		params.Set("set."+name, fmt.Sprint(value))
	}
	if s.selection.Fixes() {
		params["fix"] = s.selection.Fix
	}
	if len(s.properties) == 1 && s.properties[0] != "all" { // the URL can name only one
		params.Set("property", s.properties[0])
	}
	return params
}

// precomputeTimeout limits the searches whose results are stored in a page. Its readers search the rest.
const precomputeTimeout = 20 * time.Second

// writeExplorer writes the explorer, an HTML page that runs mc in the browser, to a file. The page starts with the
// named spec, or with all if the name is empty.
func (a *app) writeExplorer(spec string, file *outputFile) error {
	compiled, err := explore.Build("")
	if err != nil {
		return fmt.Errorf("explore: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), precomputeTimeout)
	defer cancel()
	page := explore.NewPage(ctx, a.specs, spec)
	page.Program = compiled
	var html bytes.Buffer
	if err := page.Write(&html); err != nil {
		return err
	}
	if err := file.write(html.Bytes()); err != nil {
		return err
	}
	a.logf("%s: %s", file.path, humanize.Bytes(uint64(html.Len())))
	return nil
}
