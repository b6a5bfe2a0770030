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
	// staleWindow is how long the test waits for a former leader to answer a read before it cancels the read.
	staleWindow = time.Second
)

// provokeStaleReads tries to make a former leader return stale data. It pauses or partitions a node until the
// leaders on that node are replaced. It then writes a key through the new leaders, and reads it from the old.
//
// The "depose" fault takes three steps to make a stale read likelier:
//   - It stops the clients, because an old leader serves no reads while a write is waiting to commit.
//   - It pauses the node during the election, so that the old leaders' timers do not expire.
//   - It keeps the node partitioned after the pause, so that the old leaders do not learn of the election.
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
	// Cancelling the context does not stop a read that is waiting for a connection, so close the client too.
	context.AfterFunc(reading, closePinned)
	for i, t := range targets {
		readers.Go(func() { session{t.load, "pinned", pinned}.read(reading, acks[i].Key) })
	}
	// Check that the cluster keeps serving requests during the fault. For "depose", just wait, because the clients are
	// stopped.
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

// partition cuts a node off from the other nodes, by blocking its inbound traffic, its outbound traffic, or both. A run
// without network namespaces (r.network is nil) always blocks both.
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
