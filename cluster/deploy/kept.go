package deploy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// An update has to fit what the workers keep of the module. They are asked for it, and one of them also leaves it with
// the conductors whenever it begins: so a module whose workers cannot run any more can be mended.

// keptBy is what the conductors have of it, and which instance has left it.
type keptBy struct {
	Instance uint64 `json:"instance"`
	Kept     []byte `json:"kept"`
}

// leave leaves what the worker keeps with the conductors.
func (p *process) leave(ctx context.Context, kept []byte) error {
	now, _ := json.Marshal(keptBy{p.spec.Instance, kept}) // of plain fields
	for {
		seen, err := p.node.State(ctx, api.StateQuery{Fresh: true})
		if err == nil {
			m := seen.State.Modules[p.spec.Module]
			if m == nil || bytes.Equal(m.Kept.Bytes, now) {
				return nil
			}
			_, err = p.node.Do(ctx, &meta.Keep{Module: m.Name, Version: m.Kept.Version, Bytes: now})
		}
		if err == nil {
			return nil
		}
		// Retry after a concurrent change, and for as long as there is no leader.
		timedOut := api.Later(err) || errors.Is(err, context.DeadlineExceeded)
		if ctx.Err() != nil || !timedOut && !errors.Is(err, meta.ErrVersion) {
			return fmt.Errorf("cannot save the module's metadata to the conductors: %w", err)
		}
	}
}

// kept is what an update of a module has to fit.
func (c *Cluster) kept(ctx context.Context, m *meta.Module) ([]byte, error) {
	if m.Stuck() != nil && !m.Now().Served() { // the data is still as the update before had to fit it
		var args Args
		if err := json.Unmarshal(m.Now().Args, &args); err != nil {
			return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
		}
		return args.After, nil
	}
	if !m.Now().ServesSome() { // they may only be starting again
		later, err := c.whole(ctx, m.Name)
		if err != nil {
			return nil, err
		}
		var by keptBy
		if now := later.Now(); now != nil && !now.ServesSome() && json.Unmarshal(later.Kept.Bytes, &by) == nil &&
			by.Instance == now.Number {
			return by.Kept, nil
		}
	}
	return c.Kept(ctx, m.Name)
}
