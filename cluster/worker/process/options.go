package process

import (
	"context"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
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
	return client.StoredOptions(m)
}

// followOptions passes every change of the module's stored options to w, until ctx ends. An option therefore reaches
// all tasks even if the command that has stored it is killed.
func (p *process) followOptions(ctx context.Context, w *worker.Worker) {
	// The first state must be fresh, because w may have started with later options than this node knows of.
	q := api.StateQuery{Fresh: true}
	for ctx.Err() == nil {
		seen, err := p.node.Newer(ctx, q)
		if err == nil {
			err = p.applyOptions(seen.State, w)
		}
		if err != nil { // the node is unavailable, or w is about to stop
			time.Sleep(100 * time.Millisecond)
			continue
		}
		q = api.StateQuery{After: seen.State.Version}
	}
}

func (p *process) applyOptions(s *meta.State, w *worker.Worker) error {
	m, err := s.Module(p.spec.Module)
	if err != nil {
		return err
	}
	options, err := client.StoredOptions(m)
	if err != nil {
		return err
	}
	return w.SetOptions(s.Version, options)
}
