//go:build !js

package explore

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"strings"

	"mc/model"
)

// Program is a program with specs, compiled for a browser.
type Program struct {
	gzippedWasm []byte
	wasmExec    string // the file wasm_exec.js of the Go installation that has built it
}

// Build compiles the main package pkg to WebAssembly. An empty name stands for the package of the running
// program. It returns an error if Go is not installed, or the current folder is not in the module of pkg.
func Build(pkg string) (*Program, error) {
	if pkg == "" {
		info, ok := debug.ReadBuildInfo()
		if !ok || info.Path == "" || info.Path == "command-line-arguments" {
			return nil, errors.New("the package of this program is unknown; build it with go build or go run PACKAGE, not from single files")
		}
		pkg = info.Path
	}
	goroot, err := runGo("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	wasmExec, err := os.ReadFile(filepath.Join(strings.TrimSpace(goroot), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, fmt.Errorf("the Go installation has no support for WebAssembly: %w", err)
	}
	wasm, err := compile(pkg)
	if err != nil {
		return nil, err
	}
	var gzipped bytes.Buffer
	z, _ := gzip.NewWriterLevel(&gzipped, gzip.BestCompression) // the level is valid
	if _, err := z.Write(wasm); err != nil {
		return nil, err
	}
	if err := z.Close(); err != nil {
		return nil, err
	}
	return &Program{gzipped.Bytes(), string(wasmExec)}, nil
}

// compile returns the WebAssembly module of a main package.
func compile(pkg string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "mc")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "mc.wasm")

	// Without inlining (-l), the module is a tenth smaller. Only the packages of the hot loop keep it.
	module := path.Dir(reflect.TypeFor[model.Entry]().PkgPath())
	args := []string{"build", "-o", file, "-trimpath", "-ldflags=-s -w", "-gcflags=all=-l"}
	for _, hot := range []string{"checker/...", "model/...", "internal/machine"} {
		// An empty list of flags overrides -l for these packages.
		args = append(args, "-gcflags="+module+"/"+hot+"=")
	}
	if _, err := runGo(append(args, pkg)...); err != nil {
		// If go list fails too, the package cannot be found from this folder.
		if _, notFound := runGo("list", pkg); notFound != nil {
			return nil, fmt.Errorf("%s cannot be compiled here; run this in a folder of its module", pkg)
		}
		return nil, err
	}
	return os.ReadFile(file)
}

// runGo runs the go command for WebAssembly and returns its output.
func runGo(args ...string) (string, error) {
	var stdout, stderr bytes.Buffer
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	c.Stdout, c.Stderr = &stdout, &stderr
	err := c.Run()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return "", errors.New("go is not installed; it has to compile the specs for the browser")
	case err != nil:
		return "", fmt.Errorf("go %s: %s", args[0], cmp.Or(strings.TrimSpace(stderr.String()), err.Error()))
	}
	return stdout.String(), nil
}
