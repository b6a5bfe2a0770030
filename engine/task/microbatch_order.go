package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// This file keeps a microbatch's events in order when one of them pauses. An Each or a Round that stops before its last
// record or group sends the remainder to its own task. The two parts are logically one event, so the task holds the
// microbatch's other events until the remainder has run. Otherwise a later branch could miss an earlier one's writes.
//
// Reads, other topologies and the phases of the attempt do not wait. Neither does a Packet, which only buffers rows for
// a later round.

// maxHeld is how many events may wait for a paused event before its own hops overtake it. This keeps an Invoke that
// sends thousands of hops for each record from collecting them all in memory. The hops never overtake another held
// event, so they do accumulate if another branch is waiting.
const maxHeld = 10_000

// eventOrder holds the events of a microbatch that have arrived on a task, but have not run.
type eventOrder struct {
	paused pausedEvent
	held   []Message
	// requeued is the next event, if it was also put in the thread's queue because the turn was over. When the thread
	// reaches it there, the waiting events continue.
	requeued Message
}

// A pausedEvent is an Each or a Round that has not finished. The zero value means that no event is paused.
type pausedEvent struct {
	root        Root
	invocation  uint64 // the dataflow.Message.Invocation of an Each
	remainderID uint64
	remainder   Message // nil until it has arrived
	hopsPass    bool    // the hops that the event has caused may overtake it
	overtime    bool    // YieldIfOvertime would have yielded when the event paused
}

// caused reports whether e continues a record of the same Invoke, or a row of the same round, as p.
func (p *pausedEvent) caused(e Message) bool {
	switch e := e.(type) {
	case *Hop:
		return e.Root == p.root && e.Frames.Invocation == p.invocation
	case *Page:
		return e.Root == p.root && e.Frames.Invocation == p.invocation
	}
	return false
}

// pause makes later events wait until the remainder of the running event has run.
func (m *microbatch) pause(h *host, remainderID, invocation uint64) {
	p := &m.order.paused
	p.root, p.invocation, p.remainderID = h.root, invocation, remainderID
	if h.th.env.EndsTurn == nil {
		p.hopsPass = true // the event has paused because of its size, and not because of a cut
	} else {
		p.overtime = h.Overtime()
	}
}

// receive runs a Hop, Page, Each or Round after the events that precede it. from is -1 for an event that cannot be a
// duplicate.
func (m *microbatch) receive(e Message, from int, id uint64) {
	o := &m.order
	switch p := &o.paused; {
	case e == o.requeued:
		o.requeued = nil
	case from >= 0 && m.isDuplicate(from, id):
		return
	case p.remainderID == 0 && len(o.held) == 0:
		m.runEvent(e)
		return
	case id == p.remainderID:
		p.remainder = e
	default:
		o.held = append(o.held, e)
		if p.remainderID != 0 && len(o.held) >= maxHeld {
			p.hopsPass = true
		}
	}
	if o.requeued == nil {
		m.runWaiting()
	}
}

// runWaiting runs the events that need not wait any longer, until the turn is over. It runs at least one, if it can.
func (m *microbatch) runWaiting() {
	o, th := &m.order, m.t.th
	for e := o.next(); e != nil; {
		if e == o.paused.remainder {
			o.paused.remainder = nil
		} else {
			o.held[0], o.held = nil, o.held[1:]
		}
		m.runEvent(e)
		e = o.next()
		if e != nil && th.turnIsOver() {
			o.requeued = e
			th.enqueue(e)
			return
		}
	}
}

// next returns the waiting event that may run next, or nil.
func (o *eventOrder) next() Message {
	p := &o.paused
	if len(o.held) > 0 && (p.remainderID == 0 || p.hopsPass && p.caused(o.held[0])) {
		return o.held[0]
	}
	return p.remainder
}

// runEvent runs an event that receive has accepted.
func (m *microbatch) runEvent(e Message) {
	switch e := e.(type) {
	case *Hop:
		m.run(e.Root, e.ID, e.Cause, e.Frames.At(), func(x *dataflow.Exec, h *host) error {
			h.arrive(1)
			return x.Resume(h, e.Frames)
		})
	case *Page:
		m.run(e.Root, e.ID, e.Cause, e.Frames.At(), m.pageOf(e))
		m.t.th.reads.drop(e.Read)
	case *Each:
		m.runPausable(e.Root, e.ID, e.Cause, e.Frames.At(), m.emitRecords(e))
	case *Round:
		m.runPausable(e.Root, e.ID, e.Cause, e.Block.At(), e.work(m.pause))
	}
}

// runPausable runs an Each or a Round, which may be the remainder of the paused event.
func (m *microbatch) runPausable(
	root Root, id uint64, cause int64, at dataflow.Pos, f func(*dataflow.Exec, *host) error,
) {
	p := &m.order.paused
	m.flow.overtime = p.overtime
	m.run(root, id, cause, at, f)
	m.flow.overtime = false
	if p.remainderID == id { // it has not paused again
		*p = pausedEvent{}
	}
}

// dropWaiting discards the waiting events of an abandoned attempt.
func (m *microbatch) dropWaiting() {
	for _, e := range m.order.held {
		if page, ok := e.(*Page); ok {
			m.t.th.reads.drop(page.Read)
		}
	}
	m.order = eventOrder{}
}
