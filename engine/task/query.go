package task

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A query starts on one task, called its origin. It may visit other tasks, and returns to the origin with one value. It
// reads only committed data and writes nothing, so its events need not wait for storage. After a hop to a task on the
// same thread, the query continues within the same call of Thread.Run.

// Query is a query topology.
type Query struct {
	Topology
	Program *dataflow.Query
	Options QueryOptions
	// Inputs is the number of arguments. Routed is true if only the module can compute the query's starting task.
	// Remote clients need both fields, because their Program is nil.
	Inputs int
	Routed bool
}

// query holds one task's run-time state for a query topology.
type query struct {
	topologyBase
	prog *Query
	opt  QueryOptions
	// asked holds the unanswered queries that started on this task, keyed by query number.
	asked      map[int64]*originQuery
	lastNumber int64
	// visiting holds the local state of queries that started on other tasks.
	visiting map[queryKey]*visitingQuery
	timerSet bool
	// lastEventID holds the ID of the latest event from each task, to detect duplicates.
	lastEventID map[int]uint64
}

var _ roundTopology = (*query)(nil)

// queryKey identifies a running query that started on another task.
type queryKey struct {
	task  int
	n     int64
	start uint64
}

// visitingQuery holds this task's state for a query that started on another task.
type visitingQuery struct {
	flow
	began int64
	// forRecord is set if a record is waiting for the query.
	forRecord bool
}

// originQuery is a query that started on this task.
type originQuery struct {
	coordinator
	flow
	m *Ask
	// began is when the query's timeout started. If a record waits for the query, each sign of life restarts it.
	began int64
	// marks are those of all its events, if a record waits for the query.
	marks eventMarks
	// startNanos is the query's start time, from Thread.nanos. It is used for latency statistics.
	startNanos int64
	results    int
	v          any
	// incarnations maps each task in the query to its Thread.start value. A change in that value means that the task
	// has restarted.
	incarnations map[int]uint64
}

func openQuery(t *Task, index int) *query {
	p := t.th.env.Program
	q := &query{
		topologyBase: newTopologyBase(t, index, "query"), prog: p.query(index),
		asked: map[int64]*originQuery{}, visiting: map[queryKey]*visitingQuery{}, lastEventID: map[int]uint64{},
	}
	q.opt = q.prog.Options
	return q
}

func (q *query) start(m *Ask) {
	th := q.t.th
	q.lastNumber++
	a := &originQuery{m: m, began: th.now, startNanos: th.nanos(), incarnations: map[int]uint64{}}
	a.coordinator = coordinator{t: q.t, p: &q.topologyBase, send: q.send, result: a.addResult}
	a.begin(Root{Task: q.t.ID, Topology: q.index, Key: topology.Key{Offset: q.lastNumber}, Start: th.start})
	if th.cutsTurns() {
		a.root.ForRecord = m.ForRecord
	}
	q.asked[q.lastNumber] = a
	q.setTimer()
	root, tree := a.startRound(0, func() { q.finish(a) })
	cause := q.t.journal(journal.Entry{
		Kind: journal.Ask, Topology: q.Name, Vals: m.Args, Cause: m.Cause, To: int(q.lastNumber),
	})
	if th.env.Cost != nil {
		q.meterQuery(root, m)
	}
	q.event(-1, root, a.newRootEvent(tree), cause, q.prog.Program.At(), func(x *dataflow.Exec, h *host) error {
		h.arrive(1)
		return q.prog.Program.Run(x, h, m.Args)
	})
}

func (a *originQuery) addResult(v any) { a.results, a.v = a.results+1, v }

// finish answers a query after all of its events have finished.
func (q *query) finish(a *originQuery) {
	if a.results == 1 {
		q.answer(a, a.v, nil)
		return
	}
	text := fmt.Sprintf("the query emitted %d results, but it must emit exactly one: use an aggregator to reduce any "+
		"number of rows to one value", a.results)
	info := errcode.NotOneResult.About(q.Name).Found(int64(a.results))
	q.answer(a, nil, &Failure{Topology: q.Name, At: string(q.prog.Program.At()), Text: text, info: info})
}

