package stepper

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// An arrow leaves a box at a fixed offset, to the right of the box's label and note. It enters a box near the right
// corner. The two ports differ, so an arrow from a box to itself is a loop.
const (
	maxNoteWidth = 11
	exitOffset   = maxNoteWidth + 4
	entryInset   = 4
)

// outside stands for a client or another module, as the sender or receiver of a message.
const outside = -1

// A message is what an arrow between boxes shows: a hop, an append, or a result for a client.
type message struct {
	crossing
	entry *journal.Entry
	party string // the name of the sender or receiver that is outside, if any
}

// messageOf returns the message to draw at the current entry e, or nil. The arrow of a hop remains during the event
// that the hop starts, so that a write is seen together with the values that led to it. e may be nil.
func (t *Travel) messageOf(e *journal.Entry) *message {
	if e == nil {
		return nil
	}
	c, _ := t.crossing(e)
	switch e.Kind {
	case journal.Hop:
		return &message{crossing: c, entry: e}
	case journal.Select, journal.AckReturn:
		return &message{crossing{e.Task, []int{outside}}, e, "client"}
	case journal.Append:
		m := &message{c, e, "client"}
		if c.from != outside {
			m.party = ""
		} else if cause := t.Visible.ByID(e.Cause); cause != nil && cause.Module != "" && cause.Module != e.Module {
			m.party = draw.Truncate(value.Escape(cause.Module), maxNoteWidth)
		}
		return m
	}
	event := e
	if e.Kind != journal.Event {
		event = t.Visible.ByID(e.Event)
	}
	if event == nil {
		return nil
	}
	if hop := t.Visible.ByID(event.Cause); hop != nil && hop.Kind == journal.Hop && hop.Module == e.Module {
		return &message{crossing: crossing{hop.Task, []int{hop.To}}, entry: hop}
	}
	return nil
}

// labels returns the texts that the arrow can carry, from the most to the least detailed.
func (m *message) labels(t *Travel) []string {
	e := m.entry
	if e.Kind == journal.Append {
		return []string{t.Keys.FormatRecord(e.New)}
	}
	if e.Kind == journal.AckReturn {
		return []string{t.Keys.Format(e.New)}
	}
	if e.Kind == journal.Select && e.Why != "" {
		return []string{draw.Failure.Render("✗ the read failed")}
	}
	var named, values []string
	if e.Kind == journal.Hop && e.Key != nil {
		values = append(values, t.Keys.FormatKey(e.Key)) // the key comes first, so that it is cut last
	}
	for i, v := range e.Vals[:min(len(e.Vals), maxBoxEntries)] {
		text := t.Keys.Format(v)
		if i < len(e.Names) {
			if strings.HasPrefix(e.Names[i], "%") { // a microbatch or a function has no value to show
				continue
			}
			text = t.Keys.FormatNamed(e.Names[i], v, valueview.MaxFormatted)
			named = append(named, draw.Muted.Render(draw.OneLine(e.Names[i])+" ")+text)
		}
		if e.Key == nil || !value.Equal(v, e.Key) {
			values = append(values, text)
		}
	}
	if len(values) == 0 {
		values = append(values, draw.Muted.Render(cmp.Or(draw.OneLine(e.Why), "no result")))
	}
	labels := []string{strings.Join(values, " ")}
	if len(named) > 0 {
		labels = slices.Insert(labels, 0, strings.Join(named, "  "))
	}
	if len(m.to) > 1 {
		count := draw.Arrow.Render("to " + plural.Count(len(m.to), "task") + ": ")
		labels = []string{count + labels[0], count + labels[len(labels)-1], labels[len(labels)-1]}
	}
	return labels
}

// A point is a cell of the pane.
type point struct{ x, y int }

// port returns the cell in the border of box i at an offset from its left edge, and the adjacent cell of its channel.
func (g grid) port(i, offset int) (border, channel point) {
	row := i / g.columns
	channel = point{g.left() + i%g.columns*g.boxWidth + offset, row/2*(2*g.boxHeight+1) + g.boxHeight}
	if row%2 == 0 {
		return point{channel.x, channel.y - 1}, channel
	}
	return point{channel.x, channel.y + 1}, channel
}

// path returns the cells of an arrow between two boxes, one of which may be outside. An outside party is at the start
// of the channel, and its name takes partyWidth cells.
func (g grid) path(from, to, partyWidth int) []point {
	var corners []point
	switch entry := g.boxWidth - entryInset; {
	case from == outside:
		end, channel := g.port(to, entry)
		corners = []point{{partyWidth, channel.y}, channel, end}
	case to == outside:
		start, channel := g.port(from, entry)
		corners = []point{start, channel, {partyWidth, channel.y}}
	default:
		start, first := g.port(from, exitOffset)
		end, last := g.port(to, entry)
		corners = []point{start, first, last, end}
		if first.y != last.y {
			corners = []point{start, first, {0, first.y}, {0, last.y}, last, end}
		}
	}
	cells := []point{corners[0]}
	for _, corner := range corners[1:] {
		for p := cells[len(cells)-1]; p != corner; {
			p = point{p.x + cmp.Compare(corner.x, p.x), p.y + cmp.Compare(corner.y, p.y)}
			cells = append(cells, p)
		}
	}
	return cells
}

