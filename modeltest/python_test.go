package modeltest_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"mc/internal/test/testenv"
	"mc/modeltest"
	"mc/spec/classic/diehard"
)

func TestJugs(t *testing.T) {
	testenv.Need(t, "python3", "--version") // macOS and Windows may only have a stub of that name
	c := modeltest.Drive(t, diehard.Definition, modeltest.ProcessAdapter[diehard.State]{
		Process: modeltest.StartProcess(t, exec.Command("python3", "testdata/jugs.py")),
		Compare: []string{"Small", "Big"},
	})
	if c.Agree != 96 {
		t.Errorf("got %+v, want all 96 transitions", c)
	}
}

// TestJugsInDocs checks that the docs show the program that TestJugs runs.
func TestJugsInDocs(t *testing.T) {
	program, err := os.ReadFile("testdata/jugs.py")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../docs/gocode.md")
	if err != nil || !strings.Contains(string(page), string(program)) {
		t.Errorf("docs/gocode.md does not contain testdata/jugs.py (%v)", err)
	}
}
