package tui

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// inspectors connects the inspectors of the Partitions and PStates panes to the shown run. On a cluster, the PStates
// pane is always an inspector.
type inspectors struct{ bench *workbench }

// of returns the inspector of a pane, or nil if the pane has none.
func (in inspectors) of(id pane.ID) *inspector.View {
	switch id {
	case pane.Partitions:
		return &in.bench.Records
	case pane.PStates:
		return &in.bench.Entries
	}
	return nil
}

// shown returns the inspector that a pane shows, or nil. The preview of a path takes its place.
func (in inspectors) shown(id pane.ID) *inspector.View {
	b := in.bench
	v := in.of(id)
	if v == nil || !v.IsOpen() || b.Travel.Matches != nil || b.Kind != runview.Cluster && b.Travel.Module("") == nil {
		return nil
	}
	return v
}

// reader returns the reader for an inspector that is shown.
func (in inspectors) reader(v *inspector.View) *browse.Reader {
	b := in.bench
	if b.Kind == runview.Cluster {
		return b.conn.data.Reader()
	}
	if v.Place.Object == "" && !v.Automatic {
		v.Module = b.Travel.Module("").Name
	}
	return browse.OfJournal(b.Travel.Module(v.Module))
}

// object returns the PState that a pane shows, or the depot with records on the selected task. It may return "".
func (in inspectors) object(id pane.ID) string {
	b := in.bench
	m := b.Travel.Module("")
	if m == nil {
		return ""
	}
	if id == pane.Partitions {
		return b.Partitions.SelectedDepot(m)
	}
	if names := stepper.PStateNames(m); len(names) > 0 {
		return names[b.PStates.Object%len(names)]
	}
	return ""
}

// open returns the inspector of a pane, which it opens if necessary.
func (in inspectors) open(id pane.ID) *inspector.View {
	v := in.of(id)
	if !v.IsOpen() {
		v.Do(browse.Open(in.object(id), max(0, in.bench.Partitions.SelectedTask())))
	}
	return v
}

// arrange starts the reads of the visible inspectors. A journal is read at once, but not during a playback,
// so that all changes of an input are marked together.
func (in inspectors) arrange() (cmd tea.Cmd) {
	b := in.bench
	onCluster := b.Kind == runview.Cluster
	if onCluster && in.object(pane.PStates) != "" {
		in.open(pane.PStates)
	}
	if b.ui.tooSmall() || !b.Entries.IsOpen() && !b.Records.IsOpen() {
		return nil
	}
	for _, p := range b.layout().panes {
		v := in.shown(p.id)
		if v == nil || b.prompt.isPlaying() {
			continue
		}
		if !onCluster {
			v.Settle(b.ctx, in.reader(v), p.inner().h)
		} else if work := v.Next(b.ctx, in.reader(v), p.inner().h); work != nil {
			cmd = tea.Batch(cmd, b.ui.background(func(context.Context) applyMsg {
				finish := work()
				return func() tea.Cmd { finish(); return nil }
			}))
		}
	}
	if onCluster && !b.Entries.Busy() {
		b.PStates.Show(b.Travel, b.Entries.Place.Object)
	}
	return cmd
}

// render draws the inspector of a pane. On a simulation, the steps of a typed select follow its key.
func (in inspectors) render(v *inspector.View, id pane.ID, w, h int) []string {
	b := in.bench
	s := b.conn.data.Setting()
	var steps []string
	if b.Kind != runview.Cluster {
		s = inspector.Setting{Objects: in.reader(v).Objects, Printer: b.Travel.Keys.Printer()}
		if b.Travel.AtEnd() {
			s.Warning = b.Travel.Truncated
		}
		if row, ok := v.Selected(); ok && b.Travel.IsUncommitted(v.Module, row.Place.Object, row.Task) {
			s.Warning = "this task has uncommitted writes, which clients do not see yet"
		}
		if v.Automatic {
			steps = b.Travel.StepLines(w, h/3)
		}
	}
	s.Focused = b.ui.display.Focus == id
	return append(v.Render(w, h-len(steps), s), steps...)
}

// followInput turns the PStates pane of a simulation to what the entries of an input have read or written.
func (in inspectors) followInput(entries []*journal.Entry) {
	b := in.bench
	if b.Entries.Automatic {
		b.Entries = inspector.View{}
	}
	for _, e := range slices.Backward(entries) {
		switch {
		case e.Kind == journal.Write:
			b.PStates.Show(b.Travel, e.Object)
			return
		// A lesson's few entries fit in the tree, which also shows the task that was read.
		case e.Kind == journal.Select && stepper.HasTask(e) && len(e.Path) > 0 && !b.pinned:
			b.Entries.Do(browse.Open(e.Object, e.Task, exactly(e.Path)...))
			b.Entries.Automatic, b.Entries.Module = true, e.Module
			return
		}
	}
}

func exactly(keys []any) (queries []browse.Query) {
	for _, key := range keys {
		queries = append(queries, browse.Exactly(key))
	}
	return queries
}

// followCommand turns to the key that a typed select has read from a cluster, or to the lanes after an append. An entry
// that the user has opened stays, so that its change can be seen.
func (c *connection) followCommand() {
	b, visit := c.bench, c.commands.TakeVisit()
	if visit == nil || b.Kind != runview.Cluster || visit.Module != c.data.Sample.Module {
		return
	}
	turns := b.prompt.isFocused() && b.inspectors.of(b.focus) != nil
	if visit.IsAppend {
		if turns && (b.focus == pane.Partitions || b.Entries.Parent == nil) {
			b.Records.Close()
			b.turnTo(pane.Partitions)
		}
		return
	}
	var keys []browse.Query
	for _, text := range visit.Keys {
		keys = append(keys, browse.Query{Text: text, Exact: true})
	}
	b.Entries.Do(browse.OpenRouted(visit.Object, browse.Query{Text: visit.PKey, Exact: true}, keys...))
	if turns {
		b.turnTo(pane.PStates)
	}
}
