package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

const (
	// viewInterval is the usual pause between two checks of this node's view of the cluster.
	viewInterval = 250 * time.Millisecond
	// peerTimeout is the timeout for a request that a peer answers itself, without forwarding it.
	peerTimeout = 2 * time.Second
	// leaderGrace is how long a node waits for a leader before it logs a warning and starts its workers anyway.
	//
	// It is also how long a node keeps uncommitted worker reports after an election, which gives the new leader time to
	// commit them.
	leaderGrace = 3 * time.Second
)

// viewTracker keeps a node's view of the cluster up to date.
type viewTracker struct {
	*Node
	// syncedLeader is the ID of the leader that the local conductor has caught up with, or "".
	syncedLeader string
	// lastWithLeader is when the cluster was last seen to have a leader. lastWithoutLeader is when the cluster was last
	// seen to have none. Both are initialized to startedAt.
	startedAt, lastWithLeader, lastWithoutLeader time.Time
	warned                                       bool // the warning that there is no leader has been logged
	// endLogged maps each recent operation's number to whether the operation has ended. It prevents duplicate log
	// messages, and is nil until the first cluster state arrives.
	endLogged map[uint64]bool
}

func (n *Node) trackView(ctx context.Context) {
	n.run(n.watchHealth)
	now := time.Now()
	t := &viewTracker{Node: n, startedAt: now, lastWithLeader: now, lastWithoutLeader: now}
	for ctx.Err() == nil {
		// Force another synchronization with the leader if this node's view may be stale, for example because the
		// process was paused.
		if v, _ := t.view(); !v.confirmed || time.Since(v.checkedAt) > peerTimeout {
			t.syncedLeader = ""
		}
		if !t.followLocal(ctx) && !t.followRemote(ctx) {
			t.survey(ctx)
		}
		t.logOperations()
	}
}

// followLocal updates this node's view of the cluster from the local conductor. It returns true only if that conductor
// is the leader or is keeping up with the leader.
func (t *viewTracker) followLocal(ctx context.Context) bool {
	start := time.Now()
	c := t.conductor()
	if c == nil {
		return false
	}
	leader := c.Leader()
	if c.Leads() && t.syncedLeader != t.self().ID {
		refreshCtx, cancel := context.WithTimeout(ctx, peerTimeout)
		defer cancel()
		if t.refresh(refreshCtx, maxHops) == nil {
			t.syncedLeader = t.self().ID
		}
	}
	if leader.ID == "" || leader.ID != t.syncedLeader || !c.Leads() && t.lagging() {
		t.syncedLeader = ""
		return false
	}
	v := t.recordLeader(start, leader, c.Members())
	wait, cancel := context.WithTimeout(ctx, viewInterval)
	defer cancel()
	if _, err := c.Newer(wait, v.version()); err != nil {
		<-wait.Done() // avoid a busy loop if the conductor has stopped
	}
	return true
}

// lagging reports whether this node's disk is slow or stalled. If so, the node's conductor may have an outdated copy of
// the cluster state, even though it still receives heartbeats.
func (t *viewTracker) lagging() bool {
	v, _ := t.views.get()
	return v.health.Disk != ""
}

// followRemote fetches the cluster state from the leader, and updates this node's view. It returns false if no leader
// is reachable. The node uses followRemote when its own conductor is missing, is not a voter, or is behind.
func (t *viewTracker) followRemote(ctx context.Context) bool {
	start := time.Now()
	prev, _ := t.view()
	leader, p := t.findLeader(ctx, prev.leader.ID)
	if leader.ID == "" {
		return false
	}
	if !prev.confirmed || prev.leader.ID != leader.ID || prev.version() < p.Version {
		seen, err := call(ctx, t.Node, leader, func(c *api.Client, ctx context.Context) (*api.Seen, error) {
			return c.StateNow(ctx, api.StateQuery{Fresh: true, Log: true, Tokens: true, Hops: maxHops})
		})
		if err != nil {
			return false
		}
		t.views.update(func(v *view) { v.adopt(seen.State); v.confirmed = true })
	}
	v := t.recordLeader(start, leader.voter(), p.Voters)
	wait := 4 * viewInterval
	if c := t.conductor(); c != nil && c.Leader().ID == leader.ID && !t.lagging() {
		if wait = viewInterval; c.Progress().Applied >= p.Applied {
			t.syncedLeader = leader.ID
			return true
		}
	}
	poll, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	seen, err := call(poll, t.Node, leader, func(c *api.Client, ctx context.Context) (*api.Seen, error) {
		return c.StateNow(ctx, api.StateQuery{After: v.version(), Log: true, Tokens: true, Hops: maxHops})
	})
	if err != nil || seen.Leader != leader.Name || seen.State.Version <= v.version() {
		sleep.For(poll, viewInterval/10)
	} else {
		t.views.update(func(v *view) { v.adopt(seen.State) })
	}
	return true
}

// findLeader asks each conductor whether it is the leader, starting with the last known leader. It returns the first
// one that says yes, with its reply, or zero values if none does.
func (t *viewTracker) findLeader(ctx context.Context, lastLeaderID string) (member, meta.Progress) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := slices.DeleteFunc(t.peersToAsk(), func(m member) bool { return !m.isConductor() })
	ask := func(c *api.Client, ctx context.Context, m member) (meta.Progress, error) {
		if lastLeaderID != "" && m.ID != lastLeaderID && !sleep.For(ctx, viewInterval) {
			return meta.Progress{}, ctx.Err()
		}
		return c.Conducts(ctx)
	}
	for m, p := range callAll(ctx, t.Node, all, ask) {
		if p.Leads && p.ID == m.ID {
			return m, p
		}
	}
	return member{}, meta.Progress{}
}

