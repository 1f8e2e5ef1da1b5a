package machine

// Drawing is how a spec describes a step to people.
type Drawing struct {
	At       ArgIndices // the index of each argument of the step in the values of its parameter
	Lane     string     // the component that takes the step
	Text     string     // a sentence whose subject is the lane
	Messages []Message
	OnlyTime bool // nothing happens except that time passes
}

// Message is sent or received by a step. A received message has the ID of a sent one.
type Message struct {
	ID   string `json:"id"`
	To   string `json:"to,omitempty"`   // the receiving lane; empty if the message is received
	Text string `json:"text,omitempty"` // label of the arrow
	// Call reports whether the message is received in the step that sends it.
	Call  bool   `json:"call,omitempty"`
	Reply string `json:"reply,omitempty"` // the answer to a call
	Lost  bool   `json:"lost,omitempty"`  // the step does not receive the message, but loses it
	Copy  bool   `json:"copy,omitempty"`  // the step sends or receives a duplicate
}

// Row is a row of boxes in a picture of a state. In all states, the rows of the same part of the
// system have the same label.
type Row struct {
	Label string `json:"label"`
	Boxes []Box  `json:"boxes"`
	Phase bool   `json:"-"` // states that agree in these rows are in the same phase
}

// Box is a part of a Row.
type Box struct {
	Text string `json:"text"`
	// Column is the column of the box, so that those in different rows can be compared. If it is 0, the
	// box follows the columns.
	Column int  `json:"column,omitempty"`
	Look   Look `json:"look,omitempty"`
}

// Look is the meaning of a box.
type Look string

// The meanings of boxes.
const (
	Solid Look = ""     // it is there
	Open  Look = "open" // it is not there yet, or not in use
	Right Look = "good"
	Wrong Look = "bad"
)
