package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// Nodes locates the workers of modules by reading the cluster state through a node's API. It implements the Map
// interface.
type Nodes struct{ *api.Client }

var _ Map = Nodes{}

// Place implements Map.
//
// The returned Version combines the cluster state's version (high bits) with a digest of uncommitted changes (low
// bits). The digest reveals worker restarts even while the cluster has no leader to commit them.
func (n Nodes) Place(ctx context.Context, module string, knownVersion uint64) (*Place, error) {
	observed := uint32(knownVersion & (1<<api.ObservedBits - 1))
	q := api.StateQuery{After: knownVersion >> api.ObservedBits, Observed: &observed}
	for {
		seen, err := n.Newer(ctx, q)
		if err != nil {
			return nil, err
		}
		q.After, observed = seen.State.Version, seen.Observed
		m, err := seen.State.Module(module)
		if err != nil {
			return nil, notFoundError{err}
		}
		if m.State == meta.Failed || m.State == meta.Destroying {
			return nil, notFoundError{errors.New(strings.TrimSuffix(
				fmt.Sprintf("module %s is not running (state: %s): %s", module, m.State, m.Reason), ": "))}
		}
		if m.Now() != nil && m.Next() == nil && m.Now().Binary.OtherProtocol() {
			return nil, fmt.Errorf(`it was compiled with ramaworkshop %v and the nodes run %v, but %w: "ramaworkshop `+
				`status %s" shows how to update it`, m.Now().Binary.Version(), protocol.Own, protocol.ErrMismatch, module)
		}
		if p := placeOf(m, q.After<<api.ObservedBits|uint64(observed)); p != nil {
			p.Identity = Identity{Cluster: seen.State.Cluster, Store: m.Now().StoreID}
			return p, nil
		}
	}
}

// notFoundError wraps an error so that it also matches engine.ErrModuleNotFound. The message stays the same.
type notFoundError struct{ error }

func (n notFoundError) Unwrap() []error { return []error{n.error, engine.ErrModuleNotFound} }

// placeOf returns the addresses of module m's workers and replicas. It returns nil if none of them is available.
func placeOf(m *meta.Module, version uint64) *Place {
	i := m.Now()
	if i == nil || i.Leaving {
		return nil
	}
	p := &Place{Version: version, Instance: i.Number, Provisional: m.Provisional(i.Number)}
	anyUp := false
	for _, w := range i.Workers {
		var at Worker
		if w.State == meta.Serving {
			at = Worker{Address: w.Address, Incarnation: w.Incarnation}
			anyUp = true
		}
		p.Workers = append(p.Workers, at)
	}
	for _, group := range i.Replicas {
		var replicas []Replica
		for _, r := range group {
			// Include replicas in the state Lost. The conductors cannot reach them, but this client may be able to.
			if r.State == meta.Serving || r.State == meta.Lost {
				replicas, anyUp = append(replicas, Replica{r.ID, r.Address}), true
			}
		}
		p.Replicas = append(p.Replicas, replicas)
	}
	if !anyUp {
		return nil
	}
	return p
}

// Modules implements Map.
func (n Nodes) Modules(ctx context.Context) ([]string, error) {
	seen, err := n.State(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(seen.State.Modules))
	return slices.DeleteFunc(names, func(name string) bool {
		m := seen.State.Modules[name]
		return m.State == meta.Failed || m.State == meta.Destroying || m.State == meta.Launching
	}), nil
}
