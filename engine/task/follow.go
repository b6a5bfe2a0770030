package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Follow asks a depot's partition for the records from an offset on. The answer is a Followed; it
// waits until there is a record.
type Follow struct {
	Task, Depot int
	From        int64
	// Epoch is the epoch of the offset From, or 0 if the reader does not track epochs. If the partition is in another
	// epoch, the answer is a NewEpoch.
	Epoch uint64
	Reply Reply
}

// Followed are records of a partition, and the offset behind them.
type Followed struct {
	Next    int64
	Records []depot.Record
	// Traced are the offsets of those that leave a trace where they were appended.
	Traced []int64
	// From is the offset at which the partition began to read. The records between it and Next that are missing from
	// Records have been dropped by a migration.
	From int64
}

// Pulled is what a Follow brought to the task that asked, or why it failed. Start is that of the thread
// that asked: it is not for one that has started again.
type Pulled struct {
	Task, Topology, Slot int
	Start                uint64
	Followed
	Fail *Failure
	// newEpoch is set instead of Followed. It is not encoded, because only a simulation encodes a Pulled.
	newEpoch *NewEpoch
}

// pull is the timer that asks for more.
type pull struct{ task, topology, slot int }

// follower is a topology that reads the depots of other modules: its slots are partitions.
type follower interface {
	pull(slot int)
	pulled(m *Pulled)
}

// Dest implements Message.
func (m *Follow) Dest() int { return m.Task }

func (m *Follow) run(t *Task)                   { t.follow(m) }
func (m *Follow) reply() *Reply                 { return &m.Reply }
func (m *Follow) rename(h Heir) error           { return h.depot(&m.Depot) }
func (m *Follow) aim(p *Program, o string) bool { return aimAt(&m.Depot, p.depotNamed(o)) }

func (m *Follow) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.long(&m.From)
	integer(w, &m.Epoch)
}

func (w *wire) followed(f *Followed) {
	w.long(&f.Next)
	w.records(&f.Records)
	each(w, &f.Traced, (*wire).long)
	w.long(&f.From)
}

// Dest implements Message.
func (m *Pulled) Dest() int { return m.Task }

func (m *Pulled) run(t *Task) { t.parts[m.Topology].(follower).pulled(m) }

func (m *Pulled) fields(w *wire) {
	integer(w, &m.Task)
	w.topology(&m.Topology)
	integer(w, &m.Slot)
	integer(w, &m.Start)
	w.followed(&m.Followed)
	w.failure(&m.Fail)
}

// Dest implements Message.
func (m *pull) Dest() int { return m.task }

func (m *pull) run(t *Task) { t.parts[m.topology].(follower).pull(m.slot) }

// followRecords is how many records one answer has at most.
const followRecords = 100

// follow answers who follows a depot, at once or when there is something.
func (t *Task) follow(m *Follow) {
	d := t.depots[m.Depot]
	switch {
	case d == nil:
		t.th.answer(m.Reply, nil, errNoPartition)
	case m.Epoch != 0 && m.Epoch != d.Epoch():
		t.th.answer(m.Reply, NewEpoch{d.Epoch(), d.ReusedFrom(m.Epoch, m.From)}, nil)
	case m.From == d.End():
		t.th.followers[d] = append(t.th.followers[d], m)
	default:
		t.th.answerFollow(d, m)
	}
}

func (th *Thread) answerFollow(d *depot.Partition, m *Follow) {
	from := max(m.From, d.Start()) // what is trimmed is passed over
	to := max(from, min(d.End(), from+followRecords))
	rs, err := d.Read(from, to)
	if hole := holeAt(err, from); hole > from {
		to, err = hole, nil // the rest fails when it is asked for
	}
	if err != nil {
		th.answer(m.Reply, nil, unreadOr(err))
		return
	}
	th.answer(m.Reply, Followed{to, rs, th.tasks[m.Task].tracedOf(m.Depot, from, to), from}, nil)
}

