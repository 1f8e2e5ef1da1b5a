package conformance

import (
	"fmt"
	"testing"

	"mc/internal/test/machinetest"
	"mc/model"
)

// endless is a file that consists of one line without an end.
type endless struct{}

func (endless) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

func TestEndlessLine(t *testing.T) {
	m := machinetest.New(t, machinetest.GridDefinition(2, nil), model.Selection{})
	const want = "line 1: bufio.Scanner: token too long"
	if _, err := ValidateTrace(m, nil, endless{}); fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
