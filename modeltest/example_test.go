package modeltest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
	"mc/modeltest"
	"mc/spec/classic/diehard"
)

// printer stands in for the *testing.T of a test, and prints its log.
type printer struct{ testing.TB }

func (printer) Helper()                         {}
func (printer) Logf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

// Trace validation: the spec of the two jugs allows the events that a program has written.
func Example() {
	events := strings.NewReader(`{"action":"FillBig"}
{"action":"BigToSmall","state":{"Big":"2"}}
`)
	modeltest.Accepts(printer{}, diehard.Definition, model.Selection{}, events)
	// Output: die-hard allows all 2 events
}

func ExampleVet() {
	// In a file ending in _test.go:
	_ = func(t *testing.T) { // func TestSpec(t *testing.T) {
		modeltest.Vet(t, diehard.Definition)
	}
}

func ExampleHolds() {
	_ = func(t *testing.T) { // func TestThreeGallons(t *testing.T) {
		modeltest.Holds(t, diehard.Definition, model.Selection{Set: story.Settings{"want": 3}}, "Solved")
	}
}

func ExampleAccepts() {
	_ = func(t *testing.T) { // func TestTrace(t *testing.T) {
		file, err := os.Open("events.jsonl") // written with package record
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		modeltest.Accepts(t, diehard.Definition, model.Selection{}, file)
	}
}

func ExampleDrive() {
	type jugs struct{ small, big int }
	_ = func(t *testing.T) { // func TestJugs(t *testing.T) {
		modeltest.Drive(t, diehard.Definition, modeltest.Adapter[*jugs, diehard.State]{
			New: func(testing.TB, diehard.State) *jugs { return &jugs{} },
			Do: modeltest.Steps{
				"FillSmall":  func(j *jugs) { j.small = 3 },
				"FillBig":    func(j *jugs) { j.big = 5 },
				"EmptySmall": func(j *jugs) { j.small = 0 },
				"EmptyBig":   func(j *jugs) { j.big = 0 },
				"SmallToBig": func(j *jugs) { n := min(j.small, 5-j.big); j.small, j.big = j.small-n, j.big+n },
				"BigToSmall": func(j *jugs) { n := min(j.big, 3-j.small); j.small, j.big = j.small+n, j.big-n },
			},
			Read: func(j *jugs) diehard.State { return diehard.State{Small: uint8(j.small), Big: uint8(j.big)} },
		})
	}
}
