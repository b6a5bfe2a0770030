package stepper

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// PStatesView is the pane that shows a PState as one tree per task, and highlights the current write.
type PStatesView struct {
	draw.Scroll
	// Selection is the selected row.
	Selection draw.Selection
	ways      []PStatePath // as drawn last: where each row leads
	// Object selects the PState to show. It is taken modulo the number of PStates.
	Object int
	// All expands long collections.
	All bool

	marked *journal.Matches // as drawn last
	marks  *valueview.Marks // its locations
}

// PStatePath is a location in a PState: a task, and the keys that lead to a value in its partition.
type PStatePath struct {
	task int
	path []any
}

// Task returns the task of a location, or -1.
func (p PStatePath) Task() int { return p.task }

// Keys returns the keys and indexes of a location, as values.
func (p PStatePath) Keys() (keys []any) {
	for _, k := range p.path {
		if n, ok := k.(valueview.Index); ok {
			k = int64(n)
		}
		keys = append(keys, k)
	}
	return keys
}

// IsUncommitted reports whether a task has uncommitted writes to a PState.
func (t *Travel) IsUncommitted(module, pstate string, task int) bool {
	p := t.Module(module).PStates[pstate]
	return p != nil && p.Uncommitted(task)
}

// SelectedPath returns the location that the selected row shows.
func (v *PStatesView) SelectedPath() PStatePath {
	if v.Selection.Row >= 0 && v.Selection.Row < len(v.ways) {
		return v.ways[v.Selection.Row]
	}
	return PStatePath{task: -1}
}

// ShowCurrent selects the PState that the current entry reads or writes.
func (v *PStatesView) ShowCurrent(t *Travel) {
	e := t.Current()
	if e == nil || e.Kind != journal.Write && e.Kind != journal.Select && e.Kind != journal.Unchanged {
		return
	}
	v.Show(t, e.Object)
}

// Show selects a PState, if the module has it.
func (v *PStatesView) Show(t *Travel, name string) {
	if m := t.Module(""); m != nil {
		if i := slices.Index(PStateNames(m), name); i >= 0 {
			v.Object = i
		}
	}
}

// PStateNames returns the names of a module's PStates, in the order of m.Objects.
func PStateNames(m *journal.Module) []string {
	var out []string
	for _, name := range m.Objects() {
		if m.PStates[name] != nil {
			out = append(out, name)
		}
	}
	return out
}

// Render draws the pane in w by h cells.
func (v *PStatesView) Render(w, h int, t *Travel) []string {
	m := t.Module("")
	if m == nil {
		return draw.Wrap(NoModuleMessage(t), w)
	}
	names := PStateNames(m)
	if len(names) == 0 {
		return draw.Wrap(m.Name+" has no PStates.", w)
	}
	v.followMarks(t, names)
	p := m.PStates[names[v.Object%len(names)]]
	header := p.Name
	if isTestPState(m.Name) {
		header = m.Name
	}
	if len(names) > 1 {
		header += fmt.Sprintf(" · %d of %d", v.Object%len(names)+1, len(names)) + v.Selection.Hint(", o for next")
	}
	steps := t.StepLines(w, h/3)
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
		steps = t.StepLines(w, h-4)
		return append([]string{draw.Muted.Render(draw.Truncate(header, w)), "", "Empty on all tasks.", ""}, steps...)
	}
	if len(rows) < body { // the path gets the rows that the data leaves
		steps = t.StepLines(w, h-1-len(rows))
		body = h - 1 - len(steps)
	}
	v.FollowRange(t.Pos, at, to, len(rows), body)
	v.Selection.Follow(&v.Scroll, t.Pos, at, len(rows), body)
	for i := v.Top; i < min(v.Top+body, len(rows)); i++ {
		if rows[i] == "" {
			rows[i] = taskLine(p, v.ways[i].task, t.Keys)
		}
	}
	seen := v.Selection.Mark(v.Visible(rows, w, body), v.Top, at)
	if len(steps) > 0 {
		seen = append(seen, make([]string, max(0, min(1, body-len(seen))))...)
	}
	return slices.Concat([]string{draw.Muted.Render(draw.Truncate(header, w))}, seen, steps)
}

