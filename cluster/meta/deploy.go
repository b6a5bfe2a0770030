package meta

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Launch creates a module. Threads, Workers and Replication default to 1.
type Launch struct {
	Module      string          `json:"module"`
	Source      []byte          `json:"source"`
	Tasks       int             `json:"tasks"`
	Threads     int             `json:"threads,omitempty"`
	Workers     int             `json:"workers,omitempty"`
	Replication int             `json:"replication_factor,omitempty"`
	Args        json.RawMessage `json:"args,omitempty"`     // passed to the workers unchanged
	Needs       []string        `json:"needs,omitempty"`    // other modules that this module mirrors
	Nodes       []string        `json:"nodes"`              // the nodes available for workers
	StoreID     string          `json:"store_id,omitempty"` // see Instance.StoreID; set by the lead conductor
	Deployment
}

const (
	maxTasks       = 1 << 12
	maxSourceBytes = 4 << 20
	maxNameBytes   = 1000
)

func (l *Launch) apply(d *draft) (uint64, error) {
	if l.Module == "" || len(l.Module) > maxNameBytes || !utf8.ValidString(l.Module) {
		return 0, refuse(ErrNotFound, "invalid module name %.40q: a name must be 1 to %d bytes of valid UTF-8", l.Module,
			maxNameBytes)
	}
	if m := d.Modules[l.Module]; m != nil && m.State != Failed {
		return 0, refuse(ErrExists, "module %s already exists (state: %s): update it, destroy it first, or use a different "+
			"name", l.Module, m.State)
	}
	if err := cmp.Or(checkSource(l.Source), l.Check()); err != nil {
		return 0, err
	}
	if err := d.checkNeeds(l.Module, l.Needs); err != nil {
		return 0, err
	}
	i := &Instance{
		Tasks: l.Tasks, Threads: max(l.Threads, 1), Replication: max(l.Replication, 1), Args: l.Args, Needs: l.Needs,
		Deployment: l.Deployment,
	}
	if err := d.place(l.Module, i, max(l.Workers, 1), l.Nodes); err != nil {
		return 0, err
	}
	i.Source = d.addSource(l.Source)
	i.Store, i.StoreID = i.Number, l.StoreID
	d.Modules[l.Module] = &Module{Name: l.Module, State: Launching, Instances: []*Instance{i}}
	d.beginOperation(l.Module, "launch")
	return i.Number, nil
}

// place checks the task, thread and worker counts of a module instance, and assigns its workers to the least loaded
// nodes. It also gives the instance its number.
func (d *draft) place(module string, i *Instance, workers int, nodes []string) error {
	switch {
	case i.Tasks < 1 || i.Tasks&(i.Tasks-1) != 0 || i.Tasks > maxTasks:
		return refuse(ErrParallelism, "the number of tasks must be a power of two from 1 to %d, but got %d: the number of "+
			"tasks determines how records are partitioned", maxTasks, i.Tasks)
	case i.Threads > i.Tasks:
		return refuse(ErrParallelism, "cannot use %d threads for %s: each thread needs at least one task", i.Threads,
			plural.Count(i.Tasks, "task"))
	case workers > i.Threads:
		return refuse(ErrParallelism, "cannot use %d workers for %s: each worker needs at least one thread", workers,
			plural.Count(i.Threads, "thread"))
	case len(nodes) == 0:
		return refuse(ErrNodes, "no node is available to run workers: start a node with the supervisor role (see --roles "+
			`in "ramaworkshop serve --help"), or undo a drain with "ramaworkshop node drain --undo NAME"`)
	case i.Replication > 1 && !d.allowReplication:
		return refuse(ErrNodes, "a replication factor above 1 needs the action LaunchReplicated or ScaleReplicated")
	}
	// Exclude this module's current workers from the nodes' load, because the new instance replaces them.
	l := d.loadOf(nodes, module)
	if i.Replication > len(l) {
		return refuse(ErrNodes, "replication factor %d needs %[1]d nodes, because the replicas of a worker run on distinct "+
			`nodes, but only %d can run workers: add nodes with "ramaworkshop serve --join", or use a lower factor`,
			i.Replication, len(l))
	}
	leaders := map[string]int{}
	if d.revision > 0 && i.Replication > 1 {
		leaders = d.leadersOf(module)
	}
	l.assign(i, workers, leaders)
	d.numberInstance(i)
	return nil
}

