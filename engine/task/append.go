package task

import (
	"cmp"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
)

// append adds a record to a depot, and starts processing the record in the topologies that read the depot.
func (t *Task) append(m *Append) {
	th := t.th
	d := t.depots[m.Depot]
	if d == nil {
		th.answer(m.Reply, nil, errNoPartition)
		return
	}
	if m.ID.Client != 0 && t.handleRetry(d, m) || m.Group != nil && !t.unpackGroup(d, m) || !t.admits(d, m) {
		return
	}
	off, entry := t.store(d, m)
	th.depots = append(th.depots, d)
	if m.ID.Client != 0 {
		d.AddReceipt(m.ID, off)
	}
	if t.trims != nil {
		t.trimLater(m.Depot)
	}
	wait := &m.wait
	*wait = waiting{reply: m.Reply, task: t, depot: m.Depot, offset: off, left: 1, byTopology: m.By != "", own: m.own}
	// Another module keeps a NoAck append in memory until it is stored, so a backlog of them belongs in the depot.
	wait.postponed = th.backlogged && Unawaited(m) && !m.own
	began := th.startTiming(m.queue())
	if t.tracing || m.after != nil {
		t.traceAppend(m, wait)
	}
	if m.Level != FullAck {
		wait.reply = nil
	}
	rec := depot.Record{Offset: off, Millis: th.day(), Value: m.Value}
	for _, r := range th.env.Program.find().readers[m.Depot] {
		wait.left++
		s := t.streams[r.topology]
		s.offer(r.source, rec, wait, entry)
		if src := &s.sources[r.source]; src.next <= off {
			s.behind(src)
		}
	}
	for _, r := range th.env.Program.find().batchers[m.Depot] {
		t.microbatch(r.topology).came()
	}
	if wait.byTopology {
		t.noteCrowding(m, began)
	}
	t.paceAppend(m, off)
	if wait.left--; wait.left == 0 && !wait.closed {
		wait.answer(Acks{}, nil)
	}
}

// store writes the record of m. It returns the record's offset and the number of its entry in the journal.
func (t *Task) store(d *depot.Partition, m *Append) (offset, entry int64) {
	d.Types.Note(0, recordtype.Partition, m.Key)
	offset = d.Append(t.th.batch, t.th.day(), m.Value)
	declared := &t.th.env.Program.Depots[m.Depot]
	return offset, t.journal(journal.Entry{
		Kind: journal.Append, Object: declared.Name, Partition: t.ID, Offset: offset,
		New: m.Value, Key: m.Key, To: t.ID, Why: cmp.Or(m.By, declared.By), Cause: m.Cause,
	})
}

// handleRetry reports whether m repeats an earlier append. If so, it takes care of the reply, and the caller must not
// store the record.
func (t *Task) handleRetry(d *depot.Partition, m *Append) bool {
	offset, stored, err := d.Receipt(m.ID)
	switch {
	case err != nil:
		t.th.answer(m.Reply, nil, fmt.Errorf("%w: %w", ErrLost, err))
	case !stored:
		return false
	case m.Level != FullAck:
		t.th.answer(m.Reply, Acks{}, nil)
	// A NoRetry source marks a record as done before processing it, so there is no way to tell whether this stored
	// record was processed.
	case t.runsAtMostOnce(m.Depot):
		t.th.answer(m.Reply, nil, fmt.Errorf("%w, but it may not have been processed: the first response was lost, and a "+
			"source of the depot uses NoRetry", ErrStored))
	default:
		(&Await{Task: m.Task, Depot: m.Depot, Offset: offset, Reply: m.Reply}).run(t)
	}
	return true
}

func (t *Task) runsAtMostOnce(depot int) bool {
	for _, r := range t.th.env.Program.find().readers[depot] {
		if t.streams[r.topology].sources[r.source].Retry == NoRetry {
			return true
		}
	}
	return false
}

// migrated returns the record of m as the depot's migration converts it, and whether the migration drops it.
func (t *Task) migrated(m *Append) (v any, dropped bool, err error) {
	if v, dropped, err = t.depots[m.Depot].Migrated(m.Value); err != nil {
		err = failureOf("", err)
		t.journal(journal.Entry{
			Kind: journal.Error, Object: t.th.env.Program.Depots[m.Depot].Name, Event: m.Cause, Text: err.Error(),
		})
	}
	return v, dropped, err
}

// admits converts the record of m with the depot's migration. It returns false if this task must not store the record,
// because the migration drops it or fails, or because the record belongs to another partition.
func (t *Task) admits(d *depot.Partition, m *Append) bool {
	v, dropped, err := t.migrated(m)
	switch {
	case err != nil:
		t.th.answer(m.Reply, nil, fmt.Errorf("%w: %w", ErrNotStored, err))
		return false
	case dropped:
		d.Drop(t.th.batch, t.th.day())
		t.th.depots = append(t.th.depots, d)
		for _, s := range t.streams {
			for i := range s.sources {
				if s.sources[i].Depot == m.Depot {
					s.more(&s.sources[i])
				}
			}
		}
		for _, r := range t.th.env.Program.find().batchers[m.Depot] {
			t.microbatch(r.topology).came()
		}
		t.th.answer(m.Reply, Acks{}, nil)
		return false
	case t.forwards(m, v):
		return false
	}
	m.Value = v
	return true
}
