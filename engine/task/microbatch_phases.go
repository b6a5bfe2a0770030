package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// What a task does in the steps of an attempt of a microbatch.

// phase takes the next step of an attempt. What an older attempt asks for, or asks for again, is done already.
func (m *microbatch) phase(p *Phase) {
	if p.Step == resting {
		m.heard = m.heard || p.Root.Key.Offset == m.telling && p.Root.Start == m.t.th.start
		return
	}
	if p.Root.Start < m.root.Start || p.Root.Start == m.root.Start && p.Root.Key.Attempt < m.root.Key.Attempt {
		return
	}
	m.touch()
	switch p.Step {
	case priming:
		m.prime(p)
	case preparing:
		m.prepare(p)
	case applying:
		m.apply(p)
	}
}

// answer tells the runner that the task has done a step; it leaves when the turn is stored.
func (m *microbatch) answer(p *Phase, r Ready) {
	r.Root, r.Step, r.From, r.Start = p.Root, p.Step, m.t.ID, m.t.th.start
	m.t.th.sends = append(m.t.th.sends, &r)
}

// prime begins an attempt.
func (m *microbatch) prime(p *Phase) {
	switch {
	case p.Root != m.root:
		m.abandon()
		m.root, m.step, m.tries = p.Root, priming, p.Tries
		m.over = p.Root.Key.Offset - 1
		m.told, m.heard = false, false
	case m.late == nil:
		m.answer(p, m.primed)
		return
	}
	if m.late = nil; !m.reads(p.Root.Key.Offset) {
		m.late = p
		return
	}
	r := Ready{}
	for i := range m.shares {
		s := &m.shares[i]
		if !p.Again {
			s.take(p.Root.Key.Offset, m.t.options[s.Depot].MaxRecords, m.t.th.env.inputBytes())
		}
		n, more := s.has(p.Root.Key.Offset)
		if s.depot == nil {
			r.Ticks = r.Ticks || n > 0
			n = 0
		}
		r.Records += n
		r.More = r.More || more
	}
	r.Only = m.narrow(p)
	m.moves.now = true
	m.primed = r
	if m.t.tracing {
		m.traceBegins(p)
	}
	m.answer(p, r)
}

// abandon forgets what an attempt has written.
func (m *microbatch) abandon() {
	if m.traced != nil {
		why := "the attempt was abandoned, and its records are retried in another attempt"
		if m.failed != nil {
			why = m.failed.Text
		}
		m.traceEnds(why)
	}
	if len(m.wrote) > 0 {
		m.t.journal(journal.Entry{Kind: journal.Discard, Topology: m.Name, Names: m.wroteNames(),
			Text: "the attempt was rolled back; the next attempt starts from the state before this microbatch"})
	}
	for _, ref := range m.wrote {
		m.t.pstates[ref].Abort()
	}
	m.forgetWrites()
	m.staged.drop(m.t.th.batch)
	m.failed = nil
	m.flow.drop()
	clear(m.last)
}

func (m *microbatch) wroteNames() []string {
	var names []string
	for _, ref := range m.wrote {
		names = append(names, m.t.pstates[ref].Definition().Name)
	}
	return names
}

// prepare stores what the attempt has written beside its place.
func (m *microbatch) prepare(p *Phase) {
	if p.Root != m.root {
		m.answer(p, Ready{Fail: m.restarted()})
		return
	}
	if m.step != preparing {
		m.step = preparing
		b := m.t.th.env.DB.NewBatch()
		for _, ref := range m.wrote {
			m.t.pstates[ref].Flush(b)
		}
		m.staged.stage(attemptOf(p.Root), b, m.t.th.batch)
		b.Close()
		if m.traced != nil && len(m.wrote) == 0 { // the task is not asked for the next step
			m.traceEnds("")
		}
	}
	m.answer(p, Ready{Wrote: len(m.wrote) > 0})
}

// restarted is the failure of an attempt of which a task has forgotten what it did.
func (m *microbatch) restarted() *Failure {
	return &Failure{Topology: m.Name, Text: fmt.Sprintf("the thread of task %d crashed and restarted", m.t.ID)}
}

// apply shows what a decided attempt has written to everybody, and brings it to its place, a staged row in a turn. A
// task that has started again since has only what is staged.
func (m *microbatch) apply(p *Phase) {
	if p.Root == m.root && m.step == resting { // it is asked again, perhaps in the turn in which the next attempt begins
		m.answer(p, Ready{})
		return
	}
	if m.root.Key != p.Root.Key && !(m.staged.any() && m.staged.of == attemptOf(p.Root)) {
		m.abandon() // what it has is of a later attempt, which the runner has forgotten
	}
	m.root = p.Root // of a runner that may have started again
	if m.step != applying {
		m.step, m.over = applying, p.Root.Key.Offset
		if len(m.wrote) > 0 {
			m.t.journal(journal.Entry{Kind: journal.Commit, Topology: m.Name, Names: m.wroteNames()})
		}
		for _, ref := range m.wrote {
			m.t.pstates[ref].Show()
		}
	}
	m.place(p)
}

// place brings the next staged row to its place.
func (m *microbatch) place(p *Phase) {
	if p.Root != m.root || m.step != applying || m.placed {
		return
	}
	m.touch()
	th := m.t.th
	for m.staged.any() {
		if err := m.staged.place(th.env.DB, th.batch); err != nil {
			m.answer(p, Ready{Fail: failureOf(m.Name, err)})
			return
		}
		if m.unseen = len(m.wrote) == 0; !m.unseen { // else nobody may see a part of it
			break
		}
	}
	if m.staged.any() {
		th.timers.add(th.now, &placing{p})
		return
	}
	m.placed = true
	m.answer(p, Ready{})
}

// placing goes on with what is staged, in another turn.
type placing struct{ p *Phase }

// Dest implements Message.
func (m *placing) Dest() int { return m.p.Task }

func (m *placing) run(t *Task) { t.microbatch(m.p.Root.Topology).place(m.p) }

// settlePlaced ends the microbatch for the task when all is in its place.
func (m *microbatch) settlePlaced() {
	m.placed, m.step = false, resting
	if m.traced != nil {
		m.traceEnds("")
	}
	if m.unseen {
		m.unseen = false
		for _, p := range m.owned {
			p.Refresh(m.t.th.pathEnv(m.t))
		}
	}
	for _, ref := range m.wrote {
		m.t.pstates[ref].Settle()
	}
	m.forgetWrites()
}