// feed answers those who wait for the records that have just become durable.
func (th *Thread) feed() {
	if len(th.followers) == 0 {
		return
	}
	for _, d := range th.depots {
		fs := th.followers[d]
		delete(th.followers, d)
		for _, m := range fs {
			if m.From < d.End() {
				th.answerFollow(d, m)
			} else {
				th.followers[d] = append(th.followers[d], m)
			}
		}
	}
}

// away is a partition of a mirror as a source reads it.
type away struct {
	partition int
	epoch     uint64
	next      int64           // the offset to ask for
	skip      []topology.Span // what was processed behind next before a restart
	// kept are the records that are being processed, by offset: a failed one runs again.
	kept map[int64]depot.Record
}

// mirrored returns the partitions of a mirror that the task reads: those whose number modulo the tasks is its own.
func (t *Task) mirrored(depot int) (partitions []int, err error) {
	p := t.th.env.Program
	d := &p.Depots[depot]
	peer, _, err := t.th.env.peer(d.Mirror.Module)
	if err != nil {
		return nil, err
	}
	for n := t.ID; n < peer.Partitions(d.Global); n += p.Tasks {
		partitions = append(partitions, n)
	}
	return partitions, nil
}

// farStart is where a new source begins with a partition of a mirror.
func (t *Task) farStart(src *Source, partition int) (int64, error) {
	launch := t.th.env.Offsets[src.Depot]
	if partition >= len(launch) {
		return 0, fmt.Errorf("the offsets of depot %s were not recorded when the module was "+
			"launched", t.th.env.Program.Depots[src.Depot].Name)
	}
	switch at := launch[partition]; src.Start.From {
	case FromBeginning:
		return at.Start, nil
	case FromRecordsAgo:
		return max(at.Start, at.End-src.Start.N), nil
	default:
		return at.End, nil
	}
}

// openSources finds what the topology reads. The first are the program's sources, in order. Beyond the first partition
// of a mirror each is a source more.
func (s *stream) openSources() error {
	p := s.t.th.env.Program
	var more []source
	for i := range s.prog.Sources {
		src := &s.prog.Sources[i]
		first := source{Source: src, depot: s.t.depots[src.Depot]}
		if p.Depots[src.Depot].Mirror != nil {
			partitions, err := s.t.mirrored(src.Depot)
			if err != nil {
				return err
			}
			for _, n := range partitions {
				w := &away{partition: n, kept: map[int64]depot.Record{}}
				if first.away == nil {
					first.away = w
				} else {
					more = append(more, source{Source: src, away: w})
				}
			}
		}
		s.sources = append(s.sources, first)
	}
	s.sources = append(s.sources, more...)
	for i := range s.sources {
		s.sources[i].index = i
		s.sources[i].key = s.progressKey(&s.sources[i])
	}
	return nil
}

// partition is the partition of the depot that a source reads.
func (s *stream) partition(src *source) int {
	if src.away != nil {
		return src.away.partition
	}
	return s.t.ID
}

// progressKey is where the progress of a source is stored.
func (s *stream) progressKey(src *source) []byte {
	key := ProgressKey(s.t.th.env.Program.ID, s.t.ID, s.prog.Object, src.Object)
	if src.away != nil {
		key = binary.BigEndian.AppendUint16(key, uint16(src.away.partition))
	}
	return key
}

// ProgressKey is where a task keeps how far a source of a topology has come; of a source on a mirror it
// is what the keys of the partitions begin with.
func ProgressKey(module uint32, task, topology, source int) []byte {
	key := storage.ObjectPrefix(module, task, storage.SpaceProgress, topology)
	return binary.BigEndian.AppendUint16(key, uint16(source))
}

