package meta

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Report is the Action that records a worker's state. The worker's supervisor submits one whenever the cluster's
// metadata differs from the actual state of the process.
type Report struct {
	Module      string      `json:"module"`
	Instance    uint64      `json:"instance"`
	Worker      int         `json:"worker"`
	Incarnation uint64      `json:"incarnation"`
	State       WorkerState `json:"state"`
	Address     string      `json:"address,omitempty"`
	Reason      string      `json:"reason,omitempty"`
	// Refuses is set if the worker process has explicitly reported that it cannot run the module, as opposed to
	// crashing. A node sets it only for the instance that is being deployed.
	Refuses bool `json:"refuses,omitempty"`
	// These fields apply to replicated workers. Replica is the ID of the reporting replica, or 0 without replication.
	// Leads is that replica's leadership status, and Damaged is set if its data is damaged.
	Replica uint64     `json:"replica,omitempty"`
	Leads   Leadership `json:"leads,omitzero"`
	Damaged bool       `json:"damaged,omitempty"`
	// CannotRun is like Refuses, but is set for any instance, and only affects the status.
	CannotRun bool `json:"cannot_run,omitempty"`
	// Led is the last Raft term in which this process was the leader. If the process is known to have won a later term,
	// the report is stale and is ignored.
	Led uint64 `json:"led,omitempty"`
}

func (r *Report) apply(d *draft) (uint64, error) {
	m, err := d.edit(r.Module)
	if err != nil {
		return 0, err
	}
	at := slices.IndexFunc(m.Instances, func(i *Instance) bool { return i.Number == r.Instance })
	if at < 0 || r.Worker < 0 || r.Worker >= len(m.Instances[at].Workers) {
		return 0, refuse(ErrNotFound, "module %s no longer has worker %d of instance %d", r.Module, r.Worker, r.Instance)
	}
	i := m.Instances[at]
	if i.Replicated() {
		err = r.applyToReplica(d, m, i)
	} else {
		err = r.applyToWorker(d, m, i)
	}
	if err == nil {
		d.advance(m)
	}
	return 0, err
}

func (r *Report) applyToWorker(d *draft, m *Module, i *Instance) error {
	w, before := &i.Workers[r.Worker], i.Workers[r.Worker]
	if r.Incarnation < w.Incarnation {
		return r.outdatedError()
	}
	restarted := w.Incarnation > 0 && r.Incarnation > w.Incarnation
	w.State, w.Address, w.Incarnation, w.Reason = r.State, r.Address, r.Incarnation, r.Reason
	i.bumpEpochs(r.Worker, before)
	switch {
	case m.copying() && (r.State == Down || r.State == Ended && r.Reason != "" || restarted):
		d.failInstance(m, m.Next(), r.stoppedWhileCopying(w.Node))
	case r.requiresRollback(m, i):
		d.rollBack(m, i, describeWorker(r.Worker, w.Node)+": "+r.Reason)
	case r.State == Down:
		d.failInstance(m, i, describeWorker(r.Worker, w.Node)+": "+r.Reason)
	}
	return nil
}

func (r *Report) outdatedError() error {
	return refuse(ErrVersion, "outdated report: worker %d of module %s has restarted since the report was sent", r.Worker,
		r.Module)
}

func (r *Report) stoppedWhileCopying(node string) string {
	// If the data is damaged, do not advise a retry, which would fail in the same way.
	if strings.Contains(r.Reason, DataDamaged) {
		return describeWorker(r.Worker, node) + ": " + r.Reason
	}
	return fmt.Sprintf("%s: stopped while data was being copied (%s); retry the operation",
		describeWorker(r.Worker, node), cmp.Or(r.Reason, "the worker restarted"))
}

// requiresRollback reports whether the update in progress must be rolled back. That is the case if the worker cannot
// run the new version and the previous version is still available.
func (r *Report) requiresRollback(m *Module, i *Instance) bool {
	return r.State == Down && r.Refuses && m.State == Updating && i == m.Now() && !i.Leaving && m.Before != nil
}

// bumpEpochs increments the Epoch of each of a worker's threads, but only if the worker's process has just started
// serving. To detect that, it compares the worker with its previous state, prev.
func (i *Instance) bumpEpochs(worker int, prev Worker) {
	if w := i.Workers[worker]; w.State != Serving || prev.State == Serving && w.Incarnation == prev.Incarnation {
		return
	}
	for g := range i.Assignments {
		if i.Assignments[g].Worker == worker {
			i.Assignments[g].Epoch++
		}
	}
}

// describeWorker names a worker for a failure message. The Blamed function parses this format.
func describeWorker(worker int, node string) string {
	return fmt.Sprintf("worker %d on %s", worker, node)
}

var blamePattern = regexp.MustCompile(`\bworker (\d+) on ([-.\w]+)(:| ended)`)

// Blamed extracts a worker and its node from an operation's failure message. ok is false if the message mentions no
// worker. Callers use Blamed to find the worker's log after the failed instance has been removed.
func Blamed(failure string) (worker int, node string, ok bool) {
	m := blamePattern.FindStringSubmatch(failure)
	if m == nil {
		return 0, "", false
	}
	worker, err := strconv.Atoi(m[1])
	return worker, m[2], err == nil
}

