package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
)

// KeepStamp keeps the file at path, and those whose names add a suffix to it, from changing the [Hash] of the next
// build.
//
// Go stamps into a program whether its Git repository has untracked files. The stamp moves code and data, so a hash
// cannot leave it out. Therefore, if the program was built from a clean repository and path is in it, KeepStamp lists
// the files in .git/info/exclude. It ignores errors, since their only consequence is another hash.
func KeepStamp(path string, suffixes ...string) {
	info, ok := debug.ReadBuildInfo()
	if !ok || !slices.Contains(info.Settings, debug.BuildSetting{Key: "vcs.modified", Value: "false"}) {
		return
	}
	dir, name := filepath.Split(path)
	git := func(args ...string) (string, error) {
		out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).Output()
		return string(out), err
	}
	out, _ := git("rev-parse", "HEAD", "--show-prefix", "--path-format=absolute", "--git-path", "info/exclude")
	lines := strings.Split(out, "\n")
	if len(lines) < 3 || !slices.Contains(info.Settings, debug.BuildSetting{Key: "vcs.revision", Value: lines[0]}) {
		return
	}
	prefix, exclude := lines[1], lines[2]
	patterns := ""
	for _, suffix := range append([]string{""}, suffixes...) {
		if _, err := git("check-ignore", "--quiet", "--", name+suffix); err != nil {
			patterns += "\n/" + special.ReplaceAllString(prefix+name+suffix, `\$0`)
		}
	}
	if patterns == "" {
		return
	}
	if f, err := os.OpenFile(exclude, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666); err == nil {
		_, _ = f.WriteString("\n# a checkpoint of mc" + patterns + "\n")
		_ = f.Close()
	}
}

// special matches the characters that a pattern of Git must escape.
var special = regexp.MustCompile(`[\\*?\[ ]`)
