package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Hindered is a topology that fails now: its records are tried again, and others may wait for them.
type Hindered struct {
	Topology string
	Records  int64 // that are not processed
	Why      *task.Failure
}

// Hindered returns the topologies that fail now. It waits about so long at most for a thread that does not answer.
// Simulations go on as if nobody had asked.
func (c *Cluster) Hindered(within time.Duration) []Hindered {
	end := time.Now().Add(within)
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	passes := passing(c.sched.InjectedFault())
	var out []Hindered
	modules := *c.modules.Load()
	inspect := inspector(modules, end)
	for _, name := range slices.Sorted(maps.Keys(modules)) {
		p := modules[name].prog
		sums := make([]task.TopologyStats, len(p.Streams)+len(p.Microbatches)) // queries come behind them
		for _, t := range modules[name].pool.Stats(time.Until(end)) {
			for i := range min(len(sums), len(t.Topologies)) {
				sums[i].Plus(&t.Topologies[i])
			}
		}
		for i, sum := range sums {
			if sum.Failing == 0 {
				continue
			}
			h := Hindered{Records: sum.Behind}
			if i < len(p.Streams) {
				h.Topology, h.Records = p.Streams[i].Name, max(sum.Behind, int64(sum.Failing)) // those of mirrors are elsewhere
				h.Why = inspect.whyStream(ctx, name, h.Topology, passes)
			} else {
				h.Topology = p.Microbatches[i-len(p.Streams)].Name
				leads, _ := inspect.Leads(ctx, name, h.Topology)
				h.Why = leads.Why
			}
			if h.Why != nil && !passes(h.Why) { // else it goes on, or has gone on meanwhile
				out = append(out, h)
			}
		}
	}
	return out
}

// whyStream is why a stream topology fails: what failed by itself, rather than with another record or for what passes.
func (c *Router) whyStream(
	ctx context.Context, module, topology string, passes func(f *task.Failure) bool,
) (why *task.Failure) {
	records, _ := c.Failing(ctx, module, topology)
	for _, r := range records {
		if why == nil || why.Cause == task.CauseBatch || passes(why) {
			why = r.Why
		}
	}
	return why
}

// passing returns what reports whether a failure says nothing about the next attempt: a worker has died, or a message
// was lost that a simulation loses once.
func passing(lossy bool) func(f *task.Failure) bool {
	return func(f *task.Failure) bool {
		return f.Cause == task.CauseDied || lossy && (f.Cause == task.CauseTimeout || f.Cause == task.CauseBatch)
	}
}

// inspector returns a client whose read-only calls do not affect a simulation. It waits in real time, so that it runs
// no turns.
func inspector(modules map[string]*running, deadline time.Time) *Router {
	routes := map[string]*running{}
	for name, r := range modules {
		routes[name] = &running{prog: r.prog, sender: r.pool.Inspector(deadline)}
	}
	out := NewRouter(nil)
	out.modules.Store(&routes)
	return out
}

// stream finds a stream topology of a module.
func (c *Router) stream(ctx context.Context, module, name string) (*running, int, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, 0, err
	}
	i, err := r.streamAt(module, name)
	return r, i, err
}

func (r *running) streamAt(module, name string) (int, error) {
	var names []string
	for i, s := range r.prog.Streams {
		if s.Name == name {
			return i, nil
		}
		names = append(names, s.Name)
	}
	return 0, notFound(module, "stream topology", name, names)
}

// sourceAt finds the source of a topology by its depot and its ID.
func (r *running) sourceAt(stream int, depot, id string) (int, error) {
	s := r.prog.Streams[stream]
	for n, src := range s.Sources {
		if r.prog.Depots[src.Depot].Name == depot && src.ID == id {
			return n, nil
		}
	}
	return 0, fmt.Errorf("topology %s has no source on %s with ID %q (%w)", s.Name, depot, id, ErrObjectNotFound)
}

// Failing implements Client.
func (c *Router) Failing(ctx context.Context, module, topology string) ([]task.FailingRecord, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	out, errs, err := c.FailingOn(ctx, module, topology, upTo(r.prog.Tasks))
	if err := cmp.Or(append(errs, err)...); err != nil {
		return nil, err
	}
	return out, nil
}

// FailingOn returns the records that fail on some tasks, and of each of these the error, nil of one that has answered.
func (c *Router) FailingOn(
	ctx context.Context, module, topology string, tasks []int,
) (out []task.FailingRecord, errs []error, err error) {
	r, s, err := c.stream(ctx, module, topology)
	if err != nil {
		return nil, nil, err
	}
	answers, errs := c.fanOut(ctx, r, len(tasks), func(i int, to task.Reply) task.Message {
		return &task.Failing{Task: tasks[i], Stream: s, Reply: to}
	})
	for _, v := range answers {
		some, _ := v.([]task.FailingRecord)
		out = append(out, some...)
	}
	return out, errs, nil
}

// Skip implements Client.
func (c *Router) Skip(
	ctx context.Context, module, topology, depot, source string, partition int, offset int64,
) error {
	r, i, err := c.stream(ctx, module, topology)
	if err != nil {
		return err
	}
	n, err := r.sourceAt(i, depot, source)
	if err != nil {
		return err
	}
	// The partitions of a mirror are the other module's.
	if r.prog.Depots[r.prog.Streams[i].Sources[n].Depot].Mirror == nil {
		if _, _, err := c.depotPartition(ctx, module, depot, partition); err != nil {
			return err
		}
	}
	f := task.NewFuture()
	r.sender.Send(&task.Skip{
		Task: partition % r.prog.Tasks, Stream: i, Source: n, Partition: partition, Offset: offset, Reply: f,
	})
	_, err = c.wait(ctx, f)
	return err
}
