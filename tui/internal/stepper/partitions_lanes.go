package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// The Partitions pane draws each task as a row, called a lane. Messages between tasks are drawn as arrows in the
// gutter, a narrow column to the right of the task numbers.

// crossing describes the arrows to draw for a message: from one task to one or more tasks.
type crossing struct {
	from int // the sending task, or -1 if the sender is outside the module
	to   []int
}

// noCrossing means that there is no message. The zero value cannot be used, because 0 is a valid task.
var noCrossing = crossing{from: -1}

// crossing returns the message to draw as an arrow for the current journal entry. For a hop or an append, that is the
// message being sent. For the start of an event, it is the hop that led there.
func (t *Travel) crossing() (c crossing, ok bool) {
	e := t.Current()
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

// sender takes the journal entry of an append, and returns the task that sent the record. It returns -1 if the record
// came from outside the module, for example from a client.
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

// shownTasks returns the task number of each row in the Partitions pane. If collapseIdle is true, n consecutive idle
// tasks share one row, given as -n. For example, [0, -3, 4] means task 0, three idle tasks, and task 4.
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

// inView returns the task rows to draw, normally lanes[top:top+h]. To keep message c visible, its sender and receivers
// are pinned to the top or bottom edge when they scroll out of view.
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
	// The message's sender or receivers may have scrolled out of view. Show them in place of the top and bottom rows.
	// Replace at most a quarter of the rows at each end, so that the current row in the middle stays visible.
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

// gutter draws the arrow from a message's sender to its receivers, beside the task numbers. lanes lists the tasks on
// screen, one per row. The result holds each row's part of the arrow, or "".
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
