package clusterview

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// Event is an entry in a cluster's history.
type Event struct {
	at time.Time
	// Text describes the event in one line.
	Text string
	bad  bool
	// For an election event, elected identifies the worker whose replicas chose a new leader.
	elected workerKey
}

// maxEvents is how many of the latest events View.events keeps.
const maxEvents = 200

// workerKey identifies a worker within a cluster.
type workerKey struct {
	instance uint64
	worker   int
}

// diffSnapshots compares two snapshots of the cluster, and describes the changes as Events. It also updates
// failedWorkers, the set of workers that have failed and have not restarted yet.
func diffSnapshots(prev, cur Snapshot, failedWorkers map[workerKey]bool) []Event {
	var out []Event
	add := func(bad bool, format string, args ...any) {
		out = append(out, Event{at: cur.At, Text: escapeText(fmt.Sprintf(format, args...)), bad: bad})
	}
	for _, n := range cur.Nodes {
		i := slices.IndexFunc(prev.Nodes, func(o api.Node) bool { return o.Name == n.Name })
		switch {
		case i < 0:
			add(false, "%s joined", n.Name)
		case prev.Nodes[i].State == n.State:
		case n.State == api.NodeAlive:
			add(false, "%s rejoined", n.Name)
		case n.State == api.NodeFailed && slices.Contains(cur.Partitioned, n.Name):
			add(true, "%s is partitioned: it is running, but the other nodes cannot reach it", n.Name)
		default:
			add(n.State == api.NodeFailed, "%s %s", n.Name, describeNodeChange(n.State))
		}
		if n.Leader && i >= 0 && !prev.Nodes[i].Leader {
			add(false, "%s is now the lead conductor", n.Name)
		}
	}
	for _, n := range prev.Nodes {
		if !slices.ContainsFunc(cur.Nodes, func(o api.Node) bool { return o.Name == n.Name }) && n.State == api.NodeAlive {
			add(false, "%s %s", n.Name, describeNodeChange(api.NodeLeft))
		}
	}
	for _, m := range modulesOf(cur.State) {
		for _, i := range m.Instances {
			old := instanceOf(prev.State, m.Name, i.Number)
			if old == nil || len(old.Workers) != len(i.Workers) {
				continue
			}
			if i.Replicated() {
				out = append(out, groupChanges(m, old, i, cur.At)...)
				continue
			}
			for n, w := range i.Workers {
				before := old.Workers[n]
				key, who := workerKey{i.Number, n}, fmt.Sprintf("worker %d of %s", n, m.Name)
				// A worker may exit and restart between two snapshots. Detect this by its incarnation number, which
				// changes on each start.
				restarted := w.Incarnation != before.Incarnation && before.State == meta.Serving
				if ended := restarted || w.State == meta.Down && before.State != w.State; ended {
					failedWorkers[key] = true
					add(true, "%s on %s exited: %s", who, w.Node, cmp.Or(w.Reason, before.Reason, "restarting"))
				}
				switch {
				case w.State == meta.Lost && before.State != w.State:
					failedWorkers[key] = true
					add(true, "%s is unavailable because node %s was lost", who, w.Node)
				case w.State == meta.Serving && failedWorkers[key]:
					delete(failedWorkers, key)
					add(false, "%s restarted", who)
				}
			}
		}
	}
	return out
}

func describeNodeChange(state string) string {
	return map[string]string{
		api.NodeFailed: "stopped responding", api.NodeLeft: "left the cluster", api.NodeLeaving: "is leaving",
		api.NodeMissing: "is missing",
	}[state]
}

// instanceOf returns an instance of a module, or nil if the state does not have it.
func instanceOf(s *meta.State, module string, instance uint64) *meta.Instance {
	if s == nil || s.Modules[module] == nil {
		return nil
	}
	for _, i := range s.Modules[module].Instances {
		if i.Number == instance {
			return i
		}
	}
	return nil
}

// operations converts each entry of the cluster's operation log to an Event for the history list.
func operations(s *meta.State) []Event {
	var out []Event
	for _, o := range s.Log {
		n := Event{at: o.At, bad: o.Failed != ""}
		outcome := "in progress"
		if o.Requested() {
			outcome = "requested"
		} else if o.Ended != nil {
			// Show the duration only if it is positive. Clock skew can make it negative, because different nodes may
			// record the start and the end.
			outcome = "done"
			if took := o.Ended.Sub(o.At).Round(time.Millisecond); took > 0 {
				outcome = "took " + took.String()
			}
		}
		if n.bad {
			outcome = "failed: " + o.Failed
		}
		n.Text = escapeText(status.Describe(o, o.Module) + ": " + outcome)
		out = append(out, n)
	}
	return out
}

// mergeEvents merges lists of events, newest first.
func mergeEvents(lists ...[]Event) []Event {
	out := slices.Concat(lists...)
	slices.SortStableFunc(out, func(a, b Event) int { return a.at.Compare(b.at) })
	slices.Reverse(out)
	return out
}
