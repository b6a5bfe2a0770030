package node

import (
	"context"
	"encoding/json"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// A view is a snapshot of what the node knows about the cluster. The node cannot rely on its local conductor alone,
// which may be lagging or may have been removed from the Raft group.
type view struct {
	// state is the newest committed state that the node has seen, or nil. Its version never decreases.
	state *meta.State
	// confirmed is set if the node has checked its state against a leader at least once since startup.
	confirmed bool
	// resumed is set if the node started from its saved state.
	resumed bool
	// checkedAt is when the node last checked for a newer state. The node asks the leader, or all other nodes if there
	// is no leader.
	checkedAt time.Time
	leader    meta.Member // zero if there is no leader
	voters    []meta.Member

	// While there is no leader, workerReports holds the status of the workers on reachable nodes, and lostNodes lists
	// the nodes that are down.
	workerReports []meta.Report
	lostNodes     []string
	// health holds this node's own health measurements. impaired covers the whole cluster: it lists the nodes that have
	// a disk or network fault.
	health   api.Health
	impaired meta.Impairments
	// unreachable is set during a one-way network failure: this node can reach a majority of the voters, but those
	// voters cannot reach this node.
	unreachable bool
	// routingState is used to find workers. It is the committed state plus this node's more recent knowledge (the
	// fields workerReports and impaired).
	//
	// displayState is for display. It also marks the workers on lostNodes as Lost. routingState does not, because a
	// client may still be able to reach those workers.
	//
	// digest is a hash of the differences between state and routingState, or 0 if there are none.
	routingState, displayState *meta.State
	digest                     uint32
}

// maxViewAge is how long the node trusts its view of the cluster after last checking it. A view can get older than this
// if the process is paused, for example.
const maxViewAge = 6 * time.Second

func (v *view) ready() bool { return v.state != nil && time.Since(v.checkedAt) < maxViewAge }

func (v *view) version() uint64 {
	if v.state == nil {
		return 0
	}
	return v.state.Version
}

// adopt replaces v.state with the committed state s, unless s is older.
func (v *view) adopt(s *meta.State) {
	// A state that was loaded from disk lacks the operation log. So if the versions are equal, prefer the state with
	// the longer log.
	if v.state == nil || s.Version > v.state.Version || s.Version == v.state.Version && len(s.Log) > len(v.state.Log) {
		v.state = s
	}
}

// The views type holds the node's current view of the cluster, and lets goroutines wait for that view to change.
type views struct {
	mu      sync.Mutex
	current *view
	changed chan struct{}
	// confirmed is the state of the current view, once a leader has confirmed one. It can be read during an update.
	confirmed atomic.Pointer[meta.State]
}

// get returns the current view, and a channel that is closed when the view changes.
func (vs *views) get() (*view, <-chan struct{}) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	return vs.current, vs.changed
}

func (vs *views) update(change func(*view)) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	var v view
	if vs.current != nil {
		v = *vs.current
		close(vs.changed)
	}
	change(&v)
	v.routingState, v.displayState, v.digest = v.state, v.state, 0
	var used []meta.Report
	if v.state != nil && len(v.workerReports)+len(v.lostNodes) > 0 {
		v.routingState, used = v.state.Observed(v.workerReports, nil)
		v.displayState, _ = v.state.Observed(v.workerReports, v.lostNodes)
	}
	if v.state != nil && len(v.impaired) > 0 {
		v.routingState = v.routingState.WithImpairments(v.impaired)
		v.displayState = v.displayState.WithImpairments(v.impaired)
	}
	if len(used)+len(v.impaired) > 0 {
		b, _ := json.Marshal([]any{used, v.impaired}) // cannot fail
		v.digest = crc32.ChecksumIEEE(b)%(1<<api.ObservedBits-1) + 1
	}
	if v.confirmed {
		vs.confirmed.Store(v.state)
	}
	vs.current, vs.changed = &v, make(chan struct{})
}

// view returns the node's current view of the cluster, and a channel that signals the view's next change. The view
// reflects all commands that the local conductor has applied.
func (n *Node) view() (*view, <-chan struct{}) {
	v, changed := n.views.get()
	// Adopt the local conductor's state if it is newer. Never use it as the view's first state, because a conductor
	// that has just restarted may still be replaying its log.
	if c := n.conductor(); c != nil && v.state != nil && c.State().Version > v.state.Version {
		n.views.update(func(v *view) { v.adopt(c.State()) })
		return n.views.get()
	}
	return v, changed
}

// awaitView waits until the node's view is ready (recently checked) and satisfies cond. On timeout, it returns a ready
// view even if cond is false.
//
// It fails if the view is not ready in time, or immediately if the node has no state yet.
func (n *Node) awaitView(ctx context.Context, timeout time.Duration, cond func(*view) bool) (*view, error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for timedOut := false; ; {
		v, changed := n.view()
		switch {
		case v.ready() && (timedOut || cond(v)):
			return v, nil
		case timedOut || v.state == nil:
			return nil, noLeader(nil)
		}
		select {
		case <-changed:
		case <-timer.C:
			timedOut = true
		case <-ctx.Done():
			timedOut = true
		}
	}
}

// refresh fetches the state from the leader, so that the view includes every acknowledged command. hops is how many
// times the request has already been forwarded.
func (n *Node) refresh(ctx context.Context, hops int) (err error) {
	start := time.Now()
	var s *meta.State
	var leader meta.Member
	if c := n.conductor(); c != nil && c.Leads() {
		s, err = c.Fresh(ctx)
		leader = n.self()
	} else {
		s, err = forward(ctx, n, hops, requestTimeout, func(ctx context.Context, p *api.Client) (*meta.State, error) {
			seen, err := p.StateNow(ctx, api.StateQuery{Fresh: true, Log: true, Tokens: true, Hops: hops + 1})
			if err != nil {
				return nil, err
			}
			for _, m := range n.members.all() {
				if m.Name == seen.Leader {
					leader = m.voter()
				}
			}
			return seen.State, nil
		})
	}
	if err != nil {
		return err
	}
	n.views.update(func(v *view) {
		v.adopt(s)
		v.confirmed, v.checkedAt, v.lostNodes = true, start, nil
		if leader.ID != "" {
			v.leader = leader
		}
	})
	return nil
}

// self returns this node as a Raft member.
func (n *Node) self() meta.Member {
	return meta.Member{ID: n.data.identity().ID, Address: n.address, Name: n.cfg.Name}
}
