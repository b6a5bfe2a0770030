package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Topology holds the fields that all kinds of topology share.
type Topology struct {
	Name   string
	Object int
	Unit   *dataflow.Unit
}

// Topology returns the topology with index i. Stream topologies come first, then microbatch
// topologies, then queries.
func (p *Program) Topology(i int) *Topology {
	s, m := len(p.Streams), len(p.Microbatches)
	switch {
	case i < s:
		return &p.Streams[i].Topology
	case i < s+m:
		return &p.Microbatches[i-s].Topology
	}
	return &p.Queries[i-s-m].Topology
}

// topologies returns the total number of topologies.
func (p *Program) topologies() int { return len(p.Streams) + len(p.Microbatches) + len(p.Queries) }

// topologyRuntime is a topology on one task, as seen by the task's thread. The thread delivers events to the topology,
// and calls flush and settle after each turn in which the topology ran.
type topologyRuntime interface {
	resume(m *Hop)
	page(m *Page)
	done(m *Done)
	// The thread ends a turn in three steps. First, flush adds the turn's writes to the batch b. Next, the thread tries
	// to store the batch. Finally, settle receives the result and finishes the turn.
	flush(b *storage.Batch)
	settle(storageErr error)
	// count adds the topology's counters on this task to stats, and calls onLag for each source partition.
	count(stats *TopologyStats, onLag func(SourceLag))
}

// topologyBase is the per-task state that stream, microbatch and query topologies have in common.
type topologyBase struct {
	*Topology
	t     *Task
	index int    // index among all topologies
	kind  string // "stream", "microbatch" or "query"
	owned []*pstate.Partition
	hops  []Message
	// wrote holds references to the PStates that may have changed.
	wrote []dataflow.Ref
	// isDirty[i] is true if the topology's ith PState is already listed in the wrote field.
	isDirty []bool
	// The "did" field holds the topology's work counters. Its backlog fields are not filled in.
	did TopologyStats
	// hashed tracks the types of the records that the topology partitions by.
	hashed recordtype.Tracker
	census census
}

func newTopologyBase(t *Task, index int, kind string) topologyBase {
	p := t.th.env.Program
	out := topologyBase{Topology: p.Topology(index), t: t, index: index, kind: kind}
	for i, ps := range p.PStates {
		if ps.Owner != index {
			continue
		}
		out.isDirty = append(out.isDirty, false)
		if t.pstates[i] != nil {
			out.owned = append(out.owned, t.pstates[i])
		}
	}
	return out
}

// Hashed implements dataflow.HashObserver.
func (h *host) Hashed(key any) {
	if h.p == nil || len(h.p.isDirty) == 0 { // the topology has no PStates
		return
	}
	types := &h.p.hashed
	if types.Prefix == nil {
		types.Prefix = recordtype.Prefix(h.th.env.Program.ID, h.t.ID, h.p.Object)
	}
	types.Note(0, recordtype.Partition, key)
	types.Save(h.th.batch)
}

// writes adds ref to the list of PStates that this topology has changed.
func (p *topologyBase) writes(ref dataflow.Ref) {
	if n := p.t.th.env.Program.find().nth[ref]; !p.isDirty[n] {
		p.isDirty[n] = true
		p.wrote = append(p.wrote, ref)
	}
}

// writesAll marks all of the topology's PStates as changed.
func (p *topologyBase) writesAll() {
	for i, s := range p.t.th.env.Program.PStates {
		if s.Owner == p.index && p.t.pstates[i] != nil {
			p.writes(dataflow.Ref(i))
		}
	}
}

// forgetWrites clears the set of changed PStates.
func (p *topologyBase) forgetWrites() {
	for _, ref := range p.wrote {
		p.isDirty[p.t.th.env.Program.find().nth[ref]] = false
	}
	p.wrote = p.wrote[:0]
}
