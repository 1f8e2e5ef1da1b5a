// Package etcd checks traces of etcd under failures, which come with the linearizability checker
// Porcupine.
package etcd

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	_ "github.com/anishathalye/porcupine" // for its test data

	"mc/model"
	"mc/model/record"
	"mc/modeltest"
)

type Value int8

const none Value = -1

// State is a register.
type State struct{ Value Value }

var register = model.Define("register", "a register", func(*model.Config) *model.Spec[State] {
	v := model.Between[Value]("v", int(none), 4)
	from := model.Between[Value]("from", 0, 4)
	to := model.Between[Value]("to", 0, 4)
	return &model.Spec[State]{
		Init: []State{{none}},
		Actions: []model.Action[State]{
			model.Act1("read", v, func(s *State, v Value) bool { return s.Value == v }, func(*State, Value) {}),
			model.Act1("write", v, func(*State, Value) bool { return true }, func(s *State, v Value) { s.Value = v }),
			model.Act3("cas", from, to, model.Values("ok", true, false),
				func(s *State, from, _ Value, ok bool) bool { return ok == (s.Value == from) },
				func(s *State, _, to Value, ok bool) {
					if ok {
						s.Value = to
					}
				}),
		},
	}
})

// line is a line of Jepsen: process, kind of event, operation and arguments.
var line = regexp.MustCompile(
	`(?m)^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)\s+(.*)$`)

// recorded translates a log. A call that times out has no end.
func recorded(log string) *bytes.Buffer {
	var out bytes.Buffer
	w := record.NewWriter(&out)
	ends := map[string]func(record.Event) error{}
	for _, x := range line.FindAllStringSubmatch(log, -1) {
		process, kind, operation, text := x[1], x[2], x[3], strings.Trim(x[4], "[] ")
		args := record.Values{}
		switch {
		case text == ":timed-out" || kind == "info":
			delete(ends, process)
			continue
		case operation == "cas":
			from, to, _ := strings.Cut(text, " ")
			args["from"], args["to"] = from, to
			if kind != "invoke" {
				args["ok"] = kind == "ok"
			}
		case text != "nil":
			args["v"] = text
		case kind == "ok":
			args["v"] = none
		}
		if kind == "invoke" {
			ends[process] = w.Begin(record.Event{Action: operation, Args: args})
		} else {
			ends[process](record.Event{Args: args})
		}
	}
	return &out
}

// verdict keeps the failure of a test that is expected to fail.
type verdict struct {
	testing.TB
	failure string
}

func (v *verdict) Fatal(args ...any) { v.failure = fmt.Sprint(args...) }
func (*verdict) Logf(string, ...any) {}

func TestTraces(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "test_data", "jepsen", "etcd_*.log"))
	if err != nil || len(files) < 102 {
		t.Fatalf("%d traces, %v", len(files), err)
	}
	right := []string{"002", "005", "007", "018", "025", "031", "038", "045", "048", "049", "051",
		"053", "056", "067", "075", "076", "080", "087", "092", "098", "100", "101", "102"}
	for _, file := range files {
		log, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		number := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(file), "etcd_"), ".log")
		got := &verdict{TB: t}
		modeltest.Accepts(got, register, model.Selection{}, recorded(string(log)))
		refusal := "register does not allow"
		if len(log) == 0 { // one of the files is empty
			refusal = "has no events"
		}
		if linearizable := slices.Contains(right, number); linearizable != (got.failure == "") ||
			!linearizable && !strings.Contains(got.failure, refusal) {
			t.Errorf("%s: got %q, want linearizable %v", number, got.failure, linearizable)
		}
	}
}
