package stepper

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// This file arranges the boxes of the Partitions pane, and chooses the tasks that get one. boxes_contents.go fills a
// box, and boxes_arrows.go draws the messages between boxes.

// The limits of a box's size, including its border.
const (
	minBoxWidth   = 26 // narrower boxes would cut most records before their first value
	roomyBoxWidth = 28 // the minimum if some tasks get no box anyway
	goodBoxWidth  = 44 // additional width is worth less than additional height
	maxBoxWidth   = 64
	minBoxHeight  = 5
)

// A grid places equally sized boxes in rows. Below the first, third and each further odd row lies a channel, which is a
// line for arrows. Every box therefore touches one channel. If there are several channels, a trunk at the left edge
// connects them.
type grid struct {
	columns, rows       int
	boxWidth, boxHeight int
}

// newGrid returns the best grid for n boxes in w by h cells, where a box needs at most tallest lines. If n boxes do not
// fit, the grid holds as many as possible, which may be none.
func newGrid(n, tallest, w, h int) grid {
	if g := bestGrid(n, minBoxWidth, tallest, w, h); g.capacity() >= n {
		return g
	}
	if w < 2*roomyBoxWidth { // a hop needs two boxes
		return bestGrid(n, minBoxWidth, tallest, w, h)
	}
	return bestGrid(n, roomyBoxWidth, tallest, w, h)
}

// bestGrid returns the grid with the most boxes, up to n, and among those the one with the most useful space per box.
func bestGrid(n, narrowest, tallest, w, h int) (best grid) {
	rank := func(g grid) []int {
		return []int{min(n, g.capacity()), min(g.boxWidth, goodBoxWidth) * (g.boxHeight - 2)}
	}
	for rows := 1; rows <= min(n, h); rows++ {
		g := grid{rows: rows}
		g.columns = min((n+rows-1)/rows, (w-g.left())/narrowest)
		g.boxHeight = min(tallest, (h-g.channels())/rows)
		if g.columns <= 0 || g.boxHeight < min(tallest, minBoxHeight) || g.columns*(rows-1) >= n {
			continue
		}
		g.boxWidth = min(maxBoxWidth, (w-g.left())/g.columns)
		if slices.Compare(rank(g), rank(best)) > 0 {
			best = g
		}
	}
	return best
}

func (g grid) capacity() int { return g.columns * g.rows }
func (g grid) channels() int { return (g.rows + 1) / 2 }
func (g grid) height() int   { return g.rows*g.boxHeight + g.channels() }

// left returns the number of cells that the trunk takes.
func (g grid) left() int { return min(1, g.channels()-1) }

