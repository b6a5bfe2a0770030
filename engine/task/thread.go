package task

import (
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Env is what the threads of a module are given.
type Env struct {
	Program *Program
	// DB is the module's store. Threads only read it; the scheduler applies the batches that they return.
	DB *storage.DB
	// Spill stores the rows of batch blocks that do not fit in memory. Threads write to it directly. Its contents are
	// temporary and local to the process, so they must not be replicated. It may be the same store as DB.
	Spill *storage.DB
	// Journal may be nil.
	Journal *journal.Recorder
	// Cost, if set, counts what operations cost. It requires a simulation.
	Cost *cost.Meter
	// Driver may be nil. It requires a simulation.
	Driver Driver
	// Print takes what dataflow prints.
	Print func(text string)
	// Failed, if set, is called for each failed attempt of a record or a microbatch. All threads call it, within their
	// turns, so it must not block.
	Failed func(FailedAttempt)
	// Nanos is a clock for how long events take; Overtime, when set, decides instead of it. Their
	// scheduler sets them.
	Nanos    func() int64
	Overtime func() bool
	// Peer returns another module as it runs now; a nil Sender when it does not. May be nil.
	Peer func(module string) (*Program, Sender)
	// Offsets are those of the partitions of mirrored depots at the launch, by the depot's number.
	Offsets map[int][]Offsets
	// Opened, when set, is called when everything is open and nothing has run; its error ends the start.
	Opened func() error
	// Hold, if not nil, delays the first turn of every thread until the channel is closed. Messages are queued meanwhile.
	// Only the scheduler Real supports it.
	Hold <-chan struct{}
	// Epoch is the epoch that the depots begin (see depot.Partition.BeginEpoch). It is 0 in an in-process cluster, which
	// needs no epochs.
	Epoch uint64
	// Estate is what the module's threads before an update left, nil without such. The scheduler takes it.
	Estate *Estate
	// Post sends a message to the module from outside a turn. The scheduler sets it.
	Post func(m Message)
	// InlineQueries lets an event of a query run in the same turn as the event that caused it. The scheduler sets it.
	InlineQueries bool
	// EndsTurn reports whether work that began at the given time, by Nanos, has taken long enough for one turn. If it is
	// nil, a turn runs all its messages. The scheduler sets it.
	EndsTurn func(began int64) bool
	// TurnBytes is the size of a turn's batch from which the turn takes no more messages; 0 means no limit. It requires
	// EndsTurn. The scheduler sets it.
	TurnBytes int
	// Began is when the module was started, in milliseconds since 1970. The scheduler sets it.
	Began int64
	// Seed makes what is random: the same seed, the same choices.
	Seed uint64
	// Fail may fail an event before it begins, in tests; nil fails none.
	Fail func(topology string, attempt int) error
	// Reruns makes tasks remember their last records, for Thread.Rerun. A simulation with faults sets it.
	Reruns bool
	// Forget says which PStates forget what topologies write to them; nil is none of them.
	Forget func(pstate string) bool
	// Skip says which records are skipped as soon as they fail; nil skips none.
	Skip func(w journal.Work) bool
	// Set returns the options that were set since the module was compiled, for a thread that starts again.
	Set func() ([]Option, error)
	// Room is how many bytes the rows of Batches may have in the memory of a thread, 0 for what is usual.
	Room int
	// Memory has the other limits of each thread.
	Memory Memory
	// Transport carries messages for threads in other processes. It is nil if all threads run in this one.
	Transport Transport
	// First is below the start of each thread, and above those of all threads of the module before.
	First uint64
	// starts counts the threads that were made.
	starts uint64
	// Traces are those of records; nil for new ones.
	Traces *trace.Ring
	// Stamp is the time of day in nanoseconds, for traces; nil where the threads' own has to do. The scheduler sets it.
	Stamp func() int64
}

// Thread runs the events of its tasks, one at a time.
type Thread struct {
	ID    int
	start uint64 // no other thread of the module, also not one with this ID, has the same
	env   *Env
	tasks []*Task // by task id; nil for tasks of other threads
	exec  *dataflow.Exec
	rng   *rand.Rand
	ids   uint64
	now   int64
	turn  uint64 // how many have begun
	// turnBegan is when the turn began, and turnStored when what the last one wrote was stored, by Env.Nanos.
	turnBegan, turnStored int64
	counting              counting
	uuids                 uuids

	batch *storage.Batch
	// What waits for the batch to be durable.
	active []topologyRuntime
	depots []*depot.Partition
	sends  []Message
	// near are events of queries that run in this turn.
	near    []Message
	answers []answer
	timers  timers
	reads   reads
	cached  pstate.Budget
	room    batch.Room
	// followers wait for the next records of a depot's partition.
	followers map[*depot.Partition][]*Follow
	requests  requestWatch
	probes    []*probe // those of the running turn
	host      host
	cost      *cost.Event // the running event, nil without Env.Cost
	// msgs are the messages that the running turn has handled.
	msgs   []Message
	limit  turnLimit
	queues queues
	// crowded has the result of measureCrowding for each queue.
	crowded [numQueues]bool
	// overrun is the latest source that has had too many waiting records, or nil. See isOverrun.
	overrun *source
	// backlogged is set if the previous turn reached its limit or left work over, and servedClients if the latest turn
	// was one for clients.
	backlogged, servedClients bool
	// servedMigrations is set if the latest turn that was not for clients was one for migrations.
	servedMigrations bool
	// lastOtherWork is when the thread last had work other than migrations, by Env.Nanos.
	lastOtherWork int64
	// nextWorkQueue and nextClientQueue are the indexes in workQueues and clientQueues at which serve starts next.
	nextWorkQueue, nextClientQueue int
	doing                          doing
	// stopped is why storage has stopped: nothing runs any more.
	stopped error
	// retiring says that nothing begins any more, but what is left of what has begun.
	retiring bool
	// throttled is set by Throttle.
	throttled bool
	// writeAt and writeEvent are the statement and the event of the running transform.
	writeAt    dataflow.Pos
	writeEvent int64
	steps      pathSteps
	traced     []*traced
	left       uint64 // how many records of traced events went to other modules
}

// Task is one task: its partition of every depot and PState, and its part of each topology.
type Task struct {
	ID      int
	th      *Thread
	depots  []*depot.Partition
	pstates []*pstate.Partition
	streams []*stream
	batches []*microbatch
	parts   []topologyRuntime // of all topologies, by their numbers
	watches []*watching
	globals []any
	// usedGlobals reports whether dataflow has used a task global since the last ResetGlobals.
	usedGlobals bool
	ticks       map[int]int64 // how often each tick depot has ticked
	// options are those of the depots, and trims which of them are trimmed; nil where none is.
	options []DepotOptions
	trims   []trimming
	tracing bool // records of a depot leave traces
	// events and ran are how many messages it got and how long they took, and began where its depots ended at first.
	events, ran int64
	began       []int64
	recent      recentRecords
}

// answer is a reply that waits.
type answer struct {
	to  Reply
	v   any
	err error
}

// NewThread opens the partitions of a thread's tasks. Records that were not processed when the
// data was last closed are processed again. The caller must first apply the batch that Recover returns.
func NewThread(env *Env, id int) (*Thread, error) {
	p := env.Program
	env.starts++
	if env.Traces == nil {
		env.Traces = &trace.Ring{}
	}
	th := &Thread{
		ID: id, start: env.First + env.starts, env: env, exec: dataflow.NewExec(), batch: env.DB.NewBatch(),
		rng:   rand.New(rand.NewPCG(env.Seed, env.starts)),
		ids:   env.Seed + env.starts<<40,
		tasks: make([]*Task, p.Tasks),
		reads: newReads(), followers: map[*depot.Partition][]*Follow{},
		now: env.Began,
	}
	th.host.th, th.cached = th, env.rowBudget()
	if err := th.openSpill(); err != nil {
		return nil, err
	}
	for t := range p.Layout(1).TasksOf(id) {
		task := &Task{ID: t, th: th}
		th.tasks[t] = task
		if err := task.open(); err != nil {
			th.closeGlobals()
			return nil, err
		}
	}
	return th, nil
}

func (t *Task) open() error {
	env := t.th.env
	p := env.Program
	for _, d := range p.Depots {
		t.options = append(t.options, d.Options)
		if d.Global && t.ID != 0 || d.Mirror != nil || d.Every > 0 {
			t.depots = append(t.depots, nil)
			continue
		}
		part, err := depot.Open(env.DB, p.ID, t.ID, d.Object, d.Name)
		if err != nil {
			return err
		}
		part.Unreadable, part.Types.MapKeys = d.Unreadable, d.MapKeys
		part.BeginEpoch(t.th.batch, env.Epoch)
		if err := part.Migrate(d.Migration, p.ID, t.ID, d.Object); err != nil {
			return err
		}
		if env.Journal != nil {
			part.Observe = t.observeDepot(d.Name)
		}
		t.depots = append(t.depots, part)
	}
	for _, d := range t.depots {
		end := int64(0)
		if d != nil {
			end = d.End()
		}
		t.began = append(t.began, end)
	}
	t.traceAny()
	t.rewriteLater(0)
	for _, d := range p.PStates {
		if d.Global && t.ID != 0 || d.Mirror != nil {
			t.pstates = append(t.pstates, nil)
			continue
		}
		part := pstate.Open(env.DB, p.ID, t.ID, d.Object, d.Definition)
		part.Share(&t.th.cached)
		if env.Journal != nil {
			part.Observe = t.observe(d.Name)
		}
		if env.Cost != nil {
			part.Measure(rowMeter{t.th, d.Name, part})
		}
		t.pstates = append(t.pstates, part)
	}
	t.inherit()
	for i := range p.Streams {
		s, err := openStream(t, i)
		if err != nil {
			return err
		}
		t.streams = append(t.streams, s)
		t.parts = append(t.parts, s)
	}
	for i := range p.Microbatches {
		m, err := openMicrobatch(t, len(p.Streams)+i)
		if err != nil {
			return err
		}
		t.batches = append(t.batches, m)
		t.parts = append(t.parts, m)
	}
	for i := range p.Queries {
		t.parts = append(t.parts, openQuery(t, len(p.Streams)+len(p.Microbatches)+i))
	}
	for i := range t.options {
		t.trimLater(i)
	}
	return t.openGlobals()
}

// microbatch returns a microbatch topology by its number among all.
func (t *Task) microbatch(i int) *microbatch { return t.batches[i-len(t.streams)] }

// Run runs one turn: the events of msgs and of the timers that are due at now, in milliseconds.
// It returns the writes of the turn, which the caller applies before it calls Finish. The thread keeps the messages
// for which the turn had no time, and NextTimer then asks for another turn.
func (th *Thread) Run(now int64, msgs []Message) *storage.Batch {
	th.now = now
	th.turn++
	if th.stopped != nil {
		th.msgs = append(th.TakeQueued(), msgs...)
		th.refuseAll(th.msgs)
		return th.batch
	}
	if th.env.Nanos != nil {
		th.turnBegan = th.env.Nanos()
		th.counting.step.Store(th.turnBegan)
	}
	if len(msgs) > 0 {
		th.lastOtherWork = th.turnBegan // the timers of migrations run before these messages
	}
	th.runEvents(msgs)
	th.ranAll()
	for _, s := range th.active {
		s.flush(th.batch)
	}
	for _, d := range th.depots {
		d.SaveReceipts(th.batch, now)
	}
	return th.batch
}

// NextTimer returns when the thread needs its next turn even if no message arrives, in milliseconds; ok is false if it
// needs none.
func (th *Thread) NextTimer() (at int64, ok bool) {
	if th.hasLeftovers() {
		return th.now, true
	}
	return th.timers.next()
}

// Finish ends a turn whose writes were applied, or, with an error, were not. It returns the
// messages that may leave now, and gives the answers to out.
func (th *Thread) Finish(err error, out func(r Reply, v any, err error)) []Message {
	if th.storedAll(); err != nil {
		th.batch.Reset()
	}
	if slices.ContainsFunc(th.msgs, isOtherWork) {
		th.lastOtherWork = th.turnStored
	}
	for _, d := range th.depots {
		d.Settle(err == nil)
	}
	for _, s := range th.active {
		s.settle(err)
	}
	if err == nil {
		th.feed()
	}
	th.traceStored(err)
	th.active, th.depots = th.active[:0], th.depots[:0]
	if err != nil {
		th.stop(err, out)
	}
	for i, a := range th.answers {
		out(a.to, a.v, a.err)
		th.answers[i] = answer{}
	}
	clear(th.msgs)
	th.answers, th.msgs = th.answers[:0], th.msgs[:0]
	th.queues.dropTaken()
	th.answerProbes()
	sends := th.sends
	th.sends = nil
	return sends
}

// Recycle takes back what Finish returned, when the messages have left.
func (th *Thread) Recycle(ms []Message) {
	clear(ms)
	th.sends = ms[:0]
}

// Close is the thread's last turn. It closes the task globals and returns a batch with the topologies' progress, which
// the caller applies and closes.
func (th *Thread) Close() *storage.Batch {
	th.releaseAcks(Reply.Answer)
	th.closeGlobals()
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			s.saveProgress(th.batch)
		}
		for _, m := range t.batches {
			m.save(th.batch)
		}
	}
	return th.batch
}

func (th *Thread) answer(to Reply, v any, err error) {
	if to != nil {
		th.answers = append(th.answers, answer{to, v, err})
	}
}

// newID returns an id for an event.
func (th *Thread) newID() uint64 {
	th.ids++
	return mix(th.ids)
}

// event runs one message.
func (th *Thread) event(m Message) {
	t := th.tasks[m.Dest()]
	if t != th.counting.of {
		th.turnTo(t)
	}
	t.events++
	th.limit.events++
	th.msgs = append(th.msgs, m)
	m.run(t)
}
