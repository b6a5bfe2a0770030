package sched

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A fence blocks stale messages from a deposed leader. Raft stops such a leader from writing, but does not stop its
// messages to other workers.
//
// When worker A first hears from a new term of worker B, A commits that term number to A's log. Only then does A accept
// the message. From then on, every leader of A drops messages from B's earlier terms.

// fence holds the newest known Raft term of another worker, in order to drop messages from that worker's deposed
// leaders. A new term is first proposed to the local Raft log, and then committed. Messages from terms below the
// committed one are dropped.
type fence struct {
	committed, proposed uint64
	// journaledTerm is the latest term for which the journal has reported that messages were dropped.
	journaledTerm uint64
}

type blockedMessage struct {
	lane lane
	m    task.Message
}

func fenceKey(worker int) []byte { return storage.GroupKey("simulated fence " + strconv.Itoa(worker)) }

func (t *simTerm) loadFences() error {
	for _, w := range t.replica.w.g.repl.workers {
		n, err := loadNumber(t.replica.db, fenceKey(w.id))
		if err != nil {
			return err
		}
		t.fences = append(t.fences, fence{committed: n, proposed: n})
	}
	return nil
}

// recipient returns the thread that receives a message of a replicated module. It returns nil if the message cannot be
// delivered now. The message has then been dropped, or queued in g.repl.blocked.
func (g *simPool) recipient(l lane, m task.Message) *simThread {
	w, from := g.workerOf(m.Dest()), l.term
	to := w.current
	switch {
	// The sender is the destination worker itself, or one of its clients. No fence or network partition can block such
	// a message.
	case from != nil && from.replica.w == w:
		if to = from; to.over {
			crashed(m)
			return nil
		}
	case to == nil, from != nil && (from.replica.partitioned() || to.replica.partitioned() || !to.ensureFence(from)):
		g.repl.blocked = append(g.repl.blocked, blockedMessage{l, m})
		return nil
	case from != nil && to.fencesOut(from):
		crashed(m)
		return nil
	}
	return to.threads[g.env.Program.ThreadOf(m.Dest())]
}

// ensureFence reports whether the leader t may accept messages from another worker's leader. It may once its log has
// committed the sender's Raft term (from.n) or a later one. If t has not seen that term before, ensureFence proposes a
// log entry for it.
func (t *simTerm) ensureFence(from *simTerm) bool {
	sender := from.replica.w
	f := &t.fences[sender.id]
	if from.n > f.proposed {
		f.proposed = from.n
		b := storage.NewDetachedBatch()
		storeNumber(b, fenceKey(sender.id), from.n)
		t.propose(proposal{}, b.Bytes(), t.deferCall(func() {
			f.committed = from.n
			sender.g.unblock()
		}))
	}
	return from.n <= f.committed
}

// fencesOut reports whether the leader t must drop a sender's messages, because the sender is a deposed leader. That is
// the case if t has committed a newer term for the sender's worker than from.n.
func (t *simTerm) fencesOut(from *simTerm) bool {
	sender := from.replica.w
	f := &t.fences[sender.id]
	if from.n >= f.committed || sender.g.sim.Disabled.Fence {
		return false
	}
	if sender.g.sim.had.Fenced++; f.journaledTerm != from.n {
		f.journaledTerm = from.n
		t.replica.journal(journal.Entry{Why: journal.ReplicaFences, Vals: []any{int64(sender.id), int64(from.n)}})
	}
	return true
}

// unblock tries again to deliver the blocked messages.
func (g *simPool) unblock() {
	blocked := g.repl.blocked
	g.repl.blocked = nil
	for _, b := range blocked {
		g.deliver(b.lane, b.m)
	}
}
