package stepper

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// A laneRow is a record, a PState value or a hop in the lane of a task.
type laneRow struct {
	task int
	// mark is one cell or "". place is, for example, $$lists[home]["name"].
	mark, place string
	// top is the place of the top-level entry that the row changes, or "".
	top string
	// value is shown after old, if changed is set. text takes its place in a row that has no single value.
	old, value any
	changed    bool
	isRecord   bool
	text       string
	remark     string
	// entry is the ID of the row's entry, or 0. current is set if that is the current entry.
	entry   int64
	current bool
}

// Limits on the rows of a journey. A microbatch can write thousands of values.
const (
	maxJourneyRows = 64
	// maxSetShown is the size up to which a set is shown with the element that was added or removed.
	maxSetShown = 8
)

// rowsInQuestion returns the rows that must not be cut, in order of importance: the marked values or the later
// result, the current entry, the current record, and its other effects from newest to oldest.
func (t *Travel) rowsInQuestion(current *journal.Entry, j journey, m *journal.Module) (rows []laneRow) {
	marked, glyph := t.marked()
	if marked != nil && m.PStates[marked.PState] != nil {
		for _, location := range marked.Locations[:min(len(marked.Locations), maxBoxEntries)] {
			r := laneRow{task: marked.Task, mark: glyph, place: t.place(marked.PState, location)}
			r.value, _ = brief.At(m.PStates[marked.PState].Tasks[marked.Task], location...)
			if marked == t.wrong && !value.Equal(r.value, t.wrongValue) {
				r.value, r.remark = t.wrongValue, "when checked"
			}
			rows = append(rows, r)
		}
	}
	if current == nil {
		return rows
	}
	if t.showsLaterResult() {
		r, _ := t.rowOf(t.laterResult, j, m)
		r.entry, r.place = t.laterResult.ID, draw.Muted.Render("will return")
		rows = append(rows, r)
	}
	add := func(e *journal.Entry) {
		r, ok := t.rowOf(e, j, m)
		r.entry, r.current = e.ID, e == current
		same := slices.IndexFunc(rows, func(o laneRow) bool {
			return o.mark == glyph && o.task == r.task && o.place == r.place && value.Equal(o.value, r.value)
		})
		switch {
		case !ok || len(rows) == maxJourneyRows:
		case marked != nil && same >= 0 && !rows[same].changed && r.text == "": // the write of the marked value
			r.mark = glyph
			rows[same] = r
		default:
			rows = append(rows, r)
		}
	}
	add(current)
	if len(j) > 0 && j[0] != current && j[0].Kind != journal.Select {
		add(j[0])
	}
	effects := []journal.Kind{journal.Write, journal.Append, journal.AckReturn, journal.Answer}
	for _, e := range slices.Backward(j[min(1, len(j)):]) {
		if e != current && len(rows) < maxJourneyRows && slices.Contains(effects, e.Kind) {
			add(e)
		}
	}
	return rows
}

// rowOf returns the row for an entry of the journey j, if the entry has a value to show.
func (t *Travel) rowOf(e *journal.Entry, j journey, m *journal.Module) (r laneRow, ok bool) {
	switch {
	case e.Kind == journal.Append && m.Depots[e.Object] != nil:
		r = recordRow(e.Task, e.Object, journal.Record{Offset: e.Offset, Value: e.New})
		records := m.Depots[e.Object].Records[e.Task]
		if i := slices.IndexFunc(records, func(r journal.Record) bool { return r.Entry == e.ID }); i >= 0 {
			r = recordRow(e.Task, e.Object, records[i])
		}
	case e.Kind == journal.Read:
		r = recordRow(e.Task, e.Object, journal.Record{Offset: e.Offset, Value: e.New})
	case e.Kind == journal.Write && m.PStates[e.Object] != nil:
		r = t.changeRow(e.Task, m.PStates[e.Object], changeOf(e))
		end := slices.IndexFunc(j, func(o *journal.Entry) bool {
			settles := o.Kind == journal.Commit || o.Kind == journal.Discard
			return settles && o.ID > e.ID && o.Task == e.Task && o.Topology == e.Topology
		})
		if end >= 0 && j[end].Kind == journal.Discard {
			r.remark = "rolled back"
		} else if t.showsWrong() && isMisplaced(e, t.wrong) {
			r.remark = "but read on task " + strconv.Itoa(t.wrong.Task)
		}
	case isResult(e):
		r = laneRow{task: e.Task, place: draw.Muted.Render("returns"), value: e.New}
	case e.Kind == journal.Select && e.Why == "":
		r = laneRow{task: e.Task, mark: draw.Current.Render(draw.HereGlyph), place: t.place(e.Object, e.Path)}
		r.value, r.remark = value.NewList(e.Vals...), "read by a client"
		if len(e.Vals) == 1 {
			r.value = e.Vals[0]
		}
	case e.Kind == journal.Ask:
		r = laneRow{task: e.Task, place: "query " + draw.OneLine(e.Topology), text: t.Describer().arguments(e.Vals)}
	case e.Kind == journal.Hop:
		r = laneRow{task: e.To, place: draw.Arrow.Render(draw.OneLine(e.Why)), text: t.messageOf(e).labels(t)[0]}
	default:
		return r, false
	}
	return r, true
}

