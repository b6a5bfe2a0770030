package node

import (
	"context"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// lazyClient is the node's lazily opened client connection to its own cluster.
type lazyClient struct {
	mu     sync.Mutex
	c      *client.Opened
	closed bool
}

// clusterClient returns the client of the web UI, the metrics and the status API.
func (n *Node) clusterClient(ctx context.Context) (*client.Opened, error) {
	return n.ownClient.open(ctx, n)
}

// dataClient returns the client of the REST API's appends and reads. It has its own connections, because a worker stops
// reading from a connection whose appends have filled its inbox.
func (n *Node) dataClient(ctx context.Context) (*client.Opened, error) {
	return n.restClient.open(ctx, n)
}

// open returns the client, and connects it to the node's cluster if necessary.
func (a *lazyClient) open(ctx context.Context, n *Node) (*client.Opened, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return nil, errShutDown
	}
	if a.c != nil {
		return a.c, nil
	}
	c, err := client.Open(ctx, n.localAddress, n.clientTLS)
	if err != nil {
		return nil, err
	}
	a.c = c
	return c, nil
}

func (a *lazyClient) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed = true; a.c != nil {
		a.c.Close()
	}
}

// metricsTimeout is the timeout for collecting metrics from workers.
const metricsTimeout = 3 * time.Second

// workerMetrics collects the metrics of this node's workers. It works even if the conductors have no leader.
func (n *Node) workerMetrics(ctx context.Context) []telemetry.Worker {
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	s := n.lastState.Load()
	if s == nil || len(s.Modules) == 0 {
		return nil
	}
	c, err := n.clusterClient(ctx)
	if err != nil {
		return nil
	}
	return c.Telemetry(ctx, s, func(_ *meta.Module, w meta.Worker) bool { return w.Node == n.cfg.Name })
}

// nodeMetrics returns the node's own metrics. It needs no leader.
func (n *Node) nodeMetrics(ctx context.Context) telemetry.Node {
	c := n.conductor()
	v, _ := n.views.get()
	out := telemetry.Node{
		IsLeader: c != nil && c.Leads(), DiskSlow: v.health.Disk != "", DiskStalled: v.health.Disk == meta.DiskStalled,
		CutLinks: len(v.impaired[n.cfg.Name].CutFrom), Problems: n.problems.counts(),
	}
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	seen, err := n.State(ctx, &api.StateQuery{})
	out.HasLeader = out.IsLeader || err == nil && seen.Leader != ""
	for _, m := range n.members.all() {
		if m.State == api.NodeAlive {
			out.LiveNodes++
		}
	}
	s := n.lastState.Load()
	if s == nil {
		return out
	}
	if err == nil {
		// Prefer the state that was just fetched. n.lastState falls behind when the disk stalls, and shows a worker
		// failure only after the failure reaches the Raft log.
		s = seen.State
	}
	running := n.workers.Status()
	for _, m := range s.Modules {
		if m.Now() == nil {
			continue
		}
		out.Modules = append(out.Modules, telemetry.Module{
			Name: m.Name, Impaired: status.RowOf(m).Impaired, Damaged: status.DamagedCopies(m),
		})
		if m.Now().Replicated() {
			out.Replication = append(out.Replication, replicationMetrics(m, n.cfg.Name, running))
		}
		for i := range m.Now().Workers {
			count, local := 0, false
			for _, p := range m.Now().Processes(i) {
				if p.Node == n.cfg.Name {
					count, local = count+running[keyOf(m.Now(), i, p)].Restarts, true
				}
			}
			if local {
				out.Restarts = append(out.Restarts, telemetry.Restarts{Module: m.Name, Worker: i, Count: count})
			}
		}
	}
	return out
}

// replicationMetrics returns a module's replication metrics on one node, given the status of that node's processes.
func replicationMetrics(m *meta.Module, node string, procs map[supervisor.Key]supervisor.Status) telemetry.Replication {
	i := m.Now()
	out := telemetry.Replication{Module: m.Name, Factor: i.Replication}
	for _, g := range status.RowOf(m).Groups {
		if g.Condition == status.UnderReplicated {
			out.UnderReplicated = append(out.UnderReplicated, g.Worker)
		}
	}
	for w, group := range i.Replicas {
		if i.Leader(w) == nil {
			out.Leaderless++
		}
		for _, r := range group {
			if r.Node == node {
				p := procs[keyOf(i, w, r)]
				up := p.State == meta.Serving
				out.Local = append(out.Local, telemetry.Replica{Worker: w, ID: r.ID, Up: up, Leads: up && p.Leads.Term > 0})
			}
		}
	}
	return out
}

// withServingCounts sets each sample's Workers field to the number of serving workers in its module. Module totals are
// extrapolated from this number, so counting stopped workers would inflate them.
func withServingCounts(s *meta.State, ws []telemetry.Worker) []telemetry.Worker {
	for i := range ws {
		if m := s.Modules[ws[i].Module]; m != nil && m.Now() != nil {
			ws[i].Workers = 0
			for _, w := range m.Now().Workers {
				if w.State == meta.Serving {
					ws[i].Workers++
				}
			}
		}
	}
	return ws
}

// followerUsage asks the followers on this node for their memory and disk usage, and omits those that do not respond.
func (n *Node) followerUsage(ctx context.Context, s *meta.State) (out []monitoring.Follower) {
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	var local []client.Follower
	running := map[string]int{}
	for _, m := range s.Modules {
		for _, f := range client.Followers(m) {
			if !status.Available(f.Replica.Worker) {
				continue
			}
			if running[m.Name]++; f.Node == n.cfg.Name {
				local = append(local, f)
			}
		}
	}
	c, err := n.clusterClient(ctx)
	if err != nil {
		return nil
	}
	for _, u := range c.Usage(ctx, local) {
		if u.Memory > 0 {
			out = append(out, monitoring.Follower{Usage: u, InModule: running[u.Module]})
		}
	}
	return out
}

// reportMetrics periodically sends the metrics of this node's workers to the monitoring module, if that module is
// running.
func (n *Node) reportMetrics(ctx context.Context) {
	initial := monitoring.Feed{Node: n.cfg.Name, Every: n.cfg.Report}
	feed := initial
	lastError := ""
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(feed.Wait(time.Now())):
		case <-n.stateChanged:
			if feed.Begun() {
				continue
			}
		}
		s := n.lastState.Load()
		if s == nil {
			continue
		}
		m := s.Modules[monitoring.Module]
		if m == nil || m.Now() == nil || !m.Now().Serves() && !feed.Begun() || m.State == meta.Destroying {
			feed = initial
			continue
		}
		start := time.Now()
		followers := make(chan []monitoring.Follower, 1)
		go func() { followers <- n.followerUsage(ctx, s) }()
		workers := withServingCounts(s, n.workerMetrics(ctx))
		reports := feed.Report(start, workers, <-followers...)
		c, err := n.clusterClient(ctx)
		if err == nil {
			sendCtx, cancel := context.WithTimeout(ctx, n.cfg.Report)
			err = monitoring.Send(sendCtx, c, reports)
			cancel()
		}
		switch {
		case err == nil:
			lastError = ""
		case err.Error() != lastError && ctx.Err() == nil:
			lastError = err.Error()
			n.log.Warn("could not send metrics to the monitoring module; the time series will have a gap", "reason", err)
		}
	}
}
