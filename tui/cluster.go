package tui

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Cluster is the cluster of the workshop folder, as its pane looks at it.
type Cluster interface {
	// Here reports whether the folder has one.
	Here() bool
	// Watch tells how it is, now and whenever that changes, until ctx ends. It waits for tell.
	Watch(ctx context.Context, tell func(ClusterSight))
	// Object tells what the nth depot or PState of its modules holds, now and about every second, until ctx ends. Behind
	// the last one they begin anew.
	Object(ctx context.Context, n int, tell func(ClusterObject))
	// Changes tells when something on it has changed, appends too. It is closed when ctx has ended.
	Changes(ctx context.Context) <-chan struct{}
}

// ClusterSight is how a cluster is at a moment.
type ClusterSight struct {
	At    time.Time
	Nodes []api.Node
	// State is nil when the cluster does not answer; Gone says why then.
	State *meta.State
	Gone  error
	// Health is what the workers of each module tell, nil before they did.
	Health map[string]status.Health
	// Page is where a browser shows the cluster, "" when that is not known.
	Page string
}

// errNoCluster: what to do about it stands beside it in the pane.
var errNoCluster = errors.New("the workshop folder no longer has a cluster")

// folderCluster is the cluster that "ramaworkshop cluster up" starts for a folder.
type folderCluster struct{ dir string }

func (f folderCluster) Here() bool {
	c, err := local.At(f.dir)
	if err != nil {
		return false
	}
	nodes, err := c.Nodes()
	return len(nodes) > 0 || err != nil // one that cannot be read is there, and the pane says what is wrong
}

const (
	lookAgain  = 500 * time.Millisecond // a cluster that has not answered
	askNodes   = time.Second            // who is there changes without a new state
	nodeSilent = 3 * time.Second        // a node that says nothing for so long is paused, and another one is asked
)

func (f folderCluster) Watch(ctx context.Context, tell func(ClusterSight)) {
	for ctx.Err() == nil {
		answered := false
		err := f.watchAny(ctx, func(s ClusterSight) { answered = true; tell(s) })
		// When the node that was asked is gone, another one may answer at once.
		if !answered && ctx.Err() == nil {
			tell(ClusterSight{At: time.Now(), Gone: err})
		}
		select {
		case <-ctx.Done():
		case <-time.After(lookAgain):
		}
	}
}

// watchAny watches through a node that runs, until it does not answer any more.
func (f folderCluster) watchAny(ctx context.Context, tell func(ClusterSight)) error {
	address, err := f.address()
	if err != nil {
		return err
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	healths := make(chan map[string]status.Health)
	asking.Go(func() {
		watchHealth(ctx, address, func(h map[string]status.Health) {
			select {
			case healths <- h:
			case <-ctx.Done():
			}
		})
	})
	page := f.page(address)
	return watchNode(ctx, address, healths, func(s ClusterSight) {
		s.Page = page
		tell(s)
	})
}

// page is where a browser is shown the cluster by the node that is asked at an address.
func (f folderCluster) page(address string) string {
	c, err := local.At(f.dir)
	if err != nil {
		return ""
	}
	nodes, err := c.Nodes()
	if err != nil {
		return ""
	}
	for _, n := range nodes {
		if n.RPC == address && n.HTTP != "" {
			return "http://" + n.HTTP
		}
	}
	return ""
}

// watchNode watches through the node at an address; healths are what workers tell meanwhile. It returns why that does
// not go on.
func watchNode(
	ctx context.Context, address string, healths <-chan map[string]status.Health, tell func(ClusterSight),
) error {
	node, err := api.Dial(address, nil)
	if err != nil {
		return err
	}
	defer node.Close()
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	states, failed := make(chan *meta.State), make(chan error, 1)
	asking.Go(func() {
		for q := (api.StateQuery{Log: true}); ; {
			seen, err := node.Newer(ctx, q)
			if err != nil {
				failed <- err
				return
			}
			select {
			case states <- seen.State:
			case <-ctx.Done():
				return
			}
			q.After = seen.State.Version
		}
	})
	again := time.NewTicker(askNodes)
	defer again.Stop()
	for now, told := (ClusterSight{}), (ClusterSight{}); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-failed:
			return err
		case now.State = <-states:
		case now.Health = <-healths:
		case <-again.C:
		}
		once, end := context.WithTimeout(ctx, nodeSilent)
		now.Nodes, err = node.Nodes(once)
		if err == nil && now.State != nil && !slices.ContainsFunc(now.Nodes, func(n api.Node) bool { return n.Leader }) {
			now.State = observed(once, node, now.State)
		}
		end()
		if err != nil {
			return err
		}
		if now.State != nil && (now.State != told.State || !reflect.DeepEqual(now.Nodes, told.Nodes) ||
			!reflect.DeepEqual(now.Health, told.Health)) {
			now.At = time.Now()
			tell(now)
			told = now
		}
	}
}

// observed returns the node's current view of a state, or the state itself if nothing differs. Without a leader,
// workers stop and restart while the version stays the same, so waiting for a newer version would miss them.
func observed(ctx context.Context, node *api.Client, state *meta.State) *meta.State {
	seen, err := node.StateNow(ctx, api.StateQuery{Log: true})
	if err != nil || seen.State.Version != state.Version || reflect.DeepEqual(seen.State, state) {
		return state
	}
	return seen.State
}

// Changes implements Cluster.
func (f folderCluster) Changes(ctx context.Context) <-chan struct{} {
	return workshop.ClusterChanges(ctx, f.dir)
}
