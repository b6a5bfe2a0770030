package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// Migrations is a message that asks a task for the progress of its migrations, including the finished ones. The answer
// is a []Migrating in declaration order.
type Migrations struct {
	Task  int
	Reply Reply
}

// A Migrating reports how far one task has got in migrating a depot or PState.
type Migrating struct {
	Object string
	Global bool
	pstate.Moving
	// InheritedErr is set if Err was stored before the task started, and the task has not retried the row. The function
	// may have been repaired since.
	InheritedErr bool
}

// Dest implements Message.
func (m *Migrations) Dest() int { return m.Task }

func (m *Migrations) reply() *Reply               { return &m.Reply }
func (m *Migrations) breaks(outside, _ bool) bool { return outside }
func (m *Migrations) fields(w *wire)              { integer(w, &m.Task) }

func (m *Migrations) run(t *Task) {
	p := t.th.env.Program
	out := []Migrating{}
	var err error
	add := func(name string, object int, gen int64, active, global, inheritedErr bool) {
		if err != nil || global && t.ID != 0 {
			return
		}
		at := Migrating{Object: name, Global: global, InheritedErr: inheritedErr}
		at.Moving, err = pstate.ReadMoving(t.th.env.DB, p.ID, t.ID, object, gen)
		at.Done, at.Err = at.Done || !active, redact.String(at.Err)
		out = append(out, at)
	}
	for i, d := range p.Depots {
		if m := d.Migration; m != nil {
			add(d.Name, d.Object, m.Gen, !m.Done, d.Global, t.depots[i] != nil && t.depots[i].HasInheritedError())
		}
	}
	for i, s := range p.PStates {
		if s.Mirror != nil {
			continue
		}
		if gen, declared, active := s.Migrates(); declared {
			add(s.Name, s.Object, gen, active, s.Global, t.pstates[i] != nil && t.pstates[i].HasInheritedError())
		}
	}
	t.th.answer(m.Reply, out, err)
}
