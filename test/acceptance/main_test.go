// Package acceptance runs the program mc as its users do: in scripts, in the commands of README.md
// and docs, in CI and in a browser. It is a module of its own, so that mc does not depend on the
// libraries that only these tests need.
package acceptance

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"mc/cli"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/spec"
)

var update = flag.Bool("update", false, "update the expected output of commands, and the pictures of specs")

// TestMain makes this program available to scripts and shells as mc. Its specs are the set
// that the environment variable SPECS names.
func TestMain(m *testing.M) {
	testscript.Main(tests{m}, map[string]func(){
		"mc": func() {
			run := func() { os.Exit(cli.Main(specSets()[os.Getenv("SPECS")])) }
			if simulated {
				inBubble(run)
			}
			run()
		},
	})
}

// simulated reports whether mc runs with the clock of testing/synctest. Then time passes only while
// a spec sleeps, so a slow machine reaches no timeout and changes no output. Such a process cannot
// handle signals.
var simulated = os.Getenv("CLOCK") == "simulated"

// passTime advances the simulated clock, which stands still during a computation.
func passTime() {
	if simulated {
		time.Sleep(time.Millisecond)
	}
}

// inBubble calls f in a bubble, and does not return. Only a test can start a bubble.
func inBubble(f func()) {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the first call starts goroutines, which must be outside
	_ = flag.CommandLine.Parse(nil)                      // the arguments are for f
	test := func(t *testing.T) { synctest.Test(t, func(*testing.T) { f() }) }
	testing.Main(func(_, _ string) (bool, error) {
		return true, nil
	}, []testing.InternalTest{{Name: "mc", F: test}}, nil, nil)
}

// specSets returns the specs for each value of SPECS.
func specSets() map[string][]*model.Definition {
	sets := map[string][]*model.Definition{
		"": specs, "bad": badSpecs, "nil": {nil}, "all": spec.All,
		"odd": oddSpecs(), "fixes": {flawedFixes}, "long": longSpecs(),
	}
	for i, label := range hostileLabels {
		sets[fmt.Sprint("hostile-", i)] = []*model.Definition{hostileSpec(label)}
	}
	return sets
}

// tests runs all tests and removes the program that they have built.
type tests struct{ *testing.M }

func (t tests) Run() int {
	testenv.Isolate()
	for _, name := range []string{"SPECS", "CLOCK", "STUCK", "SAY_STARTED"} { // the tests pass them to mc
		os.Unsetenv(name)
	}
	dir, err := os.MkdirTemp("", "mc")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	bin = dir
	return t.M.Run()
}

// repository is the root of the repository, and bin the folder of its program mc.
var (
	repository = absolute("../..")
	bin        string
)

// module is the path of the module of the repository.
var module = strings.TrimSuffix(reflect.TypeFor[model.Definition]().PkgPath(), "/model")

func absolute(path string) string {
	path, err := filepath.Abs(path)
	if err != nil {
		panic(err)
	}
	return path
}

var buildProgram = sync.OnceValue(func() error { return build(repository, filepath.Join(bin, "mc"), "./cmd/mc") })

// mc returns the path of the program with the specs of the repository.
func mc(t *testing.T) string {
	t.Helper()
	if err := buildProgram(); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(bin, "mc")
}

// goFlags are build flags that allow copies of a module to share the build cache. Debug
// information is omitted.
const goFlags = "-mod=mod -trimpath -ldflags=-w"

func build(dir, to, what string) error {
	_, err := output(dir, "go", "build", "-o", to, what)
	return err
}

// output runs a command in a folder and returns its standard output. An error contains standard
// error.
func output(dir, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOFLAGS="+goFlags, "GOWORK=off")
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, out, &errs)
	}
	return string(out), err
}
