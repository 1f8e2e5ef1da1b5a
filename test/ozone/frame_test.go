package ozone

import (
	"strings"
	"testing"
)

func TestChoose(t *testing.T) {
	all := []reproduction{
		{name: "disk", bug: "HDDS-1", quick: true}, {name: "disk-restart", bug: "HDDS-1"}, {name: "diskless"},
	}
	for args, want := range map[string]string{
		"":                 "disk disk-restart diskless",
		"disk":             "disk disk-restart",
		"hdds-1":           "disk disk-restart",
		"--quick":          "disk",
		"--quick diskless": "--quick: none of diskless is quick",
		"dis":              "dis: no such reproduction; see --list",
	} {
		names, quick := strings.CutPrefix(args, "--quick")
		chosen, err := choose(all, strings.Fields(names), quick)
		var got []string
		for _, r := range chosen {
			got = append(got, r.name)
		}
		if err != nil {
			got = append(got, err.Error())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: got %q, want %q", args, got, want)
		}
	}
}

func TestTable(t *testing.T) {
	r := reproduction{name: "disk", bug: "HDDS-1", program: program{system: "Ozone", version: "2.2.0"}}
	r.control = func(*testing.T, program) {}
	for want, res := range map[string]*outcome{
		"yes 3/3 healthy 3/3":    {r, 3, 3, 3},
		"FAILED 2/3 healthy 3/3": {r, 3, 2, 3},
		"yes 3/3 FAILED 0/3":     {r, 3, 3, 0},
	} {
		var out strings.Builder
		ok := printTable(&out, []*outcome{res})
		got := strings.Join(strings.Fields(out.String()), " ")
		if !strings.HasSuffix(got, "disk HDDS-1 Ozone 2.2.0 "+want) || ok == strings.Contains(want, "FAILED") {
			t.Errorf("got %q and %v, want %q", got, ok, want)
		}
	}
	if passes(t, "skipped", func(t *testing.T, _ program) { t.Skip() }, r.program) {
		t.Error("a skipped run counts as passed")
	}
}
