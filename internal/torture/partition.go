package torture

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// quietTime is how long to wait for microbatches to finish after the clients have stopped.
	quietTime = 500 * time.Millisecond
	// staleWindow is how long the test waits for a former leader to answer a read, possibly with stale data. After that
	// time, the test cancels the read.
	staleWindow = time.Second
)

// provokeStaleReads pauses or partitions a node, so that its leaders are replaced while their processes stay alive. It
// then writes a key through the new leaders, and reads that key from the old leaders.
//
// If s.fault is "depose", three more steps make a stale read likelier. First, the clients are stopped, because an old
// leader serves no reads while a write is waiting to commit. Second, the node is paused during the election, so that
// the old leaders' timers do not expire. Third, the node resumes while it is still partitioned, so that the old leaders
// do not learn of the election.
func (r *run) provokeStaleReads(ctx context.Context, s step, node string) error {
	pinned, closePinned := pinnedClient(r.state, r.report.injected(), r.cluster.TLS)
	defer closePinned()
	targets := r.targetsLedBy(node, s.worker)
	// Read once before the fault, so that the pinned client connects to the current leaders. The client keeps using
	// those replicas even after new leaders are elected.
	for _, t := range targets {
		session{t.load, "pinned", pinned}.read(ctx, keyOn(t.worker, t.lastID.Load(), identity))
	}
	partitions, pauses := s.fault != "pause", s.fault == "pause" || s.fault == "depose"
	if s.fault == "depose" {
		r.clientGate.Lock()
		defer r.clientGate.Unlock()
		if err := sleep(ctx, quietTime); err != nil {
			return err
		}
	}
	began := time.Now()
	if partitions {
		if err := r.partition(ctx, node, s.fault != oneWay || s.variant, s.fault != oneWay || !s.variant); err != nil {
			return err
		}
	}
	if pauses {
		if err := r.cluster.Pause(ctx, node); err != nil {
			return err
		}
	}
	acks, err := r.awaitFailover(ctx, targets)
	if err != nil {
		return err
	}
	reading, stopReading := context.WithCancel(ctx)
	var readers sync.WaitGroup
	defer readers.Wait()
	defer stopReading()
	// Close the client to cancel its reads, because a read that is waiting for a connection ignores its context.
	context.AfterFunc(reading, closePinned)
	for i, t := range targets {
		readers.Go(func() { session{t.load, "pinned", pinned}.read(reading, acks[i].Key) })
	}
	// Check that the modules stay available during the fault. The "depose" fault is an exception: its clients are
	// stopped, so there are no requests to check. In that case, just wait; the old leaders resume soon.
	if s.fault == "depose" {
		err = sleep(ctx, s.linger)
	} else {
		err = r.requireService(ctx, s.fault, began, trueFor(s.linger))
	}
	if err != nil {
		return err
	}
	if pauses {
		if err := r.cluster.Resume(ctx, node); err != nil {
			return err
		}
	}
	defer time.AfterFunc(staleWindow, stopReading).Stop()
	readers.Wait()
	if partitions {
		return r.heal(ctx, node)
	}
	return nil
}

// partition blocks traffic between the given node and all other nodes, in one or both directions. Blocking only one
// direction requires network namespaces. Without them (r.network is nil), both directions are always blocked.
func (r *run) partition(ctx context.Context, node string, inbound, outbound bool) error {
	if r.network == nil {
		return r.cluster.Partition(ctx, node)
	}
	var errs []error
	for _, other := range nodes {
		if other != node && inbound {
			errs = append(errs, r.network.block(other, node))
		}
		if other != node && outbound {
			errs = append(errs, r.network.block(node, other))
		}
	}
	return errors.Join(errs...)
}

func (r *run) heal(ctx context.Context, node string) error {
	if r.network == nil {
		return r.cluster.Heal(ctx, node)
	}
	return r.network.unblock()
}