// recordLeader records that the cluster had the given leader at the given time. It returns the node's updated view.
func (t *viewTracker) recordLeader(at time.Time, leader meta.Member, voters []meta.Member) *view {
	if i := slices.IndexFunc(voters, func(v meta.Member) bool { return v.ID == leader.ID }); i >= 0 {
		leader.Name = voters[i].Name
	}
	leader.Name = voterName(leader, t.members.all())
	if was, _ := t.views.get(); t.warned || was.leader.ID != leader.ID && was.leader.ID != "" {
		t.log.Info("node " + leader.Name + " is the leader")
	}
	t.lastWithLeader, t.warned = at, false
	t.views.update(func(v *view) {
		v.checkedAt, v.leader, v.voters, v.lostNodes = at, leader, voters, nil
		if at.Sub(t.lastWithoutLeader) > leaderGrace {
			v.workerReports = nil
		}
	})
	v, _ := t.view()
	return v
}

// survey updates this node's view of the cluster while there is no leader. It adopts the newest state that any node
// has, and collects the status of every node's workers.
func (t *viewTracker) survey(ctx context.Context) {
	start := time.Now()
	t.lastWithoutLeader = start
	t.views.update(func(v *view) { v.leader = meta.Member{} })
	prev, _ := t.view()
	reports := slices.Clone(*t.workerReports.Load())
	var states []*meta.State
	answered := map[string]bool{t.cfg.Name: true}
	ask := func(c *api.Client, ctx context.Context, _ member) (*api.Surveyed, error) {
		return c.Survey(ctx, api.SurveyQuery{After: prev.version()})
	}
	alive := slices.DeleteFunc(t.peersToAsk(), func(m member) bool { return m.State == api.NodeFailed })
	for m, a := range callAll(ctx, t.Node, alive, ask) {
		answered[m.Name] = answered[m.Name] || a.ID == m.ID
		reports = append(reports, a.Workers...)
		if a.State != nil {
			states = append(states, a.State)
		}
	}
	t.views.update(func(v *view) {
		for _, s := range states {
			v.adopt(s)
		}
		if v.leader.ID != "" || !v.confirmed && start.Sub(t.startedAt) < leaderGrace {
			return
		}
		v.checkedAt, v.workerReports, v.lostNodes = start, reports, t.downNodes(v.state, answered)
		if c := t.conductor(); c != nil {
			v.voters = c.Members()
		}
	})
	if !t.warned && start.Sub(t.lastWithLeader) > leaderGrace && t.data.identity().Cluster != "" &&
		!t.shuttingDown.Load() && ctx.Err() == nil {
		t.warned = true
		t.log.Warn("there is no leader: the cluster cannot be changed, but workers keep running with the last known "+
			"cluster state",
			"hint", `start a majority of the conductors; if they are permanently lost, see "ramaworkshop node recover --help"`)
	}
	if start.Sub(t.lastWithLeader) < leaderGrace {
		sleep.For(ctx, viewInterval/5)
	} else {
		sleep.For(ctx, viewInterval)
	}
}

// downNodes returns the names of the nodes that host workers and are down. A node counts as up if it has answered this
// node's latest status request, or if gossip reports it as running.
func (t *viewTracker) downNodes(s *meta.State, answered map[string]bool) (names []string) {
	if s == nil {
		return nil
	}
	nodes := t.members.all()
	for name := range s.Hosts() {
		alive := slices.ContainsFunc(nodes, func(m member) bool { return m.Name == name && m.running() })
		if !answered[name] && !alive {
			names = append(names, name)
		}
	}
	return names
}

// logOperations logs launches, updates and the other operations when they begin and end.
func (t *viewTracker) logOperations() {
	v, _ := t.view()
	if !v.confirmed || v.state == nil {
		return
	}
	all, before := v.state.Log, t.endLogged
	// Examine only the latest operations. Older ones are assumed to have finished.
	const recent = 200
	all = all[max(0, len(all)-recent):]
	t.endLogged = make(map[uint64]bool, len(all))
	for _, o := range all {
		t.endLogged[o.Number] = o.Ended != nil
		if ended, seen := before[o.Number]; before == nil || ended || seen && o.Ended == nil {
			continue
		}
		level, text, attrs := slog.LevelInfo, "operation finished", []any{"operation", o.What, "by", o.By}
		if o.Module != "" {
			attrs = append(attrs, "module", o.Module)
		}
		if o.Ended == nil {
			text = "operation started"
		} else if o.Failed != "" {
			level, text, attrs = slog.LevelWarn, "operation failed", append(attrs, "reason", o.Failed)
		}
		t.log.Log(t.ctx, level, text, attrs...)
	}
}

// Survey implements api.Service.
func (n *Node) Survey(ctx context.Context, q *api.SurveyQuery) (*api.Surveyed, error) {
	v, _ := n.view()
	if q.Health {
		return &api.Surveyed{ID: n.data.identity().ID, Health: v.health}, nil
	}
	a := &api.Surveyed{ID: n.data.identity().ID, Version: v.version(), Workers: *n.workerReports.Load()}
	if !q.Position {
		if v.version() > q.After {
			a.State = v.state
		}
		return a, nil
	}
	if c := n.conductor(); c != nil && c.Leads() {
		_, err := c.Fresh(ctx)
		a.Leads = err == nil
	}
	var err error
	a.Position, err = conductor.PositionOf(n.data.db)
	return a, err
}
