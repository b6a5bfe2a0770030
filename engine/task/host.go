package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// host is where the running event's dataflow runs. A thread has one, which each event resets.
type host struct {
	th    *Thread
	t     *Task
	p     *topologyBase // of the event's topology, nil for a function in a client's path
	root  Root
	xor   uint64 // the event's id and those of the events it caused
	acks  []any
	marks eventMarks
	entry int64 // of the event, in the journal
	// flow is that of the attempt or query, and lead leads it where that is on this task; nil in a stream topology.
	flow *flow
	lead *coordinator
	// traced is the event in the trace of its record, nil for one that has none.
	traced *traced
}

var _ dataflow.Host = (*host)(nil)

func (h *host) begin(t *Task, p *topologyBase, root Root, id uint64) {
	h.t, h.p, h.root, h.xor, h.marks = t, p, root, id, 0
	h.th.doing.begin(t.ID, p, root)
}

// end forgets what the event has left, field by field: all at once takes longer.
func (h *host) end() {
	if h.th.cost != nil {
		h.th.endCost()
	}
	h.t, h.p, h.acks, h.entry = nil, nil, nil, 0
	if h.flow != nil {
		h.flow, h.lead = nil, nil
	}
}

// TaskID implements op.Context.
func (h *host) TaskID() int { return h.t.ID }

// NumTasks implements op.Context.
func (h *host) NumTasks() int { return h.th.env.Program.Tasks }

// NowMillis implements op.Context.
func (h *host) NowMillis() int64 {
	if d := h.th.env.Driver; d != nil {
		return d.NowMillis()
	}
	return h.th.day()
}

// NewUUID implements op.Context.
func (h *host) NewUUID() any {
	if d := h.th.env.Driver; d != nil {
		return d.NewUUID()
	}
	return h.th.uuids.next(h.th.day(), h.th.rng)
}

// TopologyKind implements op.Context.
func (h *host) TopologyKind() string {
	if h.p == nil {
		return ""
	}
	return h.p.kind
}

// Microbatch implements op.Context.
func (h *host) Microbatch() int64 {
	if h.p == nil || h.p.kind != "microbatch" {
		return 0
	}
	return h.root.Key.Offset
}

// Print implements dataflow.Host.
func (h *host) Print(at dataflow.Pos, text string) {
	e := journal.Entry{Kind: journal.Print, Event: h.entry, At: string(at), Text: text}
	if h.p != nil {
		e.Topology = h.p.Name
	}
	h.t.journal(e)
	h.th.env.Print(text)
}

// pstate returns the partition of a PState on this task, and what the topology sees of it.
func (h *host) pstate(ref dataflow.Ref) (*pstate.Partition, pstate.View, error) {
	p := h.t.pstates[ref]
	def := h.th.env.Program.PStates[ref]
	if p == nil {
		return nil, false, errcode.GlobalPartition.About(def.Name).Errorf(
			"%s is global: its only partition is on task 0, but this code is running on task %d; call GlobalPartition() first",
			def.Name, h.t.ID)
	}
	return p, pstate.View(def.Owner == h.p.index), nil
}

// Select implements dataflow.Host.
func (h *host) Select(
	ref dataflow.Ref, c *path.Compiled, e *path.Env, visit func(v any) error,
) error {
	p, v, err := h.pstate(ref)
	if err != nil {
		return err
	}
	h.visited(ref, e.At, c, e.Args, false)
	if h.th.env.Driver != nil {
		h.accessed(ref, h.t.ID, e.At, c, e.Args, false)
	}
	if h.th.cost != nil {
		defer h.th.cost.Enter(e.At)()
	}
	if h.th.env.Journal.TellsSteps() {
		defer h.reading(p.Definition().Name, c, e)()
	}
	return p.SelectLocal(v, c, e, visit)
}

// SelectOne implements dataflow.Host.
func (h *host) SelectOne(ref dataflow.Ref, c *path.Compiled, e *path.Env) (any, error) {
	p, v, err := h.pstate(ref)
	if err != nil {
		return nil, err
	}
	h.visited(ref, e.At, c, e.Args, false)
	if h.th.env.Driver != nil {
		h.accessed(ref, h.t.ID, e.At, c, e.Args, false)
	}
	if h.th.cost != nil {
		defer h.th.cost.Enter(e.At)()
	}
	if h.th.env.Journal.TellsSteps() {
		defer h.reading(p.Definition().Name, c, e)()
	}
	return p.SelectOne(v, c, e)
}

// forgets reports whether what is written to a PState is to be lost.
func (h *host) forgets(ref dataflow.Ref) bool {
	forget := h.th.env.Forget
	return forget != nil && forget(h.th.env.Program.PStates[ref].Name)
}

