package replicated

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/replica"
)

// driver runs a replica.Node in real time. It provides the Node with a lock, a clock, and one goroutine for each lane
// (queue of disk jobs).
type driver struct {
	began time.Time
	// The send function transmits a Raft message, and returns false if the message was dropped. The fail function
	// receives the error that stops the Node. Neither may block.
	send  func(replica.Message) bool
	fail  func(error)
	wake  [2]chan struct{}
	alive context.Context
	lanes sync.WaitGroup

	mu      sync.Mutex
	node    *replica.Node
	timer   *time.Timer
	timerAt int64
	state   raftState
	changed chan struct{} // closed when state changes
}

// raftState is the part of a replica's status that other goroutines can watch for changes.
type raftState struct {
	// term is the current leadership term, or nil if this replica is not the leader.
	term     *term
	leader   uint64
	settled  uint64
	unwanted bool
}

// errDeposed is the cancellation cause for a term that ends because the replica lost the leadership.
var errDeposed = errors.New("this replica is no longer the leader")

func (d *driver) now() int64 { return time.Since(d.began).Milliseconds() }

// start runs node in the background, until the context d.alive is canceled.
func (d *driver) start(node *replica.Node) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.node, d.changed, d.timer = node, make(chan struct{}), time.AfterFunc(0, d.tick)
	for lane := range d.wake {
		d.wake[lane] = make(chan struct{}, 1)
		d.lanes.Go(func() { d.runLane(replica.Lane(lane)) })
	}
}

// close waits for the running jobs and closes the Node. d.alive must already be canceled.
func (d *driver) close() {
	d.lanes.Wait()
	d.do(func(n *replica.Node, _ int64) { n.Close() })
}

// do calls f with the Node while holding the lock. It then sends the Node's outgoing messages, publishes the new state,
// and schedules disk jobs and the timer.
func (d *driver) do(f func(n *replica.Node, now int64)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, now := d.node, d.now()
	f(n, now)
	for out := n.Outbox(); len(out) > 0; out = n.Outbox() {
		for _, m := range out {
			if !d.send(m) && m.Bulk {
				n.Unreachable(now, m.To)
			}
		}
	}
	d.publish()
	if err := n.Err(); err != nil {
		d.timer.Stop()
		d.fail(err)
		return
	}
	for lane, wake := range d.wake {
		if n.HasJob(replica.Lane(lane)) {
			select {
			case wake <- struct{}{}:
			default:
			}
		}
	}
	// Reset the timer only if the deadline has moved earlier. Most messages move the deadline later. Letting the timer
	// fire early once is cheaper than resetting it for every message.
	if at := n.NextTimer(); at < d.timerAt {
		d.timerAt = at
		d.timer.Reset(time.Duration(at-now) * time.Millisecond)
	}
}

func (d *driver) tick() {
	d.do(func(n *replica.Node, now int64) {
		d.timerAt = 1<<63 - 1
		if n.Tick(now); d.state.term != nil && d.state.term.number == n.Leading() {
			next, status := d.state, n.Status()
			next.settled, next.unwanted = status.Settled, status.Unwanted
			d.set(next)
		}
	})
}

// publish updates d.state from d.node. It begins a term when this replica becomes the leader, and ends the term when
// the replica is deposed. The caller must hold d.mu.
func (d *driver) publish() {
	next, leading := d.state, d.node.Leading()
	if next.term != nil && next.term.number != leading {
		next.term.end(errDeposed)
		next = raftState{}
	}
	if next.term == nil && leading != 0 {
		next.term = &term{d: d, number: leading}
		next.term.alive, next.term.end = context.WithCancelCause(d.alive)
	}
	next.leader = d.node.Leader()
	d.set(next)
}

func (d *driver) set(next raftState) {
	if next != d.state {
		d.state = next
		close(d.changed)
		d.changed = make(chan struct{})
	}
}

// watch returns the current state, and a channel that is closed on the next state change.
func (d *driver) watch() (raftState, <-chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state, d.changed
}

// await waits until the state satisfies a condition or ctx ends.
func (d *driver) await(ctx context.Context, cond func(raftState) bool) (raftState, error) {
	for {
		s, changed := d.watch()
		if ctx.Err() != nil || cond(s) {
			return s, context.Cause(ctx)
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

func (d *driver) status() replica.Status {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.node.Status()
}

func (d *driver) runLane(lane replica.Lane) {
	var job *replica.Job
	for {
		if job == nil {
			select {
			case <-d.wake[lane]:
			case <-d.alive.Done():
				return
			}
		} else {
			job.Run()
		}
		d.do(func(n *replica.Node, now int64) {
			if job != nil {
				n.Finish(now, job)
			}
			if job = nil; d.alive.Err() == nil {
				job = n.Take(now, lane)
			}
		})
	}
}

// term is a period in which this replica leads. It implements storage.Committer.
type term struct {
	d      *driver
	number uint64
	alive  context.Context
	end    context.CancelCauseFunc
}

// Commit implements storage.Committer.
func (t *term) Commit(batch []byte) error { return t.propose(t.d.node.Split(batch)) }

func (t *term) propose(p replica.Proposal) error {
	return t.wait(func(n *replica.Node, now int64, done func()) { n.Propose(now, t.number, p, done) })
}

// Confirm implements storage.Committer.
func (t *term) Confirm() error {
	if !confirmsReads {
		return nil
	}
	return t.wait(func(n *replica.Node, now int64, done func()) { n.Confirm(now, t.number, done) })
}

func (t *term) wait(request func(n *replica.Node, now int64, done func())) error {
	done := make(chan struct{})
	t.d.do(func(n *replica.Node, now int64) { request(n, now, func() { close(done) }) })
	select {
	case <-done:
		return nil
	case <-t.alive.Done():
		return context.Cause(t.alive)
	}
}
