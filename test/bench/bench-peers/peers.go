package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"mc/model/result"
)

// peer is a checker to compare with mc.
type peer struct {
	name string
	// checkInstalled returns an error if the checker is not installed.
	checkInstalled func(w *workspace) error
	// version is a command that prints the version on its last line. It may be nil.
	version []string
	// build compiles the model and returns the command that searches it. Only that
	// command is measured. If the checker does not have the model, build returns
	// errNoModel.
	build func(w *workspace, m benchModel) (command []string, err error)
	// read parses the output of the command.
	read func(output string) (counts, error)
}

// counts contains the number of distinct and generated states, including the initial
// state.
type counts struct{ distinct, generated uint64 }

var errNoModel = errors.New("it does not have the model")

// noModelStatus is the exit status of an external command that does not have the model.
const noModelStatus = 77

// mc is the checker that the peers are compared with. The first peer is mc on all cores.
var mc = peer{"mc", always, []string{"go", "version"}, mcCommand("--workers", "1"), readMC}

var peers = []peer{
	{"mc-all-cores", always, nil, mcCommand(), readMC},
	{"spin-bfs", installed("spin", "gcc"), []string{"spin", "-V"}, buildBreadthFirstSPIN, readSPIN},
	{"spin-dfs", installed("spin", "gcc"), nil, buildDepthFirstSPIN, readSPIN},
	{"rumur", installed("rumur", "gcc"), []string{"rumur", "--version"}, buildRumur, readRumur},
	{"tlc", inEnvironment("BENCH_TLC"), nil, external("BENCH_TLC"), readTLC},
	{"stateright", inEnvironment("BENCH_STATERIGHT"), nil, external("BENCH_STATERIGHT"),
		readStateright},
}

// always is the function checkInstalled of a peer that is always present.
func always(*workspace) error { return nil }

func peerNames() (names []string) {
	for _, p := range peers {
		names = append(names, p.name)
	}
	return names
}

// installed returns a function that returns an error if a tool is missing.
func installed(tools ...string) func(*workspace) error {
	return func(*workspace) error {
		for _, tool := range tools {
			if _, err := exec.LookPath(tool); err != nil {
				return fmt.Errorf("%s is not installed", tool)
			}
		}
		return nil
	}
}

// inEnvironment returns a function that returns an error if an environment variable is not set.
func inEnvironment(name string) func(*workspace) error {
	return func(*workspace) error {
		if os.Getenv(name) == "" {
			return fmt.Errorf("%s is not set", name)
		}
		return nil
	}
}

// mcCommand returns a peer.build that runs mc with the given flags.
func mcCommand(flags ...string) func(*workspace, benchModel) ([]string, error) {
	return func(w *workspace, m benchModel) ([]string, error) {
		set := fmt.Sprintf("%s=%d", m.setting, m.size)
		args := []string{
			w.mc, "check", "--quiet", "--out", "json=-", "--spec", m.spec, "--set", set,
		}
		return append(args, flags...), nil
	}
}

// readMC returns the counts in the JSON output of mc, which must contain one complete search.
func readMC(output string) (counts, error) {
	var d struct{ Searches []result.Counts }
	if err := json.Unmarshal([]byte(output), &d); err != nil {
		return counts{}, fmt.Errorf("its output is not JSON: %w", err)
	}
	if len(d.Searches) != 1 || !d.Searches[0].Exhausted {
		return counts{}, errors.New("its output is not one complete search")
	}
	return counts{d.Searches[0].Distinct, d.Searches[0].Generated}, nil
}

// buildBreadthFirstSPIN builds the search of SPIN that finds shortest traces, as mc does.
func buildBreadthFirstSPIN(w *workspace, m benchModel) ([]string, error) {
	return buildSPIN(w, m, "-O3", "-DBFS", "-DMEMLIM=16384")
}

// buildDepthFirstSPIN builds the fastest search of SPIN, with a table and a stack that are just
// large enough.
func buildDepthFirstSPIN(w *workspace, m benchModel) ([]string, error) {
	command, err := buildSPIN(w, m, "-O2", "-DNOBOUNDCHECK", "-DNOFAIR", "-DNOCOMP")
	flags := []string{"-E", "-n", fmt.Sprint("-w", m.tableBits), fmt.Sprint("-m", m.depth)}
	return append(command, flags...), err
}

