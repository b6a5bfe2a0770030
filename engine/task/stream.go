package task

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func mix(x uint64) uint64 { return topology.Mix(x) }

// stream is a stream topology on one task: the books of the records that started here, and
// the streaming batch of the running turn.
type stream struct {
	topologyBase
	prog  *Stream
	opt   StreamOptions
	books *topology.Books
	// sources are those of the program, on this task.
	sources []source
	backlog backlog
	// saved is how the progress of each source is stored.
	saved []saved
	// carried is how many records were being processed when the last turn ended.
	carried int
	// deadline is when the next look at what takes too long is due, 0 without one.
	deadline int64
	// heardSince is a time since which every record in progress has shown a sign of life.
	heardSince int64
	window     window
	// paced has the sources that slow down their clients, and parked the records of mirrors that wait for the window.
	paced  []*source
	parked []*Pulled

	slices sliced

	// The streaming batch.
	active bool
	failed *Failure
	// culprit is the record whose event failed.
	culprit Root
	events  []event
	ended   []*topology.Tree // complete or failed: told when the batch is durable

	// nextDepot and nextRecord identify the record of the next event in the journal, if no Append entry does.
	nextDepot  string
	nextRecord any
}

var _ topologyRuntime = (*stream)(nil)

// event is what an event of the batch reports when the batch is durable.
type event struct {
	root  Root
	xor   uint64
	acks  []any
	marks eventMarks
	done  *Done // of the message that brought it here, nil for the first event of a record
}

func openStream(t *Task, index int) (*stream, error) {
	p := t.th.env.Program
	s := &stream{topologyBase: newTopologyBase(t, index, "stream"), prog: &p.Streams[index]}
	s.opt = s.prog.Options
	if err := s.openSources(); err != nil {
		return nil, err
	}
	s.books = topology.NewBooks(len(s.sources))
	s.saved = make([]saved, len(s.sources))
	for i := range s.sources {
		src := &s.sources[i]
		var err error
		if src.depot != nil {
			err = s.recover(src)
		} else if src.away != nil {
			err = s.openAway(src)
		}
		if err != nil {
			return nil, err
		}
	}
	s.startMigrating()
	return s, nil
}

// recover finds how far a source had come; the records behind that are processed as soon as the
// thread runs, for whoever still waits for them.
func (s *stream) recover(src *source) error {
	known, err := s.saved[src.index].load(s.t.th.env.DB, src.key, s.books, src.index)
	if err != nil {
		return err
	}
	switch from, _ := s.books.Progress(src.index); {
	case !known:
		if from, err = src.Start.resolve(src.depot, &s.t.options[src.Depot], s.t.th.day()); err != nil {
			return err
		}
		s.books.Start(src.index, from)
	case src.Retry == AllAfter: // in order again from the first that is not processed
		s.books.Start(src.index, from)
	}
	s.books.Jump(src.index, src.depot.Start())
	src.next, _ = s.books.Progress(src.index)
	s.inherit(src)
	s.more(src)
	if src.next < src.depot.Next() {
		s.behind(src)
	}
	return nil
}

// touch makes the stream part of the turn.
func (s *stream) touch() {
	if !s.active {
		s.active = true
		s.t.th.active = append(s.t.th.active, s)
	}
}

// begin starts the tree of a record with its first event. A record that runs at most once counts as
// processed with the batch of that event.
func (s *stream) begin(i, attempt int, r depot.Record, owner *waiting, cause int64) {
	key := topology.Key{Source: i, Offset: r.Offset, Attempt: attempt}
	src := &s.sources[i]
	root := Root{
		Task: s.t.ID, Topology: s.index, Key: key, Start: s.t.th.start,
		Traced: s.t.tracing && s.leavesTrace(src, r.Offset, owner),
	}
	id := s.t.th.newID()
	tree := s.books.Begin(root.Key, id, s.t.th.now, owner)
	tree.Nanos, tree.Turn = s.t.th.turnBegan, s.t.th.turn
	if root.Traced {
		tree.Traced = s.t.th.stamp()
		s.traceAttempt(tree, false, nil)
	}
	if src.away != nil {
		src.away.kept[r.Offset] = r
	}
	if src.once() {
		s.books.Complete(i, r.Offset)
	}
	if s.t.th.env.Reruns {
		s.remember(src, r)
	}
	if s.t.th.env.Cost != nil {
		s.startRecord(root, src, r)
	}
	if cause == 0 && s.t.th.env.Journal != nil {
		s.nextDepot, s.nextRecord = s.t.th.env.Program.Depots[src.Depot].Name, r.Value
	}
	s.run(root, id, nil, cause, src.At, func(x *dataflow.Exec, h *host) error {
		if r.Err != nil {
			return r.Err
		}
		return src.Program.Run(x, h, r.Value)
	})
	if s.events[len(s.events)-1].xor != id {
		s.enterWindow(tree)
	}
}

