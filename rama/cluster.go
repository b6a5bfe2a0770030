package rama

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Cluster is a cluster to launch modules on, and to reach their objects through.
type Cluster struct {
	c     engine.Client
	sched sched.Scheduler
	err   error       // of NewCluster, told by the first call
	plan  *sched.Plan // nil without Faults
	meter *cost.Meter // nil without CountCost
	// The slice and the function are held by pointer because Cluster must remain a comparable type.
	wrong  *[]sched.Fault
	closes *func() // notifies the program's runner that the cluster is about to close; nil without a runner
	// realData is set by OpenCluster and OnDisk.
	realData bool
}

// ClusterOption of NewCluster: OnDisk, MemoryBudget, Seed, Faults, CountCost.
type ClusterOption any

type onDisk string
type seed int64
type faults string

// String names the option in errors.
func (onDisk) String() string { return "OnDisk" }
func (seed) String() string   { return "Seed" }
func (faults) String() string { return "Faults" }

// OnDisk keeps the cluster's data in dir: what was acknowledged is durable, and a module of the
// same name that is launched again goes on with it.
func OnDisk(dir string) ClusterOption { return onDisk(dir) }

type memoryBudget int64

func (memoryBudget) String() string { return "MemoryBudget" }

// MemoryBudget sets the memory for the cluster's caches and buffers, in bytes. The default is 640 MB, and the minimum
// 32 MB. It is a soft limit, which very large rows can exceed. The data of a cluster without OnDisk is not included.
func MemoryBudget(bytes int64) ClusterOption { return memoryBudget(bytes) }

// Seed makes the cluster a simulation: its schedule, its random choices and its clock are
// decided by the seed, and events run while somebody waits for an answer.
func Seed(n int64) ClusterOption { return seed(n) }

// Faults makes the cluster a simulation in which things go wrong, as on real machines. The words have semicolons
// between them. "stop", "lose", "double" and "delay" happen as often as the seed wants: the thread of a task ends when
// it has stored something, with all that it has in memory, and begins again; an event that goes to another task does
// not arrive, comes twice, or late. "stop task 3 after write 2" and "lose hop 5" happen once, for certain.
//
// For a module with a ReplicationFactor above 1, there are also "crash leader", "partition leader" and
// "partition follower". They accept a position, as in "crash leader of task 3 after write 2".
//
// In a test, let Seed go through many numbers: each is another history, and always the same one. What a client asks of
// a thread that ends is ErrUnanswered. Close says when a fault names what was not there.
//
//	cluster := NewCluster(Seed(7), Faults("stop task 3 after write 2; lose hop 5; delay"))
func Faults(words string) ClusterOption { return faults(words) }

