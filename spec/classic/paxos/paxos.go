// Package paxos is the consensus algorithm of Lamport, "Paxos Made Simple" (2001). Acceptors choose
// a value if a majority votes for it in one ballot. Before a leader proposes a value, it asks a
// majority for their last votes, and repeats the latest of them.
//
// The spec teaches how to model a network by the set of all messages ever sent: messages may be
// lost, late, repeated or out of order, since nobody has to read them and they never disappear.
// Here fairness hides no bug, because receiving a message again has no effect. In other protocols,
// remove each message that is received, and duplicate messages in an unfair action, as package
// handshake does.
//
// The spec implements an abstract spec of two lines: one value is chosen, and it stays.
package paxos

import (
	"fmt"
	"slices"

	"mc/model"
)

const (
	maxAcceptors = 3
	maxBallot    = 3
	maxValues    = 2
)

// Acceptor votes. Value can be chosen. Ballot is the number of a ballot, or 0 for none.
type (
	Acceptor uint8
	Value    uint8
	Ballot   uint8
)

// Kind is the kind of a message.
type Kind uint8

// Leaders send Prepare and Propose, and acceptors answer with Promise and Vote.
const (
	Prepare Kind = iota
	Promise
	Propose
	Vote
)

func (k Kind) String() string { return [...]string{"prepare", "promise", "propose", "vote"}[k] }

// Message has the fields that its kind needs. The others are zero.
type Message struct {
	Kind     Kind
	Ballot   Ballot
	Acceptor Acceptor
	Last     Ballot // of the last vote, in a Promise
	Value    Value
}

// String omits the fields that the message's kind does not need.
func (m Message) String() string {
	switch {
	case m.Kind == Prepare:
		return fmt.Sprintf("prepare(ballot %d)", m.Ballot)
	case m.Kind == Propose:
		return fmt.Sprintf("propose(ballot %d, value %d)", m.Ballot, m.Value)
	case m.Kind == Vote:
		return fmt.Sprintf("vote(ballot %d, acceptor %d, value %d)", m.Ballot, m.Acceptor, m.Value)
	case m.Last == 0:
		return fmt.Sprintf("promise(ballot %d, acceptor %d)", m.Ballot, m.Acceptor)
	}
	return fmt.Sprintf("promise(ballot %d, acceptor %d, value %d in ballot %d)",
		m.Ballot, m.Acceptor, m.Value, m.Last)
}

// State holds the acceptors and the messages. Leaders have no state: the messages determine what
// they may do.
type State struct {
	Heard [maxAcceptors]Ballot `index:"acceptor"` // the latest ballot that an acceptor knows
	Last  [maxAcceptors]Ballot `index:"acceptor"` // in which it has voted
	Voted [maxAcceptors]Value  `index:"acceptor"` // in its last vote
	Sent  model.Bag[Message, [24]Message]
}

// safe reports whether the leader of ballot b may propose v. All members of some quorum must have
// promised to ignore earlier ballots. If any of them has voted, the latest of these votes must be
// for v.
func (s *State) safe(quorums []model.Set[Acceptor, uint8], b Ballot, v Value) bool {
	for _, q := range quorums {
		promises := 0
		latest := Message{}
		for m := range s.Sent.All() {
			if m.Kind == Promise && m.Ballot == b && q.Has(m.Acceptor) {
				promises++
				if m.Last > latest.Last {
					latest = m
				}
			}
		}
		if promises == q.Len() && (latest.Last == 0 || latest.Value == v) {
			return true
		}
	}
	return false
}

// Choice is the state of the abstract spec.
type Choice struct{ Chosen model.Set[Value, uint8] }