func (s *stream) done(m *Done) {
	s.touch()
	s.report(event{root: m.Root, xor: m.Xor, acks: m.Acks, marks: m.Marks}, m.Fail)
}

func (s *stream) resume(m *Hop) {
	s.run(m.Root, m.ID, &m.Done, m.Cause, m.Frames.At(), func(x *dataflow.Exec, h *host) error {
		return x.Resume(h, m.Frames)
	})
}

// run runs one event of the streaming batch. After a failure the batch is lost, and its other
// events are not run: their records fail too.
func (s *stream) run(
	root Root, id uint64, done *Done, cause int64, at dataflow.Pos,
	f func(*dataflow.Exec, *host) error,
) {
	s.touch()
	s.did.Events++
	th := s.t.th
	h := &th.host
	h.begin(s.t, &s.topologyBase, root, id)
	began := th.startTiming(streamQueue)
	if root.Traced {
		h.traced = s.traceEvent(root, id, done == nil, at)
	}
	h.entry = s.t.journal(journal.Entry{
		Kind: journal.Event, Topology: s.prog.Name, Cause: cause, At: string(at),
		Partition: root.Task, Offset: root.Key.Offset, Object: s.nextDepot, New: s.nextRecord,
	})
	s.nextDepot, s.nextRecord = "", nil
	if th.env.Cost != nil {
		h.meter(at)
		h.arrive(1)
	}
	if s.failed == nil {
		err := s.interrupted(root)
		if err == nil {
			err = f(th.exec, h)
		}
		if err != nil {
			s.failed, s.culprit = failureOf(s.prog.Name, err), root
			s.t.journal(journal.Entry{
				Kind: journal.Error, Topology: s.prog.Name, Event: h.entry, At: s.failed.At,
				Text: s.failed.Text,
			})
			if h.traced != nil {
				h.traced.Failed = s.failed.Text
			}
		}
	}
	if done != nil {
		h.marks |= th.marksOf(streamQueue, began)
	}
	th.limit.streamEvents++
	if s.failed != nil {
		th.limit.lostEvents++
	}
	if h.traced != nil {
		h.traced.ends(th)
		h.traced = nil
	}
	s.events = append(s.events, event{root, h.xor, h.acks, h.marks, done})
	h.end()
}

// interrupted fails an event that is to fail before it begins.
func (s *stream) interrupted(root Root) error {
	if fail := s.t.th.env.Fail; fail != nil {
		return fail(s.prog.Name, root.Key.Attempt)
	}
	return nil
}

// flush ends the streaming batch: its writes go into the turn's, with the progress that they
// make, or are dropped.
func (s *stream) flush(b *storage.Batch) {
	if s.failed == nil {
		if s.migrate(); s.slices.did {
			s.writesAll()
		}
		for _, ref := range s.wrote {
			s.t.pstates[ref].Flush(b)
		}
		for _, e := range s.events {
			if e.root.Task == s.t.ID {
				s.report(e, nil)
			}
		}
	}
	s.saveProgress(b)
}

// settle ends the turn for the stream: what waited for the writes goes on.
func (s *stream) settle(storageErr error) {
	if storageErr != nil && s.failed == nil {
		s.failed = failureOf(s.prog.Name, storageErr)
	}
	failed, events := s.failed, s.events
	if s.t.th.env.Journal != nil && (len(events) > 0 || s.slices.did) {
		s.journalBatch(failed)
	}
	s.slices.did = false
	for _, ref := range s.wrote {
		if p := s.t.pstates[ref]; failed == nil {
			p.Settle()
		} else {
			p.Abort()
		}
	}
	s.forgetWrites()
	if failed == nil {
		s.t.th.sends = append(s.t.th.sends, s.hops...)
	} else {
		for _, m := range s.hops {
			if page, ok := m.(*Page); ok {
				s.t.th.reads.drop(page.Read)
			} else if b, ok := ReplyOf(m).(*back); ok {
				b.call.end()
			}
		}
	}
	if failed != nil && len(s.t.th.traced) > 0 {
		s.traceDropped(failed)
	}
	for _, e := range events {
		why := failed
		if why != nil && storageErr == nil && e.root != s.culprit {
			why = s.besides(failed)
		}
		switch {
		case e.root.Task != s.t.ID:
			*e.done = Done{Root: e.root, From: s.t.ID, Xor: e.xor, Acks: e.acks, Marks: e.marks, Fail: why}
			s.t.th.sends = append(s.t.th.sends, e.done)
		case why != nil:
			s.report(e, why)
		case e.marks&markAsync != 0: // the function is called only now, which can be long after the start of the turn
			s.hear(e.root.Key, s.t.th.currentTime())
		}
	}
	for _, tree := range s.ended {
		if storageErr != nil {
			tree.Fail = failed
		}
		s.end(tree)
	}
	s.t.scheduleRerun()
	s.catchUpNext()
	s.resumePulls()
	s.settlePacing()
	s.expect()
	// An append is not throttled because of the records that began while it was queued.
	if pending := s.books.Pending(); pending < s.carried || !s.t.th.queues.hasAppends() {
		s.carried = pending
	}
	clear(s.events)
	clear(s.hops)
	clear(s.ended)
	s.events, s.hops, s.ended = s.events[:0], s.hops[:0], s.ended[:0]
	s.active, s.failed = false, nil
}

