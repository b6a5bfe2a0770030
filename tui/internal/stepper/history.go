package stepper

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// The number of records in a history, and of lines for each. Earlier ones are counted.
const (
	historyRecords    = 100
	historyStatements = 60
)

// Histories explain one value, or a query and the values that it read.
type Histories []*history.History

func (t *Travel) historyIndex(until int) (*history.Index, history.Options) {
	if t.index == nil {
		t.index = history.New(t.All)
		t.index.Shorten = t.Keys.Abbreviate
	}
	return t.index, history.Options{Until: int64(until), Records: historyRecords, Statements: historyStatements}
}

// HistoryOfEntry explains the value, record or query of an entry. The result is empty if the entry has none.
func (t *Travel) HistoryOfEntry(e *journal.Entry) Histories {
	until := len(t.Visible)
	if e.Kind == journal.Select || e.Kind == journal.Write || e.Kind == journal.Unchanged {
		until = int(e.ID)
	}
	x, o := t.historyIndex(until)
	return t.withGaps(t.withTimes(x.Of(e.ID, o)))
}

// HistoryOfRow explains the value under some keys on a task, at the current position.
func (t *Travel) HistoryOfRow(m *journal.Module, pstate string, task int, keys []any) Histories {
	x, o := t.historyIndex(t.Pos)
	p := history.Place{Module: m.Name, PState: pstate, Task: task, Keys: keys}
	return t.withGaps(t.withTimes(Histories{x.OfValue(p, o)}))
}

// HistoryOfKeys is like HistoryOfRow for keys that the user has typed. The value need not exist.
func (t *Travel) HistoryOfKeys(m *journal.Module, pstate, text string) Histories {
	r := browse.OfJournal(m)
	o, err := r.Object(pstate)
	var p browse.Place
	if err == nil {
		p, err = r.ParsePlace(context.Background(), o, browse.Query{Text: text, Names: t.Keys.Names()})
	}
	if err != nil {
		return Histories{{Title: "No history", Lines: []history.Line{{Text: value.Escape(err.Error())}}}}
	}
	return t.HistoryOfRow(m, pstate, p.Task, p.Keys) // browse.NoTask equals history.AnyTask
}

// withTimes adds the time of its append to each record, and a note on the order.
func (t *Travel) withTimes(hs Histories) Histories {
	first := slices.IndexFunc(t.All, func(e *journal.Entry) bool { return e.Millis != 0 })
	for _, h := range hs {
		note := "In order of processing, oldest first."
		hasTimes := false
		for i, l := range h.Lines {
			if l.Nested {
				continue
			}
			if e := t.appendOf(t.index.Entry(l.Entry)); e != nil && e.Millis != 0 {
				elapsed := time.Duration(e.Millis-t.All[first].Millis) * time.Millisecond
				h.Lines[i].Text += ", appended at " + elapsed.String()
				hasTimes = true
			}
		}
		if hasTimes {
			note += " Times count from the start of the journal, on the run's clock."
		}
		if len(h.Lines) > 1 {
			h.Lines = append(h.Lines, history.Line{Text: note})
		}
	}
	return hs
}

// appendOf returns the append of the record whose processing begins at an entry, or nil if the journal has none.
func (t *Travel) appendOf(start *journal.Entry) *journal.Entry {
	if start == nil || start.Kind != journal.Event && start.Kind != journal.Read {
		return nil
	}
	for _, e := range slices.Backward(t.All[:start.ID]) {
		samePartition := e.Module == start.Module && e.Object == start.Object && e.Partition == start.Partition
		sameRecord := samePartition && e.Offset == start.Offset && e.Why != journal.WhyTick // offsets do not identify ticks
		if e.Kind == journal.Append && (e.ID == start.Cause || sameRecord) {
			return e
		}
	}
	return nil
}

// withGaps adds a note if the journal is only a part of the run.
func (t *Travel) withGaps(hs Histories) Histories {
	note := ""
	switch {
	case len(hs) == 0:
	case t.Truncated != "":
		note = t.Truncated
	case len(t.All) >= journal.DefaultLimit:
		note = "The journal holds only the first " + CountEntries(len(t.All)) + " of the run."
	case len(t.before) > 0:
		note = "The records of earlier commands are not shown."
	}
	if note != "" {
		h := hs[len(hs)-1]
		h.Lines = append(h.Lines, history.Line{Text: note})
	}
	return hs
}

// historyRow is a row of a history's outline.
type historyRow struct {
	text  string
	entry int64
}

var noChildren = valueview.Group(func() []valueview.Branch { return nil })

// Label implements valueview.Labeler.
func (r historyRow) Label() string { return r.text }

// Outline returns the histories as rows of at most w cells, with the deciding statement selected.
func (hs Histories) Outline(w int) *valueview.Outline {
	o := &valueview.Outline{Collapsed: true}
	add := func(entry int64, lines []string) {
		for _, l := range lines {
			o.Roots = append(o.Roots, valueview.Branch{Key: historyRow{l, entry}, Value: noChildren})
		}
	}
	selected := 0
	for i, h := range hs {
		if i > 0 {
			add(0, []string{""})
		}
		add(0, draw.Wrap(draw.Title.Render(draw.Sanitize(h.Title)), w))
		for _, l := range h.Lines {
			if i == 0 && h.Deciding != nil && l.Entry == h.Deciding.ID {
				selected = len(o.Roots)
			}
			lead, text := "  ", draw.Sanitize(l.Text)
			if l.Nested {
				lead = "    "
			}
			if l.At != "" {
				text = draw.Muted.Render(draw.Sanitize(l.At)) + "  " + text
			}
			add(l.Entry, WrapHistory(lead+text, w))
		}
	}
	o.SelectPath(selected, nil)
	return o
}

// SelectedEntry returns the ID of the entry in the selected row of a history's outline, or 0.
func SelectedEntry(o *valueview.Outline) int64 {
	if b := o.Selected(); b != nil {
		row, _ := b.Key.(historyRow)
		return row.entry
	}
	return 0
}

// WrapHistory wraps the indented lines of a history to w cells. A continuation is indented further.
func WrapHistory(text string, w int) (out []string) {
	for _, line := range strings.Split(text, "\n") {
		rest := strings.TrimLeft(line, " ")
		lead := line[:len(line)-len(rest)]
		const hanging = "    "
		for i, part := range draw.Wrap(rest, max(10, w-len(lead)-len(hanging))) {
			if i > 0 {
				part = hanging + part
			}
			out = append(out, lead+part)
		}
	}
	return out
}
