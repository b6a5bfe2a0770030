package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Replica is a process that keeps a copy of a worker's data.
type Replica struct {
	Worker int
	Node   string
	// Ready is set if the replica is running, has received its data, is a voting member, and is not being replaced.
	Ready bool
}

// Leader is the replica that runs the tasks of a worker.
type Leader struct {
	Worker int
	Node   string
	Term   int
	// Since is when the leader began to serve in this term.
	Since time.Time
}

// Change is an entry of the cluster's operations log.
type Change struct {
	// What is the text that "ramaworkshop status" shows, such as "launch" or "restore".
	What string
	At   time.Time
}

// instance returns the serving instance of a module, or nil.
func (d *Deployed) instance(module string) *meta.Instance {
	if m := d.state.Modules[module]; m != nil {
		return m.Now()
	}
	return nil
}

// Replicas returns the replication factor of a module and the replicas of its workers. The list is empty for an
// unreplicated module, whose factor is 1. The factor is 0 if the module is not deployed.
func (d *Deployed) Replicas(module string) (factor int, replicas []Replica) {
	i := d.instance(module)
	if i == nil {
		return 0, nil
	}
	for worker, group := range i.Replicas {
		for _, r := range group {
			ready := r.State == meta.Serving && !r.Damaged && !r.Joining && !r.Leaving
			replicas = append(replicas, Replica{worker, r.Node, ready})
		}
	}
	return i.Replication, replicas
}

// Leaders returns the current leader of each worker of a replicated module. It returns an error if a worker has no
// responding leader, which is normal for a few seconds after a failover.
func (d *Deployed) Leaders(module string) ([]Leader, error) {
	i := d.instance(module)
	if i == nil || !i.Replicated() {
		return nil, fmt.Errorf("module %s has no replicas", module)
	}
	ctx, cancel := context.WithTimeout(d.ctx, requestTimeout)
	defer cancel()
	o, err := client.Open(ctx, d.address, nil)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	now := time.Now()
	var leaders []Leader
	for _, w := range o.Telemetry(ctx, d.state, func(m *meta.Module, _ meta.Worker) bool { return m.Name == module }) {
		if w.Group == nil || w.Incarnation != i.Workers[w.Worker].Incarnation {
			return nil, fmt.Errorf("worker %d has no known leader that responds", w.Worker)
		}
		leaders = append(leaders, Leader{w.Worker, i.Workers[w.Worker].Node, int(w.Group.Term), now.Add(-w.Up)})
	}
	return leaders, nil
}

// Changes returns the successful operations on a module in order, beginning with its latest launch or restore.
func (d *Deployed) Changes(module string) (changes []Change) {
	for _, o := range d.state.Log {
		if o.Module != module || o.Ended == nil || o.Failed != "" {
			continue
		}
		if o.What == "launch" || o.What == "restore" {
			changes = nil
		}
		changes = append(changes, Change{o.What, o.At})
	}
	return changes
}

// PartitionedAt returns when "cluster partition" isolated a node, or the zero time if the node is not partitioned.
func (d *Deployed) PartitionedAt(node string) time.Time {
	// Package netfault creates this marker file when the node is partitioned.
	info, err := os.Stat(filepath.Join(d.folder, ".cluster", "cut", node))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
