package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Elsewhere finds modules that run in other processes.
type Elsewhere interface {
	// Module returns a module's current catalog (the description of its objects) and a Sender for messages to the
	// module. If the module does not exist, the error is ErrModuleNotFound. If it is only unavailable, a Sender may
	// accompany the error. That Sender queues appends that have an AsyncReply and no address.
	Module(ctx context.Context, name string) (*task.Program, task.Sender, error)
	// Modules returns the names of the remote modules.
	Modules(ctx context.Context) ([]string, error)
}

// Router sends a client's calls to the right tasks. It has no storage and runs no tasks itself.
//
// A client of a remote cluster needs only a Router. A Cluster embeds one.
type Router struct {
	sched     sched.Scheduler
	elsewhere Elsewhere // finds the modules that run in other processes; may be nil
	print     func(text string)

	// modules holds the modules that run in this process. The map is copied on write, so readers need no lock.
	modules atomic.Pointer[map[string]*running]
	random  atomic.Uint64
	closed  atomic.Bool

	backlogs backlogs
	shutdown sync.Once

	mu sync.Mutex // held while a Cluster changes its modules
}

// NewRouter returns a client for modules that run in other processes.
func NewRouter(modules Elsewhere) *Router {
	return newRouter(Config{Elsewhere: modules}.withDefaults())
}

func newRouter(cfg Config) *Router {
	c := &Router{sched: cfg.Scheduler, elsewhere: cfg.Elsewhere, print: cfg.Print}
	c.modules.Store(&map[string]*running{})
	c.random.Store(cfg.Seed)
	return c
}

// Close makes later calls fail with task.ErrClosed.
func (c *Router) Close() error {
	c.closed.Store(true)
	return nil
}

// running holds the state of a launched module.
type running struct {
	prog   *task.Program
	sender task.Sender
	// pool and env are nil if the module runs in other processes. For a local module, pool and sender are the same
	// object.
	pool sched.Pool
	env  *task.Env
	// replication has the number of workers and replicas that the module was launched with.
	replication sched.Replication
}

// set adds or replaces a module, or removes it if r is nil. The caller holds c.mu.
func (c *Router) set(name string, r *running) {
	next := maps.Clone(*c.modules.Load())
	if r == nil {
		delete(next, name)
	} else {
		next[name] = r
	}
	c.modules.Store(&next)
}

// intN returns a pseudo-random number in [0, n). The seed determines the sequence.
func (c *Router) intN(n int) int { return int(topology.Mix(c.random.Add(1)) % uint64(n)) }

// Modules returns the sorted names of the running modules.
func (c *Router) Modules(ctx context.Context) ([]string, error) {
	if c.closed.Load() {
		return nil, task.ErrClosed
	}
	return c.list(ctx)
}

// names is list without the error, which the next lookup of a module reports.
func (c *Router) names() []string {
	names, _ := c.list(context.Background())
	return names
}

// list returns the sorted names of all local and remote modules. After an error, it returns the local ones.
func (c *Router) list(ctx context.Context) (names []string, err error) {
	if c.elsewhere != nil {
		names, err = c.elsewhere.Modules(ctx)
	}
	names = slices.AppendSeq(names, maps.Keys(*c.modules.Load()))
	slices.Sort(names)
	return slices.Compact(names), err
}

// Find checks that a module is running. If it is not, Find returns the error that a call to the module would return.
func (c *Router) Find(module string) error {
	_, err := c.module(module)
	return err
}

// module returns a running module.
func (c *Router) module(name string) (*running, error) { return c.await(context.Background(), name) }

// await is module for a client's call: it waits for an unavailable module only until ctx ends.
func (c *Router) await(ctx context.Context, name string) (*running, error) {
	if r := (*c.modules.Load())[name]; r != nil {
		return r, nil
	}
	if c.closed.Load() {
		return nil, task.ErrClosed
	}
	if c.elsewhere != nil {
		if p, g, err := c.elsewhere.Module(ctx, name); !errors.Is(err, ErrModuleNotFound) {
			return &running{prog: p, sender: g}, err
		}
	}
	names, _ := c.list(ctx) // only for the message
	if len(names) == 0 {
		return nil, fmt.Errorf("module %q: %w: launch it first", name, ErrModuleNotFound)
	}
	return nil, fmt.Errorf("module %q: %w; running modules: %s", name, ErrModuleNotFound, strings.Join(names, ", "))
}

// ProgramContext describes a module: its depots, PStates and topologies.
func (c *Router) ProgramContext(ctx context.Context, module string) (*task.Program, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	return r.prog, nil
}

// Scheduler returns the scheduler that runs the cluster's task threads.
func (c *Router) Scheduler() sched.Scheduler { return c.sched }
