package task

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// coordinator runs one query or one microbatch attempt across several tasks. The work is divided into rounds. Each
// round starts when all events of the previous round have finished.
type coordinator struct {
	t *Task
	p *topologyBase
	// root identifies the query or microbatch attempt. It is the template for each round's Root.
	root   Root
	trees  map[int]*tree
	rounds int
	// blocks counts the Batches that have started.
	blocks int
	// lastDone holds the latest Done message from each task, to detect duplicates.
	lastDone map[int]*Done
	// The send callback delivers a message to a task. The result callback delivers a query's result.
	send   func(m Message)
	result func(v any)
}

// tree tracks the events of one round, to detect when the round ends. Each event's ID is XORed into sum twice: when the
// event is created, and when it finishes. The sum is therefore 0 when all events have finished.
type tree struct {
	sum    uint64
	onDone func()
}

// begin resets the coordinator for a new query, or for a new attempt at a microbatch.
func (l *coordinator) begin(root Root) {
	l.root, l.rounds, l.blocks = root, 0, 0
	l.trees, l.lastDone = map[int]*tree{}, map[int]*Done{}
}

// blockShift splits Root.Key.Source into two numbers. The low 32 bits hold the round number. The high bits hold the
// number of the current Batch, or 0 outside a Batch.
const blockShift = 32

func blockOf(r Root) int { return r.Key.Source >> blockShift }

// startRound begins the next round of events, which must all carry the returned Root. onDone is called when they have
// all finished.
//
// The block argument is the number of the current Batch, or 0 outside a Batch.
func (l *coordinator) startRound(block int, onDone func()) (Root, *tree) {
	l.rounds++
	root, t := l.root, &tree{onDone: onDone}
	root.Key.Source = block<<blockShift | l.rounds
	l.trees[root.Key.Source] = t
	return root, t
}

// newRootEvent returns the ID for a new event that has no parent. Each ID is XORed into t.sum twice: here, and again
// when its event finishes. t.sum thus returns to 0 when all events have finished.
func (l *coordinator) newRootEvent(t *tree) uint64 {
	id := l.t.th.newID()
	t.sum ^= id
	return id
}

// handleDone handles a task's report that some events have finished. If they were the last unfinished events of their
// round, it calls the round's onDone function.
func (l *coordinator) handleDone(d *Done) {
	if prev := l.lastDone[d.From]; prev != nil && prev.Root == d.Root && prev.Xor == d.Xor { // duplicate
		return
	}
	l.lastDone[d.From] = d
	t := l.trees[d.Root.Key.Source]
	if t == nil {
		return
	}
	if t.sum ^= d.Xor; t.sum == 0 {
		delete(l.trees, d.Root.Key.Source)
		t.onDone()
	}
}

// runningBatch is a Batch in progress.
type runningBatch struct {
	n      int
	block  *dataflow.Block
	outer  []any
	round  int
	onDone func()
}

// startBatch starts a Batch, and calls onDone when it has finished.
func (l *coordinator) startBatch(b *dataflow.Block, outer []any, onDone func()) {
	l.blocks++
	l.startNextRound(&runningBatch{n: l.blocks, block: b, outer: outer, onDone: onDone})
}

// startNextRound starts the next round of a Batch, or calls r.onDone after the last round.
func (l *coordinator) startNextRound(r *runningBatch) {
	if r.round == r.block.Rounds() {
		r.onDone()
		return
	}
	round := r.round
	root, tree := l.startRound(r.n, func() {
		r.round++
		l.startNextRound(r)
	})
	for _, t := range l.participants(r.block, round) {
		m := &Round{
			Task: t, From: root.Task, Root: root, ID: l.newRootEvent(tree),
			Block: r.block, Round: round, Outer: r.outer,
		}
		if l.t.th.env.Journal != nil {
			why := fmt.Sprintf("round %d of the Batch", round+1)
			if over := r.block.Over(round); over != "" {
				why += ", over " + over
			}
			m.Cause = l.t.journal(journal.Entry{
				Kind: journal.Hop, Topology: l.p.Name, At: string(r.block.At()), Why: why, To: t,
			})
		}
		l.send(m)
	}
}

// participants returns the tasks that take part in a round, in ascending order.
func (l *coordinator) participants(b *dataflow.Block, round int) (tasks []int) {
	b.Places(round, func(p dataflow.Place, needsRows bool) {
		switch isQuery := l.result != nil; {
		case p == dataflow.AtCall:
			tasks = append(tasks, l.root.Task)
		case p == dataflow.AtZero:
			tasks = append(tasks, 0)
		// Only the tasks that the query has visited can hold its rows. They are the task where it started, and every
		// task that has sent a Done message. That list is complete, because the earlier rounds have finished.
		case needsRows && isQuery:
			tasks = slices.AppendSeq(append(tasks, l.root.Task), maps.Keys(l.lastDone))
		default:
			for t := range l.t.th.env.Program.Tasks {
				tasks = append(tasks, t)
			}
		}
	})
	slices.Sort(tasks)
	return slices.Compact(tasks)
}

