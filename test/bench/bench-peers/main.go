// Command bench-peers compares the performance of mc and its peers, other model checkers. They
// search the same state graphs with one thread each, alternately on the same machine.
// It prints the medians as a Markdown table, which is explained in the README of the
// parent directory.
//
//	go run -C test/bench ./bench-peers              everything installed, 5 rounds
//	go run -C test/bench ./bench-peers -quick       small models, one round
//	go run -C test/bench ./bench-peers -peers spin-dfs -models 'peterson 6'
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() { os.Exit(run()) }

// run returns the exit code: 1 if a comparison failed, 2 for invalid arguments.
func run() int {
	rounds := flag.Int("rounds", 5, "measure each pair of mc and a peer `N` times")
	names := flag.String("peers", "", "only these peers: a list of "+strings.Join(peerNames(), ","))
	which := flag.String("models", "", "only models that match `REGEXP`, such as 'peterson 6'")
	quick := flag.Bool("quick", false, "small spaces and one round: does everything work?")
	flag.Parse()

	list := models
	if *quick {
		list = quickModels
		*rounds = 1
	}
	list, modelsErr := chooseModels(list, *which)
	chosen, peersErr := choosePeers(*names)
	err := cmp.Or(modelsErr, peersErr)
	switch {
	case err != nil: // report that one first
	case *rounds < 1:
		err = fmt.Errorf("-rounds %d: want 1 or more", *rounds)
	case flag.NArg() > 0:
		err = fmt.Errorf("unexpected argument %s", flag.Arg(0))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-peers:", err)
		return 2
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	w, err := newWorkspace(ctx)
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-peers:", err)
		return 1
	}
	defer w.close()

	b := bench{workspace: w, rounds: *rounds, log: os.Stderr}
	fmt.Print(b.measure(list, chosen))
	if b.failed || ctx.Err() != nil {
		return 1
	}
	return 0
}

// chooseModels returns the models that match a regular expression, or an error if there is none.
func chooseModels(all []benchModel, pattern string) (chosen []benchModel, err error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("-models: %w", err)
	}
	for _, m := range all {
		if wanted.MatchString(m.String()) {
			chosen = append(chosen, m)
		}
	}
	if chosen == nil {
		return nil, fmt.Errorf("-models %s: no model matches", pattern)
	}
	return chosen, nil
}

// choosePeers returns the peers with the given names, which are separated by commas. An empty
// string selects all.
func choosePeers(names string) (chosen []peer, err error) {
	if names == "" {
		return peers, nil
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(peers, func(p peer) bool { return p.name == name })
		if i < 0 {
			return nil, fmt.Errorf("-peers %s: no such peer; have %s",
				name, strings.Join(peerNames(), ", "))
		}
		chosen = append(chosen, peers[i])
	}
	return chosen, nil
}

// workspace is a temporary directory for building checkers.
type workspace struct {
	ctx    context.Context
	bench  string // directory of the models for other checkers
	folder string // temporary directory
	mc     string // path of mc, built from this tree
}

// newWorkspace creates a temporary directory and builds mc in it. It must run inside the module
// test/bench. The caller must close the result.
func newWorkspace(ctx context.Context) (*workspace, error) {
	gomod, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		return nil, fmt.Errorf("go env GOMOD: %w", err)
	}
	bench := filepath.Dir(strings.TrimSpace(string(gomod)))
	folder, err := os.MkdirTemp("", "bench-peers-")
	if err != nil {
		return nil, err
	}
	w := &workspace{ctx: ctx, bench: bench, folder: folder, mc: filepath.Join(folder, "mc")}
	root := filepath.Join(bench, "..", "..")
	_, err = w.runTool(root, "go", "build", "-o", w.mc, "./cmd/mc")
	if err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

func (w *workspace) close() { os.RemoveAll(w.folder) }

// runTool runs a tool in a directory and returns its output.
func (w *workspace) runTool(folder, tool string, args ...string) (string, error) {
	c := exec.CommandContext(w.ctx, tool, args...)
	c.Dir = folder
	out, err := c.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", tool, strings.Join(args, " "), err,
			lastLine(string(out)))
	}
	return string(out), nil
}

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return lines[len(lines)-1]
}
