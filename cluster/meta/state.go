package meta

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/placement"
)

// State is an immutable snapshot of a cluster's metadata. Apply returns a new State.
type State struct {
	// Cluster is the cluster's random ID, which is assigned at bootstrap.
	Cluster string `json:"cluster"`
	// Version increases with every change.
	Version uint64 `json:"version"`
	// Last is the highest instance number assigned so far. Numbers are never reused. For example, if Last is 7 and the
	// State has no instance 5, then instance 5 has been removed permanently.
	Last    uint64             `json:"last_instance"`
	Modules map[string]*Module `json:"modules"`
	Log     []Operation        `json:"log"`
	// Tokens holds the valid tokens, keyed by the SHA-256 of their secret.
	Tokens map[string]Token `json:"tokens,omitempty"`
	// Removed lists the names of the most recently removed nodes that have not joined again, oldest first.
	Removed []string `json:"removed_nodes,omitempty"`
	// Done lists the most recently applied commands, to deduplicate retries.
	Done []Done `json:"done,omitempty"`

	sources map[string][]byte // the modules' source code, keyed by hash
}

// Module is the metadata of a deployed module, or of one whose launch has failed.
type Module struct {
	Name   string      `json:"name"`
	State  ModuleState `json:"state"`
	Reason string      `json:"reason,omitempty"` // why the last launch, update or scaling failed
	// Instances holds the current instance. During an update or scaling, it also holds the next instance, at index 1.
	Instances []*Instance `json:"instances,omitempty"`
	// Before is the instance to restore if the update in progress is rolled back. It is nil if no rollback is possible.
	Before   *Instance      `json:"before,omitempty"`
	Options  []Option       `json:"options,omitempty"`
	Metadata ModuleMetadata `json:"kept"`
	// RestoredFrom is the ID of the cluster whose backup this module was restored from. It is empty if the module was
	// not restored, or if an earlier release wrote the backup.
	RestoredFrom string `json:"restored_from,omitempty"`
}

// ModuleState is the lifecycle state of a module.
type ModuleState string

// The states of modules.
const (
	Launching  ModuleState = "launching"
	Running    ModuleState = "running"
	Updating   ModuleState = "updating"
	Scaling    ModuleState = "scaling"
	Destroying ModuleState = "destroying"
	Failed     ModuleState = "failed" // the launch failed; only the reason is kept
)

// Instance is one deployment of a module. Each launch, update and scaling creates a new one.
type Instance struct {
	Number uint64 `json:"number"`
	// Store is the Number of the instance that created this instance's data. A launch or scaling creates new data, but
	// an update reuses it. For example, if instance 1 is launched and then updated to instance 2, both have Store 1.
	Store uint64 `json:"store"`
	// StoreID is a random ID for the instance's data, or "" for data from an older release. Unlike Store, it stays
	// unique even if an instance number is reused.
	StoreID     string          `json:"store_id,omitempty"`
	Source      string          `json:"source"` // the SHA-256 of the source
	Tasks       int             `json:"tasks"`
	Threads     int             `json:"threads"`
	Replication int             `json:"replication_factor"`
	Args        json.RawMessage `json:"args,omitempty"`  // arguments for the workers
	Needs       []string        `json:"needs,omitempty"` // other modules that this module mirrors
	Workers     []Worker        `json:"workers"`
	Assignments []Assignment    `json:"groups"` // indexed by thread
	Deployment
	// Replicas lists the replicas of each worker. It is nil at replication factor 1.
	Replicas [][]Replica `json:"replicas,omitempty"`
	// Leaving tells the instance's workers to finish their in-flight work and stop.
	Leaving bool `json:"leaving,omitempty"`
	// Impaired lists the disk and network faults of the instance's nodes. It is never stored in Raft;
	// State.WithImpairments fills it in on a copy of the state.
	Impaired Impairments `json:"impaired_nodes,omitempty"`
}

// UniqueID distinguishes the instance from all others, including one whose number it has reused.
func (i *Instance) UniqueID() string { return fmt.Sprint(i.StoreID, "/", i.Number) }

// Layout returns the placement of the instance's tasks.
func (i *Instance) Layout() placement.Layout {
	return placement.Layout{Tasks: i.Tasks, Threads: i.Threads, Workers: len(i.Workers)}
}

// Worker is a process that runs some of a module instance's task threads.
type Worker struct {
	Node    string      `json:"node"`
	State   WorkerState `json:"state"`
	Address string      `json:"address,omitempty"`
	// Incarnation increases with each start of the worker.
	Incarnation uint64 `json:"incarnation,omitempty"`
	Reason      string `json:"reason,omitempty"` // why the worker is not running
}

// WorkerState is the lifecycle state of a worker.
type WorkerState string

// The states of workers.
const (
	Starting WorkerState = "starting"
	// Prepared means that a new worker is ready to run, and is waiting for the workers that it replaces to stop.
	Prepared WorkerState = "prepared"
	Copied   WorkerState = "copied" // has copied all data from the old workers during a scaling
	Serving  WorkerState = "running"
	Down     WorkerState = "down" // exited unexpectedly and will be restarted
	Ended    WorkerState = "ended"
	Lost     WorkerState = "lost" // its node is unavailable
)

