package stepper

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A sample of a real cluster has no current entry. Its rows in question are its new records and changed entries.

// news returns the marked appends and writes of a sample, in order of importance. The partitions take turns, so that a
// busy one does not hide the others.
func (t *Travel) news() (news []*journal.Entry) {
	counts, turn := map[partition]int{}, map[*journal.Entry]int{}
	for _, e := range slices.Backward(t.recent()) {
		if e.Kind == journal.Append || e.Kind == journal.Write && e.Container != journal.InSet {
			p := partition{e.Module, e.Object, e.Task}
			news, turn[e] = append(news, e), counts[p]
			counts[p]++
		}
	}
	slices.SortStableFunc(news, func(a, b *journal.Entry) int { return turn[a] - turn[b] })
	return news
}

// placeNews gives lines to the news of a sample. Only the last row that gets any can be shortened.
func (l *laneLayout) placeNews() {
	fewTasks := l.module.Tasks <= l.free/2
	for _, e := range l.news() {
		ln, opened := l.lanes[e.Task], 0
		if ln == nil {
			ln, opened = &lane{}, 1
		}
		reserved := l.module.Tasks - len(l.lanes) - opened // a line for each remaining task
		if !fewTasks || !l.hasQuestion {
			reserved = min(1, reserved) // a line that lists them
		}
		warningLines := 0
		if ln.lines == 0 && l.warning(e.Task) != "" {
			warningLines = 1
		}
		room := l.free - reserved - warningLines
		if room <= 0 {
			continue
		}
		r, _ := l.rowOf(e, nil, l.module)
		r.mark = cmp.Or(r.mark, draw.Added.Render("+"))
		lines := r.whole(l.Keys, l.indent, l.width, maxValueLines+2)
		if len(lines) > room {
			lines = r.whole(l.Keys, l.indent, l.width, room)
		}
		ln.whole, ln.lines = append(ln.whole, wrappedRow{r, lines}), ln.lines+warningLines
		l.lanes[e.Task], l.hasQuestion = ln, true
		l.free -= len(lines) + warningLines
	}
}

// warning describes a sampled task whose data is missing or stale, or returns "".
func (t *Travel) warning(task int) string {
	if t.Sampled == nil {
		return ""
	}
	return t.Sampled.Tasks[task].warning()
}

// isPartial reports whether a task has more entries in any of the PStates than were sampled.
func (t *Travel) isPartial(task int, pstates ...string) bool {
	return t.Sampled != nil && slices.ContainsFunc(pstates, func(name string) bool {
		return slices.Contains(t.Sampled.Tasks[task].Truncated, value.Escape(name))
	})
}
