package task

import (
	"cmp"
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// This file keeps track of the requests that topologies are waiting for, so that a census can find them. It also
// finds the mirrored module that does not respond, if a record takes too long or a query or a microbatch times out.

// A call is a request that a topology waits for.
type call struct {
	root Root
	// module is the mirrored module that receives the request, or "" for the topology's own.
	module string
	// query is the name of the module's own query that receives the request, or "".
	query string
	began int64
	// pending is set from the delivery of the request until its answer. A request whose batch fails is never delivered.
	pending atomic.Bool
	// wasOver is set if the latest requestTimer has found the call answered.
	wasOver bool
}

// end notes that c needs no answer any more. c may be nil.
func (c *call) end() {
	if c != nil {
		c.pending.Store(false)
	}
}

// mirrorReply passes the answer of a mirrored module on to its recipient.
type mirrorReply struct {
	call     *call
	to       Reply
	isSelect bool
}

// Answer implements Reply.
func (r *mirrorReply) Answer(v any, err error) {
	defer r.call.end()
	if err != nil && !r.rejects(err) {
		err = mirrorError{err, r.call.module}
	}
	r.to.Answer(v, err)
}

// requestWatch is what a thread knows about unanswered requests.
type requestWatch struct {
	calls []*call // a requestTimer is set unless this is empty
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
	h.th.watchMirror(h.root, module, m)
}

// watchCall makes the topology blame a mirrored module if the request m, which belongs to no event, fails or gets no
// answer.
func (p *topologyBase) watchCall(module string, m Message) {
	p.t.th.watchMirror(Root{Topology: p.index}, module, m)
}

func (th *Thread) watchMirror(root Root, module string, m Message) {
	if reply := m.(asking).reply(); *reply != nil {
		_, isSelect := m.(*Select)
		*reply = &mirrorReply{th.newCall(root, module), *reply, isSelect}
	}
}

// watchOwn tracks the running event's request to its own module, whose answer b receives. query is "" for an append.
func (h *host) watchOwn(b *back, query string) *back {
	if h.servesRecord() {
		b.call = h.th.newCall(h.root, "")
		b.call.query = query
		b.call.pending.Store(true)
	}
	return b
}

// servesRecord reports whether the running event belongs to a stream's record, or to a query that one is waiting for.
func (h *host) servesRecord() bool { return h.p.index < len(h.t.streams) || h.root.ForRecord > 0 }

func (th *Thread) newCall(root Root, module string) *call {
	c := &call{root: root, module: module, began: th.now}
	if !th.cutsTurns() { // a timer would change the schedule of a simulation
		return c
	}
	if len(th.requests.calls) == 0 {
		th.timers.addIdle(th.now+silenceMillis, &requestTimer{task: th.ID}) // thread n runs task n
	}
	th.requests.calls = append(th.requests.calls, c)
	return c
}

// requestTimer is the timer that forgets a thread's answered calls, and reports the unanswered ones.
type requestTimer struct{ task int }

// Dest implements Message.
func (m *requestTimer) Dest() int { return m.task }

func (m *requestTimer) run(t *Task) {
	th := t.th
	// An answered call is kept until the next timer, because the event that continues it may still be in the inbox,
	// where a census does not look.
	th.requests.calls = slices.DeleteFunc(th.requests.calls, func(c *call) bool {
		wasOver := c.wasOver
		c.wasOver = c.began < th.now && !c.pending.Load()
		return wasOver
	})
	reported := map[int]bool{}
	for _, c := range th.requests.calls {
		if c.began > th.now-silenceMillis || c.wasOver || reported[c.root.Topology] {
			continue
		}
		// A query of this module may be waiting for a mirror in turn.
		if module := cmp.Or(c.module, th.silentMirror(c.query)); module != "" && !th.retiring {
			reported[c.root.Topology] = true
			t.reportSilence(c.root.Topology, module)
		}
	}
	if len(th.requests.calls) > 0 {
		th.timers.addIdle(th.now+silenceMillis, m)
	}
}

// reportSilence notifies every thread on which a record can begin, which need not be the thread that made the call.
func (t *Task) reportSilence(topology int, module string) {
	p := t.th.env.Program
	threads := p.Threads
	if p.topologyQueue(topology) == microbatchQueue {
		threads = 1 // only task 0 times out a microbatch
	}
	for first := range threads { // thread n runs task n
		t.th.sends = append(t.th.sends, &silenceReport{Task: first, From: t.ID, Topology: topology, Module: module})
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
	if th.requests.silent == nil {
		th.requests.silent = map[string]silence{}
	}
	th.requests.silent[topology] = silence{module, th.now + silenceExpiryMillis}
}

// silentMirror returns the mirrored module that is not responding to a topology, or "".
func (th *Thread) silentMirror(topology string) string {
	if s := th.requests.silent[topology]; th.now < s.expires {
		return s.module
	}
	return ""
}

// waitingForMirror returns the oldest record in progress, if FailingRecord.OnlyWaits applies to it.
func (s *stream) waitingForMirror() []FailingRecord {
	th, tree := s.t.th, s.books.Oldest()
	module := th.silentMirror(s.prog.Name)
	if tree == nil || module == "" || th.now-tree.Began < s.opt.TimeoutMillis {
		return nil
	}
	src, age := &s.sources[tree.Key.Source], time.Duration(th.now-tree.Began)*time.Millisecond
	return []FailingRecord{{
		Topology: s.prog.Name, Depot: th.env.Program.Depots[src.Depot].Name, Source: src.ID, Partition: s.partition(src),
		Offset: tree.Key.Offset, OnlyWaits: true,
		Why: &Failure{
			Topology: s.prog.Name, At: string(src.At), Cause: CauseTimeout, Mirror: module,
			Text: fmt.Sprintf("a record has been in progress for %v", age.Round(time.Second)),
		},
	}}
}
