package clustertest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Cluster is a test cluster in one process. It consists of a client and the workers of all launched modules.
type Cluster struct {
	*engine.Router // the client
	Net            *link.Memory
	// Replication is the replication factor of all modules. Values below 2 disable replication. Set it before the first
	// launch.
	Replication int
	// Memory is the memory budget of each worker. It applies only to unreplicated modules. Set it before the launch.
	Memory worker.Budget
	// BeforePlacement, if set, is called before a worker learns the addresses of other workers. It may block to delay
	// them. It applies only to unreplicated modules. Set it before the launch.
	BeforePlacement func(worker int)
	// CrashesInUpdate, if set, selects the old workers that Update kills instead of letting them finish their work. It
	// applies only to unreplicated modules.
	CrashesInUpdate func(worker int) bool
	// Delay, if set, is called for each frame on a connection that an unreplicated worker or a Client has dialed. It may
	// block to make the connection slow. Set it before the launch.
	Delay func(from int, address string)

	dir     string
	workers int
	print   func(text string)
	host    *link.Host
	modules *client.Cluster

	places      placeMap
	mu          sync.Mutex // held while the modules are changed
	running     map[string]*runningModule
	incarnation uint64
}

// runningModule is a launched module with its launch options.
type runningModule struct {
	m       *engine.Module
	l       engine.Launch
	workers []*worker.Worker
	// replicas is set instead of workers if the module is replicated. It is sorted by worker.
	replicas []*Replica

	instance uint64
}

// servingWorkers returns the module's workers. If the module is replicated, the call first waits until every replica
// group has a leader, because only leaders run workers.
func (r *runningModule) servingWorkers() []*worker.Worker {
	if r.replicas == nil {
		return r.workers
	}
	for {
		if leaders := r.leaders(); len(leaders) == r.l.Workers {
			return leaders
		}
		time.Sleep(time.Millisecond)
	}
}

func (r *runningModule) close() (err error) {
	for _, w := range r.workers {
		err = errors.Join(err, w.Close())
	}
	for _, replica := range r.replicas {
		err = errors.Join(err, replica.Kill())
	}
	return err
}

// New returns a cluster that runs each module in the given number of workers and stores their data
// in dir.
func New(dir string, workers int, print func(text string)) (*Cluster, error) {
	c := &Cluster{dir: dir, workers: workers, print: print, Net: &link.Memory{}, running: map[string]*runningModule{}}
	c.places.byModule = map[string]*client.Place{}
	c.places.changed = make(chan struct{})
	c.host = link.New(link.Options{Self: link.Peer{ID: "client", Incarnation: 1}, Dial: c.Net.Dial})
	c.modules = client.New(&c.places, c.host)
	c.Router = engine.NewRouter(c.modules)
	return c, nil
}

// Launch implements engine.Client.
func (c *Cluster) Launch(ctx context.Context, m *engine.Module, l engine.Launch) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == nil {
		return task.ErrClosed
	}
	if c.running[m.Name] != nil {
		return fmt.Errorf("launch %s: %w", m.Name, engine.ErrModuleExists)
	}
	return c.start(ctx, m, l)
}

// check checks an update. Like deploy, it first waits for the migrations that the update would abandon, and then
// returns the metadata for l.After.
func (c *Cluster) check(ctx context.Context, m *engine.Module, l engine.Launch) (after []byte, refusal error) {
	plan, refusal := c.Check(m, l)
	if plan == nil {
		return nil, refusal
	}
	var awaited []string
	for _, change := range plan.Changes {
		if change.AbandonsMigration() {
			awaited = append(awaited, change.Object)
		} else if change.Action == engine.ActionRefuse {
			return nil, refusal
		}
	}
	if awaited == nil && plan.After != nil {
		return plan.After, refusal
	} else if awaited == nil {
		return l.After, refusal
	}
	err := c.AwaitMigrations(ctx, m.Name, awaited, nil)
	if err == nil {
		l.After, err = c.modules.ModuleMetadata(ctx, m.Name)
	}
	if err != nil {
		return nil, errors.Join(err, refusal)
	}
	return c.check(ctx, m, l)
}

