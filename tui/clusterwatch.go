package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
)

// This file finds the workshop folder's cluster, and watches that cluster while the cluster pane is visible.

type (
	// clusterHereMsg reports whether the folder has a cluster. openPane is set if the learner requested the cluster
	// pane.
	clusterHereMsg struct{ exists, openPane bool }
	// sightMsg carries new data for the cluster pane: a clusterview.Snapshot or a clusterview.Object.
	sightMsg struct {
		from   *clusterWatch
		update any
	}
)

// clusterWatch sends the cluster pane live updates about the whole cluster, or about a single depot or PState.
type clusterWatch struct {
	bench *bench
	// object is the number of the watched depot or PState, counting from 1. It is 0 if the whole cluster is watched.
	// See clusterview.View.ObjectNumber.
	object  int
	ctx     context.Context
	cancel  context.CancelFunc
	updates chan any
}

func (w *clusterWatch) send(update any) {
	select {
	case w.updates <- update:
	case <-w.ctx.Done():
	}
}

// findCluster checks in the background whether the workshop folder has a cluster. If it does and openPane is true, the
// cluster pane is opened.
func (m *model) findCluster(openPane bool) tea.Cmd {
	if m.cluster == nil {
		return nil
	}
	return m.jobs.do(func(context.Context) tea.Msg { return clusterHereMsg{m.cluster.Exists(), openPane} })
}

// foundCluster handles the result of findCluster. It adds the cluster pane if a cluster exists. It never removes the
// pane: if the cluster has been deleted, the pane stays and says so.
func (m *model) foundCluster(msg clusterHereMsg) {
	m.hasCluster = msg.exists
	b := m.bench
	if b == nil || b.exercise == nil {
		return
	}
	if msg.exists {
		b.panes = panesWith(b.exercise, true)
	}
	switch {
	case !msg.openPane:
	case b.has(clusterPane):
		b.turnTo(clusterPane)
	default:
		m.notice = "There is no cluster " + m.inFolder() + `. Run "ramaworkshop cluster up" in that folder, then press 7.`
	}
}

// inFolder returns "in " followed by the path of the workshop folder, for use in messages.
func (m *model) inFolder() string { return "in " + m.set.env.tilde(m.shop.f.Dir) }

// followCluster starts watching the cluster when its pane becomes visible, and stops when the pane is hidden.
func (m *model) followCluster() tea.Cmd {
	visible := m.clusterVisible()
	if w := m.watching; w != nil {
		if visible && w.bench == m.bench && w.object == m.bench.cluster.ObjectNumber {
			return nil
		}
		w.cancel()
		m.watching = nil
	}
	if !visible {
		return nil
	}
	w := &clusterWatch{bench: m.bench, object: m.bench.cluster.ObjectNumber, updates: make(chan any)}
	w.ctx, w.cancel = context.WithCancel(m.jobs.ctx)
	m.watching = w
	m.bench.cluster.Reset()
	return tea.Batch(m.nextClusterUpdate(w), m.jobs.do(func(context.Context) tea.Msg {
		if w.object > 0 {
			m.cluster.WatchObject(w.ctx, w.object-1, func(o clusterview.Object) { w.send(o) })
		} else {
			m.cluster.Watch(w.ctx, func(s clusterview.Snapshot) { w.send(s) })
		}
		return nil
	}))
}

// clusterVisible reports whether the cluster pane is visible.
func (m *model) clusterVisible() bool {
	return m.cluster != nil && m.sees(clusterPane) && m.bench.has(clusterPane)
}

func (m *model) nextClusterUpdate(w *clusterWatch) tea.Cmd {
	return m.jobs.do(func(context.Context) tea.Msg {
		select {
		case s := <-w.updates:
			return sightMsg{w, s}
		case <-w.ctx.Done():
			return nil
		}
	})
}

// The saw method passes an update from the cluster watch to the cluster pane. It returns a command that waits for the
// next update.
func (m *model) saw(msg sightMsg) tea.Cmd {
	if msg.from != m.watching {
		return nil
	}
	switch seen := msg.update.(type) {
	case clusterview.Snapshot:
		m.bench.cluster.Update(seen)
	case clusterview.Object:
		m.bench.cluster.Object = &seen
	}
	return m.nextClusterUpdate(msg.from)
}