// renderBoxes draws the pane with a box for each task. It returns nil if not even one box fits.
func (v *PartitionsView) renderBoxes(w, h int, m *journal.Module, t *Travel) []string {
	var active, idle []int
	for task := range m.Tasks {
		if t.Live || t.touched[m.Name][task] {
			active = append(active, task)
		} else {
			idle = append(idle, task)
		}
	}
	if len(active) == 0 {
		active, idle = idle, nil
	}
	under, reserved := v.underBoxes(w, h, m, t)
	tallest := t.routes().tallest[m.Name]
	if t.Live {
		tallest = 2 + (1+maxBoxRecords)*max(2, len(m.Objects()))
		// A line or two remain for failures and gauges, unless that costs a box.
		notes := 1 + h/20
		most := min(m.Tasks, newGrid(m.Tasks, tallest, w, h-reserved).capacity())
		if newGrid(m.Tasks, tallest, w, h-reserved-notes).capacity() >= most {
			reserved += notes
		}
	}
	g := newGrid(len(active), tallest, w, h-reserved)
	if len(idle) > 0 || g.capacity() < len(active) {
		g = newGrid(len(active), tallest, w, h-reserved-1) // one line lists the tasks without a box
	}
	// Where the boxes are too small to show a wrong value, the tasks that led to it get all the room.
	if n := len(t.tasksOfWrong()); n > 0 && n < g.capacity() && g.boxHeight < tallest && v.summary == nil {
		g = newGrid(n, h, w, h-reserved-1)
	}
	if g.capacity() == 0 {
		return nil
	}

	current, at := t.highlighted(), -1
	if current == nil || v.summary != nil || !HasTask(current) {
		current = nil
	} else {
		at = slices.Index(active, current.Task)
	}
	if v.boxed { // the mouse wheel scrolls, which here means to select another task
		v.scrollSelection()
	}
	v.lanes = active
	v.Selection.Follow(new(draw.Scroll), t.Pos, at, len(active), 1)
	message := t.messageOf(current)
	shown := v.boxedTasks(active, g.capacity(), current, message, m, t)

	var lines []string
	for i, row := range slices.Collect(slices.Chunk(shown, g.columns)) {
		boxes := [][]string{draw.Box(nil, g.left(), g.boxHeight)}
		for _, task := range row {
			boxes = append(boxes, v.drawBox(task, g, current, m, t))
		}
		lines = append(lines, draw.Beside(boxes...)...)
		if i%2 == 0 {
			lines = append(lines, "")
		}
	}
	lines = append(lines, make([]string, g.height()-len(lines))...)
	if message != nil {
		message.draw(lines, g, shown, w, t, &v.Animation)
	}
	hidden := slices.DeleteFunc(slices.Clone(active), func(task int) bool { return slices.Contains(shown, task) })
	if len(hidden)+len(idle) > 0 {
		lines = append(lines, draw.Muted.Render(describeUnboxed(hidden, idle, w)))
	}
	if room := h - len(lines) - len(under); t.Live && room > 0 {
		under = append(under, v.liveNotes(w, room, m, t)...)
	}
	return append(lines, under...)
}

// liveNotes returns at most n lines for below the boxes of a live run, which do not shrink to make room.
func (v *PartitionsView) liveNotes(w, n int, m *journal.Module, t *Travel) []string {
	notes := slices.Concat(failures(t, m, w, max(2, n-1), v.CanSkip), fills(m, w, max(2, n)))
	return draw.TruncateLines(slices.DeleteFunc(notes, draw.IsBlank), n, w)
}

// scrollSelection turns scrolling into a move of the selection.
func (v *PartitionsView) scrollSelection() {
	if v.Top != 0 {
		v.Selection.Move(max(-1, min(v.Top, 1)))
		v.Top = 0
	}
}

// underBoxes returns the lines below the boxes, and the number of lines to reserve for them. The gauges and the
// failures each have a fixed number of lines, so that the boxes keep their size while the user steps.
func (v *PartitionsView) underBoxes(w, h int, m *journal.Module, t *Travel) (lines []string, reserved int) {
	add := func(part []string, room int) {
		lines, reserved = append(lines, draw.TruncateLines(part, room, w)...), reserved+room
	}
	if v.Placement != nil {
		workers := drawPlacement(m, v.Placement, w, h/3)
		add(workers, len(workers))
	}
	if !v.HideReplicas {
		replicas := replicaTable(t, m, w, h-minBoxHeight-2)
		add(replicas, len(replicas))
	}
	if t.Live {
		return lines, reserved
	}
	if t.kinds[journal.Phase] || t.kinds[journal.Rows] {
		room := max(2, h/7)
		add(fills(m, w, room), room)
	}
	if len(m.Failing) > 0 {
		room := max(3, h/3)
		add(failures(t, m, w, room-1, v.CanSkip), room)
	}
	if t.AtInitial() || t.AtEnd() { // in between, the sentence would come and go
		skew := v.said(t.Load(m), w, h)
		add(skew, len(skew))
	}
	return lines, reserved
}

