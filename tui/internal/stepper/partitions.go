package stepper

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// PartitionsView is the pane that shows the tasks of a module. It draws each task as a box or a lane with its records
// and PState entries, or as a row of a table with its queued events, its load and its depot partitions.
type PartitionsView struct {
	draw.Scroll
	// Selection is the selected lane.
	Selection draw.Selection
	lanes     []int // as drawn last: the task of each row, or how many tasks it stands for
	// CanSkip enables the hint that a failing record can be skipped.
	CanSkip bool
	// Table selects the table instead of the boxes.
	Table bool
	boxed bool // whether boxes or lanes were drawn last
	// HideReplicas omits the replica table.
	HideReplicas bool
	// Placement, if set, adds the threads and workers below the boxes. It is the program that launched the module.
	Placement *SourceFile
	// Object selects the depot to show if not all fit. It is taken modulo the number of depots.
	Object int
	rates  rates
	// standalone draws a TestPState, which has no tasks.
	standalone PStatesView
	// Animation moves messages between the lanes.
	Animation Animation
	// KeyName returns the name of the key variable of the statement at a source position, or "". It may be nil.
	KeyName  func(at string) string
	summary  *summary // shown instead of the current entry, unless nil
	noEvents bool     // the run has no events, so the queue and load columns are omitted
}

// ShowCurrent selects the depot of the record that the current entry belongs to, and closes the summary.
func (v *PartitionsView) ShowCurrent(t *Travel) {
	v.summary = nil
	e := t.Current()
	if e != nil && e.Kind != journal.Ack {
		e = t.Visible.record(e)
	}
	if m := t.Module(""); e != nil && m != nil {
		if i := slices.Index(depotNames(m), e.Object); i >= 0 {
			v.Object = i
		}
	}
}

// ToggleTable switches between the boxes and the table.
func (v *PartitionsView) ToggleTable() {
	v.Table, v.Scroll, v.Selection = !v.Table, draw.Scroll{}, draw.Selection{}
}

func depotNames(m *journal.Module) []string {
	var out []string
	for _, name := range m.Objects() {
		if m.Depots[name] != nil {
			out = append(out, name)
		}
	}
	return out
}

// Render draws the pane in w by h cells.
func (v *PartitionsView) Render(w, h int, t *Travel) []string {
	m := t.Module("")
	if m == nil {
		return ahead(t, w)
	}
	if isTestPState(m.Name) {
		v.lanes = nil
		data := &v.standalone
		data.Scroll, data.Selection = v.Scroll, v.Selection
		lines := data.Render(w, h, t)
		v.Scroll, v.Selection, v.boxed = data.Scroll, data.Selection, false
		return lines
	}
	if !v.Table {
		lines := v.renderTasks(w, h, m, t)
		v.boxed = true
		return lines
	}
	v.boxed = false
	v.noEvents = !t.kinds[journal.Event] && !t.kinds[journal.Hop]
	c := v.columns(m, w)
	c.shrinkUnused(t)
	load := t.Load(m)
	said := v.said(load, w, h)
	under := append(fills(m, w, max(2, h/4)), failures(t, m, w, max(2, h/3), v.CanSkip)...)
	if !v.HideReplicas {
		under = append(replicaTable(t, m, w, h-1-len(said)-len(under)-min(m.Tasks, leastLanes)), under...)
	}
	body := max(1, h-1-len(said)-len(under))

	v.lanes = shownTasks(m, t, m.Tasks > manyTasks)
	if len(v.lanes) > body && m.Tasks <= manyTasks {
		v.lanes = shownTasks(m, t, true)
	}
	at := -1
	if e := t.Current(); e != nil && HasTask(e) && v.summary == nil {
		at = slices.Index(v.lanes, e.Task)
	}
	v.Follow(t.Pos, at, len(v.lanes), body)
	v.Selection.Follow(&v.Scroll, t.Pos, at, len(v.lanes), body)
	var header string
	var rows []string
	if v.summary.processed() {
		header, rows = v.summary.render(inView(v.lanes, v.Top, body, noCrossing), t, w)
	} else {
		header, rows = c.header(m, v.Object, w, v.Selection.Hint(", o for next")), v.drawTable(body, at, m, t, load, c)
	}
	lines := append([]string{header}, v.Selection.Mark(rows, v.Top, at)...)
	if room := body - len(v.lanes); room > 0 && len(said) > 0 {
		said = append([]string{""}, said...)
		body--
	}
	lines = append(lines, said...)
	lines = append(lines, v.more(body-len(v.lanes), m, t, c, w)...)
	if len(under) > 0 && len(lines) > 1+len(v.lanes) && len(lines)+len(under) < h {
		lines = append(lines, "")
	}
	return append(lines, under...)
}

