package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// This file defines the messages that a microbatch runner exchanges with its tasks and with
// clients.

// Phase is the runner's request that a task run one phase of a microbatch attempt.
//
// As a special case, a Phase with Step == resting only acknowledges a task's notification (the Ready message with the
// same Root).
type Phase struct {
	Task  int
	Root  Root
	Step  attemptPhase
	Tries int // the number of earlier attempts of this microbatch
	// Again is true if the microbatch may have been attempted before. The task must then use exactly the same records
	// as in the earlier attempt.
	Again bool
	// Part is set while the runner searches for a failing record (see bisection). The task then processes only some of
	// its records: those with indexes in [From, To).
	Part     bool
	From, To int64
	// Committed, in the answer to a notification, is the ID of the last committed microbatch.
	Committed int64
}

// Ready tells the runner that a task has completed a phase of a microbatch attempt.
//
// As a special case, a Ready with Step == resting is a notification that the task has started or has new records.
type Ready struct {
	Root Root
	Step attemptPhase
	From int
	// Start identifies the current run of the task's thread. It changes when the thread restarts.
	Start uint64
	// Records is the number of records that this task contributes to the microbatch attempt.
	Records int64
	// Ticks is true if a tick depot has fired.
	Ticks bool
	// More is true if further records are waiting.
	More  bool
	Wrote bool
	// The Only field describes this task's sole remaining record, during the search for a failing record. It is empty
	// unless exactly one record remains.
	Only string
	Fail *Failure
}

// Body is the message that starts the dataflow code of one source in a microbatch.
type Body struct {
	Root   Root
	ID     uint64
	Source int
	Cause  int64 // the journal entry that caused this message
}

// An Each message tells a task to emit its share of a microbatch's records from one source, starting at offset At.
type Each struct {
	Task, From int
	Root       Root
	ID         uint64
	Source     int
	// If the source is a mirror depot, one task may read several of its partitions. Part selects one of them.
	Part   int
	Frames *dataflow.Message
	At     int64
	Cause  int64 // the journal entry that caused this message
}

// Processed is a request that is answered once a microbatch topology has processed at least N records in total. The
// answer is the actual total.
type Processed struct {
	Topology int
	N        int64
	Reply    Reply
}

// Pause is a request to pause a microbatch topology (if On is true) or to resume the topology. A pause takes effect
// after the current microbatch. The answer is nil.
type Pause struct {
	Topology int
	On       bool
	Reply    Reply
}

// Progress requests a microbatch topology's progress on a task. The answer has type Progressed.
type Progress struct {
	Task, Topology int
	// Over is the ID of the last committed microbatch, as far as the sender knows. The receiving task may not have
	// learned of that commit yet.
	Over  int64
	Reply Reply
}

// Progressed is the answer to a Progress request. Every task sets Sources, but only task 0 sets the other fields.
type Progressed struct {
	Decided, Records int64
	Paused           bool
	Tries            int
	Why              *Failure
	// Sources lists the sources that have a partition on the task.
	Sources []SourceProgress
}

// SourceProgress is a topology's progress in one depot partition. Next is the first unprocessed
// offset, End is the offset after the last record, and Waits is the age of the oldest unprocessed
// record in milliseconds.
type SourceProgress struct {
	Depot, Source string
	Partition     int
	Next, End     int64
	Waits         int64
}

// Dest implements Message.
func (m *Phase) Dest() int { return m.Task }

func (m *Phase) run(t *Task)                   { t.microbatch(m.Root.Topology).runPhase(m) }
func (m *Phase) from() int                     { return m.Root.Task }
func (m *Phase) breaks(outside, far bool) bool { return outside || far }

func (m *Phase) fields(w *wire) {
	integer(w, &m.Task)
	w.root(&m.Root)
	integer(w, &m.Step)
	integer(w, &m.Tries)
	w.flag(&m.Again)
	w.flag(&m.Part)
	w.long(&m.From)
	w.long(&m.To)
	w.long(&m.Committed)
}

// Dest implements Message.
func (m *Ready) Dest() int { return m.Root.Task }

func (m *Ready) run(t *Task)                   { t.microbatch(m.Root.Topology).runner.handleReady(m) }
func (m *Ready) from() int                     { return m.From }
func (m *Ready) breaks(outside, far bool) bool { return outside || far }

func (m *Ready) fields(w *wire) {
	w.root(&m.Root)
	integer(w, &m.Step)
	w.task(&m.From)
	integer(w, &m.Start)
	w.long(&m.Records)
	w.flag(&m.Ticks)
	w.flag(&m.More)
	w.flag(&m.Wrote)
	w.text(&m.Only)
	w.failure(&m.Fail)
}