func (q *query) answer(a *originQuery, v any, fail *Failure) {
	n := a.root.Key.Offset
	if q.asked[n] != a {
		return
	}
	delete(q.asked, n)
	a.flow.drop()
	e := journal.Entry{Kind: journal.Answer, Topology: q.Name, New: v, To: int(n)}
	if fail == nil {
		q.did.Records++
		q.did.Took.Add(time.Duration(q.t.th.nanos() - a.startNanos))
	} else {
		q.did.Failed++
	}
	if fail != nil {
		e.Text = fail.Error()
		q.t.journal(e)
		q.t.th.answer(a.m.Reply, nil, fail)
		return
	}
	q.t.journal(e)
	q.t.th.answer(a.m.Reply, Answered{V: v, marks: a.marks}, nil)
}

// flowOf returns this task's state for the query that root identifies.
//
// If the query started on this task, flowOf also returns its coordinator. If such a query has already ended, both
// results are nil.
func (q *query) flowOf(root Root) (*flow, *coordinator) {
	if root.Task == q.t.ID {
		if a := q.asked[root.Key.Offset]; a != nil && root.Start == q.t.th.start {
			return &a.flow, &a.coordinator
		}
		return nil, nil
	}
	key := queryKey{root.Task, root.Key.Offset, root.Start}
	if l := q.visiting[key]; l != nil {
		return &l.flow, nil
	}
	return &flow{}, nil
}

// saveFlow stores a query's state f for the query's next event on this task. If the query started here, q.asked already
// holds the state.
func (q *query) saveFlow(root Root, f *flow) {
	if root.Task == q.t.ID {
		return
	}
	key := queryKey{root.Task, root.Key.Offset, root.Start}
	switch l := q.visiting[key]; {
	case f.empty():
		delete(q.visiting, key)
	case l == nil:
		q.visiting[key] = &visitingQuery{*f, q.t.th.now, root.ForRecord > 0}
		q.setTimer()
	}
}

// event implements roundTopology.
func (q *query) event(
	from int, root Root, id uint64, cause int64, at dataflow.Pos, f func(x *dataflow.Exec, h *host) error,
) {
	// Drop duplicate events. Check this task's own events too, because the simulator can duplicate any hop.
	if from >= 0 {
		if q.lastEventID[from] == id {
			return
		}
		q.lastEventID[from] = id
	}
	flow, lead := q.flowOf(root)
	if flow == nil {
		return
	}
	th := q.t.th
	q.did.Events++
	h := &th.host
	h.begin(q.t, &q.topologyBase, root, id)
	h.flow, h.lead = flow, lead
	began := th.startTiming(QueryQueue)
	h.entry = q.t.journal(journal.Entry{
		Kind: journal.Event, Topology: q.Name, Cause: cause, At: string(at), Partition: root.Task, Offset: -1,
		To: int(root.Key.Offset),
	})
	if th.env.Cost != nil {
		h.meter(at)
	}
	err := f(th.exec, h)
	done := &Done{Root: root, From: q.t.ID, Xor: h.xor, Marks: h.marks | th.marksOf(QueryQueue, began), Thread: th.start}
	if err != nil {
		done.Fail = failureOf(q.Name, err)
		q.t.journal(journal.Entry{
			Kind: journal.Error, Topology: q.Name, Event: h.entry, At: done.Fail.At, Text: done.Fail.Text,
		})
	}
	h.journalRows()
	h.end()
	flow.sendPackets(q.t, q.Name, func(p *Packet) {
		done.Xor ^= p.ID
		q.did.Hops++
		q.send(p)
	})
	q.saveFlow(root, flow)
	hops := q.hops
	q.hops = nil
	for _, m := range hops {
		q.send(m)
	}
	if lead != nil {
		q.done(done)
	} else {
		q.send(done)
	}
}

// When a query hops between two tasks on the same thread, the next event can run inline, without waiting for the
// thread's next turn. maxInlineEvents limits the number of such events in one turn.
const maxInlineEvents = 1_000

// send sends m to its destination task. If that task is on this thread, m may be queued to run in the current turn.
func (q *query) send(m Message) {
	th := q.t.th
	switch m.(type) {
	case *Hop, *Round, *Packet, *Page, *Done:
		isInline := th.env.InlineQueries && th.tasks[m.Dest()] != nil
		if isInline && th.backlogged {
			th.enqueue(m)
			return
		}
		if isInline && len(th.near) < maxInlineEvents {
			th.near = append(th.near, m)
			return
		}
	}
	th.sends = append(th.sends, m)
}