// said is what there is to say of the load, in two lines at most.
func (v *PartitionsView) said(l *Load, w, h int) []string {
	told := l.DescribeSkew(v.KeyName)
	if told == "" {
		return nil
	}
	out := draw.TruncateLines(draw.Wrap(told, w), min(2, h/6), w)
	for i, s := range out {
		out[i] = draw.Warning.Render(s)
	}
	return out
}

// more is what has room below the lanes: how the records lie on them, and how the run went.
func (v *PartitionsView) more(room int, m *journal.Module, t *Travel, c columns, w int) []string {
	var out []string
	for _, d := range c.depots {
		if len(out)+2 <= room {
			if len(out) == 0 {
				out = append(out, "")
			}
			out = append(out, draw.Muted.Render(draw.Truncate(DescribeSpread(d, m.Tasks), w)))
		}
	}
	if t.Sampled != nil || !t.curved(w-nameWidth) || len(out)+len(ratedKinds)+1 > room {
		return out
	}
	return append(append(out, ""), v.charts(t, w)...)
}

const nameWidth = len("records ") // before a chart

// charts are how often records, events and writes came.
func (v *PartitionsView) charts(t *Travel, w int) []string {
	if v.rates.of != t || v.rates.width != w-nameWidth {
		v.rates = newRates(t, w-nameWidth)
	}
	var out []string
	for i, r := range v.rates.all {
		if r.most > 0 {
			out = append(out, draw.Muted.Render(draw.Fit(ratedKinds[i].name, nameWidth))+r.chart(t.cell(w-nameWidth)))
		}
	}
	return out
}

// NoModuleMessage explains why there is no module to show at the position.
func NoModuleMessage(t *Travel) string {
	if t.IsEmpty() {
		return "No run recorded: the program launched no module."
	}
	if len(t.Modules) == 0 {
		return "The program launches no module, so this pane is empty."
	}
	return "No module is running yet. Press → to step forward."
}

// ahead is what there is to see before the first launch: how much is going to happen, and how one gets there.
func ahead(t *Travel, w int) []string {
	if t.Pos > 0 || t.Covered || t.IsEmpty() || len(t.Modules) == 0 {
		return draw.Wrap(NoModuleMessage(t), w)
	}
	count := map[journal.Kind]int{}
	for _, e := range t.All {
		count[e.Kind]++
	}
	var much []string
	for _, k := range []struct {
		kind journal.Kind
		noun string
	}{{journal.Append, "record"}, {journal.Hop, "hop"}, {journal.Write, "write"}, {journal.Print, "print"}} {
		if n := count[k.kind]; n > 0 {
			much = append(much, plural.Count(n, k.noun))
		}
	}
	if n := count[journal.Ask]; n > 0 {
		much = append(much, plural.Count(n, "query call"))
	}
	say := "This is the start of the run."
	if n := len(much); n > 1 {
		say += " It contains " + strings.Join(much[:n-1], ", ") + " and " + much[n-1] + "."
	}
	out := append(draw.Wrap(strings.TrimSpace(say+" "+t.Truncated), w), "")
	for _, k := range [][2]string{
		{"→", "next entry"}, {"]", "next append"}, {"}", "next write"}, {"r", "play the run"},
	} {
		out = append(out, draw.Key.Render(k[0])+"  "+k[1])
	}
	return out
}

