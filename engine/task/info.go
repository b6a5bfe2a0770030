package task

// Info asks for the offsets of a depot's partition. The answer is an Offsets.
type Info struct {
	Task, Depot int
	Reply       Reply
	// Overtakes lets a busy thread answer before it has stored the earlier appends. Without it, the answer proves that
	// those appends have been handled, which clients rely on when they close.
	Overtakes bool
}

// Offsets are the first offset of a partition, and the one behind the last.
type Offsets struct{ Start, End int64 }

// Dest implements Message.
func (m *Info) Dest() int { return m.Task }

func (m *Info) reply() *Reply       { return &m.Reply }
func (m *Info) rename(h Heir) error { return h.depot(&m.Depot) }

func (m *Info) run(t *Task) {
	d := t.depots[m.Depot]
	if d == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	if !m.Overtakes {
		t.th.releaseAcks(t.th.answer)
	}
	t.th.answer(m.Reply, Offsets{d.Start(), d.End()}, nil)
}

func (m *Info) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.flag(&m.Overtakes)
}