// runsOnTask reports whether the given task must run a part of a Batch that is placed at p.
func runsOnTask(p dataflow.Place, task int, root Root) bool {
	switch p {
	case dataflow.AtCall:
		return task == root.Task
	case dataflow.AtZero:
		return task == 0
	}
	return true
}

// Batch implements dataflow.Host.
func (h *host) Batch(at dataflow.Pos, b *dataflow.Block, outer []any, m *dataflow.Message) error {
	if h.lead == nil {
		return fmt.Errorf("a Batch must start on task %d, but this code is running on task %d: put the Batch before any "+
			"statement that moves to another task, or put it directly after another Batch", h.root.Task, h.t.ID)
	}
	if err := dataflow.CheckSlots(outer); err != nil {
		return fmt.Errorf("the variables that a Batch uses are sent to every task, but %w", err)
	}
	page := h.later(at, "Batch", m).page
	page.Vals = []any{nil}
	lead := h.lead
	lead.startBatch(b, outer, func() { lead.send(page) })
	return nil
}

// Put implements dataflow.Host. It delivers one row of the Batch b to the given task. Rows for other tasks are buffered
// until the end of the thread's turn.
func (h *host) Put(at dataflow.Pos, b *dataflow.Block, put, task int, row []any) error {
	if err := dataflow.CheckSlots(row); err != nil {
		return fmt.Errorf("the rows of a partitioner, an aggregator or a join can move to another task, but %w", err)
	}
	if task < 0 || task == h.t.ID {
		return h.rowsOf(b).Put(h.th.exec, put, row)
	}
	if h.th.cost != nil {
		h.th.cost.Send(string(at), task, row)
	}
	h.flow.pack(h.root, h.t.ID, b, put, task, row)
	return nil
}

// sendPackets sends the rows that the turn has buffered for other tasks.
func (f *flow) sendPackets(t *Task, topology string, send func(p *Packet)) {
	for _, p := range f.packets {
		p.ID = t.th.newID()
		if t.th.env.Journal != nil {
			p.Cause = t.journal(journal.Entry{
				Kind: journal.Hop, Topology: topology, At: string(p.Block.At()), Why: p.describe(), To: p.Task,
			})
		}
		send(p)
	}
	f.packets, f.packedRows = nil, 0
}

