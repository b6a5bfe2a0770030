package clustertest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker/replicated"
)

// Replica is a test's handle to one replica of a worker. The handle remains valid when the replica is restarted.
type Replica struct {
	ID     uint64
	Worker int
	// Config is the replica's configuration. A test may change it, and the change takes effect at the next Start.
	Config replicated.Config

	c       *Cluster
	module  *runningModule
	process *replicated.Replica // nil while the replica is stopped
	// down is set while the replica's node is stopped. An update does not start such a replica.
	down  bool
	reset meta.Reset

	mu         sync.Mutex
	leadership meta.Leadership
	worker     *worker.Worker
	isolated   bool
	dialed     []link.Conn
}

func (r *Replica) address() string {
	return fmt.Sprintf("%s %d.%d of %d", r.module.m.Name, r.Worker, r.ID, r.module.instance)
}

// startReplicas starts all replicas of a module, and waits until every worker has a serving leader. After an update,
// the replicas keep their IDs.
func (c *Cluster) startReplicas(ctx context.Context, m *runningModule) error {
	for n := range m.l.Workers * c.Replication {
		id, down := uint64(n%c.Replication+1), false
		if previous := c.running[m.m.Name]; previous != nil {
			id, down = previous.replicas[n].ID, previous.replicas[n].down
		}
		r := c.newReplica(m, n/c.Replication, id)
		r.down = down
		m.replicas = append(m.replicas, r)
	}
	return c.startGroups(ctx, m)
}

func (c *Cluster) newReplica(m *runningModule, w int, id uint64) *Replica {
	r := &Replica{ID: id, Worker: w, c: c, module: m}
	r.Config = replicated.Config{
		ID: r.ID, Module: m.m, Launch: m.l, Leads: r.setLeads, Started: r.onStarted,
		Rebalance: time.Hour, KeepLog: 64 << 10,
		Worker: worker.Config{
			Instance: m.instance, Worker: w, Workers: m.l.Workers, Where: &c.places, Dial: r.dial, Print: c.print,
			Dir: filepath.Join(c.dir, m.m.Name, fmt.Sprint(w, ".", r.ID)), Report: func(error) {}, Warn: c.print,
		},
	}
	return r
}

// startGroups starts m.replicas, and publishes their addresses once every worker has a serving leader.
func (c *Cluster) startGroups(ctx context.Context, m *runningModule) (err error) {
	place := &client.Place{
		Instance: m.instance, Workers: make([]client.Worker, m.l.Workers), Replicas: make([][]client.Replica, m.l.Workers),
	}
	for _, r := range m.replicas {
		place.Replicas[r.Worker] = append(place.Replicas[r.Worker], client.Replica{ID: r.ID, Address: r.address()})
		if !r.down {
			err = errors.Join(err, r.start(ctx, 0))
		}
	}
	for ; err == nil && len(m.leaders()) < m.l.Workers; time.Sleep(time.Millisecond) {
		err = ctx.Err()
		for _, r := range m.replicas {
			if !r.down {
				err = errors.Join(err, r.process.Err())
			}
		}
	}
	if err != nil {
		return errors.Join(err, m.close())
	}
	c.places.set(m.m.Name, place)
	return nil
}

// leaders returns one Worker per replica group: the one that the group's leader runs. Groups without a serving leader
// are skipped.
func (m *runningModule) leaders() (out []*worker.Worker) {
	for w := range m.l.Workers {
		if r := m.leader(w); r != nil {
			r.mu.Lock()
			out = append(out, r.worker)
			r.mu.Unlock()
		}
	}
	return slices.DeleteFunc(out, func(w *worker.Worker) bool { return w == nil })
}

func (m *runningModule) leader(worker int) (best *Replica) {
	term := uint64(0)
	for _, r := range m.replicas {
		if l := r.Leads(); r.Worker == worker && l.State == meta.Serving && l.Term > term {
			best, term = r, l.Term
		}
	}
	return best
}

// Fetch copies the data of a replicated module to dir, as if the module were scaled to one worker. It calls onCaughtUp
// once the existing data is copied. It then keeps copying new writes until the module's leaders have shut down.
func (c *Cluster) Fetch(ctx context.Context, module, dir string, onCaughtUp func()) error {
	c.mu.Lock()
	m := c.running[module]
	c.mu.Unlock()
	cfg := worker.Config{
		Instance: m.instance + 1000, Workers: 1, Incarnation: 1, Dir: dir, Where: leaderMap{&c.places, c.modules},
		Dial: c.Net.Dial,
	}
	return worker.Fetch(ctx, cfg, module, m.l.Tasks, 1,
		worker.Before{Instance: m.instance, Threads: m.l.Threads, Workers: m.l.Workers}, onCaughtUp)
}

// A leaderMap wraps a client.Map, and also reports which replica leads each worker. A real cluster gets this
// information from its conductors, but the test cluster has no conductors.
type leaderMap struct {
	client.Map
	modules *client.Cluster
}

