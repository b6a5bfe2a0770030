package helpers

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// These are fields of a scheduler's PState.
//
// A slot is an item's sort key in the queue: its due time, plus a sequence number to break ties. The last sequence
// number is stored in fieldLast.
const (
	fieldQueue = "queue" // slot → the pair [item ID, item]
	fieldSlots = "slots" // ID → slot
)

// keptRecords is the retention of a scheduler's depot: each partition keeps this many processed records.
const keptRecords = 1000

// SchedulerOptions configure a Scheduler. Leave a field zero to use its default.
type SchedulerOptions struct {
	// Every is the interval between ticks. At each tick, the scheduler looks for due items. The default is one second.
	Every time.Duration
	// MaxPerTick is the maximum number of due items that each task passes to the handler per tick. The default is 1000.
	MaxPerTick int
}

// Scheduler stores items until they are due, and then passes them to a handler. An item stays on the task that
// scheduled it.
//
// In a microbatch topology, each item is handled exactly once. In a stream topology, each item is handled at least
// once: due items are appended to a depot, and retried on failure like any other record.
type Scheduler struct {
	declaration
	topology            Topology
	maxPerTick          int
	tickDepot, dueDepot string
	hasHandler          bool
}

// DeclareScheduler declares a scheduler for a topology. You must also call Handle on the result.
//
// The scheduler's PState and depots are named after it. For example, a scheduler named $$jobs declares the PState
// $$jobs and the tick depot *jobsTick. In a stream topology, it also declares the depot *jobsDue.
func DeclareScheduler(name string, setup *Setup, t Topology, options ...SchedulerOptions) *Scheduler {
	d := declare(name, t)
	o := optionalArg(d, options)
	switch {
	case setup == nil:
		d.failf("the Setup of %s is nil: pass the first parameter of the module's function", name)
	case o.MaxPerTick < 0:
		d.failf("MaxPerTick of %s must not be negative, but got %d", name, o.MaxPerTick)
	case o.Every != 0 && o.Every < time.Millisecond:
		d.failf("Every of %s must be at least 1ms, but got %v", name, o.Every)
	}
	depot := "*" + strings.TrimPrefix(name, "$$")
	s := &Scheduler{declaration: d, topology: t, maxPerTick: cmp.Or(o.MaxPerTick, 1000), tickDepot: depot + "Tick"}
	switch t.(type) {
	case *MicrobatchTopology:
	case *StreamTopology:
		s.dueDepot = depot + "Due"
		setup.DeclareDepot(d.withPosition(s.dueDepot), Disallow)
		setup.SetOption(d.withPosition(s.dueDepot), "depot.max.entries.per.partition", keptRecords)
		setup.SetOption(d.withPosition(s.dueDepot), "depot.trim.coordinate.local.topologies", true)
	default:
		d.failf("the topology of %s must be the result of topologies.Stream or topologies.Microbatch, but got a %T",
			name, t)
	}
	setup.DeclareTickDepot(d.withPosition(s.tickDepot), cmp.Or(o.Every, time.Second))
	t.DeclarePState(d.withPosition(name), FixedKeys{
		fieldQueue: MapSchema(List, List).Subindexed().WithoutSize(),
		fieldSlots: MapSchema(Object, List).Subindexed(),
		fieldLast:  Long,
	})
	return s
}

// Schedule stores an item on the current task. The millis argument is the due time: a Long, in milliseconds since 1970.
// The item is handled at the first tick at or after that time.
//
// id is any value except nil. If the task has a pending item with the same ID, the new item replaces it. Take the ID
// from the depot record, so that a retry of the record replaces its own item. A finished item is forgotten, so a later
// retry or rerun schedules it again.
func (s *Scheduler) Schedule(id, millis, item any) Stmt {
	i, at, it, n := GenVar("*id"), GenVar("*millis"), GenVar("*item"), GenVar("*number")
	return Do(
		Let(id).Out(i),
		Let(millis).Out(at),
		Let(item).Out(it),
		Call(s.checkSchedulable, ops.IsNil(i), ops.TypeName(at)),
		s.Cancel(i),
		LocalSelect(s.name, Key(fieldLast), NilToVal(0), View(ops.Inc)).Out(n),
		LocalTransform(s.name, MultiPath(
			Path(Key(fieldQueue, L{at, n}), TermVal(L{i, it})),
			Path(Key(fieldSlots, i), TermVal(L{at, n})),
			Path(Key(fieldLast), TermVal(n)),
		)),
	)
}

