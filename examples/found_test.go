// Package examples tests libraries against their specs. Each test fails, because it finds a public
// bug: see the comment at its top. This test checks that they do, and that they accept the releases
// with a fix.
package examples

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// libraries lists what Drive finds, and the releases with a fix.
var libraries = []struct{ dir, finds, fixed string }{
	{"grpc", "✗ the spec allows only Change(connection=1, to=TRANSIENT_FAILURE, channel=IDLE) ",
		"google.golang.org/grpc@v1.49.0"},
	{"lru", "✗ Lost: the system has 1, the spec has 0 ", ""},
	{"radix", "✗ Watched: the system has {1}, the spec has {} ", ""},
}

func TestFound(t *testing.T) {
	for _, l := range libraries {
		out, err := exec.Command("go", "test", "./"+l.dir).CombinedOutput()
		unwrapped := strings.Join(strings.Fields(string(out)), " ")
		if err == nil || !strings.Contains(unwrapped, l.finds) {
			t.Errorf("%s: want %q, got\n%s", l.dir, l.finds, out)
		}
	}
}

func TestFixed(t *testing.T) {
	mod := filepath.Join(t.TempDir(), "fixed.mod")
	text, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(mod, text, 0o600); err != nil {
		t.Fatal(err)
	}
	edit := []string{"mod", "edit", "-replace=mc=" + root}
	test := []string{"test"}
	for _, l := range libraries {
		if l.fixed == "" {
			continue
		}
		path, _, _ := strings.Cut(l.fixed, "@")
		edit = append(edit, "-replace="+path+"="+l.fixed)
		test = append(test, "./"+l.dir)
	}
	t.Setenv("GOFLAGS", "-mod=mod -modfile="+mod)
	for _, args := range [][]string{append(edit, mod), test} {
		if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
			t.Errorf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}