// Transform implements dataflow.Host.
func (h *host) Transform(at dataflow.Pos, ref dataflow.Ref, c *path.Compiled, e *path.Env) error {
	p, _, err := h.pstate(ref)
	if err != nil {
		return err
	}
	if h.forgets(ref) {
		return nil
	}
	h.t.writing(at, h.entry)
	h.p.writes(ref)
	h.p.did.Writes++
	if h.th.env.Driver != nil {
		h.accessed(ref, h.t.ID, string(at), c, e.Args, true)
	}
	if h.th.cost != nil {
		defer h.th.cost.Enter(string(at))()
	}
	if h.th.env.Journal.TellsSteps() {
		err = h.transform(at, p.Definition().Name, c, e, func() error { return p.Transform(c, e) })
	} else {
		err = p.Transform(c, e)
	}
	h.transformed(ref, string(at), c, e.Args, err)
	if err != nil || h.flow == nil || p.Waiting() <= MostChanged {
		return err
	}
	return h.t.microbatch(h.p.index).fits() // now, and not when a single record has filled the memory
}

// Clear implements dataflow.Host.
func (h *host) Clear(at dataflow.Pos, ref dataflow.Ref) error {
	p, _, err := h.pstate(ref)
	if err != nil {
		return err
	}
	if h.forgets(ref) {
		return nil
	}
	h.t.writing(at, h.entry)
	h.p.writes(ref)
	if h.th.cost != nil {
		defer h.th.cost.Enter(string(at))()
	}
	h.visited(ref, string(at), nil, nil, true)
	return p.Clear(&path.Env{Host: h.th.exec})
}

// TaskOf implements dataflow.Host.
func (h *host) TaskOf(ref dataflow.Ref, key any) (int, error) {
	return h.th.env.Program.PStates[ref].TaskOf(h.NumTasks(), key)
}

// Origin implements dataflow.Host.
func (h *host) Origin() int { return h.root.Task }

// Shuffle implements dataflow.Host.
func (h *host) Shuffle() int {
	if d := h.th.env.Driver; d != nil {
		return value.TaskOf(d.NewUUID(), h.NumTasks())
	}
	return h.th.rng.IntN(h.NumTasks())
}

// Hop implements dataflow.Host: the message leaves when the batch is durable.
func (h *host) Hop(at dataflow.Pos, task int, why dataflow.Why, m *dataflow.Message) error {
	if why.Kind != dataflow.PartYield {
		if err := m.CheckPortable(); err != nil {
			return err
		}
	}
	id := h.th.newID()
	h.xor ^= id
	hop := &Hop{Task: task, Done: Done{Root: h.root, From: h.t.ID}, ID: id, Frames: m}
	hop.Cause = h.hopped(at, why.Kind.String(), why.Key, task, id, m)
	h.p.hops = append(h.p.hops, hop)
	h.p.did.Hops++
	if h.th.cost != nil && why.Starts {
		h.th.cost.Coordinate(string(at))
	} else if h.th.cost != nil && task != h.t.ID {
		_, vals := m.Vars()
		h.th.cost.Hop(string(at), vals...)
	}
	return nil
}

// hopped records that the event goes on on a task, as the one with an id, and why.
func (h *host) hopped(at dataflow.Pos, why string, key any, to int, id uint64, m *dataflow.Message) int64 {
	if h.traced != nil {
		h.traced.hop(at, why, to, id)
	}
	if h.th.env.Journal == nil {
		return 0
	}
	names, vals := m.Vars()
	return h.t.journal(journal.Entry{
		Kind: journal.Hop, Event: h.entry, Topology: h.p.Name, At: string(at),
		Why: why, Key: key, To: to, Names: names, Vals: vals,
	})
}

// AckReturn implements dataflow.Host.
func (h *host) AckReturn(at dataflow.Pos, v any) error {
	if err := value.CheckPortable(v); err != nil {
		return fmt.Errorf("the value passed to AckReturn: %w", err)
	}
	if value.KindOf(v) == value.KindNone {
		return fmt.Errorf("AckReturn requires a data value, but got %s", value.Describe(v))
	}
	if value.TooDeep(v) {
		return fmt.Errorf("the value passed to AckReturn is nested more than %d levels deep", value.MaxDepth)
	}
	h.acks = append(h.acks, v)
	h.t.journal(journal.Entry{
		Kind: journal.AckReturn, Event: h.entry, Topology: h.p.Name, At: string(at), New: v,
	})
	return nil
}

// Bound implements dataflow.Host.
func (h *host) Bound(at dataflow.Pos, names []string, vals []any) {
	h.journalStatement(journal.Entry{Kind: journal.Bind, At: string(at), Names: names, Vals: vals})
}

// guard turns a panic in a client's function into an error.
func (th *Thread) guard(f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = dataflow.PanicError(r)
		}
	}()
	return f()
}

// pathEnv is what the functions in a client's path run in.
func (th *Thread) pathEnv(t *Task) *path.Env { return &path.Env{Host: th.pathHost(t)} }

func (th *Thread) pathHost(t *Task) *dataflow.Exec {
	return th.exec.For(&th.host, func() { th.host.begin(t, nil, Root{}, 0) })
}

// Upgraded implements dataflow.Upgrader.
func (h *host) Upgraded(v any) any { return value.Upgraded(v, h.th.env.Program.Structs) }
