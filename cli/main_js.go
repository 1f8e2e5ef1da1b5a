package cli

import (
	"github.com/spf13/cobra"

	"mc/cli/internal/explore"
	"mc/model"
)

// Main responds to the requests of the page that explores the given specs. It does not return.
func Main(specs []*model.Definition) int {
	explore.Serve(specs)
	return 0
}

// exploreCommand returns a command without a function: a browser has no command line.
func exploreCommand(*app) *cobra.Command { return &cobra.Command{} }
