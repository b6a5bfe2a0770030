package task

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Storage that has stopped does not begin again before it is opened again. A thread learns it from the next
// turn, answers everybody who waits for anything, and from then on everybody who asks.

// Wake makes a thread have a turn, so that it learns that storage has stopped.
type Wake struct{ Task int }

// Dest implements Message.
func (m *Wake) Dest() int { return m.Task }

func (m *Wake) run(*Task) {}

// refuseAll is the turn of a thread whose storage has stopped.
func (th *Thread) refuseAll(msgs []Message) {
	for _, m := range msgs {
		th.answer(ReplyOf(m), nil, nil)
	}
}

// stop ends what a turn has begun, and all that waits, when storage has stopped. err is what Apply said.
func (th *Thread) stop(err error, out func(r Reply, v any, err error)) {
	if th.stopped = th.env.DB.Err(); th.stopped == nil { // refused for another reason
		th.stopped = err
	}
	why := th.fates(err)
	for i, a := range th.answers {
		out(a.to, nil, why(a.to, a.v))
		th.answers[i] = answer{}
	}
	th.answers = th.answers[:0]
	th.forsake(th.stopped, func(r Reply) error { return why(r, Acks{}) })
	th.timers = timers{}
}

// fates returns what tells who waits for an answer what storage has of it. v is the answer that it would
// have been.
func (th *Thread) fates(err error) func(r Reply, v any) error {
	writes, reads := map[Reply]bool{}, map[Reply]bool{}
	for _, m := range th.msgs {
		if _, ok := m.(storing); ok {
			writes[ReplyOf(m)] = true
		} else {
			reads[ReplyOf(m)] = true
		}
	}
	written := fmt.Errorf("%w: %w", ErrNotStored, err)
	if errors.Is(err, storage.ErrUnsure) {
		written = fmt.Errorf("%w: retrying can create a duplicate", err)
	}
	begun := fmt.Errorf("%w, but it may not have been processed: %w", ErrStored, th.stopped)
	return func(r Reply, v any) error {
		_, appended := v.(Acks)
		switch {
		case writes[r]:
			return written
		case appended && !reads[r]: // in a turn before
			return begun
		}
		return th.stopped
	}
}

// Abort answers every waiting caller with err: appends in progress, watches, paginated selects and queries.
func (th *Thread) Abort(err error) {
	th.forsake(err, func(Reply) error { return err })
}

// forsake is abandon with another reason for each append.
func (th *Thread) forsake(err error, owed func(r Reply) error) {
	th.reads.abandon(err)
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, d := range t.depots {
			for _, m := range th.followers[d] {
				m.Reply.Answer(nil, err)
			}
			delete(th.followers, d)
		}
		for _, g := range t.watches {
			g.m.Feed.Answer(nil, err)
		}
		t.watches = nil
		for _, s := range t.streams {
			for _, w := range s.waiters() {
				if w.reply != nil {
					w.reply.Answer(nil, owed(w.reply))
					w.reply = nil
				}
			}
		}
		for _, m := range t.owed() {
			Refuse(m, err)
		}
	}
}