// besides is why the other records of a batch fail when one does.
func (s *stream) besides(f *Failure) *Failure {
	return &Failure{Topology: s.prog.Name, At: f.At, Cause: CauseBatch, Mirror: f.Mirror, info: f.ErrorInfo(),
		Text: "this statement failed on another record in the same batch, so all writes of the batch were rolled back: " +
			f.Text}
}

// report takes what an event of a tree reports. A tree that is complete makes progress, which
// the batch of this turn carries.
func (s *stream) report(e event, fail *Failure) {
	k := e.root.Key
	tree := s.books.Find(k)
	if tree == nil || e.root.Start != s.t.th.start {
		return
	}
	var err error
	if fail != nil {
		err = fail
	}
	tree.Heard = s.t.th.now
	if owner, _ := tree.Owner.(*waiting); owner != nil {
		owner.marks |= e.marks
	}
	isClosed := s.books.Report(tree, e.xor, e.acks, err)
	if fail == nil && (tree.InWindow || !isClosed || e.marks != 0) {
		s.adjustWindow(tree, e.marks, isClosed)
	}
	if !isClosed {
		return
	}
	if tree.Fail == nil {
		s.books.Complete(k.Source, k.Offset)
	}
	s.ended = append(s.ended, tree)
}

// end tells who waits for a tree what became of it.
func (s *stream) end(tree *topology.Tree) {
	s.leaveWindow(tree)
	k := tree.Key
	src := &s.sources[k.Source]
	owner, _ := tree.Owner.(*waiting)
	var v any
	fail := tree.Fail
	if tree.Traced > 0 {
		s.traceAttempt(tree, true, fail)
	}
	if fail == nil {
		s.did.Records++
		s.did.Took.Add(time.Duration(s.t.th.turnStored - tree.Nanos))
	} else {
		s.did.Failed++
	}
	switch {
	case fail == nil:
		if len(src.failing) > 0 {
			s.mended(src, k.Offset)
		}
		src.release(k.Offset)
		if owner != nil {
			v, fail = s.ackOf(src, tree.Acks) // what fails here is the appender's alone
		}
		if owner == nil || src.unclaimed != nil {
			s.keepUnclaimed(src, k.Offset, tree.Acks)
		}
	case s.fails(src, tree, failureOf(s.prog.Name, fail)):
		src.own(k.Offset, owner)
		s.books.Recycle(tree)
		return
	case src.once():
		src.release(k.Offset)
		if owner == nil {
			s.lostOne(src, k.Offset, failureOf(s.prog.Name, fail))
		}
	}
	if owner != nil {
		owner.done(s.prog.Name, v, fail)
	} else if tree.Fail == nil {
		(&waiting{task: s.t, depot: src.Depot, offset: k.Offset}).journalAck(s.prog.Name, nil)
	}
	s.books.Recycle(tree)
}

// lostOne tells of a record that failed, is not tried again, and has nobody who waits for it: a tick, above all.
func (s *stream) lostOne(src *source, offset int64, why *Failure) {
	(&waiting{task: s.t, depot: src.Depot, offset: offset}).journalAck(s.prog.Name, why)
	// A machine crashed, or a message was lost: the program is not to blame.
	if why.Cause == CauseTimeout || why.Cause == CauseUnanswered {
		return
	}
	dataflow.Warnf(dataflow.Pos(why.At), "this statement failed on a record from %s, and the record will not be "+
		"retried: %s",
		s.t.th.env.Program.Depots[src.Depot].Name, why.Text)
}

// ackOf makes one value for the appender of those that the events of a record returned.
func (s *stream) ackOf(src *source, acks []any) (any, error) {
	switch {
	case len(acks) == 0:
		return nil, nil
	case src.AckAgg == nil:
		return acks[len(acks)-1], nil
	}
	v, err := src.AckAgg(acks)
	if err != nil {
		return nil, &Failure{Topology: s.prog.Name, At: string(src.At), Text: fmt.Sprintf(
			"the record was processed, but its AckReturn values cannot be aggregated: %v", err)}
	}
	return v, nil
}
