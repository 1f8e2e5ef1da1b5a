package liveness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mc/checker/internal/seen"
	"mc/model/machine"
)

var errTooManyElements = fmt.Errorf("fairness for each element needs more than %d conditions", machine.MaxConditions)

// splitByElement adds the conditions of actions that are fair for each element, once the search has ended and
// the elements are known. The edges of such actions get a class for each element instead of each place.
func (g *Graph) splitByElement(ctx context.Context) error {
	if !g.byPlace || len(g.m.Init) == 0 {
		return nil
	}
	classOf := map[machine.Move]uint32{}
	state := slices.Clone(g.m.Init[0])
	var targets []seen.Ref
	var labels []machine.Label
	for node := range uint32(len(g.at)) {
		if !g.expanded(node) {
			continue
		}
		targets, labels = targets[:0], labels[:0]
		g.set.Read(seen.Ref(node), state)
		for target, c := range g.edges(node) {
			if place := g.classes[c]; place.byPlace {
				move := g.m.Move(state, place.label)
				var ok bool
				if c, ok = classOf[move]; !ok {
					c = uint32(len(g.classes))
					classOf[move] = c
					g.classes = append(g.classes, class{move: move, label: machine.Label(len(g.classOf))})
					g.classOf = append(g.classOf, c) // for a label that the machine does not use
				}
			}
			targets, labels = append(targets, seen.Ref(target)), append(labels, g.classes[c].label)
		}
		if len(classOf) > machine.MaxConditions {
			return errTooManyElements
		}
		if ctx.Err() != nil {
			return TooLate(ctx)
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
