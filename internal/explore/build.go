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
	"path/filepath"
	"reflect"
	"runtime/debug"
	"strings"

	"mc/checker"
	"mc/internal/machine"
	"mc/model"
)

// Program is a program with specs for a browser.
type Program struct {
	module  []byte // WebAssembly in the format of gzip
	support string // the file wasm_exec.js of the Go installation that has built it
}

// Build compiles the program in a package for a browser. An empty name stands for the
// package of the running program.
func Build(pkg string) (*Program, error) {
	if info, ok := debug.ReadBuildInfo(); pkg == "" && ok && info.Path != "command-line-arguments" {
		pkg = info.Path
	}
	if pkg == "" {
		return nil, errors.New("the package of this program is unknown; build it with go build or go run PACKAGE, not from single files")
	}
	root, err := runGo("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	support, err := os.ReadFile(filepath.Join(strings.TrimSpace(root), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, fmt.Errorf("the Go installation has no support for WebAssembly: %w", err)
	}
	dir, err := os.MkdirTemp("", "mc")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "mc.wasm")
	// Without inlined functions, the module is a tenth smaller. The search needs them.
	engine := "-gcflags=" + reflect.TypeFor[checker.Options]().PkgPath() + "/...="
	specs := "-gcflags=" + reflect.TypeFor[model.Entry]().PkgPath() + "/...="
	machines := "-gcflags=" + reflect.TypeFor[machine.Machine]().PkgPath() + "="
	if _, err = runGo("build", "-trimpath", "-ldflags=-s -w", "-gcflags=all=-l", engine, specs, machines, "-o", file, pkg); err != nil {
		if _, missing := runGo("list", pkg); missing != nil {
			err = fmt.Errorf("%s cannot be compiled here; run this in a folder of its module", pkg)
		}
		return nil, err
	}
	module, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	if _, err = z.Write(module); err == nil {
		err = z.Close()
	}
	return &Program{packed.Bytes(), string(support)}, err
}

// runGo runs the go command for WebAssembly and returns its output.
func runGo(args ...string) (string, error) {
	var stdout, stderr bytes.Buffer
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	c.Stdout, c.Stderr = &stdout, &stderr
	switch err := c.Run(); {
	case errors.Is(err, exec.ErrNotFound):
		return "", errors.New("go is not installed; it has to compile the specs for the browser")
	case err != nil:
		return "", fmt.Errorf("go %s: %s", args[0], cmp.Or(strings.TrimSpace(stderr.String()), err.Error()))
	}
	return stdout.String(), nil
}
