package task

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// waiting is an append that waits for the topologies that process its record.
type waiting struct {
	reply  Reply
	acks   Acks
	left   int32 // how many sources have not told what became of the record
	closed bool
	traced bool // the record has a trace
	// acksLost is set if a source has processed the record earlier, and its return values are not known.
	acksLost bool
	// postponed is set if the record must not begin in the turn that stores it.
	postponed bool
	// byTopology is set if a topology has appended the record, and own if that belongs to this module. marks are
	// returned to such a topology.
	byTopology, own bool
	marks           eventMarks
	task            *Task
	depot           int
	offset          int64
}

// done takes what a source of a topology made of the record: v is the value for the appender, nil
// without one. The answer is the first failure, or what all together have after the last.
func (w *waiting) done(topology string, v any, fail error) {
	w.left--
	if w.closed {
		return
	}
	if fail == nil && v != nil {
		w.acks = append(w.acks, Ack{topology, v})
	}
	switch {
	case fail != nil:
		w.answer(nil, fail)
	case w.left == 0:
		w.answer(w.result())
	}
}

// result returns the answer to an append whose record every source has processed.
func (w *waiting) result() (Acks, error) {
	if w.acksLost {
		return nil, ErrAcksLost
	}
	return w.acks, nil
}

// refused is done for a record that has not begun; it is no failure for who does not wait.
func (w *waiting) refused(topology string, why *Failure) {
	if w.reply == nil {
		w.left--
		return
	}
	w.done(topology, nil, why)
}

func (w *waiting) answer(acks Acks, err error) {
	w.closed = true
	w.journalAck("", err)
	if w.reply != nil {
		if w.traced {
			w.task.traceAnswer(w, err)
		}
		w.task.th.answer(w.reply, w.withMarks(acks), err)
		w.reply = nil
	}
}

// journalAck records what became of the record; with topology, that this one has processed it later.
func (w *waiting) journalAck(topology string, err error) {
	if w.task.th.env.Journal == nil {
		return
	}
	e := journal.Entry{
		Kind: journal.Ack, Topology: topology, Object: w.task.th.env.Program.Depots[w.depot].Name,
		Partition: w.task.ID, Offset: w.offset,
	}
	var f *Failure
	if errors.As(err, &f) {
		e.Text = f.Error()
	}
	if p := w.task.th.env.Program.find(); len(p.readers[w.depot]) == 0 && len(p.batchers[w.depot]) > 0 {
		e.Why = journal.Stored
	}
	for _, s := range w.task.th.env.Program.Streams {
		if v, ok := w.acks.of(s.Name); ok {
			e.Names, e.Vals = append(e.Names, s.Name), append(e.Vals, v)
		}
	}
	w.task.journal(e)
}
