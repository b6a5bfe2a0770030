package sched

import "github.com/ramaworkshop/ramaworkshop/engine/task"

// borrow runs m on the caller's goroutine if m is a brief read and the task thread is asleep. Waking the thread would
// take longer than the read itself. borrow reports whether it ran m.
func (w *threadLoop) borrow(m task.Message) bool {
	read, ok := m.(*task.Select)
	// A read on a replica cannot run inline, because it has to wait for a quorum.
	if !ok || w.g.env.DB.Replicated() || !w.awake.TryLock() {
		return false
	}
	defer w.awake.Unlock()
	now := w.g.now()
	w.mu.Lock()
	// Run the read on this goroutine only if the thread is idle. Otherwise, the thread decides whether the read may
	// overtake the messages in its inbox.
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
