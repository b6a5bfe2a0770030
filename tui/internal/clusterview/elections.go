package clusterview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// electionHighlight is how long the cluster pane highlights a newly elected leader.
const electionHighlight = 5 * time.Second

// justElected reports whether the replicas of worker n elected a leader in the last few seconds.
func (v *View) justElected(i *meta.Instance, n int) bool {
	return slices.ContainsFunc(v.events, func(e Event) bool {
		return e.elected == workerKey{i.Number, n} && v.Snapshot.At.Sub(e.at) < electionHighlight
	})
}

// groupChanges compares two states of a module instance, and returns events for changes in its replica groups, such as
// elections. It uses only the cluster's metadata, so a follower that lags briefly produces no event.
func groupChanges(m *meta.Module, prev, cur *meta.Instance, at time.Time) (out []Event) {
	add := func(bad bool, format string, args ...any) {
		out = append(out, Event{at: at, Text: escapeText(fmt.Sprintf(format, args...)), bad: bad})
	}
	before, after := status.Evidence{}.Groups(m, prev), status.Evidence{}.Groups(m, cur)
	if cur.Leaving || len(before) != len(after) {
		return nil
	}
	for n, g := range after {
		for _, r := range g.Replicas {
			old := slices.IndexFunc(before[n].Replicas, func(o status.Replica) bool { return o.ID == r.ID })
			who := fmt.Sprintf("the replica of worker %d of %s on %s", n, m.Name, r.Node)
			switch {
			case old < 0:
				add(false, "a new replica of worker %d of %s is joining on %s", n, m.Name, r.Node)
			case before[n].Replicas[old].Condition == r.Condition:
			case r.Condition == status.Damaged:
				add(true, "%s is damaged: %s", who, r.Reason)
			case r.Condition == status.Condition(meta.Down):
				add(true, "%s exited: %s", who, r.Reason)
			case before[n].Replicas[old].Condition == status.Joining && r.Condition == status.Follower:
				add(false, "%s has caught up", who)
			}
		}
	}
	underReplicated := func(g status.Group) bool { return g.Working < g.Factor }
	failed := status.PlainReplicaFaults(after, true)
	switch {
	case m.State != meta.Running:
	case len(failed) > 0 && len(status.ReplicaFaults(before, true)) == 0:
		add(true, "%s is missing replicas: %s", m.Name, strings.Join(failed, ", "))
	case slices.ContainsFunc(before, underReplicated) && !slices.ContainsFunc(after, underReplicated):
		add(false, "all replicas of %s are running", m.Name)
	}
	// Add elections last, so that they appear at the top of the history, which lists the newest event first.
	for n, g := range after {
		who, last := fmt.Sprintf("worker %d of %s", n, m.Name), prev.Workers[n]
		// If the previous leader is now a healthy follower, it stepped down voluntarily. It would not be healthy after
		// a crash or a partition.
		steppedDown := slices.ContainsFunc(g.Replicas, func(r status.Replica) bool {
			return r.Node == last.Node && r.Condition == status.Follower && r.Reason == ""
		})
		switch {
		case g.Leader != "" && g.Term != before[n].Term && last.Incarnation != 0:
			if g.Leader == last.Node {
				add(false, "%s re-elected %s in term %d", who, g.Leader, g.Term)
			} else if steppedDown && cur.Leader(n).ID == meta.Preferred(cur.Replicas[n]) {
				add(false, "the leadership of %s returned to its preferred node, %s, in term %d, which spreads the leaders "+
					"evenly", who, g.Leader, g.Term)
			} else {
				add(false, "%s elected %s in term %d, replacing %s", who, g.Leader, g.Term, last.Node)
			}
			out[len(out)-1].elected = workerKey{cur.Number, n}
		case g.Condition == before[n].Condition:
		case g.Condition == status.Electing && steppedDown:
			add(false, "%s is electing a leader, because %s has stepped down", who, last.Node)
		case g.Condition == status.Electing:
			add(true, "%s is electing a leader", who)
		case g.Condition == status.NoQuorum, g.Condition == status.Condition(meta.Lost):
			add(true, "%s has no quorum: %d of %d replicas are running", who, g.Working, g.Factor)
		}
	}
	return out
}