// columns are how wide the parts of a lane are: its number, what waits, the load, and the depots. Before those stand
// the mark of the entry, and the gutter.
type columns struct {
	number, waits, bar, count, depot int
	depots                           []*journal.Depot
	unused                           []*journal.Depot // only as wide as their names

	most, busiest int // the most events that a task has had, and the task that has too many, -1 for none
}

const (
	markWidth   = 2
	gutterWidth = 2
	leastLanes  = 4  // rows that the table of replicas leaves to the lanes
	leastDepot  = 20 // cells below which a depot's records say nothing
	wideLanes   = 60 // from here on there is room for numbers and keys
)

func (c columns) before() int {
	w := markWidth + c.number + 1 + gutterWidth + 1
	if c.waits > 0 {
		w += c.waits + 1 + c.bar + 1
	}
	if c.count > 0 {
		w += c.count + 3
	}
	return w
}

// columns divides w cells. Of the depots as many are shown as have room beside each other.
func (v *PartitionsView) columns(m *journal.Module, w int) columns {
	c := columns{number: max(2, len(strconv.Itoa(m.Tasks-1))), waits: 5, bar: 4}
	for _, name := range depotNames(m) {
		c.depots = append(c.depots, m.Depots[name])
	}
	n := len(c.depots)
	if wide := (columns{number: c.number, waits: 10, bar: 6, count: 4, depots: c.depots}); w >= wideLanes &&
		w-wide.before() >= n*leastDepot {
		c = wide
	}
	if v.noEvents {
		c.waits, c.bar, c.count = 0, 0, 0
	}
	if n == 0 {
		return c
	}
	if (w-c.before())/n < leastDepot {
		c.depots = c.depots[v.Object%n : v.Object%n+1]
	}
	c.depot = max(1, (w-c.before())/len(c.depots)-1)
	return c
}

// shrinkUnused gives the width of depots that stay empty for the whole run to the other depots.
func (c *columns) shrinkUnused(t *Travel) {
	spare := 0
	for _, d := range c.depots {
		if w := draw.Width(d.Name); !t.appended[d.Name] && w < c.depot {
			c.unused, spare = append(c.unused, d), spare+c.depot-w
		}
	}
	if used := len(c.depots) - len(c.unused); used > 0 {
		c.depot += spare / used
	} else {
		c.unused = nil
	}
}

func (c columns) widthOf(d *journal.Depot) int {
	if slices.Contains(c.unused, d) {
		return draw.Width(d.Name)
	}
	return c.depot
}

// VisibleDepots returns the depots that are shown at a width of w cells.
func (v *PartitionsView) VisibleDepots(m *journal.Module, w int) []*journal.Depot {
	if v.boxed || v.summary.processed() {
		w = math.MaxInt // the boxes and the summary include every depot
	}
	return v.columns(m, w).depots
}

func (c columns) header(m *journal.Module, object, w int, hint string) string {
	line := draw.Fit("task", markWidth+c.number+1+gutterWidth+1)
	if c.waits > 0 {
		line = draw.Fit(line+draw.Fit("queue", c.waits+1)+"load", c.before())
	}
	total := len(m.Depots)
	for _, d := range c.depots {
		name := d.Name
		if total > len(c.depots) {
			name += fmt.Sprintf(" · %d of %d", object%total+1, total) + hint
		} else if c.widthOf(d)+1 > len(name)+16 {
			name += ", newest first"
		}
		line += draw.Fit(name, c.widthOf(d)) + " "
	}
	if total == 0 {
		line += m.Name + " has no depots"
	}
	return draw.Muted.Render(draw.Truncate(line, w))
}

