package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// These durations are how long the lead conductor waits before it reacts to each kind of problem.
const (
	// If the lead conductor's disk stays slow for slowLeaderTimeout, it hands the leadership to a healthy conductor.
	slowLeaderTimeout = 2 * time.Second
	// Once some replicas of a group have stopped, the lead conductor waits up to stragglerTimeout for the rest to stop.
	stragglerTimeout = 2 * time.Second
	// Scaling or launching a module fails if an impaired node blocks it for this long. Scaling gets less time, because
	// the module is already running and may be unable to write while it waits.
	blockedScalingTimeout, blockedLaunchTimeout = 4 * time.Second, 30 * time.Second
)

// conditionTimer tells a periodic check how long a condition, such as a slow disk, has lasted without interruption.
type conditionTimer struct{ prev, current map[string]time.Time }

// nextCheck starts a new round of checks. If a condition was not true in the last round, its timer is reset.
func (l *conditionTimer) nextCheck() { l.prev, l.current = l.current, map[string]time.Time{} }

// heldFor records that a condition is true now, and reports whether it has been true for at least d. The arguments
// after d form the condition's name, as in heldFor(d, "slower than", id).
func (l *conditionTimer) heldFor(d time.Duration, condition ...any) bool {
	key := fmt.Sprintln(condition...)
	since, ok := l.prev[key]
	if !ok {
		since = time.Now()
	}
	l.current[key] = since
	return time.Since(since) >= d
}

// handOverIfImpaired gives up the Raft leadership if this node has a slow disk or has lost contact with some nodes. It
// does so only if a healthier voter can take over.
func (t *maintainer) handOverIfImpaired(ctx context.Context, c *conductor.Conductor) error {
	v, _ := t.views.get()
	own := v.impaired[t.cfg.Name]
	if own.IsZero() {
		return nil
	}
	for _, to := range t.healthyVoters(c.Members()) {
		slower := own.Disk == meta.DiskSlow && len(v.impaired[to.Name].CutFrom) <= len(own.CutFrom) &&
			t.conditions.heldFor(slowLeaderTimeout, "slower than", to.ID)
		if slower || v.impaired.Relieves(to.Name, t.cfg.Name) {
			if err := c.HandOver(ctx, to); err != nil {
				return fmt.Errorf("this node is impaired, and cannot transfer the leadership to %s: %w", to.Name, err)
			}
			return conductor.ErrNotLeader
		}
	}
	return nil
}

// unblockOperations keeps an impaired node from blocking a module operation forever. Update and destroy operations
// continue without the node. Launch and scale operations fail.
func (t *maintainer) unblockOperations(ctx context.Context, state *meta.State, nodes []member) error {
	v, _ := t.views.get()
	working := func(m member) bool { return m.alive() && v.impaired[m.Name].Disk == "" }
	var due []*meta.Report
	for _, m := range state.Modules {
		if reports, hosts := m.Stragglers(); reports != nil {
			unexplained := slices.ContainsFunc(hosts, func(node string) bool { return v.impaired[node].IsZero() })
			if t.conditions.heldFor(stragglerTimeout, "stragglers", m.Now().Number) || !unexplained {
				due = append(due, reports...)
			}
		}
		// Fail a blocked launch or scale operation, so that the user can retry it. Do so only if some node has a
		// working disk for the retry to use.
		if r := m.Obstructed(v.impaired); r != nil && slices.ContainsFunc(nodes, working) {
			timeout := blockedScalingTimeout
			if m.State == meta.Launching {
				timeout = blockedLaunchTimeout
			}
			if t.conditions.heldFor(timeout, "obstructed", r.Instance) || m.Now().Leaving {
				due = append(due, r)
			}
		}
	}
	for _, r := range due {
		var outdated *meta.Refusal
		if err := t.apply(ctx, r); err != nil && !errors.As(err, &outdated) {
			return err
		}
	}
	return nil
}

// withStalledDisks adds a possible cause to a "not enough nodes" error: it names the nodes that accept no new workers
// because their disks have stalled.
func (n *Node) withStalledDisks(err error) error {
	v, _ := n.views.get()
	stalled := meta.Impairments{}
	for name, i := range v.impaired {
		if i.Disk == meta.DiskStalled {
			stalled[name] = meta.Impairment{Disk: i.Disk}
		}
	}
	if len(stalled) == 0 || !errors.Is(err, meta.ErrNodes) {
		return err
	}
	return &meta.Refusal{Kind: meta.ErrNodes.Kind, Text: fmt.Sprintf("%v. A node with a stalled disk takes no new "+
		"workers, and %s", err, strings.Join(stalled.Faults(), " and "))}
}