func (q *query) resume(m *Hop) {
	q.event(m.From, m.Root, m.ID, m.Cause, m.Frames.At(), func(x *dataflow.Exec, h *host) error {
		h.arrive(1)
		return x.Resume(h, m.Frames)
	})
}

func (q *query) page(m *Page) {
	q.event(-1, m.Root, m.ID, m.Cause, m.Frames.At(), q.pageOf(m))
	q.t.th.reads.drop(m.Read)
}

func (q *query) done(d *Done) {
	a := q.asked[d.Root.Key.Offset]
	switch {
	case a == nil || d.Root.Start != q.t.th.start:
	case d.Fail != nil:
		q.answer(a, nil, d.Fail)
	case a.incarnations[d.From] != 0 && a.incarnations[d.From] != d.Thread:
		q.answer(a, nil, &Failure{Topology: q.Name, Cause: CauseDied, Text: fmt.Sprintf(
			"the thread of task %d crashed while the query was running: retry the query", d.From)})
	default:
		a.incarnations[d.From] = d.Thread
		if a.root.ForRecord > 0 {
			a.began, a.marks = q.t.th.currentTime(), a.marks|d.Marks
		}
		a.handleDone(d)
	}
}

func (q *query) flush(*storage.Batch) {}
func (q *query) settle(error)         {}

// Ask is the message that invokes a query topology. The reply is an Answered value.
type Ask struct {
	Task, Topology int
	From           int // the calling task, or AskFrom if the caller is a client
	Args           []any
	Reply          Reply
	Cause          int64 // the journal entry that caused this message
	// ForRecord is above 0 if a stream's record is waiting for the query. Time in a queue then does not count toward the
	// query's timeout, because the record's retry would repeat its earlier writes. Each nested query has one less, so
	// that an endless recursion still times out.
	ForRecord uint8
}

// maxRecordQueries is Ask.ForRecord for a query that a stream topology invokes itself.
const maxRecordQueries = 8

// Answered is the result of a query.
type Answered struct {
	V any
	// marks are those of the query's events, if it was asked with ForRecord.
	marks eventMarks
}

func (w *wire) answered(a *Answered) {
	w.value(&a.V)
	integer(w, &a.marks)
}

// AskFrom is the value of Ask.From for a client's query.
const AskFrom = FromClient

// Dest implements Message.
func (m *Ask) Dest() int { return m.Task }

func (m *Ask) run(t *Task)                   { t.parts[m.Topology].(*query).start(m) }
func (m *Ask) reply() *Reply                 { return &m.Reply }
func (m *Ask) from() int                     { return m.From }
func (m *Ask) breaks(outside, _ bool) bool   { return outside }
func (m *Ask) rename(h Heir) (err error)     { m.Topology, err = h.Query(m.Topology); return err }
func (m *Ask) aim(p *Program, o string) bool { return aimAt(&m.Topology, p.QueryNamed(o)) }

func (m *Ask) fields(w *wire) {
	integer(w, &m.Task)
	w.topology(&m.Topology)
	if m.Topology < len(w.p.Streams)+len(w.p.Microbatches) {
		w.fail(ErrCodec)
	}
	integer(w, &m.From)
	w.list(&m.Args)
	w.long(&m.Cause)
	integer(w, &m.ForRecord)
}

// QueryNamed returns the named query's index among all topologies, or -1 if there is no such query. Stream topologies
// are numbered first, then microbatch topologies, and then queries.
func (p *Program) QueryNamed(name string) int {
	for i, q := range p.Queries {
		if q.Name == name {
			return len(p.Streams) + len(p.Microbatches) + i
		}
	}
	return -1
}

// query returns the query with topology index i. Topologies are numbered in one sequence: first streams, then
// microbatches, then queries.
func (p *Program) query(i int) *Query { return &p.Queries[i-len(p.Streams)-len(p.Microbatches)] }

// QueryRouted reports whether the query with topology index i starts with a partitioner that only the module can run.
// If so, a remote client must let the module route the query.
func (p *Program) QueryRouted(i int) bool { return p.query(i).Routed }

