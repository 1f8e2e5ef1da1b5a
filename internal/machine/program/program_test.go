package program

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

const mainSource = `package main

import "mc/program"

func main() {
	program.KeepStamp("out/my [1].states", ".parts")
	print(program.Hash())
}
`

// TestSecondBuild builds a program in a clean repository, adds a checkpoint, and builds the program again.
func TestSecondBuild(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	repo, built := t.TempDir(), filepath.Join(t.TempDir(), "built.exe")
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(repo, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	run := func(name string, args ...string) string {
		t.Helper()
		cmd := exec.Command(name, args...)
		cmd.Dir, cmd.Env = repo, append(os.Environ(), "GOWORK=off", "GOFLAGS=")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v: %s", cmd.Args, err, out)
		}
		return string(out)
	}
	hash := func() string {
		run("go", "build", "-buildvcs=true", "-o", built)
		return run(built)
	}
	for _, name := range []string{"program.go", "stamp.go"} {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		write("program/"+name, string(source))
	}
	write("go.mod", "module mc\n\ngo 1.26\n")
	write("main.go", mainSource)
	write("out/README", "")
	run("git", "init")
	run("git", "add", ".")
	run("git", "-c", "user.name=x", "-c", "user.email=x@example.org", "-c", "commit.gpgsign=false", "commit", "-m", "x")

	first := hash()
	write("out/my [1].states", "")
	write("out/my [1].states.parts/states-0", "")
	if second := hash(); second != first {
		t.Errorf("the same source: got the hashes %s and %s", first, second)
	}
	write("main.go", mainSource+"\nfunc init() { print() }\n")
	if changed := hash(); changed == first {
		t.Errorf("another source: got the same hash %s", first)
	}
}