// Update implements engine.Client. It replaces the module's workers.
func (c *Cluster) Update(ctx context.Context, m *engine.Module, del []string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.running[m.Name]
	if r == nil {
		return fmt.Errorf("update: %w", c.Find(m.Name))
	}
	l := r.l
	var err error
	if l.After, err = c.modules.ModuleMetadata(ctx, m.Name); err != nil {
		return err
	}
	l.Delete = del
	if l.After, err = c.check(ctx, m, l); err != nil {
		return err
	}
	var leaving sync.WaitGroup
	errs := make([]error, len(r.workers)+len(r.replicas))
	for i, replica := range r.replicas {
		leaving.Go(func() { errs[i] = replica.Leave(ctx, false) })
	}
	for i, w := range r.workers {
		if c.CrashesInUpdate != nil && c.CrashesInUpdate(i) {
			errs[i] = c.kill(m.Name, i)
			continue
		}
		leaving.Go(func() { errs[i] = leave(ctx, w, false) })
	}
	leaving.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	l.RecheckFeeds = true
	if err := c.start(ctx, m, l); err != nil {
		l.Delete, l.RecheckFeeds = nil, false
		return errors.Join(err, c.start(ctx, r.m, l))
	}
	return nil
}

// start starts all workers for a new instance (deployment) of a module.
func (c *Cluster) start(ctx context.Context, m *engine.Module, l engine.Launch) error {
	c.incarnation++
	instance := c.incarnation
	place := &client.Place{Instance: instance}
	var ws []*worker.Worker
	l.Workers = min(c.workers, max(l.Threads, 1))
	if c.Replication > 1 {
		r := &runningModule{m: m, l: l, instance: instance}
		err := c.startReplicas(ctx, r)
		if err == nil {
			c.running[m.Name] = r
		}
		return err
	}
	for i := range l.Workers {
		w, at, err := c.startWorker(ctx, m, l, instance, i)
		if err != nil {
			for _, w := range ws {
				err = errors.Join(err, w.Close())
			}
			return err
		}
		ws, place.Workers = append(ws, w), append(place.Workers, at)
	}
	c.running[m.Name] = &runningModule{m: m, l: l, workers: ws, instance: instance}
	c.places.set(m.Name, place)
	return nil
}

func (c *Cluster) startWorker(
	ctx context.Context, m *engine.Module, l engine.Launch, instance uint64, i int,
) (*worker.Worker, client.Worker, error) {
	c.incarnation++
	at := client.Worker{Address: fmt.Sprintf("%s %d.%d", m.Name, i, c.incarnation), Incarnation: c.incarnation}
	var where client.Map = &c.places
	if c.BeforePlacement != nil {
		where = delayedMap{where, func() { c.BeforePlacement(i) }}
	}
	w, err := worker.Start(ctx, worker.Config{
		Instance: instance, Worker: i, Workers: l.Workers, Incarnation: at.Incarnation,
		Dir: c.workerDir(m.Name, i), Where: where, Dial: c.dialer(i), Provisional: l.After != nil,
		Print: c.print, Warn: c.print, Report: func(error) {}, Memory: c.Memory,
	}, m, l)
	if err == nil {
		c.Net.Listen(at.Address, w.Host())
	}
	return w, at, err
}

func (c *Cluster) workerDir(module string, worker int) string {
	return filepath.Join(c.dir, module, fmt.Sprint(worker))
}

// Program returns the task.Program that the cluster's client holds for a module.
func (c *Cluster) Program(module string) (*task.Program, error) {
	p, _, err := c.modules.Module(context.Background(), module)
	return p, err
}

// Parts returns the part of a module that each worker runs.
func (c *Cluster) Parts(module string) []engine.Part {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []engine.Part
	for _, w := range c.running[module].servingWorkers() {
		out = append(out, w.Part())
	}
	return out
}

// Traces returns each worker's traces of a record. See client.Cluster.Traces.
func (c *Cluster) Traces(ctx context.Context, module string, record trace.Record) ([]telemetry.Traced, error) {
	return c.modules.Traces(ctx, module, record)
}

