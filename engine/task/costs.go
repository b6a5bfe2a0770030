package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file reports a thread's events to the cost meter, Env.Cost. The meter adds up costs per operation, such as the
// processing of one record or one query. Callers must check that Env.Cost is not nil.

// These types are the cost meter's keys for records and queries. They are plain values, so that different threads can
// compute the same key.
type (
	// recordID identifies a depot record to the cost meter. All stream topologies that read the record share this ID.
	//
	// One task may read several partitions of a mirrored depot. The source field tells these partitions apart. It is
	// not set for other depots.
	recordID struct {
		module              string
		depot, task, source int
		offset              int64
	}
	// treeID tells the cost meter which record or query to charge for an event. All events of one query share a treeID,
	// as do all events of one attempt to process a record. A microbatch topology needs only one treeID, because it runs
	// one source at a time.
	treeID struct {
		module string
		root   Root
	}
	// callID is the key under which a nested query finds its caller, so that the caller can be charged for the query's
	// cost.
	callID struct {
		module         string
		topology, from int
	}
)

func (p *topologyBase) treeID(root Root) treeID {
	switch p.kind {
	case "microbatch":
		root = Root{Topology: root.Topology}
	case "query":
		// Clear Key.Source, which holds the round number, so that all rounds of a query have the same ID.
		root.Key.Source = 0
	}
	return treeID{p.t.th.env.Program.Name, root}
}

// startRecord starts measuring the cost of processing record r. If a retry or another topology processes r again, that
// cost is added to the same total.
func (s *stream) startRecord(root Root, src *source, r depot.Record) {
	env := s.t.th.env
	id := recordID{module: env.Program.Name, depot: src.Depot, task: s.t.ID, offset: r.Offset}
	if src.away != nil {
		id.source = src.index
	}
	op := env.Cost.Find(id)
	if op == nil {
		name := env.Program.Depots[src.Depot].Name
		if record, ok := r.Value.(*value.Record); ok {
			name += " " + record.TypeName()
		}
		op = env.Cost.Start(id.module, name, 1)
		env.Cost.Name(id, op)
	}
	env.Cost.Name(s.treeID(root), op)
}

// meterSource starts measuring the cost of a microbatch that reads src. The final argument, 0, is the number of records
// read so far.
func (m *microbatch) meterSource(root Root, src *Source) {
	env := m.t.th.env
	env.Cost.Name(m.treeID(root), env.Cost.Start(env.Program.Name, env.Program.Depots[src.Depot].Name+" microbatch", 0))
}

// meterQuery starts measuring the cost of a query. The cost of a nested query is charged to its caller.
func (q *query) meterQuery(root Root, m *Ask) {
	env := q.t.th.env
	op := env.Cost.Claim(callID{env.Program.Name, q.index, m.From})
	if op == nil {
		op = env.Cost.Start(env.Program.Name, "query "+q.Name, 1)
	}
	env.Cost.Name(q.treeID(root), op)
}

// meter starts measuring the cost of an event, which is charged to op.
func (t *Task) meter(op *cost.Instance, at dataflow.Pos, entry int64) {
	env := t.th.env
	t.th.cost = env.Cost.Begin(op, cost.Place{
		Module: env.Program.Name, Task: t.ID, Tasks: env.Program.Tasks, At: string(at), Entry: entry,
	})
}

// meter starts measuring the cost of the host's current event.
func (h *host) meter(at dataflow.Pos) { h.t.meter(h.th.env.Cost.Find(h.p.treeID(h.root)), at, h.entry) }

// endCost stops measuring the cost of the current event.
func (th *Thread) endCost() {
	th.cost.End()
	th.cost = nil
}

// arrive records that an event of a microbatch or a query has received n rows. It does nothing if costs are not being
// measured.
func (h *host) arrive(n int) {
	if c := h.th.cost; c != nil {
		c.Arrive(n)
	}
}

// countCall counts two hops for a call to another task or module: the request and the response.
func (h *host) countCall(at dataflow.Pos, args ...any) {
	h.th.cost.Call(string(at), args...)
}

// rowMeter counts the rows that are read and written in a PState partition, and adds them to the cost of the current
// event.
type rowMeter struct {
	th     *Thread
	pstate string
	part   *pstate.Partition
}

var _ pstate.Meter = rowMeter{}

// rowSize returns the size of a row's key and value in bytes. Two bytes of the key only identify the enclosing
// structure, and are not counted.
func rowSize(key string, v any, exists bool) int {
	if !exists {
		return len(key) - 2
	}
	return len(key) - 2 + cost.Size(v)
}

// Read implements pstate.Meter.
func (m rowMeter) Read(key string, v any, exists bool) {
	if c := m.th.cost; c != nil {
		c.Read(m.pstate, key, func() int {
			if !exists {
				return 0
			}
			return rowSize(key, v, true)
		})
	}
}

// Scan implements pstate.Meter.
func (m rowMeter) Scan() {
	if c := m.th.cost; c != nil {
		c.Scan(m.pstate)
	}
}

// Next implements pstate.Meter.
func (m rowMeter) Next(key string, v any) {
	if c := m.th.cost; c != nil {
		c.Next(m.pstate, key, func() int { return rowSize(key, v, true) })
	}
}

// Write implements pstate.Meter.
func (m rowMeter) Write(key string, v any, exists bool) {
	if c := m.th.cost; c != nil {
		c.Write(m.pstate, key, rowSize(key, v, exists), m.part.RowsAdded(key, exists))
	}
}
