package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Client is what a program outside of modules does with a cluster, wherever that runs.
type Client interface {
	Launch(ctx context.Context, m *Module, l Launch) error
	Update(ctx context.Context, m *Module, del []string) error
	// Migrations tells how far the migrations of a module have come.
	Migrations(ctx context.Context, module string) ([]Migrating, error)
	Destroy(ctx context.Context, module string) error
	Modules(ctx context.Context) ([]string, error)
	// Append starts an append; its answer is a task.Acks. The error is one that is known before
	// the record leaves.
	Append(module, depot string, v any, level task.AckLevel) (Pending, error)
	// AppendContext is like Append, but the record is not sent after ctx has ended.
	AppendContext(ctx context.Context, module, depot string, v any, level task.AckLevel) (Pending, error)
	// Schema returns the schema of a PState. It is nil if the module's workers do not report it.
	Schema(ctx context.Context, module, name string) (*pstate.Schema, error)
	DepotInfo(ctx context.Context, module, depot string) (partitions int, err error)
	PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error)
	Read(ctx context.Context, module, depot string, partition int, from, to int64) ([]any, error)
	// Select follows a path on the task of pkey, or without one on that of the leading key.
	Select(ctx context.Context, module, pstate string, p *path.Compiled, pkey *any) ([]any, error)
	// Watch follows the one value that a path visits: feed gets task.Updates, and at the end an
	// error. It returns when feed has the first.
	Watch(ctx context.Context, module, pstate string, p *path.Compiled, pkey *any, feed task.Reply) (Watching, error)
	// Failing returns the records that a stream topology tries again, by partition and offset.
	Failing(ctx context.Context, module, topology string) ([]task.FailingRecord, error)
	// Skip counts one of them as processed; source is its FailingRecord's.
	Skip(ctx context.Context, module, topology, depot, source string, partition int, offset int64) error
	// Invoke asks a query topology.
	Invoke(ctx context.Context, module, query string, args []any) (any, error)
	// WaitForMicrobatch waits until a microbatch topology has processed so many records in all.
	WaitForMicrobatch(ctx context.Context, module, topology string, records int64) error
	// PauseMicrobatch stops a microbatch topology after what it is doing, or lets it go on.
	PauseMicrobatch(ctx context.Context, module, topology string, on bool) error
	// Progress tells how far a microbatch topology has come, by task.
	Progress(ctx context.Context, module, topology string) ([]task.Progressed, error)
	// SetOption sets a dynamic option, also for later launches. Target is "" for the module, or the name
	// of a depot or topology.
	SetOption(ctx context.Context, module, target, option string, v any) error
	Close() error
}

// Watching is a value that is followed.
type Watching interface {
	// Resync asks for the whole value.
	Resync()
	// Close ends it without another answer.
	Close()
	// Stale reports whether the task is out of reach, or has not answered since it was reached again.
	Stale() bool
}

var _ Client = (*Cluster)(nil)

// Pending is an answer that is on its way.
type Pending interface {
	Wait(ctx context.Context) (any, error)
	// GiveUp says that nobody waits any more: what has not left yet, for want of a worker, stays here.
	GiveUp()
}

// depot finds a depot of a module.
func (c *Router) depot(ctx context.Context, module, name string) (*running, int, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, 0, err
	}
	i, err := r.depotAt(module, name)
	return r, i, err
}

func (r *running) depotAt(module, name string) (int, error) {
	i := slices.IndexFunc(r.prog.Depots, func(d task.Depot) bool { return d.Name == name })
	if i < 0 {
		return 0, notFound(module, "depot", name, namesOf(r.prog.Depots, func(d task.Depot) string { return d.Name }))
	}
	if d := r.prog.Depots[i]; d.Mirror != nil {
		return 0, mirrorError(name, module, d.Mirror)
	}
	return i, nil
}

