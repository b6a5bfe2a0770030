package stepper

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// The maximum numbers of records per depot, and of entries per PState, that a box shows.
const (
	maxBoxRecords = 3
	maxBoxEntries = 12
)

// A section is the part of a box that shows one partition of a depot or PState.
type section struct {
	name, note string
	current    bool  // whether the current entry concerns the partition
	changed    int64 // the ID of the entry that changed it last
	// wanted is the number of lines that the section can use, and granted the number that it gets.
	wanted, granted int
	// items draws records or entries in at most n lines of w cells, and counts those that it omits.
	items func(n, w int) (lines []item, omitted int)
}

// An item is a line of a section, with a one-cell mark if the current entry concerns it.
type item struct{ mark, text string }

func holdsData(m *journal.Module, task int) bool {
	return len(sections(m, task, nil, nil, 0)) > 0
}

// sections returns the non-empty partitions of a task in order of declaration, for a box with lines of w cells. current
// is the entry to highlight, or nil.
func sections(m *journal.Module, task int, current *journal.Entry, keys *valueview.KeyColors, w int) (all []*section) {
	for _, name := range m.Objects() {
		e := current
		if e != nil && e.Object != name {
			e = nil
		}
		var s *section
		if d := m.Depots[name]; d != nil {
			s = depotSection(d, task, e, keys)
		} else {
			s = pstateSection(m.PStates[name], task, e, keys, w)
		}
		if s != nil {
			s.name = draw.OneLine(name)
			all = append(all, s)
		}
	}
	return all
}

// taskContents draws a task's newest records and its PState entries in w by h cells. omitted is the number of depots
// and PStates for which there is no room.
func taskContents(
	m *journal.Module, task int, current *journal.Entry, keys *valueview.KeyColors, w, h int,
) (lines []string, omitted int) {
	all := sections(m, task, current, keys, w)
	grantLines(all, h)
	for _, s := range all {
		if s.granted == 0 {
			omitted++
		} else {
			lines = append(lines, s.render(w)...)
		}
	}
	return lines, omitted
}

// grantLines divides h lines among sections. The current section first gets enough lines for its name and a write. The
// remaining lines are dealt out in turns, starting with the section that changed last.
func grantLines(all []*section, h int) {
	const nameAndWrite = 3
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *section) int {
		return cmp.Compare(b.changed, a.changed)
	})
	for _, s := range all {
		if s.current {
			s.granted = min(s.wanted, nameAndWrite, h)
			h -= s.granted
		}
	}
	for turn := 1; turn <= 2+maxBoxEntries; turn++ {
		for _, s := range all {
			if h > 0 && s.granted < min(turn, s.wanted) {
				s.granted++
				h--
			}
		}
	}
}

// render draws a section: its name above its items, or in front of one item if the section has a single line.
func (s *section) render(w int) []string {
	name := draw.ObjectName(s.name)
	count := func(omitted int) string {
		if omitted <= 0 {
			return ""
		}
		return draw.Muted.Render(" +" + strconv.Itoa(omitted))
	}
	if s.granted == 1 {
		name = draw.Truncate(name, w/2)
		room := w - draw.Width(name) - 1
		items, omitted := s.items(1, room)
		if omitted > 0 {
			items, _ = s.items(1, room-draw.Width(count(omitted)))
		}
		text := items[0].text
		if items[0].mark != "" {
			text = items[0].mark + " " + text
		}
		return []string{items[0].highlight(draw.Justify(name+" "+text, count(omitted), w))}
	}
	items, omitted := s.items(s.granted-1, w-2)
	if draw.Width(name+s.note+count(omitted)) <= w {
		name += draw.Muted.Render(s.note)
	}
	lines := []string{draw.Justify(name, count(omitted), w)}
	for _, it := range items {
		lines = append(lines, it.highlight(draw.Fit(draw.Pad(it.mark, 2)+it.text, w)))
	}
	return lines
}

func (it item) highlight(line string) string {
	if it.mark == "" {
		return line
	}
	return draw.WithStyle(draw.CurrentLine, line)
}

// depotSection returns the section with the newest records of a partition, or nil if the partition is empty. e is the
// current entry if it concerns this partition.
func depotSection(d *journal.Depot, task int, e *journal.Entry, keys *valueview.KeyColors) *section {
	records := d.Records[task]
	if len(records) == 0 {
		return nil
	}
	s := &section{current: e != nil, changed: records[len(records)-1].Entry}
	s.wanted = 1 + min(len(records), maxBoxRecords)
	s.items = func(n, w int) (lines []item, omitted int) {
		for i := len(records) - 1; i >= 0 && len(lines) < n; i-- {
			it := item{text: tail(records[i:i+1], nil, keys, w)}
			if e != nil && e.ID == records[i].Entry {
				it.mark = draw.Added.Render("+")
			}
			lines = append(lines, it)
		}
		return lines, d.Count(task) - len(lines)
	}
	return s
}