// followMarks selects the PState of the marked values when they change, and scrolls to them.
func (v *PStatesView) followMarks(t *Travel, names []string) {
	marked, _ := t.marked()
	if marked != nil && marked != v.marked {
		v.Object, v.marks = max(0, slices.Index(names, marked.PState)), valueview.NewMarks(marked.Locations)
		v.Followed, v.Selection = [2]int{}, draw.Selection{Focused: v.Selection.Focused}
	}
	v.marked = marked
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
func (v *PStatesView) rows(p *journal.PState, t *Travel, w int, how density) (rows []string, at, to int) {
	at, to, v.ways = -1, -1, nil
	e, m := t.highlighted(), t.Module("")
	tasks := maps.Clone(p.Tasks)
	marked, glyph := t.marked()
	markedTask := -1
	if marked != nil && marked.PState == p.Name {
		markedTask, tasks[marked.Task] = marked.Task, p.Tasks[marked.Task]
	}
	read := e != nil && e.Kind == journal.Select && e.Object == p.Name
	if read {
		tasks[e.Task] = p.Tasks[e.Task]
	}
	for _, task := range slices.Sorted(maps.Keys(tasks)) {
		here := e != nil && e.Task == task && (HasTask(e) || isTestPState(e.Module))
		tr := valueview.Tree{Width: w, Gutter: "  ", All: v.All, Limit: mostInTree, Keys: t.Keys}
		tr.MoreHint = v.Selection.Hint(" (f to expand)")
		if v.All {
			tr.MoreHint = v.Selection.Hint(" (enter to show all)")
		}
		if here && e.Kind == journal.Write && e.Object == p.Name {
			tr.Write = e
		}
		if task == markedTask {
			tr.Marks, tr.MarkGlyph = v.marks, glyph
		} else if tr.Write == nil && how != crowded {
			tr.Marks, tr.MarkGlyph = t.recentMarks(partition{m.Name, p.Name, task}, tasks[task]), draw.Changed.Render("~")
		}
		empty := brief.IsEmpty(tasks[task]) || tasks[task] == nil
		concerned := tr.Write != nil || here && read || task == markedTask
		if empty && !concerned {
			continue
		}
		if !here && tr.Marks == nil && how != roomy {
			line := ""
			if how == dense {
				line = taskLine(p, task, t.Keys)
			}
			if draw.Width(line) <= w {
				rows, v.ways = append(rows, line), append(v.ways, PStatePath{task: task})
				continue
			}
		}
		head := taskHead(p, task, here, here && read)
		if isTestPState(m.Name) {
			head = aloneHead(here && read)
		}
		if tr.Marks.Has(nil) {
			head = tr.MarkGlyph + " " + head
		}
		rows, v.ways = append(rows, head), append(v.ways, PStatePath{task: task})
		if tr.Build(tasks[task]); len(tr.Rows) == 0 || empty && tr.Write == nil {
			tr.Rows, tr.Paths = []string{draw.Muted.Render("  empty")}, [][]any{nil}
		}
		if tr.WriteRow >= 0 {
			at, to = len(rows)+tr.WriteRow, len(rows)+max(tr.WriteRow, tr.WriteEnd)
		} else if n := len(tr.MarkRows); n > 0 && (at < 0 || task == markedTask) {
			at, to = len(rows)+tr.MarkRows[0], len(rows)+tr.MarkRows[n-1]
		} else if task == markedTask || here && at < 0 {
			at, to = len(rows)-1, len(rows)-1
		}
		rows = append(rows, tr.Rows...)
		for _, path := range tr.Paths {
			v.ways = append(v.ways, PStatePath{task, path})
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