func (r *running) pstateAt(module, name string) (int, error) {
	i := slices.IndexFunc(r.prog.PStates, func(s task.PState) bool { return s.Name == name })
	if i < 0 {
		return 0, notFound(module, "PState", name, namesOf(r.prog.PStates, func(s task.PState) string { return s.Name }))
	}
	if s := r.prog.PStates[i]; s.Mirror != nil {
		return 0, mirrorError(name, module, s.Mirror)
	}
	return i, nil
}

// namesOf are the names of objects, for the error that says which there are.
func namesOf[T any](objects []T, name func(T) string) []string {
	var out []string
	for _, o := range objects {
		out = append(out, name(o))
	}
	return out
}

// mirrorError sends a client to the module that has the object.
func mirrorError(name, module string, m *task.Mirror) error {
	return fmt.Errorf("%s in module %s is a mirror, which clients cannot use (%w): use the original, %s in module "+
		"%s", name, module, ErrObjectNotFound,
		m.Object, m.Module)
}

func notFound(module, what, name string, names []string) error {
	s := fmt.Sprintf("module %s has no %s %s", module, what, name)
	const listed = 10
	if like := near.Name(name, names); like != "" {
		s += fmt.Sprintf("; did you mean %s?", like)
	} else if len(names) > listed {
		s += fmt.Sprintf("; available: %s and %d more", strings.Join(names[:listed], ", "), len(names)-listed)
	} else if len(names) > 0 {
		s += "; available: " + strings.Join(names, ", ")
	}
	return notFoundCodes[what].About(name).Errorf("%s (%w)", s, ErrObjectNotFound)
}

var notFoundCodes = map[string]errcode.Code{
	"depot": errcode.NoDepot, "PState": errcode.NoPState, "query topology": errcode.NoQuery,
}

// Schema implements Client.
func (c *Router) Schema(ctx context.Context, module, name string) (*pstate.Schema, error) {
	r, i, err := c.pstatePartition(ctx, module, name, 0)
	if err != nil {
		return nil, err
	}
	return r.prog.PStates[i].Schema, nil
}

// Append implements Client.
func (c *Router) Append(module, name string, v any, level task.AckLevel) (Pending, error) {
	return c.AppendContext(context.Background(), module, name, v, level)
}

// AppendContext implements Client: the partitioner runs here, unless it needs the module's process or a migration.
func (c *Router) AppendContext(ctx context.Context, module, name string, v any, level task.AckLevel) (Pending, error) {
	return c.appendTo(ctx, module, name, v, level, anyPartition)
}

const anyPartition = -1

// appendTo is AppendContext, but lets the caller choose the partition of a depot that has no partitioner.
func (c *Router) appendTo(
	ctx context.Context, module, name string, v any, level task.AckLevel, partition int,
) (Pending, error) {
	r, err := c.await(ctx, module)
	if err != nil && r != nil { // its workers cannot be reached
		return nil, fmt.Errorf("%w: %w", task.ErrNotStored, err)
	} else if err != nil {
		return nil, err
	}
	a := &pendingAppend{c: c}
	if level != task.NoAck { // with NoAck, the call succeeds now, so the end of its context must not drop the record
		a.ctx = ctx
	}
	a.m = task.Append{Value: v, Level: level, Reply: a}
	m, _, err := c.address(r, module, name, &a.m)
	if err != nil {
		return nil, err
	}
	if partition != anyPartition && r.prog.Depots[a.m.Depot].IsRandom() {
		a.m.Task = partition
	}
	r.sender.Send(m)
	return a, nil
}