// checkSchedulable returns an error for an item that would never be handled.
func (s *Scheduler) checkSchedulable(nilID bool, timeType string) error {
	switch {
	case !s.hasHandler:
		return fmt.Errorf("%s has no handler: call its Handle method in the module's definition", s.name)
	case nilID:
		return fmt.Errorf("cannot schedule an item in %s: its ID is nil", s.name)
	case timeType != "Long":
		return fmt.Errorf("cannot schedule an item in %s: the time must be a Long (milliseconds since 1970), but its "+
			"type is %s", s.name, timeType)
	}
	return nil
}

// Cancel removes the pending item with the given ID from the current task. It does nothing if the task has no such
// item. In a stream topology, an item can no longer be canceled once a tick has picked it up.
func (s *Scheduler) Cancel(id any) Stmt {
	i, slot := GenVar("*id"), GenVar("*slot")
	return Do(
		Let(id).Out(i),
		LocalSelect(s.name, Key(fieldSlots, i)).Out(slot),
		If(slot, s.delete(i, slot)),
	)
}

func (s *Scheduler) delete(id, slot string) Stmt {
	return LocalTransform(s.name, MultiPath(Path(Key(fieldQueue, slot), None), Path(Key(fieldSlots, id), None)))
}

// Handle sets the statements that run for each due item. Call it once. The first argument is a variable that receives
// the item, or a Keys pattern that destructures it. The body starts on the task that scheduled the item. It may use
// partitioners, emit any number of times, and schedule further items.
func (s *Scheduler) Handle(binding any, body ...Stmt) {
	// Record the source position of this call for error messages. Interpreted code provides none, so fall back to the
	// position of the DeclareScheduler call. The name must be one that no program passes: a call such as
	// HashingKeys("", 4) leaves its own position under its first argument.
	call := declaration{s.name, cmp.Or(AtDeclaration("\x00Handle"), s.at)}
	if s.hasHandler {
		call.failf("Handle is called twice for %s: a scheduler has one handler", s.name)
	}
	s.hasHandler = true

	slot, id, item, pending := GenVar("*slot"), GenVar("*id"), GenVar("*item"), GenVar("*pending")
	source := func(body ...Stmt) Stmt { return AtStmt(call.at, Do(body...)) }
	dueItems := Do(
		AllPartition(),
		// Select the earliest due items. The queue's keys are [time, sequence number] pairs, so all keys below [now+1]
		// are due. SortedMapRangeTo would not work here, because its Max option keeps the last entries of the range.
		LocalSelect(s.name, Key(fieldQueue),
			SortedMapRange(L{}, L{ops.Inc(ops.NowMillis())}, RangeOptions{Max: s.maxPerTick}), All,
		).Out(Elems(slot, Elems(id, item))),
	)
	// dequeue removes the item from the queue, if it is still there. Another event may have handled, canceled or
	// replaced the item after the tick selected it.
	dequeue := func() Stmt {
		return Do(LocalSelect(s.name, Key(fieldQueue, slot), View(ops.NotNil)).Out(pending), If(pending, s.delete(id, slot)))
	}
	handle := Do(Let(item).Out(binding), Do(body...))

	switch t := s.topology.(type) {
	case *MicrobatchTopology:
		tick := GenVar("%tick")
		t.Source(call.withPosition(s.tickDepot), tick,
			source(Invoke(tick), dueItems, dequeue(), Filter(pending), handle))
	case *StreamTopology:
		// The first source moves due items from the queue to s.dueDepot, dequeuing each only after its append is
		// durable. The second source runs the handler on them.
		//
		// The second source also dequeues, in case the first has not done so yet. DirectPartition commits that dequeue,
		// so that a failing handler cannot undo it. Otherwise, every tick would append the item again.
		t.Source(call.withPosition(s.tickDepot), GenVar("*tick"),
			source(dueItems, DepotAppend(s.dueDepot, L{slot, id, item}), dequeue()))
		t.Source(call.withPosition(s.dueDepot), Elems(slot, id, item),
			source(dequeue(), DirectPartition(ops.CurrentTaskID()), handle))
	}
}
