package task

import (
	"fmt"
	"hash/crc32"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// This file implements the task's side of the microbatch phases: prime, prepare and apply.

// runPhase runs one phase of a microbatch attempt on this task. It ignores requests from older attempts. Repeating a
// request is harmless.
func (m *microbatch) runPhase(p *Phase) {
	if p.Step == resting {
		m.notifyAcked = m.notifyAcked || p.Root.Key.Offset == m.notifySeq && p.Root.Start == m.t.th.start
		m.reportedCommit = p.Committed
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

// sendReady reports to the microbatch runner that the task has completed a phase. The message is sent once the thread
// has committed its current writes.
func (m *microbatch) sendReady(p *Phase, r Ready) {
	r.Root, r.Step, r.From, r.Start = p.Root, p.Step, m.t.ID, m.t.th.start
	m.t.th.sends = append(m.t.th.sends, &r)
}

// prime starts a microbatch attempt on this task, and selects the depot records that the attempt will process.
func (m *microbatch) prime(p *Phase) {
	switch {
	case p.Root != m.root:
		m.abandon()
		m.root, m.step, m.tries = p.Root, priming, p.Tries
		m.over = p.Root.Key.Offset - 1
		m.notified, m.notifyAcked = false, false
	case m.deferredPrime == nil:
		m.sendReady(p, m.primeReply)
		return
	}
	if m.deferredPrime = nil; !m.hasMirrorRecords(p.Root.Key.Offset) {
		m.deferredPrime = p
		return
	}
	r := Ready{}
	for i := range m.shares {
		s := &m.shares[i]
		if !p.Again {
			s.assign(p.Root.Key.Offset, m.t.options[s.Depot].MaxRecords, m.t.th.env.inputBytes())
		}
		n, more := s.countRecords(p.Root.Key.Offset)
		if s.depot == nil {
			r.Ticks = r.Ticks || n > 0
			n = 0
		}
		r.Records += n
		r.More = r.More || more
	}
	r.Only = m.narrow(p)
	m.moves.now = true
	m.primeReply = r
	if m.t.tracing {
		m.startSpans(p)
	}
	m.sendReady(p, r)
}

// abandon rolls back this task's writes in the current microbatch attempt.
func (m *microbatch) abandon() {
	if m.traced != nil {
		why := "the attempt was abandoned, and its records are retried in another attempt"
		if m.failure != nil {
			why = m.failure.Text
		}
		m.endSpans(why)
	}
	if len(m.wrote) > 0 {
		m.t.journal(journal.Entry{Kind: journal.Discard, Topology: m.Name, Names: m.writtenPStates(),
			Text: "the attempt was rolled back; the next attempt starts from the state before this microbatch"})
	}
	for _, ref := range m.wrote {
		m.t.pstates[ref].Abort()
	}
	m.forgetWrites()
	m.staged.drop(m.t.th.batch)
	m.failure = nil
	m.flow.drop()
	m.dropWaiting()
	clear(m.lastEventID)
}

func (m *microbatch) writtenPStates() []string {
	var names []string
	for _, ref := range m.wrote {
		names = append(names, m.t.pstates[ref].Definition().Name)
	}
	return names
}

// prepare stores the writes of a microbatch attempt in a staging area on disk. A later phase applies them to the
// PStates.
func (m *microbatch) prepare(p *Phase) {
	if p.Root != m.root {
		m.sendReady(p, Ready{Fail: m.restartFailure(m.t.ID)})
		return
	}
	if m.step != preparing {
		m.step = preparing
		b := m.t.th.env.DB.NewBatch()
		for _, ref := range m.wrote {
			m.t.pstates[ref].Stage(b, m.t.th.batch)
		}
		if m.writesChecksum = 0; m.Unit.CarriesOver() {
			b.Each(func(key, val []byte, _ bool) {
				if _, _, isData := nodeOf(key); !isData { // a migration's mark
					return
				}
				// Squaring keeps changes to different rows from canceling out.
				row := uint64(crc32.Update(crc32.ChecksumIEEE(key), crc32.IEEETable, val))
				m.writesChecksum += row * row
			})
		}
		m.staged.stage(attemptOf(p.Root), b, m.t.th.batch)
		b.Close()
		// Traces normally end when the task applies its writes. A task without writes skips that phase, so end its
		// traces now.
		if m.traced != nil && len(m.wrote) == 0 {
			m.endSpans("")
		}
	}
	m.sendReady(p, Ready{Wrote: len(m.wrote) > 0})
}

// restartFailure returns the Failure to report when the given task restarts in the middle of an attempt.
func (m *microbatch) restartFailure(task int) *Failure {
	return &Failure{Topology: m.Name, Text: fmt.Sprintf("the thread of task %d crashed and restarted", task)}
}

// apply makes the writes of a committed microbatch attempt visible, and starts moving them from the staging area to the
// PStates. If the task restarted after the prepare phase, the staging area holds the only copy of the writes.
func (m *microbatch) apply(p *Phase) {
	// This is a repeated request for an attempt that the task has already applied. Just reply again. Leave the state
	// alone, because the next attempt may be about to start.
	if p.Root == m.root && m.step == resting {
		m.sendReady(p, Ready{})
		return
	}
	if m.root.Key != p.Root.Key && !(m.staged.hasRows() && m.staged.attempt == attemptOf(p.Root)) {
		// Abandon this task's current attempt. The runner forgot that attempt in a restart, and is now repeating the
		// previous commit.
		m.abandon()
	}
	m.root = p.Root // a no-op unless the microbatch runner has restarted
	if m.step != applying {
		m.step, m.over = applying, p.Root.Key.Offset
		if len(m.wrote) > 0 {
			m.t.journal(journal.Entry{Kind: journal.Commit, Topology: m.Name, Names: m.writtenPStates()})
		}
		for _, ref := range m.wrote {
			m.t.pstates[ref].Show()
		}
	}
	m.applyStaged(p)
}

// applyStaged moves the next part of a microbatch's writes from the staging area to the PStates. Each part is one
// storage row of about 1 MB.
func (m *microbatch) applyStaged(p *Phase) {
	if p.Root != m.root || m.step != applying || m.allApplied {
		return
	}
	m.touch()
	th := m.t.th
	var obsolete func(key []byte) bool
	if len(m.wrote) == 0 && m.staged.hasRows() { // the rows were staged before a restart or an update
		obsolete = th.env.Program.obsoleteKeys()
	}
	for m.staged.hasRows() {
		if err := m.staged.applyNext(th.env.DB, th.batch, obsolete); err != nil {
			m.sendReady(p, Ready{Fail: failureOf(m.Name, err)})
			return
		}
		// Apply just one row per turn, because readers already see the writes in memory. After a restart (m.wrote is
		// empty), the writes are only on disk, so apply all rows now.
		if m.needsRefresh = len(m.wrote) == 0; !m.needsRefresh {
			break
		}
	}
	if m.staged.hasRows() {
		th.timers.add(th.now, &applyTimer{p})
		return
	}
	m.allApplied = true
	m.sendReady(p, Ready{})
}

// applyTimer is a timer message that calls applyStaged again while staged rows remain.
type applyTimer struct{ p *Phase }

// Dest implements Message.
func (m *applyTimer) Dest() int { return m.p.Task }

func (m *applyTimer) run(t *Task) { t.microbatch(m.p.Root.Topology).applyStaged(m.p) }

// finishApply ends the microbatch on this task. It is called after the last staged write has been applied.
func (m *microbatch) finishApply() {
	m.allApplied, m.step = false, resting
	if m.traced != nil {
		m.endSpans("")
	}
	if m.needsRefresh {
		m.needsRefresh = false
		for _, p := range m.owned {
			p.Refresh(m.t.th.pathEnv(m.t))
		}
	}
	for _, ref := range m.wrote {
		m.t.pstates[ref].Settle()
	}
	m.forgetWrites()
}
