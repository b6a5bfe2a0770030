package worker

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// A deposed leader of another worker is still alive, and messages that it sent may arrive after those of its successor.
// A late message from its microbatch runner could make a task discard a microbatch that the successor has committed.
// So before a worker accepts a link from another one, it commits that worker's incarnation as a fence. It and all its
// successors then ignore lower incarnations.

// admit raises the fence to the incarnation of a calling worker, or returns why that worker is refused.
func (p *peer) admit(incarnation uint64) error {
	term, name := p.w.cfg.Term, fmt.Sprint("fence ", p.i)
	if term == nil || !fencesPeers {
		return nil
	}
	p.fencing.Lock()
	defer p.fencing.Unlock()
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

// fenced is the handler of a link from another worker.
type fenced struct {
	caller
	p           *peer
	incarnation uint64
}

// TryReceive implements link.Immediate.
func (f *fenced) TryReceive(l *link.Link, message []byte) bool {
	if !f.p.fencing.TryRLock() {
		return false
	}
	defer f.p.fencing.RUnlock()
	if f.incarnation >= f.p.fence {
		f.caller.Receive(l, [][]byte{message})
	}
	return true
}

// Receive implements link.Handler.
func (f *fenced) Receive(l *link.Link, messages [][]byte) {
	f.p.fencing.RLock()
	defer f.p.fencing.RUnlock()
	if f.incarnation >= f.p.fence {
		f.caller.Receive(l, messages)
	}
}
