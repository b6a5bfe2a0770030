package tui

import (
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// This file connects the prompt and the Partitions and PStates panes to a real cluster. The panes only read. The
// cluster is changed only by commands that the user enters.

// connection is the link of a workbench to a real cluster.
type connection struct {
	bench       *workbench
	commands    *clustercmd.Runner  // nil if the subject's prompt has none
	local       clusterview.Cluster // of the workshop folder, or nil
	localExists bool                // as of the last call of findLocal
	// target and connected are the state of commands that the panes have last adapted to.
	target    clustercmd.Target
	connected bool

	view clusterview.View
	data *clusterview.Data
	// nodeWatch is nil while there is no Cluster pane, and dataWatch while the data is not needed.
	nodeWatch, dataWatch *clusterWatch
}

func newConnection(b *workbench) *connection {
	p := b.subject.Prompt()
	if l := b.ui.live; l != nil && l.File == p.File { // the prompt has outlived a workbench
		p.Commands = l.commands
	}
	return &connection{bench: b, commands: p.Commands, data: clusterview.NewData()}
}

const noClusterJournal = "A real cluster has no journal to step through."

// focusPrompt sends the keys to a connected prompt, and shows the tasks if there are any.
func (c *connection) focusPrompt() {
	b := c.bench
	b.prompt.mode = promptFocused
	keepsPane := b.focus == pane.Cluster || b.focus == pane.PStates || b.prompt.servesApp()
	if !keepsPane && c.data.Placeholder() == "" {
		c.showData()
	}
}

// cluster returns the cluster that the panes watch.
func (c *connection) cluster() clusterview.Cluster {
	if c.local == nil || c.target.Address != "" {
		return clusterview.Real{Target: c.target}
	}
	return c.local
}

// showData puts the cluster's data into the Partitions and PStates panes.
func (c *connection) showData() {
	c.bench.show(c.data.Run)
	c.bench.turnTo(pane.Partitions)
}

// followTarget adapts the panes to connect and disconnect, and chooses between the cluster and the recorded run.
func (c *connection) followTarget() {
	b := c.bench
	if target, connected := c.commands.Target(); target != c.target || connected != c.connected {
		c.target, c.connected, c.data = target, connected, clusterview.NewData()
		if connected {
			b.addClusterPane()
		}
		switch {
		case connected && b.prompt.isFocused():
			c.showData()
		case connected:
			b.show(c.data.Run)
		case b.prompt.live != nil:
			b.show(b.prompt.live.run)
			b.prompt.reload() // saves were ignored while connected
		}
	}
	// A cluster has no journal or source, and the verdict refers to the recorded run.
	needsRecorded := b.focus == pane.Journal || b.focus == pane.Source || b.quiz.prediction != nil
	recordedHasTasks := len(b.recorded.Travel.Modules) > 0
	switch {
	case c.connected && b.prompt.isFocused() && !needsRecorded:
		b.show(c.data.Run)
	case needsRecorded, b.focus == pane.Verdict && recordedHasTasks:
		if b.Kind == runview.Cluster {
			b.show(b.recorded)
		}
	case c.connected && !(b.stepping() && recordedHasTasks):
		b.show(c.data.Run)
	}
}

// strip returns the lines below the panes while they show a cluster.
func (c *connection) strip(w int) []string {
	status := c.data.Status()
	if c.nextModuleReason() == "" && status != "" {
		status += draw.Muted.Render(" · m for " + value.Escape(c.data.Sample.NextModule()))
	}
	advice := ""
	if c.bench.focus == pane.Partitions && c.data.Placeholder() == "" && !c.bench.Records.IsOpen() {
		advice = draw.Muted.Render(" To find a key, press " + c.bench.find(pane.PStates).Key + " and then /.")
	}
	return []string{draw.Fit(" "+status, w), draw.Fit(advice, w)}
}

func (c *connection) nextModuleReason() string {
	if s := c.data.Sample; len(s.Modules) == 0 || s.NextModule() == s.Module {
		return "The cluster has no other module."
	}
	return ""
}