func recordRow(task int, depot string, r journal.Record) laneRow {
	row := laneRow{task: task, value: r.Value, isRecord: true}
	row.place = draw.ObjectName(draw.OneLine(depot)) + " #" + strconv.FormatInt(r.Offset, 10)
	row.mark = draw.TrimRight(recordGlyph(r))
	return row
}

// changeRow returns the row for a change in a partition of p.
func (t *Travel) changeRow(task int, p *journal.PState, c brief.Change) laneRow {
	r := laneRow{task: task, mark: draw.Added.Render("+"), value: c.New}
	verb := "added "
	switch {
	case c.Removed:
		r.mark, r.value, r.remark, verb = draw.Failure.Render("-"), c.Old, "removed", "removed "
	case c.Old == nil:
	case c.InSet || value.Equal(c.Old, c.New):
		r.mark, r.remark, verb = draw.Muted.Render("="), "unchanged", "already had "
	default:
		var within []any
		within, r.old, r.value = changedWithin(c.Old, c.New)
		c.Path, r.mark, r.changed = slices.Concat(c.Path, within), draw.Changed.Render("~"), true
	}
	if last := len(c.Path) - 1; c.InSet && last >= 0 {
		r.remark, c.Path = verb+t.Keys.Abbreviate(valueview.Format(c.Path[last])), c.Path[:last]
		r.value, _ = brief.At(p.Tasks[task], c.Path...)
		if brief.Len(r.value) > maxSetShown {
			r.text, r.remark = r.remark, ""
		} else if brief.Len(r.value) == 1 && c.Old == nil && !c.Removed {
			r.remark = "" // the set is that element
		}
	}
	top := min(1, len(c.Path))
	r.top = t.place(p.Name, c.Path[:top])
	r.place = r.top + t.subscripts(c.Path[top:]...)
	return r
}

// place formats a location in a PState as a verdict does.
func (t *Travel) place(pstate string, keys []any) string {
	return draw.ObjectName(draw.OneLine(pstate)) + t.subscripts(keys...)
}

func (t *Travel) subscripts(keys ...any) (text string) {
	for _, key := range keys {
		text += "[" + draw.Truncate(t.Keys.FormatKey(key), maxBoxWidth) + "]"
	}
	return text
}

// countData returns a text such as "4 records, 2 entries", or "" for a task without data.
func countData(m *journal.Module, task int) string {
	records, entries := 0, 0
	for _, d := range m.Depots {
		records += d.Count(task)
	}
	for _, p := range m.PStates {
		if v := p.Tasks[task]; v != nil && !brief.IsEmpty(v) {
			entries += max(1, brief.Len(v))
		}
	}
	var counts []string
	if records > 0 {
		counts = append(counts, plural.Count(records, "record"))
	}
	if entries > 0 {
		counts = append(counts, CountEntries(entries))
	}
	return strings.Join(counts, ", ")
}

