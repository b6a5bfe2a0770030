package worker

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// Fencing makes a worker ignore messages from the deposed leader of another worker (a peer). The deposed leader may
// still be running. Without fencing, one of its late messages could, for example, make a task discard a microbatch that
// the peer's new leader has committed.
//
// Before a worker accepts a link from a peer, it stores the peer's incarnation number in the worker's own replicated
// state. That number is called the fence. From then on, the worker and all later leaders of its replica group ignore
// messages from lower incarnations of the peer.

// admit accepts an incarnation of the peer, and makes it the peer's fence: messages from older incarnations are ignored
// from then on. It returns an error if a newer incarnation has already been admitted.
func (p *peer) admit(incarnation uint64) error {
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
// worker has been admitted (see peer.admit).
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
