package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// nodeMenuAction returns the key binding that opens the menu. Every node has the same actions, whatever its state, so
// that the menu does not reveal the fault of a drill.
func (c *connection) nodeMenuAction() *action {
	return &action{
		id: "node.menu", keys: []string{"a"}, in: scope.Cluster, except: scope.Choice, short: "node actions", rank: 3,
		long: "in the Cluster pane: choose a command that stops or restores a node",
		why: func() string {
			switch s := c.view.Snapshot; {
			case s == nil || len(s.LocalNodes) == 0:
				return "These actions need the nodes of a local cluster."
			case !c.connected:
				return "The prompt runs a simulation. Press 8 and enter connect first."
			}
			return ""
		},
		do: func() tea.Cmd { c.bench.ui.lay(c.nodeMenu(c.view.Snapshot.LocalNodes)); return nil },
	}
}

func (c *connection) nodeMenu(nodes []string) *overlay {
	o := &overlay{kind: scope.Whole, title: "Choose a command for the prompt", outline: &valueview.Outline{}}
	commands := map[valueview.Caption]string{}
	o.find = o.outline.Find
	o.leadsTo = func() func() tea.Cmd {
		if o.outline.Selected() == nil {
			return nil
		}
		label, _ := o.outline.Selected().Key.(valueview.Caption)
		return func() tea.Cmd { return c.bench.prompt.fill(commands[label]) }
	}
	for _, a := range clustercmd.NodeActions {
		for _, node := range nodes {
			label := valueview.Caption(draw.Pad(a.Name+" "+value.Escape(node), len("partition node10 ")) +
				draw.Muted.Render(a.About))
			commands[label] = "cluster " + a.Name + " " + cliargs.Quote(node)
			o.outline.Roots = append(o.outline.Roots, valueview.Branch{Key: label})
		}
	}
	return o
}
