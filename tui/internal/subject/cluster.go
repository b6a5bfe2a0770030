package subject

import (
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Cluster is a real cluster that the user inspects. It has no program and no recorded run.
type Cluster struct{ base }

// NewCluster returns a cluster whose prompt is connected. module is the one to select, or "".
func NewCluster(target clustercmd.Target, module string, readOnly bool) *Cluster {
	commands := &clustercmd.Runner{Home: target, ReadOnly: readOnly}
	commands.Connect(target)
	commands.Use(module)
	return &Cluster{newBase("Inspect", Prompt{Dir: workshop.Around(""), Commands: commands})}
}

// Keys implements Subject.
func (c *Cluster) Keys() scope.Set { return scope.File }

// Panes implements Subject.
func (c *Cluster) Panes() []pane.Pane { return append(pane.Run(1)[:2], clusterPane("3")) }

// NoPane implements Subject.
func (c *Cluster) NoPane(pane.ID) string { return "A real cluster has only panes 1 to 3." }
