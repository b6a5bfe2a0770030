package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// nodeMenuAction returns the key binding that opens the menu. Every node has the same actions, whatever its state, so
// that the menu does not reveal the fault of a drill.
func nodeMenuAction() *action {
	return &action{
		id: "node.menu", keys: []string{"a"}, in: onCluster, short: "node actions", rank: 3,
		long: "in the Cluster pane: choose a command that stops or restores a node",
		why: func(m *model) string {
			switch s := m.bench.cluster.Snapshot; {
			case s == nil || len(s.LocalNodes) == 0:
				return "These actions need the nodes of a local cluster."
			case !m.liveCluster().connected:
				return "The prompt runs a simulation. Press 8 and enter connect first."
			}
			return ""
		},
		do: func(m *model) tea.Cmd { m.lay(nodeMenu(m.bench.cluster.Snapshot.LocalNodes)); return nil },
	}
}

func nodeMenu(nodes []string) *overlay {
	o := &overlay{
		kind: onWhole, title: "Choose a command for the prompt", outline: &valueview.Outline{},
		commands: map[valueview.Caption]string{},
	}
	o.find = o.outline.Find
	for _, a := range clustercmd.NodeActions {
		for _, node := range nodes {
			label := valueview.Caption(draw.Pad(a.Name+" "+value.Escape(node), len("partition node10 ")) +
				draw.Muted.Render(a.About))
			o.commands[label] = "cluster " + a.Name + " " + cliargs.Quote(node)
			o.outline.Roots = append(o.outline.Roots, valueview.Branch{Key: label})
		}
	}
	return o
}

// selectedCommand returns the command of the selected row of a menu, or "".
func (o *overlay) selectedCommand() string {
	if o.outline.Selected() == nil {
		return ""
	}
	label, _ := o.outline.Selected().Key.(valueview.Caption)
	return o.commands[label]
}
