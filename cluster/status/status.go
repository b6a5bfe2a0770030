// Package status determines the health of modules, workers and conductors by combining the cluster's recorded state
// with the workers' own reports. The CLI, the terminal UI and the web UI all use it.
package status

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Rows returns one status row for each module, sorted by module name.
func Rows(seen *api.Seen) []Row {
	rows := []Row{}
	for _, name := range slices.Sorted(maps.Keys(seen.State.Modules)) {
		rows = append(rows, Evidence{NoLeader: seen.Leader == ""}.Checked(seen.State.Modules[name], nil))
	}
	return rows
}

// CheckedRows is like Rows, but also asks the workers for the modules' problems. It does not wait for a worker whose
// process does not respond. The problems of that worker's module are then those that the metadata shows.
func CheckedRows(ctx context.Context, c *client.Opened, seen *api.Seen) []Row {
	rows, start := Rows(seen), time.Now()
	_ = runConcurrently(len(rows), func(at int) error {
		m := seen.State.Modules[rows[at].Name]
		if !Checkable(m) || slices.ContainsFunc(m.Now().Workers, isFrozen) || time.Since(start) > Answers {
			return nil
		}
		if h := (request{impatient: true}).health(ctx, c, m); !h.abandoned {
			checked := h.Evidence(m, rows[at].NoLeader).Checked(m, &h)
			rows[at].Problems, rows[at].Unchecked = checked.Problems, checked.Unchecked
		}
		return nil
	})
	return rows
}

// Module is the complete status of a module.
type Module struct {
	Row
	Instances  []*meta.Instance `json:"instances"`
	Options    []meta.Option    `json:"options"`
	Operations []meta.Operation `json:"operations"` // oldest first
	Topologies []Topology       `json:"topologies"`
	// Lags counts the unprocessed records. Each element covers one topology and one of its depots.
	Lags []Lag `json:"partition_lag"`
	// Remedy names the command that makes the module serve again, if it needs one.
	Remedy string `json:"remedy,omitempty"`
	Health
}

// Known returns a module's status from the cluster's metadata alone, without querying the workers. The module must
// exist.
func Known(seen *api.Seen, name string) Module {
	m := seen.State.Modules[name]
	out := Module{
		Row: Evidence{NoLeader: seen.Leader == ""}.Checked(m, nil), Instances: m.Instances, Options: m.Options,
		Topologies: []Topology{}, Lags: []Lag{}, Health: emptyHealth(""), Remedy: Recovery(m).Text,
	}
	for _, o := range seen.State.Log {
		if o.Module == name {
			out.Operations = append(out.Operations, o)
		}
	}
	return out
}

// SetHealth updates m with the responses of the module's workers.
func (m *Module) SetHealth(h Health, recorded *meta.Module) {
	m.Health = h
	m.Row = h.Evidence(recorded, m.NoLeader).Checked(recorded, &h)
}

// WorkerCondition returns the condition of worker n of one of the module's instances.
func (m Module) WorkerCondition(i *meta.Instance, n int) Condition {
	if i.Number == m.Instance {
		return m.WorkerConditions[n]
	}
	return Evidence{NoLeader: m.NoLeader}.Worker(n, i.Workers[n])
}

// GroupsOf describes the replica groups of the module instance i. It returns nil at replication factor 1.
func (m Module) GroupsOf(i *meta.Instance) []Group {
	if i.Number == m.Instance {
		return m.Groups
	}
	return Evidence{NoLeader: m.NoLeader}.Groups(&meta.Module{}, i)
}

// Of returns a module's status, from the cluster state and the module's workers.
func Of(ctx context.Context, c *client.Opened, name string) (Module, error) {
	seen, err := c.Node().Newer(ctx, api.StateQuery{Log: true})
	if err != nil {
		return Module{}, err
	}
	if _, err := seen.State.Module(name); err != nil {
		return Module{}, err
	}
	m := Known(seen, name)
	if len(m.Instances) > 0 {
		var wg sync.WaitGroup
		wg.Go(func() { m.Topologies, m.Lags = Backlog(ctx, c, seen.State.Modules[name]) })
		m.SetHealth(HealthOf(ctx, c, seen.State.Modules[name]), seen.State.Modules[name])
		wg.Wait()
	}
	return m, nil
}