// Definition is the spec.
var Definition = model.Define("paxos", "consensus by Paxos, with a set of messages", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("acceptors", 3, 1, maxAcceptors, "acceptors")
	values := model.Below[Value]("value", c.Int("values", 2, 1, maxValues, "values to choose from"))
	lastBallot := c.Int("ballots", 2, 1, maxBallot, "ballots")
	quorumSize := c.Int("quorum", 2, 1, maxAcceptors, "acceptors that choose a value")
	acceptors := model.Below[Acceptor]("acceptor", n)
	ballots := model.Between[Ballot]("ballot", 1, lastBallot)
	quorums := slices.DeleteFunc(model.Subsets[Acceptor, uint8]("", n).Values,
		func(q model.Set[Acceptor, uint8]) bool { return q.Len() != quorumSize })

	proposed := func(s *State, b Ballot) bool {
		return s.Sent.Any(func(m Message) bool { return m.Kind == Propose && m.Ballot == b })
	}
	// choice returns the state of the abstract spec: the values for which a quorum has voted in one
	// ballot.
	choice := func(s *State) (c Choice) {
		var votes [maxBallot + 1][maxValues]int // ballots begin at 1
		for m := range s.Sent.All() {
			if m.Kind == Vote {
				votes[m.Ballot][m.Value]++
				if votes[m.Ballot][m.Value] == quorumSize {
					c.Chosen.Add(m.Value)
				}
			}
		}
		return c
	}
	// sent returns the messages that an acceptor may react to: all that were ever sent, since none
	// is removed.
	sent := func(s *State, _ Acceptor) *model.Bag[Message, [24]Message] { return &s.Sent }
	chosen := func(s *State) bool { return !choice(s).Chosen.Empty() }

	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("Prepare", ballots, nil,
				func(s *State, b Ballot) {
					s.Sent.Include(Message{Kind: Prepare, Ballot: b})
				}).By(ballots),
			model.ActOn2("Promise", acceptors, sent,
				func(s *State, a Acceptor, m Message) bool {
					return m.Kind == Prepare && m.Ballot > s.Heard[a]
				},
				func(s *State, a Acceptor, m Message) {
					s.Heard[a] = m.Ballot
					s.Sent.Include(Message{
						Kind: Promise, Ballot: m.Ballot, Acceptor: a,
						Last: s.Last[a], Value: s.Voted[a],
					})
				}).By(acceptors),
			model.Act2("Propose", ballots, values,
				func(s *State, b Ballot, v Value) bool {
					return !proposed(s, b) && s.safe(quorums, b, v)
				},
				func(s *State, b Ballot, v Value) {
					s.Sent.Include(Message{Kind: Propose, Ballot: b, Value: v})
				}).By(ballots),
			model.ActOn2("Vote", acceptors, sent,
				func(s *State, a Acceptor, m Message) bool {
					return m.Kind == Propose && m.Ballot >= s.Heard[a]
				},
				func(s *State, a Acceptor, m Message) {
					s.Heard[a] = m.Ballot
					s.Last[a] = m.Ballot
					s.Voted[a] = m.Value
					vote := Message{Kind: Vote, Ballot: m.Ballot, Acceptor: a, Value: m.Value}
					s.Sent.Include(vote)
				}).By(acceptors),
		},
		Fairness: []model.Fairness{ // of the last ballot and of all acceptors
			{Name: "prepare", Strength: model.Weak,
				Actions: []string{fmt.Sprintf("Prepare(ballot=%d)", lastBallot)}},
			{Name: "propose", Strength: model.Weak,
				Actions: []string{fmt.Sprintf("Propose(ballot=%d)", lastBallot)}},
			{Name: "acceptor", Strength: model.Weak,
				Actions: []string{"Promise", "Vote"}, Per: "acceptor"},
		},
		IgnoreDeadlocks: true, // running out of ballots is no deadlock
		Properties: []model.Property[State]{
			model.Refines("Consensus", &model.Spec[Choice]{
				Init: []Choice{{}},
				Actions: []model.Action[Choice]{model.Act1("Choose", values,
					func(c *Choice, _ Value) bool { return c.Chosen.Empty() },
					func(c *Choice, v Value) { c.Chosen.Add(v) })},
			}, choice).Doc("at most one value is chosen, and it stays"),
			model.Reachable("Chosen", chosen).Doc("a value can be chosen"),
		},
		Optional: []model.Property[State]{
			model.Eventually("Ends", chosen).
				Doc("a value is chosen if the last ballot is not given up"),
		},
	}
}
