package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// wholeAction returns the key binding that shows the whole contents of the selected row, as an expandable outline.
func wholeAction() *action {
	return &action{
		id: "whole", keys: []string{"enter"}, in: onPartitions | onPStates | onJournal | onCluster,
		short: "open", rank: 4,
		long: "on a partition, value or journal entry: show its full contents",
		why: func(m *model) string {
			if _, build := m.selectionOutline(); build == nil {
				return "Nothing to open here."
			}
			return ""
		},
		do: func(m *model) tea.Cmd {
			m.bench.Playing = 0
			title, build := m.selectionOutline()
			outline := build()
			outline.Keys = m.bench.Travel.Keys.WithFullIDs()
			m.lay(&overlay{kind: onWhole, title: title, wide: true, outline: outline, find: outline.Find})
			return m.readClusterDetail()
		},
	}
}

// outlineKeys returns the key bindings that apply while an outline (an expandable view of a value) is open.
func outlineKeys() []*action {
	act := func(id, short, long string, rank int, do func(o *valueview.Outline), keys ...string) *action {
		return &action{
			id: "outline." + id, keys: keys, in: onWhole, short: short, long: long, rank: rank,
			do: func(m *model) tea.Cmd { do(m.over.outline); return nil },
		}
	}
	enter := act("enter", "open", "expand or collapse the row; in a search or a history, go to the "+
		"selection", 1, (*valueview.Outline).Activate, "enter")
	enter.do = func(m *model) tea.Cmd {
		o := m.over.outline
		if text := m.over.selectedCommand(); text != "" {
			m.over = nil
			return m.fillPrompt(text)
		}
		if l := selectedLesson(o); l != nil {
			m.over = nil
			return m.openItem(m.course.find(item{lesson: l}.id()))
		}
		if id := stepper.SelectedEntry(o); id > 0 {
			m.stepToHistoryRow(id)
			return nil
		}
		o.Activate()
		return nil
	}
	enter.why = func(m *model) string {
		o := m.over.outline
		leads := selectedLesson(o) != nil || stepper.SelectedEntry(o) > 0 || m.over.selectedCommand() != ""
		if !o.CanExpand() && !leads && (o.Search == nil || o.Selected() == nil) {
			return "Nothing to expand here."
		}
		return ""
	}
	return []*action{
		enter,
		act("right", "", "expand", 0, func(o *valueview.Outline) { o.SetExpanded(true) }, "right", "l"),
		act("left", "", "collapse the row, or go to its parent", 0, (*valueview.Outline).CollapseOrParent, "left", "h"),
		{
			id: "outline.copy", keys: []string{"y"}, in: onWhole, long: "copy the selection",
			do: func(m *model) tea.Cmd {
				b := m.over.outline.Selected()
				if b == nil {
					return nil
				}
				text := b.Name()
				if !b.LabelOnly() {
					text = value.String(b.Value)
				}
				m.notice = "Copied: " + draw.Truncate(draw.OneLine(text), m.w)
				return m.copy(text)
			},
		},
	}
}

// searchMsg triggers the next step of a search.
type searchMsg struct{ search *valueview.Search }

// goOnSearching runs the next step of an unfinished search.
func (m *model) goOnSearching(msg searchMsg) tea.Cmd {
	if m.over == nil || m.over.outline == nil || m.over.outline.Search != msg.search {
		return nil
	}
	msg.search.Continue()
	return m.searching()
}

// searching returns a command that triggers the next step of the outline's search. It returns nil if no search is in
// progress.
func (m *model) searching() tea.Cmd {
	if m.over == nil || m.over.outline == nil || m.over.outline.Search == nil || m.over.outline.Search.Done() {
		return nil
	}
	s := m.over.outline.Search
	return func() tea.Msg { return searchMsg{s} }
}

// selectionOutline returns the title of the selected row's detail view, and a function that builds the view. If there
// is nothing to open, build is nil. The view is built lazily because the footer calls selectionOutline on every frame.
func (m *model) selectionOutline() (title string, build func() *valueview.Outline) {
	b := m.bench
	mod, entry := b.Travel.Module(""), b.Travel.Current()
	switch {
	case b.focus == clusterPane && b.cluster.Reachable():
		at := b.cluster.Snapshot.At.Local().Format(time.TimeOnly)
		return "Cluster at " + at, func() *valueview.Outline { return textOutline(b.cluster.Unabridged) }
	case b.focus == journalPane && entry != nil && !b.Journal.ShowOutput:
		return b.Travel.Status(), func() *valueview.Outline {
			return stepper.EntryOutline(b.Travel.Describer(), entry, b.Source)
		}
	case b.focus == journalPane || b.focus == clusterPane || mod == nil:
		return "", nil
	case b.focus == partitionsPane:
		return "Partitions of " + mod.Name, func() *valueview.Outline {
			return stepper.PartitionsOutline(b.Travel.Describer(), mod, b.Partitions.SelectedTask())
		}
	}
	names := stepper.PStateNames(mod)
	if len(names) == 0 {
		return "", nil
	}
	p := mod.PStates[names[b.PStates.Object%len(names)]]
	return "Contents of " + p.Name, func() *valueview.Outline { return stepper.PStateOutline(p, b.PStates.SelectedPath()) }
}

// textOutline returns an outline that shows only lines of text.
func textOutline(text valueview.Lines) *valueview.Outline {
	return &valueview.Outline{Roots: []valueview.Branch{{Value: text}}}
}
