package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// arrowKind is how an arrow of a sequence chart is drawn.
type arrowKind int

const (
	solidArrow  arrowKind = iota
	lostArrow             // red, with a cross instead of a tip
	doubleArrow           // a duplicate
	dashedArrow           // still in flight
)

// tipLength is the length of the tip of an arrow in points.
const tipLength = 7

// kindTo returns the kind of the arrow that leads to one of the receivers of a message.
func (a *arrow) kindTo(receiver int) arrowKind {
	switch {
	case receiver == a.lostBy:
		return lostArrow
	case a.duplicate || slices.Contains(a.redelivered, receiver):
		return doubleArrow
	}
	return solidArrow
}

// arrowLegend explains the kinds of derived arrows in the chart, or returns "" if there are none. If a spec does not
// draw its steps, mc derives arrows from the elements that they add to collections and use (Step.Flow).
func (s *svgWriter) arrowLegend() string {
	used := map[arrowKind]bool{}
	for _, a := range s.arrows {
		sentInTrace := a.sender >= 0
		derived := sentInTrace && s.trace.Steps[a.sender].Flow != nil
		if !derived {
			continue
		}
		toOtherLane := a.toLane != s.laneOf[a.sender]
		if a.inFlight() && toOtherLane {
			used[dashedArrow] = true
		}
		for _, receiver := range a.receivers {
			used[solidArrow] = true // its text explains all arrows between steps
			used[a.kindTo(receiver)] = true
		}
	}
	texts := []string{
		solidArrow:  "arrows lead from the step that adds an element to those that use it",
		lostArrow:   "red with a cross: lost",
		doubleArrow: "double: a duplicate",
		dashedArrow: "dashed: still in flight",
	}
	var parts []string
	for kind, text := range texts {
		if used[arrowKind(kind)] {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, "; ")
}

// arrowElements returns the SVG elements for all messages. An arrow goes down from the sending step to each later step
// that receives it. A call, or a message that is still in flight, has no such step: its arrow is horizontal, and is
// left out if it would stay within one lane.
func (s *svgWriter) arrowElements() string {
	var b strings.Builder
	for _, a := range s.arrows {
		if a.sender < 0 { // sent before the trace starts
			continue
		}
		horizontal := arrowEnd{lane: a.toLane, y: s.stepY[a.sender]}
		crossesLanes := a.toLane != s.laneOf[a.sender]
		switch {
		case a.call && crossesLanes:
			b.WriteString(s.arrowElement(a.sender, horizontal, solidArrow))
			if a.reply != "" {
				b.WriteString(s.replyElement(a))
			}
		case a.inFlight() && crossesLanes:
			b.WriteString(s.arrowElement(a.sender, horizontal, dashedArrow))
		}
		for _, receiver := range a.receivers {
			end := arrowEnd{lane: s.laneOf[receiver], y: s.stepY[receiver], clearance: s.dotWidth(receiver) / 2}
			b.WriteString(s.arrowElement(a.sender, end, a.kindTo(receiver)))
		}
	}
	return b.String()
}

// arrowEnd is where an arrow points: at a height on a lane, but clearance points before its centre.
type arrowEnd struct{ lane, y, clearance int }

// arrowElement returns a curved arrow from the dot of a step, in the colour of its lane.
func (s *svgWriter) arrowElement(sender int, end arrowEnd, kind arrowKind) string {
	lane := s.laneOf[sender]
	startX, startY, laneX := s.laneX[lane], s.stepY[sender], s.laneX[end.lane]
	direction := cmp.Compare(end.lane, lane) // of the tip: 1 is to the right, -1 to the left
	bendX := (startX + laneX) / 2
	if end.lane == lane { // it goes around the dots in between, and returns from the right
		direction, bendX = -1, laneX+4*dotRadius
	}
	tipX := laneX - direction*end.clearance
	baseX := tipX - direction*tipLength
	// A cubic Bézier curve from the dot to the base of the tip, with both control points at bendX.
	curve := fmt.Sprintf("M%d %dC%d %d %d %d %d %d", startX, startY, bendX, startY, bendX, end.y, baseX, end.y)

	const halfTip, halfWideTip = 4, 6 // half the height of a tip
	switch kind {
	case lostArrow: // a cross of 10 by 10 pixels replaces the tip
		cross := fmt.Sprintf("M%d %dl10 10m0 -10l-10 10", baseX-5, end.y-5)
		return svgGroup("bad", svgPath("arrow dash", curve), svgPath("arrow cross", cross))
	case doubleArrow: // a thick line with a thin one in the colour of the page on it
		return svgGroup(laneClass(lane), svgPath("arrow twice", curve), svgPath("between", curve),
			svgTip(tipX, end.y, direction, halfWideTip))
	case dashedArrow:
		return svgGroup(laneClass(lane), svgPath("arrow dash", curve), svgTip(tipX, end.y, direction, halfTip))
	}
	return svgGroup(laneClass(lane), svgPath("arrow", curve), svgTip(tipX, end.y, direction, halfTip))
}

// replyElement returns the straight arrow for the reply to a call, just below the call. It leads from the lane that
// was called back to the dot of the calling step, call.sender.
func (s *svgWriter) replyElement(call *arrow) string {
	const tipHalfHeight = 4
	callerLane := s.laneOf[call.sender]
	direction := cmp.Compare(callerLane, call.toLane) // 1 for right, -1 for left
	const belowCall = tipLength
	y := s.stepY[call.sender] + belowCall
	// The tip touches the edge of the dot, and the line ends where the tip begins.
	tipX := s.laneX[callerLane] - direction*s.dotWidth(call.sender)/2
	line := fmt.Sprintf("M%d %dH%d", s.laneX[call.toLane], y, tipX-direction*tipLength)
	return svgGroup(laneClass(call.toLane), svgPath("arrow", line), svgTip(tipX, y, direction, tipHalfHeight))
}

// svgTip returns a triangle that points at (x, y) in a direction, which is 1 for right or -1 for left.
func svgTip(x, y, direction, halfHeight int) string {
	return svgPath("tip", fmt.Sprintf("M%d %dl%d -%dv%dz", x, y, -direction*tipLength, halfHeight, 2*halfHeight))
}

func svgPath(class, data string) string { return fmt.Sprintf(`<path class="%s" d="%s"/>`, class, data) }

func svgGroup(class string, elements ...string) string {
	return fmt.Sprintf(`<g class="%s">%s</g>`+"\n", class, strings.Join(elements, ""))
}