// QueryTask returns the starting task for the query with topology index i. If any task will do, it calls pick to choose
// one of n tasks.
func (p *Program) QueryTask(i int, args []any, pick func(n int) int) (int, error) {
	q := p.query(i)
	if q.Program == nil {
		return pick(p.Tasks), dataflow.CheckInputs(q.Name, q.Inputs, len(args))
	}
	if err := dataflow.CheckInputs(q.Name, q.Program.Inputs(), len(args)); err != nil {
		return 0, err
	}
	task, ok, err := q.Program.Start(startHost{p: p}, args)
	if !ok && err == nil {
		task = pick(p.Tasks)
	}
	return task, err
}

// startHost is a minimal dataflow.Host. It can only evaluate a query's first partitioner, which chooses the task on
// which the query starts.
type startHost struct {
	dataflow.Host
	p *Program
}

func (s startHost) NumTasks() int { return s.p.Tasks }

// Bound discards the variables of a traced function, because no event exists yet.
func (startHost) Bound(dataflow.Pos, []string, []any) {}

func (s startHost) TaskOf(ref dataflow.Ref, key any) (int, error) {
	return s.p.PStates[ref].TaskOf(s.p.Tasks, key)
}

func (s startHost) Partitions(o dataflow.Object) (int, error) {
	if o.Kind == dataflow.PStateObject {
		o.Global = s.p.PStates[o.Ref].Global
	}
	return s.p.Partitions(o.Global), nil
}

// Result implements dataflow.Host.
func (h *host) Result(_ dataflow.Pos, v any) error {
	if h.lead == nil || h.lead.result == nil {
		return fmt.Errorf("the result was produced on task %d, but the query started on task %d", h.t.ID, h.root.Task)
	}
	if value.TooDeep(v) {
		return fmt.Errorf("the result is nested more than %d levels deep", value.MaxDepth)
	}
	h.lead.result(v)
	return nil
}

// Temp implements dataflow.Host.
func (h *host) Temp(id uint64) dataflow.State {
	s := h.flow.temps[id]
	if s == nil {
		s = &dataflow.TempState{}
		if h.flow.temps == nil {
			h.flow.temps = map[uint64]*dataflow.TempState{}
		}
		h.flow.temps[id] = s
	}
	return s
}

// TempID implements dataflow.Host.
func (h *host) TempID() uint64 { return h.th.newID() }

// InvokeQuery implements dataflow.Host. The request is held back until the thread's pending writes are durable.
func (h *host) InvokeQuery(at dataflow.Pos, o dataflow.Object, args []any, m *dataflow.Message) error {
	for _, v := range args {
		if err := value.CheckSent(v); err != nil {
			return fmt.Errorf("argument of query %s: %w", o.Name, err)
		}
	}
	p, object := h.th.env.Program, o.Name
	if o.Mirror != "" {
		var err error
		object = p.QueryMirrors[o.Ref].Object
		if p, _, err = h.th.env.peer(o.Mirror); err != nil {
			return err
		}
	}
	i := p.QueryNamed(object)
	if i < 0 {
		return goneError(o.Name, o.Mirror)
	}
	to, err := p.QueryTask(i, args, h.th.rng.IntN)
	if err != nil {
		return err
	}
	answer := h.later(at, "InvokeQuery", m)
	ask := &Ask{Task: to, Topology: i, From: h.t.ID, Args: args, Reply: answer, Cause: answer.page.Cause}
	if h.p.index < len(h.t.streams) {
		ask.ForRecord = maxRecordQueries
	} else if h.root.ForRecord > 0 {
		ask.ForRecord = h.root.ForRecord - 1
	}
	if h.th.cost != nil {
		h.th.cost.Invoke(callID{p.Name, i, h.t.ID})
		if o.Mirror != "" || to != h.t.ID {
			h.countCall(at, args...)
		}
	}
	switch {
	case o.Mirror == "":
		h.watchOwn(answer, object)
		h.p.hops = append(h.p.hops, ask)
	// Ask the module that owns the query to route it, because only that module can compute the starting task.
	case p.QueryRouted(i):
		h.sendAway(o.Mirror, object, &Route{Message: ask})
	default:
		h.sendAway(o.Mirror, object, ask)
	}
	return nil
}