// Addresses returns the addresses of a module's workers. Tests pass them to Net.Break to break connections.
func (c *Cluster) Addresses(module string) []string {
	c.places.mu.Lock()
	defer c.places.mu.Unlock()
	var out []string
	for _, w := range c.places.byModule[module].Workers {
		out = append(out, w.Address)
	}
	return out
}

// Kill stops a worker abruptly, as in a crash. Revive starts a replacement.
func (c *Cluster) Kill(module string, i int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.kill(module, i)
}

func (c *Cluster) kill(module string, i int) error {
	at := c.Addresses(module)[i]
	c.Net.Listen(at, nil)
	c.Net.Break(at)
	err := c.running[module].workers[i].Close()
	c.places.move(module, i, client.Worker{})
	return err
}

// leave shuts a worker down gracefully. A worker with a blocked thread would exit, which frees its data directory.
// Here, that has to wait until the thread's event has ended.
func leave(ctx context.Context, w *worker.Worker, peersStay bool) error {
	err := w.Leave(ctx, peersStay)
	if errors.Is(err, sched.ErrEndless) {
		return w.Close()
	}
	return err
}

// ShutDown shuts a worker down gracefully, as a stopping node does.
func (c *Cluster) ShutDown(ctx context.Context, module string, i int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := leave(ctx, c.running[module].workers[i], true)
	c.places.move(module, i, client.Worker{})
	return err
}

// Restart is ShutDown followed by Revive.
func (c *Cluster) Restart(ctx context.Context, module string, i int) error {
	return errors.Join(c.ShutDown(ctx, module, i), c.Revive(ctx, module, i))
}

// Revive starts a worker that was killed.
func (c *Cluster) Revive(ctx context.Context, module string, i int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.running[module]
	w, at, err := c.startWorker(ctx, r.m, r.l, r.instance, i)
	if err != nil {
		return err
	}
	r.workers[i] = w
	c.places.move(module, i, at)
	return nil
}

// Destroy implements engine.Client.
func (c *Cluster) Destroy(ctx context.Context, module string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running[module] == nil {
		return c.Find(module)
	}
	for _, w := range c.running[module].workers {
		if err := w.Destroy(ctx); err != nil {
			return err
		}
	}
	if r := c.running[module]; r.replicas != nil {
		if err := r.close(); err != nil {
			return err
		}
	}
	delete(c.running, module)
	c.places.set(module, nil)
	return os.RemoveAll(filepath.Join(c.dir, module))
}

// Close implements engine.Client.
func (c *Cluster) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.modules.Close()
	c.host.Close()
	err := c.Router.Close()
	for _, r := range c.running {
		err = errors.Join(err, r.close())
	}
	c.running = nil
	return err
}

// A delayedMap is a client.Map that calls delay before it returns a placement.
type delayedMap struct {
	client.Map
	delay func()
}

// Place implements client.Map.
func (m delayedMap) Place(ctx context.Context, module string, after uint64) (*client.Place, error) {
	defer m.delay()
	return m.Map.Place(ctx, module, after)
}

// placeMap records the addresses of each module's workers. It implements client.Map.
type placeMap struct {
	mu       sync.Mutex
	version  uint64
	byModule map[string]*client.Place
	changed  chan struct{}
}

func (p *placeMap) set(module string, place *client.Place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.version++
	if delete(p.byModule, module); place != nil {
		place.Version = p.version
		p.byModule[module] = place
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// move changes the address of the module's worker i.
func (p *placeMap) move(module string, i int, to client.Worker) {
	p.mu.Lock()
	next := *p.byModule[module]
	p.mu.Unlock()
	next.Workers = slices.Clone(next.Workers)
	next.Workers[i] = to
	p.set(module, &next)
}

// Place implements client.Map.
func (p *placeMap) Place(ctx context.Context, module string, after uint64) (*client.Place, error) {
	for {
		p.mu.Lock()
		at, changed := p.byModule[module], p.changed
		p.mu.Unlock()
		switch {
		case at == nil:
			return nil, fmt.Errorf("module %q: %w", module, engine.ErrModuleNotFound)
		case at.Version > after:
			return at, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Modules implements client.Map.
func (p *placeMap) Modules(context.Context) ([]string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var names []string
	for name := range p.byModule {
		names = append(names, name)
	}
	return names, nil
}
