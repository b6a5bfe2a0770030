package clusterview

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Module returns a module and the replica groups of its workers. It returns nil unless the module is deployed.
func (v *View) Module(name string) (*meta.Module, []status.Group) {
	if !v.Reachable() {
		return nil, nil
	}
	m := v.Snapshot.State.Modules[name]
	if m == nil || m.Now() == nil {
		return nil, nil
	}
	return m, v.evidence(m).Groups(m, m.Now())
}

// Problems returns the known problems of a module.
func (v *View) Problems(module string) []status.Problem { return v.problems[module] }

// HasMajority reports whether a quorum of a group's replicas is on nodes that are not known to be down, paused or
// partitioned. It looks at the processes of a local cluster, because a group's condition is unknown while the
// conductors have no quorum.
func (s *Snapshot) HasMajority(g status.Group) bool {
	voters := lists.Filter(g.Replicas, func(r status.Replica) bool {
		return r.Condition != status.Joining && !slices.ContainsFunc(s.Processes, func(n *local.Node) bool {
			return n.Name == r.Node && (n.PID == 0 || n.Paused || n.Cut)
		})
	})
	return len(voters) >= g.Quorum
}

// Holders shows which nodes have the data of one task. Each box has exactly one process, whose note is its role.
type Holders []box

// Holders returns the role of each node for a task of a module. what names some data on that task. Of a larger cluster,
// it returns only the nodes that have a replica of the task.
func (v *View) Holders(module string, task int, what string) (h Holders) {
	const fewNodes = 4 // one row of boxes in 80 columns
	m, groups := v.Module(module)
	if m == nil || v.Snapshot.Stopped || task >= m.Now().Tasks {
		return nil
	}
	worker := m.Now().Layout().WorkerOfTask(task)
	only := status.Replica{Node: m.Now().Workers[worker].Node, Condition: v.evidence(m).WorkerOf(m, m.Now(), worker)}
	replicas := []status.Replica{only}
	if groups != nil {
		replicas = groups[worker].Replicas
	}
	boxes := v.boxes()
	for _, b := range boxes {
		p := process{sign: sign{" ", draw.Muted}, note: "no copy of " + what}
		i := slices.IndexFunc(replicas, func(r status.Replica) bool { return r.Node == b.Name })
		switch {
		case i < 0 && len(boxes) > fewNodes:
			continue
		case b.State == partitioned:
			p.sign, p.note = isolatedSign, "isolated"
		case b.State != api.NodeAlive:
			p.note = "offline"
		case i >= 0 && groups != nil && !v.Snapshot.HasMajority(groups[worker]):
			p.sign, p.note = signs[status.NoQuorum], "no majority"
		case i >= 0:
			p.sign, p.note = role(replicas[i].Condition, what)
		}
		h = append(h, box{Node: b.Node, processes: []process{p}})
	}
	return h
}

// role describes a replica on a live node.
func role(c status.Condition, what string) (sign, string) {
	switch c {
	case workerServing:
		return signs[c], "only copy of " + what
	case status.Leader:
		return signs[c], "leads " + what
	case status.Follower:
		return signs[c], "has a copy"
	case status.Unreachable, status.Condition(meta.Lost): // as just after a restart; "lost" would suggest data loss
		return signs[status.CatchingUp], "not in sync"
	}
	return signs[c], string(c)
}

// Draw draws a box for each node, in w cells.
func (h Holders) Draw(w int) []string {
	return grid(h, 20, w, func(b box, w int) []string {
		p := b.processes[0]
		return draw.Indent(draw.Wrap(p.sign.style.Render(p.note), w-2), p.sign.draw()+" ")
	})
}

// Lines returns a line for each node, for plain mode.
func (h Holders) Lines() (lines []string) {
	for _, b := range h {
		lines = append(lines, value.Escape(b.Name)+": "+b.processes[0].note)
	}
	return lines
}