// The directions in which a line leaves a cell. A set of them is an index into lineGlyphs.
const (
	goesLeft = 1 << iota
	goesRight
	goesUp
	goesDown
)

var (
	lineGlyphs = []rune(" ───┴┘└┴┬┐┌┬│┤├┼") // a line that only goes up or down starts in the border of a box
	arrowheads = map[int]rune{goesLeft: '◀', goesUp: '▲', goesDown: '▼'}
)

func direction(from, to point) int {
	switch {
	case to.x < from.x:
		return goesLeft
	case to.x > from.x:
		return goesRight
	case to.y < from.y:
		return goesUp
	}
	return goesDown
}

// draw adds the message's arrows to lines, which hold the boxes of the shown tasks in w cells.
func (m *message) draw(lines []string, g grid, shown []int, w int, t *Travel, animation *Animation) {
	from := slices.Index(shown, m.from)
	if from < 0 && m.from != outside {
		return
	}
	partyWidth := draw.Width(m.party) + 1
	var paths [][]point
	for to, task := range shown {
		if slices.Contains(m.to, task) {
			paths = append(paths, g.path(from, to, partyWidth))
		}
	}
	if m.to[0] == outside {
		paths = append(paths, g.path(from, outside, partyWidth))
	}
	if len(paths) == 0 {
		return
	}
	cells := traceArrows(paths)
	if animation.has(m.entry) {
		for _, path := range paths {
			cells[path[(len(path)-1)*(animation.frame+1)/(animation.frames+1)]] = []rune(draw.QueuedGlyph)[0]
		}
	}
	channels := map[int][]rune{}
	for _, p := range slices.SortedFunc(maps.Keys(cells), func(a, b point) int { return a.x - b.x }) {
		glyph := cells[p]
		if p.y%(2*g.boxHeight+1) != g.boxHeight {
			lines[p.y] = draw.Overwrite(lines[p.y], p.x, draw.Arrow.Render(string(glyph)))
			continue
		}
		if channels[p.y] == nil {
			channels[p.y] = []rune(draw.Spaces(w))
		}
		channels[p.y][p.x] = glyph
	}
	for y, channel := range channels {
		lines[y] = draw.Arrow.Render(string(channel))
	}
	y := paths[0][1].y // the channel in which the arrow starts
	x, label := placeLabel(m.labels(t), paths, y, w, m.party != "")
	lines[y] = draw.Overwrite(lines[y], x, label)
	if m.party != "" {
		lines[y] = draw.Overwrite(lines[y], 0, draw.Muted.Render(m.party))
	}
}

// traceArrows returns the glyphs of arrows that may share cells.
func traceArrows(paths [][]point) map[point]rune {
	directions, cells := map[point]int{}, map[point]rune{}
	for _, path := range paths {
		for i, p := range path[1:] {
			directions[p] |= direction(p, path[i])
			directions[path[i]] |= direction(path[i], p)
		}
	}
	for p, d := range directions {
		cells[p] = lineGlyphs[d]
	}
	for _, path := range paths {
		end := path[len(path)-1]
		cells[end] = arrowheads[direction(path[len(path)-2], end)]
	}
	return cells
}

// placeLabel chooses one of the labels and its position in the channel at line y, which is w cells wide. It prefers the
// longest straight part of the arrow, and otherwise uses the space beside the arrow. If hasParty is set, the space on
// the left is taken. The label includes a space on either side.
func placeLabel(labels []string, paths [][]point, y, w int, hasParty bool) (x int, label string) {
	var stops []int // the cells at which an arrow starts, turns or ends
	for _, path := range paths {
		for i, p := range path {
			if p.y == y && (i == 0 || i == len(path)-1 || path[i-1].y != path[i+1].y) {
				stops = append(stops, p.x)
			}
		}
	}
	slices.Sort(stops)
	first, last, gap := stops[0], stops[len(stops)-1], 0
	for i := range stops[1:] {
		if stops[i+1]-stops[i] > stops[gap+1]-stops[gap] {
			gap = i
		}
	}
	// Within the arrow, one cell of the line remains on either side of the label.
	within, right, left := stops[gap+1]-stops[gap]-5, w-last-3, first-2
	if hasParty {
		left = 0
	}
	room := max(within, right, left)
	label = labels[len(labels)-1]
	if i := slices.IndexFunc(labels, func(l string) bool { return draw.Width(l) <= room }); i >= 0 {
		label = labels[i]
	}
	label = draw.Truncate(label, room)
	switch width := draw.Width(label); {
	case width <= within:
		x = stops[gap] + 2 + (within-width)/2
	case width <= right:
		x = last + 1
	default:
		x = first - width - 2
	}
	return x, " " + label + " "
}
