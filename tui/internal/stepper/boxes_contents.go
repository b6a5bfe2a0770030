package stepper

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// The numbers of records per depot, and of entries per PState, for which the grid of boxes is chosen.
const (
	maxBoxRecords = 3
	maxBoxEntries = 12
)

// A section is the part of a box that shows one partition of a depot or PState.
type section struct {
	name, note string
	current    bool  // whether the partition has something to mark
	partial    bool  // whether it has more entries than were sampled
	changed    int64 // the ID of the entry that changed it last
	// wanted is the number of lines that the section can use, and granted the number that it gets.
	wanted, granted int
	marked          int // the number of lines that its marked items can use
	// items draws records or entries in at most n lines of w cells, and counts those that it omits. It is nil for
	// an empty partition.
	items func(n, w int) (lines []item, omitted int)
}

// An item is a line of a section, with a one-cell mark if the current entry concerns it.
type item struct{ mark, text string }

func holdsData(m *journal.Module, task int) bool {
	return slices.ContainsFunc(m.Objects(), func(name string) bool {
		if d := m.Depots[name]; d != nil {
			return d.Count(task) > 0
		}
		v := m.PStates[name].Tasks[task]
		return v != nil && !brief.IsEmpty(v)
	})
}

// fullHeight returns the height of a box that shows all records and entries of a task.
func fullHeight(m *journal.Module, task int) int {
	height := 2 // the border
	for _, d := range m.Depots {
		if n := len(d.Records[task]); n > 0 {
			height += 1 + n
		}
	}
	for _, p := range m.PStates {
		if v := p.Tasks[task]; v != nil && !brief.IsEmpty(v) {
			height += 1 + brief.Len(v)
		}
	}
	return height
}

// sections returns the partitions of a task in order of declaration, for a box of w by h cells. Only a live run
// has sections for empty partitions. current is the entry to highlight, or nil.
func (t *Travel) sections(m *journal.Module, task int, current *journal.Entry, w, h int) (all []*section) {
	for _, name := range m.Objects() {
		e := current
		if e != nil && e.Object != name {
			e = nil
		}
		var s *section
		if d := m.Depots[name]; d != nil {
			s = t.depotSection(m, d, task, e)
		} else {
			s = t.pstateSection(m, m.PStates[name], task, e, w, h)
		}
		if s == nil && t.Live {
			s = new(section)
		}
		if s != nil {
			s.name, s.partial = draw.OneLine(name), t.isPartial(task, name)
			all = append(all, s)
		}
	}
	return all
}

// taskContents draws a task's newest records and its PState entries in w by h cells. omitted is the number of depots
// and PStates for which there is no room.
func (t *Travel) taskContents(
	m *journal.Module, task int, current *journal.Entry, w, h int,
) (lines []string, omitted int) {
	all := t.sections(m, task, current, w, h)
	grantLines(all, h)
	for _, s := range all {
		if s.granted > 0 {
			lines = append(lines, s.render(w)...)
		} else if s.wanted > 0 {
			omitted++
		}
	}
	return lines, omitted
}

// grantLines divides h lines among sections. Current sections first get lines for their names and marked items. The
// remaining lines are dealt out in turns, starting with the section that changed last. Empty sections come last.
func grantLines(all []*section, h int) {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *section) int {
		return cmp.Compare(b.changed, a.changed)
	})
	height := h
	deal := func(limit func(*section) int) {
		for turn := 1; turn <= height; turn++ {
			for _, s := range all {
				if h > 0 && s.granted < min(turn, limit(s)) {
					s.granted++
					h--
				}
			}
		}
	}
	deal(func(s *section) int {
		if !s.current {
			return 0
		}
		return min(s.wanted, 1+s.marked)
	})
	deal(func(s *section) int { return s.wanted })
	deal(func(*section) int { return 1 })
}

// render draws a section: its name above its items, or in front of one item if the section has a single line.
func (s *section) render(w int) []string {
	name := draw.ObjectName(s.name)
	if s.items == nil {
		return []string{draw.Muted.Render(s.name)}
	}
	if s.granted == 1 {
		name = draw.Truncate(name, w/2)
		room := w - draw.Width(name) - 1
		items, omitted := s.items(1, room)
		if taken := draw.Width(countOmitted(omitted, s.partial)) + 2*draw.Width(items[0].mark); taken > 0 {
			items, _ = s.items(1, room-taken)
		}
		text := items[0].text
		if items[0].mark != "" {
			text = items[0].mark + " " + text
		}
		return []string{items[0].highlight(draw.Justify(name+" "+text, countOmitted(omitted, s.partial), w))}
	}
	items, omitted := s.items(s.granted-1, w-2)
	if draw.Width(name+s.note+countOmitted(omitted, s.partial)) <= w {
		name += draw.Muted.Render(s.note)
	}
	lines := []string{draw.Justify(name, countOmitted(omitted, s.partial), w)}
	for _, it := range items {
		lines = append(lines, it.highlight(draw.Fit(draw.Pad(it.mark, 2)+it.text, w)))
	}
	return lines
}

// countOmitted returns a note such as "3 more". If the data is partial, it gives a lower bound, such as "4+ more".
func countOmitted(n int, partial bool) string {
	if partial {
		return draw.Muted.Render(" " + strconv.Itoa(max(0, n)+1) + "+ more")
	}
	if n <= 0 {
		return ""
	}
	return draw.Muted.Render(" " + strconv.Itoa(n) + " more")
}

func (it item) highlight(line string) string {
	if it.mark == "" {
		return line
	}
	if it.mark == staleMatch {
		return draw.Muted.Render(ansi.Strip(line))
	}
	return draw.WithStyle(draw.CurrentLine, line)
}

// depotSection returns the section with the newest records of a partition, or nil if the partition is empty. e is the
// current entry if it concerns this partition.
func (t *Travel) depotSection(m *journal.Module, d *journal.Depot, task int, e *journal.Entry) *section {
	records := d.Records[task]
	if len(records) == 0 {
		return nil
	}
	recent := 0
	for _, r := range t.recent() {
		if r.Kind == journal.Append && (partition{r.Module, r.Object, r.Task}) == (partition{m.Name, d.Name, task}) {
			recent++
		}
	}
	s := &section{current: e != nil || recent > 0, marked: 1, changed: records[len(records)-1].Entry}
	s.wanted = 1 + len(records)
	if t.Sampled != nil {
		s.marked = recent
	}
	s.items = func(n, w int) (lines []item, omitted int) {
		for i := len(records) - 1; i >= 0 && len(lines) < n; i-- {
			it := item{text: tail(records[i:i+1], nil, t.Keys, w)}
			if len(lines) < recent || e != nil && e.ID == records[i].Entry {
				it.mark = draw.Added.Render("+")
			}
			lines = append(lines, it)
		}
		return lines, d.Count(task) - len(lines)
	}
	return s
}
