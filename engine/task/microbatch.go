package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A microbatch topology processes a batch of new records atomically: its writes become visible on all tasks or on none.
// A coordinator on task 0, called the runner, takes the tasks through a series of phases. The writes stay in memory
// while the dataflow runs. The preparing phase stages them on disk, and the last phase makes them visible.
//
// This file implements the work of each task. The runner is in microbatch_runner.go.

// Microbatch is a microbatch topology. It ignores the Retry and AckAgg fields of its sources.
type Microbatch struct {
	Topology
	Sources []Source
	Options MicrobatchOptions
}

// attemptPhase is the phase of a microbatch attempt.
type attemptPhase uint8

const (
	resting   attemptPhase = iota // no attempt is running
	priming                       // tasks discard the previous attempt and select their records
	working                       // the dataflow runs
	preparing                     // tasks stage their writes on disk
	deciding                      // the runner stores the commit decision
	applying                      // tasks make their writes visible and apply the staged rows
)

// microbatch holds one task's state for a microbatch topology.
type microbatch struct {
	topologyBase
	prog   *Microbatch
	opt    MicrobatchOptions
	shares []sourceCursor
	runner *runner // nil except on task 0

	// root identifies the microbatch attempt that this task is taking part in.
	root Root
	// step is the phase that the current attempt has reached on this task.
	step attemptPhase
	// tries counts the failed attempts that preceded the current one.
	tries int
	over  int64 // the ID of the last microbatch that the task knows to be committed
	// reportedCommit serves the statistics after a restart. Only task 0's worker stores the decisions, so on other
	// workers, over is 0 until the next attempt, which a paused topology does not start.
	reportedCommit int64
	// primeReply is this task's reply to the request to prepare for an attempt. It is kept in case the request is
	// repeated.
	primeReply Ready
	// staged tracks the microbatch's writes that are saved on disk, but are not yet applied to the PStates.
	staged stagingArea
	// writesChecksum identifies the writes that were staged last. See Thread.CarryOverWrites.
	writesChecksum uint64
	// allApplied means that all staged writes have been applied, but finishApply has not run yet.
	//
	// needsRefresh means that the PStates' in-memory state lacks the staged writes, because the task restarted after
	// staging them.
	allApplied, needsRefresh bool
	// deferredPrime holds a request to start an attempt, postponed until the records from mirrored depots arrive.
	deferredPrime *Phase
	// notified is set once the task has told the runner about new records. notifyAcked is set once the runner has
	// acknowledged that notification. Each new attempt clears both flags.
	notified, notifyAcked bool
	// notifySeq numbers the notifications, so that stale acknowledgements are ignored.
	notifySeq int64

	flow    flow
	order   eventOrder
	active  bool
	failure *Failure // the error of the first event that failed in this attempt
	// reports holds the unsent Done messages, one for each Root.
	reports []*Done
	// lastEventID holds the ID of the latest event from each task, to detect duplicates.
	lastEventID map[int]uint64
	moves       moves
	// traced lists the attempt's traced records, or is nil if there are none.
	traced *tracedBatch
}

var (
	_ roundTopology = (*microbatch)(nil)
	_ follower      = (*microbatch)(nil)
)

func openMicrobatch(t *Task, index int) (*microbatch, error) {
	p := t.th.env.Program
	m := &microbatch{topologyBase: newTopologyBase(t, index, "microbatch"), prog: &p.Microbatches[index-len(p.Streams)]}
	m.opt, m.lastEventID = m.prog.Options, map[int]uint64{}
	m.staged.prefix = storage.ObjectPrefix(p.ID, t.ID, storage.SpaceStaged, m.Object)
	done, err := loadDecision(t.th.env.DB, p.ID, m.Object)
	if err == nil {
		m.over = done.ID
		err = m.openCursors()
	}
	if err == nil {
		err = m.staged.load(t.th.env.DB)
	}
	if err != nil {
		return nil, err
	}
	if t.ID == 0 {
		m.runner = newRunner(m, done)
	}
	t.th.timers.add(0, &notifyTimer{t.ID, index, true})
	for i := range m.shares {
		if m.shares[i].mirror != nil {
			t.th.timers.add(0, &pull{t.ID, index, i})
		}
	}
	if m.migrating() != nil {
		t.th.timers.add(0, &migrateTimer{t.ID, index})
	}
	return m, nil
}

