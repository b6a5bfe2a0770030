// Package client connects to the modules of a cluster whose workers run in other processes. It locates the workers,
// routes messages to them, and reconnects after restarts, failovers and module updates.
package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Map locates the workers of modules.
type Map interface {
	// Place returns the location of a module's workers, or engine.ErrModuleNotFound. The last argument is the
	// Place.Version that the caller already has, or 0. Place blocks until it can return a different version.
	Place(ctx context.Context, module string, after uint64) (*Place, error)
	// Modules returns the names of the running modules.
	Modules(ctx context.Context) ([]string, error)
}

// Place is the location of a module's workers. Task thread t runs in worker t % len(Workers).
type Place struct {
	Version  uint64
	Instance uint64
	Identity Identity
	Workers  []Worker
	// Replicas lists the replicas of each worker. It is nil at replication factor 1.
	Replicas [][]Replica
	// Provisional is set while the operation that created the instance can still be rolled back.
	Provisional bool
}

// Replica is a replica of a worker. Its Address is "" while it is not running.
type Replica struct {
	ID      uint64
	Address string
}

// Worker is a process that runs part of a module. Address is "" while the worker is down, and messages for it are
// queued.
type Worker struct {
	Address string
	// Incarnation distinguishes this process from the worker's earlier processes.
	Incarnation uint64
}

// Greeting is the JSON handshake that a process sends when it opens a link to a worker.
type Greeting struct {
	// Wire is task.WireVersion.
	Wire int `json:"wire"`
	// Catalog is the newest catalog format that the client can read. 0 means the first format.
	Catalog  int    `json:"catalog,omitempty"`
	Module   string `json:"module"`
	Instance uint64 `json:"instance"`
	// Identity identifies the instance that the caller wants to reach.
	Identity
	// Worker is the caller's number if the caller is another worker of the instance. Sum is the checksum of its
	// program.
	Worker *int   `json:"worker,omitempty"`
	Sum    uint64 `json:"sum,omitempty"`
	// Metadata requests only the module's metadata.
	Metadata bool `json:"kept,omitempty"`
	// Busy requests only a report of the worker's blocked task threads.
	Busy bool `json:"busy,omitempty"`
	// Telemetry requests only a telemetry.Worker.
	Telemetry bool `json:"telemetry,omitempty"`
	// Trace requests only the trace of a record. The zero Record requests the latest traces.
	Trace *trace.Record `json:"trace,omitempty"`
	// Profile requests only a telemetry.Profile of the given kind. Lasts is the profile's duration.
	Profile string        `json:"profile,omitempty"`
	Lasts   time.Duration `json:"lasts,omitempty"`
	// Copy requests the data of the listed tasks, which the calling worker is taking over.
	Copy []int `json:"copy,omitempty"`
	// CopyFor is the instance of the worker that asks for the copy.
	CopyFor uint64 `json:"copy_for,omitempty"`
	// CopyVerified asks the sender of the copy to include messages with which the caller can verify it.
	CopyVerified bool `json:"copy_verified,omitempty"`
	// Check requests only a verification of the data. See AskCheck.
	Check *Check `json:"check,omitempty"`
	// Backup and Restore begin the protocols of package backup.
	Backup  bool `json:"backup,omitempty"`
	Restore bool `json:"restore,omitempty"`
	// Replica is the caller's ID on a link between two replicas. Subscribe asks a replica for its Announcements.
	Replica   uint64 `json:"replica,omitempty"`
	Subscribe bool   `json:"subscribe,omitempty"`
}

// The peer IDs of workers and replicas (link.Peer.ID) begin with these prefixes.
const workerPrefix, replicaPrefix = "worker ", "replica "

// WorkerID returns a worker's peer ID on links.
func WorkerID(instance uint64, worker int) string {
	return fmt.Sprintf(workerPrefix+"%d of instance %d", worker, instance)
}

// Cluster locates remote modules and connects to them. It implements engine.Elsewhere.
type Cluster struct {
	locator Map
	host    *link.Host
	// outage returns an error while no node is reachable.
	outage func() error
	// The alive context is canceled by Close.
	alive context.Context
	end   context.CancelFunc

	mu      sync.Mutex
	modules map[string]*module
}

var _ engine.Elsewhere = (*Cluster)(nil)

// unavailableTimeout is how long a call waits for an unavailable module.
const unavailableTimeout = 30 * time.Second

// New returns a Cluster that opens its links with host.
func New(where Map, host *link.Host) *Cluster {
	c := &Cluster{host: host, outage: func() error { return nil }, modules: map[string]*module{}}
	c.alive, c.end = context.WithCancel(context.Background())
	c.locator = &leaderMap{Map: where, host: host, alive: c.alive, modules: map[string]*trackedModule{}}
	return c
}

// Place is like Map.Place. For a replicated module, the result lists the current leader of each worker.
func (c *Cluster) Place(ctx context.Context, module string, after uint64) (*Place, error) {
	return c.locator.Place(ctx, module, after)
}

// Module implements engine.Elsewhere. It blocks while the module is unavailable.
func (c *Cluster) Module(name string) (*task.Program, task.Sender, error) {
	v, err := c.module(name).awaitTable()
	if err != nil {
		return nil, nil, err
	}
	return v.prog, v, nil
}

// Assume makes the client use a previously saved catalog (the description of a module's objects), and returns a Sender
// for messages built with that catalog. Afterwards, Module returns the saved catalog instead of blocking while the
// module is unavailable, and messages are queued.
func (c *Cluster) Assume(name string, catalog *task.Program) task.Sender {
	m := c.module(name)
	v := &routeTable{m: m, place: &Place{}, prog: catalog}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.assumed = v
	return v
}

func (c *Cluster) module(name string) *module {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.modules[name] == nil {
		c.modules[name] = newModule(c, name)
	}
	return c.modules[name]
}

// Modules implements engine.Elsewhere.
func (c *Cluster) Modules() []string {
	ctx, cancel := context.WithTimeout(c.alive, unavailableTimeout)
	defer cancel()
	names, err := c.locator.Modules(ctx)
	if err != nil { // a later call to Module reports the error
		return nil
	}
	return names
}

// Close fails all pending requests. It does not close the link host, which belongs to the caller of New.
func (c *Cluster) Close() {
	c.end()
	c.mu.Lock()
	modules := c.modules
	c.modules = map[string]*module{}
	c.mu.Unlock()
	for _, m := range modules {
		m.shutDown(task.ErrClosed)
	}
}

// forget removes a module that no longer exists. A module that is later launched with the same name gets a new entry.
func (c *Cluster) forget(m *module) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.modules[m.name] == m {
		delete(c.modules, m.name)
	}
}

// backOff sleeps with exponential backoff before retry n.
func backOff(ctx context.Context, n int) {
	t := time.NewTimer(min(time.Second, 20*time.Millisecond<<min(n, 6)))
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

// isPermanent reports whether err is permanent, so that looking up the module again cannot help.
func isPermanent(err error) bool {
	return errors.Is(err, engine.ErrModuleNotFound) ||
		errors.Is(err, link.ErrRefused) && !errors.Is(err, link.ErrWrongPeer)
}
