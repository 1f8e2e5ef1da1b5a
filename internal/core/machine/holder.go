package machine

import "mc/internal/core/opaque"

// Holder hides a machine in a public type, which embeds it: model.Machine, result.Search or
// result.Trace.
type Holder = opaque.Value[*Machine]

// Of returns the machine in x. It returns nil if x has none, as after x was read from JSON.
func Of(x opaque.Embedder[*Machine]) *Machine { return *opaque.Inside(x) }

// Attach stores m in x.
func Attach(x opaque.Embedder[*Machine], m *Machine) { *opaque.Inside(x) = m }
