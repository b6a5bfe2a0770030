package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// reconcile runs the workers that the cluster state assigns to this node, and reports changes in their status to the
// lead conductor.
func (n *Node) reconcile(ctx context.Context) {
	f := &reconciler{Node: n, reported: map[supervisor.Key]report{}, started: map[supervisor.Key]startedWorker{}}
	var retry <-chan time.Time
	for due := false; ; {
		v, changed := n.view()
		// Act on the cluster state only if a leader has confirmed it (v.confirmed), or if the node loaded its own saved
		// copy (v.resumed). Any other state may be older than the workers' data.
		if v.ready() && (v.confirmed || v.resumed) && v.state.Cluster != "" {
			n.lastState.Store(v.routingState)
			if v.state != f.state {
				// Save the state before acting on it, so that a restart never reverts to an older one.
				if err := n.data.saveState(v.state); err != nil {
					n.fail(err)
					return
				}
				f.state, due = v.state, true
				select {
				case n.stateChanged <- struct{}{}:
				default:
				}
			}
		}
		hasLeader := v.leader.ID != ""
		if f.state != nil && (due || hasLeader != f.hasLeader || v.unreachable != f.unreachable) {
			f.hasLeader, f.unreachable, retry = hasLeader, v.unreachable, nil
			f.updateSupervisor()
			f.clean()
			if !f.sendReports(ctx) {
				retry = time.After(200 * time.Millisecond)
			} else if len(f.cannotStart) > 0 { // retry the workers that could not start
				retry = time.After(time.Second)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
			due = false
		case <-n.workers.Changed():
			due = true
		case <-retry:
			due = true
		}
	}
}

type reconciler struct {
	*Node
	state       *meta.State
	hasLeader   bool
	reported    map[supervisor.Key]report        // the last report sent for each worker
	cannotStart map[supervisor.Key]string        // why a worker cannot start here
	started     map[supervisor.Key]startedWorker // the workers that were passed to the supervisor
	// The node must keep the files of the workers that are assigned to it. These sets identify those workers, their
	// stores (by number) and their source code (by hash).
	assigned map[supervisor.Key]bool
	stores   map[uint64]bool
	sources  map[string]bool
	// cleaned is the cluster state as of the last cleanup of unused data. The next cleanup waits until the state
	// changes.
	cleaned *meta.State

	// unreachable is set if the network works in one direction only: this node can call a majority of the voters, but
	// those voters cannot call this node.
	unreachable bool
}

// startedWorker records the data directory and the store ID that a worker was started with.
type startedWorker struct{ dir, storeID string }

type report struct {
	meta.Report
	// version is the cluster state version in which this report should appear. The node does not resend the report
	// until it has seen that version.
	version uint64
}

// forEachLocalProcess calls fn for every worker process that is assigned to this node.
func (f *reconciler) forEachLocalProcess(fn func(m *meta.Module, i *meta.Instance, number int, w meta.Replica)) {
	for _, m := range f.state.Modules {
		for _, i := range m.Instances {
			for number := range i.Workers {
				for _, w := range i.Processes(number) {
					if w.Node == f.cfg.Name {
						fn(m, i, number, w)
					}
				}
			}
		}
	}
}

func keyOf(i *meta.Instance, worker int, r meta.Replica) supervisor.Key {
	return supervisor.Key{Instance: i.Number, Worker: worker, Replica: r.ID}
}

// updateSupervisor passes the desired set of workers to the supervisor.
func (f *reconciler) updateSupervisor() {
	var wants []supervisor.Want
	f.cannotStart, f.assigned = map[supervisor.Key]string{}, map[supervisor.Key]bool{}
	f.stores, f.sources = map[uint64]bool{}, map[string]bool{}
	f.forEachLocalProcess(func(_ *meta.Module, i *meta.Instance, number int, w meta.Replica) {
		k := keyOf(i, number, w)
		// Compare store IDs to check that the started worker belongs to this instance. Instance numbers are not enough:
		// they can repeat if two nodes recover the cluster independently.
		startedID := f.started[k].storeID
		f.assigned[k] = startedID == "" || i.StoreID == "" || startedID == i.StoreID
		f.stores[i.Store], f.sources[i.Source] = true, true
		f.data.advanceCounter(w.Incarnation)
	})
	running := f.workers.Status()
	// A worker that is no longer assigned to this node keeps using its directory until it is killed. Mark those
	// directories as busy, so that no new worker starts in them yet.
	busy := map[string]bool{}
	for k, started := range f.started {
		if _, has := running[k]; !has {
			delete(f.started, k)
		} else if !f.assigned[k] {
			busy[started.dir] = true
		}
	}
	f.forEachLocalProcess(func(m *meta.Module, i *meta.Instance, number int, w meta.Replica) {
		k := keyOf(i, number, w)
		dir := f.data.workerDir(i.Store, number, w.ID)
		copiesData := m.State == meta.Scaling && i == m.Next()
		st, isRunning := running[k]
		// Treat a worker that has exited as not running, so that it is restarted. The exception is a worker whose
		// instance is shutting down.
		isRunning = isRunning && (st.State != meta.Ended || i.Leaving)
		if _, replaced := f.started[k]; replaced && !f.assigned[k] || !isRunning && busy[dir] {
			return
		}
		want := supervisor.Want{
			Spec: supervisor.Spec{
				Module: m.Name, Instance: i.Number, Worker: number, Hash: i.Source, Args: i.Args, Tasks: i.Tasks,
				Threads: i.Threads, Workers: len(i.Workers), Dir: dir, Successor: i == m.Next(),
				Listen: net.JoinHostPort(f.workerHost, "0"), Ports: f.cfg.ports, Node: f.localAddress,
				Memory: f.cfg.WorkerMemory,
				TLSDir: f.cfg.TLSDir, Cluster: f.state.Cluster, Replica: w.ID, NodeName: f.cfg.Name, Settings: i.Settings,
			},
			Log: f.logPath(m.Name, number), Run: i == m.Now(), Leave: i.Leaving,
			End: m.State == meta.Destroying, Command: f.nativeCommand(i.Deployment),
		}
		if i.Replicated() {
			want.Leader = i.Workers[number].Incarnation
		}
		if copiesData {
			now := m.Now()
			want.Spec.Before = &supervisor.Before{Instance: now.Number, Threads: now.Threads, Workers: len(now.Workers)}
		}
		if !isRunning {
			// The last argument allows the data directory to be empty in three cases:
			//  - The process is a replica. It detects missing data by itself, and is then replaced.
			//  - The module is being scaled, and the worker has yet to copy its data.
			//  - The worker is starting for the first time since the launch.
			err := f.prepareStore(m, i, dir, w.ID != 0 || copiesData || w.Incarnation == 0 && i.Store == i.Number)
			if err == nil && i.Binary.OtherProtocol() { // restarting it would only count as crashes
				err = f.checkRunnable(i.Deployment)
			}
			if err == nil {
				want.Spec.Source, err = f.source(i.Source)
			}
			if err != nil {
				f.cannotStart[k] = err.Error()
				return
			}
			_, restarted := f.started[k]
			if !restarted && w.ID == 0 && w.Incarnation&counterMask > f.data.workerStartsAtOpen {
				f.log.Warn("starting a worker from an old copy of its data: records that were appended after the copy was made "+
					"are missing. If the module has several workers, the module's microbatch topologies may stall or process "+
					"records twice", "module", m.Name,
					"worker", number, "hint", "restore all nodes from the same backup, or destroy the module and launch it again")
			}
		}
		wants, f.started[k] = append(wants, want), startedWorker{dir, i.StoreID}
	})
	f.workers.Set(wants)
}

// prepareStore marks a worker's data directory as belonging to module m. It returns an error if the worker cannot run,
// for example because its data is missing. Set isNew if the worker is not expected to have data yet.
func (f *reconciler) prepareStore(m *meta.Module, i *meta.Instance, dir string, isNew bool) error {
	if !f.cfg.hasRole(RoleSupervisor) {
		return fmt.Errorf("node %s is running without the supervisor role, so it cannot run the workers assigned to it: "+
			`restart the node with that role. If you want to remove the role, first move the workers with "ramaworkshop node `+
			`drain %[1]s"`, f.cfg.Name)
	}
	entries, err := os.ReadDir(dir)
	// Treat an empty directory as missing data, except during a launch. An operator may have created the directory but
	// not yet restored its files.
	empty := err == nil && len(entries) == 0 && m.State != meta.Launching
	if !isNew && (empty || errors.Is(err, os.ErrNotExist)) {
		return fmt.Errorf("the worker's data is missing from %s: restore the directory, or destroy the module", dir)
	}
	o := owner{Cluster: f.state.Cluster, Module: m.Name, StoreID: i.StoreID}
	err = f.data.claim(i.Store, o, isNew && i.StoreID != "")
	switch {
	case !errors.Is(err, errForeignStore):
		return err
	case !isNew:
		return fmt.Errorf("%w: restore this module's directory, or destroy the module", err)
	}
	if err := f.orphan(i.Store); err != nil {
		return err
	}
	return f.data.claim(i.Store, o, true)
}

func (f *reconciler) orphan(store uint64) error {
	to, err := f.data.orphan(store)
	if err == nil {
		f.log.Warn("moved unrecognized module data to a separate directory; delete that directory if you do not need the "+
			"data", "to", to)
	}
	return err
}

// source returns the module source code that has the given hash. It caches the code in the node's data directory, so
// that workers can start even while the conductors have no leader.
func (f *reconciler) source(hash string) ([]byte, error) {
	if b, ok, err := f.data.db.Get(nil, sourceKey(hash)); ok || err != nil {
		return b, err
	}
	b, err := f.Source(f.ctx, &api.SourceQuery{Hash: hash})
	if err != nil {
		return nil, fmt.Errorf("cannot fetch the module's source: %w", err)
	}
	return b, f.data.put(sourceKey(hash), b)
}

// clean deletes the data that no longer belongs to any module, once the workers that used it have exited.
func (f *reconciler) clean() {
	if !f.hasLeader || f.cleaned == f.state {
		return
	}
	for k := range f.workers.Status() {
		if !f.assigned[k] {
			return
		}
	}
	stores, err := f.data.stores()
	unconfirmed := f.data.identity().Unconfirmed
	for _, store := range stores {
		switch {
		case f.stores[store]:
		case slices.Contains(unconfirmed, store):
			err = errors.Join(err, f.orphan(store))
		case store <= f.state.Last:
			err = errors.Join(err, os.RemoveAll(f.data.storeDir(store)))
		}
	}
	err = errors.Join(err, f.cleanReplicas())
	if err == nil && len(unconfirmed) > 0 {
		err = f.data.updateIdentity(func(i *identity) { i.Unconfirmed = nil })
	}
	if err = errors.Join(err, f.data.pruneSources(f.sources), f.data.pruneLogs(maxLogFiles)); err != nil {
		f.log.Warn("could not delete the remaining data of destroyed modules", "reason", err)
	}
	f.cleaned = f.state
}

// sendReports submits a report for each worker whose actual status differs from the status recorded in the cluster
// state. It returns false if a submission failed and the caller should retry.
func (f *reconciler) sendReports(ctx context.Context) (done bool) {
	var all, due []meta.Report
	status := f.workers.Status()
	f.forEachLocalProcess(func(m *meta.Module, i *meta.Instance, number int, w meta.Replica) {
		k := keyOf(i, number, w)
		st, isRunning := status[k]
		if why := f.cannotStart[k]; why != "" {
			st = supervisor.Status{State: meta.Down, Reason: why, Incarnation: w.Incarnation}
			// An instance that is shutting down waits for all of its workers to end. This worker is not running, so
			// report that it has ended.
			if i.Leaving {
				st.State = meta.Ended
			}
		} else if !isRunning {
			return
		}
		// A refusal rolls back an update, so report it only for the instance that is being deployed. The old version may
		// be the one that cannot start. This check is not in package meta, because existing Raft logs must replay unchanged.
		deploying := m.State != meta.Running && i == m.Instances[len(m.Instances)-1]
		r := meta.Report{
			Module: m.Name, Instance: i.Number, Worker: number, Incarnation: max(st.Incarnation, w.Incarnation),
			State: st.State, Address: f.cfg.advertised(st.Address), Reason: st.Reason, Refuses: st.Refuses && deploying,
			Replica: w.ID, Leads: st.Leads, Led: st.Led, Damaged: st.Damaged, CannotRun: st.Refuses && st.State == meta.Down,
		}
		all = append(all, r)
		if f.unreachable && w.State == meta.Lost {
			// The leader cannot reach this node, and has marked the worker as Lost. Reporting another state is
			// pointless: the leader would only mark the worker as Lost again.
			return
		}
		starting := st.State == meta.Starting
		same := st.State == w.State && r.Address == w.Address && (starting || st.Incarnation == w.Incarnation) &&
			(st.State != meta.Serving && f.cannotStart[k] == "" || st.Reason == w.Reason) && st.Leads == w.Leads &&
			st.Damaged == w.Damaged
		// Report every change, except that a worker stays Down while it is restarting. This keeps the reason for its
		// crash visible.
		if !same && (!starting || w.State != meta.Down) {
			due = append(due, r)
		}
	})
	f.workerReports.Store(&all)
	// Reports need a leader. Without one, return true (no retry needed): this method runs again after the election.
	if !f.hasLeader {
		return true
	}
	done = true
	for _, r := range due {
		k := supervisor.Key{Instance: r.Instance, Worker: r.Worker, Replica: r.Replica}
		if last := f.reported[k]; last.Report == r && last.version > f.state.Version {
			continue
		}
		a, err := f.submit(ctx, &r)
		var refused *meta.Refusal
		switch {
		case err == nil:
			f.reported[k] = report{r, a.Version}
		case errors.As(err, &refused): // the report is outdated, so wait for the next state
			f.reported[k] = report{r, f.state.Version + 1}
		default:
			done = false
		}
	}
	return done
}

func (n *Node) logPath(module string, worker int) string {
	return filepath.Join(n.data.dir, "logs", fmt.Sprintf("%s-%d.log", url.PathEscape(module), worker))
}
