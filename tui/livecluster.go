package tui

import (
	"context"
	"path/filepath"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// This file connects the prompt and the Partitions and PStates panes to a real cluster. The panes only read. The
// cluster is changed only by commands that the user enters.

// liveCluster is the connection of one screen to a real cluster.
type liveCluster struct {
	commands *clustercmd.Runner
	data     *clusterview.Data
	// target and connected are the state of commands that the panes have last adapted to.
	target    clustercmd.Target
	connected bool
}

// newClusterCommands returns the cluster commands for the prompt of a file. They start connected only for a cluster
// exercise. e may be nil.
func newClusterCommands(file string, e *exercises.Exercise, env environment) *clustercmd.Runner {
	r := &clustercmd.Runner{}
	if path, err := filepath.Abs(file); err == nil && file != "" {
		r.Files, r.Home.Dir = path, workshop.Around(path)
		if filepath.Ext(path) == ".go" {
			r.Files = filepath.Dir(path)
		}
	}
	if address := env.get("RAMAWORKSHOP_CLUSTER"); address != "" && e == nil {
		r.Home = clustercmd.Target{Address: address, TLSDir: env.get("RAMAWORKSHOP_TLS_DIR")}
	}
	if isOnCluster(e) {
		r.Connect(r.Home)
	}
	return r
}

// liveCluster returns the connection of the open screen.
func (m *model) liveCluster() *liveCluster {
	b := m.bench
	if b.real == nil {
		b.real = &liveCluster{commands: newClusterCommands(b.file, b.exercise, m.set.env), data: clusterview.NewData()}
		if m.live != nil && m.live.file == b.file { // the prompt has outlived the screen
			b.real.commands = m.live.commands
		}
	}
	return b.real
}

const noClusterJournal = "A real cluster has no journal to step through."

// connected reports whether the prompt's commands use a real cluster.
func (b *bench) connected() bool { return b.real != nil && b.real.connected }

// focusClusterPrompt sends the keys to a connected prompt, and shows the tasks if there are any.
func (b *bench) focusClusterPrompt() {
	b.promptMode = promptFocused
	if b.focus != clusterPane && b.focus != pstatesPane && b.real.data.Placeholder() == "" {
		b.showClusterData()
	}
}

// shownCluster returns the cluster that the panes watch.
func (m *model) shownCluster() clusterview.Cluster {
	if t := m.liveCluster().target; m.cluster == nil || t.Address != "" {
		return clusterview.Real{Target: t}
	}
	return m.cluster
}

// followConnection adapts the panes to connect and disconnect, and chooses between the cluster and the recorded run.
func (m *model) followConnection() {
	b, c := m.bench, m.liveCluster()
	if target, connected := c.commands.Target(); target != c.target || connected != c.connected {
		c.target, c.connected, c.data = target, connected, clusterview.NewData()
		if connected && !b.has(clusterPane) && b.has(taskPane) {
			b.panes = slices.Sorted(slices.Values(append(slices.Clone(b.panes), clusterPane)))
		}
		switch {
		case connected && m.atPrompt():
			b.showClusterData()
		case connected:
			b.show(c.data.Run)
		case b.live != nil:
			b.show(b.live.run)
			m.reloadLive() // saves were ignored while connected
		}
	}
	// A cluster has no journal or source, and the verdict refers to the recorded run.
	needsRecorded := b.focus == journalPane || b.focus == sourcePane || b.predict != nil
	recordedHasTasks := len(b.recorded.Travel.Modules) > 0
	switch {
	case c.connected && m.atPrompt() && !needsRecorded:
		b.show(c.data.Run)
	case needsRecorded, b.focus == verdictPane && recordedHasTasks:
		if b.Kind == runview.Cluster {
			b.show(b.recorded)
		}
	case c.connected && !(b.stepping() && recordedHasTasks):
		b.show(c.data.Run)
	}
}

// showClusterData puts the cluster's data into the Partitions and PStates panes.
func (b *bench) showClusterData() {
	b.show(b.real.data.Run)
	b.turnTo(partitionsPane)
}

// sampled shows a sample. If the selected module does not exist, the commands adopt the one that is shown.
func (m *model) sampled(w *clusterWatch, s clusterview.Sample) {
	c := m.liveCluster()
	if c.commands.Replace(w.module, s.Module) {
		w.module = s.Module
		c.commands.SetCatalog(s.Catalog())
		c.data.Update(s)
	}
}

// A clusterDetailMsg carries the detail view of a task, or the reason why the task could not be read.
type clusterDetailMsg struct {
	over    *overlay // the view of the sample
	title   string
	outline *valueview.Outline
	err     error
}

// readClusterDetail reads the selected task in full pages. It replaces the open detail view, which shows the sample.
func (m *model) readClusterDetail() tea.Cmd {
	b := m.bench
	if b.Kind != runview.Cluster || b.focus == clusterPane {
		return nil
	}
	task, pstate, path := b.Partitions.SelectedTask(), "", b.PStates.SelectedPath()
	if b.focus == pstatesPane {
		names := stepper.PStateNames(b.Travel.Module(""))
		task, pstate = path.Task(), names[b.PStates.Object%len(names)]
	}
	m.over.title += " (sample)"
	if task < 0 {
		return nil
	}
	cluster, sample, msg := m.shownCluster(), b.real.data.Sample, clusterDetailMsg{over: m.over}
	return m.jobs.do(func(ctx context.Context) tea.Msg {
		var read clusterview.TaskSample
		if read, msg.err = cluster.ReadTask(ctx, sample.Program, task); msg.err == nil {
			msg.title, msg.outline = sample.Detail(task, read, pstate, path)
		}
		return msg
	})
}

func (m *model) showClusterDetail(msg clusterDetailMsg) {
	switch {
	case m.over != msg.over: // it has been closed
	case msg.err != nil:
		m.notice = "Showing the last sample: " + value.Escape(msg.err.Error()) + "."
	default:
		msg.outline.Keys = m.over.outline.Keys
		m.over.title, m.over.outline, m.over.find = msg.title, msg.outline, msg.outline.Find
	}
}

// clusterStrip returns the lines below the panes while they show a cluster.
func (m *model) clusterStrip(w int) []string {
	c := m.bench.real
	status := c.data.Status()
	if c.nextModuleReason() == "" && status != "" {
		status += draw.Muted.Render(" · m for " + value.Escape(c.data.Sample.NextModule()))
	}
	return []string{draw.Fit(" "+status, w), ""}
}

func (c *liveCluster) nextModuleReason() string {
	if len(c.data.Sample.Modules) < 2 {
		return "The cluster has no other module."
	}
	return ""
}

func (m *model) stepInputReason() string {
	if m.bench != nil && m.bench.connected() {
		return noClusterJournal
	}
	return ""
}