// numberInstance gives i the next instance number, and assigns its task threads to workers. It also raises every
// thread's epoch, as required whenever a new process takes over a thread.
func (d *draft) numberInstance(i *Instance) {
	d.Last++
	i.Number = d.Last
	epoch := uint64(0)
	for _, g := range i.Assignments {
		epoch = max(epoch, g.Epoch)
	}
	i.Assignments = nil
	for t := range i.Threads {
		i.Assignments = append(i.Assignments, Assignment{Worker: i.Layout().WorkerOf(t), Epoch: epoch + 1})
	}
}

func reasonSuffix(reason string) string {
	if reason == "" {
		return ""
	}
	return " (" + reason + ")"
}

func checkSource(source []byte) error {
	switch {
	case len(source) == 0:
		return refuse(ErrSource, "no source code given: specify a Go file or a package directory with --source")
	case len(source) > maxSourceBytes:
		return refuse(ErrSource, "the source is %d MB, but the limit is %d MB because every conductor stores a copy: "+
			"remove files that the module does not need", len(source)>>20, maxSourceBytes>>20)
	}
	return nil
}

// checkDataAvailable returns an error if some of the instance's data is on unavailable nodes.
func (i *Instance) checkDataAvailable(module string) error {
	for n, w := range i.Workers {
		if i.Replicated() && i.Voters(n, Lost) > i.Replication-i.Quorum() {
			return refuse(ErrNodes, "a majority of the replicas of worker %d of module %s are on unavailable nodes: bring "+
				"those nodes back first", n, module)
		}
		if w.State == Lost {
			return refuse(ErrNodes, "the data of worker %d of module %s is on node %s, which is unavailable: bring that node "+
				"back first", n, module,
				w.Node)
		}
	}
	return nil
}

func (d *draft) checkNeeds(module string, needs []string) error {
	for _, n := range needs {
		if m := d.Modules[n]; n != module && (m == nil || m.State == Failed || m.State == Destroying) {
			return refuse(ErrNotFound, "%s depends on module %s, which is not running: launch %[2]s first", module, n)
		}
	}
	return nil
}

// Update replaces the code of a module. Its parallelism and placement do not change.
type Update struct {
	Module string          `json:"module"`
	Source []byte          `json:"source"`
	Args   json.RawMessage `json:"args,omitempty"`
	Needs  []string        `json:"needs,omitempty"`
	// Back holds the Args for rolling back to the previous version if the new workers cannot run. If it is empty,
	// rollback is impossible once the old workers have stopped.
	Back json.RawMessage `json:"back,omitempty"`
	// Replaces is the number of the instance that the update was checked against, or 0.
	Replaces uint64 `json:"replaces,omitempty"`
	Deployment
}

// CheckCurrent refuses an update that was checked against another instance than the module's only one. The leader calls
// it before it commits the update. It is not part of apply, because existing Raft logs must replay unchanged.
func (u *Update) CheckCurrent(s *State) error {
	switch m := s.Modules[u.Module]; {
	case u.Replaces == 0 || m == nil || m.Now() == nil:
	case m.Next() != nil:
		return m.busy()
	case m.Now().Number != u.Replaces:
		return refuse(ErrVersion, "module %s has changed since the update was checked: repeat the update", u.Module)
	}
	return nil
}

func (u *Update) apply(d *draft) (uint64, error) { return u.applyUpdate(d, false) }

// Mend is an Update that can also repair a module whose previous update or scaling is stuck (see Module.Stuck).
type Mend struct{ Update }

