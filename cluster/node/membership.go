package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

const (
	maxConductors = 5
	// maintainInterval is how often the membership loop runs if no event wakes it.
	maintainInterval = time.Second
	// Before a node bootstraps a cluster, it asks the others for a promise to join (see Vouch). A promise expires after
	// vouchDuration, so that a failed bootstrap does not block later attempts forever. The node abandons the attempt if
	// collecting the promises takes more than a third of this time.
	vouchDuration = 10 * time.Second
	// nodeReturnTimeout is how long the leader waits for a node to appear in gossip, before it marks that node's workers
	// as lost. It applies if the leader is new, or if the node still answers calls.
	nodeReturnTimeout = 15 * time.Second
)

func (n *Node) wake() {
	select {
	case n.wakeCh <- struct{}{}:
	default:
	}
}

// conductor returns the node's conductor, or nil if the node lacks that role. After a restore from a backup, the result
// is also nil until the node's Raft log has caught up.
func (n *Node) conductor() *conductor.Conductor { return n.localConductor.Load() }

// openConductor opens the node's conductor. It does nothing if the node lacks the conductor role, or if the node was
// restored and its Raft log has not caught up yet.
func (n *Node) openConductor() error {
	n.conductorMu.Lock()
	defer n.conductorMu.Unlock()
	self := n.data.identity()
	if !n.cfg.hasRole(RoleConductor) || self.Restored || n.ctx.Err() != nil {
		return nil
	}
	c, err := n.raftService.Open(conductor.Config{
		ID: self.ID, Log: n.log, Election: n.cfg.Election, AddressOf: n.members.addressOf,
	}, n.address)
	if err != nil {
		return err
	}
	n.localConductor.Store(c)
	return nil
}

func (n *Node) closeConductor() {
	n.conductorMu.Lock()
	defer n.conductorMu.Unlock()
	if c := n.localConductor.Swap(nil); c != nil {
		c.Close() // also closes the conductor's gRPC streams
	}
}

// maintain manages cluster membership in a loop. If there is no cluster yet, the loop bootstraps one. While this node
// is the leader, the loop adds and removes voters, and marks the workers of failed nodes as lost.
func (n *Node) maintain(ctx context.Context) {
	t := &maintainer{Node: n, downSince: map[string]time.Time{}}
	for {
		stepCtx, cancel := context.WithTimeout(ctx, requestTimeout)
		t.runOnce(stepCtx)
		cancel()
		wait := maintainInterval
		if self := n.data.identity(); self.Cluster == "" {
			wait = maintainInterval / 20
		} else if self.Restored {
			wait = maintainInterval / 4
		}
		select {
		case <-ctx.Done():
			return
		case <-n.data.db.Stopped(): // the node can no longer persist anything
			n.fail(n.data.db.Err())
			return
		case <-time.After(wait):
		case <-n.wakeCh:
		}
	}
}

type maintainer struct {
	*Node
	isLeader    bool
	ready       bool      // the leader has applied all entries of earlier terms
	leaderSince time.Time // when this node became the leader
	// downSince maps a conductor's ID to the time when it was first seen to be down.
	downSince    map[string]time.Time
	waitingSince time.Time // when the node began to wait for a cluster
	waitLogged   bool
	// waitReason is the last logged reason why this node cannot start its conductor yet.
	waitReason string
	lastError  string // the last logged error from a membership change

	conditions conditionTimer
}

