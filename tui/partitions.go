package tui

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// partitionsView shows every task of a module: what its depot partitions hold, which events wait
// for it, and where an event goes on.
type partitionsView struct {
	draw.Scroll
	pick   draw.Selection
	lanes  []int // as drawn last: the task of each row, or how many tasks it stands for
	skips  bool  // a record that fails can be skipped
	object int   // which depot is shown, of several that do not fit beside each other
	rates  rates
	flight flight // what goes from lane to lane
	// names is what the statement at a place calls the key that it goes by, "" when that is not known.
	names func(at string) string
}

// turnTo shows the depot of the record that an entry is about, where there is room for one only.
func (v *partitionsView) turnTo(t *travel) {
	e := t.here()
	if e != nil && e.Kind != journal.Ack {
		e = t.story.record(e)
	}
	if m := t.module(""); e != nil && m != nil {
		if i := slices.Index(depotNames(m), e.Object); i >= 0 {
			v.object = i
		}
	}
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

// Render draws the tasks.
func (v *partitionsView) Render(w, h int, t *travel) []string {
	m := t.module("")
	if m == nil {
		return ahead(t, w)
	}
	if isTestPState(m.Name) {
		v.lanes = nil
		return draw.Wrap(m.Name+" is a standalone PState, with no tasks or depots. Press 4 to see its contents.", w)
	}
	c := v.columns(m, w)
	load := t.load(m)
	said := v.said(load, w, h)
	under := append(fills(m, w, max(2, h/4)), failures(t, m, w, max(2, h/3), v.skips)...)
	body := max(1, h-1-len(said)-len(under))

	v.lanes = shownTasks(m, t, m.Tasks > manyTasks)
	if len(v.lanes) > body && m.Tasks <= manyTasks {
		v.lanes = shownTasks(m, t, true)
	}
	at := -1
	if e := t.here(); e != nil && hasTask(e) {
		at = slices.Index(v.lanes, e.Task)
	}
	v.Follow(t.n, at, len(v.lanes), body)
	v.pick.Follow(&v.Scroll, t.n, at, len(v.lanes), body)
	lines := append([]string{c.header(m, v.object, w)}, v.pick.Mark(v.draw(body, at, m, t, load, c), v.Top, at)...)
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
func (v *partitionsView) said(l *load, w, h int) []string {
	told := l.told(v.names)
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
func (v *partitionsView) more(room int, m *journal.Module, t *travel, c columns, w int) []string {
	var out []string
	for _, d := range c.depots {
		if len(out)+2 <= room {
			if len(out) == 0 {
				out = append(out, "")
			}
			out = append(out, draw.Muted.Render(draw.Truncate(spread(d, m.Tasks), w)))
		}
	}
	if !t.curved(w-nameWidth) || len(out)+len(ratedKinds)+1 > room {
		return out
	}
	return append(append(out, ""), v.charts(t, w)...)
}

const nameWidth = len("records ") // before a chart

// charts are how often records, events and writes came.
func (v *partitionsView) charts(t *travel, w int) []string {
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

// nothingYet is what panes show before the first launch.
func nothingYet(t *travel) string {
	if t.empty() {
		return "No run recorded: the program launched no module."
	}
	if len(t.modules) == 0 {
		return "The program launches no module, so this pane is empty."
	}
	return "No module is running yet. Press → to step forward."
}

// ahead is what there is to see before the first launch: how much is going to happen, and how one gets there.
func ahead(t *travel, w int) []string {
	if t.n > 0 || t.covered || t.empty() || len(t.modules) == 0 {
		return draw.Wrap(nothingYet(t), w)
	}
	count := map[journal.Kind]int{}
	for _, e := range t.whole {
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
	out := append(draw.Wrap(strings.TrimSpace(say+" "+t.cut), w), "")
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

	most, busiest int // the most events that a task has had, and the task that has too many, -1 for none
}

const (
	markWidth   = 2
	gutterWidth = 2
	leastDepot  = 20 // cells below which a depot's records say nothing
	wideLanes   = 60 // from here on there is room for numbers and keys
)

func (c columns) before() int {
	w := markWidth + c.number + 1 + gutterWidth + 1 + c.waits + 1 + c.bar + 1
	if c.count > 0 {
		w += c.count + 1
	}
	return w
}

// columns divides w cells. Of the depots as many are shown as have room beside each other.
func (v *partitionsView) columns(m *journal.Module, w int) columns {
	c := columns{number: max(2, len(strconv.Itoa(m.Tasks-1))), waits: 5, bar: 4}
	for _, name := range depotNames(m) {
		c.depots = append(c.depots, m.Depots[name])
	}
	n := len(c.depots)
	if wide := (columns{number: c.number, waits: 10, bar: 6, count: 4, depots: c.depots}); w >= wideLanes &&
		w-wide.before() >= n*leastDepot {
		c = wide
	}
	if n == 0 {
		return c
	}
	if (w-c.before())/n < leastDepot {
		c.depots = c.depots[v.object%n : v.object%n+1]
	}
	c.depot = max(1, (w-c.before())/len(c.depots)-1)
	return c
}

func (v *partitionsView) depots(m *journal.Module, w int) []*journal.Depot {
	return v.columns(m, w).depots
}

func (c columns) header(m *journal.Module, object, w int) string {
	line := draw.Fit("task", markWidth+c.number+1+gutterWidth+1) + draw.Fit("queue", c.waits+1) +
		draw.Fit("load", c.before()-markWidth-c.number-1-gutterWidth-1-c.waits-1)
	total := len(m.Depots)
	for _, d := range c.depots {
		name := d.Name
		if total > len(c.depots) {
			name += fmt.Sprintf(" · %d of %d, o for next", object%total+1, total)
		} else if c.depot+1 > len(name)+16 {
			name += ", newest first"
		}
		line += draw.Fit(name, c.depot) + " "
	}
	if total == 0 {
		line += m.Name + " has no depots"
	}
	return draw.Muted.Render(draw.Truncate(line, w))
}

// draw draws the lanes that are seen; at is the row of the entry.
func (v *partitionsView) draw(
	body, at int, m *journal.Module, t *travel, l *load, c columns,
) []string {
	way, _ := t.crossing()
	far := way
	if v.pick.Focused && v.pick.Row != at {
		far = noCrossing // the learner looks at other lanes than those
	}
	seen := inView(v.lanes, v.Top, body, far)
	arrows := gutter(seen, way)
	passing := v.flight.over(seen)
	c.most, c.busiest = l.most(), l.busiest()
	here := -1
	if e := t.here(); e != nil && hasTask(e) {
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
		waits := c.waiting(m.Waiting[task], t, &v.flight)
		if p := passing[i]; p != nil {
			arrow = t.keyStyle(p.entry.Key).Render(draw.QueuedGlyph) + " "
			if waits == "" {
				waits = t.keyLabel(p.entry, c.waits)
			}
		}
		out[i] = mark + number + " " + arrow + " " + draw.Fit(waits, c.waits) + " " + c.load(l, task) + " "
		for _, d := range c.depots {
			out[i] += draw.Fit(tail(d.Records[task], t.here(), t.keys, c.depot), c.depot) + " "
		}
	}
	return out
}

// waiting shows the events that wait for a task, each in the colour of its key, and the key of the first.
func (c columns) waiting(hops []*journal.Entry, t *travel, f *flight) string {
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
func (t *travel) keyLabel(e *journal.Entry, w int) string {
	if e.Key == nil {
		return ""
	}
	return t.keyStyle(e.Key).Render(draw.Truncate(valueview.Format(e.Key), w))
}

// keyStyle is the colour of a message: that of its key.
func (t *travel) keyStyle(key any) lipgloss.Style {
	if s, ok := t.keys.Style(key); ok {
		return s
	}
	return draw.Arrow
}

// load is a bar that is full for the task with the most events.
func (c columns) load(l *load, task int) string {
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
	return s + " " + draw.Muted.Render(draw.AlignRight(count, c.count))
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

// tail shows a depot partition's records in w cells, the latest first, with what became of them: of
// the latest that is seen even where its value is cut.
func tail(rs []journal.Record, e *journal.Entry, keys *valueview.KeyColors, w int) string {
	var out []string
	used := 0
	room := w - 2 // before the sign
	if len(rs) > 1 {
		room -= 2 // it is said that there are more
	}
	for _, r := range slices.Backward(rs) {
		if used > w {
			break
		}
		left := 64 + 16*w // bytes, of which w cells are seen
		offset, held := fmt.Sprintf("#%d ", r.Offset), keys.Format(value.Beginning(r.Value, &left))
		text := offset + held
		switch {
		case e != nil && e.ID == r.Entry:
			text = draw.Added.Render("+ " + offset + held)
		case r.Skipped: // what did not go well stands in front, where it is not cut off
			text = offset + draw.Muted.Render(draw.SkipGlyph+" ") + held
		case r.Failed != "" && r.Attempts > 1:
			text = offset + draw.Failure.Render("✗"+strconv.Itoa(r.Attempts)+" ") + held
		case r.Failed != "":
			text = offset + draw.Failure.Render("✗ ") + held
		case r.Done:
			text = draw.Truncate(text, room) + draw.Success.Render(" ✓")
		}
		out = append(out, text)
		used += draw.Width(text) + 2
	}
	return strings.Join(out, "  ")
}

// spread says how evenly a depot's records lie on the tasks.
func spread(d *journal.Depot, tasks int) string {
	counts := make([]int, tasks)
	total, on := 0, 0
	for task := range counts {
		if n := d.Count(task); n > 0 {
			counts[task] = n
			total += n
			on++
		}
	}
	if total == 0 {
		return d.Name + " is empty"
	}
	slices.Sort(counts)
	return fmt.Sprintf("%s: %s on %d of %s; max %d, median %d", d.Name, plural.Count(total, "record"), on,
		plural.Count(tasks, "task"), counts[tasks-1], counts[tasks/2])
}
