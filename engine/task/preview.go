package task

import "github.com/ramaworkshop/ramaworkshop/engine/pstate"

// Glimpse asks for the beginning of a PState's partition, for those who look at it. The answer is a pstate.Glimpse.
type Glimpse struct {
	Task, PState int
	// Most is how many elements are wanted, and Room how many bytes of print of each.
	Most, Room int
	Reply      Reply
}

// What one event reads at most for a Glimpse.
const (
	mostGlimpsed = 100
	roomGlimpsed = 4 << 10
)

// Dest implements Message.
func (m *Glimpse) Dest() int { return m.Task }

func (m *Glimpse) reply() *Reply               { return &m.Reply }
func (m *Glimpse) rename(h Heir) error         { return h.pstate(&m.PState) }
func (m *Glimpse) breaks(outside, _ bool) bool { return outside }

func (m *Glimpse) run(t *Task) {
	p := t.pstates[m.PState]
	if p == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	var g pstate.Glimpse
	err := t.th.guard(func() (err error) {
		g, err = p.Glimpse(min(m.Most, mostGlimpsed), min(m.Room, roomGlimpsed))
		return err
	})
	t.th.answer(m.Reply, g, err)
}

func (m *Glimpse) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
	integer(w, &m.Most)
	integer(w, &m.Room)
}

func (w *wire) glimpse(g *pstate.Glimpse) {
	each(w, &g.Elems, func(in *wire, e *pstate.Glimpsed) {
		in.value(&e.Key)
		in.value(&e.Value)
		in.flag(&e.Cut)
	})
	w.flag(&g.More)
}
