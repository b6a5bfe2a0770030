package torture

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
)

// An operation is an administrative command, such as updating, scaling or backing up a module. A failed attempt does
// not fail the test, because a failover is allowed to interrupt an operation.
type operation struct {
	what, module string
	do           func(ctx context.Context) error
	// check, if not nil, examines the result after the operation has succeeded.
	check func(ctx context.Context) error
	// optional lets the test give up on the operation after maxFailovers attempts have been interrupted by a failover.
	optional bool
}

// leaderChanged matches the error returned when a failover interrupts scaling. On a busy machine, this can happen even
// without an injected fault.
var leaderChanged = regexp.MustCompile(`changed its leader|leader changed`)

// otherLayouts lists the {threads, workers} pairs that a module is scaled to. Scaling to any of them moves tasks
// between workers.
var otherLayouts = [][2]int{{1, 1}, {4, 1}, {4, 2}, {3, 3}}

func (r *run) operator() *deploy.Cluster {
	return &deploy.Cluster{Opened: r.clients[0], Stdout: io.Discard}
}

// newOperation returns an administrative operation of the given kind: "update", "fail-update", "scale" or "backup".
func (r *run) newOperation(s step, kind, module string) operation {
	switch kind {
	case scale:
		to := pick(s.random, otherLayouts)
		o := r.scaleOperation(module, to[0], to[1], r.instance(module).Replication)
		o.optional = true
		return o
	case failUpdate:
		return r.failingUpdate(s, module)
	case backUp:
		return r.backupOperation(module)
	}
	return operation{what: "update " + module, module: module, do: func(ctx context.Context) error {
		source, err := sourceOf(module)
		if err == nil {
			_, _, err = r.operator().Update(ctx, &deploy.Code{Source: source}, nil)
		}
		return err
	}}
}

func (r *run) scaleOperation(module string, threads, workers, factor int) operation {
	return operation{
		what: fmt.Sprintf("scale %s to threads %d, workers %d, factor %d", module, threads, workers, factor), module: module,
		do: func(ctx context.Context) error {
			_, err := r.operator().Scale(ctx, module, deploy.Launched{Threads: threads, Workers: workers, Replication: factor})
			return err
		},
	}
}

// maxFailovers is the number of times that a failover may interrupt an optional operation before the test gives up on
// that operation.
const maxFailovers = 3

// runOperation retries o until it succeeds, and then waits for the cluster to be healthy. The first attempt runs under
// extra load, from a burst of large records.
func (r *run) runOperation(ctx context.Context, o operation) error {
	r.logf("  %s", o.what)
	stop, failovers := r.startBurst(ctx, o.module), 0
	if err := awaitWithin(ctx, 2*hangTimeout, "the operation to "+o.what, func(ctx context.Context) error {
		err := o.do(ctx)
		if stop(); err == nil || ctx.Err() != nil {
			return err
		}
		r.logf("    failed: %v", err)
		if o.optional && leaderChanged.MatchString(err.Error()) {
			if failovers++; failovers == maxFailovers {
				return nil
			}
		}
		_ = sleep(ctx, time.Second) // awaitWithin handles the cancellation of ctx
		return err
	}); err != nil {
		return err
	}
	if o.check != nil {
		if err := o.check(ctx); err != nil {
			return err
		}
	}
	return r.awaitHealthy(ctx)
}

// restoreLayout scales a module back to the standard layout and replication factor, which the faults and workloads
// expect. It does nothing if neither has changed.
func (r *run) restoreLayout(ctx context.Context, module string) error {
	if i := r.instance(module); i.Layout() == layout && i.Replication == len(nodes) {
		return nil
	}
	return r.runOperation(ctx, r.scaleOperation(module, layout.Threads, layout.Workers, len(nodes)))
}

// injectUnreplicated tests a module without replication. It lowers the replication factor to 1, injects faults, and
// then restores the factor. It injects only faults that an unreplicated module must survive.
func (r *run) injectUnreplicated(ctx context.Context, s step, module string) error {
	if err := r.runOperation(ctx, r.scaleOperation(module, layout.Threads, layout.Workers, 1)); err != nil {
		return err
	}
	faults := r.enabledFaults("kill", killAll, update, failUpdate, scale, backUp)
	for _, n := range s.random.Perm(len(faults)) {
		var err error
		switch workers := r.instance(module).Workers; faults[n] {
		case "kill":
			node := pick(s.random, workers).Node
			r.logf("  kill %s", node)
			err = r.killAndRestart(ctx, node)
		case killAll:
			r.logf("  kill all nodes")
			err = r.killAndRestart(ctx, nodes...)
		default:
			err = r.runOperation(ctx, r.newOperation(s, faults[n], module))
		}
		if err == nil {
			err = r.awaitHealthy(ctx)
		}
		if err != nil {
			return err
		}
	}
	return r.restoreLayout(ctx, module)
}

// disruptOperation undoes its fault after maxOperationWait, even if the operation has not returned yet.
const maxOperationWait = 2 * PromisedOutage

// disruptOperation impairs a node or link before or during an administrative operation, such as an update. The modules
// must keep serving while the impairment lasts. The operation may fail, but it must not hang once the impairment has
// ended.
func (r *run) disruptOperation(ctx context.Context, s step, leader string, o operation) error {
	node, peer := r.chooseVictims(s, leader)
	fault, offset := r.randomImpairment(s), time.Duration(s.random.Int64N(int64(2*time.Second)))
	operating, cancel := context.WithCancel(ctx)
	var operator sync.WaitGroup
	defer operator.Wait()
	defer cancel()
	var returned, succeeded atomic.Bool
	operationDelay, impairmentDelay := offset, time.Duration(0)
	if s.random.IntN(3) > 0 {
		operationDelay, impairmentDelay = 0, offset
	}
	operator.Go(func() {
		defer returned.Store(true)
		if sleep(operating, operationDelay) != nil {
			return
		}
		r.logf("  %s", o.what)
		err := o.do(operating)
		if succeeded.Store(err == nil); err != nil && operating.Err() == nil {
			r.logf("    failed: %v", err)
		}
	})
	if err := sleep(ctx, impairmentDelay); err != nil {
		return err
	}
	began, inHoldTime, mayWait := time.Now(), trueFor(s.holdTime()), trueFor(maxOperationWait)
	undo, err := r.impair(ctx, s, fault, node, peer)
	if err == nil {
		err = r.requireService(ctx, s.fault, began, func() bool {
			return inHoldTime() || !returned.Load() && mayWait()
		})
	}
	if err == nil {
		err = undo()
	}
	if err == nil {
		err = await(ctx, "the operation to "+o.what, func(context.Context) error {
			if !returned.Load() {
				return errors.New("it has not returned")
			}
			return nil
		})
	}
	if err == nil && o.check != nil && succeeded.Load() {
		err = o.check(ctx)
	}
	if err == nil {
		err = r.awaitHealthy(ctx)
	}
	if err != nil {
		return err
	}
	return r.restoreLayout(ctx, o.module)
}