// openAway finds how far a partition of a mirror had come, and begins to follow it from there; where
// its source says when it is new.
func (s *stream) openAway(src *source) error {
	v, ok, err := s.t.th.env.DB.Get(nil, src.key)
	if err != nil {
		return err
	}
	w := src.away
	if ok {
		w.next, w.skip, err = readProgress(v)
	} else {
		w.next, err = s.t.farStart(src.Source, w.partition)
	}
	if err == nil {
		w.epoch, err = s.t.th.loadEpoch(src.key)
	}
	if err != nil {
		return err
	}
	w.skip = append([]topology.Span{}, w.skip...)
	s.books.Start(src.index, w.next, w.skip...)
	s.t.th.timers.add(0, &pull{s.t.ID, s.index, src.index})
	return nil
}

// A topology with so many records under way asks a mirror for more after so many milliseconds, and
// again as long after a failure.
const (
	pullPending = 1000
	pullMillis  = 50
)

// pull asks the other module for the next records.
func (s *stream) pull(n int) {
	th := s.t.th
	if s.books.Pending() >= pullPending || th.retiring {
		th.timers.add(th.now+pullMillis, &pull{s.t.ID, s.index, n})
		return
	}
	src := &s.sources[n]
	m := th.env.Program.Depots[src.Depot].Mirror
	th.sends = append(th.sends, &Away{m.Module, m.Object, s.t.ID, &Follow{
		Task: src.away.partition, From: src.away.next, Epoch: src.away.epoch,
		Reply: &pullReply{th.env, s.t.ID, s.index, n, th.start},
	}})
}

// pulled starts the records that a mirror gave.
func (s *stream) pulled(m *Pulled) {
	if m.Start != s.t.th.start {
		return
	}
	src := &s.sources[m.Slot]
	if m.Fail != nil && m.Fail.Cause == CauseUnread {
		s.touch()
		s.unread(src, src.away.next, m.Fail)
		return
	}
	if m.Fail != nil || s.t.th.retiring {
		s.t.th.timers.add(s.t.th.now+pullMillis, &pull{m.Task, m.Topology, m.Slot})
		return
	}
	src.readAgain()
	if m.newEpoch != nil {
		s.rewind(src, *m.newEpoch)
		return
	}
	w := src.away
	s.t.traceFrom(src.Depot, w.partition, m.Traced)
	for n, r := range m.Records {
		if s.windowIsFull() {
			m.Records, m.Traced = m.Records[n:], nil
			s.parked = append(s.parked, m)
			return
		}
		s.dropped(m.Slot, w.next, r.Offset)
		w.next = r.Offset + 1
		for len(w.skip) > 0 && r.Offset >= w.skip[0].To {
			w.skip = w.skip[1:]
		}
		if len(w.skip) == 0 || r.Offset < w.skip[0].From {
			s.begin(m.Slot, 0, r, nil, 0)
		}
		if n+1 < len(m.Records) && s.t.th.turnIsOver() {
			m.Records, m.Traced = m.Records[n+1:], nil
			s.t.th.enqueue(m)
			return
		}
	}
	s.dropped(m.Slot, w.next, m.Next)
	w.next = m.Next
	s.pull(m.Slot)
}

// resumePulls continues with the mirrored records that have waited longest, if the window has room.
func (s *stream) resumePulls() {
	if len(s.parked) == 0 || s.windowIsFull() {
		return
	}
	for _, m := range s.parked {
		s.t.th.timers.add(s.t.th.now, m)
	}
	s.parked = nil
}

// pullReply brings the answer of a Follow to the task that asked.
type pullReply struct {
	env                  *Env
	task, topology, slot int
	start                uint64
}

// Answer implements Reply.
func (r *pullReply) Answer(v any, err error) {
	m := &Pulled{Task: r.task, Topology: r.topology, Slot: r.slot, Start: r.start}
	if err != nil {
		m.Fail = failureOf("", err)
	} else if e, ok := v.(NewEpoch); ok {
		m.newEpoch = &e
	} else {
		m.Followed, _ = v.(Followed)
	}
	r.env.Post(m)
}
