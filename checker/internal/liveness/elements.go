package liveness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unsafe"

	"mc/checker/internal/seen"
	"mc/internal/machine"
)

var errTooManyElements = fmt.Errorf("fairness for each element needs more than %d conditions", machine.MaxConditions)

// place remembers the labels of the elements that were last seen at a place of a collection.
type place struct {
	action *machine.Action
	at     [3]int
	recent *[64]recentElement
}

type recentElement struct {
	element string
	label   machine.Label // 0 in an empty slot
}

func (p *place) slot(element []byte) *recentElement {
	var h uint32
	for _, b := range element {
		h = (h + uint32(b)) * 0x9e3779b1
	}
	return &p.recent[h>>26]
}

// SplitByElement prepares the graph for checking properties. It adds the conditions of actions that are fair for each element, once the search has ended and
// the elements are known. The edges of such actions get a class for each element instead of each place.
func (g *Graph) SplitByElement(ctx context.Context) error {
	if !g.byPlace || len(g.m.Init) == 0 {
		return nil
	}
	classOf := map[machine.Move]uint32{}
	state := slices.Clone(g.m.Init[0])
	places := make([]place, len(g.classes))
	for i, c := range g.classes {
		if c.byPlace {
			action, at := g.m.Locate(c.label)
			places[i] = place{&g.m.Actions[action], at, new([64]recentElement)}
		}
	}
	var targets []seen.Ref
	var labels []machine.Label
	for node := range uint32(len(g.at)) {
		if !g.expanded(node) {
			continue
		}
		targets, labels = targets[:0], labels[:0]
		g.set.Read(seen.Ref(node), state)
		for target, c := range g.edges(node) {
			if place := &g.classes[c]; place.byPlace {
				element := places[c].action.ElementBytes(unsafe.Pointer(&state[0]), places[c].at)
				recent := places[c].slot(element)
				if recent.label != 0 && recent.element == string(element) {
					targets, labels = append(targets, seen.Ref(target)), append(labels, recent.label)
					continue
				}
				move := g.m.Move(state, place.label)
				var ok bool
				if c, ok = classOf[move]; !ok {
					c = uint32(len(g.classes))
					classOf[move] = c
					g.classes = append(g.classes, class{move: move, label: machine.Label(len(g.classOf))})
					g.classOf = append(g.classOf, c) // for a label that the machine does not use
				}
				*recent = recentElement{string(element), g.classes[c].label}
			}
			targets, labels = append(targets, seen.Ref(target)), append(labels, g.classes[c].label)
		}
		if len(classOf) > machine.MaxConditions {
			return errTooManyElements
		}
		if ctx.Err() != nil {
			return Unchecked(context.Cause(ctx))
		}
		g.Write(0, seen.Ref(node), targets, labels)
		g.streams[0].edges -= uint64(len(targets))
	}
	// The order of nodes depends on the workers, but that of conditions must not.
	moves := slices.SortedFunc(maps.Keys(classOf), func(a, b machine.Move) int {
		return strings.Compare(fmt.Sprintf("%#v", a), fmt.Sprintf("%#v", b))
	})
	g.byPlace, g.declared = false, g.m.Conditions(moves...)
	return nil
}
