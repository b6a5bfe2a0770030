package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// journal records an entry of this task, when there is a journal.
func (t *Task) journal(e journal.Entry) int64 {
	j := t.th.env.Journal
	if j == nil {
		return 0
	}
	e.Module, e.Task, e.Thread, e.Millis = t.th.env.Program.Name, t.ID, t.th.ID, t.th.day()
	return j.Add(e)
}

// writing says which statement and event the writes that follow belong to.
func (t *Task) writing(at dataflow.Pos, event int64) {
	t.th.writeAt, t.th.writeEvent = at, event
}

// observe returns what tells the journal of a PState's writes.
func (t *Task) observe(name string) func(w pstate.Write) {
	return func(w pstate.Write) {
		e := Wrote(w)
		e.Object, e.Event, e.At = name, t.th.writeEvent, string(t.th.writeAt)
		if held := t.th.steps.writes; held != nil {
			*held = append(*held, e)
			return
		}
		t.journal(e)
	}
}

var containers = map[pstate.SchemaKind]journal.Container{
	pstate.MapSchema: journal.InMap, pstate.FixedSchema: journal.InMap,
	pstate.SetSchema: journal.InSet, pstate.ListSchema: journal.InList,
	pstate.ClassSchema: journal.AtTop,
}

// Wrote is the entry of a write to a PState, without its place and time.
func Wrote(w pstate.Write) journal.Entry {
	return journal.Entry{
		Kind: journal.Write, Path: w.Path, Old: w.Old, New: w.New, Removed: w.Removed, Container: containers[w.In],
	}
}

// observeDepot returns what tells the journal of the records that a migration rewrites.
func (t *Task) observeDepot(name string) func(offset int64, old, now any, dropped bool) {
	return func(offset int64, old, now any, dropped bool) {
		e := journal.Entry{
			Kind: journal.Rewritten, Object: name, Partition: t.ID, Offset: offset, Old: old, Removed: dropped,
		}
		if !dropped {
			e.New = now
		}
		t.journal(e)
	}
}

// journalBatch records the end of a streaming batch.
func (s *stream) journalBatch(failed *Failure) {
	e := journal.Entry{Kind: journal.Commit, Topology: s.prog.Name}
	for _, p := range s.owned {
		if p.Dirty() {
			e.Names = append(e.Names, p.Definition().Name)
		}
	}
	if failed != nil {
		e.Kind, e.Text = journal.Discard, failed.Error()
	}
	if len(e.Names) > 0 || failed != nil {
		s.t.journal(e)
	}
}

func pathString(c *path.Compiled) string { return path.String(c.Nav()) }

// journalReads records that the microbatch begins to process rs[0]. It returns h.shouldYield, extended to do the same
// for each further record.
func (m *microbatch) journalReads(h *host, s *sourceCursor, rs []depot.Record, at dataflow.Pos) func() bool {
	next := func() {
		m.t.journal(journal.Entry{
			Kind: journal.Read, Event: h.entry, Topology: m.Name, At: string(at), New: rs[0].Value,
			Object: h.th.env.Program.Depots[s.Depot].Name, Partition: s.partition(m.t), Offset: rs[0].Offset,
		})
		rs = rs[1:]
	}
	next()
	return func() bool {
		if h.shouldYield() {
			return true
		}
		next()
		return false
	}
}
