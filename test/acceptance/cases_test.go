package acceptance

import (
	"html"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestCases checks the programs in testdata/cases, which have no drawing code. Each format must
// show the bug.
func TestCases(t *testing.T) {
	t.Parallel()
	// A pattern must match the format exactly count times, after markup and white space are reduced
	// to single spaces.
	type want struct {
		formats, pattern string
		count            int
	}
	for command, wants := range map[string][]want{
		"hidden-node": {
			{"txt dot svg", `Value\[1\] 7 → 9`, 1},
			{"txt dot svg", `after step 1\b.* Value\[0\] 0;? Value\[1\] 9`, 1},
			{"json", `"name": ?"Value\[1\]", ?"value": ?"9"`, 1},
		},
		"hidden kept": {
			{"txt dot svg", `Balance 0 → 1;? Net keeps the msg`, 1},
			{"txt dot svg", `keeps`, 1},
			{"svg", `Action\.By`, 1},
			{"json", `"lanes": ?\[ ?"" ?\]`, 1},
			{"files", `\.dot`, 1},
			{"files", `chart`, 0},
		},
		"hidden embedded": {
			{"txt dot svg", `Nodes\[0\].Term 1 → 2`, 1},
			{"txt dot svg", `after step 2\b.* Nodes\[0, 1\].Role follower`, 1},
		},
		"fix-hangs --fix on": {{"txt dot svg", `5 WriteMarker:? Disk.Logs\[2\].Records 0 → 1`, 1}},
		"rwmutex": {{"txt", `settings: buffer=1, events=3`, 1},
			{"txt dot svg", `9 registrar:? CallLock`, 1}},
		"duplicates": {{"txt", `✗ QueueGoes is violated`, 1}},
		"lease": {
			{"json", `"lanes": ?\[ ?"", ?"A", ?"B", ?"manager" ?\]`, 1},
			{"txt dot svg", `\b1 A:? Ask:? .* 3 manager:? Decide.* 4 Tick.* 8 A:? Hear`, 1},
			{"svg", `Action\.By`, 0},
			{"files", `chart`, 1},
		},
		"fencing": {
			{"txt dot svg",
				`2 new:? Recover:? Recovery idle → fencing;? Net( \+\{Kind: fence, From: new, To: b.\}){3}`, 1},
			{"txt dot svg", `Store\[b3\].Has false → true`, 1},
			{"json", `"lanes": ?\[ ?"b1", ?"b2", ?"b3", ?"old", ?"new" ?\]`, 1},
			{"json", `"from": ?"new", ?"to": ?"b3", ?"sent": ?2, ?"derived"`, 1},
		},
		"refcount": {
			{"json", `"lanes": ?\[ ?"alice", ?"bob", ?"owner" ?\]`, 1},
			{"txt dot svg", `4 owner:? Receive.*Kind: dec.* Freed false → true`, 1},
			{"json", `"from": ?"alice", ?"to": ?"owner", ?"sent": ?1, ?"derived"`, 1}, // the inc that is overtaken
		},
		"k8s-130103": {
			{"txt dot svg", `after step 7\b.* Cache.Job.Succeeded 0;? JobWatch \[\{Version: 1, Succeeded: 1\}\]`, 1},
			{"txt dot svg", `\{Pod: 0, Phase: succeeded\}`, 2}, // sent and received
			{"txt dot svg", `\[podevent`, 0},
			{"json", `"text": ?"\{Version: 1, Succeeded: 1\}", ?"from": ` +
				`?"controller", ?"to": ?"cache", ?"sent": ?5, ?"derived"`, 1},
			{"svg", `dashed: not received`, 1},
		},
		"nats-6944": {
			{"txt dot svg", `Links\[S.\]\[S.\] \[\] →`, 12}, // each message that is sent
			{"txt dot svg", `→ \[\]`, 0},
			{"txt dot svg", `Links\[S2\]\[S3\] \[\{Kind: AskVote, Term: 4, Entry: 2\}\] .* other Links empty`, 1},
			{"json", `"from": ?"S2", ?"to": ?"S3", ?"sent": ?7, ?"derived"`, 1},
		},
	} {
		t.Run(command, func(t *testing.T) {
			name, args, _ := strings.Cut(command, " ")
			dir := t.TempDir()
			program := filepath.Join(dir, name)
			if err := build(".", program, "./testdata/cases/"+name); err != nil {
				t.Fatal(err)
			}
			text, err := output(dir, program,
				strings.Fields("check -o out.dot -o out.json -o chart=out.svg -o graphs/ "+args)...)
			if err == nil || !regexp.MustCompile(`exit status 1[123]`).MatchString(err.Error()) {
				t.Fatalf("got %v, want the exit status of a violation", err)
			}
			files, _ := fs.Glob(os.DirFS(dir), "graphs/*")
			for _, w := range wants {
				for format := range strings.FieldsSeq(w.formats) {
					got := text
					if format == "files" {
						got = strings.Join(files, " ")
					} else if format != "txt" {
						data, err := os.ReadFile(filepath.Join(dir, "out."+format))
						if err != nil {
							t.Fatal(err)
						}
						got = html.UnescapeString(markupTag.ReplaceAllString(string(data), " "))
					}
					got = strings.Join(strings.Fields(got), " ")
					if n := len(regexp.MustCompile(w.pattern).FindAllString(got, -1)); n != w.count {
						t.Errorf("%s: got %d matches of %s, want %d, in:\n%s", format, n, w.pattern, w.count, got)
					}
				}
			}
		})
	}
}

var markupTag = regexp.MustCompile(`<[^<>]*>`)
