package stepper

import (
	"maps"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// This file builds the detail views that the enter key opens for a partition, a PState value or a journal entry. Each
// view is an expandable tree (an outline).

// taskBranch is the heading for a task's data.
type taskBranch struct {
	task   int
	suffix string
}

// Label implements valueview.Labeler.
func (h taskBranch) Label() string {
	return draw.Title.Render("task "+strconv.Itoa(h.task)) + draw.Muted.Render(h.suffix)
}

// recordLabel labels a depot record with its offset and processing status.
type recordLabel struct{ *journal.Record }

// Label implements valueview.Labeler.
func (r recordLabel) Label() string {
	return "#" + strconv.Itoa(int(r.Offset)) + " " + recordGlyph(*r.Record)
}

// PartitionsOutline returns an expandable tree of each task's records and queued events. The cursor starts on the
// selected task.
func PartitionsOutline(s Describer, m *journal.Module, selected int) *valueview.Outline {
	s.Keys = s.Keys.WithFullIDs()
	tasks := map[int]bool{selected: true}
	for _, d := range m.Depots {
		for task, rs := range d.Records {
			tasks[task] = tasks[task] || len(rs) > 0
		}
	}
	for task, es := range m.Waiting {
		tasks[task] = tasks[task] || len(es) > 0
	}
	o := &valueview.Outline{}
	at := -1
	for _, task := range slices.Sorted(maps.Keys(tasks)) {
		if task < 0 || !tasks[task] {
			continue
		}
		records := 0
		for _, d := range m.Depots {
			records += d.Count(task)
		}
		if task == selected {
			at = len(o.Roots)
		}
		key := taskBranch{task, " · " + plural.Count(records, "record")}
		o.Roots = append(o.Roots, valueview.Branch{Key: key, Value: valueview.Group(func() []valueview.Branch {
			return partitionBranches(s, m, task)
		})})
	}
	if at >= 0 {
		o.SelectPath(at, nil)
	}
	return o
}

// SelectedTask returns the task of the selected row, or -1 if that row represents several tasks.
func (v *PartitionsView) SelectedTask() int {
	if 0 <= v.Selection.Row && v.Selection.Row < len(v.lanes) {
		return max(-1, v.lanes[v.Selection.Row])
	}
	return -1
}

// SelectedDepot returns the depot with the newest record of the selected task, or else the first one, or "".
func (v *PartitionsView) SelectedDepot(m *journal.Module) (depot string) {
	var newest int64
	for _, name := range depotNames(m) {
		records := m.Depots[name].Records[max(0, v.SelectedTask())]
		if len(records) > 0 && records[len(records)-1].Entry > newest {
			depot, newest = name, records[len(records)-1].Entry
		} else if depot == "" {
			depot = name
		}
	}
	return depot
}

// partitionBranches lists a task's records and queued events, as nodes for the tree view. If the module has several
// depots, the records are grouped by depot.
func partitionBranches(s Describer, m *journal.Module, task int) []valueview.Branch {
	out := []valueview.Branch{}
	for _, name := range depotNames(m) {
		d := m.Depots[name]
		if d.Count(task) == 0 {
			continue
		}
		if len(m.Depots) == 1 {
			out = recordBranches(d, task)
			break
		}
		head := valueview.Caption(name + draw.Muted.Render(" · "+plural.Count(d.Count(task), "record")))
		out = append(out, valueview.Branch{Key: head, Expanded: true,
			Value: valueview.Group(func() []valueview.Branch { return recordBranches(d, task) })})
	}
	for _, e := range m.Waiting[task] {
		out = append(out, valueview.Branch{Value: valueview.Lines(func(w int) []string {
			text := draw.QueuedGlyph + " queued since entry " + strconv.Itoa(int(e.ID)) + ": " + s.Describe(e) + ", " +
				s.Carrying(e)
			return draw.Wrap(text, w)
		})})
	}
	return out
}

func recordBranches(d *journal.Depot, task int) []valueview.Branch {
	rs := d.Records[task]
	out := make([]valueview.Branch, 0, len(rs))
	if n := d.Left[task]; n > 0 {
		out = append(out, valueview.Branch{Value: valueview.Lines(func(w int) []string {
			return draw.Wrap(OlderRecords(n), w)
		})})
	}
	for i := range rs {
		out = append(out, valueview.Branch{Key: recordLabel{&rs[i]}, Value: rs[i].Value})
		if why := rs[i].Failed; why != "" {
			out = append(out, valueview.Branch{Value: valueview.Lines(func(w int) []string {
				return draw.Indent(draw.Wrap(draw.Sanitize(why), w-4), "    ")
			})})
		}
	}
	return out
}

// OlderRecords returns the notice that n older records of a depot partition are not shown.
func OlderRecords(n int) string { return plural.Count(n, "older record") + " not shown" }

// recordGlyph returns the glyph for a record's processing status.
func recordGlyph(r journal.Record) string {
	switch {
	case r.Skipped:
		return draw.Muted.Render(draw.SkipGlyph) + " "
	case r.Failed != "":
		return draw.Failure.Render("✗") + " "
	case r.Done:
		return draw.Success.Render("✓") + " "
	}
	return "  "
}

// PStateOutline returns an expandable tree of a PState's non-empty partitions. The cursor starts on the selected path.
func PStateOutline(p *journal.PState, selected PStatePath) *valueview.Outline {
	o := &valueview.Outline{}
	at := -1
	for _, t := range slices.Sorted(maps.Keys(p.Tasks)) {
		v := p.Tasks[t]
		if v == nil || brief.IsEmpty(v) {
			continue
		}
		if t == selected.task {
			at = len(o.Roots)
		}
		o.Roots = append(o.Roots, valueview.Branch{Key: taskBranch{t, ": "}, Value: v})
	}
	if at >= 0 {
		o.SelectPath(at, selected.path)
	}
	if len(o.Roots) == 0 {
		o.Roots = []valueview.Branch{{Key: valueview.Caption("Empty on all tasks.")}}
	}
	return o
}

// EntryOutline returns all details of a journal entry as an expandable tree.
func EntryOutline(s Describer, e *journal.Entry, src *SourceFile) *valueview.Outline {
	s.Keys = s.Keys.WithFullIDs()
	o := &valueview.Outline{Roots: []valueview.Branch{{Value: valueview.Lines(func(w int) []string {
		return entryHead(s, e, src, w)
	})}}}
	add := func(name string, v any) {
		b := valueview.Branch{Key: valueview.Caption(name), Value: v, Expanded: !brief.IsLeaf(v)}
		if v == nil {
			b = valueview.Branch{Key: valueview.Caption(name + "nil")}
		}
		o.Roots = append(o.Roots, b)
	}
	if steps := s.stepsOf(e); len(steps) > 0 {
		children := valueview.Group(func() []valueview.Branch { return stepBranches(steps) })
		o.Roots = append(o.Roots,
			valueview.Branch{Key: valueview.Caption(draw.Title.Render("path")), Expanded: true, Value: children},
			valueview.Branch{Key: valueview.Caption("")})
	}
	for i, name := range e.Names {
		if i < len(e.Vals) {
			add(name+" = ", e.Vals[i])
		}
	}
	switch e.Kind {
	case journal.Append, journal.Rewritten, journal.Read:
		add("record: ", e.New)
	case journal.Write:
		add("old: ", e.Old)
		if !e.Removed {
			add("new: ", e.New)
		}
	case journal.AckReturn, journal.Answer:
		add("result: ", e.New)
	case journal.Select, journal.Ask:
		for _, v := range e.Vals {
			add("", v)
		}
	}
	if e.Text != "" && e.Kind != journal.Branch && e.Kind != journal.Stop && e.Kind != journal.Row {
		o.Roots = append(o.Roots, valueview.Branch{Value: valueview.Lines(func(w int) []string {
			return append([]string{""}, draw.Wrap(draw.Sanitize(e.Text), w)...)
		})})
	}
	return o
}

// entryHead draws a journal entry's description, followed by the entry's source statement.
func entryHead(s Describer, e *journal.Entry, src *SourceFile, w int) []string {
	lines := draw.Wrap(s.Describe(e), w)
	if len(lines) > MaxExplanation {
		lines = append(lines[:MaxExplanation], "…")
	}
	if e.At != "" {
		at := draw.Muted.Render(e.At)
		if text := src.StatementAt(e.At); text != "" {
			at += "  " + draw.Code.Render(text)
		}
		lines = append(append(lines, ""), draw.Wrap(at, w)...)
	}
	return append(lines, "")
}
