package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
)

// This file finds the folder's cluster, and watches it while its pane is visible.

type (
	// clusterHereMsg reports whether the folder has a cluster. The asked field is set if the learner requested the
	// pane.
	clusterHereMsg struct{ here, asked bool }
	// sightMsg carries new data for the cluster pane: a clusterview.Snapshot or a clusterview.Object.
	sightMsg struct {
		from *clusterWatch
		seen any
	}
)

// clusterWatch watches the cluster and sends updates to the cluster pane. It watches either the whole cluster or a
// single depot or PState.
type clusterWatch struct {
	of     *bench
	object int // which depot or PState is watched; see clusterview.View.ObjectNumber
	ctx    context.Context
	end    context.CancelFunc
	seen   chan any
}

func (w *clusterWatch) tell(what any) {
	select {
	case w.seen <- what:
	case <-w.ctx.Done():
	}
}

// findCluster checks in the background whether the workshop folder has a cluster. The asked argument is true if the
// learner pressed the key for the cluster pane.
func (m *model) findCluster(asked bool) tea.Cmd {
	if m.cluster == nil {
		return nil
	}
	return m.jobs.do(func(context.Context) tea.Msg { return clusterHereMsg{m.cluster.Exists(), asked} })
}

// foundCluster handles the result of findCluster. It adds the cluster pane if a cluster exists. It never removes the
// pane, because the pane itself reports a deleted cluster.
func (m *model) foundCluster(msg clusterHereMsg) {
	m.hasCluster = msg.here
	b := m.bench
	if b == nil || b.exercise == nil {
		return
	}
	if msg.here {
		b.panes = panesWith(b.exercise, true)
	}
	switch {
	case !msg.asked:
	case b.has(clusterPane):
		b.turnTo(clusterPane)
	default:
		m.notice = "There is no cluster " + m.inFolder() + `. Run "ramaworkshop cluster up" in that folder, then press 7.`
	}
}

// inFolder returns a phrase that tells the learner where to run cluster commands.
func (m *model) inFolder() string { return "in " + m.set.env.tilde(m.shop.f.Dir) }

// followCluster starts watching the cluster when its pane becomes visible, and stops when the pane is hidden.
func (m *model) followCluster() tea.Cmd {
	seen := m.seesCluster()
	if w := m.watching; w != nil {
		if seen && w.of == m.bench && w.object == m.bench.cluster.ObjectNumber {
			return nil
		}
		w.end()
		m.watching = nil
	}
	if !seen {
		return nil
	}
	w := &clusterWatch{of: m.bench, object: m.bench.cluster.ObjectNumber, seen: make(chan any)}
	w.ctx, w.end = context.WithCancel(m.jobs.ctx)
	m.watching = w
	m.bench.cluster.Reset()
	return tea.Batch(m.nextSight(w), m.jobs.do(func(context.Context) tea.Msg {
		if w.object > 0 {
			m.cluster.WatchObject(w.ctx, w.object-1, func(o clusterview.Object) { w.tell(o) })
		} else {
			m.cluster.Watch(w.ctx, func(s clusterview.Snapshot) { w.tell(s) })
		}
		return nil
	}))
}

// seesCluster reports whether the cluster pane is visible.
func (m *model) seesCluster() bool {
	return m.cluster != nil && m.sees(clusterPane) && m.bench.has(clusterPane)
}

func (m *model) nextSight(w *clusterWatch) tea.Cmd {
	return m.jobs.do(func(context.Context) tea.Msg {
		select {
		case s := <-w.seen:
			return sightMsg{w, s}
		case <-w.ctx.Done():
			return nil
		}
	})
}

// saw() passes an update from the cluster watch to the cluster pane, and waits for the next update.
func (m *model) saw(msg sightMsg) tea.Cmd {
	if msg.from != m.watching {
		return nil
	}
	switch seen := msg.seen.(type) {
	case clusterview.Snapshot:
		m.bench.cluster.Update(seen)
	case clusterview.Object:
		m.bench.cluster.Object = &seen
	}
	return m.nextSight(msg.from)
}
