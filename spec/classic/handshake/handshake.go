// Package handshake opens connections over a network that loses, duplicates and reorders segments,
// after Tomlinson, "Selecting sequence numbers" (1975), and section 3.4 of RFC 793.
//
// With two segments, the server takes a delayed duplicate of a SYN for a new connection, which no
// client wants. With the fix, it waits until the client acknowledges the server's own sequence
// number.
//
// The spec teaches how to model an unreliable network by a bag, and how effects say what they do,
// which gives traces their sentences. The arrows of charts follow from ActOn.
package handshake

import (
	"mc/model"
	"mc/model/story"
)

// Kind is the control bits of a segment.
type Kind uint8

// The kinds of segment.
const (
	Syn Kind = iota
	SynAck
	Ack
)

func (k Kind) String() string { return [...]string{"SYN", "SYN-ACK", "ACK"}[k] }

// Segment has the initial sequence numbers that its sender knows, or 0.
type Segment struct {
	Kind           Kind
	Client, Server uint8
}

// Net is the segments in flight.
type Net = model.Bag[Segment, [6]Segment]

// Phase is the state of one end of the connection.
type Phase uint8

// The phases.
const (
	Closed Phase = iota
	Opening
	Established
)

func (p Phase) String() string { return [...]string{"closed", "opening", "established"}[p] }

// End is the client or the server. Each uses 1, 2, … as its initial sequence numbers, so the
// client's Own also counts its attempts.
type End struct {
	Phase     Phase
	Own, Peer uint8 // the initial sequence numbers of its last connection
	Opened    uint8 // how many connections it has established
}

// State is both ends and the network.
type State struct {
	Client End
	Server End
	Net    Net
	Faults uint8 // of the network so far
}

// Definition is the spec.
var Definition = model.Define("handshake",
	"a connection opened with two segments, or with three", build)

func build(c *model.Config) *model.Spec[State] {
	threeWay := c.Fix("three-way", "the server waits for an ACK of its own sequence number")
	attempts := uint8(c.Bound("attempts").Int("attempts", 2, 1, 3,
		"connections that the client tries to open"))
	faults := uint8(c.Bound("network faults").Int("faults", 1, 0, 2,
		"segments that are lost or duplicated"))
	net := func(s *State) *Net { return &s.Net }
	faultsLeft := func(s *State, _ Segment) bool { return s.Faults < faults }

	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act("Connect",
				func(s *State) bool {
					return s.Client.Phase != Established && s.Client.Own < attempts
				},
				func(s *State) {
					s.Client.Phase = Opening
					s.Client.Own++
					s.Net.Add(Segment{Kind: Syn, Client: s.Client.Own})
					story.Say(s, "client", "sends SYN %d", s.Client.Own)
				}).By("client"),
			model.ActOn("Accept", net,
				func(s *State, m Segment) bool { return m.Kind == Syn && s.Server.Phase == Closed },
				func(s *State, m Segment) {
					s.Net.Remove(m)
					s.Server.Phase = Opening
					s.Server.Peer = m.Client
					s.Server.Own++
					s.Net.Add(Segment{Kind: SynAck, Client: m.Client, Server: s.Server.Own})
					story.Say(s, "server", "answers SYN %d with SYN-ACK %d", m.Client, s.Server.Own)
					if !threeWay {
						s.Server.establish()
						story.Say(s, "server", "establishes connection %d", s.Server.Opened)
					}
				}).By("server"),
			model.ActOn("Confirm", net,
				func(s *State, m Segment) bool {
					return m.Kind == SynAck && s.Client.Phase == Opening && m.Client == s.Client.Own
				},
				func(s *State, m Segment) {
					s.Net.Remove(m)
					s.Client.Peer = m.Server
					s.Client.establish()
					story.Say(s, "client", "receives SYN-ACK %d, and establishes its connection",
						m.Server)
					if threeWay {
						s.Net.Add(Segment{Kind: Ack, Client: m.Client, Server: m.Server})
						story.Say(s, "client", "sends ACK %d", m.Server)
					}
				}).By("client"),
			model.ActOn("Establish", net,
				func(s *State, m Segment) bool {
					return m.Kind == Ack && s.Server.Phase == Opening && m.Server == s.Server.Own
				},
				func(s *State, m Segment) {
					s.Net.Remove(m)
					s.Server.establish()
					story.Say(s, "server", "receives ACK %d, and establishes connection %d",
						m.Server, s.Server.Opened)
				}).By("server").When(threeWay),
			model.Act("ServerCloses",
				func(s *State) bool { return s.Server.Phase != Closed },
				func(s *State) {
					s.Server.Phase = Closed
					story.Say(s, "server", "closes")
				}).By("server"),
			model.Act("ClientCloses",
				func(s *State) bool { return s.Client.Phase == Established },
				func(s *State) {
					s.Client.Phase = Closed
					story.Say(s, "client", "closes")
				}).By("client"),
			model.ActOn("Lose", net, faultsLeft, func(s *State, m Segment) {
				s.Faults++
				s.Net.Remove(m)
				story.Say(s, "network", "loses the %v of attempt %d", m.Kind, m.Client)
			}).By("network"),
			model.ActOn("Duplicate", net, faultsLeft, func(s *State, m Segment) {
				s.Faults++
				s.Net.Add(m)
				story.Say(s, "network", "duplicates the %v of attempt %d", m.Kind, m.Client)
			}).By("network"),
		},
		Properties: []model.Property[State]{
			model.Always("NoGhostConnection", func(s *State) bool {
				return s.Server.Opened <= s.Client.Own
			}).Doc("the server establishes no more connections than the client has asked for"),
			model.Reachable("Connected", func(s *State) bool {
				return s.Client.Phase == Established && s.Server.Phase == Established
			}).Doc("both ends can establish a connection"),
		},
		Optional: []model.Property[State]{
			model.Reachable("SurvivesLoss", func(s *State) bool {
				// The client has made more attempts than the server has accepted, and none is still
				// on its way.
				connected := s.Client.Phase == Established && s.Client.Own > s.Server.Own
				return s.Faults > 0 && s.Net.Empty() && connected
			}).Doc("the client can connect although a SYN is lost"),
		},
		// Stopping is no deadlock once the client has used all its attempts.
		Terminal: func(s *State) bool { return s.Client.Own == attempts },
	}
}

func (e *End) establish() {
	e.Phase = Established
	e.Opened++
}
