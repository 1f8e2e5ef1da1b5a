package runner

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"mc/internal/describe/plain"
	"mc/model"
)

// Name is the name of the running program, and Program is how a printed command starts it. They
// differ under go run, which installs nothing.
var Name, Program = programNames(os.Args[0])

// goRunFolder matches the directories in which go run keeps a program: a temporary directory, or
// the build cache.
var goRunFolder = regexp.MustCompile(`(go-build\d+/b\d+/exe|/[0-9a-f]{64}-d)$`)

func programNames(file string) (name, program string) {
	name = strings.TrimSuffix(filepath.Base(file), ".exe")
	info, ok := debug.ReadBuildInfo()
	switch {
	case ok && runtime.GOOS == "js": // a browser gives it no name
		return path.Base(info.Path), path.Base(info.Path)
	case !ok || !goRunFolder.MatchString(filepath.ToSlash(filepath.Dir(file))):
		return name, name
	case info.Path == info.Main.Path || info.Path == "command-line-arguments":
		return name, "go run ."
	}
	return name, "go run " + info.Path
}

// CheckCommand returns the command line that searches a selection of a spec.
func CheckCommand(def *model.Definition, sel model.Selection) string {
	return Program + " check " + plain.ShellQuote(def.Name) + Flags(sel)
}

// Flags returns the flags for a selection, each after a space.
func Flags(sel model.Selection) string {
	var set []string
	for _, name := range slices.Sorted(maps.Keys(sel.Set)) {
		set = append(set, fmt.Sprint(name, "=", sel.Set[name]))
	}
	return Flag("scenario", sel.Scenario) + Flag("set", set...) + Flag("fix", sel.Fix...)
}

// Flag returns " --name a,b", quoted for a shell, or "" if there is no value.
func Flag(name string, values ...string) string {
	text := strings.Join(values, ",")
	if text == "" {
		return ""
	}
	return " --" + name + " " + plain.ShellQuote(text)
}