func (x *Mend) apply(d *draft) (uint64, error) { return x.applyUpdate(d, true) }

func (u *Update) applyUpdate(d *draft, allowStuck bool) (uint64, error) {
	m, next, err := d.successor(u.Module, allowStuck)
	if err != nil {
		return 0, err
	}
	if err := cmp.Or(checkSource(u.Source), u.Check()); err != nil {
		return 0, err
	}
	if err := d.checkNeeds(u.Module, u.Needs); err != nil {
		return 0, err
	}
	switch {
	case d.revision > 0 && next.Rebuildable():
		return 0, refuse(ErrNodes, "module %s cannot be updated, because a worker has lost a majority of its replicas: "+
			`bring their nodes back with their data, or run "ramaworkshop rebuild %[1]s" first`, u.Module)
	case d.revision > 0 && next.Replicated() && next.anyWorker(next.lacksData):
		return 0, refuse(ErrNodes, "module %s cannot be updated, because no replica with the data of one of its workers is "+
			"available: bring their nodes back first, or restore a backup", u.Module)
	case d.revision > 0 && (next.anyWorker(next.LostQuorum) || next.anyWorker(next.rebuilding)):
		// The module's code may be what keeps a rebuild from starting or finishing. Switch at once, because too few voters
		// are left to report that they are prepared.
		m.Now().Leaving = true
	default:
		if err := next.checkDataAvailable(u.Module); err != nil {
			return 0, err
		}
	}
	next.resetProcesses() // keep the workers on their nodes, because an update does not move data
	if m.Before = nil; u.Back != nil && m.State == Running {
		m.Before = m.Now().clone()
		m.Before.Args = u.Back
	}
	next.Args, next.Needs, next.Binary = u.Args, u.Needs, u.Binary
	if len(u.Settings) > 0 {
		next.Settings = u.Settings
	} else if u.Settings != nil {
		next.Settings = nil
	}
	next.Source = d.addSource(u.Source)
	d.numberInstance(next)
	if m.State != Running {
		d.endOperation(u.Module,
			"this operation's workers could not start, and the operation was superseded by a later update")
	}
	m.State, m.Reason, m.Instances = Updating, "", append(m.Instances, next)
	d.beginOperation(u.Module, "update")
	d.Log[len(d.Log)-1].SameSource = next.Source == m.Now().Source && reflect.DeepEqual(next.Binary, m.Now().Binary)
	return next.Number, nil
}

// Scale changes a module's thread count, worker count or replication factor, and copies the module's data to new
// workers. Leave a number at 0 to keep the current setting. The number of tasks can never change.
type Scale struct {
	Module      string          `json:"module"`
	Threads     int             `json:"threads,omitempty"`
	Workers     int             `json:"workers,omitempty"`
	Replication int             `json:"replication_factor,omitempty"`
	Args        json.RawMessage `json:"args,omitempty"`
	Nodes       []string        `json:"nodes"`
	StoreID     string          `json:"store_id,omitempty"` // see Instance.StoreID; set by the lead conductor
}

func (s *Scale) apply(d *draft) (uint64, error) {
	m, next, err := d.successor(s.Module, false)
	if err != nil {
		return 0, err
	}
	workers := cmp.Or(s.Workers, len(next.Workers))
	next.Threads = cmp.Or(s.Threads, next.Threads)
	next.Replication = cmp.Or(s.Replication, next.Replication)
	if next.Threads < 1 || workers < 1 || next.Replication < 1 {
		return 0, refuse(ErrParallelism, "the number of threads, the number of workers and the replication factor must "+
			"each be at least 1")
	}
	if err := next.checkDataAvailable(s.Module); err != nil {
		return 0, err
	}
	for n, w := range next.Workers {
		if w.State != Serving {
			return 0, refuse(ErrBusy, "worker %d of module %s on node %s holds part of the module's data but is not "+
				`running%s: retry when "ramaworkshop status %s" shows that the worker is `+
				"running", n, s.Module, w.Node, reasonSuffix(w.Reason), s.Module)
		}
	}
	if err := d.place(s.Module, next, workers, s.Nodes); err != nil {
		return 0, err
	}
	next.Store, next.StoreID, next.Args = next.Number, s.StoreID, s.Args
	m.State, m.Reason, m.Instances = Scaling, "", append(m.Instances, next)
	what := fmt.Sprintf("scale to %s on %s", plural.Count(next.Threads, "thread"), plural.Count(workers, "worker"))
	if next.Replication != m.Now().Replication {
		what += fmt.Sprint(" with replication factor ", next.Replication)
	}
	d.beginOperation(s.Module, what)
	return next.Number, nil
}