// touch marks the topology as active in this turn, so that the thread calls m.flush and m.settle when the turn ends.
func (m *microbatch) touch() {
	if !m.active {
		m.active = true
		m.t.th.active = append(m.t.th.active, m)
	}
}

// The came method notifies the microbatch runner that records have arrived in a source depot.
//
// If the source is new, its start offset has yet to be stored. m.touch schedules that write for the end of the thread's
// current turn.
func (m *microbatch) came() {
	m.touch()
	if !m.notified {
		m.notifyRunner()
	}
}

// notifyTimer is a timer message that makes a task send its status to the microbatch runner. The timer with startup set
// sends the first notification. Later timers resend a notification until it is acknowledged.
type notifyTimer struct {
	task, topology int
	startup        bool
}

// Dest implements Message.
func (m *notifyTimer) Dest() int { return m.task }

func (m *notifyTimer) run(t *Task) {
	if mb := t.microbatch(m.topology); m.startup || mb.notified && !mb.notifyAcked {
		mb.notifyRunner()
	}
}

// notifyMillis is how long a task waits before it repeats an unacknowledged notification to the runner.
const notifyMillis = 5_000

// notifyRunner tells the topology's runner that this task is up, and whether the task has unprocessed records.
func (m *microbatch) notifyRunner() {
	th := m.t.th
	m.notified, m.notifyAcked = m.hasBacklog(), false
	m.notifySeq++
	root := Root{Topology: m.index, Key: topology.Key{Offset: m.notifySeq}, Start: th.start}
	th.sends = append(th.sends, &Ready{Root: root, From: m.t.ID, Start: th.start, More: m.notified})
	th.timers.add(th.now+notifyMillis, &notifyTimer{m.t.ID, m.index, false})
}

func (m *microbatch) hasBacklog() bool {
	for i := range m.shares {
		if s := &m.shares[i]; s.ticks > 0 || s.depot != nil && s.next(m.over) < s.depot.Next() {
			return true
		}
	}
	return false
}

// isDuplicate reports whether an event has the same ID as the previous event from the same task. It remembers the ID
// for the next call.
func (m *microbatch) isDuplicate(from int, id uint64) bool {
	if m.lastEventID[from] == id {
		return true
	}
	m.lastEventID[from] = id
	return false
}

func (m *microbatch) resume(e *Hop) { m.receive(e, e.From, e.ID) }
func (m *microbatch) page(p *Page)  { m.receive(p, -1, p.ID) }

// done passes a task's report of finished events to the runner.
func (m *microbatch) done(d *Done) {
	m.touch()
	m.runner.handleDone(d)
}

// event implements roundTopology.
func (m *microbatch) event(
	from int, root Root, id uint64, cause int64, at dataflow.Pos, f func(x *dataflow.Exec, h *host) error,
) {
	if !m.isDuplicate(from, id) {
		m.run(root, id, cause, at, f)
	}
}

// emitRecords returns the event of e. It emits the next chunk of a source's records on this task, and pauses if more
// remain.
func (m *microbatch) emitRecords(e *Each) func(*dataflow.Exec, *host) error {
	return func(x *dataflow.Exec, h *host) error {
		s := &m.shares[e.Source]
		if e.Part > 0 {
			s = &m.shares[s.siblings[e.Part-1]]
		}
		limit := s.pace.limit(h.th, maxEventRecords)
		rs, next, err := s.read(e.Root.Key.Offset, e.At, limit)
		if err != nil {
			return err
		}
		vals := make([]any, len(rs))
		for i, r := range rs {
			vals[i] = r.Value
		}
		enough := h.shouldYield
		if h.ObservesDecisions() && len(rs) > 0 {
			enough = m.journalReads(h, s, rs, e.Frames.At())
		}
		n, err := x.ResumeEach(h, e.Frames, vals, enough)
		if h.th.cost != nil {
			h.th.cost.Records(n)
		}
		if err != nil {
			fail := failureOf(m.Name, err)
			if n < len(rs) && s.depot != nil {
				fail.Text += " (" + m.describe(s, rs[n].Offset) + ")"
			}
			return fail
		}
		if n < len(rs) {
			next = rs[n].Offset
			s.pace.update(next-rs[0].Offset, true)
		} else if next > 0 {
			s.pace.update(limit, false)
		}
		part := e.Part
		if next == 0 && part < len(m.shares[e.Source].siblings) {
			part++
		}
		if next > 0 || part > e.Part {
			more := &Each{Task: m.t.ID, From: m.t.ID, Root: e.Root, ID: m.t.th.newID(), Source: e.Source, Part: part,
				Frames: e.Frames, At: next, Cause: e.Cause}
			h.xor ^= more.ID
			m.hops = append(m.hops, more)
			m.pause(h, more.ID, e.Frames.Invocation)
		}
		return nil
	}
}

