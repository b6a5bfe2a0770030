package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// AnyTask is the Task of a Place whose partition is not known.
const AnyTask = -1

// Place is a value in a PState. It need not exist.
type Place struct {
	Module, PState string
	Task           int
	Keys           []any
}

// An item is an entry that a history shows for a trail. entry is nil if the trail has none.
type item struct {
	trail *trail
	entry *journal.Entry
	// wrote is set for a write to the place, on any task.
	wrote bool
}

func (it item) id() int64 { return cmp.Or(it.entry, it.trail.start).ID }

// OfValue returns the records that wrote to a place, and those that mention its first key but did not write to it.
func (x *Index) OfValue(p Place, o Options) *History {
	h := &History{Title: "History of " + x.place(p.PState, p.Keys)}
	if p.Task != AnyTask {
		h.Title += fmt.Sprintf(" on task %d", p.Task)
	}
	var items []item
	trails := x.trailsOf(p.Module, o.Until)
	for _, r := range trails {
		items = x.appendItems(items, p, r, r.until(o.Until))
	}
	if len(items) == 0 {
		h.Lines = []Line{{Text: "No record wrote to it."}}
		if len(p.Keys) > 0 {
			h.Lines[0].Text = "No record wrote to it, and none mentions " + x.format(p.Keys[0]) + "."
			h.Lines = append(h.Lines, x.lastWrite(trails, p.PState, o)...)
		}
		return h
	}
	slices.SortStableFunc(items, func(a, b item) int { return cmp.Compare(a.id(), b.id()) })
	deciding := x.deciding(items, p, o)
	// If a record just ran out of statements, its last one decided nothing. Its write to another key may be correct.
	if e := deciding.entry; e != nil && (deciding.wrote || p.rank(e) >= rankStop || e.Kind == journal.Branch) {
		h.Deciding = e
	}
	h.Diverted = deciding.entry != nil && (isDeadEnd(deciding.entry) || deciding.wrote && !p.isOn(deciding.entry))
	var expanded *trail
	if o.Expand {
		expanded = trailToExpand(items, deciding)
	}
	if o.Brief {
		items = relevant(items, p, o, deciding)
	}
	h.Lines = x.lines(items, p, o, deciding, expanded)
	if deciding.wrote && len(x.Steps(deciding.entry)) > 0 {
		i := slices.IndexFunc(h.Lines, func(l Line) bool { return l.Entry == deciding.entry.ID })
		path := x.line(deciding.entry, "its path: "+x.navigators(x.Steps(deciding.entry)))
		if i >= 0 {
			h.Lines = slices.Insert(h.Lines, i+1, path)
		}
	}
	return h
}

// lastWrite describes the last trail that wrote to a PState, which may have used the wrong key.
func (x *Index) lastWrite(trails []*trail, pstate string, o Options) []Line {
	for _, r := range slices.Backward(trails) {
		for _, e := range slices.Backward(r.until(o.Until)) {
			if e.Kind == journal.Write && e.Object == pstate {
				return []Line{
					{Entry: r.start.ID, Text: "The last write to another key was for " + x.title(r)}, x.line(e, x.describe(e)),
				}
			}
		}
	}
	return nil
}

// relevant returns the writes, the rows, the deciding item, and the records that stopped since the value was correct.
func relevant(items []item, p Place, o Options, deciding item) []item {
	return slices.DeleteFunc(items, func(it item) bool {
		e := it.entry
		return !it.wrote && it != deciding && (e == nil || e.Kind != journal.Row && (p.rank(e) < rankStop || e.ID < o.Since))
	})
}

func (p Place) isOn(e *journal.Entry) bool { return p.Task == AnyTask || p.Task == e.Task }

// appendItems appends a trail's writes to the place. If there are none, it appends the entry that shows best why not.
func (x *Index) appendItems(items []item, p Place, r *trail, entries []*journal.Entry) []item {
	n := len(items)
	// A trail that writes on several tasks, as after AllPartition, has not missed the right one. Without a key, another
	// task's partition is another value.
	for _, anywhere := range []bool{false, true} {
		for _, e := range entries {
			if (anywhere && len(p.Keys) > 0 || p.isOn(e)) && p.isWrittenBy(e) {
				items = append(items, item{r, e, true})
			}
		}
		if len(items) > n {
			return items
		}
	}
	if !r.isRecord() {
		for _, e := range entries {
			if r.batch != nil && e.Kind == journal.Unchanged && p.IsUsedBy(e) {
				items = append(items, item{trail: r, entry: e})
			}
		}
		return items
	}
	first := p.Keys[:min(1, len(p.Keys))]
	elsewhere := func(e *journal.Entry) bool { return p.IsUsedBy(e) && !p.isOn(e) }
	if len(first) == 0 && (r.record == nil && !slices.ContainsFunc(entries, p.IsUsedBy) ||
		slices.ContainsFunc(entries, elsewhere)) || len(first) > 0 && !mentions(r, entries, first) {
		return items
	}
	best, bestRank := item{trail: r}, 0
	for _, e := range x.withoutOtherElements(entries, p) {
		rank := 2 * p.rank(e)
		if rank > 0 && involves(e, first) {
			rank++
		}
		if rank > 0 && rank >= bestRank {
			best.entry, bestRank = e, rank
		}
	}
	return append(items, best)
}