// Assignment records which worker runs a thread.
type Assignment struct {
	// Worker is an index into Instance.Workers.
	Worker int `json:"leader"`
	// Epoch increases whenever another process takes over the thread, for example after a restart or a module update.
	Epoch uint64 `json:"epoch"`
}

// ModuleMetadata is the engine's description of a module's stored data, such as the numeric IDs and schemas of its
// PStates.
type ModuleMetadata struct {
	Version uint64 `json:"version"`
	Bytes   []byte `json:"bytes,omitempty"`
}

// A Done entry records the result of an applied command.
type Done struct {
	ID     string `json:"id"`
	Answer Answer `json:"answer"`
}

// Answer is the result of a command.
type Answer struct {
	// Version is the first state version that includes the change.
	Version uint64 `json:"version"`
	// Instance is the number of the instance that the command created.
	Instance uint64 `json:"instance,omitempty"`
	// Operation is the number of the command's entry in the operation log, which records the outcome.
	Operation uint64 `json:"operation,omitempty"`
}

const maxDoneEntries = 500

// Source returns the module source code with the given hash, or nil if no instance uses that code.
func (s *State) Source(hash string) []byte { return s.sources[hash] }

// Module returns a module, or ErrNotFound with a suggestion for a similar name.
func (s *State) Module(name string) (*Module, error) {
	if m := s.Modules[name]; m != nil {
		return m, nil
	}
	return nil, notFound(name, slices.Sorted(maps.Keys(s.Modules)))
}

// Now returns the current instance, which may still be starting, or nil if there is none.
func (m *Module) Now() *Instance {
	if len(m.Instances) == 0 {
		return nil
	}
	return m.Instances[0]
}

// Next returns the instance that is being prepared to replace the current one, or nil.
func (m *Module) Next() *Instance {
	if len(m.Instances) < 2 {
		return nil
	}
	return m.Instances[1]
}

// Provisional reports whether the workers of an instance must not begin to process events, because the update that
// created the instance can be or has been rolled back. m may be nil.
func (m *Module) Provisional(instance uint64) bool {
	if m == nil || m.Now() == nil || m.Now().Number != instance {
		return true
	}
	return m.State == Updating && (m.Now().Leaving || m.Before != nil && m.Next() == nil)
}

// Serves reports whether all workers of the instance are serving.
func (i *Instance) Serves() bool { return i.all(Serving) }

// ServesSome reports whether at least one worker of the instance is serving.
func (i *Instance) ServesSome() bool {
	return slices.ContainsFunc(i.Workers, func(w Worker) bool { return w.State == Serving })
}

func (i *Instance) all(states ...WorkerState) bool {
	return !slices.ContainsFunc(i.Workers, func(w Worker) bool { return !slices.Contains(states, w.State) })
}

func (i *Instance) clone() *Instance {
	c := *i
	c.Workers, c.Assignments = slices.Clone(i.Workers), slices.Clone(i.Assignments)
	c.Replicas = slices.Clone(i.Replicas)
	for n, group := range c.Replicas {
		c.Replicas[n] = slices.Clone(group)
	}
	return &c
}

// draft is a copy-on-write State that a command is modifying.
type draft struct {
	*State
	at        time.Time
	by        string
	revision  int    // see Revision
	operation uint64 // the number of the operation that the command started
	// allowReplication permits a replication factor above 1. Actions such as LaunchReplicated set it.
	allowReplication bool
}

// edit replaces a module with a copy that the caller may modify, and returns the copy.
func (d *draft) edit(name string) (*Module, error) {
	m, err := d.Module(name)
	if err != nil {
		return nil, err
	}
	c := *m
	c.Options = slices.Clone(m.Options)
	c.Instances = nil
	for _, i := range m.Instances {
		c.Instances = append(c.Instances, i.clone())
	}
	d.Modules[name] = &c
	return &c, nil
}

// addSource stores a module's source code and returns its hash.
func (d *draft) addSource(source []byte) string {
	hash := Hash(source)
	if d.sources[hash] == nil {
		d.sources = maps.Clone(d.sources)
		d.sources[hash] = source
	}
	return hash
}

// pruneSources deletes the stored source code that no module instance refers to any more.
func (d *draft) pruneSources() {
	used := map[string]bool{}
	for _, m := range d.Modules {
		for _, i := range m.Instances {
			used[i.Source] = true
		}
		if m.Before != nil {
			used[m.Before.Source] = true
		}
	}
	if len(used) < len(d.sources) {
		d.sources = maps.Clone(d.sources)
		maps.DeleteFunc(d.sources, func(hash string, _ []byte) bool { return !used[hash] })
	}
}

// Hosts returns the nodes that have workers. A node maps to false if all its workers are Lost, and to true otherwise.
func (s *State) Hosts() map[string]bool {
	hosts := map[string]bool{}
	for _, m := range s.Modules {
		for _, i := range m.Instances {
			for w := range i.processes {
				hosts[w.Node] = hosts[w.Node] || w.State != Lost
			}
		}
	}
	return hosts
}

// ModulesOn returns the sorted names of the modules that have a worker on a node.
func (s *State) ModulesOn(node string) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		if slices.ContainsFunc(s.Modules[name].Instances, func(i *Instance) bool {
			return slices.Contains(i.Nodes(), node)
		}) {
			names = append(names, name)
		}
	}
	return names
}
