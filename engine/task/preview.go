package task

import "github.com/ramaworkshop/ramaworkshop/engine/pstate"

// Preview asks for the first elements of a PState partition, for display. The answer is a pstate.Preview.
type Preview struct {
	Task, PState int
	// Most is the maximum number of elements. Room is the maximum printed size of each element in bytes.
	Most, Room int
	Reply      Reply
}

// These constants are the upper limits for Preview.Most and Preview.Room. A preview must finish quickly, because it
// runs as a single event, which blocks the task.
const (
	maxPreviewElems = 100
	maxPreviewBytes = 4 << 10
)

// Dest implements Message.
func (m *Preview) Dest() int { return m.Task }

func (m *Preview) reply() *Reply               { return &m.Reply }
func (m *Preview) rename(h Heir) error         { return h.pstate(&m.PState) }
func (m *Preview) breaks(outside, _ bool) bool { return outside }

func (m *Preview) run(t *Task) {
	p := t.pstates[m.PState]
	if p == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	var g pstate.Preview
	err := t.th.guard(func() (err error) {
		g, err = p.Preview(min(m.Most, maxPreviewElems), min(m.Room, maxPreviewBytes))
		return err
	})
	t.th.answer(m.Reply, g, err)
}

func (m *Preview) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
	integer(w, &m.Most)
	integer(w, &m.Room)
}

func (w *wire) preview(g *pstate.Preview) {
	each(w, &g.Elems, func(in *wire, e *pstate.PreviewElem) {
		in.value(&e.Key)
		in.value(&e.Value)
		in.flag(&e.Cut)
	})
	w.flag(&g.More)
}
