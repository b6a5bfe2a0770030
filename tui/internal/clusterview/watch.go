package clusterview

import (
	"context"
	"crypto/tls"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Cluster is the source of the data that a View shows. Its methods call their callbacks synchronously.
type Cluster interface {
	// Exists reports whether the workshop folder has a cluster.
	Exists() bool
	// Watch reports the cluster's current state, and then every change, until ctx is cancelled.
	Watch(ctx context.Context, depth Depth, report func(Snapshot))
	// WatchModule reports a sample of a module about once a second, until ctx is cancelled. If module is "", it
	// stays with the one that was deployed last.
	// It reads the data of the tasks for the latest size that it has received.
	WatchModule(ctx context.Context, module string, resized <-chan Lanes, report func(Sample))
	// Changes returns a channel that signals changes to the cluster, including appends. The channel is closed after ctx
	// is cancelled.
	Changes(ctx context.Context) <-chan struct{}
}

// Depth selects how much of a cluster is watched.
type Depth int

const (
	// Everything includes the health and the activity of the workers.
	Everything Depth = iota
	// EventsOnly is enough for the history of a hidden pane, and asks no workers.
	EventsOnly
)

// Snapshot is the state of a cluster at one time.
type Snapshot struct {
	At    time.Time
	Nodes []api.Node
	// State is nil if the cluster is unreachable. Err then gives the reason.
	State *meta.State
	Err   error
	// Health holds the workers' reports by module name. It is nil until the first reports arrive.
	Health map[string]status.Health
	// Checking is set while the first reports are awaited.
	Checking bool
	// Activity is the latest sample of the workers' counters, or nil before the first.
	Activity *Activity
	// WebUI is the URL of the web UI, or "" if it is unknown.
	WebUI string
	// Partitioned lists the running nodes that cannot reach the other nodes.
	Partitioned []string
	// LocalNodes names the nodes of a local cluster, even if none of them is running.
	LocalNodes []string
	// Processes and Faults are the nodes and the injected faults of a local cluster. Unlike the other fields, they
	// include the secret fault of a drill.
	Processes []*local.Node
	Faults    []local.Fault
	// Stopped is set if the user has stopped the local cluster.
	Stopped bool
}

// Real is a Cluster of real processes: the local cluster of a workshop folder, or any cluster at an address.
type Real struct{ clustercmd.Target }

// Exists implements Cluster.
func (f Real) Exists() bool {
	c, err := local.At(f.Dir)
	if err != nil {
		return false
	}
	nodes, err := c.Nodes()
	// An unreadable cluster counts as existing, so that the pane can show the error.
	return len(nodes) > 0 || err != nil
}

const (
	reconnectDelay = 500 * time.Millisecond
	hiddenDelay    = 3 * time.Second // replaces reconnectDelay while nobody sees that the cluster is unreachable
	// nodesInterval is how often to poll the list of nodes. The list can change without any update to the cluster's
	// metadata, so watching the metadata would miss changes.
	nodesInterval = time.Second
	nodeTimeout   = 3 * time.Second // how long to wait for a node before trying another
)

// Watch implements Cluster.
func (f Real) Watch(ctx context.Context, depth Depth, report func(Snapshot)) {
	for ctx.Err() == nil {
		answered, delay := false, reconnectDelay
		err := f.watchAny(ctx, depth, func(s Snapshot) { answered = true; report(s) })
		// Report the error only if watchAny delivered no snapshot. If a working connection was lost, reconnect
		// silently, because another node may still respond.
		if !answered && ctx.Err() == nil {
			report(f.withLocal(Snapshot{At: time.Now(), Err: err}))
			if depth == EventsOnly {
				delay = hiddenDelay
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(delay):
		}
	}
}

// watchAny watches the cluster through any running node, until that node stops responding or is partitioned.
func (f Real) watchAny(ctx context.Context, depth Depth, report func(Snapshot)) error {
	address, config, err := f.Resolve()
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	healths, activities := make(chan map[string]status.Health), make(chan *Activity)
	if depth == Everything {
		wg.Go(func() { poll(ctx, address, config, healthInterval, sampleHealth, healths) })
		wg.Go(func() { poll(ctx, address, config, activityInterval, sampleActivity, activities) })
	}
	known := 0
	return watchNode(ctx, address, config, healths, activities, func(s Snapshot) {
		if f.Address != "" && (len(s.Nodes) != known || status.Nodes(s.Nodes).NoLeader()) {
			known = len(s.Nodes)
			// Learn of new nodes, and leave a node that is partitioned.
			if better, _, _ := f.Resolve(); better != address {
				cancel()
			}
		}
		s = f.withLocal(s)
		nodes := slices.Clone(s.Processes)
		for _, n := range nodes {
			if n.RPC != address {
				continue
			}
			if n.HTTP != "" {
				s.WebUI = "http://" + n.HTTP
			}
			// A node that is cut off from the others wrongly reports that they have all failed. If we are watching such
			// a node and a healthy one exists, disconnect. Watch then connects to another node.
			if n.Cut && slices.ContainsFunc(nodes, func(o *local.Node) bool { return o.PID != 0 && !o.Paused && !o.Cut }) {
				cancel()
			}
		}
		if c, err := local.At(f.Dir); err == nil {
			s.addLocal(slices.DeleteFunc(nodes, c.HasSecretFault))
		}
		report(s)
	})
}

// withLocal adds what the workshop folder knows about its cluster to a snapshot.
func (f Real) withLocal(s Snapshot) Snapshot {
	s.Processes, s.Stopped = f.nodes(), local.Stopped(f.Dir)
	s.LocalNodes = nodeNames(s.Processes)
	if c, err := local.At(f.Dir); err == nil && s.Processes != nil {
		s.Faults, _ = c.Faults() // the next fault replaces a damaged history
	}
	return s
}

// nodes returns the local cluster's nodes, with the state of their processes. It returns nil on an error.
func (f Real) nodes() []*local.Node {
	c, err := local.At(f.Dir)
	if err != nil || f.Dir == "" {
		return nil
	}
	nodes, err := c.Nodes()
	if err != nil {
		return nil
	}
	return nodes
}

func nodeNames(nodes []*local.Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names
}

// watchNode watches the cluster through the node at address, until an error occurs. It passes each new Snapshot to
// report. The two channels supply the Snapshot's Health and Activity.
func watchNode(
	ctx context.Context, address string, config *tls.Config, healths <-chan map[string]status.Health,
	activities <-chan *Activity, report func(Snapshot),
) error {
	node, err := api.Dial(address, config)
	if err != nil {
		return err
	}
	defer node.Close()
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	states, failed := make(chan *api.Seen), make(chan error, 1)
	wg.Go(func() {
		for q := (api.StateQuery{Log: true}); ; {
			seen, err := node.Newer(ctx, q)
			if err != nil {
				failed <- err
				return
			}
			select {
			case states <- seen:
			case <-ctx.Done():
				return
			}
			q.After = seen.State.Version
		}
	})
	ticker := time.NewTicker(nodesInterval)
	defer ticker.Stop()
	var seen *api.Seen
	for cur, reported := (Snapshot{}), (Snapshot{}); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-failed:
			return err
		case seen = <-states:
		case cur.Health = <-healths:
		case cur.Activity = <-activities:
		case <-ticker.C:
		}
		callCtx, cancelCall := context.WithTimeout(ctx, nodeTimeout)
		cur.Nodes, err = node.Nodes(callCtx)
		if err == nil && seen != nil {
			if seen.Observed != 0 || status.Nodes(cur.Nodes).NoLeader() {
				seen = refreshObservations(callCtx, node, seen)
			}
			cur.State = seen.State
		}
		cancelCall()
		if err != nil {
			return err
		}
		if cur.State != nil && (cur.State != reported.State || !reflect.DeepEqual(cur.Nodes, reported.Nodes) ||
			!reflect.DeepEqual(cur.Health, reported.Health) || !reflect.DeepEqual(cur.Activity, reported.Activity)) {
			cur.At, cur.Checking = time.Now(), cur.Health == nil
			report(cur)
			reported = cur
		}
	}
}

// refreshObservations polls the node for a state that differs from prev but has the same version. If there is no such
// state, or the request fails, it returns prev.
//
// Such changes happen during and just after a period without a leader, when the node reports its own observations of
// the workers.
func refreshObservations(ctx context.Context, node *api.Client, prev *api.Seen) *api.Seen {
	seen, err := node.StateNow(ctx, api.StateQuery{Log: true})
	if err != nil || seen.State.Version != prev.State.Version || reflect.DeepEqual(seen, prev) {
		return prev
	}
	return seen
}

// Changes implements Cluster.
func (f Real) Changes(ctx context.Context) <-chan struct{} {
	return workshop.ClusterChanges(ctx, f.Dir)
}
