package acceptance

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/agnivade/levenshtein"
)

// TestPages runs all commands in README.md, AGENTS.md and docs and compares their output. It also
// builds all Go code in these files.
func TestPages(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(repository, "docs", "[^.]*.md"))
	if err != nil || len(files) == 0 {
		t.Fatal("no files in docs: ", err)
	}
	mc(t)
	for _, file := range append(files, filepath.Join(repository, "AGENTS.md"), filepath.Join(repository, "README.md")) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			p := newPage(t)
			for _, m := range block.FindAllStringSubmatch(string(text), -1) {
				if m[1] == "go" && !testFile.MatchString(m[2]) && !excerpt.MatchString(m[2]) {
					p.writeGo(m[2])
				}
			}
			out := block.ReplaceAllStringFunc(string(text), func(b string) string {
				m := block.FindStringSubmatch(b)
				return "```" + m[1] + "\n" + p.block(m[1], m[2]) + "```"
			})
			p.build()
			p.tables(string(text))
			if *update && out != string(text) {
				if err := os.WriteFile(file, []byte(out), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// page tests a Markdown file. It works in a directory next to a link to this repository
// named mc, with a link to the specs. First, it writes all Go code except tests to files. The first
// line of a block names the file, such as "// lock.go". Missing package clauses and imports are
// added. Then it processes the other blocks from top to bottom:
//   - a test is written to its file, so that go test runs only those above it;
//   - an excerpt, whose first line names a file of a spec, must occur in it;
//   - a diff changes one of these files or, if it names a file of the repository, what "go run
//     ./cmd/mc" and "go test ./spec/NAME" run, until the next such diff;
//   - a console block contains commands and their output; the commands of a CI job must succeed;
//   - in tables whose last column is named mc, the code in that column must occur in the Go code.
type page struct {
	*testing.T
	dir   string
	stale bool // whether the Go code has changed since the last build

	patched string // the program mc after a diff of the repository, or ""
	overlay string // the file for go's flag -overlay that applies this diff, or ""
}

var (
	block    = regexp.MustCompile("(?sm)^```(\\w[\\w .-]*)\n(.*?)^```$")
	fileName = regexp.MustCompile(`^// ((?:\w+test/)?\w+\.go)\n\n?`)
	testFile = regexp.MustCompile(`^// (\w+test/)?\w+_test\.go\n`)
	excerpt  = regexp.MustCompile(`(?s)^// (spec/\S+\.go)\n(.*)`)
	// Names the file of a spec without a file name.
	builder   = regexp.MustCompile(`\nfunc (\w+)\(\w* ?\*model\.Config\)`)
	qualifier = regexp.MustCompile(`\b(\w+)\.[A-Z]`)
	runLine   = regexp.MustCompile(`(?m)^ *- run: (.*)$`)
	code      = regexp.MustCompile("`[^`]+`")
	// Go test indents empty lines.
	trailing = regexp.MustCompile(`(?m) +$`)
	costs    = regexp.MustCompile(`(?m)^ +\d+ s, [\d,]+\s+generated\s+states/s(;[^;]*?\sbytes)?\n`) // of a slow search
	seconds  = regexp.MustCompile(`(?m)^(ok .*\t)(\(cached\)|[0-9.]+s)$`)
)

// lockProgram is where the program of a page is built. go run uses such a folder, so it prints the
// same commands.
const lockProgram = "../go-build1/b001/exe/lock"

// imports maps package names to import paths, for Go code without a package clause.
var imports = map[string]string{
	"fmt":     "fmt",
	"slices":  "slices",
	"strings": "strings",
	"model":   "mc/model",
	"story":   "mc/model/story",
}

func newPage(t *testing.T) *page {
	p := &page{T: t, dir: filepath.Join(t.TempDir(), "lock")}
	if err := errors.Join(os.Mkdir(p.dir, 0o755),
		os.MkdirAll(filepath.Dir(filepath.Join(p.dir, lockProgram)), 0o755)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Symlink(repository, filepath.Join(p.dir, "..", "mc")),
		os.Symlink(filepath.Join(repository, "spec"), filepath.Join(p.dir, "spec"))); err != nil {
		t.Fatal(err)
	}
	return p
}

// block processes a fenced block and returns its updated text.
func (p *page) block(language, text string) string {
	switch strings.Fields(language)[0] {
	// A test of package modeltest runs the Python program, and test/ozone looks for the log lines.
	case "tla", "python", "log":
	case "go":
		if testFile.MatchString(text) {
			p.writeGo(text)
		} else if m := excerpt.FindStringSubmatch(text); m != nil {
			source, err := os.ReadFile(filepath.Join(repository, m[1]))
			words := func(s string) string { return strings.Join(strings.Fields(s), " ") }
			if err != nil || !strings.Contains(words(string(source)), words(m[2])) {
				p.Errorf("%s lacks these lines (%v):\n%s", m[1], err, m[2])
			}
		}
	case "diff":
		if m := patchHeader.FindStringSubmatch(text); m != nil {
			p.patch(m[1], text)
		} else {
			p.diff(text)
		}
	case "console":
		return p.console(text)
	case "yaml":
		for _, line := range runLine.FindAllStringSubmatch(text, -1) {
			if _, err := p.run(line[1]); err != nil {
				p.Errorf("- run: %s: %v", line[1], err)
			}
		}
	default:
		p.Errorf("%s block: unknown language", language)
	}
	return text
}

// writeGo writes a block of Go code to its file, with a package clause and imports if it has none.
func (p *page) writeGo(text string) {
	name := "main.go"
	if m := fileName.FindStringSubmatch(text); m != nil {
		name, text = m[1], strings.TrimPrefix(text, m[0])
	} else if m := builder.FindStringSubmatch(text); m != nil && !strings.Contains(text, "func main()") {
		name = m[1] + ".go"
	} else if files := p.sources(); files[name] != "" {
		name = fmt.Sprintf("part%d.go", len(files)+1)
	}
	if !strings.HasPrefix(text, "package ") && !strings.Contains(text, "\npackage ") {
		head, used := "package main\n\n", map[string]bool{}
		for _, m := range qualifier.FindAllStringSubmatch(text, -1) {
			if path := imports[m[1]]; path != "" && !used[path] {
				head += fmt.Sprintf("import %q\n", path)
				used[path] = true
			}
		}
		text = head + "\n" + text
	}
	p.write(name, text)
}

func (p *page) writeGoMod() {
	mod, err := os.ReadFile(filepath.Join(repository, "go.mod"))
	if err != nil {
		p.Fatal(err)
	}
	sum, err := os.ReadFile(filepath.Join(repository, "go.sum"))
	if err != nil {
		p.Fatal(err)
	}
	// Copy the requirements, so that go does not have to resolve them.
	own := strings.Replace(string(mod), "module "+module+"\n", "module lock\n", 1)
	p.write("go.mod", own+fmt.Sprintf("\nrequire %s v0.0.0\nreplace %[1]s => ../mc\n", module))
	p.write("go.sum", string(sum))
}

func (p *page) write(name, text string) {
	p.stale = true
	file := filepath.Join(p.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
		p.Fatal(err)
	}
}

// sources returns the Go files with their contents.
func (p *page) sources() map[string]string {
	files, _ := filepath.Glob(filepath.Join(p.dir, "*.go"))
	all := map[string]string{}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			p.Fatal(err)
		}
		all[filepath.Base(f)] = string(text)
	}
	return all
}

