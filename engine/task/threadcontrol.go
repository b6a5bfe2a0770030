package task

import "slices"

// Idle reports whether the thread has no work in progress. A thread can be idle while failed records are waiting for a
// retry.
func (th *Thread) Idle() bool {
	if len(th.reads.clients) > 0 || len(th.reads.events) > 0 || th.hasLeftovers() {
		return false
	}
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			if s.books.Pending() > 0 {
				return false
			}
		}
		for _, p := range t.parts {
			if q, ok := p.(*query); ok && len(q.asked) > 0 {
				return false
			}
		}
		for _, m := range t.batches {
			if m.step == applying || m.runner != nil && m.runner.step >= deciding {
				return false
			}
		}
	}
	return true
}

// Resume is the message that makes a thread start the work that it postponed while it was draining.
type Resume struct{ Task int }

// Dest implements Message.
func (m *Resume) Dest() int { return m.Task }

func (m *Resume) run(t *Task) {
	for _, t := range t.th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			s.freed()
		}
		for _, m := range t.batches {
			if m.runner != nil {
				m.runner.schedule(0)
			}
		}
	}
}

// Inspect runs the read-only message m and answers it immediately. It must not be called while the thread is in the
// middle of a turn.
func (th *Thread) Inspect(m Message) {
	m.run(th.tasks[m.Dest()])
	// th.answers is empty between turns, so everything in it now came from m.
	for _, o := range th.answers {
		o.to.Answer(CopyAnswer(o.v, o.err))
	}
	clear(th.answers)
	th.answers = th.answers[:0]
}

// SetDraining turns draining on or off. A draining thread finishes its work in progress, but starts no new work. After
// turning draining off, send the thread a Resume message.
func (th *Thread) SetDraining(on bool) { th.retiring, th.throttled = on, false }

// Throttle makes a thread that is not about to stop drain until the next call of SetDraining. It also finishes the
// microbatch in progress.
func (th *Thread) Throttle() {
	if !th.retiring {
		th.retiring, th.throttled = true, true
	}
}

// isStopping reports whether the thread is draining because it is about to stop.
func (th *Thread) isStopping() bool { return th.retiring && !th.throttled }

// HasUnprocessed reports whether any stream topology on this thread has records that are in progress or waiting for a
// retry.
func (th *Thread) HasUnprocessed() bool {
	return slices.ContainsFunc(th.tasks, func(t *Task) bool {
		return t != nil && slices.ContainsFunc(t.streams, (*stream).owes)
	})
}

// HasDeadline reports whether the thread has a pending timer that a client may be waiting for. Background timers are
// ignored.
func (th *Thread) HasDeadline() bool { return len(th.timers.h) > 0 || th.hasLeftovers() }

// Crash discards the thread's memory, as a crash of its process would. Every waiting caller receives ErrCrashed.
func (th *Thread) Crash() {
	// The queued answers and messages will never be sent, so fail them.
	th.releaseAcks(th.answer)
	for _, a := range th.answers {
		a.to.Answer(nil, ErrCrashed)
	}
	for _, m := range append(th.sends, th.TakeQueued()...) {
		Refuse(m, ErrCrashed)
	}
	th.Abort(ErrCrashed)
	th.batch.Close()
}

// Discard releases the resources of a thread that has never run. It writes nothing to storage.
func (th *Thread) Discard() {
	th.closeGlobals()
	th.batch.Close()
}