// withoutOtherElements narrows a trail to the place's first key. If a statement emits that key among other elements, as
// a scan or ops.Explode does, the entries that follow from the other elements are left out.
func (x *Index) withoutOtherElements(entries []*journal.Entry, p Place) (out []*journal.Entry) {
	key := p.Keys[:min(1, len(p.Keys))]
	i := slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.Kind == journal.Bind && hasAny(e.Vals, key) })
	if i < 0 {
		return entries
	}
	isOther := map[int64]bool{} // by the ID of an event or a hop
	for _, e := range entries {
		other, known := isOther[e.Event]
		if event := x.Entry(e.Event); !known && event != nil {
			other = isOther[event.Cause]
		}
		if e.Kind == journal.Bind && e.At == entries[i].At && slices.Equal(e.Names, entries[i].Names) {
			other = !hasAny(e.Vals, key)
		}
		isOther[e.Event] = other
		if e.Kind == journal.Hop {
			isOther[e.ID] = other
		}
		if !other || e.Kind == journal.Error || p.isWrittenBy(e) {
			out = append(out, e)
		}
	}
	return out
}

// The ranks say how well an entry explains that its record did not write to a place.
const (
	rankNone = iota
	rankAny
	rankElse
	rankRow
	rankElsewhere
	rankStop
	rankUnchanged
	rankError
)

func (p Place) rank(e *journal.Entry) int {
	switch {
	case e.Kind == journal.Error:
		return rankError
	case e.Kind == journal.Unchanged && e.Object == p.PState:
		return rankUnchanged
	case e.Kind == journal.Stop:
		return rankStop
	case e.Kind == journal.Write && e.Object == p.PState:
		return rankElsewhere
	case e.Kind == journal.Row:
		return rankRow
	case e.Kind == journal.Bind:
		return rankNone
	case e.Kind == journal.Branch && e.Why == "Else":
		return rankElse
	}
	return rankAny
}

func (p Place) IsUsedBy(e *journal.Entry) bool {
	n := min(len(e.Path), len(p.Keys))
	return e.Object == p.PState && slices.EqualFunc(e.Path[:n], p.Keys[:n], value.Equal)
}

// hasOtherKey reports whether an entry accesses the place's PState under another first key.
func (p Place) hasOtherKey(e *journal.Entry) bool {
	hasKeys := len(e.Path) > 0 && len(p.Keys) > 0
	return e.Object == p.PState && hasKeys && !value.Equal(e.Path[0], p.Keys[0])
}

// isWrittenBy reports whether an entry writes to the place or to a part of it, or changes it by writing around it.
func (p Place) isWrittenBy(e *journal.Entry) bool {
	if e.Kind != journal.Write || !p.IsUsedBy(e) {
		return false
	}
	rest := p.Keys[min(len(e.Path), len(p.Keys)):]
	return len(rest) == 0 || !value.Equal(dig(e.Old, rest), dig(e.New, rest))
}

// isChangedBy reports whether an entry writes to the place on the place's task.
func (p Place) isChangedBy(e *journal.Entry) bool { return p.isWrittenBy(e) && p.isOn(e) }

// dig returns the part of v under some keys, or nil. The part of a set is the element itself.
func dig(v any, keys []any) any {
	part, _ := brief.At(v, keys...)
	return part
}

func isDeadEnd(e *journal.Entry) bool { return e.Kind == journal.Stop || e.Kind == journal.Unchanged }

// mentions reports whether a record, or a statement that ran for it, has one of the keys. A retry can stop before it
// has looked up a key, so its first attempt counts too.
func mentions(r *trail, entries []*journal.Entry, keys []any) bool {
	if r.first != nil && mentions(r.first, r.first.entries, keys) {
		return true
	}
	return brief.Contains(r.record, keys...) || slices.ContainsFunc(entries, func(e *journal.Entry) bool {
		return e.Kind != journal.Bind && involves(e, keys) || e.Kind == journal.Bind && hasAny(e.Vals, keys)
	})
}

// involves reports whether an entry's path, partitioning key or variables have one of the keys.
func involves(e *journal.Entry, keys []any) bool {
	return hasAny(e.Path, keys) || e.Kind != journal.Write && hasAny(e.Vals, keys) ||
		e.Kind == journal.Hop && e.Key != nil && hasAny([]any{e.Key}, keys)
}

func hasAny(vs, keys []any) bool {
	for _, k := range keys {
		if slices.ContainsFunc(vs, func(v any) bool { return value.Equal(v, k) }) {
			return true
		}
	}
	return false
}

