package stepper

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// This file arranges the boxes of the Partitions pane, or chooses lanes instead. boxes_contents.go fills a box, and
// boxes_arrows.go draws the messages between boxes.

// The limits of a box's size, including its border.
const (
	minBoxWidth  = 26 // narrower boxes would cut most records before their first value
	goodBoxWidth = 44 // additional width is worth less than additional height
	maxBoxWidth  = 64
	minBoxHeight = 5
)

// A grid places equally sized boxes in rows. Below the first, third and each further odd row lies a channel, which is a
// line for arrows. Every box therefore touches one channel. If there are several channels, a trunk at the left edge
// connects them.
type grid struct {
	columns, rows       int
	boxWidth, boxHeight int
}

// newGrid returns the grid with the most useful space per box for n boxes in w by h cells, where a box needs at most
// tallest lines. The grid has no capacity if the boxes do not fit.
func newGrid(n, tallest, w, h int) (best grid) {
	space := func(g grid) int { return min(g.boxWidth, goodBoxWidth) * (g.boxHeight - 2) }
	for rows := 1; rows <= min(n, h); rows++ {
		g := grid{rows: rows}
		g.columns = min((n+rows-1)/rows, (w-g.left())/minBoxWidth)
		g.boxHeight = min(tallest, (h-g.channels())/rows)
		if g.capacity() < n || g.boxHeight < min(tallest, minBoxHeight) || g.columns*(rows-1) >= n {
			continue
		}
		g.boxWidth = min(maxBoxWidth, (w-g.left())/g.columns)
		if space(g) > space(best) {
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

// renderTasks draws the tasks as boxes if those have room for the values of the run, and otherwise as lanes.
func (v *PartitionsView) renderTasks(w, h int, m *journal.Module, t *Travel) []string {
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
		if newGrid(m.Tasks, tallest, w, h-reserved-notes).capacity() > 0 {
			reserved += notes
		}
	}
	current, at := t.highlighted(), -1
	if current == nil || v.summary != nil && !t.showsWrong() || !HasTask(current) {
		current = nil
	} else {
		at = slices.Index(active, current.Task)
	}
	if v.boxed { // the mouse wheel scrolls, which here means to select another task
		v.scrollSelection()
	} else {
		v.Top = 0 // the table's position is not a turn of the wheel
	}
	v.lanes = active
	v.Selection.Follow(new(draw.Scroll), t.Pos, at, len(active), 1)

	gridHeight := h - reserved - min(1, len(idle))
	g := newGrid(len(active), tallest, w, gridHeight)
	if !g.holdsValues(tallest, m, t) {
		if t.Live {
			under = append(under, v.liveNotes(w, h/3, m, t)...)
		}
		under = under[:max(0, min(len(under), h-minLaneRows))]
		return append(v.drawLanes(w, h-len(under), current, m, t), under...)
	}
	for _, task := range active { // the boxes grow before they omit anything
		g.boxHeight = max(g.boxHeight, min(fullHeight(m, task), (gridHeight-g.channels())/g.rows))
	}
	lines := v.drawBoxes(g, w, current, m, t)
	if len(idle) > 0 {
		lines = append(lines, draw.Muted.Render(describeTasks("idle", idle, w)))
	}
	if room := h - len(lines) - len(under); t.Live && room > 0 {
		under = append(under, v.liveNotes(w, room, m, t)...)
	}
	return append(lines, under...)
}

// holdsValues reports whether the boxes can show the records and changes of a run without cutting them. The result is
// the same at each position, except that the value which a check has rejected always gets a lane.
func (g grid) holdsValues(tallest int, m *journal.Module, t *Travel) bool {
	if g.capacity() == 0 || t.showsWrong() || t.showsLaterResult() {
		return false
	}
	lines, width := g.boxHeight-2, g.boxWidth-draw.CardMargin
	crowded := g.boxHeight < tallest
	if crowded && lines < 2*len(m.Objects()) { // a value may share its line with the name of its depot or PState
		if s := t.Sampled; s != nil && lines < 2*(len(m.Objects())-len(s.Private)) { // and with a long count
			return false
		}
		width -= len(slices.MaxFunc(m.Objects(), func(a, b string) int { return len(a) - len(b) }))
	}
	return (!crowded || lines >= len(m.Objects())) && t.valuesFit(m.Name, width)
}

// drawBoxes draws a box for each task in v.lanes, and the arrow of the current entry. At the end of a journey, it
// shows the whole route instead.
func (v *PartitionsView) drawBoxes(g grid, w int, current *journal.Entry, m *journal.Module, t *Travel) []string {
	var lines []string
	for i, row := range slices.Collect(slices.Chunk(v.lanes, g.columns)) {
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
	arrow := t.messageOf(current)
	if arrow == nil && current != nil {
		j := t.currentJourney()
		lines[g.boxHeight] = draw.Truncate(" "+j.describe(), w)
		if hops := j.hops(); len(hops) == 1 && j.describe() == "" {
			arrow = t.messageOf(hops[0])
		}
	}
	if arrow != nil {
		arrow.draw(lines, g, v.lanes, w, t, &v.Animation)
	}
	return lines
}

// liveNotes returns at most n lines for below the boxes of a live run, which do not shrink to make room.
func (v *PartitionsView) liveNotes(w, n int, m *journal.Module, t *Travel) []string {
	if t.Sampled != nil { // underBoxes has drawn the problems
		return nil
	}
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
	if t.Sampled != nil {
		problems := t.Sampled.DrawProblems(w, h/2)
		add(problems, len(problems))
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
	card.Label += t.Sampled.label(task)
	card.Note = cmp.Or(t.Sampled.note(task), card.Note, t.Sampled.privateNote())
	return card.Render(inside, g.boxWidth, g.boxHeight)
}

// describeTasks lists tasks after a label, in w cells. It only counts them if the list is too long.
func describeTasks(label string, tasks []int, w int) string {
	text := label + ": " + listTasks(tasks)
	if draw.Width(text) > w {
		text = label + ": " + plural.Count(len(tasks), "task")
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
