package status

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// The conditions of replicated modules and workers.
const (
	// UnderReplicated means that a module or group serves with fewer working replicas than its replication factor.
	UnderReplicated Condition = "under-replicated"
	// Electing means that a worker has a quorum of running replicas, but no leader.
	Electing Condition = "electing"
	// NoQuorum means that a worker has too few running replicas to elect a leader.
	NoQuorum Condition = "no quorum"
	// CannotStart means that the module fails to launch on the replicas that become the worker's leader.
	CannotStart Condition = "cannot start"
)

// These are the conditions of a replica. A replica that is not running may show a meta.WorkerState instead, such as
// meta.Lost.
const (
	Leader   Condition = "leader"
	Follower Condition = "follower"
	// CatchingUp means that a follower responds to the leader, but is behind.
	CatchingUp Condition = "catching up"
	// Unreachable means that a replica is recorded as running, but has not responded to its leader in the last second.
	Unreachable Condition = "unreachable"
	// Joining means that a new replica does not vote yet.
	Joining Condition = "joining"
	// Damaged means that a replica's directory is missing, corrupt or outdated. It also applies to a running
	// unreplicated worker that has a corrupt file.
	Damaged Condition = "damaged"
)

// Group describes the replicas of one worker.
type Group struct {
	Worker int `json:"worker"`
	// Condition is the worker's condition. It is UnderReplicated if the worker is serving with fewer working replicas
	// than the replication factor.
	Condition Condition `json:"condition"`
	// Leader is the node of the leading replica, or "".
	Leader string `json:"leader,omitempty"`
	// Term is the Raft term of the latest known leader.
	Term uint64 `json:"term"`
	// Commit is the leader's commit index, or 0 if there is no report from the leader.
	Commit uint64 `json:"commit_index,omitempty"`
	// Working is the number of voting replicas, excluding those known to be unavailable or lagging.
	Working  int       `json:"working"`
	Factor   int       `json:"replication_factor"`
	Quorum   int       `json:"quorum"`
	Replicas []Replica `json:"replicas"`

	// damageAdvice tells the operator how to recover. It is set only if the group has a damaged replica that cannot be
	// replaced.
	damageAdvice Remedy
}

// Replica describes one member of a Group.
type Replica struct {
	ID        uint64    `json:"id"`
	Node      string    `json:"node"`
	Condition Condition `json:"condition"`
	// Reason says why the process is not running, or why it has restarted.
	Reason string `json:"reason,omitempty"`
	// Lag is the number of committed entries that a follower has not acknowledged. It is nil if that is not known.
	Lag *uint64 `json:"lag,omitempty"`
	// Snapshot is set while the replica is receiving a snapshot.
	Snapshot bool `json:"snapshot,omitempty"`
	// Leaving is set if the replica will be removed once its replacement has caught up.
	Leaving bool `json:"leaving,omitempty"`

	working bool
	// relocating is set if this replica is being replaced by a replica on another node.
	relocating bool
	impairment meta.Impairment
}

// Notes returns the details to print after the replica's condition. Each detail starts with a comma, as in ", being
// replaced".
func (r Replica) Notes() string {
	s := ""
	if r.Snapshot {
		s += ", receiving a snapshot"
	}
	if r.Leaving {
		s += ", being replaced"
	}
	return s
}

// Failed reports whether the replica is unavailable because of a fault, as opposed to a planned start or stop.
func (r Replica) Failed() bool {
	return slices.Contains([]Condition{
		Damaged, Unreachable, NotResponding, Stalled, Condition(meta.Down), Condition(meta.Lost),
	}, r.Condition)
}

// Leaders builds the Evidence.Leaders map for instance i. It maps each worker number to the report from that worker's
// leader.
func Leaders(i *meta.Instance, reports []telemetry.Worker) map[int]*telemetry.Group {
	out := map[int]*telemetry.Group{}
	for _, w := range reports {
		if w.Instance == i.Number && w.Group != nil {
			out[w.Worker] = w.Group
		}
	}
	return out
}

// Groups describes the replicas of each worker, with one Group per worker. i must be an instance of m. The result is
// nil at replication factor 1.
func (e Evidence) Groups(m *meta.Module, i *meta.Instance) (groups []Group) {
	for n := range i.Replicas {
		groups = append(groups, e.Group(m, i, n))
	}
	return groups
}