// copying reports whether a scaling operation is still copying data from the old workers to the new ones. If a worker
// process is lost in this phase, the scaling fails and the old workers resume.
func (m *Module) copying() bool {
	return m.State == Scaling && m.Next() != nil && !(m.Now().all(Ended, Lost) && m.Next().all(Copied))
}

// rollBack rolls back an update whose workers cannot run, by restoring the previous instance.
func (d *draft) rollBack(m *Module, i *Instance, reason string) {
	before := m.Before.clone()
	before.Replicas = i.clone().Replicas // keep the current replicas, which may have changed during the update
	before.resetProcesses()
	before.Assignments, before.Leaving = i.Assignments, false
	d.numberInstance(before)
	i.Leaving = true
	m.Before, m.Instances = nil, []*Instance{i, before}
	m.Reason = "the update failed and was rolled back: " + reason
}

// failInstance is called when a worker of instance i fails during a launch, update or scaling. It discards the instance
// and marks the operation as failed. If it is too late to abandon the operation, failInstance does nothing.
func (d *draft) failInstance(m *Module, i *Instance, reason string) {
	switch {
	case m.State == Launching:
		m.State, m.Reason, m.Instances, m.Metadata, m.Options = Failed, reason, nil, ModuleMetadata{}, nil
	case i == m.Next() && (m.State == Scaling || !m.Now().Leaving):
		m.Reason = fmt.Sprintf("%s failed and the module is unchanged: %s", map[ModuleState]string{
			Updating: "the update", Scaling: "scaling",
		}[m.State], reason)
		m.State, m.Instances, m.Before = Running, m.Instances[:1], nil
		m.Now().Leaving = false
	default:
		return
	}
	d.endOperation(m.Name, reason)
}

// advance moves the module's current operation to its next step, if the workers are ready.
func (d *draft) advance(m *Module) {
	defer d.replaceDamaged(m)
	if next := m.Next(); next != nil && next.all(Prepared, Copied, Serving) {
		m.Now().Leaving = true
	}
	if !m.copying() {
		m.Instances = slices.DeleteFunc(m.Instances, func(i *Instance) bool { return i.Leaving && i.all(Ended, Lost) })
	}
	now := m.Now()
	switch {
	case m.State == Destroying && now == nil:
		delete(d.Modules, m.Name)
	case (m.State == Launching || m.State == Updating || m.State == Scaling) && m.Next() == nil && now.all(Serving):
		m.State, m.Before = Running, nil
	default:
		return
	}
	d.endOperation(m.Name, m.Reason)
}

const reasonNodeLost = "its node is unavailable"

// Gone is the Action that marks the workers of an unavailable node as Lost. If the node returns, it sends Reports that
// update the workers' states.
type Gone struct {
	Node string `json:"node"`
}

func (g *Gone) apply(d *draft) (uint64, error) {
	for _, name := range slices.Sorted(maps.Keys(d.Modules)) {
		if !slices.ContainsFunc(d.Modules[name].Instances, func(i *Instance) bool { return i.hasProcessOn(g.Node) }) {
			continue
		}
		m, err := d.edit(name)
		if err != nil {
			return 0, err
		}
		for _, i := range slices.Clone(m.Instances) {
			if !i.hasProcessOn(g.Node) {
				continue
			}
			if !i.markLost(m, g.Node) {
				continue
			}
			if m.copying() {
				i = m.Next()
			}
			d.failInstance(m, i, "node "+g.Node+" is unavailable")
		}
		d.advance(m)
	}
	return 0, nil
}

// markLost marks the instance's processes on node as Lost. The result is true if a launch, update or scaling in
// progress must fail because of the loss.
func (i *Instance) markLost(m *Module, node string) (fatal bool) {
	if i.Replicated() {
		return i.markReplicasLost(m, node)
	}
	for n := range i.Workers {
		if w := &i.Workers[n]; w.Node == node {
			w.State, w.Reason = Lost, reasonNodeLost
		}
	}
	return true
}

// hasProcessOn reports whether the instance has a process on the node, not counting processes marked Lost.
func (i *Instance) hasProcessOn(node string) bool {
	for r := range i.processes {
		if r.Node == node && r.State != Lost {
			return true
		}
	}
	return false
}

// SetMetadata is the Action that replaces a module's ModuleMetadata. It is a compare-and-swap: it fails unless Version
// matches the stored version.
type SetMetadata struct {
	Module  string `json:"module"`
	Version uint64 `json:"version"`
	Bytes   []byte `json:"bytes"`
}

func (k *SetMetadata) apply(d *draft) (uint64, error) {
	m, err := d.edit(k.Module)
	if err != nil {
		return 0, err
	}
	if m.Metadata.Version != k.Version {
		return 0, refuse(ErrVersion, "the stored metadata of module %s is at version %d, but the request expected version "+
			"%d: read the metadata again", k.Module, m.Metadata.Version,
			k.Version)
	}
	m.Metadata = ModuleMetadata{k.Version + 1, k.Bytes}
	return 0, nil
}
