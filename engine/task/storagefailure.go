package task

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file handles storage failures. Failed storage is unusable until it is reopened, so each thread fails all of its
// pending and future requests.

// Wake is a message with no effect of its own. It wakes a thread, so that the thread notices that storage has stopped.
type Wake struct{ Task int }

// Dest implements Message.
func (m *Wake) Dest() int { return m.Task }

func (m *Wake) run(*Task) {}

// refuseAll rejects msgs after a storage failure. It queues nil answers, which th.stop later turns into errors.
func (th *Thread) refuseAll(msgs []Message) {
	for _, m := range msgs {
		th.answer(ReplyOf(m), nil, nil)
	}
}

// stop handles a failed write to the store; err is the write's error. Every pending request gets an error, including
// those whose answers were ready but not yet sent.
func (th *Thread) stop(err error, reply func(r Reply, v any, err error)) {
	if th.stopped = th.env.DB.Err(); th.stopped == nil { // the store itself has not failed, so use the batch's error
		th.stopped = err
	}
	errorFor := th.outcomeErrors(err)
	th.releaseAcks(th.answer)
	for i, a := range th.answers {
		reply(a.to, nil, errorFor(a.to, a.v))
		th.answers[i] = answer{}
	}
	th.answers = th.answers[:0]
	th.abortWith(th.stopped, func(r Reply) error { return errorFor(r, Acks{}) })
	th.timers = timers{}
}

// outcomeErrors returns a function that picks the error for each waiting client after a storage failure. The error
// tells the client whether its write was stored.
//
// The returned function takes the client's Reply r, and the answer v that the client would have received without the
// failure.
func (th *Thread) outcomeErrors(err error) func(r Reply, v any) error {
	writes, reads := map[Reply]bool{}, map[Reply]bool{}
	for _, m := range th.msgs {
		if _, ok := m.(storing); ok {
			writes[ReplyOf(m)] = true
		} else {
			reads[ReplyOf(m)] = true
		}
	}
	writeErr := fmt.Errorf("%w: %w", ErrNotStored, err)
	if errors.Is(err, storage.ErrUnsure) {
		writeErr = fmt.Errorf("%w: retrying can create a duplicate", err)
	}
	storedErr := fmt.Errorf("%w, but it may not have been processed: %w", ErrStored, th.stopped)
	return func(r Reply, v any) error {
		_, appended := v.(Acks)
		switch {
		case writes[r]:
			return writeErr
		case appended && !reads[r]: // the record was stored in an earlier turn
			return storedErr
		}
		return th.stopped
	}
}

// Abort answers the thread's pending requests with err. This covers appends, watches, paginated selects and queries.
func (th *Thread) Abort(err error) {
	th.abortWith(err, func(Reply) error { return err })
}

// abortWith is like Abort, but calls appendErr to choose the error for each pending append.
func (th *Thread) abortWith(err error, appendErr func(r Reply) error) {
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
					w.reply.Answer(nil, appendErr(w.reply))
					w.reply = nil
				}
			}
		}
		for _, m := range t.owed() {
			Refuse(m, err)
		}
	}
}
