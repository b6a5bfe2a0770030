package telemetry

import (
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// Group is the status of a worker's replica group, as reported by the group's leader.
type Group struct {
	Term uint64 `json:"term"`
	// Leader is the ID of the leading replica.
	Leader uint64 `json:"leader"`
	// Last is the index of the last entry in the leader's log. Commit is the index of the last committed entry.
	Last      uint64     `json:"last_index"`
	Commit    uint64     `json:"commit_index"`
	Followers []Follower `json:"followers"`
}

// Follower is a replica other than the leader.
type Follower struct {
	ID uint64 `json:"id"`
	// Voter is false for a new replica that is still catching up.
	Voter bool `json:"voter"`
	// Lag is the number of committed entries that the follower has not acknowledged.
	Lag uint64 `json:"lag"`
	// Active is set if the follower has responded within the last second. Current is set if it is active and is keeping
	// up with the leader's log.
	Active  bool `json:"active"`
	Current bool `json:"current"`
	// Snapshot is set while the follower is receiving a snapshot.
	Snapshot bool `json:"snapshot,omitempty"`
}

// InSync reports whether the follower votes and keeps up with the leader.
func (f Follower) InSync() bool { return f.Voter && f.Current }

// KnowsLag reports whether f.Lag is meaningful. A new leader does not know a follower's lag until that follower
// responds. In the meantime, f.Lag is just the length of the leader's log.
func (g *Group) KnowsLag(f Follower) bool { return f.Active || f.Lag < g.Commit }

// Replication holds metrics of a replicated module. A node can compute these metrics without querying the workers.
type Replication struct {
	Module string
	Factor int
	// UnderReplicated lists the workers that serve with fewer working replicas than Factor.
	UnderReplicated []int
	// Leaderless counts the workers whose replica group has no leader, according to the cluster's metadata.
	Leaderless int
	// Local lists the replicas on this node.
	Local []Replica
}

// Replica is the status of a replica process on this node.
type Replica struct {
	Worker    int
	ID        uint64
	Up, Leads bool
}

var (
	replicaLabels = []string{"module", "worker", "replica"}

	moduleFactor = desc("module_replication_factor", "Number of replicas that each worker should have.", "module")
	moduleUnder  = desc("module_under_replicated_workers", "Workers that serve with fewer working replicas than the "+
		"replication factor.", "module")
	moduleLeaderless = desc("module_leaderless_workers", "Replicated workers that have no leader.", "module")
	replicaUp        = desc("replica_up", "Whether the replica on this node is running.", replicaLabels...)
	replicaLeads     = desc("replica_is_leader", "Whether the replica on this node leads its worker.", replicaLabels...)

	workerTerm   = desc("worker_term", "Raft term of the worker's leader.", workerLabels...)
	workerCommit = desc("worker_commit_index", "Index of the last committed entry in the worker's log.",
		workerLabels...)
	workerWorking = desc("worker_working_replicas", "Voting replicas that keep up with the leader, including the "+
		"leader.", workerLabels...)
	followerLag = desc("follower_lag_entries", "Committed entries not acknowledged by the follower.",
		replicaLabels...)
	followerActive = desc("follower_active", "Whether the follower has responded to the leader in the last "+
		"second.", replicaLabels...)
)

// gaugeSender returns a function that sends a gauge to out, with the module name as the first label.
func gaugeSender(out chan<- prometheus.Metric, module string) func(d *prometheus.Desc, v float64, labels ...string) {
	return func(d *prometheus.Desc, v float64, labels ...string) {
		labels = append([]string{strings.ToValidUTF8(module, "?")}, labels...)
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
}

// addLagging adds a worker to r.UnderReplicated if the worker has too few in-sync followers. It uses the leaders'
// reports, because the cluster's metadata does not show which followers lag.
func (r *Replication) addLagging(leaders []Worker) {
	for _, w := range leaders {
		if w.Module == r.Module && w.Group != nil && w.Group.inSyncCount() < r.Factor &&
			!slices.Contains(r.UnderReplicated, w.Worker) {
			r.UnderReplicated = append(r.UnderReplicated, w.Worker)
		}
	}
}

// inSyncCount counts the leader and the followers that are in sync with it.
func (g *Group) inSyncCount() int {
	count := 1
	for _, f := range g.Followers {
		if f.InSync() {
			count++
		}
	}
	return count
}

func (r Replication) collect(out chan<- prometheus.Metric) {
	send := gaugeSender(out, r.Module)
	send(moduleFactor, float64(r.Factor))
	send(moduleUnder, float64(len(r.UnderReplicated)))
	send(moduleLeaderless, float64(r.Leaderless))
	for _, p := range r.Local {
		worker, id := strconv.Itoa(p.Worker), strconv.FormatUint(p.ID, 10)
		send(replicaUp, boolToFloat(p.Up), worker, id)
		send(replicaLeads, boolToFloat(p.Leads), worker, id)
	}
}

func (g *Group) collect(out chan<- prometheus.Metric, module, worker string) {
	send := gaugeSender(out, module)
	for _, f := range g.Followers {
		id := strconv.FormatUint(f.ID, 10)
		if g.KnowsLag(f) {
			send(followerLag, float64(f.Lag), worker, id)
		}
		send(followerActive, boolToFloat(f.Active), worker, id)
	}
	send(workerTerm, float64(g.Term), worker)
	send(workerCommit, float64(g.Commit), worker)
	send(workerWorking, float64(g.inSyncCount()), worker)
}