// drawTable draws the visible rows of the table; at is the row of the entry.
func (v *PartitionsView) drawTable(
	body, at int, m *journal.Module, t *Travel, l *Load, c columns,
) []string {
	way, _ := t.crossing(t.Current())
	if v.summary != nil {
		way = noCrossing
	}
	far := way
	if v.Selection.Focused && v.Selection.Row != at {
		far = noCrossing // the learner looks at other lanes than those
	}
	seen := inView(v.lanes, v.Top, body, far)
	arrows := gutter(seen, way)
	passing := v.Animation.over(seen)
	c.most, c.busiest = l.most(), l.busiest()
	here := -1
	if e := t.Current(); e != nil && HasTask(e) && v.summary == nil {
		here = e.Task
	}
	out := make([]string, len(seen))
	for i, task := range seen {
		arrow := draw.Arrow.Render(draw.Fit(arrows[i], gutterWidth))
		if task < 0 {
			out[i] = "  " + draw.AlignRight("…", c.number) + " " + arrow + " " +
				draw.Muted.Render("no activity on "+plural.Count(-task, "task"))
			continue
		}
		mark, number := "  ", draw.AlignRight(strconv.Itoa(task), c.number)
		if task == here {
			mark, number = draw.Current.Render(draw.HereGlyph)+" ", draw.Current.Render(number)
		}
		waits := c.waiting(m.Waiting[task], t, &v.Animation)
		if p := passing[i]; p != nil {
			arrow = t.keyStyle(p.entry.Key).Render(draw.QueuedGlyph) + " "
			if waits == "" {
				waits = t.keyLabel(p.entry, c.waits)
			}
		}
		out[i] = mark + number + " " + arrow + " "
		if c.waits > 0 {
			out[i] += draw.Fit(waits, c.waits) + " " + c.load(l, task) + " "
		}
		for _, d := range c.depots {
			out[i] += draw.Fit(tail(d.Records[task], t.Current(), t.Keys, c.depot), c.widthOf(d)) + " "
		}
	}
	return out
}

// waiting shows the events that wait for a task, each in the colour of its key, and the key of the first.
func (c columns) waiting(hops []*journal.Entry, t *Travel, f *Animation) string {
	s, n := "", 0
	var first *journal.Entry
	for _, h := range hops {
		if n == mostSigns+mostFlying || f.has(h) {
			continue
		}
		if n++; n <= mostSigns {
			s += t.keyStyle(h.Key).Render(draw.QueuedGlyph)
		}
		if first == nil {
			first = h
		}
	}
	if n > mostSigns {
		return draw.Arrow.Render(draw.QueuedGlyph + strconv.Itoa(len(hops)))
	}
	if room := c.waits - n - 1; n > 0 && room >= 4 {
		s += " " + t.keyLabel(first, room)
	}
	return s
}

// mostSigns is up to how many events have a sign each.
const mostSigns = 3

// keyLabel is the key that a message goes by, in its colour.
func (t *Travel) keyLabel(e *journal.Entry, w int) string {
	if e.Key == nil {
		return ""
	}
	return t.keyStyle(e.Key).Render(brief.Printer{Names: t.Keys.Abbreviate}.Value(e.Key, w))
}

// keyStyle is the colour of a message: that of its key.
func (t *Travel) keyStyle(key any) lipgloss.Style {
	if s, ok := t.Keys.Style(key); ok {
		return s
	}
	return draw.Arrow
}

// load is a bar that is full for the task with the most events.
func (c columns) load(l *Load, task int) string {
	n := 0
	if l != nil && task < len(l.events) {
		n = l.events[task]
	}
	s := draw.Fit(barOf(n, c.most, c.bar), c.bar)
	if c.busiest == task {
		s = draw.Warning.Render(s)
	} else {
		s = draw.Muted.Render(s)
	}
	if c.count == 0 {
		return s
	}
	count := ""
	if n > 0 {
		count = short(n)
	}
	return s + " " + draw.Muted.Render(draw.AlignRight(count, c.count)) + "  "
}

// barOf shows a share of w cells, in halves of a cell. What there is at all is seen.
func barOf(n, most, w int) string {
	if n <= 0 || most <= 0 {
		return ""
	}
	halves := max(1, (n*w*2+most/2)/most)
	return draw.Repeat("━", halves/2) + draw.Repeat("╸", halves%2)
}

// short is a number in four cells.
func short(n int) string {
	switch {
	case n < 10_000:
		return strconv.Itoa(n)
	case n < 1_000_000:
		return strconv.Itoa(n/1000) + "k"
	}
	return strconv.Itoa(n/1_000_000) + "M"
}
