package acceptance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mc/internal/test/testenv"
)

// TestQuintReadsITF reads traces with the parser of Quint. It needs Node.js, and the package
// @informalsystems/quint in NODE_PATH.
func TestQuintReadsITF(t *testing.T) {
	const load = `const itf = require("@informalsystems/quint/dist/src/itf"), ` +
		`ir = require("@informalsystems/quint/dist/src/ir/IRprinting");`
	testenv.Need(t, "node", "-e", load)
	for args, want := range map[string]string{
		"dekker": `"Line", List("looking", "looking"), "Turn", 0, ` +
			`"mbt::actionTaken", "Retry", "mbt::nondetPicks", Rec("proc", variant("Some", 1))`,
		"paxos --set quorum=1": `Tup(Rec("Acceptor", 1, "Ballot", 1, "Kind", "vote", "Last", 0, "Value", 0), 1)`,
		"install-snapshot":     `"AcceptedAppends", List(`,
	} {
		file := filepath.Join(t.TempDir(), "trace.itf.json")
		if err := os.WriteFile(file, written(t, "itf", "trace", args), 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := output(".", "node", "-e",
			load+`console.log(ir.expressionToString(itf.ofItf(require(process.argv[1])).at(-1)))`, file)
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, %v, want %s", args, got, err, want)
		}
	}
}