// Group describes the replicas of worker n in instance i. The instance must be replicated, and belong to module m.
func (e Evidence) Group(m *meta.Module, i *meta.Instance, n int) Group {
	e = e.forInstance(m, i)
	g := Group{
		Worker: n, Condition: e.workerCondition(i, n), Factor: i.Replication, Quorum: i.Quorum(),
		// The low 32 bits of a worker's incarnation number hold the Raft term (see meta.LeaderIncarnation).
		Term: uint64(uint32(i.Workers[n].Incarnation)),
	}
	g.damageAdvice = irreparableAdvice(n, i.Replication, i.Replicas[n])
	leader, report := i.Leader(n), e.Leaders[n]
	if leader != nil {
		g.Leader, g.Term = leader.Node, leader.Leads.Term
	}
	if leader == nil || report == nil || report.Term != g.Term { // ignore a report from a different term
		report = &telemetry.Group{}
	}
	g.Commit = report.Commit
	for _, r := range i.Replicas[n] {
		var follower *telemetry.Follower
		if at := slices.IndexFunc(report.Followers, func(f telemetry.Follower) bool { return f.ID == r.ID }); at >= 0 {
			follower = &report.Followers[at]
		}
		out := Replica{ID: r.ID, Node: r.Node, Reason: r.Reason, Leaving: r.Leaving, impairment: i.Impaired[r.Node]}
		out.relocating = r.Leaving && !slices.ContainsFunc(i.Replicas[n], func(other meta.Replica) bool {
			return other.Node == r.Node && !other.Leaving
		})
		switch out.Condition = e.followerCondition(r, follower); {
		case out.impairment.Disk == meta.DiskStalled && r.State != meta.Lost && !r.Damaged:
			out.Condition = Stalled
		case out.Condition == Follower && follower == nil && leader != nil && i.Impaired.Cut(leader.Node, r.Node):
			out.Condition = Unreachable
		case leader == nil || r.ID != leader.ID || out.Condition == NotResponding:
		case g.Condition == Unknown:
			out.Condition = Unknown
		default:
			out.Condition = Leader
		}
		if follower != nil && report.KnowsLag(*follower) {
			out.Lag, out.Snapshot = &follower.Lag, follower.Snapshot && follower.Active && g.damageAdvice.Text == ""
		}
		if out.working = slices.Contains([]Condition{Leader, Follower, Unknown}, out.Condition); out.working {
			g.Working++
		}
		g.Replicas = append(g.Replicas, out)
	}
	if g.Condition == Condition(meta.Serving) && g.Working < g.Factor {
		g.Condition = UnderReplicated
	}
	return g
}

// followerCondition returns the condition of follower r. report is the leader's report on r, or nil. The report matters
// because the leader notices a failure several seconds before the conductors do.
func (e Evidence) followerCondition(r meta.Replica, report *telemetry.Follower) Condition {
	switch {
	case r.Damaged:
		return Damaged
	case isFrozen(r.Worker):
		return NotResponding
	case !isServing(r.Worker):
		return Condition(r.State)
	case report == nil && r.Joining, report != nil && !report.Voter:
		return Joining
	// Without a report, only r is available. It may be stale if it still shows this follower as leading, or if the
	// conductors have no leader.
	case report == nil && (r.Leads.Term > 0 || e.NoLeader):
		return Unknown
	case report == nil || report.InSync():
		return Follower
	case report.Active:
		return CatchingUp
	}
	return Unreachable
}

// leaderless reports whether worker n is replicated and has no leader. If so, i.Workers[n].Node is stale: it names the
// node of a former leader.
func leaderless(i *meta.Instance, n int) bool { return i.Replicated() && i.Leader(n) == nil }

// NodeOf returns the node that runs the threads of worker n, or "" if the worker is replicated and has no leader.
func NodeOf(i *meta.Instance, n int) string {
	if leaderless(i, n) {
		return ""
	}
	return i.Workers[n].Node
}

// workerCondition returns the condition of worker n in instance i. e must apply to that instance (see forInstance).
func (e Evidence) workerCondition(i *meta.Instance, n int) Condition {
	switch w := i.Workers[n]; {
	case impairedWorker(i, n) != "":
		return impairedWorker(i, n)
	case !i.Replicated() && e.Worker(n, w) == Condition(meta.Serving) && isDamaged(meta.Replica{Worker: w}):
		return Damaged
	case !leaderless(i, n):
	case failsToLaunch(i, n):
		return CannotStart
	case w.State == meta.Down:
		return NoQuorum
	case w.State == meta.Starting && w.Incarnation != 0 && !i.Leaving && i.Voters(n, meta.Serving) >= i.Quorum():
		return Electing
	}
	return e.Worker(n, i.Workers[n])
}

// ReplicaFaults describes the replicas that are not working, grouped by node and condition. An example is "3 replicas
// on node2 are lost". If failedOnly is set, it leaves out planned restarts, such as those of an update.
func ReplicaFaults(groups []Group, failedOnly bool) (out []string) {
	type fault struct {
		node      string
		condition Condition
	}
	var order []fault
	workers := map[fault][]int{}
	for _, g := range groups {
		for _, r := range g.Replicas {
			if f := (fault{r.Node, r.Condition}); !r.working && (r.Failed() || !failedOnly) {
				if workers[f] == nil {
					order = append(order, f)
				}
				workers[f] = append(workers[f], g.Worker)
			}
		}
	}
	for _, f := range order {
		if all := workers[f]; len(all) == 1 {
			out = append(out, fmt.Sprintf("the replica of worker %d on %s is %s", all[0], f.node, f.condition))
		} else {
			out = append(out, fmt.Sprintf("%d replicas on %s are %s", len(all), f.node, f.condition))
		}
	}
	return out
}

