package review

import (
	"context"
	"io"
	"math"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// recording is one run of Main.
type recording struct {
	program  *Program
	idOffset int64
	err      error

	mu       sync.Mutex // guards the fields below, and the traces
	clusters []*recorder
	gaps     []Gap
	// incomplete is set if Main has more clusters than the budget allows.
	incomplete bool
}

// record runs Main in a simulation. idOffset is added to the counters of ID generators.
func record(ctx context.Context, p *Program, idOffset int64) *recording {
	rec := &recording{program: p, idOffset: idOffset}
	defer runenv.Set(runenv.Set(runenv.Settings{
		Stdout: io.Discard, Seed: 1, Where: p.Where, Record: rec.open, Scheduler: replay.OrderedSim,
	}))
	rec.err = p.Main(ctx)
	for _, r := range rec.clusters {
		r.end("")
		_ = r.Close() // the data is in memory, and no longer needed
	}
	return rec
}

func (rec *recording) note(text string) {
	at := runenv.Where()
	rec.mu.Lock()
	defer rec.mu.Unlock()
	if !slices.ContainsFunc(rec.gaps, func(g Gap) bool { return g.Text == text }) {
		rec.gaps = append(rec.gaps, Gap{At: at, Text: text})
	}
}

func (rec *recording) open(cfg engine.Config) (*engine.Cluster, engine.Client, error) {
	if cfg.Dir != "" {
		rec.note("A review never opens an OnDisk directory, so this cluster started empty, in memory.")
		cfg.Dir = ""
	}
	r := &recorder{rec: rec, sim: cfg.Scheduler.(*sched.Sim), reads: map[string]*replay.Call{}, shapes: map[string]int{}}
	cfg.Journal = journal.NewRecorder(math.MaxInt, r.observe)
	c, err := engine.New(cfg)
	if err != nil {
		return nil, nil, err
	}
	r.Client = c
	rec.mu.Lock()
	full := len(rec.clusters) == rec.program.budget(maxClusters)
	rec.incomplete = rec.incomplete || full
	if r.ended = full; !full {
		rec.clusters = append(rec.clusters, r)
	}
	rec.mu.Unlock()
	if full {
		rec.note("Main creates many clusters. This one and the later ones were not reviewed.")
	}
	return c, r, nil
}

// recorder is the client of one of Main's clusters. It records the trace.
type recorder struct {
	engine.Client
	rec *recording
	sim *sched.Sim

	calls   []*replay.Call
	appends int                     // including those that were not recorded
	shapes  map[string]int          // the number of calls of each shape
	reads   map[string]*replay.Call // the reads since the last write, by identity
	ticks   []*replay.Call          // the ticks since the last call of Main
	ended   bool
	// version and microbatches are those of the next call.
	version, microbatches int
	// heldClock is set if Main controls the clock with a SimTime.
	heldClock bool
	// variables holds the values of Program.Variables at the first append.
	variables []*snapshot.Snapshot
	statements
}

// add records a call. If c repeats a read, as in a polling loop, add returns the earlier call instead.
func (r *recorder) add(c *replay.Call) *replay.Call {
	c.At, c.Millis = runenv.Where(), r.sim.NowMillis()
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	if r.ended {
		return c
	}
	if c.Kind == replay.UpdateCall {
		r.version++
	}
	c.Version, c.Microbatches = r.version, r.microbatches
	if !c.IsRead() {
		clear(r.reads)
	} else if earlier := r.reads[c.Identity()]; earlier != nil && (earlier.Proxy || !c.Proxy) {
		return earlier
	} else if len(r.reads) < maxCallsPerShape {
		r.reads[c.Identity()] = c
	}
	if c.IsAppend() {
		if r.appends++; r.appends == 1 {
			r.variables = r.rec.program.saveVariables()
		}
	}
	shape := c.Shape()
	if r.shapes[shape]++; r.shapes[shape] <= maxCallsPerShape {
		r.calls, r.ticks = append(r.calls, c), nil
	}
	return c
}

// observe records ticks. An idle tick is replaced by the next tick of its depot, and so is the last of a long series.
func (r *recorder) observe(e *journal.Entry) {
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	switch {
	case r.ended:
	case e.Kind == journal.Phase && e.Partition > 0:
		r.microbatches++
	case e.Kind == journal.Write && replay.Changes(e):
		for _, t := range r.ticks {
			t.Busy = true
			clear(r.reads)
		}
	case e.Kind == journal.Append && e.Why == journal.WhyTick:
		tick := &replay.Call{Kind: replay.TickCall, Object: replay.Object{Module: e.Module, Name: e.Object},
			Millis: e.Millis, Version: r.version}
		start := len(r.calls) - len(r.ticks)
		same := lists.Filter(r.ticks, func(t *replay.Call) bool { return t.Object == tick.Object })
		if n := len(same); n > 0 && (!same[n-1].Busy || n == maxTickSeries) {
			r.ticks = lists.Filter(r.ticks, func(t *replay.Call) bool { return t != same[n-1] })
		}
		r.ticks = append(r.ticks, tick)
		r.calls = append(r.calls[:start], r.ticks...)
	}
}

// end stops the recording. method names the call that cannot be replayed, if there is one.
func (r *recorder) end(method string) {
	if method != "" {
		r.rec.note("A review cannot replay " + method + ", so it ignored the cluster's later calls.")
	}
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	r.ended = true
}

// Launch implements engine.Client.
func (r *recorder) Launch(ctx context.Context, m *engine.Module, l engine.Launch) error {
	replay.OffsetCounters(m, replay.IDCounters(m), r.rec.idOffset)
	err := r.Client.Launch(ctx, m, l)
	if err == nil {
		r.heldClock = r.sim.Held()
		r.add(&replay.Call{Kind: replay.LaunchCall, Object: replay.Object{Module: m.Name}, Def: m, Tasks: l.Tasks})
	}
	if l.ReplicationFactor > 1 {
		r.rec.note("Replays run without replicas, so elections and network partitions were not tried.")
	}
	return err
}

// SetOption implements engine.Client.
func (r *recorder) SetOption(ctx context.Context, module, target, option string, v any) error {
	err := r.Client.SetOption(ctx, module, target, option, v)
	if err == nil {
		r.add(&replay.Call{Kind: replay.OptionCall, Object: replay.Object{Module: module, Name: target},
			Args: []any{option, v}})
	}
	return err
}

// AppendContext implements engine.Client.
func (r *recorder) AppendContext(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	p, err := r.Client.AppendContext(ctx, module, depot, v, level)
	if err != nil {
		r.rec.note("An append was refused: " + err.Error() + ".")
		return nil, err
	}
	c := r.add(&replay.Call{Kind: replay.AppendCall, Object: replay.Object{Module: module, Name: depot}, Args: []any{v}})
	if level != task.FullAck {
		return p, nil
	}
	return pendingAppend{p, r, c}, nil
}

type pendingAppend struct {
	engine.Pending
	r *recorder
	c *replay.Call
}

// Wait implements engine.Pending.
func (p pendingAppend) Wait(ctx context.Context) (any, error) {
	v, err := p.Pending.Wait(ctx)
	p.r.rec.mu.Lock()
	defer p.r.rec.mu.Unlock()
	last := len(p.r.calls) - len(p.r.ticks) - 1
	p.c.Result, p.c.Acked = replay.AckValues(v), last >= 0 && p.r.calls[last] == p.c
	return v, err
}

// read records a read, which f performs.
func (r *recorder) read(c *replay.Call, f func() ([]any, error)) ([]any, error) {
	recorded := r.add(c)
	// A simulation runs only during calls. Give it the time that would have passed on a real cluster.
	if !r.heldClock && !r.sim.Busy() && (recorded != c || r.rec.program.Compiled) {
		r.sim.Advance(pollMillis)
	}
	result, err := f()
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	recorded.Result = slices.Clone(result)
	return result, err
}

// pollMillis is long enough for a microbatch with the default options.
const pollMillis = 250

func newSelect(module, pstate string, p *path.Compiled, pkey *any) *replay.Call {
	c := &replay.Call{Kind: replay.SelectCall, Object: replay.Object{Module: module, Name: pstate}, Path: p}
	if pkey != nil {
		c.Args = []any{*pkey}
	}
	return c
}

// Select implements engine.Client.
func (r *recorder) Select(ctx context.Context, module, pstate string, p *path.Compiled, pkey *any) ([]any, error) {
	return r.read(newSelect(module, pstate, p, pkey), func() ([]any, error) {
		return r.Client.Select(ctx, module, pstate, p, pkey)
	})
}

// Invoke implements engine.Client.
func (r *recorder) Invoke(ctx context.Context, module, query string, args []any) (any, error) {
	c := &replay.Call{Kind: replay.QueryCall, Object: replay.Object{Module: module, Name: query}, Args: slices.Clone(args)}
	result, err := r.read(c, func() ([]any, error) {
		v, err := r.Client.Invoke(ctx, module, query, args)
		return []any{v}, err
	})
	return result[0], err
}

// Watch implements engine.Client.
func (r *recorder) Watch(
	ctx context.Context, module, pstate string, p *path.Compiled, pkey *any, feed task.Reply,
) (engine.Watching, error) {
	r.rec.note("A proxy is replayed as a select, so its diffs were not checked.")
	c := newSelect(module, pstate, p, pkey)
	c.Proxy = true
	r.add(c)
	return r.Client.Watch(ctx, module, pstate, p, pkey, feed)
}

// PauseMicrobatch implements engine.Client.
func (r *recorder) PauseMicrobatch(ctx context.Context, module, topology string, on bool) error {
	r.rec.note("Replays do not pause microbatch topologies.")
	return r.Client.PauseMicrobatch(ctx, module, topology, on)
}

// Update implements engine.Client.
func (r *recorder) Update(ctx context.Context, m *engine.Module, del []string) error {
	replay.OffsetCounters(m, replay.IDCounters(m), r.rec.idOffset)
	err := r.Client.Update(ctx, m, del)
	if err == nil {
		r.add(&replay.Call{Kind: replay.UpdateCall, Object: replay.Object{Module: m.Name}, Def: m,
			Deleted: slices.Clone(del)})
	}
	return err
}

// Destroy implements engine.Client.
func (r *recorder) Destroy(ctx context.Context, module string) error {
	r.end("Destroy")
	return r.Client.Destroy(ctx, module)
}