func (t *maintainer) runOnce(ctx context.Context) {
	t.conditions.nextCheck()
	if err := cmp.Or(t.recordClusterID(), t.followRecovery()); err != nil {
		t.fail(err)
		return
	}
	c := t.conductor()
	switch {
	case t.shuttingDown.Load() || !t.cfg.hasRole(RoleConductor):
		return
	case c == nil:
		t.catchUp(ctx)
		return
	case c.Err() != nil:
		return
	case len(c.Members()) == 0:
		t.bootstrap(ctx, c)
		return
	}
	if leads := c.Leads(); leads != t.isLeader {
		t.isLeader, t.ready, t.leaderSince, t.downSince = leads, false, time.Now(), map[string]time.Time{}
	}
	if !t.isLeader {
		return
	}
	defer t.readmit(ctx, c) // last, because it can wait for an unreachable node
	switch err := t.lead(ctx, c); {
	case err == nil:
		t.lastError = ""
	case ctx.Err() == nil && !errors.Is(err, conductor.ErrNotLeader) && err.Error() != t.lastError:
		t.lastError = err.Error()
		t.log.Warn("the leader could not update cluster membership and will retry", "reason", err)
	}
}

// recordClusterID determines and stores the ID of the cluster that the node belongs to.
func (t *maintainer) recordClusterID() error {
	clusterID := t.data.identity().Cluster
	for _, m := range t.members.all() {
		if clusterID == "" && m.alive() {
			clusterID = m.Cluster
		}
	}
	if c := t.conductor(); c != nil {
		switch id := c.State().Cluster; {
		case clusterID == "":
			clusterID = id
		case id != "" && id != clusterID:
			return fmt.Errorf("the data directory %s belongs to another cluster: specify an empty directory with "+
				"--data", t.data.dir)
		}
	}
	if clusterID == "" {
		return nil
	}
	if t.data.identity().Cluster != clusterID {
		if err := t.data.updateIdentity(func(i *identity) { i.Cluster = clusterID }); err != nil {
			return err
		}
	}
	t.members.setTag(tagCluster, clusterID)
	return nil
}

func (n *Node) isAlive(id string) bool {
	return slices.ContainsFunc(n.members.all(), func(m member) bool { return m.ID == id && m.alive() })
}

// lead performs the leader's next maintenance step.
func (t *maintainer) lead(ctx context.Context, c *conductor.Conductor) error {
	if err := t.handOverIfImpaired(ctx, c); err != nil {
		return err
	}
	if !t.ready { // a new leader may not have applied all committed entries yet
		if _, err := c.Fresh(ctx); err != nil {
			return err
		}
		t.ready = true
	}
	state := c.State()
	if state.Cluster == "" {
		return t.apply(ctx, &meta.Found{Cluster: uuid.NewString()})
	}
	nodes := t.members.all()
	if err := t.markLostNodes(ctx, state, nodes); err != nil {
		return err
	}
	if err := t.unblockOperations(ctx, c.State(), nodes); err != nil {
		return err
	}
	if err := t.revokeExpiredTokens(ctx, state); err != nil {
		return err
	}
	return t.changeVoters(ctx, c, nodes)
}

func (t *maintainer) apply(ctx context.Context, a meta.Action) error {
	c := t.conductor()
	if c == nil {
		return errShutDown
	}
	_, err := c.Apply(ctx, meta.Command{By: t.cfg.Name, At: time.Now(), Do: a})
	return err
}

// markLostNodes marks the workers on unavailable nodes as lost, by submitting a meta.Gone command for each such node.
func (t *maintainer) markLostNodes(ctx context.Context, state *meta.State, nodes []member) error {
	var answers map[string]api.Health
	for name, active := range state.Hosts() {
		if !active {
			continue
		}
		i := slices.IndexFunc(nodes, func(m member) bool { return m.Name == name })
		if i < 0 && time.Since(t.leaderSince) < nodeReturnTimeout || i >= 0 && nodes[i].running() {
			continue
		}
		// After a partition, each side spreads its belief that the other has failed, until that is refuted.
		if answers == nil {
			_, answers = t.pollHealth(ctx)
		}
		if _, ok := answers[name]; ok && !t.conditions.heldFor(nodeReturnTimeout, "missing from gossip", name) {
			continue
		}
		t.log.Warn("the workers and replicas on node " + name + " are unavailable until the node returns")
		if err := t.apply(ctx, &meta.Gone{Node: name}); err != nil {
			return err
		}
	}
	return nil
}