// buildSPIN compiles a search for safety that stores complete states, without partial-order
// reduction, and returns its command line.
func buildSPIN(w *workspace, m benchModel, gccFlags ...string) ([]string, error) {
	folder, err := os.MkdirTemp(w.folder, "spin-")
	if err != nil {
		return nil, err
	}
	source := filepath.Join(w.bench, m.file+".pml")
	if _, err := w.runTool(folder, "spin", fmt.Sprint("-DN=", m.size), "-a", source); err != nil {
		return nil, err
	}
	_, err = w.runTool(folder, "gcc",
		append(gccFlags, "-march=native", "-DNOREDUCE", "-DSAFETY", "-o", "pan", "pan.c")...)
	return []string{filepath.Join(folder, "pan")}, err
}

// spinCounts matches the counts of SPIN, which counts the initial state as a
// transition.
var spinCounts = regexp.MustCompile(
	`(?s)errors: 0\s+(?P<distinct>\d+) states, ` +
		`stored.*?(?P<generated>\d+) transitions \(= stored\+matched\)`)

func readSPIN(output string) (counts, error) { return parseCounts(spinCounts, output) }

var murphiSize = regexp.MustCompile(`(?m)^  N: \d+;`)

// buildRumur compiles the twin of a spec, its translation to the Murphi language, with the model
// checker Rumur. It returns the command that runs the check. It uses the fastest options: states
// are not packed, and the first table is large. Deadlock detection is off, since Rumur reports a
// completed protocol as a deadlock.
func buildRumur(w *workspace, m benchModel) ([]string, error) {
	folder, err := os.MkdirTemp(w.folder, "rumur-")
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(w.bench, m.file+".m"))
	if err != nil {
		return nil, err
	}
	text = murphiSize.ReplaceAll(text, fmt.Appendf(nil, "  N: %d;", m.size))
	if err := os.WriteFile(filepath.Join(folder, "twin.m"), text, 0o644); err != nil {
		return nil, err
	}
	args := []string{
		"--output", "twin.c", "--threads", "1", "--symmetry-reduction", "off",
		"--deadlock-detection", "off", "--pack-state", "off",
		"--set-capacity", fmt.Sprint(256 << 20), "twin.m",
	}
	if _, err := w.runTool(folder, "rumur", args...); err != nil {
		return nil, err
	}
	_, err = w.runTool(folder, "gcc", "-std=c11", "-O3", "-march=native", "-o", "twin", "twin.c",
		"-lpthread", "-latomic")
	return []string{filepath.Join(folder, "twin")}, err
}

var rumurCounts = regexp.MustCompile(`(?s)No error found\..*?(?P<distinct>\d+) states, ` +
	`(?P<generated>\d+) rules fired in`)

func readRumur(output string) (counts, error) {
	c, err := parseCounts(rumurCounts, output)
	c.generated++ // Rumur counts the rules fired, whereas mc also counts the initial state
	return c, err
}

// external returns a function that runs a command from the environment. The arguments
// are the name and size of the model.
func external(variable string) func(*workspace, benchModel) ([]string, error) {
	return func(_ *workspace, m benchModel) ([]string, error) {
		// The first argument after the script becomes $0, and the others "$@".
		return []string{
			"sh", "-c", os.Getenv(variable) + ` "$@"`, variable, m.spec, fmt.Sprint(m.size),
		}, nil
	}
}

var (
	tlcCounts = regexp.MustCompile(
		`(?P<generated>[\d,]+) states generated, (?P<distinct>[\d,]+) distinct states found, ` +
			`0 states left on queue`)
	staterightCounts = regexp.MustCompile(
		`Done\. states=(?P<generated>\d+), unique=(?P<distinct>\d+)`)
)

func readTLC(output string) (counts, error) { return parseCounts(tlcCounts, output) }
func readStateright(output string) (counts, error) {
	return parseCounts(staterightCounts, output)
}

// parseCounts parses the last match of a pattern, which must have groups with the names distinct
// and generated.
func parseCounts(pattern *regexp.Regexp, output string) (counts, error) {
	all := pattern.FindAllStringSubmatch(output, -1)
	if len(all) == 0 {
		return counts{}, fmt.Errorf("no counts in its output, which ends: %s", lastLine(output))
	}
	var errs []error
	last := all[len(all)-1]
	number := func(group string) uint64 {
		digits := strings.ReplaceAll(last[pattern.SubexpIndex(group)], ",", "")
		n, err := strconv.ParseUint(digits, 10, 64)
		errs = append(errs, err)
		return n
	}
	c := counts{distinct: number("distinct"), generated: number("generated")}
	return c, errors.Join(errs...)
}