// NewCluster makes a cluster in this process: in memory, or durable with OnDisk. An error, such
// as a folder that cannot be written to, is returned by the first call.
//
//	cluster := NewCluster()
//	defer cluster.Close()
func NewCluster(opts ...ClusterOption) *Cluster {
	env := runenv.Get()
	cfg := engine.Config{Seed: env.Seed, Journal: env.Journal, Fail: env.Fail, Skip: env.Skip, Forget: env.Forget}
	if env.TinyCaches {
		cfg.Memory = task.Memory{Rows: 1000, Encoded: pstate.NewEncodedCache(16 << 10)}
	}
	cfg.Print = func(text string) { fmt.Fprint(runenv.Stdout, text) }
	simulate := env.Scheduler
	var wrong []sched.Fault
	counts := env.Metered != nil
	for _, o := range opts {
		switch o := o.(type) {
		case onDisk:
			if cfg.Dir = string(o); cfg.Dir == "" {
				return &Cluster{err: errors.New("new cluster: the OnDisk path is an empty string: pass a directory, or omit " +
					"OnDisk for an in-memory cluster")}
			}
			if err := runenv.OpenRealData("OnDisk"); errors.Is(err, runenv.ErrInMemory) {
				cfg.Dir = ""
			} else if err != nil {
				return &Cluster{err: fmt.Errorf("new cluster: %w", err)}
			}
		case memoryBudget:
			if cfg.Budget = int64(o); o < engine.MinBudget || o > 1<<40 {
				return &Cluster{err: fmt.Errorf("new cluster: MemoryBudget(%d) is out of range: pass a number of bytes from "+
					"%d MB (%[2]d << 20) to 1 TB", cfg.Budget, engine.MinBudget>>20)}
			}
		case seed:
			cfg.Seed = uint64(o)
			if simulate == nil {
				simulate = func(n uint64) sched.Scheduler { return sched.NewSim(n) }
			}
		case faults:
			var err error
			if wrong, err = sched.ParseFaults(string(o)); err != nil {
				return &Cluster{err: fmt.Errorf("new cluster: Faults: %w", err)}
			}
			if simulate == nil {
				simulate = func(n uint64) sched.Scheduler { return sched.NewSim(n) }
			}
		case runenv.Hooks:
			cfg.Tap, cfg.Fault, cfg.Room = o.Tap, o.Fault, o.Room
		case runenv.Unavailable:
			return &Cluster{err: o.Err}
		case countCost:
			counts = true
		default:
			return &Cluster{err: fmt.Errorf("new cluster: %s is not a cluster option; the options are OnDisk, Seed, Faults, "+
				"CountCost and MemoryBudget", optionName(o))}
		case *SimTime:
			return &Cluster{err: errors.New("new cluster: StartSimTime is not a cluster option: to use the simulated clock, " +
				"call StartSimTime before NewCluster")}
		}
	}
	if counts {
		if cfg.Cost = cost.NewMeter(); env.Metered != nil {
			env.Metered(cfg.Cost)
		}
		if env.Scheduler == nil {
			simulate = orderedSim
		}
	}
	if wrong != nil || counts {
		cfg.Seed = max(cfg.Seed, 1) // the same history each time
	}
	cfg.Scheduler = scheduler(env, simulate, cfg.Seed)
	var plan *sched.Plan
	if sim, ok := cfg.Scheduler.(*sched.Sim); ok && wrong != nil {
		if sim.Plan == nil {
			sim.Plan = sched.NewPlan(cfg.Seed, nil)
		}
		plan = sim.Plan // also of who runs the program
		plan.Add(wrong)
	}
	c, client, err := newEngine(env, cfg)
	if err != nil {
		return &Cluster{err: fmt.Errorf("new cluster: %w", err)}
	}
	out := &Cluster{c: client, sched: cfg.Scheduler, plan: plan, wrong: &wrong, meter: cfg.Cost, realData: cfg.Dir != ""}
	if env.Opened != nil {
		if f := env.Opened(func(within time.Duration) []dataflow.Mistake { return hindered(c, within) }); f != nil {
			out.closes = &f
		}
	}
	return out
}

// newEngine returns a new in-process cluster, and the client that the program uses for it.
func newEngine(env runenv.Settings, cfg engine.Config) (*engine.Cluster, engine.Client, error) {
	if env.Record != nil {
		return env.Record(cfg)
	}
	c, err := engine.New(cfg)
	return c, c, err
}

// Launch says how a module runs: Tasks is a power of two and fixed for good; Threads and
// Workers are 1 when they are left out.
type Launch struct {
	Tasks, Threads, Workers int
	// ReplicationFactor is the number of replicas of each worker, from 1 (the default) to 9. In a simulation, the replicas
	// of a worker elect a leader with Raft, and calls are retried after a failover. An in-process cluster that runs in
	// real time accepts the factor but keeps one copy, because its replicas could only fail together.
	ReplicationFactor int
	// RefuseWarnings is UpdateOptions.RefuseWarnings for a launch on existing data.
	RefuseWarnings bool
}

// usable returns why a call must not start. It checks ctx because a call that finishes without waiting would not.
func (c *Cluster) usable(ctx context.Context) error {
	if c.err != nil {
		return c.err
	}
	return ctx.Err()
}

