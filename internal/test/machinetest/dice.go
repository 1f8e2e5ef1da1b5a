package machinetest

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"mc/internal/machine"
	"mc/model"
)

// Dice is a state of a few numbers. Random machines use it if tests need to know their
// reads and writes.
type Dice struct{ F [DiceFields]uint8 }

const (
	DiceFields = 4
	DiceSides  = 3
)

// Table is a random function of two fields.
type Table struct {
	Reads [2]int
	out   [DiceSides * DiceSides]uint8
}

// Of returns the value of the function in a state.
func (t *Table) Of(d *Dice) uint8 {
	return t.out[int(d.F[t.Reads[0]])*DiceSides+int(d.F[t.Reads[1]])]
}

// newTable returns a random function of two random fields, with results below values.
func newTable(r *rand.Rand, values int) *Table {
	t := &Table{Reads: [2]int{r.IntN(DiceFields), r.IntN(DiceFields)}}
	for i := range t.out {
		t.out[i] = uint8(r.IntN(values))
	}
	return t
}

// DiceAction writes a field if its guard is not 0.
type DiceAction struct {
	Guard, Effect *Table
	Writes        int
}

// Take returns the state after the action, and whether the action is enabled in d. It does not use package model, so
// tests can compare a machine with it.
func (a *DiceAction) Take(d Dice) (Dice, bool) {
	if a.Guard.Of(&d) == 0 {
		return d, false
	}
	d.F[a.Writes] = a.Effect.Of(&d)
	return d, true
}

// NewDice returns a random machine, with its 3 to 6 actions and the table of its invariant.
//
// The tables of the guards and of the invariant have the values 0 to 2. A guard is false at 0 and the invariant at 2,
// so each holds in about two thirds of the states.
func NewDice(t testing.TB, r *rand.Rand) (m *machine.Machine, actions []*DiceAction, bad *Table) {
	t.Helper()
	bad = newTable(r, 3)
	spec := &model.Spec[Dice]{
		Init:       []Dice{{}},
		Properties: []model.Property[Dice]{model.Always("Good", func(d *Dice) bool { return bad.Of(d) != 2 })},
	}
	for i := range 3 + r.IntN(4) {
		a := &DiceAction{Guard: newTable(r, 3), Effect: newTable(r, DiceSides), Writes: r.IntN(DiceFields)}
		actions = append(actions, a)
		spec.Actions = append(spec.Actions, model.Act(fmt.Sprintf("A%d", i), func(d *Dice) bool { return a.Guard.Of(d) != 0 },
			func(d *Dice) { d.F[a.Writes] = a.Effect.Of(d) }))
	}
	m = New(t, model.Define("dice", "", func(*model.Config) *model.Spec[Dice] { return spec }), model.Selection{})
	return m, actions, bad
}

// DiceOf decodes a state.
func DiceOf(state []byte) (d Dice) {
	copy(d.F[:], state)
	return d
}