// describe returns the packet's description for the journal, such as "3 rows for A and B". A and B name the buffers
// that receive the rows.
func (m *Packet) describe() string {
	var names []string
	for _, put := range m.Puts {
		if name := m.Block.Waits(put); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return plural.Count(len(m.Rows), "row") + " for " + strings.Join(names, " and ")
}

// journalRows writes journal entries that show which rows this task has buffered for the current Batch.
func (h *host) journalRows() {
	rows := h.flow.rows[blockOf(h.root)]
	if h.th.env.Journal == nil || rows == nil {
		return
	}
	rows.Tell(func(where string, n int, first []any) {
		h.t.journal(journal.Entry{
			Kind: journal.Rows, Topology: h.p.Name, Event: h.entry, At: string(rows.At()), Object: where, To: n, Vals: first,
		})
	})
}

// flow holds the data that a task keeps while it works on one microbatch attempt or query.
type flow struct {
	rows       map[int]*dataflow.Rows // buffered rows, keyed by the number of their Batch
	packets    []*Packet              // packets to send at the end of this turn
	packedRows int                    // total number of rows in packets
	temps      map[uint64]*dataflow.TempState
	// overtime is set while the remainder of an event runs that was overtime when it paused. YieldIfOvertime then keeps
	// yielding, or else later records would overtake those that have yielded.
	overtime bool
}

func (f *flow) empty() bool {
	for n, r := range f.rows {
		if r.Empty() {
			delete(f.rows, n)
		}
	}
	return len(f.rows) == 0 && len(f.temps) == 0
}

// drop discards the flow's state.
func (f *flow) drop() {
	for _, r := range f.rows {
		r.Free() // errors are harmless: the spilled rows are never read again
	}
	*f = flow{}
}

func (h *host) rowsOf(b *dataflow.Block) *dataflow.Rows {
	f, block := h.flow, blockOf(h.root)
	r := f.rows[block]
	if r == nil {
		r = b.NewRows(&h.th.room)
		if f.rows == nil {
			f.rows = map[int]*dataflow.Rows{}
		}
		f.rows[block] = r
	}
	return r
}

func (f *flow) pack(root Root, from int, b *dataflow.Block, put, task int, row []any) {
	var to *Packet
	for _, p := range f.packets {
		if p.Task == task && p.Root == root {
			to = p
		}
	}
	if to == nil {
		to = &Packet{Task: task, From: from, Root: root, Block: b}
		f.packets = append(f.packets, to)
	}
	to.Puts, to.Rows = append(to.Puts, put), append(to.Rows, row)
	f.packedRows++
}

// maxUnsent is how many outgoing rows and hops an event may buffer. At this limit, the event pauses if it can, so that
// the thread can send them.
const maxUnsent = 10_000

// shouldYield reports whether a microbatch must leave its next record to another event.
func (h *host) shouldYield() bool {
	return h.flow.packedRows+len(h.p.hops) >= maxUnsent || h.th.turnIsOver()
}

// Round is the message that starts a round of a Batch on one task. A Batch runs in numbered rounds, and each round ends
// when all of its rows have been consumed or buffered.
type Round struct {
	Task, From int
	Root       Root
	ID         uint64
	Block      *dataflow.Block
	Round      int
	Outer      []any
	Cause      int64 // the journal entry that caused this message
}

// Packet is the message that carries rows of a Batch to a task.
type Packet struct {
	Task, From int
	Root       Root
	ID         uint64
	Block      *dataflow.Block
	Puts       []int
	Rows       [][]any
	Cause      int64 // the journal entry that caused this message
}

// roundTopology is the interface shared by microbatch and query topologies, which both run their events in rounds.
type roundTopology interface {
	topologyRuntime
	// event runs f as an event of the topology, unless the event is stale or a duplicate.
	event(from int, root Root, id uint64, cause int64, at dataflow.Pos, f func(x *dataflow.Exec, h *host) error)
}

// Dest implements Message.
func (m *Round) Dest() int { return m.Task }

func (m *Round) from() int                     { return m.From }
func (m *Round) root() Root                    { return m.Root }
func (m *Round) breaks(outside, far bool) bool { return outside || far }

func (m *Round) run(t *Task) {
	switch topo := t.parts[m.Root.Topology].(type) {
	case *microbatch:
		topo.receive(m, m.From, m.ID)
	case *query:
		topo.event(m.From, m.Root, m.ID, m.Cause, m.Block.At(), m.work(nil))
	}
}

// work returns the event of m. If the event leaves a remainder, it calls onPause, which may be nil.
func (m *Round) work(onPause func(h *host, remainderID, invocation uint64)) func(*dataflow.Exec, *host) error {
	return func(x *dataflow.Exec, h *host) error {
		return x.Within(h, m.Block.At(), func() error {
			t, rows := h.t, h.rowsOf(m.Block)
			runsHere := func(p dataflow.Place) bool { return runsOnTask(p, t.ID, m.Root) }
			more, err := rows.Run(x, m.Round, m.Outer, runsHere, t.th.turnIsOver)
			if more && err == nil {
				next := *m
				next.From, next.ID = t.ID, t.th.newID()
				h.xor ^= next.ID
				h.p.hops = append(h.p.hops, &next)
				if onPause != nil {
					onPause(h, next.ID, 0)
				}
			}
			return err
		})
	}
}

func (m *Round) fields(w *wire) {
	integer(w, &m.Task)
	w.task(&m.From)
	w.root(&m.Root)
	integer(w, &m.ID)
	w.block(m.Root, &m.Block)
	integer(w, &m.Round)
	w.slots(m.Root, &m.Outer)
	w.long(&m.Cause)
}

// Dest implements Message.
func (m *Packet) Dest() int { return m.Task }

func (m *Packet) from() int                     { return m.From }
func (m *Packet) root() Root                    { return m.Root }
func (m *Packet) breaks(outside, far bool) bool { return outside || far }

func (m *Packet) run(t *Task) {
	at := m.Block.At()
	topo := t.parts[m.Root.Topology].(roundTopology)
	topo.event(m.From, m.Root, m.ID, m.Cause, at, func(x *dataflow.Exec, h *host) error {
		return x.Within(h, at, func() error {
			h.arrive(len(m.Rows))
			rows := h.rowsOf(m.Block)
			for i, row := range m.Rows {
				if err := rows.Put(x, m.Puts[i], row); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

func (m *Packet) fields(w *wire) {
	integer(w, &m.Task)
	w.task(&m.From)
	w.root(&m.Root)
	integer(w, &m.ID)
	w.block(m.Root, &m.Block)
	each(w, &m.Puts, func(w *wire, put *int) { integer(w, put) })
	each(w, &m.Rows, func(w *wire, row *[]any) { w.list(row) })
	if len(m.Puts) != len(m.Rows) {
		w.fail(ErrCodec)
	}
	w.long(&m.Cause)
}
