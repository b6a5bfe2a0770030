package workshop

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// clusterPollInterval is how often the cluster is polled. Polling is necessary because the cluster sends no
// notification when a record is appended to a depot.
const clusterPollInterval = time.Second

// ClusterChanges signals changes to a workshop folder's cluster: its nodes, modules, workers,
// depot sizes and failing records. The channel is closed when ctx is done.
func ClusterChanges(ctx context.Context, dir string) <-chan struct{} {
	out := make(chan struct{})
	go func() {
		defer close(out)
		p := &clusterPoller{dir: dir}
		defer p.disconnect()
		last := p.fingerprint(ctx)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(clusterPollInterval):
			}
			if now := p.fingerprint(ctx); now != last && ctx.Err() == nil {
				last = now
				select {
				case out <- struct{}{}:
				case <-ctx.Done():
				}
			}
		}
	}()
	return out
}

type clusterPoller struct {
	dir     string
	address string // the node that is polled
	client  *client.Opened
}

func (p *clusterPoller) disconnect() {
	if p.client != nil {
		_ = p.client.Close() // ignore the error, because the connection is being discarded
		p.client = nil
	}
}

// fingerprint returns a string that changes when the cluster's state changes.
func (p *clusterPoller) fingerprint(ctx context.Context) string {
	c, err := local.At(p.dir)
	if err != nil {
		return err.Error()
	}
	nodes, err := c.Nodes()
	if err != nil || len(nodes) == 0 {
		p.disconnect()
		return fmt.Sprint(err)
	}
	var b strings.Builder
	for _, n := range nodes {
		fmt.Fprintln(&b, n.Name, n.PID, n.Paused, n.Cut)
	}
	address, err := c.Address()
	if err == nil {
		err = p.writeState(ctx, address, &b)
	}
	if err != nil {
		p.disconnect()
		fmt.Fprintln(&b, "nobody answers")
	}
	return b.String()
}

var errWorkerDown = errors.New("a worker does not run")

// writeState writes the cluster's state to b. It includes a module's depot sizes only if all of the module's workers
// are running.
func (p *clusterPoller) writeState(ctx context.Context, address string, b *strings.Builder) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*clusterPollInterval)
	defer cancel()
	if p.client == nil || p.address != address {
		p.disconnect()
		if p.client, err = client.Open(ctx, address, nil); err != nil {
			p.client = nil
			return err
		}
		p.address = address
	}
	nodes, err := p.client.Node().Nodes(ctx)
	if err != nil {
		return err
	}
	for _, n := range nodes {
		fmt.Fprintln(b, n.Name, n.State, n.Leader)
	}
	seen, err := p.client.Node().StateNow(ctx, api.StateQuery{})
	if err != nil {
		return err
	}
	fmt.Fprintln(b, seen.State.Version)
	// Close the client when ctx is done, because nothing else unblocks a request to an unavailable worker.
	opened := p.client
	stop := context.AfterFunc(ctx, func() { _ = opened.Close() })
	defer func() {
		if !stop() {
			p.client = nil
		}
	}()
	for _, name := range slices.Sorted(maps.Keys(seen.State.Modules)) {
		m := seen.State.Modules[name]
		if err := writeDepotSizes(ctx, opened, m, b); err != nil && !errors.Is(err, errWorkerDown) {
			return err
		}
	}
	fmt.Fprintln(b, failingRecords(ctx, opened, seen.State))
	return nil
}

// writeDepotSizes counts the records that have been appended to a module's depots, and writes the total to b.
func writeDepotSizes(ctx context.Context, c *client.Opened, m *meta.Module, b *strings.Builder) error {
	down := func(w meta.Worker) bool { return !status.Available(w) }
	if i := m.Now(); m.State != meta.Running || i == nil || slices.ContainsFunc(i.Workers, down) {
		return errWorkerDown
	}
	program, err := c.Program(m.Name)
	if err != nil {
		return err
	}
	sum := int64(0)
	for _, d := range program.Depots {
		if d.Mirror != nil || d.Every != 0 { // mirrors and tick depots store no records
			continue
		}
		for i := range program.Partitions(d.Global) {
			at, err := c.PartitionInfo(ctx, m.Name, d.Name, i)
			if err != nil {
				return err
			}
			sum += at.End
		}
	}
	fmt.Fprintln(b, m.Name, sum)
	return nil
}