// address checks an append to the named depot, and returns the message that takes it to its partition, and the
// record's size.
func (c *Router) address(r *running, module, name string, a *task.Append) (m task.Message, size int, err error) {
	if a.Depot, err = r.depotAt(module, name); err != nil {
		return nil, 0, err
	}
	d := &r.prog.Depots[a.Depot]
	if d.Every > 0 {
		return nil, 0, fmt.Errorf("append to %s: %w: it is a tick depot", name, ErrDisallowed)
	}
	if d.Disallow {
		return nil, 0, fmt.Errorf("append to %s: %w: only topologies can append to it", name, ErrDisallowed)
	}
	if size, err = value.SentSize(a.Value); err != nil {
		return nil, 0, fmt.Errorf("append to %s: %w", name, err)
	}
	if d.IsRandom() {
		a.Task = c.intN(r.prog.Tasks)
	}
	if m, err = r.prog.Address(a); err != nil {
		return nil, 0, fmt.Errorf("append to %s: %w", name, err)
	}
	return m, size, nil
}

// DepotInfo implements Client.
func (c *Router) DepotInfo(ctx context.Context, module, name string) (int, error) {
	r, i, err := c.depot(ctx, module, name)
	if err != nil {
		return 0, err
	}
	return r.prog.Partitions(r.prog.Depots[i].Global), nil
}

// depotPartition finds a partition of a depot.
func (c *Router) depotPartition(ctx context.Context, module, name string, partition int) (*running, int, error) {
	r, i, err := c.depot(ctx, module, name)
	if err != nil {
		return nil, 0, err
	}
	if r.prog.Depots[i].Every > 0 {
		return nil, 0, fmt.Errorf("%s is a tick depot and stores no records (%w)", name, ErrObjectNotFound)
	}
	if n := r.prog.Partitions(r.prog.Depots[i].Global); partition < 0 || partition >= n {
		return nil, 0, fmt.Errorf("%s has no partition %[3]d: its partitions are 0 to %[2]d (%[4]w)",
			name, n-1, partition, ErrObjectNotFound)
	}
	return r, i, nil
}

// PartitionInfo implements Client.
func (c *Router) PartitionInfo(
	ctx context.Context, module, name string, partition int,
) (task.Offsets, error) {
	r, i, err := c.depotPartition(ctx, module, name, partition)
	if err != nil {
		return task.Offsets{}, err
	}
	f := task.NewFuture()
	r.sender.Send(&task.Info{Task: partition, Depot: i, Reply: f, Overtakes: true})
	v, err := c.wait(ctx, f)
	if err != nil {
		return task.Offsets{}, err
	}
	return v.(task.Offsets), nil
}

// Read implements Client.
func (c *Router) Read(
	ctx context.Context, module, name string, partition int, from, to int64,
) ([]any, error) {
	r, i, err := c.depotPartition(ctx, module, name, partition)
	if err != nil {
		return nil, err
	}
	f := task.NewFuture()
	r.sender.Send(&task.Read{Task: partition, Depot: i, From: from, To: to, Reply: f})
	v, err := c.wait(ctx, f)
	if err != nil {
		return nil, err
	}
	records := v.([]depot.Record)
	out := make([]any, len(records))
	for i, rec := range records {
		out[i] = rec.Value
	}
	return out, nil
}

// spot is where a path has to be followed.
type spot struct {
	r        *running
	pstate   int
	task     int
	key      any // where the task depends on code that is not here
	byModule bool
}

// readable finds a PState that clients may read, and the task on which a path has to be followed:
// that of pkey, or without one that of the leading key.
func (c *Router) readable(ctx context.Context, module, name string, p *path.Compiled, pkey *any) (at spot, err error) {
	if at.r, err = c.await(ctx, module); err != nil {
		return at, err
	}
	if at.pstate, err = at.r.pstateAt(module, name); err != nil {
		return at, err
	}
	def := at.r.prog.PStates[at.pstate]
	if def.Private {
		return at, privateError(name)
	}
	if err = checkSent(p.Nav()); err == nil {
		err = at.route(def, p, pkey)
	}
	if err != nil {
		return at, fmt.Errorf("select from %s: %w", name, err)
	}
	return at, nil
}

