package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// Condition is the state of a module or worker as shown to the user. It can differ from the state in the cluster's
// metadata. For example, a worker that is recorded as serving is shown as "not responding" if it stops answering
// heartbeats.
type Condition string

// These conditions are derived from observations. The conductors never record them as states.
const (
	// Degraded means that a module serves only some of its tasks.
	Degraded Condition = "degraded"
	// Unknown means that a module or worker is recorded as running, but that this could not be confirmed.
	Unknown Condition = "unknown"
	// NotResponding means that a worker's process exists but does not answer its node's heartbeats.
	NotResponding Condition = "not responding"
)

// NoLeader is the warning that precedes status output when the queried node knows of no leader.
const NoLeader = "The cluster has no leader, so the state shown may be out of date. Electing a leader requires a " +
	"majority of the conductors."

func isServing(w meta.Worker) bool { return w.State == meta.Serving }

func isFrozen(w meta.Worker) bool {
	return isServing(w) && strings.HasPrefix(w.Reason, supervisor.Unresponsive)
}

// Available reports whether the cluster expects a worker to answer.
func Available(w meta.Worker) bool { return isServing(w) && !isFrozen(w) }

// Evidence is what a client has observed directly, such as which workers did not answer. It supplements the worker
// states that the conductors have recorded.
type Evidence struct {
	// NoLeader means that the conductors have no leader. The recorded state may then be stale, because updates require
	// a leader.
	NoLeader bool
	// Asked means that a status request was sent to the workers of the module's current instance. Silent lists the
	// workers that did not respond.
	Asked  bool
	Silent []int
	// Blocked means that a Go function blocks a task thread.
	Blocked bool
	// For a replicated module, Leaders holds the report from each worker's Raft leader, by worker number.
	Leaders map[int]*telemetry.Group
}

// Evidence summarizes how m's workers responded to a status request. If no request was sent, call it with a nil h.
func (h *Health) Evidence(m *meta.Module, noLeader bool) Evidence {
	e := Evidence{NoLeader: noLeader, Asked: h != nil}
	if h == nil || m.Now() == nil {
		return e
	}
	e.Blocked, e.Leaders = len(h.Busy) > 0, h.leaderReports
	for n := range m.Now().Workers {
		silent := func(w Missing) bool { return w.Worker == n && !w.Partial }
		if !h.blocked[n] && (h.Silent != "" || slices.ContainsFunc(h.Missing, silent) || h.leaderUnconfirmed(m, n)) {
			e.Silent = append(e.Silent, n)
		}
	}
	return e
}

// leaderUnconfirmed reports whether the recorded leader of worker n has sent no report for its term. The worker's tasks
// may still have answered, because clients find a new leader before the conductors record it.
func (h *Health) leaderUnconfirmed(m *meta.Module, n int) bool {
	if h.queriedWorkers == nil || !m.Now().Replicated() || h.Outdated(m) || !h.asks(m.Now().Workers[n]) {
		return false
	}
	leader, report := m.Now().Leader(n), h.leaderReports[n]
	return leader != nil && (report == nil || report.Term != leader.Leads.Term)
}

// Worker returns the condition of w, which is worker number n in a module's current instance. The states of the
// worker's individual replicas are ignored.
func (e Evidence) Worker(n int, w meta.Worker) Condition {
	switch {
	case isFrozen(w):
		return NotResponding
	case isServing(w) && (slices.Contains(e.Silent, n) || e.NoLeader && !e.Asked):
		return Unknown
	}
	return Condition(w.State)
}

// WorkerOf returns the condition of worker n in instance i. It works for any instance of m, not only the current one.
func (e Evidence) WorkerOf(m *meta.Module, i *meta.Instance, n int) Condition {
	return e.forInstance(m, i).workerCondition(i, n)
}

// forInstance returns the evidence that applies to instance i. NoLeader applies to every instance, but the other fields
// describe only m's current instance.
func (e Evidence) forInstance(m *meta.Module, i *meta.Instance) Evidence {
	if i != m.Now() {
		return Evidence{NoLeader: e.NoLeader}
	}
	return e
}

// Row summarizes one module for a list of modules.
type Row struct {
	Name   string           `json:"name"`
	State  meta.ModuleState `json:"state"`
	Reason string           `json:"reason,omitempty"`
	// Condition is a more precise State: it also shows when a running module is under-replicated, degraded, down or
	// unknown. Detail names the workers and replicas that have problems or have restarted.
	Condition Condition `json:"condition"`
	Detail    string    `json:"detail,omitempty"`
	// NoLeader means that the conductors have no leader, so the other fields may be out of date.
	NoLeader    bool   `json:"no_leader,omitempty"`
	Tasks       int    `json:"tasks"`
	Threads     int    `json:"threads"`
	Workers     int    `json:"workers"`
	Replication int    `json:"replication_factor"`
	Instance    uint64 `json:"instance"`
	// Back counts the workers that are running again after a recent restart. Down is Back plus the number of workers
	// that are not running.
	Down int `json:"down"`
	Back int `json:"back"`
	// Unresponsive is the number of workers that are NotResponding. Down does not include them.
	Unresponsive int `json:"unresponsive"`
	// Impaired is the number of workers that are Stalled or Partitioned. Down does not include them.
	Impaired int `json:"impaired,omitempty"`
	// WorkerConditions has the condition of each worker of the current instance.
	WorkerConditions []Condition `json:"worker_conditions"`
	// Groups describes the replicas of each worker of the current instance. It is nil at replication factor 1.
	Groups []Group `json:"replica_groups,omitempty"`
	// UnderReplicated counts the workers that are serving, but have fewer healthy replicas than the replication factor.
	UnderReplicated int `json:"under_replicated,omitempty"`
	// Problems is empty if the module is healthy, and nil if that is not known.
	Problems []Problem `json:"problems,omitzero"`
	// Unchecked is set if a running module may have further problems, because its workers were busy or were not asked.
	Unchecked bool `json:"unchecked,omitempty"`
}

