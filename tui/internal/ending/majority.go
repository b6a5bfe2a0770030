package ending

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file explains what a majority can do, and what stops without one.

// whyMajority explains why a group survives the loss of a node. It returns "" for a group that does not.
func whyMajority(g status.Group) string {
	if g.Factor < factor {
		return ""
	}
	return fmt.Sprintf("Why do %d of a task's %d nodes suffice? They are a majority. A write is acknowledged once a "+
		"majority has it, and a new leader needs the votes of a majority. Any two majorities share a node, which votes "+
		"only for a copy that has the write. Rama differs: a write waits for all in-sync replicas (by default, at "+
		"least %d), and only one of those can take over.", g.Quorum, g.Factor, g.Factor-1)
}

// describeOutage says which majorities are lost while several nodes are down. On four or more nodes, that depends on
// where the replicas are.
func (s *state) describeOutage(dead []string) string {
	text := "These nodes are down: " + strings.Join(dead, ", ") + ". "
	lost := lists.Filter(s.groups, func(g status.Group) bool { return !s.HasMajority(g) })
	if len(lost) > 0 {
		tasks := "Some tasks of your app"
		if len(lost) == len(s.groups) {
			tasks = "Your app's tasks"
		}
		text += fmt.Sprintf("%s have no majority: they cannot serve reads or writes until %d of their %d copies are "+
			"running. ", tasks, lost[0].Quorum, lost[0].Factor)
	} else if s.groups != nil {
		text += "Each task of your app still has a majority of its copies. "
	}
	voters := lists.Filter(s.Nodes, func(n api.Node) bool { return n.Voter })
	running := lists.Filter(voters, func(n api.Node) bool { return !slices.Contains(dead, n.Name) })
	if len(voters) > 0 && 2*len(running) <= len(voters) {
		text += fmt.Sprintf("The conductors have no majority (%d of %d), so the cluster's status may be unknown. ",
			len(running), len(voters))
	}
	return text + "To recover, start the nodes. A killed node keeps its data."
}
