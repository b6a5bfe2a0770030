package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// The kinds of faults.
const (
	Killed      = "kill"
	Partitioned = "partition"
)

// Fault is a fault that was injected into a node. Graders use the history of faults to check what a learner did.
type Fault struct {
	Kind string    `json:"kind"`
	Node string    `json:"node"`
	At   time.Time `json:"at"`
	// Restarted is the time at which the node rejoined the cluster after the fault. It is zero until the node has been
	// restarted.
	Restarted time.Time `json:"restarted,omitzero"`
	// Served lists the modules that the node was serving just before the fault. A node serves a module if it runs one
	// of the module's unreplicated workers or leader replicas. Served is empty if the cluster could not be queried.
	Served []string `json:"served,omitempty"`
	// Workers has the numbers of the workers that the node served, for each module in Served.
	Workers map[string][]int `json:"workers,omitempty"`
	// Outcome is what the workshop has told the learner about the effect of the fault, if anything.
	Outcome string `json:"outcome,omitempty"`
}

const (
	historyFile = "faults.json"
	maxHistory  = 100
)

// Recorded wraps a function that injects a fault, such as Cluster.Kill, so that each call is also recorded in the fault
// history (see Cluster.Faults).
func Recorded(kind string, inject func(*Cluster, context.Context, string) error) func(
	*Cluster, context.Context, string,
) error {
	return func(c *Cluster, ctx context.Context, name string) error {
		workers := c.servedWorkers(ctx, name)
		if err := inject(c, ctx, name); err != nil {
			return err
		}
		f := Fault{Kind: kind, Node: name, At: time.Now(), Served: slices.Sorted(maps.Keys(workers)), Workers: workers}
		return c.withLock(ctx, func() error {
			faults, _ := c.Faults() // ignore the error, so that a damaged history is overwritten
			return c.writeFaults(append(faults, f))
		})
	}
}

// Faults returns the latest recorded faults, oldest first.
func (c *Cluster) Faults() (faults []Fault, err error) {
	b, err := os.ReadFile(c.path(historyFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &faults)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the history of faults: %w; delete %s", err, c.path(historyFile))
	}
	return faults, nil
}

// StoreOutcome stores the Outcome of a fault in the history. It does nothing if the fault is no longer there.
func (c *Cluster) StoreOutcome(ctx context.Context, f Fault) error {
	return c.withLock(ctx, func() error {
		faults, err := c.Faults()
		i := slices.IndexFunc(faults, func(stored Fault) bool { return stored.At.Equal(f.At) })
		if i < 0 {
			return err
		}
		faults[i].Outcome = f.Outcome
		return c.writeFaults(faults)
	})
}

func (c *Cluster) writeFaults(faults []Fault) error {
	b, err := json.Marshal(faults[max(0, len(faults)-maxHistory):])
	if err != nil {
		return err
	}
	return durable.WriteFile(c.path(historyFile), b, 0o644)
}

// recordRestarts sets Fault.Restarted in the fault history for the named nodes. The caller holds the cluster's file
// lock.
func (c *Cluster) recordRestarts(names []string) error {
	faults, _ := c.Faults() // ignore a damaged history file, which must not keep nodes from starting
	changed := false
	for i, f := range faults {
		if f.Restarted.IsZero() && slices.Contains(names, f.Node) {
			faults[i].Restarted, changed = time.Now(), true
		}
	}
	if !changed {
		return nil
	}
	return c.writeFaults(faults)
}

// servedWorkers returns the workers that a node serves, by module. It uses a short timeout, so that an unresponsive
// cluster does not delay the injection of a fault.
func (c *Cluster) servedWorkers(ctx context.Context, name string) map[string][]int {
	address, err := c.Address()
	if err != nil {
		return nil
	}
	node, err := api.Dial(address, nil)
	if err != nil {
		return nil
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	seen, err := node.StateNow(ctx, api.StateQuery{})
	if err != nil || seen.State == nil {
		return nil
	}
	workers := map[string][]int{}
	for _, m := range seen.State.Modules {
		if i := m.Now(); i != nil {
			for n, w := range i.Workers {
				if w.Node == name {
					workers[m.Name] = append(workers[m.Name], n)
				}
			}
		}
	}
	return workers
}
