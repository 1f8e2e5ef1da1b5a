package acceptance

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestCases checks the programs in testdata/cases, which have no drawing code. Each format must show the bug.
func TestCases(t *testing.T) {
	t.Parallel()
	// A pattern must match the format exactly count times, after markup and white space are reduced to single spaces.
	type want struct {
		formats, pattern string
		count            int
	}
	for name, wants := range map[string][]want{
		"hidden-node": {
			{"txt dot svg", `Value\[1\] 7 → 9`, 1},
			{"txt dot svg", `after step 1\b.* Value\[0\] 0;? Value\[1\] 9`, 1},
			{"json", `"name": ?"Value\[1\]", ?"value": ?"9"`, 1},
		},
		"k8s-130103": {
			{"txt dot svg", `after step 7\b.* Cache.Job.Succeeded 0;? JobWatch \[\{Version: 1, Succeeded: 1\}\]`, 1},
			{"txt dot", `\{Pod: 0, Phase: succeeded\}`, 2}, // sent and received
			{"txt dot svg", `\[podevent`, 0},
			{"svg", `\{Pod: 0, Phase: succeeded\}`, 1},
			{"json", `"text": ?"\{Version: 1, Succeeded: 1\}", ?"from": ?"pod 0", ?"to": ?"SeeJob", ?"sent": ?5, ?"derived"`, 1},
			{"svg", `dashed: not received`, 1},
		},
		"nats-6944": {
			{"txt dot", `Links\[S.\]\[S.\] \[\] →`, 12}, // each message that is sent
			{"txt dot svg", `→ \[\]`, 0},
			{"svg", `Links\[S.\]\[S.\] \[\] →`, 1}, // the one that no step receives
			{"txt dot svg", `Links\[S2\]\[S3\] \[\{Kind: AskVote, Term: 4, Entry: 2\}\] .* other Links empty`, 1},
			{"json", `"from": ?"S2", ?"to": ?"S3", ?"sent": ?7, ?"derived"`, 1},
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			program := filepath.Join(dir, name)
			if err := build(".", program, "./testdata/cases/"+name); err != nil {
				t.Fatal(err)
			}
			text, err := output(dir, program, "check", "-o", "out.dot", "-o", "out.json", "-o", "chart=out.svg")
			if err == nil || !strings.Contains(err.Error(), "exit status 12") {
				t.Fatalf("got %v, want exit status 12", err)
			}
			for _, w := range wants {
				for format := range strings.FieldsSeq(w.formats) {
					got := text
					if format != "txt" {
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