// checkSent refuses a path with arguments that may not be sent.
func checkSent(p []path.Nav) error {
	for i := range p {
		for _, a := range p[i].Args {
			if err := value.CheckSent(a); err != nil {
				return fmt.Errorf("argument of %s: %w", path.Brief(p[i:i+1]), err)
			}
		}
		for _, inner := range p[i].Paths {
			if err := checkSent(inner); err != nil {
				return err
			}
		}
	}
	return nil
}

// Select implements Client.
func (c *Router) Select(
	ctx context.Context, module, name string, p *path.Compiled, pkey *any,
) ([]any, error) {
	at, err := c.readable(ctx, module, name, p, pkey)
	if err != nil {
		return nil, err
	}
	vs, err := c.selectAt(ctx, name, at, p)
	if report := task.OnVisit.Load(); report != nil && err == nil {
		(*report)(task.Visit{
			Program: at.r.prog, PState: at.pstate, Task: at.task, Path: p.Nav(), Client: true,
			Routed: pkey == nil && !at.byModule,
		})
	}
	return vs, err
}

// SelectOn follows a path on one partition of a PState, wherever the keys in it would lead a Select.
func (c *Router) SelectOn(
	ctx context.Context, module, name string, partition int, p *path.Compiled,
) ([]any, error) {
	r, i, err := c.pstatePartition(ctx, module, name, partition)
	if err == nil {
		err = checkSent(p.Nav())
	}
	if err != nil {
		return nil, err
	}
	return c.selectAt(ctx, name, spot{r: r, pstate: i, task: partition}, p)
}

func (c *Router) selectAt(ctx context.Context, name string, at spot, p *path.Compiled) ([]any, error) {
	there, here, err := at.r.prog.Divide(p)
	if err == nil {
		err = ctx.Err() // Send may run the read on this goroutine, and then Wait does not look at ctx
	}
	if err != nil {
		return nil, fmt.Errorf("select from %s: %w", name, err)
	}
	f := task.NewFuture()
	m := &task.Select{Task: at.task, PState: at.pstate, Path: there, Reply: f}
	if at.byModule {
		at.r.sender.Send(&task.Route{Task: at.routingTask(), Message: m, Key: at.key})
	} else {
		at.r.sender.Send(m)
	}
	v, err := c.wait(ctx, f)
	vs, _ := v.([]any)
	if err == nil && here != nil {
		vs, err = at.r.prog.SelectOnClient(here, vs, at.task, task.ClientEnv{
			NowMillis: c.sched.NowMillis, NewUUID: func() any { return uuid.Must(uuid.NewV7()) }, Print: c.print,
		})
	}
	if err != nil {
		return nil, fmt.Errorf("select from %s: %w", name, err)
	}
	return vs, nil
}

// routingTask is the task that finds a key where that takes the module's code.
func (at *spot) routingTask() int { return at.pstate % at.r.prog.Tasks }

// route finds the task whose partition a path has to be followed on.
func (at *spot) route(def task.PState, p *path.Compiled, pkey *any) (err error) {
	defer func() { // of a key partitioner that panics
		if r := recover(); r != nil {
			err = dataflow.PanicError(r)
		}
	}()
	n := at.r.prog.Partitions(def.Global)
	if n == 1 {
		return nil
	}
	nav := p.Nav()
	switch {
	case pkey != nil:
		at.key = *pkey
	case len(nav) > 0 && nav[0].Name == "Key":
		at.key = nav[0].Args[0]
	default:
		return fmt.Errorf("%w: the PState has %d partitions, and %s does not start with Key; start the path with Key, or "+
			"choose a partition with PKey", ErrUnroutable, n, pathName(nav))
	}
	if at.byModule = def.Routed; !at.byModule {
		at.task, err = def.TaskOf(n, at.key)
	}
	return err
}

func pathName(nav []path.Nav) string {
	if len(nav) == 0 {
		return "the empty path"
	}
	return "the path " + path.Brief(nav)
}
