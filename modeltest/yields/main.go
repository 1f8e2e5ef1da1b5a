// Command yields lets modeltest.Concurrent switch goroutines between any two statements:
//
//	go build -o yields mc/modeltest/yields
//	go test -toolexec="$PWD/yields" ./...
//
// It gives the compiler copies of the source files that call a hook before each statement, and between two calls in
// an expression such as n.Store(n.Load()+1). While Concurrent runs its calls, the hook sometimes calls
// runtime.Gosched; otherwise it does nothing. Go allows a switch of goroutines anywhere, so a correct program stays
// correct. The copies are in the work directory of the go command, and lines keep their numbers.
//
// The standard library and mc get no yields. The first build still compiles them again, because the build cache
// must keep the results apart.
package main

import (
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// modeltest is the import path of the package with the hook.
const modeltest = "mc/modeltest"

// The source of this program identifies it in the build cache, wherever it was built.
var (
	//go:embed main.go
	mainSource string
	//go:embed rewrite.go
	rewriteSource string
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, `usage: go test -toolexec="$PWD/yields" [packages]`)
		os.Exit(2)
	}
	err := run(os.Args[1], os.Args[2:])
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		os.Exit(max(1, exit.ExitCode())) // the tool has printed why
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "yields:", err)
		os.Exit(1)
	}
}

// run runs a tool of the go command.
func run(tool string, args []string) (err error) {
	compiles := strings.TrimSuffix(filepath.Base(tool), ".exe") == "compile"
	switch {
	case compiles && args[0] == "-V=full":
		return printVersion(tool)
	case compiles && !slices.Contains(args, "-std") && wantsYields(flagValue(args, "-p")):
		args, err = instrument(args)
		if err != nil {
			return err
		}
	}
	cmd := exec.Command(tool, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	return cmd.Run()
}

// printVersion prints the version of the compiler, which is a part of each key in the build cache. For a release
// of Go the whole line counts, and otherwise the build ID at its end.
func printVersion(compiler string) error {
	out, err := exec.Command(compiler, "-V=full").Output()
	if err != nil {
		return err
	}
	id := sha256.Sum256([]byte(string(out) + mainSource + rewriteSource))
	_, err = fmt.Printf("%s yields buildID=%x\n", strings.TrimSpace(string(out)), id)
	return err
}

// wantsYields reports whether a package may belong to a system under test.
func wantsYields(path string) bool {
	within := func(dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }
	root := strings.TrimSuffix(modeltest, "modeltest")
	own := slices.ContainsFunc([]string{"checker", "internal", "model", "modeltest", "traces"}, func(dir string) bool {
		return within(root + dir)
	})
	return path != "" && !own
}

// flagValue returns the argument after a flag, or "".
func flagValue(args []string, flag string) string {
	i := slices.Index(args, flag)
	if i < 0 || i+1 == len(args) {
		return ""
	}
	return args[i+1]
}

// instrument returns the arguments of the compiler with copies in place of the source files.
func instrument(args []string) ([]string, error) {
	args = slices.Clone(args)
	write := func(n int, text string) (string, error) {
		// The compiler initializes files in the order of their names.
		path := filepath.Join(filepath.Dir(flagValue(args, "-o")), fmt.Sprintf("yields%06d.go", n))
		return path, os.WriteFile(path, []byte(text), 0o600)
	}
	first := len(args) // the files come last
	for first > 0 && strings.HasSuffix(args[first-1], ".go") {
		first--
	}
	pkg := ""
	for i := first; i < len(args); i++ {
		path, err := filepath.Abs(args[i])
		if err != nil {
			return nil, err
		}
		if strings.HasPrefix(filepath.Base(path), "_cgo_") {
			continue
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		name, text, ok := rewrite(path, string(source))
		if !ok {
			continue // the compiler reports the syntax error
		}
		pkg = name
		args[i], err = write(i, text)
		if err != nil {
			return nil, err
		}
	}
	if pkg == "" {
		return args, nil
	}
	for i, arg := range args[:first] {
		lang, ok := strings.CutPrefix(arg, "-lang=")
		if ok && version.Compare(lang, "go1.18") < 0 {
			args[i] = "-lang=go1.18" // the support has a generic function
		}
	}
	path, err := write(len(args), fmt.Sprintf(support, pkg))
	return append(args, path), err
}
