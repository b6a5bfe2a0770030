package rama

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// StreamTopology processes records individually, within milliseconds and at least once.
type StreamTopology struct{ declared }

// MicrobatchTopology processes new records in batches, exactly once. A microbatch's writes become
// visible when it has finished on all tasks.
type MicrobatchTopology struct{ declared }

// declared holds the fields that are common to StreamTopology and MicrobatchTopology.
type declared struct {
	m *engine.Module
	s *engine.Topology
}

var (
	_ Topology = (*StreamTopology)(nil)
	_ Topology = (*MicrobatchTopology)(nil)
)

// Stream declares a stream topology.
//
//	topologies.Stream("count").Source("*words", "*word", ops.Println("*word"))
func (t *Topologies) Stream(name string) *StreamTopology {
	s := &engine.Topology{Name: name, At: placeOf(name)}
	t.m.Streams = append(t.m.Streams, s)
	return &StreamTopology{declared{t.m, s}}
}

// Microbatch declares a microbatch topology.
//
//	mb := topologies.Microbatch("count")
//	mb.DeclarePState("$$counts", MapSchema(String, Long))
//	mb.Source("*words", "%mb", Invoke("%mb").Out("*word"),
//		HashPartition("*word"),
//		Compound("$$counts", M{"*word": aggs.Count()}),
//	)
func (t *Topologies) Microbatch(name string) *MicrobatchTopology {
	s := &engine.Topology{Name: name, At: placeOf(name)}
	t.m.Microbatches = append(t.m.Microbatches, s)
	return &MicrobatchTopology{declared{t.m, s}}
}

// DeclarePState declares a PState that only this topology can write. The PState's name must start with $$.
//
//	s.DeclarePState("$$counts", MapSchema(String, Long))
func (t *StreamTopology) DeclarePState(name string, s Schema, opts ...Option) {
	t.pstate(name, s, opts)
}

// DeclarePState declares a PState that only this topology can write. The PState's name must start with $$.
func (t *MicrobatchTopology) DeclarePState(name string, s Schema, opts ...Option) {
	t.pstate(name, s, opts)
}

func (t declared) pstate(name string, s Schema, opts []Option) {
	p := &engine.PState{At: placeOf(name)}
	p.Name = name
	fail := func(format string, args ...any) {
		(&Setup{m: t.m}).failf(p.At, format, args...)
	}
	p.Schema = schemaIn(s)
	for _, o := range opts {
		switch o := o.(type) {
		case globalOption:
			p.Global = true
		case privateOption:
			p.Private = true
		case initialOption:
			if o.err != nil {
				fail("invalid initial value for %s: %v", name, o.err)
			}
			p.Initial = o.v
		case keyPartitionerOption:
			fn := o.fn
			p.KeyOrigin = fn
			p.KeyPartitioner = func(n int, key any) int { return fn(n, value.ToGo(key)) }
		default:
			(&Setup{m: t.m}).failf(argumentAt(o, p.At), "%s", noOption(o, "a PState"))
		}
	}
	t.s.PStates = append(t.s.PStates, p)
}

// Source runs its body once per microbatch, on task 0. The frag argument names a fragment variable, such as "%mb", that
// stands for the depot's new records. Invoke(frag) emits each record on the task that stores it.
//
//	mb.Source("*words", "%mb", Invoke("%mb").Out("*word"), ops.Println("*word"))
func (t *MicrobatchTopology) Source(depot string, frag string, body ...Stmt) {
	t.addSource(placeOf(depot), SourceOptions{Depot: depot}, frag, body)
}

// SourceWith is like Source, but takes options. Retry and AckReturnAgg are not allowed, because they apply only to
// stream topologies. A failed microbatch is always retried as a whole, until it succeeds.
func (t *MicrobatchTopology) SourceWith(o SourceOptions, frag string, body ...Stmt) {
	t.addSource(placeOf(o.Depot), o, frag, body)
}

