package worker

import (
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// A peer represents another worker of the same module. The peer stays valid when that worker restarts. Each pair of
// workers has two links, one for each direction. The sender dials the link.
type peer struct {
	w    *Worker
	i    int
	conn *remote.Conn

	mu       sync.Mutex
	location client.Worker
	link     *link.Link // nil until the peer's address is first known
	pending  [][]byte

	// fence is the oldest incarnation of the peer whose messages are accepted. It keeps out late messages from before a
	// restart.
	//
	// fenceMu guards fence, and is read-locked while messages are delivered.
	fenceMu sync.RWMutex
	fence   uint64
}

// send sends a message to the peer. It returns an error only if the message is too long.
//
// If the link has closed, the message is silently dropped. Returning an error would wrongly blame the record that is
// being processed. That record is retried anyway, once handleLost reports the lost link.
func (p *peer) send(b []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.w.isDefunct() {
		return nil
	}
	if p.link == nil {
		p.pending = append(p.pending, b)
		return nil
	}
	if err := p.link.Send(b); len(b) > link.Longest {
		return err
	}
	return nil
}

// setLocation records the peer's current location, and reconnects if the peer now runs in a different process.
func (p *peer) setLocation(to client.Worker) {
	p.mu.Lock()
	if to == p.location {
		p.mu.Unlock()
		return
	}
	old := p.link
	p.location = to
	p.open()
	p.mu.Unlock()
	if old != nil {
		old.Close()
		p.handleLost(fmt.Errorf("%w: worker %d", task.ErrCrashed, p.i))
	}
}

func (p *peer) dialed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.link != nil
}

func (p *peer) connected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.link != nil && p.link.Connected()
}

// open dials the peer and sends the queued messages. The caller must hold p.mu.
func (p *peer) open() {
	hello, _ := json.Marshal(client.Greeting{ // cannot fail
		Module: p.w.module, Instance: p.w.cfg.Instance, Worker: &p.w.cfg.Worker, Sum: p.w.sum,
		Identity: p.w.cfg.Identity, Redial: p.link != nil,
	})
	p.link = p.w.host.Dial(p.location.Address, client.WorkerID(p.w.cfg.Instance, p.i), hello, p)
	for _, b := range p.pending {
		_ = p.link.Send(b) // the error can be ignored, because the link has just been opened
	}
	p.pending = nil
}

// accept returns the handler for a link that the peer has dialed.
//
// If the link replaces an earlier one, accept fails the pending calls, because the peer may have discarded their
// replies. The end of the earlier link is not a reliable signal: that link may never have reached this process, for
// example because it led to the address that this worker had before a restart.
func (p *peer) accept(incarnation uint64, redial bool) (link.Handler, error) {
	err := p.raiseFence(incarnation)
	if err == nil && redial {
		p.conn.Lost(fmt.Errorf("%w (worker %d has replaced its link)", task.ErrLost, p.i))
	}
	return &fencedHandler{caller{w: p.w, conn: p.conn}, p, incarnation}, err
}

// handleLost is called when the link to the peer is lost. It fails the pending calls to the peer, and notifies every
// task of the module.
func (p *peer) handleLost(cause error) {
	p.conn.Lost(cause)
	p.w.notifyPeerLost()
}

// Receive implements link.Handler. It does nothing, because this link is used only for sending. The peer responds over
// a separate link.
func (p *peer) Receive(*link.Link, [][]byte) {}

// After a peer moves, another worker may take its old port and refuse the link. Every dial then fails until the
// conductors report the new address. refusedRedialDelay is the pause between those attempts.
const refusedRedialDelay = 500 * time.Millisecond

// redialTimeout limits how long calls wait on a link that has replaced a lost one.
const redialTimeout = 30 * time.Second

// expire treats l as lost unless it is connected. A link that has never had a connection does not time out by itself,
// so a request that a client has routed through this worker would wait for as long as the peer is down.
func (p *peer) expire(l *link.Link) {
	if !l.Connected() {
		l.Close()
		p.Gone(l, fmt.Errorf("still unreachable after %v", redialTimeout))
	}
}

// Gone implements link.Handler. It redials the peer, which may still be running if only the network has failed.
func (p *peer) Gone(l *link.Link, cause error) {
	if errors.Is(cause, link.ErrRefused) { // wait, because an immediate retry would be refused again
		sleep.For(p.w.alive, refusedRedialDelay)
	}
	p.mu.Lock()
	if p.link != l || p.w.alive.Err() != nil {
		p.mu.Unlock()
		return
	}
	p.open()
	redialed := p.link
	p.mu.Unlock()
	time.AfterFunc(redialTimeout, func() { p.expire(redialed) })
	p.w.cfg.Report(fmt.Errorf("worker %d of module %s: %w", p.i, p.w.module, cause))
	p.handleLost(fmt.Errorf("%w (%w)", task.ErrLost, cause))
}