var patchHeader = regexp.MustCompile(`^--- a/(\S+)\n`)

// patch applies a unified diff to a copy of a file of the repository, and builds mc with that copy.
// It skips the rest of the page if the diff no longer fits, since an edit of a spec that changes no
// verdict must fail no test.
func (p *page) patch(file, diff string) {
	dir := p.TempDir()
	original, edited := filepath.Join(repository, file), filepath.Join(dir, file)
	overlay := fmt.Sprintf(`{"Replace": {%q: %q}}`, original, edited)
	if err := errors.Join(os.CopyFS(filepath.Dir(edited), os.DirFS(filepath.Dir(original))),
		os.WriteFile(filepath.Join(dir, "fix.diff"), []byte(diff), 0o644),
		os.WriteFile(filepath.Join(dir, "overlay.json"), []byte(overlay), 0o644)); err != nil {
		p.Fatal(err)
	}
	if _, err := output(dir, "git", "apply", "fix.diff"); err != nil && *update {
		p.Fatal(err)
	} else if err != nil {
		p.Skip(err)
	}
	p.patched = filepath.Join(dir, "mc")
	p.overlay = filepath.Join(dir, "overlay.json")
	if _, err := output(repository, "go", "build", "-overlay", p.overlay, "-o", p.patched, "./cmd/mc"); err != nil {
		p.Fatal(err)
	}
}