// pstateSection returns the section with the entries of a partition. e is the current entry if it concerns this
// partition. Without one, the result for an empty partition is nil.
func pstateSection(p *journal.PState, task int, e *journal.Entry, keys *valueview.KeyColors, w int) *section {
	v, last := p.Tasks[task], p.Wrote[task]
	read, write := e != nil && e.Kind == journal.Select, e != nil && e.Kind == journal.Write
	empty := v == nil || valueview.IsEmpty(v)
	if empty && !read && !write {
		return nil
	}
	s := &section{current: read || write, wanted: 1}
	if p.Uncommitted(task) {
		s.note = " uncommitted"
	}
	var key any // the entry that stays visible: the one that is read, or else the one that was written last
	if last != nil {
		s.changed = last.ID
		if len(last.Path) > 0 {
			key = last.Path[0]
		}
	}
	readMark := ""
	if read {
		key, readMark = valueview.FirstKey(e.Text), draw.Current.Render(draw.HereGlyph)
	}
	switch {
	case write && len(e.Path) == 0:
		s.wanted = 2
		s.items = func(n, w int) ([]item, int) { return describeWrite(e, "", keys, n, w), 0 }
		return s
	case !write && (empty || valueview.IsLeaf(v)):
		s.items = func(int, int) ([]item, int) {
			if empty {
				return []item{{readMark, draw.Muted.Render("empty")}}, 0
			}
			return []item{{readMark, keys.Format(v)}}, 0
		}
		return s
	}
	s.items = func(n, w int) (items []item, omitted int) {
		lines, at := keys.FirstElements(v, key, n, w)
		var change []item
		if write {
			whole := ""
			if at >= 0 && !e.Removed {
				whole = lines[at]
			}
			change = describeWrite(e, whole, keys, n, w)
			if whole != "" {
				lines, at = keys.FirstElements(v, key, n+1-len(change), w)
			} else { // the lines of a removal stand above the remaining entries
				lines, _ = keys.FirstElements(v, key, n-len(change), w)
				items, at = change, -1
			}
		}
		for i, l := range lines {
			switch {
			case i != at:
				items = append(items, item{text: l})
			case write:
				items = append(items, change...)
			default:
				items = append(items, item{readMark, l})
			}
		}
		return items, valueview.Len(v) - len(lines)
	}
	s.wanted = 1 + min(valueview.Len(v), maxBoxEntries)
	if write {
		items, _ := s.items(maxBoxEntries+1, w-2)
		s.wanted = 1 + len(items)
	}
	return s
}

// describeWrite draws a write in one line of w cells, or in two if it needs them and n allows it. whole is the line of
// the top-level entry after the write, or "". An addition is shown as that line if it fits. Otherwise the lines show
// only the path to the change, and the values before and after.
func describeWrite(e *journal.Entry, whole string, keys *valueview.KeyColors, n, w int) []item {
	path, old, now := e.Path, e.Old, e.New
	inSet := e.Container == journal.InSet
	if !inSet && !e.Removed {
		var within []any
		within, old, now = changedWithin(old, now)
		path = slices.Concat(path, within)
	}
	mark, change := draw.Changed.Render("~"), draw.WithStyle(draw.Changed, keys.Format(now))
	switch {
	case e.Removed:
		mark, change = draw.Failure.Render("-"), draw.WithStyle(draw.Removed, keys.Format(old))
	case old == nil:
		mark, change = draw.Added.Render("+"), draw.WithStyle(draw.Added, keys.Format(now))
	case inSet || value.Equal(old, now):
		mark, change = draw.Muted.Render("="), keys.Format(now)
	}
	if (old == nil || inSet) && len(e.Path) > 1 && whole != "" && draw.Width(whole) <= w {
		return []item{{mark, whole}}
	}
	var steps []string
	for _, key := range path {
		steps = append(steps, keys.FormatKey(key))
	}
	separator := ": "
	if inSet && len(steps) > 0 { // the last step is the element, which has no value
		steps, change, separator = steps[:len(steps)-1], steps[len(steps)-1], " › "
	}
	place := strings.Join(steps, " › ")
	if place != "" {
		place += separator
	}
	// The old value comes first, so it is shown only if it leaves room for the new one.
	before := ""
	if old != nil && !inSet && !e.Removed && !value.Equal(old, now) {
		before = keys.Format(old) + draw.Muted.Render(" "+draw.ChangeGlyph+" ")
	}
	switch {
	case draw.Width(place+before+change) <= w:
		return []item{{mark, place + before + change}}
	case n < 2 || place == "":
		return []item{{mark, draw.Truncate(place, max(w/2, w-draw.Width(change))) + change}}
	case draw.Width(before+change) > w-2:
		before = ""
	}
	return []item{{mark, place}, {" ", "  " + before + change}}
}
