package worker

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// Fencing protects this worker from stale messages. After another worker (a peer) fails over, the peer's former leader
// may still be running. Messages from that leader must be ignored. They could, for example, make a task discard a
// microbatch that the new leader has committed.
//
// Before this worker accepts a link from a peer, it stores the peer's incarnation number. That number is called the
// fence. Messages from lower incarnations of the peer are then ignored. The fence is replicated, so it still applies
// after this worker's own leader changes.

// raiseFence makes this worker ignore messages from earlier incarnations of the peer. It returns an error if a later
// incarnation has already connected.
func (p *peer) raiseFence(incarnation uint64) error {
	term, name := p.w.cfg.Term, fmt.Sprint("fence ", p.i)
	if term == nil || !fencesPeers {
		return nil
	}
	p.fenceMu.Lock()
	defer p.fenceMu.Unlock()
	stored, err := term.Number(name)
	switch {
	case err != nil:
		return err
	case incarnation < stored:
		return fmt.Errorf("worker %d has a newer leader", p.i)
	case incarnation > stored:
		err = term.SetNumber(name, incarnation)
	}
	p.fence = incarnation
	return err
}

// fencedHandler handles a link from another worker. It drops the link's messages once a newer incarnation of that
// worker has connected (see peer.raiseFence).
type fencedHandler struct {
	caller
	p           *peer
	incarnation uint64
}

// TryReceive implements link.Immediate.
func (f *fencedHandler) TryReceive(l *link.Link, message []byte) bool {
	if !f.p.fenceMu.TryRLock() {
		return false
	}
	defer f.p.fenceMu.RUnlock()
	if f.incarnation >= f.p.fence {
		f.caller.Receive(l, [][]byte{message})
	}
	return true
}

// Receive implements link.Handler.
func (f *fencedHandler) Receive(l *link.Link, messages [][]byte) {
	f.p.fenceMu.RLock()
	defer f.p.fenceMu.RUnlock()
	if f.incarnation >= f.p.fence {
		f.caller.Receive(l, messages)
	}
}
