package task

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Message is what a task gets. Messages between two tasks arrive in the order in which they were sent, and those of one
// queue (see QueueOf) also run in that order.
// What a kind of them is and does stands beside its type, in the methods of the interfaces below;
// everyKind, in the tests, lists all kinds.
type Message interface {
	// Dest is the task that it is for.
	Dest() int
	// run is what the task does with it.
	run(t *Task)
}

// Sender accepts messages for the tasks of a module, which may run in this process or in others.
type Sender interface {
	// Send delivers a message from a client or another module to its task.
	Send(m Message)
}

// travelling is a message that may leave its thread.
type travelling interface {
	Message
	// fields names what travels of it, in order, for both directions.
	fields(w *wire)
}

// asking is a message to which there is an answer, when its Reply is set.
type asking interface {
	Message
	reply() *Reply
}

// storing is a message of which something may be stored when its answer is lost.
type storing interface{ stores() }

// lasting is a message that is for the module that follows after an update also when nobody waits for an
// answer.
type lasting interface{ lasts() }

// naming is a message that numbers an object of the program; the heir calls it something else.
type naming interface{ rename(h Heir) error }

// mirrored is a message that another module may send: it is for an object with this name.
type mirrored interface {
	aim(p *Program, object string) (found bool)
}

// sent is a message that a task may send: from is its number, or client.
type sent interface{ from() int }

// fragile is a message that a network may lose, and that comes twice where nobody waits for an answer; the
// others are those from outside to which there is an answer. far says that it goes to another thread, each as
// if it were a worker.
type fragile interface{ breaks(outside, far bool) bool }

// rooted is an event of a record, which fails when the event cannot come.
type rooted interface{ root() Root }

// AckLevel is what an append waits for.
type AckLevel uint8

// The levels: until every stream topology of the module has processed the record; until the
// depot has it; not at all.
const (
	FullAck AckLevel = iota
	AppendAck
	NoAck
)

// Reply takes the answer to a client's message: exactly once, but for the Feed of a Watch. It must
// not wait for anything.
type Reply interface{ Answer(v any, err error) }

// Append appends a record to the partition of a depot. The answer is an Acks.
type Append struct {
	Task, Depot int
	Value       any
	Key         any // what the partitioner hashed, for the journal
	Level       AckLevel
	Reply       Reply
	// By is set for an append of a topology; Cause is then its event in the journal.
	By    string
	Cause int64
	// ID is set by a client that may send the append again.
	ID depot.AppendID
	// Group, if not nil, replaces Value with several records. See Program.TakesGroups.
	Group []any

	// stored is set in an Estate if an earlier attempt has stored the record in the partition Task.
	stored bool
	// own is set if a topology of the depot's own module appends the record.
	own bool

	wait waiting // of the task that runs it
	// after is the event of a traced record that appends this one.
	after *trace.Link
}

// Acks is what the topologies returned to an appender; of two of one topology the last one counts.
type Acks []Ack

// Ack is what a topology returned.
type Ack struct {
	Topology string
	V        any
}

func (as Acks) of(topology string) (v any, ok bool) {
	for _, a := range as {
		if a.Topology == topology {
			v, ok = a.V, true
		}
	}
	return v, ok
}

// Hop is an event that goes on on another task. Of its Done it has Root and From, the task that sent it,
// until it is processed; what is reported then needs no memory of its own.
type Hop struct {
	Task int
	Done
	ID     uint64
	Frames *dataflow.Message
	Cause  int64 // the entry in the journal
}

// Root is the record whose tree of events an event belongs to. Start is that of the thread that began
// the tree: what is reported to a thread that has started again counts for nothing. Traced says that the events
// leave a trace. ForRecord is that of a query's Ask.
type Root struct {
	Task, Topology int
	Key            topology.Key
	Start          uint64
	Traced         bool
	ForRecord      uint8
}

// Done reports that an event is processed, to the task of its root.
type Done struct {
	Root  Root
	From  int
	Xor   uint64
	Acks  []any
	Marks eventMarks
	Fail  *Failure
	// Thread is that of the task, of an event of a query: what one had in memory is gone with it.
	Thread uint64
}

// Select reads a PState's partition. The answer is the []any that the path visits.
type Select struct {
	Task, PState int
	Path         *path.Compiled
	Reply        Reply
}

// Read reads records of a depot's partition. The answer is a []depot.Record.
type Read struct {
	Task, Depot int
	From, To    int64
	Reply       Reply
}

