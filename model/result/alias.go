package result

import "mc/internal/machine"

// Kind is the kind of a property. Its value is the term that mc prints, such as "invariant", "witness" or "leads-to".
// The method Temporal reports whether it is checked on infinite behaviours.
type Kind = machine.Kind

// Behaviour is a finite sequence of states and steps, or a lasso, in the bytes of the machine:
//
//	States [][]byte // the first one is initial
//	Labels []Label  // an integer type: Labels[i] identifies the instance of an action from States[i] to States[i+1]
//	Loop   int      // for a lasso, the index of the state to which it returns; otherwise -1
//	Fault  *Fault   // the error of the spec in the last state, or nil
type Behaviour = machine.Behaviour

// Arg is an argument of a step. Its fields Name and Value are strings, such as "client" and "1".
type Arg = machine.Arg

// Fault is an error in the code of a spec, such as a panic, an integer overflow, or a step that is not deterministic.
// A *Fault is an error whose text names the action or property.
type Fault = machine.Fault

// Row is a line in the picture of a state: a Label and its Boxes. A box has a Text, a Look, and a Column from 1 on, or
// 0 if it follows the columns.
type Row = machine.Row
