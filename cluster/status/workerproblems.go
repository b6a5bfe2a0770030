package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// workerProblems returns at most one problem for all faults of a module's workers, replicas and nodes, because they
// usually share their cause and their remedies. The worst fault decides the kind. h may be nil.
func (e Evidence) workerProblems(m *meta.Module, h *Health) []Problem {
	i := m.Now()
	p := Problem{Nodes: slices.Collect(maps.Keys(i.Impaired))}
	var unavailable, damaged, reasons []string
	for n, w := range i.Workers {
		c, name := e.workerCondition(i, n), Named(n, NodeOf(i, n))
		leadersCrash := slices.ContainsFunc(i.Processes(n), supervisor.CrashesAsLeader)
		switch {
		case c == Damaged:
			damaged = append(damaged, name+" "+Predicate(c))
		case leadersCrash && c != CannotStart: // the same problem during an election and between two elections
			unavailable = append(unavailable, Named(n, "")+" has crashed repeatedly")
			p.Remedies = append(p.Remedies, crashRemedy(m))
		case hasFailed(m, w, c):
			unavailable = append(unavailable, name+" "+Predicate(c))
		case supervisor.KeepsCrashing(w):
			unavailable = append(unavailable, name+" has crashed repeatedly")
			p.Remedies = append(p.Remedies, crashRemedy(m))
		default:
			continue
		}
		if i.Replicated() {
			continue
		}
		p.Nodes, p.Remedies = append(p.Nodes, w.Node), append(p.Remedies, workerRemedies(w, c)...)
		if w.Reason != "" {
			reasons = append(reasons, name+": "+w.Reason)
		}
	}
	groups := e.Groups(m, i)
	replicas := PlainReplicaFaults(groups, true)
	for _, g := range groups {
		for _, r := range g.Replicas {
			if !r.Failed() && !supervisor.ReplicaKeepsCrashing(r.Reason) {
				continue
			}
			name := "replica of " + Named(g.Worker, r.Node)
			if !r.Failed() { // it is between two crashes
				replicas = append(replicas, "the "+name+" has crashed repeatedly")
				p.Remedies = append(p.Remedies, crashRemedy(m))
			}
			p.Nodes = append(p.Nodes, r.Node)
			if r.Reason != "" && r.Condition != Condition(meta.Lost) {
				reasons = append(reasons, name+": "+r.Reason)
			}
		}
	}
	faults := slices.Concat(i.Impaired.Faults(), unavailable, damaged, replicas)
	switch {
	case len(faults) == 0:
		return nil
	case len(unavailable) > 0:
		p.Kind = WorkerUnavailable
	case DamagedCopies(m) > 0:
		p.Kind = DataDamaged
	case len(replicas) > 0:
		p.Kind = ReplicaUnavailable
	default:
		p.Kind = NodeImpaired
	}
	p.Text, p.Details = sentence(strings.Join(firstFew(faults), "; ")), firstFew(reasons)
	if h != nil && p.Kind == WorkerUnavailable {
		p.Details = append(p.Details, h.describeWaiting()...)
	}
	p.Nodes = slices.Compact(slices.Sorted(slices.Values(p.Nodes)))
	p.Remedies = append(p.Remedies, groupRemedies(groups)...)
	for _, text := range impairmentRemedies(i.Impaired) {
		p.Remedies = append(p.Remedies, Remedy{Text: text})
	}
	p.Remedies = harmlessFirst(e.withRecovery(m, p.Remedies))
	return []Problem{p}
}

func crashRemedy(m *meta.Module) Remedy {
	return Remedy{Text: "See the worker's log. If the code is at fault, deploy a fix.", Command: updateCommand(m)}
}

// withRecovery adds the remedies that apply to the module or the cluster as a whole.
func (e Evidence) withRecovery(m *meta.Module, remedies []Remedy) []Remedy {
	for n := range m.Now().Workers {
		if slices.ContainsFunc(m.Now().Processes(n), func(r meta.Replica) bool { return r.State == meta.Lost }) {
			remedies = append(remedies, Remedy{Text: `For a local node, use "ramaworkshop cluster start", "resume" or "heal".`})
		}
	}
	if e.NoLeader {
		remedies = append(remedies, Remedy{
			Text: `Updates, rebuilds and restores need a leader. "ramaworkshop nodes" says how to get one.`,
		})
	}
	recovery := Recovery(m)
	if recovery.Discards != "" { // it names the rebuild that lostQuorum only refers to
		remedies = slices.DeleteFunc(remedies, func(r Remedy) bool { return r.Text == lostQuorum })
	}
	return append(remedies, recovery)
}

// workerRemedies returns the remedies for a failed worker that has no replicas.
func workerRemedies(w meta.Worker, c Condition) []Remedy {
	switch {
	case c == Condition(meta.Lost):
		return []Remedy{
			{Text: fmt.Sprintf("Start or reconnect node %s, and its workers will continue with their data.", w.Node)},
			{Text: "If a node's disk is lost, restore a backup.", Discards: sinceBackup},
		}
	case isDamaged(meta.Replica{Worker: w}):
		return []Remedy{{Text: meta.NoUndamagedCopy, Discards: sinceBackup}}
	case c == NotResponding:
		return []Remedy{{Text: "A node restarts a worker that does not respond within --worker-timeout. Check the " +
			"node's memory and CPU."}}
	case c == Condition(meta.Down):
		return []Remedy{{Text: fmt.Sprintf("Node %s keeps trying to restart its worker. See the worker's log.", w.Node)}}
	}
	return nil
}

// unknownStatus returns a problem if workers that should be running have not answered, and no other problem says why.
func (e Evidence) unknownStatus(m *meta.Module, h *Health) []Problem {
	i := m.Now()
	p := Problem{Kind: StatusUnknown, Text: "The state of the topologies is unknown."}
	isUnexplained := func(n int) bool {
		return n < len(i.Workers) && !h.blocked[n] && !hasFailed(m, i.Workers[n], e.workerCondition(i, n))
	}
	for n := range i.Workers {
		if h.Silent != "" && h.asks(i.Workers[n]) && isUnexplained(n) {
			p.Details = []string{h.Silent}
		}
	}
	for _, w := range h.Missing {
		if !w.Unavailable && isUnexplained(w.Worker) {
			p.Details, p.Nodes = append(p.Details, w.String()), append(p.Nodes, w.Node)
		}
	}
	if p.Details == nil {
		return nil
	}
	p.Details = append(firstFew(p.Details), h.describeWaiting()...)
	p.Nodes = slices.Compact(slices.Sorted(slices.Values(p.Nodes)))
	p.Remedies = []Remedy{{
		Text:    "If this persists, check that the nodes are running and that you can reach the workers' ports.",
		Command: command("nodes"),
	}}
	return []Problem{p}
}
