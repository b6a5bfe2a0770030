package process

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker/replicated"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
)

// exitKeyword returns the status word with which the process reports err to its supervisor: "failed", "stopped" or
// "damaged".
func exitKeyword(err error) string {
	switch {
	case errors.Is(err, replica.ErrDamaged):
		return "damaged"
	case errors.Is(err, replicated.ErrStorage), errors.Is(err, replicated.ErrReset):
		return "stopped"
	}
	return "failed"
}

// runReplica runs one replica of the worker until this process is asked to stop.
func (p *process) runReplica(
	ctx context.Context, w worker.Config, m *engine.Module, launch engine.Launch, out io.Writer,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	run := make(chan struct{})
	cfg := replicated.Config{
		ID: p.spec.Replica, Worker: w, Module: m, Launch: launch, Run: run,
		Leads: func(l meta.Leadership) {
			b, _ := json.Marshal(l) // cannot fail
			fmt.Fprintf(out, "leads %s\n", b)
		},
		Health:  func(h meta.Health) { reportHealth(out, h) },
		Started: func(started *worker.Worker) func() { return p.observe(ctx, started, w.Report, out) },
	}
	switch {
	case p.isRestoring(): // a restore has no previous instance to wait for
		closed := make(chan struct{})
		close(closed)
		cfg.Fill, cfg.Run = worker.Restore, closed
	// The module is being scaled, so this replica group is new. Its leader fetches the previous instance's data, and
	// passes that data to the followers through the Raft log.
	case p.spec.Successor && p.spec.Before != nil:
		cfg.Fill = p.fetch
	// In an update, wait for the previous instance's replica to release the directory.
	case p.spec.Successor:
		if order, err := p.awaitTakeover(ctx, w, out); err != nil || order != "run" {
			return err
		}
	}
	observed := uint32(0)
	seen, err := p.node.State(ctx, api.StateQuery{Observed: &observed})
	if err != nil {
		return err
	}
	group, err := p.group(seen.State)
	if err != nil {
		return err
	}
	r, err := replicated.Start(ctx, cfg, group)
	if err != nil {
		return err
	}
	address, stop, err := p.listen(r.Server())
	if err != nil {
		return errors.Join(err, r.Close())
	}
	defer stop()
	go p.followGroup(ctx, r, seen)
	fmt.Fprintln(out, "ready", address)
	for {
		select {
		case o := <-p.orders:
			if o != "run" {
				return r.Leave(ctx, o != "leave")
			}
			close(run)
		case <-r.Failed():
			_ = r.Close() // ignore the error, because r.Err() is the original failure
			return r.Err()
		case <-ctx.Done(): // stop immediately, as in a crash
			return nil
		}
	}
}

// followGroup watches the cluster state, and passes each update of the replica group to r.
func (p *process) followGroup(ctx context.Context, r *replicated.Replica, seen *api.Seen) {
	for ctx.Err() == nil {
		next, err := p.node.Newer(ctx, api.StateQuery{After: seen.State.Version, Observed: &seen.Observed})
		if err != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		seen = next
		// If p.group fails, the node is about to stop this process, so the error can be ignored.
		if group, err := p.group(seen.State); err == nil {
			r.SetGroup(group)
		}
	}
}

// group looks up this process's replica group in the cluster state s.
func (p *process) group(s *meta.State) (replicated.Group, error) {
	m, err := s.Module(p.spec.Module)
	if err != nil {
		return replicated.Group{}, err
	}
	find := func(number uint64) int {
		return slices.IndexFunc(m.Instances, func(i *meta.Instance) bool { return i.Number == number })
	}
	at := find(p.spec.Instance)
	if at < 0 || p.spec.Worker >= len(m.Instances[at].Replicas) {
		return replicated.Group{}, fmt.Errorf("module %s no longer has instance %d", m.Name, p.spec.Instance)
	}
	i := m.Instances[at]
	options, err := client.StoredOptions(m)
	return replicated.Group{
		Replicas: i.Replicas[p.spec.Worker], Steady: m.State == meta.Running, Options: options, Impaired: i.Impaired,
		Copying: m.State == meta.Scaling && m.Next() != nil, Provisional: m.Provisional(i.Number),
		Abandoned: func(instance uint64) bool { return instance <= s.Last && find(instance) < 0 },
	}, err
}