// Replay processes a record again, after a failure.
type Replay struct {
	Task, Stream int
	Key          topology.Key
}

// Dest implements Message.
func (m *Append) Dest() int { return m.Task }

func (m *Append) run(t *Task)                   { t.append(m) }
func (m *Append) reply() *Reply                 { return &m.Reply }
func (m *Append) stores()                       {}
func (m *Append) lasts()                        {}
func (m *Append) breaks(outside, _ bool) bool   { return outside }
func (m *Append) rename(h Heir) (err error)     { return h.depot(&m.Depot) }
func (m *Append) aim(p *Program, o string) bool { return aimAt(&m.Depot, p.depotNamed(o)) }

func (m *Append) from() int {
	if m.By != "" {
		return m.Task
	}
	return FromClient
}

func (m *Append) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.value(&m.Value)
	w.value(&m.Key)
	integer(w, &m.Level)
	w.text(&m.By)
	w.long(&m.Cause)
	integer(w, &m.ID.Client)
	integer(w, &m.ID.Seq)
	integer(w, &m.ID.Floor)
	optional(w, &m.after, (*wire).traceLink)
	w.list(&m.Group)
}

// Dest implements Message.
func (m *Hop) Dest() int { return m.Task }

func (m *Hop) run(t *Task) { t.parts[m.Root.Topology].resume(m) }
func (m *Hop) root() Root  { return m.Root }

func (m *Hop) fields(w *wire) {
	integer(w, &m.Task)
	integer(w, &m.From)
	w.root(&m.Root)
	integer(w, &m.ID)
	w.frames(m.Root, &m.Frames)
	w.long(&m.Cause)
}

// Dest implements Message.
func (m *Done) Dest() int { return m.Root.Task }

func (m *Done) run(t *Task)                   { t.parts[m.Root.Topology].done(m) }
func (m *Done) from() int                     { return m.From }
func (m *Done) breaks(outside, far bool) bool { return outside || far }

func (m *Done) fields(w *wire) {
	w.root(&m.Root)
	integer(w, &m.From)
	integer(w, &m.Xor)
	w.list(&m.Acks)
	integer(w, &m.Marks)
	w.failure(&m.Fail)
	integer(w, &m.Thread)
}

// Dest implements Message.
func (m *Select) Dest() int { return m.Task }

func (m *Select) run(t *Task)                   { t.selectFor(m) }
func (m *Select) reply() *Reply                 { return &m.Reply }
func (m *Select) rename(h Heir) error           { return h.pstate(&m.PState) }
func (m *Select) aim(p *Program, o string) bool { return aimAt(&m.PState, p.pstateNamed(o)) }

func (m *Select) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
	w.path(&m.Path)
}

// Dest implements Message.
func (m *Read) Dest() int { return m.Task }

func (m *Read) reply() *Reply       { return &m.Reply }
func (m *Read) rename(h Heir) error { return h.depot(&m.Depot) }

func (m *Read) run(t *Task) {
	d := t.depots[m.Depot]
	if d == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	if r, ok := m.Reply.(*result); ok {
		t.th.answer(r, []depot.Record(nil), r.read(d, m.From, m.To))
		return
	}
	rs, err := d.Read(m.From, m.To)
	t.th.answer(m.Reply, rs, err)
}

func (m *Read) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.long(&m.From)
	w.long(&m.To)
}

// Dest implements Message.
func (m *Replay) Dest() int { return m.Task }

func (m *Replay) run(t *Task) { t.streams[m.Stream].replay(m) }

func (m *Replay) fields(w *wire) {
	integer(w, &m.Task)
	w.stream(&m.Stream)
	w.key(&m.Key)
}

// errNoPartition is the answer to who asks a task for a global object that is elsewhere.
var errNoPartition = errors.New("this task has no partition of the object: the object is global and stored only on " +
	"task 0")

// ReplyOf returns who waits for the answer to a message, nil for nobody.
func ReplyOf(m Message) Reply {
	if a, ok := m.(asking); ok {
		return *a.reply()
	}
	return nil
}

// Refuse answers a message with an error instead of handling it.
func Refuse(m Message, why error) {
	if r := ReplyOf(m); r != nil {
		r.Answer(nil, why)
	}
}

// FromClient is the sender of a client's message.
const FromClient = -1

// SenderOf returns the task that sent a message, or FromClient.
func SenderOf(m Message) int {
	if s, ok := m.(sent); ok {
		return s.from()
	}
	return FromClient
}
