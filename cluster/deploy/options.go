package deploy

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// options are those that were set while the module ran.
func (p *process) options(ctx context.Context) ([]engine.Option, error) {
	seen, err := p.node.State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, err
	}
	m, err := seen.State.Module(p.spec.Module)
	if err != nil {
		return nil, err
	}
	out := []engine.Option{}
	for _, o := range m.Options {
		v, err := value.FromJSON(o.Value)
		if err != nil {
			return nil, fmt.Errorf("the option %s: %w", o.Name, err)
		}
		out = append(out, engine.Option{Target: o.Target, Name: o.Name, Value: v})
	}
	return out, nil
}
