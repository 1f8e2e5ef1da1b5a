package describe_test

import (
	"slices"
	"testing"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/model"
)

// TestShortenMessages has a trace in which every sender and addressee is 0.
func TestShortenMessages(t *testing.T) {
	type message struct{ Kind, From, To, Term uint8 }
	type net = model.Bag[message, [2]message]
	type state struct{ Net net }
	empty := func(s *state, _ uint8) bool { return s.Net.Empty() }
	m, err := model.Define("net", "", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{Init: []state{{}}, Actions: []model.Action[state]{
			model.Act1("Ask", model.Below[uint8]("to", 2), empty, func(s *state, to uint8) { s.Net.Add(message{To: to}) }),
			model.ActOn("Answer", func(s *state) *net { return &s.Net },
				func(_ *state, m message) bool { return m.Kind == 0 },
				func(s *state, m message) { s.Net.Remove(m); s.Net.Add(message{Kind: 1, From: m.To}) }),
		}}
	}).Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	steps := []machine.Instance{
		{Action: "Ask", Args: []machine.Arg{{Name: "to", Value: "0"}}},
		{Action: "Answer", Args: []machine.Arg{{Name: "message", Value: "{Kind: 0, To: 0}"}}},
	}
	b, stopped := m.Follow(m.Init[0], steps)
	if stopped != nil {
		t.Fatal(stopped)
	}
	trace := describe.Trace(m, b)
	describe.ShortenMessages(t.Context(), trace)
	last := trace.Steps[2]
	got := []string{last.String(), trace.Arrows[0].Text, last.Fields[0].Value, last.Fields[0].Elements[0]}
	want := []string{"Answer(message={Kind: 0, To: 0})", "{Kind: 0, To: 0}", "{{Kind: 1, From: 0}}", "{Kind: 1, From: 0}"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestSenderThatIsAlwaysZero has a coordinator, server 0, that sends all requests.
func TestSenderThatIsAlwaysZero(t *testing.T) {
	type server uint8
	type message struct {
		Kind     uint8
		From, To server
		Term     uint8
	}
	type state struct {
		Net model.Bag[message, [1]message]
	}
	m, err := model.Define("net", "", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{Init: []state{{}}, Actions: []model.Action[state]{
			model.Act("Ask", func(s *state) bool { return s.Net.Empty() }, func(s *state) { s.Net.Add(message{To: 1}) }),
		}}
	}).Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	b, _ := m.Follow(m.Init[0], []machine.Instance{{Action: "Ask"}})
	trace := describe.Trace(m, b)
	describe.ShortenMessages(t.Context(), trace)
	if got, want := trace.Steps[1].Fields[0].Value, "{{Kind: 0, From: 0, To: 1}}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
