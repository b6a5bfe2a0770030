package webui

import (
	"fmt"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// picture is the chart of a trace, with a lane for each task and time running from left to right. X coordinates are
// percentages, so that the chart fits any width. Y coordinates are pixels.
type picture struct {
	High  int
	Marks []mark
	Hops  []hopLine
	Times []timeLabel
	End   timeLabel
}

// mark is a bar of the chart. Kind is its CSS class.
type mark struct {
	X, Wide percents
	Y, High int
	Kind    string
}

// A hopLine is the chart line for a hop, which is a message from one task to another. A lost hop is drawn as a point.
type hopLine struct {
	X1, X2 percents
	Y1, Y2 int
	Lost   bool
}

// timeLabel is a label on the time axis of the trace chart.
type timeLabel struct {
	X    percents
	Text string
}

type percents float64

func (p percents) String() string { return fmt.Sprintf("%.2f%%", float64(p)) }

// The heights of a lane and of the time axis, in pixels. Both must match trace.css.
const (
	laneHeight = 40
	axisHeight = 24
)

// timeline maps times to X coordinates. It compresses long gaps so that short events stay visible: an event takes
// microseconds, but its retry may start a minute later.
type timeline struct {
	at    []int64
	place []percents
}

func newTimeline(steps []telemetry.Step) *timeline {
	t := &timeline{}
	for _, s := range steps {
		t.at = append(t.at, s.Began, max(s.Began, s.Ended))
	}
	slices.Sort(t.at)
	t.at = slices.Compact(t.at)
	sum := 0.0
	for i, at := range t.at {
		if i > 0 {
			sum += 1 + math.Log2(1+float64(at-t.at[i-1])/1000)
		}
		t.place = append(t.place, percents(sum))
	}
	for i := range t.place {
		t.place[i] *= percents(99 / max(sum, 1)) // leave space for the last mark
	}
	return t
}

func (t *timeline) position(at int64) percents {
	i, _ := slices.BinarySearch(t.at, at)
	return t.place[min(i, len(t.place)-1)]
}

// drawTrace lays out the chart of a trace. The steps must be in chronological order. lost[id] is true if the hop with
// that ID was lost. laneOf returns the chart row for a step.
func drawTrace(steps []telemetry.Step, lost map[uint64]bool, laneOf func(s telemetry.Step) int) picture {
	t := newTimeline(steps)
	var p picture
	events := map[uint64][]telemetry.Step{} // keyed by the ID of the hop that caused the event
	first := steps[0].Began
	for _, s := range steps {
		if s.Kind == trace.Event {
			events[s.Parent] = append(events[s.Parent], s)
		}
		if x := t.position(s.Began); s.Kind == trace.Append || s.Kind == trace.Attempt {
			p.addTimeLabel(x, s.Began-first)
		}
	}
	lanes := 0
	for _, s := range steps {
		lane := laneOf(s)
		lanes = max(lanes, lane+1)
		top := axisHeight + lane*laneHeight
		x, end := t.position(s.Began), t.position(max(s.Began, s.Ended))
		if s.Ended == 0 {
			end = 100
		}
		// Use a minimum width, because a bar of width 0 is invisible.
		m := mark{X: x, Wide: max(end-x, 0.05), Y: top + 10, High: 14, Kind: string(s.Kind)}
		switch s.Kind {
		case trace.Hop:
			p.addHop(s, end, top+17, lost[s.ID], events[s.ID], t, laneOf)
			continue
		case trace.Attempt:
			m.Y, m.High = top+29, 4
		case trace.Append, trace.Pull, trace.Store:
			m.Y, m.High = top+14, 6
		}
		if s.Failed != "" {
			m.Kind += " bad"
		}
		p.Marks = append(p.Marks, m)
	}
	p.High = axisHeight + lanes*laneHeight
	p.End = timeLabel{t.place[len(t.place)-1], formatNanos(t.at[len(t.at)-1] - first)}
	return p
}

func (p *picture) addHop(
	s telemetry.Step, x percents, y int, lost bool, to []telemetry.Step, t *timeline, laneOf func(telemetry.Step) int,
) {
	if lost {
		p.Hops = append(p.Hops, hopLine{X1: x, X2: x, Y1: y, Y2: y, Lost: true})
	}
	for _, e := range to {
		p.Hops = append(p.Hops,
			hopLine{X1: x, X2: t.position(e.Began), Y1: y, Y2: axisHeight + laneOf(e)*laneHeight + 17})
	}
}

// addTimeLabel adds a label to the time axis at position x. It adds nothing if the label would overlap the previous
// label or the right edge.
func (p *picture) addTimeLabel(x percents, since int64) {
	// labelWidth is the space that a label needs in a narrow window, as a percentage of the time axis.
	const labelWidth = 18
	if n := len(p.Times); n > 0 && x-p.Times[n-1].X < labelWidth || x > 100-labelWidth {
		return
	}
	p.Times = append(p.Times, timeLabel{x, formatNanos(since)})
}