// otherRows returns at most n rows of a task that are not in question, and counts the further
// ones. Recent changes come first, then the other entries, and then the records, from the newest.
// shown reports whether a place, or a part of it, is in the lane already.
func (t *Travel) otherRows(
	m *journal.Module, task, n int, shown func(place string) bool,
) (rows []laneRow, omitted int) {
	var changes, entries, records []laneRow
	add := func(list *[]laneRow, r laneRow) {
		if shown(r.place) {
			omitted--
		} else {
			*list = append(*list, r)
		}
	}
	// Formatting rows takes most of a frame's time, so an object offers only as many as can still get a line. If the
	// lane shows some of its rows already, it offers enough to find those, which must not count as omitted.
	offered := func(name string) int {
		if shown(draw.OneLine(name)) {
			return n + maxBoxEntries
		}
		return max(0, n-len(entries))
	}
	for _, name := range PStateNames(m) {
		p, styled := m.PStates[name], t.place(name, nil)
		v := p.Tasks[task]
		var keys []any
		for _, c := range t.recentChanges(partition{m.Name, name, task}, v) {
			if len(c.Path) > 0 && !shown(styled+t.subscripts(c.Path...)) {
				changes, keys = append(changes, t.changeRow(task, p, c)), append(keys, c.Path[0])
			}
		}
		if _, isMap := v.(*value.Map); !isMap && v != nil && !brief.IsEmpty(v) && len(keys) == 0 {
			add(&entries, laneRow{task: task, place: styled, value: v})
			omitted++
			continue
		}
		omitted += brief.Len(v)
		candidates := valueview.FirstKeys(v, offered(name))
		if last := p.Wrote[task]; last != nil && len(last.Path) > 0 && t.Sampled == nil {
			candidates = slices.Insert(candidates, 0, last.Path[0])
		}
		for _, key := range candidates {
			listed := slices.ContainsFunc(keys, func(other any) bool { return value.Equal(key, other) })
			if entry, ok := brief.At(v, key); ok && !listed {
				add(&entries, laneRow{task: task, place: styled + t.subscripts(key), value: entry})
				keys = append(keys, key)
			}
		}
	}
	for _, name := range depotNames(m) {
		omitted += m.Depots[name].Count(task)
		all := m.Depots[name].Records[task]
		for _, record := range all[max(0, len(all)-offered(name)):] {
			r := recordRow(task, name, record)
			r.entry = record.Entry
			add(&records, r)
		}
	}
	slices.SortStableFunc(records, func(a, b laneRow) int { return cmp.Compare(b.entry, a.entry) })
	rows = slices.Concat(changes, entries, records)
	rows = rows[:min(n, len(rows))]
	return rows, max(0, omitted-len(rows))
}

// maxValueLines is the number of lines to which a huge value is shortened.
const maxValueLines = 10

// whole draws the row in at most n lines of w cells. The values start at column indent if they fit on the first line.
func (r laneRow) whole(keys *valueview.KeyColors, indent, w, n int) []string {
	const hanging = "  "
	remark := ""
	if r.remark != "" {
		remark = "  " + draw.Muted.Render(r.remark)
	}
	wrapped := max(1, w-len(hanging))
	limit := wrapped*max(1, min(n-1, maxValueLines))*7/8 - draw.Width(remark) // wrapping leaves some cells unused
	if n == 1 {
		limit = max(w/3, w-draw.Width(r.place+"  "+remark))
	}
	text := r.values(keys, limit) + remark
	for _, lead := range []string{draw.Pad(r.place, indent) + "  ", r.place + "  "} {
		if draw.Width(lead+text) <= w || n == 1 && lead == r.place+"  " {
			return []string{draw.Truncate(lead+text, w)}
		}
	}
	lines := append(draw.Wrap(r.place, w), draw.Indent(draw.Wrap(text, wrapped), hanging)...)
	return draw.TruncateLines(lines, n, w)
}

// values formats the row's values in at most limit cells.
func (r laneRow) values(keys *valueview.KeyColors, limit int) string {
	switch {
	case r.text != "":
		return draw.Truncate(r.text, limit)
	case r.isRecord:
		return keys.Printer().Record(r.value, limit)
	case !r.changed:
		return keys.Compact(r.value, limit)
	}
	arrow := draw.Muted.Render(" " + draw.ChangeGlyph + " ")
	was, is := keys.FormatChange(r.old, r.value, limit-draw.Width(arrow))
	return was + arrow + draw.WithStyle(draw.Changed, is)
}

// oneLine draws the row in w cells, with its value at column indent if it fits there. It reports whether the value is
// whole.
func (r laneRow) oneLine(keys *valueview.KeyColors, indent, w int) (line string, isWhole bool) {
	place, text := draw.Truncate(r.place, 2*w/3), r.values(keys, maxValueLines*w)
	room := w - draw.Width(place) - 2
	switch {
	case draw.Width(text) <= room:
		return draw.Pad(place, min(indent, w-2-draw.Width(text))) + "  " + text, true
	case r.changed: // the new value matters more
		_, text = keys.Printer().Pair(r.old, r.value, room)
	default:
		text = r.values(keys, room)
	}
	return draw.Truncate(place+"  "+text, w), false
}
