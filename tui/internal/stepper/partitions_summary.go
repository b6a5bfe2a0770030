package stepper

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// summary counts a module's records, hops and writes on each task since the module's launch. A module update does not
// reset the counts.
type summary struct {
	tasks                 []taskSummary
	records, hops, writes int
}

type taskSummary struct {
	records []*recordSummary
	// hops counts the hops from this task to other tasks, and writes counts its PState writes.
	hops, writes int
}

type recordSummary struct {
	entry *journal.Entry
	// written lists the tasks on which the record caused writes. It is capped at maxListedTasks+1, so that the display
	// can tell when to add an ellipsis.
	written []int
}

// maxListedTasks is the maximum number of tasks listed for one record in the summary's "written on task" column.
const maxListedTasks = 3

// Summarize switches the pane to a summary of the run so far, until the next call of ShowCurrent. It has no effect if
// the module has no records.
func (v *PartitionsView) Summarize(t *Travel) {
	m := t.Module("")
	if m == nil {
		return
	}
	s := &summary{tasks: make([]taskSummary, m.Tasks)}
	origin := map[int64]*recordSummary{} // maps the ID of an append, hop or event to the record that caused it
	for _, e := range t.All[:t.Pos] {
		if e.Module != m.Name || e.Task < 0 || e.Task >= m.Tasks {
			continue
		}
		switch task := &s.tasks[e.Task]; e.Kind {
		case journal.Launch:
			s = &summary{tasks: make([]taskSummary, m.Tasks)}
		case journal.Append:
			origin[e.ID] = &recordSummary{entry: e}
			task.records = append(task.records, origin[e.ID])
			s.records++
		case journal.Event:
			origin[e.ID] = origin[e.Cause]
		case journal.Hop:
			origin[e.ID] = origin[e.Event]
			if e.To != e.Task {
				task.hops++
				s.hops++
			}
		case journal.Write:
			task.writes++
			s.writes++
			if r := origin[e.Event]; r != nil && len(r.written) <= maxListedTasks &&
				!slices.Contains(r.written, e.Task) {
				r.written = append(r.written, e.Task)
			}
		}
	}
	if s.records > 0 {
		v.summary, v.Scroll, v.Selection = s, draw.Scroll{}, draw.Selection{}
	}
}

// Totals returns a line such as "3 records, 2 hops to other tasks, 5 writes". It returns "" if the pane is not showing
// a summary.
func (v *PartitionsView) Totals() string {
	s := v.summary
	if s == nil {
		return ""
	}
	return plural.Count(s.records, "record") + ", " + plural.Count(s.hops, "hop") + " to other tasks, " +
		plural.Count(s.writes, "write")
}

// processed reports whether any record has caused a hop or a write. If not, the pane draws the depots' partitions
// instead of the summary table.
func (s *summary) processed() bool { return s != nil && s.hops+s.writes > 0 }

// render draws the summary table: a header, and a row for each task number in lanes.
func (s *summary) render(lanes []int, t *Travel, w int) (header string, rows []string) {
	const counters = "task  appends  hops  writes  "
	count := func(n int, column string) string {
		if n == 0 {
			return draw.Muted.Render(draw.AlignRight("·", len(column)+2))
		}
		return draw.AlignRight(short(n), len(column)+2)
	}
	for _, n := range lanes {
		if n < 0 {
			rows = append(rows, "   …  "+draw.Muted.Render("no activity on "+plural.Count(-n, "task")))
			continue
		}
		task := s.tasks[n]
		rows = append(rows, draw.AlignRight(strconv.Itoa(n), len("task"))+count(len(task.records), "appends")+
			count(task.hops, "hops")+count(task.writes, "writes")+"  "+task.listRecords(t, w-len(counters)))
	}
	return draw.Muted.Render(draw.Truncate(counters+"record ▶ written on task", w)), rows
}

// listRecords lists the newest records that fit in w cells, followed by the number of omitted records.
func (s taskSummary) listRecords(t *Travel, w int) string {
	others := func(n int) string {
		if n == 0 {
			return ""
		}
		return draw.Muted.Render("  " + strconv.Itoa(n) + " more")
	}
	line := ""
	for i, r := range slices.Backward(s.records) {
		text, to := t.Keys.FormatRecord(r.entry.New), r.destinations()
		room := w - draw.Width(line+to+others(i))
		switch {
		case line == "":
			line = t.Keys.Printer().Record(r.entry.New, room) + to
		case draw.Width(text)+2 <= room:
			line += "  " + text + to
		default:
			return line + others(i+1)
		}
	}
	return line
}

func (r *recordSummary) destinations() string {
	var tasks []string
	for _, n := range r.written {
		tasks = append(tasks, strconv.Itoa(n))
	}
	if len(tasks) == 0 {
		return ""
	}
	if len(tasks) > maxListedTasks {
		tasks[maxListedTasks] = "…"
	}
	return draw.Arrow.Render(" ▶ " + strings.Join(tasks, ","))
}
