package clusterview

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Replicas draws the replicas of a module in a recorded run, w cells wide. Each replica gets the box that its node
// would have in the cluster pane. The result is nil if the module is not replicated.
func Replicas(m *journal.Module, w int) []string {
	var boxes []box
	for _, group := range m.Groups() {
		for _, r := range group {
			b := box{Node: api.Node{Name: "replica " + strconv.Itoa(r.ID), State: api.NodeAlive}}
			p := process{module: value.Escape(m.Name), worker: r.Worker, sign: signs[status.Electing], note: r.Role}
			switch {
			case r.Role == journal.RoleDown:
				b.State, p.sign, p.note = "crashed", signs[status.Unreachable], "offline"
			case r.Partitioned:
				b.State, p.sign, p.note = partitioned, isolatedSign, "isolated"
			case r.Role == journal.RoleLeader:
				p.sign = signs[status.Leader]
			case r.Role == string(status.Follower):
				p.sign = signs[status.Follower]
			}
			b.processes = []process{p}
			boxes = append(boxes, b)
		}
	}
	return grid(boxes, 18, w, drawProcesses)
}
