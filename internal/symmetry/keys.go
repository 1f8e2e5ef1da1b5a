package symmetry

import (
	"math/bits"
	"reflect"
	"slices"

	"mc/internal/machine"
)

// sortKeys derives a key for each member of a symmetric set that does not depend on any name.
//
// A state consists of atoms: the bits that are 1, the values of its Optionals, and the elements of its
// bags and sequences. The spec's function renames an atom if it gets a state with only this atom. The
// weight of a member in an atom is a hash of the orbit of the pair, and its key is the sum of its weights.
// Identifiers in plain integer fields are ignored, since 0 is both a member and the empty field.
//
// Keys only select which renamings are tried, and every representative is a renaming of its state. So wrong keys
// cannot merge different orbits: at worst, one orbit gets several representatives. That happens if an integer is
// renamed only under a condition that the test states do not meet. The checks of symmetry notice it and name the
// field in [machine.Fault.Keys], and the search begins again without it: see [WithoutKeys].
type sortKeys struct {
	c          *Canonizer
	containers []container
	fields     []string        // by byte: the field that it belongs to, without indices, if it has keys
	ones       []uint64        // 1 in each byte of the fields outside containers
	plain      []uint64        // the bits that renamings move, by word
	ofBit      [][]weight      // by bit
	orbits     map[role]uint64 // results of orbitHash
}

// container is an Optional, Seq or Bag. Its first byte is the number of its elements.
type container struct {
	field                  string
	at, data, elementBytes int
	of                     map[string][]weight // by element
}

// atom is a bit, or an element of a container.
type atom struct {
	index   int    // of the bit or container
	element string // empty for a bit
}

// weight is what an atom adds to the key of a member.
type weight struct {
	set, member int
	value       uint64
}

const (
	fills       = 4       // values of the other bytes with which a bit is tried
	maxOrbit    = 1 << 12 // atoms with larger orbits are ignored
	maxElements = 1 << 14 // remembered for each container
)

// newSortKeys finds the containers of the state, and the weights of all other bits.
func newSortKeys(c *Canonizer) *sortKeys {
	k := &sortKeys{c: c, plain: make([]uint64, len(c.work)), ofBit: make([][]weight, 64*len(c.work))}
	k.orbits, k.ones = map[role]uint64{}, make([]uint64, len(c.work))
	k.fields = make([]string, c.m.StateBytes)
	k.add(c.m.Spec.State, "state", 0)
	for bit := range k.ofBit {
		if k.fields[bit/8] != "" {
			k.ofBit[bit] = k.weights(atom{index: bit})
		}
		if k.ofBit[bit] != nil {
			k.plain[bit/64] |= 1 << (bit % 64)
		}
	}
	return k
}

// add finds the containers in a part of the state, and its other fields.
func (k *sortKeys) add(t reflect.Type, field string, at int) {
	ignored := slices.Contains(k.c.m.IgnoredKeys, field)
	isSeq := machine.CollectionOf(t) == machine.Seq // also the inside of a Bag
	switch {
	case isSeq, machine.IsOptional(t):
		data := t.Field(1)
		if isSeq {
			data.Type = data.Type.Elem()
		}
		if size := int(data.Type.Size()); size > 0 && !ignored {
			k.containers = append(k.containers, container{field, at, at + int(data.Offset), size, map[string][]weight{}})
		}
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			k.add(f.Type, field+"."+f.Name, at+int(f.Offset))
		}
	case t.Kind() == reflect.Array:
		for i := range t.Len() {
			k.add(t.Elem(), field, at+i*int(t.Elem().Size()))
		}
	default:
		identifier := t.PkgPath() != "" && slices.ContainsFunc(k.c.sets, func(y machine.Symmetry) bool { return y.Member == t })
		for i := range int(t.Size()) {
			machine.Bytes(k.ones)[at+i] = 1
			if !ignored && !identifier {
				k.fields[at+i] = field
			}
		}
	}
}

