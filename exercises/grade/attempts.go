package grade

import (
	"errors"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Retried reports whether a topology has retried a record or a microbatch since the last launch. Call it before blaming
// a wrong result on a retry.
func (t *T) Retried() bool {
	type record struct {
		topology, source string
		partition        int
		offset           int64
	}
	entries := t.recorded()
	started := map[record]bool{}
	for _, e := range slices.Backward(entries) {
		r := record{e.Topology, e.At, e.Partition, e.Offset}
		switch {
		case e.Kind == journal.Launch:
			return false
		case e.Kind == journal.Phase && e.Why == journal.PhaseWorks && e.Partition > 0:
			// This entry starts a microbatch attempt. Here e.Partition is really a record count, so leave it out of the
			// map key.
			//
			// Empty microbatches do not match this case, because the idle clusters of earlier launches keep running
			// them.
			r.partition = 0
		case e.Kind == journal.Event && e.Offset >= 0 && findEntry(entries, e.Cause, journal.Hop) == nil:
		default:
			continue
		}
		if started[r] {
			return true
		}
		started[r] = true
	}
	return false
}

// Reran reports whether the current run of [T.Explore] injects the "rerun" fault, in which records that were already
// processed are processed again. If a check fails in such a run, Explore explains the fault in the failure message.
func (t *T) Reran() bool {
	return t.trial != nil && slices.ContainsFunc(t.trial.faults, func(f sched.Fault) bool { return f.Kind == sched.Rerun })
}

// Failing reports whether a record or microbatch has failed in the learner's code, and has not succeeded since. In that
// case, the topology's error is prepended to the message of the next check that fails.
func (t *T) Failing() bool {
	_, why := unresolvedFailure(t.recorded())
	return why != ""
}

// HopTo returns the last hop that a record made before the write w. ok is false if the journal shows no such hop. In a
// microbatch topology, Invoke counts as a hop.
func (t *T) HopTo(w Write) (h Hop, ok bool) {
	entries := t.recorded()
	e := findEntry(entries, w.Event, journal.Write)
	if e != nil {
		e = findEntry(entries, e.Event, journal.Event)
	}
	if e != nil {
		e = findEntry(entries, e.Cause, journal.Hop)
	}
	if e == nil {
		return Hop{}, false
	}
	return Hop{e.ID, e.Task, e.To, e.At, e.Why, value.ToGo(e.Key)}, true
}

// findEntry returns the journal entry with the given ID and kind, or nil if there is none.
func findEntry(entries []*journal.Entry, id int64, kind journal.Kind) *journal.Entry {
	if id < 1 || id > int64(len(entries)) || entries[id-1].Kind != kind {
		return nil
	}
	return entries[id-1]
}

// Batched reports whether the PState belongs to one of m's microbatch topologies. If pstate is "", it reports whether
// any PState does.
func (t *T) Batched(m *rama.ModuleDef, pstate string) bool {
	def, err := ramabridge.Module(m)
	return err == nil && slices.ContainsFunc(def.Microbatches, func(mb *engine.Topology) bool {
		return slices.ContainsFunc(mb.PStates, func(p *engine.PState) bool { return pstate == "" || p.Name == pstate })
	})
}

// Together puts all records that f appends into one microbatch. It pauses the module's microbatch topologies while f
// runs. Stream topologies keep running.
func (t *T) Together(c *rama.Cluster, m *rama.ModuleDef, f func()) {
	def, err := ramabridge.Module(m)
	if err != nil {
		t.NoError("the module launches", err)
	}
	each := func(command func(topology string) error) {
		for _, mb := range def.Microbatches {
			if err := t.Ask(func() error { return command(mb.Name) }); err != nil {
				t.NoError("microbatch topologies can be paused and resumed", err)
			}
		}
	}
	each(func(topology string) error { return c.PauseMicrobatch(t.ctx, def.Name, topology) })
	f()
	each(func(topology string) error {
		err := c.ResumeMicrobatch(t.ctx, def.Name, topology)
		if errors.Is(err, task.ErrObjectNotFound) { // f has updated the module
			return nil
		}
		return err
	})
}
