package scenario

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Any stands for a part of a result that differs between runs.
var Any any = value.NewRecord(value.RecordTypeOf("scenario.Any"))

const (
	// replays is the number of further runs. A result that is the same in half of all runs by chance, such as the task
	// of a key in a module with two tasks, is then overlooked once in 4,096 times.
	replays = 12
	// settleMillis is the simulated time that topologies get to catch up: several microbatches.
	settleMillis = 1000
	// clockShiftMillis separates the clocks of the replays. It is no whole number of seconds, minutes, days or years.
	clockShiftMillis = 40_000_123_457

	varies = "depends on the hash function, the clock, the timing or a generated ID"
)

// Generalize repeats the calls on one cluster as a test would, each time with another hash function, clock and seed. It
// replaces whatever differs from the recorded results with Any. No other cluster may be running in the process.
func Generalize(ctx context.Context, calls []*Call) error {
	defer func() { value.HashSalt = "" }()
	failures := make([]int, len(calls))
	for n := range replays {
		value.HashSalt = fmt.Sprint(n)
		if err := replay(ctx, calls, n, failures); err != nil {
			return err
		}
	}
	for i, c := range calls {
		switch always := failures[i] == replays; {
		case c.Omitted:
		case always && (c.Kind == Append && c.Result == Any || c.isRead() && c.Failed):
			c.Failed = true
		case failures[i] > 0 || c.Failed:
			c.omit("because its success " + varies)
		case c.isRead() && (c.Result == Any || value.Equal(c.Result, value.NewList(Any))):
			c.omit("because its result " + varies)
		}
	}
	return nil
}

// replay is run number n of Generalize. It counts the failures of each call.
func replay(ctx context.Context, calls []*Call, n int, failures []int) error {
	seed := uint64(n + 2)
	sim := sched.NewSim(seed)
	sim.Skip(int64(n+1) * clockShiftMillis)
	defer runenv.Set(runenv.Set(runenv.Settings{Stdout: io.Discard, Seed: seed, ReplayClock: sim.NowMillis}))
	cluster, err := engine.New(engine.Config{Seed: seed, Scheduler: sim, Print: func(string) {}})
	if err != nil {
		return err
	}
	settled := false
	for i, c := range calls {
		if c.Omitted {
			continue
		}
		if c.Kind != Append && !settled {
			sim.Advance(settleMillis)
		}
		settled = c.isRead()
		sim.Skip(int64(n * n)) // calls take time on a real cluster
		result, err := c.repeat(ctx, cluster, sim)
		if err != nil {
			failures[i]++
		} else if shared := common(c.Result, result); !value.Equal(shared, c.Result) {
			c.Result, c.Caveat = shared, fmt.Sprintf("a part of the result of %v, which %s", c, varies)
		}
	}
	return errors.Join(ctx.Err(), cluster.Close())
}

func (c *Call) repeat(ctx context.Context, cluster *engine.Cluster, sim *sched.Sim) (any, error) {
	switch c.Kind {
	case Launch:
		return nil, cluster.Launch(ctx, c.Definition, engine.Launch{Tasks: c.Layout.Tasks, Threads: c.Layout.Threads})
	case Update:
		var deleted []string
		for _, name := range c.Args {
			deleted = append(deleted, name.(string))
		}
		return nil, cluster.Update(ctx, c.Definition, deleted)
	case Destroy:
		return nil, cluster.Destroy(ctx, c.Module)
	case Append:
		p, err := cluster.AppendContext(ctx, c.Module, c.Object, c.Args[0], task.FullAck)
		if err != nil {
			return nil, err
		}
		answer, err := p.Wait(ctx)
		return ackMap(answer), err
	case Select:
		var pkey *any
		if len(c.Args) > 0 {
			pkey = &c.Args[0]
		}
		vs, err := cluster.Select(ctx, c.Module, c.Object, c.Path, pkey)
		return value.NewList(vs...), err
	case Invoke:
		return cluster.Invoke(ctx, c.Module, c.Object, slices.Clone(c.Args))
	case Wait: // WaitForMicrobatch would not return if this run has fewer records
		for last := int64(-1); ; sim.Advance(settleMillis) {
			progress, err := cluster.Leads(ctx, c.Module, c.Object)
			if err != nil || progress.Records >= c.Args[0].(int64) {
				return nil, err
			}
			if progress.Records == last {
				return nil, errors.New("the topology has stopped making progress")
			}
			last = progress.Records
		}
	}
	return nil, cluster.PauseMicrobatch(ctx, c.Module, c.Object, c.Kind == Pause)
}

// common returns what two values have in common, with Any where they differ.
func common(a, b any) any {
	if a == Any || value.Equal(a, b) {
		return a
	}
	switch x := a.(type) {
	case *value.List:
		if y, ok := b.(*value.List); ok && x.Len() == y.Len() {
			elems := make([]any, x.Len())
			for i := range elems {
				elems[i] = common(x.At(i), y.At(i))
			}
			return value.NewList(elems...)
		}
	case *value.Map:
		if y, ok := b.(*value.Map); ok && x.Len() == y.Len() {
			for k, v := range y.All() {
				own, ok := x.Get(k)
				if !ok {
					return Any
				}
				x = x.Set(k, common(own, v))
			}
			return x
		}
	case *value.Record:
		if y, ok := b.(*value.Record); ok && value.TypeOf(x) == value.TypeOf(y) {
			for i := range value.TypeOf(x).Fields {
				x = x.SetAt(i, common(x.At(i), y.At(i)))
			}
			return x
		}
	}
	return Any
}
