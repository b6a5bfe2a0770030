// Package client connects to the modules of a cluster whose workers run in other processes. It locates the workers,
// routes messages to them, and reconnects after restarts, failovers and module updates.
package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// Map locates the workers of modules.
type Map interface {
	// Place returns the location of a module's workers, or engine.ErrModuleNotFound. Pass 0 as knownVersion on the
	// first call. To wait for a change, pass the Version of the previous result.
	Place(ctx context.Context, module string, knownVersion uint64) (*Place, error)
	// Modules returns the names of the running modules.
	Modules(ctx context.Context) ([]string, error)
}

// Place lists the addresses of a module's workers. Task thread number n runs in Workers[n % len(Workers)].
type Place struct {
	Version  uint64
	Instance uint64
	Identity Identity
	Workers  []Worker
	// Replicas lists the replicas of each worker. It is nil at replication factor 1.
	Replicas [][]Replica
	// Provisional is set while the deployment of this instance can still be rolled back.
	Provisional bool
}

// Replica is a replica of a worker. Its Address is "" while it is not running.
type Replica struct {
	ID      uint64
	Address string
}

// Worker is a process that runs part of a module. While the worker is down, Address is "" and messages to the worker
// are queued.
type Worker struct {
	Address string
	// Incarnation distinguishes this process from the worker's earlier processes.
	Incarnation uint64
}

// The peer IDs of workers and replicas (link.Peer.ID) begin with these prefixes.
const workerPrefix, replicaPrefix = "worker ", "replica "

// WorkerID returns a worker's link.Peer.ID, such as "worker 2 of instance 7".
func WorkerID(instance uint64, worker int) string {
	return fmt.Sprintf(workerPrefix+"%d of instance %d", worker, instance)
}

// Cluster locates remote modules and connects to them. It implements engine.Elsewhere.
type Cluster struct {
	locator Map
	host    *link.Host
	// outage returns an error if all nodes are currently unreachable, and nil otherwise.
	outage func() error
	// ctx is canceled by Close.
	ctx    context.Context
	cancel context.CancelFunc
	// assumed has the names that were passed to Assume, or that Queue expects, as its keys.
	assumed sync.Map

	mu      sync.Mutex
	modules map[string]*module
}

var _ engine.Elsewhere = (*Cluster)(nil)

// unavailableTimeout is how long a call waits for an unavailable module.
const unavailableTimeout = 30 * time.Second

// New returns a Cluster that looks up workers with locator and connects to them through host.
func New(locator Map, host *link.Host) *Cluster {
	c := &Cluster{host: host, outage: func() error { return nil }, modules: map[string]*module{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.locator = &leaderMap{Map: locator, host: host, ctx: c.ctx, modules: map[string]*trackedModule{}}
	return c
}

// Place returns the addresses of a module's workers (see Map.Place). If a worker has several replicas, its address is
// that of the replica that currently leads.
func (c *Cluster) Place(ctx context.Context, module string, knownVersion uint64) (*Place, error) {
	return c.locator.Place(ctx, module, knownVersion)
}

// Module implements engine.Elsewhere. It blocks while the module is unavailable, until ctx ends.
func (c *Cluster) Module(ctx context.Context, name string) (*task.Program, task.Sender, error) {
	m := c.module(name)
	v, err := m.awaitTable(ctx)
	if err == nil {
		return v.prog, v, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closeErr != nil || c.ctx.Err() != nil {
		return nil, nil, err
	}
	return nil, unaddressed{m}, err
}

// unaddressed queues asynchronous appends while there is no route table to address them with.
type unaddressed struct{ m *module }

// Send implements task.Sender.
func (u unaddressed) Send(msg task.Message) { u.m.send(nil, msg) }

// Assume sets a fallback catalog (a description of the module's objects) for the named module. While the module is
// unavailable, Cluster.Module returns this catalog instead of blocking.
//
// The returned Sender queues messages until the module is available, even if the module does not exist yet.
func (c *Cluster) Assume(name string, catalog *task.Program) task.Sender {
	c.assumed.Store(name, true)
	m := c.module(name)
	v := &routeTable{m: m, place: &Place{}, prog: catalog}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fallback = v
	return v
}

// Queue returns a Sender for appends that an engine.AsyncReply addresses once the module is available. If the module
// does not exist, they wait for it if it is expected, and otherwise fail.
func (c *Cluster) Queue(name string, expected bool) task.Sender {
	if expected {
		c.assumed.Store(name, true)
	}
	return unaddressed{c.module(name)}
}

// AwaitsAppends reports whether a connected worker has yet to answer an append.
func (c *Cluster) AwaitsAppends() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.modules {
		m.mu.Lock()
		v := m.latest
		m.mu.Unlock()
		if v != nil && slices.ContainsFunc(v.conns, (*workerConn).awaitsAppends) {
			return true
		}
	}
	return false
}

func (w *workerConn) awaitsAppends() bool {
	return w != nil && w.appends.Load() > 0 && w.link.Connected()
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
func (c *Cluster) Modules(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, unavailableTimeout)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	return c.locator.Modules(ctx)
}

// Close fails all pending requests. It does not close the link.Host that was passed to New.
func (c *Cluster) Close() {
	c.cancel()
	c.mu.Lock()
	modules := c.modules
	c.modules = map[string]*module{}
	c.mu.Unlock()
	for _, m := range modules {
		m.shutDown(task.ErrClosed)
	}
}

// forget drops the client's state for a module that no longer exists, so that a later module of the same name starts
// with fresh state.
func (c *Cluster) forget(m *module) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.modules[m.name] == m {
		delete(c.modules, m.name)
	}
}

// backOff sleeps with exponential backoff before retry n.
func backOff(ctx context.Context, n int) {
	sleep.For(ctx, min(time.Second, 20*time.Millisecond<<min(n, 6)))
}

// isPermanent reports whether err is permanent, so that looking up the module again cannot help.
func isPermanent(err error) bool {
	return errors.Is(err, engine.ErrModuleNotFound) || errors.Is(err, protocol.ErrMismatch) ||
		errors.Is(err, link.ErrRefused) && !errors.Is(err, link.ErrWrongPeer)
}
