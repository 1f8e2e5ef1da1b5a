//go:build unix

package acceptance

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// hangingProgram is a script that never ends. It and its child keep the pipe $ALIVE open, so the
// reader of that pipe sees when they start, and when both have ended.
const hangingProgram = "#!/bin/sh\nexec 3>\"$ALIVE\"\nsleep 3600\n"

// TestSignalWhileWriting sends a signal while mc waits for another program. mc must end with that
// program, and leave only complete files.
func TestSignalWhileWriting(t *testing.T) {
	for _, c := range []struct {
		args         string
		duringSearch bool // whether the signal comes before the other program starts
		signal       syscall.Signal
		want         string   // the end of standard error
		files        []string // that mc leaves
	}{
		{"check bug -o x.png -o x.json", false, syscall.SIGTERM,
			"--out x.png: not written: interrupted by SIGTERM", []string{"x.json"}},
		{"check bug -o state-graph=g.png -o x.json", false, syscall.SIGTERM,
			"--out g.png: not written: interrupted by SIGTERM", []string{"x.json"}},
		{"check step -o ./", false, syscall.SIGINT,
			"--out ./: some pictures are missing: interrupted by SIGINT", []string{"step-NeverBack.dot"}},
		{"check endless --property all --continue --step-timeout 0 -o x.png", true, syscall.SIGTERM,
			"--out x.png: not written: interrupted by SIGTERM", nil},
		{"explore -o x.html", false, syscall.SIGTERM, "explore: interrupted by SIGTERM", nil},
	} {
		t.Run(c.args, func(t *testing.T) {
			tools := t.TempDir()
			for _, name := range []string{"dot", "go"} {
				if err := os.WriteFile(filepath.Join(tools, name), []byte(hangingProgram), 0o777); err != nil {
					t.Fatal(err)
				}
			}
			alive := filepath.Join(tools, "alive")
			if err := exec.Command("mkfifo", alive).Run(); err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			cmd := exec.CommandContext(t.Context(), "mc", strings.Fields(c.args)...) // see TestMain
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"),
				"TMPDIR="+dir, "ALIVE="+alive, "SAY_STARTED=started\n")
			summary := filepath.Join(tools, "summary.md")
			cmd.Env = append(cmd.Env, "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY="+summary)
			if strings.HasPrefix(c.args, "explore") {
				cmd.Env = append(cmd.Env, "SPECS=long") // some of the usual specs are invalid
			}
			pipe, _ := cmd.StderrPipe()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			stderr := bufio.NewReader(pipe)
			if c.duringSearch {
				stderr.ReadString('\n')
				cmd.Process.Signal(c.signal)
			}
			program, err := os.Open(alive) // waits for the start of the program
			if err != nil {
				t.Fatal(err)
			}
			defer program.Close()
			if !c.duringSearch {
				cmd.Process.Signal(c.signal)
			}
			io.ReadAll(program) // waits for its end
			messages, _ := io.ReadAll(stderr)
			cmd.Wait()

			code := cmd.ProcessState.ExitCode()
			if code != 128+int(c.signal) || !strings.HasSuffix(string(messages), c.want+"\n") {
				t.Errorf("got exit code %d and %q, want %d and %q", code, messages, 128+int(c.signal), c.want)
			}
			if strings.HasPrefix(c.args, "check") {
				_, err := os.Stat(summary)
				if err != nil || !strings.Contains(string(messages), "::error") {
					t.Errorf("got %q and the error %v, want GitHub's annotations and summary", messages, err)
				}
			}
			var files []string
			entries, _ := os.ReadDir(dir)
			for _, e := range entries {
				files = append(files, e.Name())
			}
			if !slices.Equal(files, c.files) {
				t.Errorf("got the files %q, want %q", files, c.files)
			}
		})
	}
}
