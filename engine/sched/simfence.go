package sched

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A fence blocks stale messages from a deposed leader. Raft stops such a leader from writing, but not from sending
// messages to other workers.
//
// Suppose that worker B elects a new leader in term 5, which sends a message to worker A. Before accepting the message,
// A commits "B is in term 5" to its own log. From then on, A drops B's messages from earlier terms, even if A's own
// leader changes.

// fence holds the newest known Raft term of another worker. Once this term is committed to the receiver's log, messages
// from older terms are dropped.
type fence struct {
	committed, proposed uint64
	// journaledTerm is the Raft term of the last dropped message. It is used to journal only the first drop of each
	// term.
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

// recipient returns the thread that should receive m in a replicated module. If m cannot be delivered now, recipient
// either drops it or queues it in g.repl.blocked, and returns nil.
func (g *simPool) recipient(l lane, m task.Message) *simThread {
	w, from := g.workerOf(m.Dest()), l.term
	to := w.current
	switch {
	// No network partition or fence can block a message from this worker or its clients.
	case from != nil && from.replica.w == w:
		if to = from; to.ended {
			crashed(m)
			return nil
		}
	case to == nil, from != nil && (from.replica.partitioned() || to.replica.partitioned() || !to.ensureFence(from)):
		g.repl.blocked = append(g.repl.blocked, blockedMessage{l, m})
		return nil
	case from != nil && to.isFenced(from):
		crashed(m)
		return nil
	}
	return to.threads[g.env.Program.ThreadOf(m.Dest())]
}

// ensureFence reports whether t has committed a fence for senderTerm or a later term, and proposes one if needed.
// Messages from senderTerm must wait for that commit.
func (t *simTerm) ensureFence(senderTerm *simTerm) bool {
	sender := senderTerm.replica.w
	f := &t.fences[sender.id]
	if senderTerm.number > f.proposed {
		f.proposed = senderTerm.number
		b := storage.NewDetachedBatch()
		storeNumber(b, fenceKey(sender.id), senderTerm.number)
		t.propose(proposal{}, b.Bytes(), t.deferCall(func() {
			f.committed = senderTerm.number
			sender.g.unblock()
		}))
	}
	return senderTerm.number <= f.committed
}

// isFenced reports whether t must drop messages from senderTerm, because t has committed a fence for a later term of
// the same worker.
func (t *simTerm) isFenced(senderTerm *simTerm) bool {
	sender := senderTerm.replica.w
	f := &t.fences[sender.id]
	if senderTerm.number >= f.committed || sender.g.sim.Disabled.Fence {
		return false
	}
	if sender.g.sim.had.Fenced++; f.journaledTerm != senderTerm.number {
		f.journaledTerm = senderTerm.number
		t.replica.journal(journal.Entry{
			Why: journal.ReplicaFences, Vals: []any{int64(sender.id), int64(senderTerm.number)},
		})
	}
	return true
}

// unblock retries the messages that could not be delivered earlier, for example because their worker had no leader.
func (g *simPool) unblock() {
	blocked := g.repl.blocked
	g.repl.blocked = nil
	for _, b := range blocked {
		g.deliver(b.lane, b.m)
	}
}
