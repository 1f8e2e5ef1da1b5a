package acceptance

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// TestErrors runs the commands in testdata/errors.txtar:
//
//	shell command | exit code | standard error | files
//
// Standard error must be one line that starts with "mc: ", which the table omits, or
// empty, which is written as -. With exit code 2, standard output must be empty. The
// command must create exactly the listed files, which must not be empty, and must not
// change other files. Run the test with -update to update exit codes and messages.
func TestErrors(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the commands need /dev/full and other features of Linux")
	}
	archive, err := txtar.ParseFile("testdata/errors.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, f := range archive.Files {
		name := filepath.Join(dir, f.Name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, f.Data, 0o777)); err != nil {
			t.Fatal(err)
		}
	}
	h := workFolder(dir)
	if code, _, stderr := h.run("./setup"); code != 0 {
		t.Fatalf("setup: %s", stderr)
	}
	before := h.files(t)
	skipped := ""
	for line := range strings.Lines(string(archive.Comment)) {
		line = strings.TrimSpace(line)
		if condition, ok := strings.CutPrefix(line, "["); ok {
			skipped = h.skipReason(strings.TrimSuffix(condition, "]"))
			continue
		}
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		row := strings.Split(line, " | ")
		if len(row) < 3 || len(row) > 4 {
			t.Errorf("want command | code | line, or command | code | line | files: %s", line)
			continue
		}
		t.Run(row[0], func(t *testing.T) {
			if skipped != "" {
				t.Skip(skipped)
			}
			code, out, stderr := h.run(row[0])
			got := fmt.Sprintf("%s | %d | %s", row[0], code, tableForm(stderr))
			if want := strings.Join(row[:3], " | "); got != want && *update {
				archive.Comment = bytes.Replace(archive.Comment, []byte(want), []byte(got), 1)
			} else if got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
			if code == 2 && out != "" {
				t.Errorf("got %q on standard output, want nothing", out)
			}
			after := h.files(t)
			var left []string
			if len(row) == 4 {
				left = strings.Fields(row[3])
			}
			compareFiles(t, dir, before, after, left)
		})
	}
	if *update {
		if err := os.WriteFile("testdata/errors.txtar", txtar.Format(archive), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

type workFolder string

func (h workFolder) run(command string) (code int, out, messages string) {
	c := exec.Command("sh", "-c", command)
	c.Dir = string(h)
	c.Env = []string{"PATH=" + filepath.Join(string(h),
		"bin") + string(filepath.ListSeparator) + os.Getenv("PATH"), "HOME=" + string(h), "LC_ALL=C"}
	var stdout, stderr bytes.Buffer
	c.Stdout, c.Stderr = &stdout, &stderr
	err := c.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return -1, "", err.Error()
	}
	return c.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

// skipReason returns the reason to skip rows with a condition, or "".
func (h workFolder) skipReason(condition string) string {
	met := false
	switch condition {
	case "all":
		met = true
	case "mount": // mount file systems; needs root or user namespaces
		code, _, _ := h.run("on-readonly true && on-full true")
		met = code == 0
	case "strace": // kill a process at a system call
		code, _, _ := h.run("strace -f -o none -e trace=rename -e inject=rename:signal=KILL true && rm none")
		met = code == 0
	case "user": // file permissions do not apply to root
		met = os.Getuid() > 0
	}
	if met {
		return ""
	}
	return "not " + condition
}

func tableForm(stderr string) string {
	if stderr == "" {
		return "-"
	}
	one, ok := strings.CutPrefix(stderr, "mc: ")
	if rest, more := strings.CutSuffix(one, "\n"); ok && more && !strings.Contains(rest, "\n") {
		return rest
	}
	return fmt.Sprintf("%q", stderr)
}

// files returns the size, mode and modification time of all files.
func (h workFolder) files(t *testing.T) map[string]string {
	all := map[string]string{}
	err := filepath.WalkDir(string(h), func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == string(h) {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		name, _ := filepath.Rel(string(h), path)
		all[name] = info.Mode().String()
		if info.Mode().IsRegular() {
			all[name] += fmt.Sprint(" of ", info.Size(), " bytes, changed ", info.ModTime().UnixNano())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// compareFiles checks that a command has changed no file and created those in left. It removes new
// files.
func compareFiles(t *testing.T, dir string, before, after map[string]string, left []string) {
	for name, was := range before {
		if after[name] != was {
			t.Errorf("%s changed from %s to %s", name, was, after[name])
			before[name] = after[name] // do not report this for the next rows too
		}
	}
	for name := range after {
		_, old := before[name]
		switch i := slices.Index(left, name); {
		case old:
		case i < 0:
			t.Errorf("unexpected file %s", name)
		default:
			left = slices.Delete(left, i, i+1)
		}
		if !old {
			if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(left) > 0 {
		t.Errorf("missing files: %s", strings.Join(left, " "))
	}
}