// boxedTasks chooses at most n of the active tasks, and returns them in ascending order. It prefers the tasks of the
// current entry, then the other tasks of the current record, and then tasks that hold data. While the user browses, it
// returns the page that has the selected task.
func (v *PartitionsView) boxedTasks(
	active []int, n int, current *journal.Entry, message *message, m *journal.Module, t *Travel,
) []int {
	if len(active) <= n {
		return active
	}
	var chosen []int
	choose := func(tasks ...int) {
		for _, task := range tasks {
			if len(chosen) == n {
				return
			}
			if _, ok := slices.BinarySearch(active, task); ok && !slices.Contains(chosen, task) {
				chosen = append(chosen, task)
			}
		}
	}
	if marked, _ := t.marked(); marked != nil {
		choose(marked.Task)
	}
	if current != nil {
		choose(current.Task)
		if message != nil {
			choose(message.from)
			choose(message.to...)
		}
		choose(t.currentRoute()...)
	}
	for _, e := range slices.Backward(t.recent()) {
		if e.Module == m.Name && (e.Kind == journal.Write || e.Kind == journal.Append) {
			choose(e.Task)
		}
	}
	for _, task := range active {
		if len(chosen) < n && holdsData(m, task) {
			choose(task)
		}
	}
	choose(active...)
	if row := v.Selection.Row; v.Selection.Browsing() && !slices.Contains(chosen, active[row]) {
		first := min(row/n*n, len(active)-n)
		return active[first : first+n]
	}
	slices.Sort(chosen)
	return chosen
}

// drawBox draws the box of one task. current is the entry to highlight, or nil.
func (v *PartitionsView) drawBox(task int, g grid, current *journal.Entry, m *journal.Module, t *Travel) []string {
	name, browsing := "task "+strconv.Itoa(task), v.Selection.Browsing()
	card := draw.NewCard(draw.Title.Render(name))
	if current != nil && current.Task != task {
		current = nil
	}
	switch {
	case browsing && v.SelectedTask() == task, !browsing && current != nil:
		card.Label, card.Style = draw.Current.Render(draw.HereGlyph+" "+name), draw.Key
	case current != nil:
		card.Label = draw.Current.Render(draw.EntryGlyph+" ") + card.Label
	}
	if marked, _ := t.marked(); marked != nil && marked.Task == task && !marked.Stale {
		card.Style = draw.Key
	}
	inside, omitted := t.taskContents(m, task, current, g.boxWidth-draw.CardMargin, g.boxHeight-2)
	card.Note = draw.TrimRight(columns{waits: maxNoteWidth}.waiting(m.Waiting[task], t, &v.Animation))
	if card.Note == "" && omitted > 0 {
		card.Note = draw.Muted.Render(strconv.Itoa(omitted) + " more")
	}
	t.Sampled.annotate(&card, task)
	return card.Render(inside, g.boxWidth, g.boxHeight)
}

// describeUnboxed lists the tasks that have no box, in w cells. It only counts them if the lists are too long.
func describeUnboxed(hidden, idle []int, w int) string {
	describe := func(list func([]int) string) string {
		var parts []string
		if len(hidden) > 0 {
			parts = append(parts, "not shown: "+list(hidden))
		}
		if len(idle) > 0 {
			parts = append(parts, "idle: "+list(idle))
		}
		return strings.Join(parts, " · ")
	}
	hint := ""
	if len(hidden) > 0 {
		hint = " · T for all"
	}
	text := describe(listTasks) + hint
	if draw.Width(text) > w {
		text = describe(func(tasks []int) string { return plural.Count(len(tasks), "task") }) + hint
	}
	return draw.Truncate(text, w)
}

// listTasks formats ascending task numbers, such as "task 3" or "tasks 0, 1, 4–7".
func listTasks(tasks []int) string {
	if len(tasks) == 1 {
		return "task " + strconv.Itoa(tasks[0])
	}
	var parts []string
	for first := 0; first < len(tasks); first++ {
		last := first
		for last+1 < len(tasks) && tasks[last+1] == tasks[last]+1 {
			last++
		}
		part := strconv.Itoa(tasks[first])
		if last > first+1 {
			part, first = part+"–"+strconv.Itoa(tasks[last]), last
		}
		parts = append(parts, part)
	}
	return "tasks " + strings.Join(parts, ", ")
}
