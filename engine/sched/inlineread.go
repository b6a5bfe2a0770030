package sched

import "github.com/ramaworkshop/ramaworkshop/engine/task"

// borrow tries to run a client's read on the caller's goroutine, and reports whether it did. It does so only if the
// task thread is asleep and the read is brief. Waking the thread would take longer than such a read.
func (w *threadLoop) borrow(m task.Message) bool {
	read, ok := m.(*task.Select)
	// A read on a replica cannot run inline, because it has to wait for a quorum.
	if !ok || w.g.env.DB.Replicated() || !w.awake.TryLock() {
		return false
	}
	defer w.awake.Unlock()
	now := w.g.now()
	w.mu.Lock()
	// Run inline only if the thread is waiting for messages. A busy thread's inbox may hold an earlier message from
	// this client, and the read must not overtake that message.
	ok = w.waiting && !w.held && w.th.IsBrief(read, now)
	w.lent = ok
	w.mu.Unlock()
	if ok {
		w.runTurn(now, []task.Message{m})
		w.mu.Lock()
		w.lent = false
		w.mu.Unlock()
	}
	return ok
}

// resting reports whether the thread has nothing to do. The caller must hold w.mu.
func (w *threadLoop) resting() bool { return w.waiting && !w.lent && len(w.in) == 0 && w.th.Idle() }