// Place implements client.Map.
func (m leaderMap) Place(ctx context.Context, module string, after uint64) (*client.Place, error) {
	for {
		p, err := m.modules.Place(ctx, module, after)
		if err != nil || !slices.Contains(p.Workers, client.Worker{}) {
			return p, err
		}
		after = p.Version
	}
}

// Replicas returns the replicas of a worker.
func (c *Cluster) Replicas(module string, worker int) []*Replica {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running[module].replicas[worker*c.Replication:][:c.Replication]
}

// Leader returns the replica that is a worker's serving leader, or nil if there is none. If several replicas claim to
// lead, it returns the one with the highest Raft term.
func (c *Cluster) Leader(module string, worker int) *Replica {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running[module].leader(worker)
}

// Leads returns the leadership state that the replica last reported.
func (r *Replica) Leads() meta.Leadership {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.leadership
}

func (r *Replica) setLeads(l meta.Leadership) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.leadership = l
}

func (r *Replica) onStarted(w *worker.Worker) func() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.worker = w
	return func() {}
}

// Start starts a replica that was stopped.
func (r *Replica) Start(ctx context.Context) error {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.down = false
	return r.start(ctx, r.Config.Worker.Incarnation)
}

// StopNode is like Kill, but the replica stays down until Start, even if its module is updated.
func (r *Replica) StopNode() error {
	r.down = true
	return r.Kill()
}

// Check asks the replica to verify its data.
func (r *Replica) Check(ctx context.Context, c client.Check) client.Checked {
	m := r.module
	return client.AskCheck(ctx, r.c.host, r.address(), client.ReplicaID(m.instance, r.Worker, r.ID),
		client.Greeting{Module: m.m.Name, Instance: m.instance, Check: &c})
}

// Err returns the error that stopped the replica's process, or nil.
func (r *Replica) Err() error { return r.process.Err() }

// Abandon notifies the replica that a scaling operation was abandoned. If that operation had made the replica stop
// serving, the replica can now resume.
func (r *Replica) Abandon() { r.process.SetGroup(r.group(true)) }

// KeepLeadership stops the replica from returning the leadership to the preferred replica.
func (r *Replica) KeepLeadership() {
	g := r.group(false)
	g.Steady = false
	r.process.SetGroup(g)
}

// Impair tells the replica which nodes have a broken link or a bad disk. Replica 1 is on the node "n1", replica 2 on
// "n2", and so on.
func (r *Replica) Impair(nodes meta.Impairments) {
	g := r.group(false)
	for at := range g.Replicas {
		g.Replicas[at].Node = fmt.Sprint("n", g.Replicas[at].ID)
	}
	g.Impaired = nodes
	r.process.SetGroup(g)
}

func (r *Replica) group(abandoned bool) replicated.Group {
	g := replicated.Group{Steady: true, Abandoned: func(uint64) bool { return abandoned }}
	for _, other := range r.module.replicas {
		if other.Worker == r.Worker {
			g.Replicas = append(g.Replicas, meta.Replica{
				ID: other.ID, Worker: meta.Worker{Address: other.address()}, Opened: 1, Reset: other.reset,
			})
		}
	}
	return g
}

func (r *Replica) start(ctx context.Context, opened uint64) (err error) {
	own := r.group(false)
	own.Replicas = []meta.Replica{{ID: r.ID, Opened: opened, Reset: r.reset}}
	if r.ID != meta.FirstReplica {
		own.Replicas = slices.Insert(own.Replicas, 0, meta.Replica{ID: meta.FirstReplica})
	}
	r.c.incarnation++
	r.Config.Worker.Incarnation = r.c.incarnation
	if r.process, err = replicated.Start(ctx, r.Config, own); err != nil {
		return err
	}
	r.process.SetGroup(r.group(false))
	r.Isolate(false)
	return nil
}

// Kill stops the replica abruptly, as in a crash.
func (r *Replica) Kill() error {
	if r.process == nil {
		return nil
	}
	r.Isolate(true)
	err := r.process.Close()
	r.process = nil
	return err
}

// Leave stops the replica gracefully. Set peersRemain if the other replicas of its group keep running.
func (r *Replica) Leave(ctx context.Context, peersRemain bool) error {
	if r.process == nil {
		return nil
	}
	return errors.Join(r.process.Leave(ctx, peersRemain), r.Kill())
}

// Isolate disconnects the replica from all other processes, or reconnects it.
func (r *Replica) Isolate(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isolated = on; !on {
		r.c.Net.Listen(r.address(), r.process.Server())
		return
	}
	r.c.Net.Listen(r.address(), nil)
	r.c.Net.Break(r.address())
	for _, c := range r.dialed {
		c.Close()
	}
	r.dialed = nil
}

func (r *Replica) dial(ctx context.Context, address string) (link.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isolated {
		return nil, errors.New("the replica is isolated")
	}
	c, err := r.c.Net.Dial(ctx, address)
	if err == nil {
		r.dialed = append(r.dialed, c)
	}
	return c, err
}
