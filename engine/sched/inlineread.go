package sched

import "github.com/ramaworkshop/ramaworkshop/engine/task"

// borrow tries to run a client's read on the caller's goroutine instead of the task thread's, and reports whether it
// did. It does so if the thread is asleep and the read is brief, because waking the thread would take longer than the
// read itself.
func (w *threadLoop) borrow(m task.Message) bool {
	read, ok := m.(*task.Select)
	// A read on a replica cannot run inline, because it has to wait for a quorum.
	if !ok || w.g.env.DB.Replicated() || !w.awake.TryLock() {
		return false
	}
	defer w.awake.Unlock()
	now := w.g.now()
	w.mu.Lock()
	// Run inline only if the thread is waiting for messages. Otherwise the read could overtake an earlier message from
	// the same client that is still in the inbox.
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
