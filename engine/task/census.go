package task

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file tells a lost event from a slow one. Before a task times out a record, it takes a census: it asks every
// thread which of its records have an event that is queued there, or a request that has not been answered. A thread
// answers at the end of a turn, so the reports of the events that it has run arrive first. A record is therefore lost
// only if all threads have answered, none knows it, and no report has come meanwhile. A thread that is blocked delays
// the census, and one that has crashed causes a Broken. A request cannot be lost, because its transport answers it with
// an error.
//
// The queries that a record invokes are treated like the record. A thread that does not cut its turns has no queues,
// and takes no census.

// A census is the inquiry of one topology on one task. At most one is under way.
type census struct {
	number int64
	// began is when the first probes were sent, and resendAt when the unanswered ones are sent again.
	began, resendAt int64
	// missing has the threads that have not answered. It is empty between censuses.
	missing map[int]bool
}

// censusesPerTimeout limits how often a census is taken. A lost record can be retried that much later.
const censusesPerTimeout = 50

// censusTaker is a topology that takes censuses.
type censusTaker interface {
	// found handles the answer of one thread.
	found(m *probeAnswer)
}

// takeCensus begins a census, or repeats the probes of the current one if that is due.
func (p *topologyBase) takeCensus(timeoutMillis int64) {
	c, th := &p.census, p.t.th
	if len(c.missing) == 0 {
		*c = census{number: c.number + 1, began: th.now, missing: map[int]bool{}}
		for thread := range th.env.Program.Threads {
			c.missing[thread] = true
		}
	}
	if th.now < c.resendAt {
		return
	}
	// The pause doubles, so that probes do not pile up in the inbox of a blocked thread.
	c.resendAt = th.now + max(timeoutMillis/censusesPerTimeout, th.now-c.began, 1)
	asker := Root{Task: p.t.ID, Topology: p.index, Key: topology.Key{Offset: c.number}, Start: th.start}
	for _, thread := range slices.Sorted(maps.Keys(c.missing)) { // thread n runs task n
		th.sends = append(th.sends, &probe{Task: thread, Asker: asker})
	}
}

// completesCensus notes an answer, and reports whether it was the last one that the census needed.
func (p *topologyBase) completesCensus(m *probeAnswer) bool {
	c := &p.census
	if m.Asker.Key.Offset != c.number || !c.missing[m.From] {
		return false
	}
	delete(c.missing, m.From)
	return len(c.missing) == 0
}

// A probe asks a thread for the unfinished work of the records or queries that began on one task.
type probe struct {
	Task int
	// Asker identifies that task and the topology. Its Key.Offset is the number of the census.
	Asker Root
}

// Dest implements Message.
func (m *probe) Dest() int { return m.Task }

func (m *probe) run(t *Task)             { t.th.probes = append(t.th.probes, m) }
func (m *probe) from() int               { return m.Asker.Task }
func (m *probe) breaks(_, far bool) bool { return far }

func (m *probe) fields(w *wire) {
	integer(w, &m.Task)
	w.root(&m.Asker)
}

// answerProbes answers the probes of a turn. It must be called after the turn's reports have been added to th.sends.
func (th *Thread) answerProbes() {
	for _, m := range th.probes {
		answer, listed := &probeAnswer{Asker: m.Asker, From: m.Task}, map[topology.Key]bool{}
		list := func(r Root) {
			isAskers := r.Task == m.Asker.Task && r.Topology == m.Asker.Topology && r.Start == m.Asker.Start
			if isAskers && !listed[r.Key] {
				listed[r.Key] = true
				answer.Keys = append(answer.Keys, r.Key)
			}
		}
		for _, waiting := range th.queues.waiting[th.env.Program.topologyQueue(m.Asker.Topology)] {
			if event, ok := waiting.(rooted); ok {
				list(event.root())
			}
		}
		for _, c := range th.requests.calls {
			list(c.root)
		}
		th.sends = append(th.sends, answer)
	}
	th.probes = nil
}

// A probeAnswer lists the records or queries for which a thread has unfinished work.
type probeAnswer struct {
	Asker Root
	From  int
	Keys  []topology.Key
}

// Dest implements Message.
func (m *probeAnswer) Dest() int { return m.Asker.Task }

func (m *probeAnswer) from() int               { return m.From }
func (m *probeAnswer) breaks(_, far bool) bool { return far }

func (m *probeAnswer) run(t *Task) {
	if taker, ok := t.parts[m.Asker.Topology].(censusTaker); ok && m.Asker.Start == t.th.start {
		taker.found(m)
	}
}

func (m *probeAnswer) fields(w *wire) {
	w.root(&m.Asker)
	integer(w, &m.From)
	each(w, &m.Keys, (*wire).key)
}