// Dest implements Message.
func (m *Body) Dest() int { return m.Root.Task }

func (m *Body) run(t *Task) { t.microbatch(m.Root.Topology).runBody(m) }
func (m *Body) from() int   { return m.Root.Task }
func (m *Body) root() Root  { return m.Root }

func (m *Body) fields(w *wire) {
	w.root(&m.Root)
	integer(w, &m.ID)
	w.source(m.Root.Topology, &m.Source)
	w.long(&m.Cause)
}

// Dest implements Message.
func (m *Each) Dest() int { return m.Task }

func (m *Each) run(t *Task)                   { t.microbatch(m.Root.Topology).receive(m, m.From, m.ID) }
func (m *Each) from() int                     { return m.From }
func (m *Each) root() Root                    { return m.Root }
func (m *Each) breaks(outside, far bool) bool { return outside || far }

func (m *Each) fields(w *wire) {
	integer(w, &m.Task)
	w.task(&m.From)
	w.root(&m.Root)
	integer(w, &m.ID)
	w.source(m.Root.Topology, &m.Source)
	integer(w, &m.Part)
	w.frames(m.Root, &m.Frames)
	w.long(&m.At)
	w.long(&m.Cause)
}

// Dest implements Message.
func (m *Processed) Dest() int { return 0 }

func (m *Processed) run(t *Task)         { t.microbatch(m.Topology).runner.handleProcessed(m) }
func (m *Processed) reply() *Reply       { return &m.Reply }
func (m *Processed) rename(h Heir) error { return h.microbatch(&m.Topology) }

func (m *Processed) fields(w *wire) {
	w.microbatch(&m.Topology)
	w.long(&m.N)
}

// Dest implements Message.
func (m *Pause) Dest() int { return 0 }

func (m *Pause) run(t *Task)         { t.microbatch(m.Topology).runner.pause(m) }
func (m *Pause) reply() *Reply       { return &m.Reply }
func (m *Pause) stores()             {}
func (m *Pause) rename(h Heir) error { return h.microbatch(&m.Topology) }

func (m *Pause) fields(w *wire) {
	w.microbatch(&m.Topology)
	w.flag(&m.On)
}

// Dest implements Message.
func (m *Progress) Dest() int { return m.Task }

func (m *Progress) run(t *Task)         { t.th.answer(m.Reply, t.microbatch(m.Topology).progress(m.Over), nil) }
func (m *Progress) reply() *Reply       { return &m.Reply }
func (m *Progress) rename(h Heir) error { return h.microbatch(&m.Topology) }

func (m *Progress) fields(w *wire) {
	integer(w, &m.Task)
	w.microbatch(&m.Topology)
	w.long(&m.Over)
}

func (m *microbatch) progress(lastCommitted int64) Progressed {
	var p Progressed
	if r := m.runner; r != nil {
		lastCommitted = r.ID
		p = Progressed{Decided: r.ID, Records: r.Records, Paused: r.Paused, Tries: r.tries, Why: r.lastFailure}
	}
	for i := range m.shares {
		s := &m.shares[i]
		if s.depot == nil {
			continue
		}
		at := SourceProgress{
			Depot: m.t.th.env.Program.Depots[s.Depot].Name, Source: s.ID, Partition: s.partition(m.t),
			Next: max(s.next(max(m.over, lastCommitted)), s.depot.Start()), End: s.depot.End(),
		}
		if at.Next < at.End {
			if rs, err := s.depot.Records(at.Next, at.Next+1); err == nil && len(rs) > 0 {
				at.Waits = max(0, m.t.th.day()-rs[0].Millis)
			}
		}
		p.Sources = append(p.Sources, at)
	}
	return p
}

// Records implements dataflow.Host. It emits the microbatch's records from one source depot. The records are spread
// over the depot's partitions, so it sends an Each message to every task that has a partition.
func (h *host) Records(at dataflow.Pos, of dataflow.Handle, m *dataflow.Message) error {
	if err := m.CheckPortable(); err != nil {
		return err
	}
	p := h.th.env.Program
	d := p.Depots[p.Microbatches[h.p.index-len(p.Streams)].Sources[of.Source].Depot]
	tasks := p.Partitions(d.Global || d.Every > 0)
	for to := range tasks {
		e := &Each{Task: to, From: h.t.ID, Root: h.root, ID: h.th.newID(), Source: of.Source, Frames: m}
		h.xor ^= e.ID
		if to == 0 {
			m.Invocation = e.ID
		}
		e.Cause = h.hopped(at, "records of "+d.Name, nil, to, e.ID, m)
		h.p.hops = append(h.p.hops, e)
	}
	return nil
}