// Down is the state shown for a launched module that has no running workers.
const Down meta.ModuleState = "down"

// Away returns the number of workers that are not running.
func (r Row) Away() int { return r.Down - r.Back }

// Summary returns the text that follows the module's name, such as "is degraded: worker 1 on node2 is lost".
func (r Row) Summary() string {
	s := "is " + string(r.Condition)
	if r.Condition == Unknown {
		s = "is in an unknown state"
	}
	switch {
	case r.Detail == "":
		return s
	case r.Condition == Condition(r.State) && r.State != Down:
		return s + "; " + r.Detail
	}
	return s + ": " + r.Detail
}

// RowOf returns a module's row in a status table, using only the cluster's metadata and no live reports from workers.
// It assumes that the cluster has a leader.
func RowOf(m *meta.Module) Row { return Evidence{}.Row(m) }

// Row summarizes the state of a module as one row of a status table.
func (e Evidence) Row(m *meta.Module) Row {
	r := Row{
		Name: m.Name, State: m.State, Reason: m.Reason, Condition: Condition(m.State), NoLeader: e.NoLeader,
		WorkerConditions: []Condition{},
	}
	i := m.Now()
	if i == nil {
		return r
	}
	r.Tasks, r.Threads, r.Workers = i.Tasks, i.Threads, len(i.Workers)
	r.Replication, r.Instance = i.Replication, i.Number
	var faults, restarts []string
	for n, w := range i.Workers {
		c := e.workerCondition(i, n)
		r.WorkerConditions = append(r.WorkerConditions, c)
		switch {
		case c == NotResponding:
			r.Unresponsive++
		case c == Stalled || c == Partitioned:
			r.Impaired++
		case !isServing(w):
			r.Down++
		case !i.Replicated() && isDamaged(meta.Replica{Worker: w}):
			// This case is empty so that the next case does not count a damaged worker as restarted.
		case w.Reason != "":
			r.Down++
			r.Back++
			if c != Unknown {
				restarts = append(restarts, Named(n, NodeOf(i, n))+" has restarted")
			}
		}
		if hasFailed(m, w, c) || m.State == meta.Running && c == Unknown && e.Asked {
			faults = append(faults, Named(n, NodeOf(i, n))+" "+Predicate(c))
		}
	}
	if e.Blocked {
		faults = append(faults, "a task thread is blocked")
	}
	r.Groups = e.Groups(m, i)
	for _, g := range r.Groups {
		if g.Condition == UnderReplicated {
			r.UnderReplicated++
		}
	}
	r.Detail = joinFirstFew(slices.Concat(
		i.Impaired.Faults(), faults, ReplicaFaults(r.Groups, m.State != meta.Running), restarts,
	))
	if m.State != meta.Running {
		return r
	}
	// An election is only a short pause, so the module does not count as down even if every worker is electing a
	// leader.
	electing := slices.Contains(r.WorkerConditions, Electing)
	if r.Away() == r.Workers && !electing {
		r.State = Down
	}
	switch unavailable := r.Away() + r.Unresponsive; {
	case unavailable == r.Workers && !electing:
		r.Condition = Condition(Down)
	case unavailable > 0 || e.Blocked || r.Impaired > 0 || slices.Contains(r.WorkerConditions, Damaged):
		r.Condition = Degraded
	case slices.Contains(r.WorkerConditions, Unknown):
		r.Condition = Unknown
	case r.UnderReplicated > 0:
		r.Condition = UnderReplicated
	}
	return r
}

// hasFailed reports whether a worker in condition c has failed or is damaged. In a running module, that includes every
// worker that is not serving. In other states, such as during an update, workers stop on purpose.
func hasFailed(m *meta.Module, w meta.Worker, c Condition) bool {
	return slices.Contains([]Condition{NotResponding, Stalled, Partitioned, Damaged, CannotStart}, c) ||
		w.State == meta.Lost || w.State == meta.Down || m.State == meta.Running && !isServing(w)
}

// Named returns a phrase such as "worker 1 on node2", or just "worker 1" if node is "".
func Named(worker int, node string) string {
	if node == "" {
		return fmt.Sprintf("worker %d", worker)
	}
	return fmt.Sprintf("worker %d on %s", worker, node)
}

// Predicate returns a phrase such as "is lost" for a worker's condition. The caller puts the worker's name before it.
func Predicate(c Condition) string {
	switch c {
	case Electing:
		return "is electing a leader"
	case NoQuorum:
		return "has no quorum"
	case CannotStart:
		return "cannot start"
	case Unknown:
		return "did not respond"
	case Condition(meta.Ended):
		return "has stopped"
	}
	return "is " + string(c)
}

// maxListed is the maximum number of workers that one sentence names.
const maxListed = 3

func joinFirstFew(all []string) string { return strings.Join(firstFew(all), ", ") }

func firstFew(all []string) []string {
	if n := len(all) - maxListed; n > 0 {
		return append(all[:maxListed:maxListed], fmt.Sprintf("and %d more", n))
	}
	return all
}
