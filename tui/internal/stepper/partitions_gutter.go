package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// The table of the Partitions pane has a row for each task. Messages between tasks are drawn as arrows in the
// gutter, a narrow column to the right of the task numbers.

// crossing describes the arrows to draw for a message: from one task to one or more tasks.
type crossing struct {
	from int // the sending task, or -1 if the sender is outside the module
	to   []int
}

// noCrossing means that there is no message. The zero value cannot be used, because 0 is a valid task.
var noCrossing = crossing{from: -1}

// crossing returns the message to draw as an arrow for a journal entry, which may be nil. For a hop or an append, that
// is the message being sent. For the start of an event, it is the hop that led there.
func (t *Travel) crossing(e *journal.Entry) (c crossing, ok bool) {
	if e == nil {
		return noCrossing, false
	}
	switch e.Kind {
	case journal.Event:
		if e = t.Visible.ByID(e.Cause); e == nil || e.Kind != journal.Hop {
			return noCrossing, false
		}
		return crossing{e.Task, []int{e.To}}, true
	case journal.Append:
		return crossing{t.Visible.sender(e), []int{e.Task}}, true
	case journal.Hop:
		c = crossing{e.Task, []int{e.To}}
		for _, other := range t.Visible.sentWith(e) {
			c.to = append(c.to, other.To)
		}
		return c, true
	}
	return noCrossing, false
}

// sender returns the task that made the append e. It returns -1 if the append came from outside the module, for example
// from a client.
func (s Entries) sender(e *journal.Entry) int {
	cause := s.ByID(e.Cause)
	if cause == nil || cause.ID >= e.ID || cause.Module != e.Module || !HasTask(cause) {
		return -1
	}
	return cause.Task
}

// sentWith returns the hops that were sent together with hop e, by the same statement in the same event. For example,
// AllPartition sends one hop to every task. Only the hops that precede e in the journal are returned.
func (s Entries) sentWith(e *journal.Entry) []*journal.Entry {
	var out []*journal.Entry
	origin := func(h *journal.Entry) [4]any { return [4]any{h.Event, h.Task, h.At, h.Why} }
	for id := e.ID - 1; e.At != ""; id-- {
		h := s.ByID(id)
		if h == nil || h.Kind != journal.Hop || origin(h) != origin(e) {
			break
		}
		out = append(out, h)
	}
	return out
}

// manyTasks is the smallest task count at which the rows of idle tasks are collapsed.
const manyTasks = 16

// shownTasks returns the task numbers to display, one per row.
//
// If collapseIdle is true, consecutive idle tasks are replaced by one negative number. For example, [0, -3, 4] means
// task 0, three idle tasks, and task 4.
func shownTasks(m *journal.Module, t *Travel, collapseIdle bool) []int {
	var out []int
	touched := t.touched[m.Name]
	for task := range m.Tasks {
		switch n := len(out); {
		case !collapseIdle || touched[task]:
			out = append(out, task)
		case n > 0 && !touched[task-1] && out[n-1] < 0:
			out[n-1]--
		case n > 0 && !touched[task-1]:
			// Collapse this idle task and the previous one into a single row. A value of -n stands for n idle tasks.
			out[n-1] = -2
		default:
			out = append(out, task)
		}
	}
	return out
}

// inView returns the tasks to draw when the pane is scrolled to row top and is h rows high. If message c involves
// off-screen tasks, they are pinned to the pane's edges.
func inView(lanes []int, top, h int, c crossing) []int {
	visible := slices.Clone(lanes[top:min(top+h, len(lanes))])
	if len(visible) == len(lanes) || len(visible) < 4 {
		return visible
	}
	var above, below []int
	for _, task := range append([]int{c.from}, c.to...) {
		switch i := slices.Index(lanes, task); {
		case i < 0 || i >= top && i < top+len(visible):
		case i < top:
			above = append(above, task)
		default:
			below = append(below, task)
		}
	}
	// Pin the off-screen tasks to the top and bottom edges. Limit their number, so that they do not cover the current
	// row in the middle.
	limit := len(visible) / 4
	slices.Sort(above)
	slices.Sort(below)
	above, below = slices.Compact(above), slices.Compact(below)
	copy(visible, above[:min(len(above), limit)])
	if n := min(len(below), limit); n > 0 {
		copy(visible[len(visible)-n:], below[:n])
	}
	return visible
}

// gutter draws a vertical arrow from a message's sender to its receivers. It returns one piece of the arrow, possibly
// "", for each task in lanes.
func gutter(lanes []int, c crossing) []string {
	out := make([]string, len(lanes))
	from := slices.Index(lanes, c.from)
	first, last := from, from
	isReceiver := make([]bool, len(lanes))
	for _, task := range c.to {
		i := slices.Index(lanes, task)
		if i < 0 {
			continue
		}
		isReceiver[i] = true
		if from < 0 {
			out[i] = draw.AppendGlyph
			continue
		}
		first, last = min(first, i), max(last, i)
	}
	switch {
	case from < 0:
		return out
	case first == last:
		if isReceiver[from] {
			out[from] = draw.SameTaskGlyph
		}
		return out
	}
	for i := first; i <= last; i++ {
		up, down := i > first, i < last
		switch {
		case i == from && up && down:
			out[i] = "┤"
		case i == from && up:
			out[i] = "┘"
		case i == from:
			out[i] = "┐"
		case !isReceiver[i]:
			out[i] = "│"
		case up && down:
			out[i] = "├"
		case up:
			out[i] = "└"
		default:
			out[i] = "┌"
		}
		if isReceiver[i] {
			out[i] += "▶"
		}
	}
	return out
}
