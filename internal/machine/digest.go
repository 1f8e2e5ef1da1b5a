package machine

import (
	"fmt"
	"hash/maphash"
	"time"
)

// The limits of a digest. Small states are cheap, so it takes more of them, until their successors fill digestBytes.
const (
	digestStates    = 512
	digestPictures  = 16 // of these states
	digestMaxStates = 8192
	digestBytes     = 128 << 10
	digestTime      = time.Second
)

var digestSeed = maphash.MakeSeed()

// digest returns a hash of what the spec's functions return in a sample of the reachable states. It returns 0 if one of
// them does not return; that call then goes on in the background. It also returns 0 if they are plainly not
// deterministic, which a search reports.
func (m *Machine) digest() uint64 {
	done := make(chan uint64, 1)
	go func() {
		defer close(done)
		defer func() { _ = recover() }() // a picture may panic
		if m.repeatsFirstSteps() {
			done <- m.hashSample()
		}
	}()
	select {
	case sum := <-done:
		return sum
	case <-time.After(digestTime):
		return 0
	}
}

// keepsDigest reports whether the digest of m is sum again and again. A few repetitions would not do: a range over a
// small map begins with the same key in up to 7 of 8 cases.
func (m *Machine) keepsDigest(sum uint64) bool {
	end := time.Now().Add(digestTime)
	for range 256 {
		if m.digest() != sum {
			return false
		}
		if time.Now().After(end) {
			break
		}
	}
	return true
}

// hashSample takes the oldest and the newest state that it has found in turn, so that the sample is both broad and deep.
func (m *Machine) hashSample() uint64 {
	var h maphash.Hash
	h.SetSeed(digestSeed)
	var open [][]byte
	for i := 0; i < len(m.Init); i += len(m.Init)/digestStates + 1 {
		open = append(open, m.Init[i])
	}
	w, steps, states := m.NewWorker(), m.NewBatch(1), m.NewTree(open...)
	bytes := 0
	for n := 0; len(open) > 0 && (n < digestStates || n < digestMaxStates && bytes < digestBytes); n++ {
		var state []byte
		if last := len(open) - 1; n%2 == 0 {
			state, open = open[0], open[1:]
		} else {
			state, open = open[last], open[:last]
		}
		w.HashState(&h, state, steps)
		bytes += steps.Len() * m.StateBytes
		if m.Spec.Picture != nil && n < digestStates && n%(digestStates/digestPictures) < 2 {
			fmt.Fprint(&h, m.Spec.Picture(m.Scratch(state)))
		}
		for i, by := range steps.Labels {
			if known := states.Len(); states.Add(steps.State(i), by, noParent) == known {
				open = append(open, states.State(known))
			}
		}
	}
	return h.Sum64()
}

// HashState writes to h what a search can learn about a state: its steps to other states, with which it fills steps,
// the values of all predicates, and the faults. It writes actions instead of labels, which depend on the settings.
func (w *Worker) HashState(h *maphash.Hash, state []byte, steps *Batch) {
	write := func(value any, fault *Fault) {
		maphash.WriteComparable(h, value)
		if fault != nil {
			h.WriteString(fault.Error())
		}
	}
	if w.Machine.Spec.View != nil {
		normal := w.Machine.Clone(state)
		write(nil, w.Normalize(normal))
		h.Write(normal)
	}
	within, fault := w.Successors(state, steps)
	write(within, fault)
	steps.DropAllStuttering(state)
	if within && steps.Len() == 0 { // only then does it matter
		write(w.Terminal(state))
	}
	for i, by := range steps.Labels {
		maphash.WriteComparable(h, w.Machine.ActionOf(by))
		h.Write(steps.State(i))
	}
	for p := range w.Machine.Properties {
		write(w.Values(p, state))
		if w.Machine.Properties[p].Step != nil {
			for i := range steps.Len() {
				write(w.CheckStep(state, steps.State(i), []int{p}))
			}
		}
	}
}

// repeatsFirstSteps reports whether the spec's functions return the same for the first initial state twice.
func (m *Machine) repeatsFirstSteps() bool {
	if len(m.Init) == 0 {
		return true
	}
	w, steps := m.NewWorker(), m.NewBatch(1)
	hash := func() uint64 {
		var h maphash.Hash
		h.SetSeed(digestSeed)
		w.HashState(&h, m.Init[0], steps)
		return h.Sum64()
	}
	first := hash()
	return hash() == first
}
