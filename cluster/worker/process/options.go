package process

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// confirmTimeout is how long a starting worker waits for up-to-date dynamic options from the leading conductor.
const confirmTimeout = 3 * time.Second

// options returns the module's dynamic options. If the cluster has no leader, they come from the node's last known
// state.
func (p *process) options(ctx context.Context) ([]engine.Option, error) {
	seen, err := p.node.State(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	if seen.Leader != "" {
		freshCtx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		if fresh, err := p.node.State(freshCtx, api.StateQuery{Fresh: true}); err == nil {
			seen = fresh
		}
	}
	m, err := seen.State.Module(p.spec.Module)
	if err != nil {
		return nil, err
	}
	return optionsOf(m)
}

func optionsOf(m *meta.Module) ([]engine.Option, error) {
	out := []engine.Option{}
	for _, o := range m.Options {
		v, err := value.FromJSON(o.Value)
		if err != nil {
			return nil, fmt.Errorf("option %s: %w", o.Name, err)
		}
		out = append(out, engine.Option{Target: o.Target, Name: o.Name, Value: v})
	}
	return out, nil
}
