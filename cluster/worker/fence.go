package worker

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// When another worker (a peer) fails over, its old leader may keep running and sending messages. Such a message could,
// for example, make a task discard a microbatch that the new leader has committed. Fencing blocks these messages.
//
// Each new leader of the peer has a higher incarnation number. Before this worker accepts a link from the peer, it
// stores that number as the fence. From then on, it ignores messages from lower incarnations. The fence is replicated,
// so it survives a failover of this worker too.

// raiseFence makes this worker ignore messages from the peer's earlier leaders, which have lower incarnation numbers.
// It returns an error if a newer leader has already connected.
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

// fencedHandler receives messages from the leader of another worker. Once a newer leader of that worker has connected,
// the handler drops the old leader's messages (see peer.raiseFence).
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