// PlainReplicaFaults describes the faulty replicas of the given groups, in phrases such as "3 replicas on node2 are
// unreachable". Unlike ReplicaFaults, it avoids the word "lost", which learners take to mean data loss.
func PlainReplicaFaults(groups []Group, failedOnly bool) []string {
	groups = slices.Clone(groups)
	for n := range groups {
		groups[n].Replicas = slices.Clone(groups[n].Replicas)
		for at, r := range groups[n].Replicas {
			if r.Condition == Condition(meta.Lost) {
				groups[n].Replicas[at].Condition = Unreachable
			}
		}
	}
	return ReplicaFaults(groups, failedOnly)
}

// Advice returns sentences that explain how the groups will recover. It is for states that are not problems, such as a
// replica that is catching up, and returns nothing if one of the given problems already has the groups' remedies.
func Advice(groups []Group, problems []Problem) (out []string) {
	remedies := harmlessFirst(groupRemedies(groups))
	if len(remedies) == 0 || HasRemedy(problems, remedies[0].Text) {
		return nil
	}
	for _, r := range remedies {
		out = append(out, r.String())
	}
	return out
}

const lostQuorum = `If the other replicas are lost permanently, restore a backup or see "ramaworkshop rebuild --help".`

// groupRemedies explains how the unhealthy groups will recover, and what the operator can do. See harmlessFirst.
func groupRemedies(groups []Group) (out []Remedy) {
	add := func(text string) { out = append(out, Remedy{Text: text}) }
	for _, g := range groups {
		noQuorum := g.Condition == NoQuorum || g.Condition == Condition(meta.Lost)
		switch {
		case noQuorum:
			add(fmt.Sprintf("A worker cannot serve reads or writes, or replace a replica, until %d of its %d replicas are "+
				"running with their data.", g.Quorum, g.Factor))
		case g.Condition == Electing:
			add("Clients wait during an election, and continue when the new leader has taken over.")
		}
		for _, r := range g.Replicas {
			// Do not tell the operator that a replacement is in progress when it may be stuck. It may be stuck if no
			// leader is known, or if g.damageAdvice is set.
			if replacing := r.Condition == Joining || r.Condition == Damaged && r.Leaving; !replacing ||
				g.Condition != Unknown && g.Condition != Electing && (noQuorum || g.damageAdvice.Text == "") {
				add(r.advice(noQuorum))
			}
		}
		out = append(out, g.damageAdvice)
		// Explain what to do if the failed replicas never return, unless g.damageAdvice already covers all of them.
		if noQuorum && (g.damageAdvice.Text == "" || slices.ContainsFunc(g.Replicas, func(r Replica) bool {
			return r.Failed() && r.Condition != Damaged
		})) {
			out = append(out, Remedy{Text: lostQuorum, Discards: missingWrites})
		}
	}
	return out
}

// advice returns the operator's next step for a replica, or "".
func (r Replica) advice(noQuorum bool) string {
	switch lost := r.Condition == Condition(meta.Lost); {
	case lost && noQuorum:
		return fmt.Sprintf("Start or reconnect node %s.", r.Node)
	case lost && r.relocating:
		return fmt.Sprintf("The replicas on %s are being rebuilt on other nodes.", r.Node)
	case lost:
		return fmt.Sprintf(`Start or reconnect node %s, and its replicas will catch up. If it is permanently lost, run `+
			`"ramaworkshop node remove %[1]s" to rebuild them on other nodes. That needs a spare node, which has no replica `+
			"of the same worker.", r.Node)
	case r.Condition == Damaged && noQuorum:
		return fmt.Sprintf("The damaged replica on %s does not count toward the quorum.", r.Node)
	case r.Condition == Damaged && r.Leaving:
		return fmt.Sprintf("The damaged replica on %s is being rebuilt from the leader. Check that node's disk.", r.Node)
	case r.Condition == Damaged:
		return fmt.Sprintf("The data of a replica on %s is unusable. Check that node's disk and the worker's log.", r.Node)
	case r.Condition == Condition(meta.Down):
		return fmt.Sprintf("Node %s keeps trying to restart its replica. See the worker's log on that node.", r.Node)
	case r.Condition == Unreachable && len(r.impairment.CutFrom) > 0:
		// The advice about a cut link comes from impairmentRemedies instead.
	case r.Condition == Unreachable, r.Condition == NotResponding:
		return fmt.Sprintf("Check that node %s is running and that the other nodes can reach it.", r.Node)
	case r.Condition == Joining && !noQuorum:
		return "A joining replica copies the leader's data, and votes once it has caught up. No action is needed."
	case r.Condition == CatchingUp:
		return fmt.Sprintf("If the lag on %s does not shrink, check that node's disk and network.", r.Node)
	}
	return ""
}
