package client

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// This file keeps a request from being sent after its caller has stopped waiting.

// caller returns the Reply of the message's sender, which may be nil.
func (w queuedMessage) caller() task.Reply {
	reply := task.ReplyOf(w.m)
	if call, ok := reply.(*appendCall); ok {
		return call.reply
	}
	return reply
}

// markQueued lets the caller withdraw an append that cannot have been stored.
func (w queuedMessage) markQueued() {
	a, ok := w.caller().(engine.Withdrawable)
	if ok && task.AppendOf(w.m) != nil && !w.call.mayBeStored() {
		a.Queued()
	}
}

// dequeue reports whether the message may still be sent.
func (w queuedMessage) dequeue() bool {
	caller := w.caller()
	a, ok := caller.(engine.Withdrawable)
	return !task.Abandoned(caller) && (!ok || a.Dequeue())
}

// heldMessage is a request that waits for a link to reconnect, with the route table that chose the link.
type heldMessage struct {
	queuedMessage
	via *routeTable
}

// reconnectPollInterval is how often a link with held requests is checked. A link does not announce a reconnection.
const reconnectPollInterval = 10 * time.Millisecond

// hold keeps a client's request while the link is disconnected, and reports whether it did. The link would accept the
// request, but would deliver it after the reconnection even if the caller is gone by then.
func (w *workerConn) hold(via *routeTable, msg queuedMessage) bool {
	switch caller := msg.caller().(type) {
	case *task.Future, engine.Withdrawable:
	case engine.RemoteFeed:
		if caller.Established() {
			return false // a subscription outlasts an outage
		}
	default:
		if !msg.ordered { // the message of a task has no context, but must not overtake the appends that are held
			return false
		}
	}
	connected := w.link.Connected()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closeErr != nil || connected && !w.holding {
		return false
	}
	if msg.since.IsZero() {
		msg.since = time.Now()
	}
	msg.markQueued()
	w.held = append(w.held, heldMessage{msg, via})
	if !w.holding {
		w.holding = true
		go w.sendHeld(via.m.c)
	}
	return true
}

// sendHeld sends the held requests in order when the link has reconnected. If the link ends, Gone takes them over.
func (w *workerConn) sendHeld(c *Cluster) {
	for {
		connected := w.link.Connected()
		w.mu.Lock()
		held := w.held
		w.holding = len(held) > 0
		if connected {
			w.held = nil
		}
		w.mu.Unlock()
		switch {
		case len(held) == 0:
			return
		case connected:
			for _, h := range held {
				h.via.transmit(w, h.queuedMessage)
			}
		case c.ctx.Err() != nil:
			w.close(task.ErrClosed)
		default:
			sleep.For(c.ctx, reconnectPollInterval)
		}
	}
}

// releaseHeld returns the held requests to the module's queue, because the connection will not be used again.
func (w *workerConn) releaseHeld() {
	w.mu.Lock()
	held := w.held
	w.held = nil
	w.mu.Unlock()
	for _, h := range held {
		h.via.m.park(h.via, h.queuedMessage)
		w.release(h.queuedMessage)
	}
}