// deciding returns the item that most directly produced the value. A record can be right to stop, so a write is
// preferred unless the wrong part of the value points to the record that stopped.
func (x *Index) deciding(items []item, p Place, o Options) item {
	narrow := func(keep func(item) bool) {
		if slices.ContainsFunc(items, keep) {
			items = slices.DeleteFunc(slices.Clone(items), func(it item) bool { return !keep(it) })
		}
	}
	narrow(func(it item) bool { return it.id() > o.Since })
	if !slices.ContainsFunc(items, func(it item) bool { return it.wrote && p.isOn(it.entry) }) {
		narrow(func(it item) bool { return it.wrote })
	}
	if len(o.Focus) > 0 {
		narrow(func(it item) bool {
			return brief.Contains(it.trail.record, o.Focus...) ||
				it.wrote && (involves(it.entry, o.Focus) || it.trail.batch == it.trail)
		})
	}
	narrow(func(it item) bool { return it.wrote && !x.isUndone(it.entry) })
	narrow(func(it item) bool {
		return it.wrote || it.entry != nil && it.entry.Object == p.PState && isDeadEnd(it.entry)
	})
	for i := 1; i < len(p.Keys) && !items[0].wrote; i++ {
		narrow(func(it item) bool { return brief.Contains(it.trail.record, p.Keys[i:i+1]...) })
	}
	return items[len(items)-1]
}

// trailToExpand returns the trail of the deciding item or, for an aggregated write, that of the last record before it.
func trailToExpand(items []item, deciding item) *trail {
	if deciding.trail.isRecord() {
		return deciding.trail
	}
	for _, it := range slices.Backward(items) {
		if it.trail.isRecord() && it.trail.batch == deciding.trail {
			return it.trail
		}
	}
	return nil
}

// lines describes the last o.Records records, and also the deciding one and the last write.
func (x *Index) lines(items []item, p Place, o Options, deciding item, expanded *trail) (lines []Line) {
	var groups [][]item // runs of items with the same trail
	lastWrite, lastExpanded := -1, -1
	for i, it := range items {
		if i == 0 || items[i-1].trail != it.trail {
			groups = append(groups, nil)
		}
		n := len(groups) - 1
		groups[n] = items[i-len(groups[n]) : i+1]
		if it.wrote && p.isOn(it.entry) && it.trail != deciding.trail {
			lastWrite = n
		}
		if it.trail == expanded {
			lastExpanded = n
		}
	}
	omitted := 0
	for i, g := range groups {
		r := g[0].trail
		if i < len(groups)-o.Records && i != lastWrite && i != lastExpanded && !slices.Contains(g, deciding) {
			omitted++
			continue
		}
		if omitted > 0 {
			lines, omitted = append(lines, Line{Text: "… " + plural.Count(omitted, "record") + " not shown"}), 0
		}
		lines = append(lines, Line{Entry: r.start.ID, Text: x.title(r)})
		if i == lastExpanded && len(r.until(o.Until)) > 0 {
			lines = append(lines, x.expand(r, p, o, deciding.entry)...)
			continue
		}
		if n := len(g) - o.Statements; n > 0 {
			lines, g = append(lines, Line{Nested: true, Text: "… " + plural.Count(n, "earlier write")}), g[n:]
		}
		for _, it := range g {
			lines = append(lines, x.itemLine(it, p))
		}
	}
	return lines
}

func (x *Index) expand(r *trail, p Place, o Options, deciding *journal.Entry) []Line {
	all := r.until(o.Until)
	entries := all
	if len(all) > o.Statements {
		entries = x.withoutOtherElements(all, p)
	}
	lines := x.statements(entries, o, deciding)
	if n := len(all) - len(entries); n > 0 {
		lines = append(lines, Line{Nested: true, Text: "… " + plural.Count(n, "step") + " for other elements"})
	}
	wrote := slices.ContainsFunc(entries, p.isChangedBy)
	for i, l := range lines {
		if e := x.Entry(l.Entry); e != nil && p.isWrittenBy(e) && !wrote && len(p.Keys) > 0 {
			lines[i].Text = x.write(e, p.missed(e))
		}
	}
	if !slices.ContainsFunc(entries, func(e *journal.Entry) bool { return p.isWrittenBy(e) || p.rank(e) >= rankRow }) {
		lines = append(lines, Line{Nested: true, Text: "no write to " + p.PState + " ran"})
	}
	return lines
}

// missed returns a remark for a write on another task than the place's.
func (p Place) missed(w *journal.Entry) string {
	if p.isOn(w) {
		return ""
	}
	return fmt.Sprintf(" (not on task %d)", p.Task)
}

func (x *Index) itemLine(it item, p Place) Line {
	switch e := it.entry; {
	case e == nil:
		return Line{Entry: it.id(), Nested: true, Text: "no write to " + p.PState + " ran"}
	case it.wrote && p.Task == e.Task:
		return x.line(e, x.change(e, p.Keys)+x.rollback(e))
	case it.wrote:
		return x.line(e, x.change(e, p.Keys)+fmt.Sprintf(" on task %d", e.Task)+p.missed(e)+x.rollback(e))
	case e.Kind == journal.Write && e.Object == p.PState:
		return x.line(e, "wrote elsewhere, to "+x.describe(e))
	case p.rank(e) < rankRow:
		return x.line(e, "no write to "+p.PState+"; "+x.describe(e))
	default:
		return x.line(e, x.describe(e))
	}
}
