package task

import (
	"slices"
	"sync/atomic"
)

// This file records in Failure.Mirror that an event has failed because of a mirrored module. Either a request to that
// module returns an error, or the event's record times out while the module does not respond.

// A mirrorCall is a request to a mirrored module that a topology waits for.
type mirrorCall struct {
	module   string
	topology int
	began    int64
	// pending is set from the delivery of the request until its answer. A request whose batch fails is never delivered.
	pending atomic.Bool
}

// mirrorReply passes the answer to a mirrorCall on to its recipient.
type mirrorReply struct {
	call     *mirrorCall
	to       Reply
	isSelect bool
}

// Answer implements Reply.
func (r *mirrorReply) Answer(v any, err error) {
	r.call.pending.Store(false)
	if err != nil && !r.rejects(err) {
		err = mirrorError{err, r.call.module}
	}
	r.to.Answer(v, err)
}

// mirrorWatch is what a thread knows about mirrored modules that do not respond.
type mirrorWatch struct {
	calls []*mirrorCall // a mirrorTimer is set unless this is empty
	// silent has the latest report of an unanswered call for each topology.
	silent map[string]silence
}

type silence struct {
	module  string
	expires int64
}

const (
	// A thread reports the calls that have been pending for silenceMillis, and repeats that at the same interval.
	silenceMillis = 500
	// A report expires after silenceExpiryMillis, so that none has to be withdrawn.
	silenceExpiryMillis = 4 * silenceMillis
)

// sendAway sends m to an object of a mirrored module, once the event's batch is durable.
func (h *host) sendAway(module, object string, m Message) {
	h.p.hops = append(h.p.hops, &Away{module, object, h.t.ID, m})
	h.p.watchCall(module, m)
}

// watchCall makes the topology blame a mirrored module if the request m fails or gets no answer.
func (p *topologyBase) watchCall(module string, m Message) {
	th, reply := p.t.th, m.(asking).reply()
	if *reply == nil {
		return
	}
	call := &mirrorCall{module: module, topology: p.index, began: th.now}
	_, isSelect := m.(*Select)
	*reply = &mirrorReply{call, *reply, isSelect}
	if th.env.Nanos == nil { // a timer would change the schedule of a simulation
		return
	}
	if len(th.mirrors.calls) == 0 {
		th.timers.addIdle(th.now+silenceMillis, &mirrorTimer{p.t.ID})
	}
	th.mirrors.calls = append(th.mirrors.calls, call)
}

// mirrorTimer is the timer that reports a thread's unanswered calls.
type mirrorTimer struct{ task int }

// Dest implements Message.
func (m *mirrorTimer) Dest() int { return m.task }

func (m *mirrorTimer) run(t *Task) {
	th := t.th
	isOld := func(c *mirrorCall) bool { return c.began <= th.now-silenceMillis }
	th.mirrors.calls = slices.DeleteFunc(th.mirrors.calls, func(c *mirrorCall) bool {
		return isOld(c) && !c.pending.Load()
	})
	reported := map[int]bool{}
	for _, c := range th.mirrors.calls {
		if isOld(c) && !reported[c.topology] && !th.retiring {
			reported[c.topology] = true
			t.reportSilence(c)
		}
	}
	if len(th.mirrors.calls) > 0 {
		th.timers.addIdle(th.now+silenceMillis, m)
	}
}

// reportSilence notifies every thread that can time out a record, which need not be the thread that made the call.
func (t *Task) reportSilence(c *mirrorCall) {
	p := t.th.env.Program
	threads := p.Threads
	if p.topologyQueue(c.topology) == microbatchQueue {
		threads = 1 // only task 0 times out a microbatch
	}
	for first := range threads { // thread n runs task n
		t.th.sends = append(t.th.sends, &silenceReport{Task: first, From: t.ID, Topology: c.topology, Module: c.module})
	}
}

// A silenceReport notifies a thread that a mirrored module is not responding to a topology.
type silenceReport struct {
	Task, From, Topology int
	Module               string
}

// Dest implements Message.
func (m *silenceReport) Dest() int { return m.Task }

func (m *silenceReport) from() int { return m.From }

func (m *silenceReport) run(t *Task) {
	t.th.noteSilence(t.th.env.Program.Topology(m.Topology).Name, m.Module)
}

func (m *silenceReport) fields(w *wire) {
	integer(w, &m.Task)
	integer(w, &m.From)
	w.topology(&m.Topology)
	w.text(&m.Module)
}

// noteSilence stores a silenceReport.
func (th *Thread) noteSilence(topology, module string) {
	if th.mirrors.silent == nil {
		th.mirrors.silent = map[string]silence{}
	}
	th.mirrors.silent[topology] = silence{module, th.now + silenceExpiryMillis}
}

// silentMirror returns the mirrored module that is not responding to a topology, or "".
func (th *Thread) silentMirror(topology string) string {
	if s := th.mirrors.silent[topology]; th.now < s.expires {
		return s.module
	}
	return ""
}