// diff replaces lines that occur exactly once in all files.
func (p *page) diff(text string) {
	var before, after string
	for line := range strings.Lines(text) {
		switch line[0] {
		case '-':
			before += line[1:]
		case '+':
			after += line[1:]
		default:
			before, after = before+line[1:], after+line[1:]
		}
	}
	for name, source := range p.sources() {
		if strings.Count(source, before) == 1 {
			p.write(name, strings.Replace(source, before, after, 1))
			return
		}
	}
	p.Errorf("want exactly one file with these lines:\n%s", before)
}

func (p *page) build() {
	if !p.stale {
		return
	}
	p.stale = false
	if len(p.sources()) > 0 {
		if _, err := os.Stat(filepath.Join(p.dir, "go.mod")); err != nil {
			p.writeGoMod()
		}
		if err := build(p.dir, filepath.Join(p.dir, lockProgram), "."); err != nil {
			p.Fatal(err)
		}
	}
}

// run runs a command line in a shell. It uses programs that are built already instead of go
// run, which takes longer.
func (p *page) run(line string) (string, error) {
	if rest, ok := strings.CutPrefix(line, "go run . "); ok {
		_, err := os.Stat(filepath.Join(p.dir, lockProgram))
		p.stale = p.stale || err != nil // a command has written the code
		p.build()
		line = lockProgram + " " + rest
	}
	if rest, ok := strings.CutPrefix(line, "go run ./cmd/mc "); ok {
		line = cmp.Or(p.patched, "mc") + " " + rest
	} else if rest, ok := strings.CutPrefix(line, "go test ./spec/"); ok && p.overlay != "" {
		line = fmt.Sprintf("go test -C %q -overlay %q ./spec/%s", repository, p.overlay, rest)
	} else if line == "go build -o mc ./cmd/mc" {
		line = "ln -s " + filepath.Join(bin, "mc") + " mc"
	} else if line == "go get "+module+"@latest" { // as .ci/rename writes it; test this checkout, not a release
		line = fmt.Sprintf("go mod edit -require=%s@v0.0.0 -replace=%[1]s=../mc", module)
	} else if dir, ok := strings.CutSuffix(line, " "+module+"@latest"); ok && strings.HasPrefix(dir, "go get -C ") {
		dir = strings.TrimPrefix(dir, "go get -C ")
		line = fmt.Sprintf("go mod edit -C %s -require=%s@v0.0.0 -replace=%[2]s=../../mc", dir, module)
	}
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), "GOFLAGS="+goFlags, "GOWORK=off", "MC_SOURCE="+repository,
		"PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := cmd.Output()
	out = costs.ReplaceAll(out, nil)
	return seconds.ReplaceAllString(trailing.ReplaceAllString(string(out), ""), "${1}0.1s"), err
}

// console runs the commands of a block, which start with "$ ", and returns the block with
// their current output. A line "..." in the expected output matches any lines. A
// test may fail if the output says so.
func (p *page) console(text string) string {
	var now strings.Builder
	for _, part := range strings.Split("\n"+text, "\n$ ")[1:] {
		command, want, _ := strings.Cut(part, "\n")
		if want != "" && !strings.HasSuffix(want, "\n") {
			want += "\n"
		}
		got, err := p.run(command)
		if fails := strings.HasSuffix(want, "\nFAIL\n"); err != nil && !fails &&
			(strings.HasPrefix(command, "go test") || strings.HasPrefix(command, "go mod")) {
			p.Errorf("$ %s: %v\n%s", command, err, got)
		}
		elided := strings.Contains("\n"+want, "\n...\n")
		switch {
		case elided && matches(got, want), got == want:
		case *update && elided:
			want = elideLike(got, want)
		case *update:
			want = got
		case editedSpec.MatchString(got) && slices.Equal(verdictLines(got), verdictLines(want)):
		default:
			p.Errorf("$ %s\nprints\n%s\nwant\n%s", command, got, want)
		}
		now.WriteString("$ " + command + "\n" + want)
	}
	return now.String()
}

var (
	// editedSpec matches the output for the four bugs. An edit of their specs may change counts,
	// steps and line numbers without failing a test.
	editedSpec  = regexp.MustCompile(`(?m)^[✓◐✗] [a-z-]+ +[A-Z]+-\d+ `)
	verdictLine = regexp.MustCompile(`(?m)^[✓◐✗?] [^:\n]*`)
)

func verdictLines(text string) []string { return verdictLine.FindAllString(text, -1) }

