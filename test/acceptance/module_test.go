package acceptance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"mc/internal/test/testenv"
)

// TestNoNetwork checks that only mc explore can use the network. The linker removes functions that
// are never called. So without the files that serve the page, the program must not contain those
// that create and connect sockets.
func TestNoNetwork(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("the functions have other names there")
	}
	dir, replace := t.TempDir(), map[string]string{}
	write := func(name, text string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		return file
	}
	for file, text := range map[string]string{
		"cli/serve.go": "package cli\n\nfunc (a *app) " +
			"serveExplorer(map[string][]string, int) error { return nil }\n",
		"cli/internal/explore/server.go": "package explore\n",
	} {
		replace[filepath.Join(repository, file)] = write(filepath.Base(file), text)
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "mc")
	if _, err := output(repository, "go", "build", "-overlay",
		write("overlay.json", string(text)), "-o", program, "./cmd/mc"); err != nil {
		t.Fatal(err)
	}
	if found := networking(t, program); len(found) > 0 {
		t.Errorf("the program contains %s", strings.Join(found, ", "))
	}
	if len(networking(t, mc(t))) == 0 {
		t.Error("found none of the functions in the whole program")
	}
}

// socketFunction matches the functions that create or connect sockets, in the output of go tool nm.
var socketFunction = regexp.MustCompile(`(?mi) (?:.*/)?(?:(?:syscall|unix)\.(?:socket|connect)|(?:http|tls)\..*|` +
	`net\.(?:Dial|Listen|\(\*(?:Dialer|Resolver)\)\..*))$`)

func networking(t *testing.T, program string) []string {
	t.Helper()
	symbols, err := output("", "go", "tool", "nm", program)
	if err != nil || !strings.Contains(symbols, " main.main\n") {
		t.Fatalf("%v: want a symbol table", err)
	}
	return socketFunction.FindAllString(symbols, -1)
}

var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// TestRename renames a copy of the module with the command in CONTRIBUTING.md, and vendors it. Then
// it compiles everything and runs the tests that depend on the path of the module or read its
// files.
func TestRename(t *testing.T) {
	if testenv.Short() {
		t.Skip("compiles all packages again")
	}
	t.Parallel()
	text, err := os.ReadFile(filepath.Join(repository, "CONTRIBUTING.md"))
	if err != nil {
		t.Fatal(err)
	}
	command := shellBlock.FindSubmatch(text)
	if command == nil {
		t.Fatal("CONTRIBUTING.md contains no command to rename the module")
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(repository)); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		string(command[1]),
		"go mod vendor",
		"go vet -mod=vendor ./...",
		"go test -mod=vendor ./cmd/mc",
		"go test -C test/acceptance -run 'TestPages/(README|AGENTS|gocode)|TestPinned' .", // their programs import the module
	} {
		if _, err := output(dir, "sh", "-c", line); err != nil {
			t.Fatal(err)
		}
	}
}

// TestOwnSpecOnCluster follows docs/cluster.md for the template's spec.
func TestOwnSpecOnCluster(t *testing.T) {
	if testenv.Short() {
		t.Skip("compiles Temporal's client")
	}
	t.Parallel()
	text, err := os.ReadFile(filepath.Join(repository, "docs/cluster.md"))
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile(`(?m)^    go .* && go mod tidy$`).FindString(string(text))
	if strings.Contains(command, "@latest") {
		t.Skip("the command needs a release, which .ci/outsider makes")
	}
	p := newPage(t)
	if err := os.CopyFS(p.dir, os.DirFS(filepath.Join(repository, "examples/template"))); err != nil {
		t.Fatal(err)
	}
	p.write("main.go", regexp.MustCompile(`\bcli\b`).ReplaceAllString(p.sources()["main.go"], "cluster"))
	for _, line := range []string{command, "go run . check", "go run . worker --help"} {
		if out, err := p.run(line); err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
	}
}

// TestSite runs the command of the workflow that writes the site.
func TestSite(t *testing.T) {
	t.Parallel()
	workflow, err := os.ReadFile(filepath.Join(repository, ".github/workflows/site.yml"))
	if err != nil {
		t.Fatal(err)
	}
	site := filepath.Join(t.TempDir(), "site")
	for _, run := range runLine.FindAllStringSubmatch(string(workflow), -1) {
		if _, err := output(repository, "sh", "-c", strings.ReplaceAll(run[1], "site", site)); err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile(filepath.Join(site, "index.html"))
	if err != nil || !bytes.Contains(page, []byte(`"spec":"install-snapshot"`)) {
		t.Errorf("%v: want a page with results of install-snapshot", err)
	}
}

// TestPinned checks that a module keeps its old version of golang.org/x/sync if it imports the
// packages for tests and trace validation.
func TestPinned(t *testing.T) {
	dir := t.TempDir()
	const pin = "golang.org/x/sync v0.0.0-20190911185100-cd5d95a43a6e"
	for name, text := range map[string]string{
		"go.mod": fmt.Sprintf("module user\n\ngo 1.26.0\n\nrequire (\n\t%s\n\t%s "+
			"v0.0.0\n)\n\nreplace %[2]s => %s\n", pin, module, repository),
		"user_test.go": fmt.Sprintf("package user\n\nimport (\n\t_ %q\n\t_ %q\n\t_ %q\n)\n",
			"golang.org/x/sync/errgroup", module+"/modeltest", module+"/model/record"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := output(dir, "go", "mod", "tidy"); err != nil {
		t.Fatal(err)
	}
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil || !strings.Contains(string(mod), pin+"\n") {
		t.Errorf("%v: got go.mod\n%s\nwant %s", err, mod, pin)
	}
}

// TestGitIsUntouched checks that a checkpoint changes nothing in .git, also if the program was
// built in a clean repository.
func TestGitIsUntouched(t *testing.T) {
	testenv.Need(t, "git", "--version")
	t.Parallel()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(repository, "examples/template"))); err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf(`set -e
		go mod edit -replace=%s=%s; go mod tidy
		git init -q; git add .; git -c user.name=test -c user.email=test@example.org commit -qm spec
		go build -buildvcs=true -o %[3]s/program .; cp -R .git %[3]s/git
		%[3]s/program check --checkpoint notes; diff -r .git %[3]s/git`, module, repository, t.TempDir())
	if _, err := output(dir, "sh", "-c", script); err != nil {
		t.Fatal(err)
	}
}

// TestWithoutGo checks that the program of a release works without Go and without the source.
func TestWithoutGo(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"--version":                    runtime.Version(),
		"show install-snapshot --full": "Fairness conditions",
		"check node-health -o graphs/": "dot -Tsvg -O " + filepath.Join("graphs", "HDDS-17067"),
	} {
		cmd := exec.Command(mc(t), strings.Fields(line)...)
		cmd.Dir, cmd.Env = t.TempDir(), []string{"PATH="}
		out, _ := cmd.CombinedOutput() // check finds the bug, so its exit code is not 0
		if !strings.Contains(string(out), want) {
			t.Errorf("mc %s: got\n%s\nwant %q", line, out, want)
		}
	}
}