// successor returns the named module and a copy of its current instance. The caller builds the next instance from the
// copy.
//
// The module must be running. If allowStuck is true, successor also accepts a module whose update or scaling can
// neither finish nor roll back (see Module.Stuck).
func (d *draft) successor(module string, allowStuck bool) (*Module, *Instance, error) {
	m, err := d.edit(module)
	switch {
	case err != nil:
		return nil, nil, err
	case m.State == Failed:
		return nil, nil, refuse(ErrNotFound, "%s is not running because its launch failed (%s): launch it again", module,
			m.Reason)
	case m.State != Running && (!allowStuck || !m.Switched() || d.revision == 0 && m.Stuck() == nil):
		return nil, nil, m.busy()
	}
	return m, m.Now().clone(), nil
}

func (m *Module) busy() error {
	return refuse(ErrBusy, `module %s is busy (%s): wait for the current operation to finish (see "ramaworkshop status `+
		`%[1]s")`, m.Name, m.State)
}

// Switched reports whether an update or scaling has stopped the old workers, and only waits for the new ones to start.
func (m *Module) Switched() bool {
	return m != nil && (m.State == Updating || m.State == Scaling) && len(m.Instances) == 1 && !m.Now().Leaving
}

// Stuck detects an update or scaling that can neither finish nor roll back. This happens when a new worker fails after
// the old workers have stopped permanently. Stuck returns the failed worker, or nil if the module is not stuck.
func (m *Module) Stuck() *Worker {
	if !m.Switched() {
		return nil
	}
	now := m.Now()
	for n, w := range now.Workers {
		if w.State != Serving && w.Reason != "" {
			return &now.Workers[n]
		}
	}
	return nil
}

// Served reports whether any worker of a partially started instance has ever served requests. All assignments begin
// with the same Epoch. When a worker starts serving, the Epoch of its assignments increases. So if two epochs differ,
// some worker has served.
func (i *Instance) Served() bool {
	return slices.ContainsFunc(i.Assignments, func(g Assignment) bool { return g.Epoch != i.Assignments[0].Epoch })
}

// Destroy stops a module and removes its data.
type Destroy struct {
	Module string `json:"module"`
}

func (x *Destroy) apply(d *draft) (uint64, error) {
	m, err := d.edit(x.Module)
	if err != nil {
		return 0, err
	}
	if m.State == Destroying {
		return 0, refuse(ErrBusy, "%s is already being destroyed", x.Module)
	}
	for _, name := range slices.Sorted(maps.Keys(d.Modules)) {
		for _, i := range d.Modules[name].Instances {
			if name != x.Module && slices.Contains(i.Needs, x.Module) {
				return 0, refuse(ErrNeeded, "module %s depends on module %s: destroy %s first, or update it to remove the "+
					"dependency", name,
					x.Module, name)
			}
		}
	}
	d.endOperation(x.Module, "the module was destroyed before the operation finished")
	d.beginOperation(x.Module, "destroy")
	m.State, m.Reason = Destroying, ""
	for _, i := range m.Instances {
		i.Leaving = true
	}
	d.advance(m)
	return 0, nil
}