func (t *MicrobatchTopology) addSource(at dataflow.Pos, o SourceOptions, frag string, body []Stmt) {
	fail := func(format string, args ...any) {
		(&Setup{m: t.m}).failf(at, "source on %s: %w", o.Depot, fmt.Errorf(format, args...))
	}
	if !strings.HasPrefix(frag, "%") || !dataflow.IsVar(frag) {
		frag = "%" + strings.TrimLeft(frag, "*$%")
		fail("%w", errcode.BadMicrobatchBinding.Errorf("a microbatch source binds a whole batch of records, so it needs a "+
			"fragment variable (a name that starts with %%); use Invoke(%q).Out(...) to emit each record of the batch", frag))
	}
	if o.Retry != (Retry{}) {
		fail("Retry applies only to stream topologies: a failed microbatch is always retried as a whole until it succeeds")
	}
	if o.AckReturnAgg != nil {
		fail("AckReturnAgg applies only to stream topologies: appends do not wait for microbatches")
	}
	o.Retry, o.AckReturnAgg = Retry{}, nil
	t.source(at, o, frag, body)
}

// MicrobatchInfo describes the progress of a microbatch topology.
type MicrobatchInfo struct {
	// ID identifies the last completed microbatch, or is 0 if none has completed. Records is the
	// total number of records processed.
	ID, Records int64
	Paused      bool
	// Failed is the number of failed attempts since the last completed microbatch. The "Why" field is the error of the
	// latest failed attempt, or nil.
	Failed int
	Why    *TopologyError
	// Waiting is the number of unprocessed records, and Delay is the age of the oldest one.
	Waiting int64
	Delay   time.Duration
	// Partitions lists the progress in each partition of the source depots.
	Partitions []MicrobatchPartition
}

// MicrobatchPartition is the progress of a microbatch topology in one depot partition. Next is the
// offset of the first unprocessed record, and End is the offset after the last record. Source is
// the source's ID, or "" if it has none.
type MicrobatchPartition struct {
	Depot, Source string
	Partition     int
	Next, End     int64
}

// MicrobatchInfo returns the progress of a microbatch topology.
func (c *Cluster) MicrobatchInfo(ctx context.Context, module, topology string) (MicrobatchInfo, error) {
	var out MicrobatchInfo
	if c.err != nil {
		return out, c.err
	}
	tasks, err := c.c.Progress(ctx, module, topology)
	if err != nil {
		return out, err
	}
	runner := tasks[0]
	out.ID, out.Records, out.Paused = runner.Decided, runner.Records, runner.Paused
	out.Failed, out.Why = runner.Tries, runner.Why
	for _, t := range tasks {
		for _, s := range t.Sources {
			out.Partitions = append(out.Partitions, MicrobatchPartition{s.Depot, s.Source, s.Partition, s.Next, s.End})
			out.Waiting += s.End - s.Next
			out.Delay = max(out.Delay, time.Duration(s.Waits)*time.Millisecond)
		}
	}
	return out, nil
}

// WaitForMicrobatch waits until a microbatch topology has processed a total of n records, counted
// across all its depots since its first launch.
//
//	err := cluster.WaitForMicrobatch(ctx, "Words", "count", 10)
func (c *Cluster) WaitForMicrobatch(ctx context.Context, module, topology string, n int) error {
	if c.err != nil {
		return c.err
	}
	return c.c.WaitForMicrobatch(ctx, module, topology, int64(n))
}

// PauseMicrobatch pauses a microbatch topology and waits for the current microbatch to finish. The
// topology stays paused, even after a relaunch, until ResumeMicrobatch is called.
func (c *Cluster) PauseMicrobatch(ctx context.Context, module, topology string) error {
	if err := c.changeable(); err != nil {
		return err
	}
	return c.c.PauseMicrobatch(ctx, module, topology, true)
}

// ResumeMicrobatch resumes a paused microbatch topology, which then processes its backlog.
func (c *Cluster) ResumeMicrobatch(ctx context.Context, module, topology string) error {
	if err := c.changeable(); err != nil {
		return err
	}
	return c.c.PauseMicrobatch(ctx, module, topology, false)
}