// tables checks that the code in tables occurs in the Go code. It ignores white space.
func (p *page) tables(text string) {
	flat := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	var source string
	for _, s := range p.sources() {
		source += flat(s) + "\n"
	}
	in := false
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(strings.ReplaceAll(line, `\|`, "\x00")), "|"), "|")
		last := strings.TrimSpace(cells[len(cells)-1])
		if !strings.HasPrefix(line, "|") || last == "mc" {
			in = last == "mc"
			continue
		}
		for _, c := range code.FindAllString(last, -1) {
			c = flat(strings.ReplaceAll(strings.Trim(c, "`"), "\x00", "|"))
			if in && !strings.Contains(source, c) {
				p.Errorf("not in the Go code of the page: %s", c)
			}
		}
	}
}

// matches reports whether text matches a pattern in which a line "..." stands for any
// lines.
func matches(text, pattern string) bool {
	pieces := strings.Split("\n"+pattern, "\n...\n")
	text = "\n" + text
	for i, p := range pieces {
		p = strings.TrimSuffix(p, "\n")
		at := strings.Index(text, p)
		if i == 0 && !strings.HasPrefix(text, p) || at < 0 {
			return false
		}
		if i == len(pieces)-1 {
			return strings.HasSuffix(strings.TrimSuffix(text, "\n"), p)
		}
		text = text[at+len(p):]
	}
	return true
}

// elideLike returns text with a line "..." wherever an older version of it has one. Each piece that
// it keeps begins and ends with the lines that are most similar to those of the old piece.
func elideLike(text, old string) string {
	lines := slices.Collect(strings.Lines(text))
	pieces := regexp.MustCompile(`(?m)^\.\.\.\n`).Split(old, -1)
	for i, piece := range pieces {
		oldLines := slices.Collect(strings.Lines(piece))
		if len(oldLines) == 0 {
			continue
		}
		if i > 0 {
			lines = lines[mostSimilar(lines, oldLines[0], 0):]
		}
		end := len(lines)
		if i < len(pieces)-1 {
			end = min(end, mostSimilar(lines, oldLines[len(oldLines)-1], len(oldLines)-1)+1)
		}
		pieces[i], lines = strings.Join(lines[:end], ""), lines[end:]
	}
	return strings.Join(pieces, "...\n")
}

// mostSimilar returns the index of the line with the smallest edit distance to old, or 0 if there
// are no lines. Of equally similar lines, it chooses the one nearest to the index near.
func mostSimilar(lines []string, old string, near int) (best int) {
	distance := func(i int) int {
		return levenshtein.ComputeDistance(strings.TrimSpace(lines[i]), strings.TrimSpace(old))
	}
	offset := func(i int) int { return max(i-near, near-i) }
	for i := range lines {
		if cmp.Or(distance(i)-distance(best), offset(i)-offset(best)) < 0 {
			best = i
		}
	}
	return best
}

func TestElideLike(t *testing.T) {
	const text = "head\n\none\ntwo\n  7 unique states,\n    all seen\n\nthree\nlast words\n"
	for old, want := range map[string]string{
		"...\ntwo\n  7 distinct states, seen\n\n...\n": "...\ntwo\n  7 unique states,\n    all seen\n\n...\n",
		"heading\n\n...\nthree\nlast word\n":           "head\n\n...\nthree\nlast words\n",
	} {
		if got := elideLike(text, old); got != want {
			t.Errorf("%q: got %q, want %q", old, got, want)
		}
	}
}

// link matches a relative link in Markdown.
var link = regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]+))?\)`)

// TestLinks checks that the files and headings exist to which the pages link.
func TestLinks(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(repository, "docs", "[^.]*.md"))
	if err != nil {
		t.Fatal(err)
	}
	prose := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return code.ReplaceAllString(fenced.ReplaceAllString(string(text), ""), "")
	}
	for _, file := range append(files, filepath.Join(repository, "AGENTS.md"),
		filepath.Join(repository, "README.md"), filepath.Join(repository, "CONTRIBUTING.md")) {
		for _, m := range link.FindAllStringSubmatch(prose(file), -1) {
			to := file
			if m[1] != "" {
				to = filepath.Join(filepath.Dir(file), filepath.FromSlash(m[1]))
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s: %v", file, err)
			} else if m[2] != "" && !slices.Contains(anchors(prose(to)), m[2]) {
				t.Errorf("%s links to %s, which has no heading #%s", file, to, m[2])
			}
		}
	}
}

var (
	fenced      = regexp.MustCompile("(?sm)^ *```.*?^ *```$") // also in a list
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\w -]`)
)

// anchors returns the anchors that GitHub gives to headings.
func anchors(text string) (all []string) {
	for _, m := range heading.FindAllStringSubmatch(text, -1) {
		all = append(all, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return all
}