// misleading returns the fields whose keys differ between a state and its renaming by more than their order. If
// it finds none, it returns all fields with keys.
func (k *sortKeys) misleading(state, renamed []uint64) (fields []string) {
	var all []string
	for bit, weights := range k.ofBit {
		if weights != nil {
			all = append(all, k.fields[bit/8])
		}
	}
	for _, b := range k.containers {
		all = append(all, b.field)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	for _, field := range all {
		if !slices.Equal(k.keysIn(field, state), k.keysIn(field, renamed)) {
			fields = append(fields, field)
		}
	}
	if fields == nil {
		return all
	}
	return fields
}

// keysIn returns the keys that one field contributes, sorted within each set.
func (k *sortKeys) keysIn(field string, words []uint64) [][machine.MaxMembers]uint64 {
	only := slices.Clone(words)
	for i, f := range k.fields {
		if f != field && machine.Bytes(k.ones)[i] == 1 {
			machine.Bytes(only)[i] = 0
		}
	}
	for _, b := range k.containers {
		if b.field != field {
			machine.Bytes(only)[b.at] = 0
		}
	}
	keys := make([][machine.MaxMembers]uint64, len(k.c.sets))
	k.compute(only, keys)
	for set := range keys {
		slices.Sort(keys[set][:])
	}
	return keys
}

// WithoutKeys returns a copy of m that derives no keys from the fields in a [machine.Fault.Keys].
func WithoutKeys(m *machine.Machine, fields []string) *machine.Machine {
	n := *m
	n.IgnoredKeys = slices.Concat(m.IgnoredKeys, fields)
	return &n
}

// compute sets the keys of all members of all sets.
func (k *sortKeys) compute(words []uint64, keys [][machine.MaxMembers]uint64) {
	clear(keys)
	add := func(all []weight) {
		for _, w := range all {
			keys[w.set][w.member] += w.value
		}
	}
	for i, word := range words {
		for rest := word & k.plain[i]; rest != 0; rest &= rest - 1 {
			add(k.ofBit[64*i+bits.TrailingZeros64(rest)])
		}
	}
	state := machine.Bytes(words)
	for i, b := range k.containers {
		for n := range int(state[b.at]) {
			element := state[b.data+n*b.elementBytes:][:b.elementBytes]
			all, known := b.of[string(element)]
			if !known {
				if len(b.of) == maxElements {
					clear(b.of)
				}
				all = k.weights(atom{i, string(element)})
				b.of[string(element)] = all
			}
			add(all)
		}
	}
}

// weights returns the weights of the members in an atom, or nil if renaming does not map it to atoms.
func (k *sortKeys) weights(a atom) (all []weight) {
	for set, y := range k.c.sets {
		values := make([]uint64, y.Members)
		for member := range values {
			values[member] = k.orbitHash(a, set, member)
			if values[member] == 0 {
				return nil
			}
		}
		common := mostCommon(values) // subtracting it leaves few weights
		for member, v := range values {
			if v != common {
				all = append(all, weight{set, member, v - common})
			}
		}
	}
	return all
}

// mostCommon returns the smallest of the most frequent values.
func mostCommon(values []uint64) (common uint64) {
	count := map[uint64]int{}
	for _, v := range slices.Sorted(slices.Values(values)) {
		count[v]++
		if count[v] > count[common] {
			common = v
		}
	}
	return common
}

// role is a member of a set in an atom.
type role struct {
	atom
	set, member int
}

// hash must be the same in all processes, since they share representatives through files.
func (r role) hash() uint64 {
	h := uint64(r.index*machine.MaxMembers + r.member + 1)
	for _, b := range []byte(r.element + "..") {
		h = (h ^ h>>29 ^ uint64(b)<<32) * 0x9e3779b97f4a7c15
	}
	return h ^ h>>32
}

// orbitHash returns a hash of all renamings of an atom and a member, or 0 if one of them is no atom.
func (k *sortKeys) orbitHash(a atom, set, member int) (sum uint64) {
	orbit := []role{{a, set, member}}
	if known, ok := k.orbits[orbit[0]]; ok {
		return known
	}
	seen := map[role]bool{orbit[0]: true}
	for i := 0; i < len(orbit); i++ {
		sum += orbit[i].hash()
		for by, y := range k.c.sets {
			for _, to := range generators(y.Members) {
				renamed, ok := k.renamed(orbit[i].atom, by, &to)
				if !ok || len(orbit) > maxOrbit {
					return 0
				}
				next := role{renamed, set, orbit[i].member}
				if by == set {
					next.member = int(to[next.member])
				}
				if !seen[next] {
					seen[next] = true
					orbit = append(orbit, next)
				}
			}
		}
	}
	if len(k.orbits) > maxElements {
		clear(k.orbits)
	}
	for _, r := range orbit {
		k.orbits[r] = sum
	}
	return sum
}

// generators returns an exchange and a rotation. Together they give all renamings of n members.
func generators(n int) [2][machine.MaxMembers]uint8 {
	exchange, rotation := identity, identity
	exchange[0], exchange[n-1] = uint8(n-1), 0
	for i := range n {
		rotation[i] = uint8((i + 1) % n)
	}
	return [...][machine.MaxMembers]uint8{exchange, rotation}
}

// renamed returns the atom into which a renaming turns a, or false if there is not exactly one.
func (k *sortKeys) renamed(a atom, set int, to *[machine.MaxMembers]uint8) (b atom, ok bool) {
	defer func() { _ = recover() }() // the state is unreachable, so the spec may reject it
	k.c.to[set] = *to
	if a.element != "" {
		return k.renamedElement(a, set)
	}
	return k.renamedBit(a, set)
}

// renamedElement applies the current renaming of a set to a state with only one element in one container.
func (k *sortKeys) renamedElement(a atom, set int) (b atom, ok bool) {
	state := machine.Bytes(k.c.work)
	clear(state)
	state[k.containers[a.index].at] = 1
	copy(state[k.containers[a.index].data:], a.element)
	k.c.rename(set, k.c.work)
	elements := 0
	for i, x := range k.containers {
		elements += int(state[x.at])
		if state[x.at] > 0 {
			b = atom{i, string(state[x.data:][:x.elementBytes])}
		}
	}
	return b, elements == 1
}

// renamedBit applies the current renaming of a set to pairs of states that differ only in one bit.
func (k *sortKeys) renamedBit(a atom, set int) (b atom, ok bool) {
	c := k.c
	with, without := c.work, c.best
	// The bit must move to the same place, and keep its value, whatever the other fields contain.
	for fill := range uint64(fills) {
		for i, ones := range k.ones {
			with[i], without[i] = fill*ones, fill*ones
		}
		with[a.index/64] |= 1 << (a.index % 64)
		without[a.index/64] &^= 1 << (a.index % 64)
		c.rename(set, with)
		c.rename(set, without)
		index, moved := -1, 0
		for i := range with {
			moved += bits.OnesCount64(with[i] ^ without[i])
			if gained := with[i] &^ without[i]; gained != 0 {
				index = 64*i + bits.TrailingZeros64(gained)
			}
		}
		if moved != 1 || index < 0 || fill > 0 && index != b.index {
			return b, false
		}
		b.index = index
	}
	return b, true
}
