package tui

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// This file finds the workshop folder's cluster, and runs the watches that the panes need.

// watchKey identifies what is watched. The zero value means nothing.
type watchKey struct {
	active bool
	target clustercmd.Target
	module string
	depth  clusterview.Depth
}

// clusterWatch sends the panes live updates about the nodes of a cluster, or about the data of one module.
type clusterWatch struct {
	watchKey
	ctx     context.Context
	cancel  context.CancelFunc
	updates chan func()
	// lanes is the last size that was sent on resized.
	lanes   clusterview.Lanes
	resized chan clusterview.Lanes
}

// resize replaces the size that the watch has not received yet, if any.
func (w *clusterWatch) resize(lanes clusterview.Lanes) {
	if w == nil || w.lanes == lanes {
		return
	}
	select {
	case <-w.resized:
	default:
	}
	w.lanes = lanes
	w.resized <- lanes
}

func (w *clusterWatch) send(update func()) {
	select {
	case w.updates <- update:
	case <-w.ctx.Done():
	}
}

// findLocal checks in the background whether the workshop folder has a cluster, and adds the Cluster pane if so. It
// never removes the pane: if the cluster has been deleted, the pane stays and says so. then may be nil.
func (c *connection) findLocal(then applyMsg) tea.Cmd {
	return c.bench.ui.background(func(context.Context) applyMsg {
		exists := c.local.Exists()
		return func() tea.Cmd {
			c.localExists = exists
			if exists {
				c.bench.addClusterPane()
			}
			if then == nil || c.bench.ctx.Err() != nil {
				return nil
			}
			return then()
		}
	})
}

// follow starts and stops the watches. The nodes are also watched while their pane is hidden, so that its history has
// no gaps. The module is also watched while the prompt is connected, so that names can be completed.
func (c *connection) follow() tea.Cmd {
	if c.commands == nil {
		return nil
	}
	c.followTarget()
	c.followCommand()
	var nodes, data watchKey
	if c.bench.sees(pane.Cluster) || c.bench.stage != nil {
		nodes = watchKey{active: true, target: c.target}
	} else if c.bench.has(pane.Cluster) {
		nodes = watchKey{active: true, target: c.target, depth: clusterview.EventsOnly}
	}
	if c.connected || c.bench.Kind == runview.Cluster {
		data = watchKey{active: true, target: c.target, module: c.commands.Module()}
	}
	cluster := c.cluster()
	watchNodes := c.replaceWatch(&c.nodeWatch, nodes, func(w *clusterWatch) {
		cluster.Watch(w.ctx, w.depth, func(s clusterview.Snapshot) { w.send(func() { c.view.Update(s) }) })
	})
	if watchNodes != nil {
		c.view.Reset()
	}
	watchData := c.replaceWatch(&c.dataWatch, data, func(w *clusterWatch) {
		cluster.WatchModule(w.ctx, data.module, w.resized, func(s clusterview.Sample) { w.send(func() { c.sampled(w, s) }) })
	})
	c.dataWatch.resize(c.visibleLanes())
	return tea.Batch(watchNodes, watchData)
}

// visibleLanes returns the lanes to read. A focused prompt reads hidden lanes once, because they appear after an
// append, and need an earlier state to mark its effects.
func (c *connection) visibleLanes() clusterview.Lanes {
	b := c.bench
	if b.Kind != runview.Cluster || b.Records.IsOpen() || b.ui.tooSmall() {
		return clusterview.Lanes{}
	}
	for _, p := range b.layout().panes {
		if p.id == pane.Partitions {
			return clusterview.Lanes{Width: p.inner().w, Height: p.inner().h, OnlyDepots: b.Partitions.Table}
		}
	}
	isRead := func(t clusterview.TaskSample) bool { return t.Partitions != nil }
	if b.prompt.isFocused() && !slices.ContainsFunc(c.data.Sample.Tasks, isRead) {
		return clusterview.Lanes{Width: b.focused().w, Height: b.focused().h}
	}
	return clusterview.Lanes{}
}

// sampled shows a sample. If no module is selected yet, the commands adopt the one that is shown.
func (c *connection) sampled(w *clusterWatch, s clusterview.Sample) {
	if c.commands.Replace(w.module, s.Module) {
		w.module = s.Module
		c.data.Update(s)
		c.commands.SetCatalog(c.data.Catalog())
	}
}

// replaceWatch makes *current the watch for key. It returns nil unless it starts a new one.
func (c *connection) replaceWatch(current **clusterWatch, key watchKey, watch func(*clusterWatch)) tea.Cmd {
	if w := *current; w != nil {
		if w.watchKey == key {
			return nil
		}
		w.cancel()
		*current = nil
	}
	if !key.active {
		return nil
	}
	w, u := &clusterWatch{watchKey: key, updates: make(chan func()), resized: make(chan clusterview.Lanes, 1)}, c.bench.ui
	w.ctx, w.cancel = context.WithCancel(c.bench.ctx)
	*current = w
	return tea.Batch(u.background(func(context.Context) applyMsg {
		defer w.cancel()
		watch(w)
		return nil
	}), w.next(u))
}

// next applies the updates of the watch until it ends.
func (w *clusterWatch) next(u *window) tea.Cmd {
	return u.background(func(context.Context) applyMsg {
		select {
		case update := <-w.updates:
			return func() tea.Cmd {
				if w.ctx.Err() == nil {
					update()
				}
				return w.next(u)
			}
		case <-w.ctx.Done():
			return nil
		}
	})
}