// Launch starts a module and returns when it runs. Every mistake in the module is told, as
// *DefinitionError or *UnboundVarError; other errors are ErrModuleExists, ErrParallelism,
// ErrClosed, and of mirrors ErrModuleNotFound, ErrObjectNotFound and ErrPrivate. After an error
// nothing of the module is there.
//
//	err := cluster.Launch(ctx, Words, Launch{Tasks: 4, Threads: 2})
func (c *Cluster) Launch(ctx context.Context, m *ModuleDef, l Launch) error {
	if err := cmp.Or(c.usable(ctx), c.changeable()); err != nil {
		return err
	}
	def, err := m.build()
	if err != nil {
		return err
	}
	def.RefuseWarnings = l.RefuseWarnings
	return runenv.Built(def, c.c.Launch(ctx, def, engine.Launch{
		Tasks: l.Tasks, Threads: l.Threads, Workers: l.Workers, ReplicationFactor: l.ReplicationFactor,
	}))
}

// Destroy stops a module and deletes its data; without such a module it is ErrModuleNotFound, and
// ErrInUse while other modules mirror its objects.
// Whoever still waits for an answer of the module gets that error, too.
func (c *Cluster) Destroy(ctx context.Context, module string) error {
	if err := cmp.Or(c.usable(ctx), c.changeable()); err != nil {
		return err
	}
	return c.c.Destroy(ctx, module)
}

// Modules returns the names of the running modules, in order.
func (c *Cluster) Modules(ctx context.Context) ([]string, error) {
	if err := c.usable(ctx); err != nil {
		return nil, err
	}
	return c.c.Modules(ctx)
}

// Close stops the modules and closes the cluster; it may be called twice. It waits for the events
// that are running: a Go function in dataflow, or one of OnClose, that never returns holds it, and is told after a
// while. A remote or OnDisk cluster first waits for asynchronous appends, and returns an error if any may be lost
// and no Wait has reported that. A second call waits for the first.
func (c *Cluster) Close() error {
	if c.err != nil || c.c == nil {
		return nil
	}
	if remote, ok := c.c.(*client.Opened); ok {
		return warnOfUndelivered(remote.Close())
	}
	held := time.AfterFunc(closeTold, func() {
		fmt.Fprintf(runenv.Stdout, "Cluster.Close has not finished after %v. It returns when the running events, the "+
			"OnClose functions and the writes to storage have finished.\n", closeTold)
	})
	defer held.Stop()
	sim, _ := c.sched.(*sched.Sim)
	if c.closes != nil {
		if sim != nil { // there it runs only now what a program has not waited for
			sim.Finish()
		}
		(*c.closes)()
	}
	if sim != nil {
		runenv.Leave(sim)
	}
	err := warnOfUndelivered(c.c.Close())
	if c.plan != nil {
		err = errors.Join(err, c.plan.Missed(*c.wrong))
	}
	return err
}

// warnOfUndelivered returns the error of Close. It also warns of lost records, because most programs discard it.
func warnOfUndelivered(err error) error {
	if errors.Is(err, engine.ErrUndelivered) {
		value.Warn(err.Error())
	}
	return err
}

// closeTold is how long Close waits before it prints a warning.
var closeTold = 5 * time.Second

// Depot returns a handle of a depot; whether it exists is told by its calls.
func (c *Cluster) Depot(module, depot string) *Depot { return &Depot{c, module, depot} }

// PState returns a handle of a PState; whether it exists is told by its calls.
func (c *Cluster) PState(module, pstate string) *PState {
	return &PState{c: c, module: module, name: pstate}
}

type ackLevel task.AckLevel

// String names the option in errors.
func (l ackLevel) String() string { return [...]string{"FullAck", "AppendAck", "NoAck"}[l] }

// Options of an append: how much it waits for.
var (
	// FullAck, the default, waits until every stream topology of the module has processed the
	// record, and brings back what they returned.
	FullAck Option = ackLevel(task.FullAck)
	// AppendAck waits until the depot has the record.
	AppendAck Option = ackLevel(task.AppendAck)
	// NoAck waits for nothing.
	NoAck Option = ackLevel(task.NoAck)
)

// Depot is a handle of a depot.
type Depot struct {
	c            *Cluster
	module, name string
}

// DepotInfo describes a depot.
type DepotInfo struct {
	Module, Name string
	Partitions   int
}

// Info returns how many partitions the depot has.
func (d *Depot) Info(ctx context.Context) (DepotInfo, error) {
	if err := d.c.usable(ctx); err != nil {
		return DepotInfo{}, err
	}
	n, err := d.c.c.DepotInfo(ctx, d.module, d.name)
	return DepotInfo{d.module, d.name, n}, err
}

