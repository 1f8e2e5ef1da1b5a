package machine

// Row is a row of boxes in a picture of a state. In all states, the rows of the same part of the
// system have the same label.
type Row struct {
	Label string `json:"label"`
	Boxes []Box  `json:"boxes"`
}

// Box is a part of a Row.
type Box struct {
	Text string `json:"text"`
	// Column is the column of the box, so that those in different rows can be compared. If it is 0, the
	// box follows the columns.
	Column int   `json:"column,omitempty"`
	Style  Style `json:"style,omitempty"`
	// Added and Removed mark the boxes that a step has changed. Only picture.Changes sets them.
	Added   bool `json:"added,omitempty"`
	Removed bool `json:"removed,omitempty"`
}

// Style is the meaning of a box.
type Style string

// The meanings of boxes.
const (
	Solid Style = ""     // it is there
	Open  Style = "open" // it is absent, inactive or overdue
	Good  Style = "good"
	Bad   Style = "bad"
)
