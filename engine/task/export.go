package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// An export is read in pages, and the task can do nothing else while it reads one. These limits keep each page small.
const (
	exportItems = 2000
	exportBytes = 512 << 10
)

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
// received. The answer is an EntryPage.
type ExportPState struct {
	Task, PState int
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
	var page EntryPage
	err := t.th.guard(func() (err error) {
		page.Entries, page.More, err = p.Entries(m.After, exportItems, exportBytes)
		return err
	})
	t.th.answer(m.Reply, page, err)
}

func (m *ExportPState) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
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