// PartitionInfo are the offsets of a depot's partition: Start is the first that is there, End
// the one behind the last.
type PartitionInfo struct{ Start, End int64 }

// PartitionInfo returns the offsets of a partition.
func (d *Depot) PartitionInfo(ctx context.Context, partition int) (PartitionInfo, error) {
	if err := d.c.usable(ctx); err != nil {
		return PartitionInfo{}, err
	}
	o, err := d.c.c.PartitionInfo(ctx, d.module, d.name, partition)
	return PartitionInfo{o.Start, o.End}, err
}

// Read returns the records of a partition with from ≤ offset < to. Outside of the offsets that
// are there it is ErrOffset.
func (d *Depot) Read(ctx context.Context, partition int, from, to int64) ([]any, error) {
	if err := d.c.usable(ctx); err != nil {
		return nil, err
	}
	vs, err := d.c.c.Read(ctx, d.module, d.name, partition, from, to)
	return goValues(vs), err
}

func goValues(vs []any) []any {
	if vs == nil {
		return nil
	}
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = value.ToGo(v)
	}
	return out
}

// PState is a handle of a PState.
type PState struct {
	c            *Cluster
	module, name string
	pkey         any
	pkeyErr      error // of the conversion of pkey
	keyed        bool
}

// PKey returns a handle that looks on the task of this key, whatever the path.
func (p *PState) PKey(k any) *PState {
	q := *p
	q.pkey, q.pkeyErr = value.From(k)
	q.keyed = true
	return &q
}

// pathAndKey compiles a path, with the key of PKey, nil without one.
func (p *PState) pathAndKey(ns []Nav) (c *path.Compiled, pkey *any, err error) {
	if c, err = compiled(ns); err != nil {
		return nil, nil, fmt.Errorf("select from %s: %w", p.name, err)
	}
	if p.keyed {
		if p.pkeyErr != nil {
			return nil, nil, fmt.Errorf("select from %s: PKey: %w", p.name, p.pkeyErr)
		}
		k := p.pkey
		pkey = &k
	}
	return c, pkey, nil
}

func (p *PState) selected(ctx context.Context, ns []Nav) ([]any, error) {
	if err := p.c.usable(ctx); err != nil {
		return nil, err
	}
	c, pkey, err := p.pathAndKey(ns)
	if err != nil {
		return nil, err
	}
	return p.c.c.Select(ctx, p.module, p.name, c, pkey)
}

// Select returns every value that the path visits, in order, as committed. Without PKey the path
// begins with Key, or the PState has one partition; else it is ErrUnroutable. A path that cannot
// be followed, or visits a whole subindexed structure, is an error, too.
//
//	counts, err := cluster.PState("Words", "$$counts").Select(ctx, Key("hello"), MapVals)
func (p *PState) Select(ctx context.Context, path ...Nav) ([]any, error) {
	vs, err := p.selected(ctx, path)
	return goValues(vs), err
}

// SelectOne returns the one value that the path visits; without one, or with several, it is
// ErrNotOne.
//
//	count, err := cluster.PState("Words", "$$counts").SelectOne(ctx, Key("hello"))
func (p *PState) SelectOne(ctx context.Context, path ...Nav) (any, error) {
	v, err := p.one(ctx, path)
	return value.ToGo(v), err
}

func (p *PState) one(ctx context.Context, path []Nav) (any, error) {
	vs, err := p.selected(ctx, path)
	if err != nil {
		return nil, err
	}
	return only(p.name, vs)
}

func only(name string, vs []any) (any, error) {
	if len(vs) != 1 {
		return nil, fmt.Errorf("select one from %s: the path visits %d values: %w", name, len(vs), ErrNotOne)
	}
	return vs[0], nil
}

// SelectInto stores the one value that the path visits where dst points, converted to its type,
// which is a *ConvertError when it does not fit. A field of a struct that the value lacks becomes
// zero if the value could have it. Other fields keep their values, as does dst after an error.
func (p *PState) SelectInto(ctx context.Context, dst any, path ...Nav) error {
	v, err := p.one(ctx, path)
	if err != nil {
		return err
	}
	return p.decode(ctx, "SelectInto", v, dst, path)
}
