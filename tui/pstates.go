package tui

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// pstatesView shows a PState as trees, one for each task that holds something, with what was
// written just now marked.
type pstatesView struct {
	draw.Scroll
	pick   draw.Selection
	ways   []way // as drawn last: where each row leads
	object int
	// all says that long maps are not shortened.
	all bool
}

// way is a place in a PState: that of a task as a whole, or what a path of keys leads to.
type way struct {
	task int
	path []any
}

// selected is where the selected row leads.
func (v *pstatesView) selected() way {
	if v.pick.Row >= 0 && v.pick.Row < len(v.ways) {
		return v.ways[v.pick.Row]
	}
	return way{task: -1}
}

// turnTo shows the PState that an entry writes or reads.
func (v *pstatesView) turnTo(t *travel) {
	e := t.here()
	if e == nil || e.Kind != journal.Write && e.Kind != journal.Select && e.Kind != journal.Unchanged {
		return
	}
	if m := t.module(""); m != nil {
		if i := slices.Index(pstateNames(m), e.Object); i >= 0 {
			v.object = i
		}
	}
}

func pstateNames(m *journal.Module) []string {
	var out []string
	for _, name := range m.Objects() {
		if m.PStates[name] != nil {
			out = append(out, name)
		}
	}
	return out
}

// Render draws the trees.
func (v *pstatesView) Render(w, h int, t *travel) []string {
	m := t.module("")
	if m == nil {
		return draw.Wrap(nothingYet(t), w)
	}
	names := pstateNames(m)
	if len(names) == 0 {
		return draw.Wrap(m.Name+" has no PStates.", w)
	}
	p := m.PStates[names[v.object%len(names)]]
	header := p.Name
	if isTestPState(m.Name) {
		header = m.Name
	}
	if len(names) > 1 {
		header += fmt.Sprintf(" · %d of %d, o for next", v.object%len(names)+1, len(names))
	}
	steps := stepLines(t, w, h/3)
	body := max(1, h-1-len(steps))
	var rows []string
	at, to := -1, -1
	for _, how := range []density{roomy, dense} {
		if len(p.Tasks) > body {
			how = crowded
		}
		if rows, at, to = v.rows(p, t, w, how); len(rows) <= body || how == crowded {
			break
		}
	}
	if len(rows) == 0 {
		return append([]string{draw.Muted.Render(draw.Truncate(header, w)), "", "Empty on all tasks.", ""}, steps...)
	}
	v.FollowRange(t.n, at, to, len(rows), body)
	v.pick.Follow(&v.Scroll, t.n, at, len(rows), body)
	for i := v.Top; i < min(v.Top+body, len(rows)); i++ {
		if rows[i] == "" {
			rows[i] = taskLine(p, v.ways[i].task, t.keys)
		}
	}
	seen := v.pick.Mark(v.Visible(rows, w, body), v.Top, at)
	if len(steps) > 0 {
		seen = append(seen, make([]string, max(0, min(1, body-len(seen))))...)
	}
	return slices.Concat([]string{draw.Muted.Render(draw.Truncate(header, w))}, seen, steps)
}

// density says how much room tasks get besides the one of the entry.
type density int

const (
	roomy   density = iota // all of them are trees
	dense                  // what fits in one row has one
	crowded                // all have one row, which is "" until it is seen: there may be thousands
)

// rows draws the tasks that hold something, and the one where something is written or read; what was
// written is in the rows from at to to, -1 for none.
func (v *pstatesView) rows(p *journal.PState, t *travel, w int, how density) (rows []string, at, to int) {
	at, to, v.ways = -1, -1, nil
	e := t.here()
	tasks := maps.Clone(p.Tasks)
	read := e != nil && e.Kind == journal.Select && e.Object == p.Name
	if read {
		tasks[e.Task] = p.Tasks[e.Task]
	}
	for _, task := range slices.Sorted(maps.Keys(tasks)) {
		here := e != nil && e.Task == task && (hasTask(e) || isTestPState(e.Module))
		tr := valueview.Tree{Width: w, Gutter: "  ", All: v.all, Limit: mostInTree, MoreHint: " (f to expand)", Keys: t.keys}
		if v.all {
			tr.MoreHint = " (enter to show all)"
		}
		if here && e.Kind == journal.Write && e.Object == p.Name {
			tr.Write = e
		}
		empty := valueview.IsEmpty(tasks[task]) || tasks[task] == nil
		if empty && tr.Write == nil && !(here && read) {
			continue
		}
		if !here && how != roomy {
			line := ""
			if how == dense {
				line = taskLine(p, task, t.keys)
			}
			if draw.Width(line) <= w {
				rows, v.ways = append(rows, line), append(v.ways, way{task: task})
				continue
			}
		}
		head := taskHead(p, task, here, here && read)
		if e != nil && isTestPState(e.Module) {
			head = aloneHead(here && read)
		}
		rows, v.ways = append(rows, head), append(v.ways, way{task: task})
		if tr.Build(tasks[task]); len(tr.Rows) == 0 || empty && tr.Write == nil {
			tr.Rows, tr.Paths = []string{draw.Muted.Render("  empty")}, [][]any{nil}
		}
		if tr.WriteRow >= 0 {
			at, to = len(rows)+tr.WriteRow, len(rows)+max(tr.WriteRow, tr.WriteEnd)
		} else if here {
			at, to = len(rows)-1, len(rows)-1
		}
		rows = append(rows, tr.Rows...)
		for _, path := range tr.Paths {
			v.ways = append(v.ways, way{task, path})
		}
	}
	return rows, at, to
}

// mostInTree is how many elements of a collection are drawn on demand: what has more is opened for itself.
const mostInTree = 1000

// taskLine is a task with all that it holds, in one row.
func taskLine(p *journal.PState, task int, keys *valueview.KeyColors) string {
	return draw.Pad(taskHead(p, task, false, false), len("task 10")) + "  " + keys.Format(p.Tasks[task])
}

// aloneHead stands above what a TestPState holds.
func aloneHead(read bool) string {
	if read {
		return "whole value" + draw.Arrow.Render(" · read here")
	}
	return "whole value"
}

func taskHead(p *journal.PState, task int, here, read bool) string {
	head := "task " + strconv.Itoa(task)
	if here {
		head = draw.Current.Render(head)
	}
	if p.Uncommitted(task) {
		head += draw.Muted.Render(" · uncommitted")
	}
	if read {
		head += draw.Arrow.Render(" · read by a client")
	}
	return head
}