// runBody runs the dataflow statements of one of the topology's sources.
func (m *microbatch) runBody(b *Body) {
	src := &m.shares[b.Source]
	if m.t.th.env.Cost != nil {
		m.meterSource(b.Root, src.Source)
	}
	m.run(b.Root, b.ID, b.Cause, src.At, func(x *dataflow.Exec, h *host) error {
		return src.Program.Run(x, h, dataflow.Handle{Source: b.Source, Depot: m.t.th.env.Program.Depots[src.Depot].Name})
	})
}

// run runs f as an event of the current microbatch attempt. It does nothing if root belongs to another attempt.
func (m *microbatch) run(root Root, id uint64, cause int64, at dataflow.Pos, f func(*dataflow.Exec, *host) error) {
	attemptRoot := root
	if attemptRoot.Key.Source = 0; attemptRoot != m.root || m.step != priming && m.step != working {
		return
	}
	if m.runner != nil && attemptRoot != m.runner.root { // the runner has already started another attempt
		return
	}
	m.touch()
	m.step = working
	m.did.Events++
	th := m.t.th
	h := &th.host
	h.begin(m.t, &m.topologyBase, root, id)
	h.flow = &m.flow
	if m.runner != nil {
		h.lead = &m.runner.coordinator
	}
	h.entry = m.t.journal(journal.Entry{
		Kind: journal.Event, Topology: m.Name, Cause: cause, At: string(at), Partition: root.Task, Offset: -1,
	})
	if th.env.Cost != nil {
		h.meter(at)
	}
	if m.failure == nil {
		err := m.injectedFailure()
		if err == nil {
			err = f(th.exec, h)
		}
		if err == nil {
			err = m.fits()
		}
		if err != nil {
			m.failure = failureOf(m.Name, err)
			m.t.journal(journal.Entry{
				Kind: journal.Error, Topology: m.Name, Event: h.entry, At: m.failure.At, Text: m.failure.Text,
			})
		}
	}
	h.journalRows()
	m.report(root, h.xor)
	h.end()
}

// injectedFailure asks the Env.Fail hook whether the next event should fail. It returns the error to inject, or nil.
func (m *microbatch) injectedFailure() error {
	if fail := m.t.th.env.Fail; fail != nil {
		return fail(m.Name, m.tries)
	}
	return nil
}

// report records in root's pending Done message that an event has finished. xor is the event's contribution to the
// checksum that tracks unfinished events.
func (m *microbatch) report(root Root, xor uint64) {
	for _, d := range m.reports {
		if d.Root == root {
			d.Xor ^= xor
			d.Fail = m.failure
			return
		}
	}
	m.reports = append(m.reports, &Done{Root: root, From: m.t.ID, Xor: xor, Fail: m.failure})
}

// save stores the task's offset range for each source.
func (m *microbatch) save(b *storage.Batch) {
	for i := range m.shares {
		m.shares[i].save(b)
	}
}

// flush implements topologyRuntime.
func (m *microbatch) flush(b *storage.Batch) {
	m.save(b)
	m.migrate(b)
}

// settle implements topologyRuntime.
func (m *microbatch) settle(storageErr error) {
	m.active = false
	m.settleMoved(storageErr == nil)
	if storageErr != nil { // storage has stopped, so no progress is possible
		return
	}
	if m.allApplied {
		m.finishApply()
	}
	th := m.t.th
	th.sends = append(th.sends, m.hops...)
	m.flow.sendPackets(m.t, m.Name, func(p *Packet) {
		m.report(p.Root, p.ID)
		m.did.Hops++
		th.sends = append(th.sends, p)
	})
	for _, d := range m.reports {
		th.sends = append(th.sends, d)
	}
	clear(m.hops)
	clear(m.reports)
	m.hops, m.reports = m.hops[:0], m.reports[:0]
	if m.runner != nil {
		m.runner.settle()
	}
}
