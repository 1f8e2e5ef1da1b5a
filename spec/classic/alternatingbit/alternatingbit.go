// Package alternatingbit is the protocol of Bartlett, Scantlebury and Wilkinson, "A note on
// reliable full-duplex transmission over half-duplex links" (1969). It sends values over channels
// that lose messages. The sender repeats a value with the same bit until that bit comes back, and
// the receiver knows a new value by its bit.
//
// The spec teaches two things. The protocol implements an abstract one without channels: every step
// is a step there, or is not seen. And weak fairness is not enough for lossy channels, since a
// message that is lost is no longer enabled: that a channel does not lose everything is strong
// fairness.
package alternatingbit

import "mc/model"

// Bit numbers the values: 0, 1, 0, and so on.
type Bit uint8

// Value is what is sent.
type Value uint8

// Packet is a value with its bit.
type Packet struct {
	Bit   Bit
	Value Value
}

const maxMessages = 3 // messages in a channel

// Ends are the variables of the sender and the receiver, and the state of the abstract protocol.
type Ends struct {
	Sending  Packet
	Acked    Bit // the last one that came back; equal to that of Sending if the sender is ready
	Received Packet
}

// State adds the channels.
type State struct {
	Ends
	Data model.Seq[Packet, [maxMessages]Packet]
	Acks model.Seq[Bit, [maxMessages]Bit]
}

// Definition is the spec.
var Definition = model.Define("alternating-bit",
	"the alternating-bit protocol over channels that lose messages", build)

func build(c *model.Config) *model.Spec[State] {
	// A full channel makes its sender wait. A Constraint would cut off behaviours in which a value
	// is still on its way, and so leave the temporal properties incomplete.
	limit := c.Int("messages", 2, 1, maxMessages, "messages in a channel at most")
	strength := model.Choice(c, "fairness", model.Strong,
		"fairness of receiving messages", model.Weak, model.Strong)
	values := model.Below[Value]("value", c.Int("values", 2, 1, 4, "different values"))
	places := model.Below[uint8]("place", maxMessages)
	hasData := func(s *State) bool { return !s.Data.Empty() }
	hasAck := func(s *State) bool { return !s.Acks.Empty() }

	spec := &model.Spec[State]{
		Actions: []model.Action[State]{
			model.Act1("Send", values,
				func(s *State, _ Value) bool { return s.ready() && s.Data.Len() < limit },
				func(s *State, v Value) {
					s.send(v)
					s.Data.Push(s.Sending)
				}).By("sender"),
			model.Act("Repeat",
				func(s *State) bool { return !s.ready() && s.Data.Len() < limit },
				func(s *State) { s.Data.Push(s.Sending) }).By("sender").Fair(model.Weak),
			model.Act("Receive", hasData, func(s *State) { s.Received = s.Data.Pop() }).
				By("receiver").Fair(strength),
			model.Act("Ack",
				func(s *State) bool { return s.Acks.Len() < limit },
				func(s *State) { s.Acks.Push(s.Received.Bit) }).By("receiver").Fair(model.Weak),
			model.Act("ReceiveAck", hasAck, func(s *State) { s.Acked = s.Acks.Pop() }).
				By("sender").Fair(strength),
			model.Act1("LoseData", places,
				func(s *State, i uint8) bool { return int(i) < s.Data.Len() },
				func(s *State, i uint8) { s.Data.Remove(int(i)) }).By("network"),
			model.Act1("LoseAck", places,
				func(s *State, i uint8) bool { return int(i) < s.Acks.Len() },
				func(s *State, i uint8) { s.Acks.Remove(int(i)) }).By("network"),
		},
		Properties: []model.Property[State]{
			model.Refines("Transfer", transfer(values), func(s *State) Ends { return s.Ends }).
				Doc("sender and receiver behave as if there were no channels"),
			model.ForEach(values, func(v Value) model.Property[State] {
				return model.LeadsTo("Arrives",
					func(s *State) bool { return !s.ready() && s.Sending.Value == v },
					// the packet before may have had v too
					func(s *State) bool { return s.Received == s.Sending })
			}).Doc("every value that is sent is received"),
			model.Reachable("Overtaken", func(s *State) bool {
				// The acknowledgement of the current packet and a copy of that packet are both on
				// their way.
				return !s.ready() && s.Acks.Index(s.Sending.Bit) >= 0 &&
					s.Data.Index(s.Sending) >= 0
			}).Doc("an acknowledgement can meet a repeated value"),
		},
	}
	for _, e := range transfer(values).Init {
		spec.Init = append(spec.Init, State{Ends: e})
	}
	return spec
}

// ready reports whether the last value has arrived, as the sender knows.
func (e *Ends) ready() bool { return e.Acked == e.Sending.Bit }

// send makes v the value that is being sent, and flips the bit to mark it as new.
func (e *Ends) send(v Value) { e.Sending = Packet{1 - e.Sending.Bit, v} }

// transfer returns the abstract protocol: the receiver reads the packet of the sender directly, and
// the sender reads the bit of the receiver.
func transfer(values model.Param[Value]) *model.Spec[Ends] {
	spec := &model.Spec[Ends]{Actions: []model.Action[Ends]{
		model.Act1("Send", values, func(e *Ends, _ Value) bool { return e.ready() }, (*Ends).send),
		model.Act("Receive",
			func(e *Ends) bool { return !e.ready() },
			func(e *Ends) { e.Received = e.Sending }).Fair(model.Weak),
		model.Do("ReceiveAck", func(e *Ends) { e.Acked = e.Received.Bit }).Fair(model.Weak),
	}}
	// At the start all three bits agree, and the sender and the receiver each have any value.
	for _, bit := range []Bit{0, 1} {
		for _, v := range model.Functions[[2]Value](2, values.Values...) {
			ends := Ends{Sending: Packet{bit, v[0]}, Acked: bit, Received: Packet{bit, v[1]}}
			spec.Init = append(spec.Init, ends)
		}
	}
	return spec
}
