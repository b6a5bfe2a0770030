package task

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// An export is read in pages, and the task can do nothing else while it reads one. These limits keep each page small.
const (
	exportItems = 2000
	exportBytes = 512 << 10
)

// exportIdleMillis is how long a task keeps the snapshot of an export whose client has stopped reading.
const exportIdleMillis = 10 * 60_000

var errSnapshotGone = errors.New("the worker no longer has the export's snapshot, which ends with an update, a " +
	"restart, a change of leader, or 10 minutes without a read: export the PState again")

// ExportDepot requests a depot's records with From ≤ offset < To. The answer has type Followed, and holds only the
// first page of that range.
type ExportDepot struct {
	Task, Depot int
	From, To    int64
	Reply       Reply
}

// Dest implements Message.
func (m *ExportDepot) Dest() int { return m.Task }

func (m *ExportDepot) reply() *Reply       { return &m.Reply }
func (m *ExportDepot) rename(h Heir) error { return h.depot(&m.Depot) }

func (m *ExportDepot) run(t *Task) {
	d := t.depots[m.Depot]
	if d == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	page := Followed{Next: min(m.To, m.From+exportItems)}
	var err error
	// If the offsets are valid, limit the page to exportBytes. Otherwise, let Read report the error.
	if d.Start() <= m.From && m.From < page.Next && page.Next <= d.End() {
		var next int64
		if next, err = d.Upto(m.From, page.Next, exportBytes); next > m.From {
			page.Next = next
		}
	}
	if err == nil {
		page.Records, err = d.Read(m.From, page.Next)
	}
	t.th.answer(m.Reply, page, err)
}

func (m *ExportDepot) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.long(&m.From)
	w.long(&m.To)
}

// ExportPState requests a page of a PState partition. To get the next page, set After to the path of the last entry
// received. The answer is an EntryPage. All pages come from a snapshot that is taken for the first one.
type ExportPState struct {
	Task, PState int
	ID           uint64 // the client's name for the snapshot
	After        []any
	Reply        Reply
}

// EntryPage is a page of a PState partition. More is false on the last page.
type EntryPage struct {
	Entries []pstate.Entry
	More    bool
}

// Dest implements Message.
func (m *ExportPState) Dest() int { return m.Task }

func (m *ExportPState) reply() *Reply       { return &m.Reply }
func (m *ExportPState) rename(h Heir) error { return h.pstate(&m.PState) }

func (m *ExportPState) run(t *Task) {
	p := t.pstates[m.PState]
	if p == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	reads := &t.th.reads
	e := reads.exports[m.ID]
	if e == nil && len(m.After) > 0 {
		t.th.answer(m.Reply, nil, errSnapshotGone)
		return
	}
	if e == nil {
		e = &export{snapshot: p.Snapshot()}
		reads.exports[m.ID] = e
	}
	var page EntryPage
	err := t.th.guard(func() (err error) {
		page.Entries, page.More, err = e.snapshot.Entries(m.After, exportItems, exportBytes)
		return err
	})
	e.expiry = t.th.now + exportIdleMillis
	if err != nil || !page.More {
		reads.endExport(m.ID)
	} else if len(m.After) == 0 {
		t.th.timers.addIdle(e.expiry, &exportTimer{t.ID, m.ID})
	}
	t.th.answer(m.Reply, page, err)
}

// export is the export of a PState partition that has pages left.
type export struct {
	snapshot *pstate.Snapshot
	expiry   int64
}

func (r *reads) endExport(id uint64) {
	r.exports[id].snapshot.Close()
	delete(r.exports, id)
}

// exportTimer ends an export that its client has abandoned.
type exportTimer struct {
	task int
	id   uint64
}

// Dest implements Message.
func (m *exportTimer) Dest() int { return m.task }

func (m *exportTimer) run(t *Task) {
	switch e := t.th.reads.exports[m.id]; {
	case e == nil:
	case e.expiry > t.th.now:
		t.th.timers.addIdle(e.expiry, m)
	default:
		t.th.reads.endExport(m.id)
	}
}

func (m *ExportPState) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
	integer(w, &m.ID)
	w.list(&m.After)
}

func (w *wire) entryPage(page *EntryPage) {
	w.flag(&page.More)
	each(w, &page.Entries, func(w *wire, e *pstate.Entry) {
		w.list(&e.Path)
		w.value(&e.Value)
		w.flag(&e.InSet)
	})
}
