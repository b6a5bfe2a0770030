package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// This file finds the workshop folder's cluster, and runs the watches that the panes need.

type (
	// clusterHereMsg reports whether the folder has a cluster. openPane is set if the learner requested the cluster
	// pane.
	clusterHereMsg struct{ exists, openPane bool }
	// sightMsg carries new data from a watch: a clusterview.Snapshot or a clusterview.Sample.
	sightMsg struct {
		from   *clusterWatch
		update any
	}
)

// watchKey identifies what is watched, and for which screen. The zero value means nothing.
type watchKey struct {
	bench  *bench
	target clustercmd.Target
	module string
}

// clusterWatch sends the panes live updates about the nodes of a cluster, or about the data of one module.
type clusterWatch struct {
	watchKey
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
func (m *model) inFolder() string {
	return "in " + m.set.env.tilde(m.liveCluster().commands.Home.Dir)
}

// followCluster starts and stops the watches. The nodes are watched while their pane is visible. The data is also
// sampled while the prompt is connected, so that changes are marked and names can be completed.
func (m *model) followCluster() tea.Cmd {
	var nodes, data watchKey
	var cluster clusterview.Cluster
	if m.screen == benchScreen && (m.cluster != nil || m.shop == nil) {
		m.followConnection()
		b, c := m.bench, m.liveCluster()
		cluster = m.shownCluster()
		if m.sees(clusterPane) && b.has(clusterPane) {
			nodes = watchKey{bench: b, target: c.target}
		}
		if c.connected || b.Kind == runview.Cluster {
			data = watchKey{b, c.target, c.commands.Module()}
		}
	}
	watchNodes := m.replaceWatch(&m.watching, nodes, func(w *clusterWatch) {
		cluster.Watch(w.ctx, func(s clusterview.Snapshot) { w.send(s) })
	})
	if watchNodes != nil {
		m.bench.cluster.Reset()
	}
	return tea.Batch(watchNodes, m.replaceWatch(&m.sampling, data, func(w *clusterWatch) {
		cluster.WatchModule(w.ctx, data.module, func(s clusterview.Sample) { w.send(s) })
	}))
}

// replaceWatch makes *current the watch for key. It returns nil unless it starts a new one.
func (m *model) replaceWatch(current **clusterWatch, key watchKey, watch func(*clusterWatch)) tea.Cmd {
	if w := *current; w != nil {
		if w.watchKey == key {
			return nil
		}
		w.cancel()
		*current = nil
	}
	if key.bench == nil {
		return nil
	}
	w := &clusterWatch{watchKey: key, updates: make(chan any)}
	w.ctx, w.cancel = context.WithCancel(m.jobs.ctx)
	*current = w
	return tea.Batch(m.nextClusterUpdate(w), m.jobs.do(func(context.Context) tea.Msg {
		watch(w)
		return nil
	}))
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
	if msg.from != m.watching && msg.from != m.sampling {
		return nil
	}
	switch seen := msg.update.(type) {
	case clusterview.Snapshot:
		m.bench.cluster.Update(seen)
	case clusterview.Sample:
		m.sampled(msg.from, seen)
	}
	return m.nextClusterUpdate(msg.from)
}
