package task

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// A rerun is a simulated fault in which stream sources process finished records again.
//
// Reruns can happen in Rama, because Rama stores a source's progress separately from the topology's PState writes. A
// new leader may therefore start from an older position. This engine stores progress and writes together, so reruns
// occur only when injected.

// MaxRerun limits the number of records that are processed a second time after a Rerun fault.
const MaxRerun = 100

// recentRecords remembers the records that a task's stream topologies read most recently, oldest first, so that a Rerun
// fault can replay them. Ticks and records from NoRetry sources are left out, because they must never run twice.
type recentRecords struct {
	list []recentRecord
	// pending is the number of records to replay as soon as the task has no records in progress. It is 0 unless a Rerun
	// fault is waiting.
	pending int
}

type recentRecord struct {
	stream, source int
	depot.Record
}

// rerunRecords is the message that makes a task process its recent depot records again.
type rerunRecords struct{ task int }

// Dest implements Message.
func (m *rerunRecords) Dest() int { return m.task }

func (m *rerunRecords) run(t *Task) { t.rerun() }

// Rerunnable returns how many of a task's recent records can be processed again with Thread.Rerun. The result is 0
// unless Env.Reruns is set.
func (th *Thread) Rerunnable(task int) int {
	if t := th.tasks[task]; t != nil {
		return len(t.recent.list)
	}
	return 0
}

// Rerun makes a task process its last n records again. The task first finishes its records in progress. Call Rerun only
// between turns.
func (th *Thread) Rerun(task, n int) {
	t := th.tasks[task]
	t.recent.pending = max(t.recent.pending, n)
	t.scheduleRerun()
}

// remember adds r to the task's recent records. A simulated Rerun fault makes the task process these records again.
func (s *stream) remember(src *source, r depot.Record) {
	recent := &s.t.recent
	if src.once() || s.recentIndex(src, r.Offset) >= 0 {
		return
	}
	if len(recent.list) == MaxRerun {
		recent.list = recent.list[1:]
	}
	recent.list = append(recent.list, recentRecord{s.index, src.index, r})
}

func (s *stream) recentIndex(src *source, offset int64) int {
	return slices.IndexFunc(s.t.recent.list, func(r recentRecord) bool {
		return r.Offset == offset && r.source == src.index && r.stream == s.index
	})
}

// excludeFromRerun forgets a record that the topology has skipped. Otherwise the "rerun" fault, which replays a task's
// recent records, would bring the record back.
func (s *stream) excludeFromRerun(src *source, offset int64) {
	if i := s.recentIndex(src, offset); i >= 0 {
		s.t.recent.list = slices.Delete(s.t.recent.list, i, i+1)
	}
}

func (t *Task) rerunDue() bool {
	return t.recent.pending > 0 && !slices.ContainsFunc(t.streams, func(s *stream) bool {
		return s.books.Pending() > 0 || slices.ContainsFunc(s.sources, func(src source) bool { return len(src.failing) > 0 })
	})
}

func (t *Task) scheduleRerun() {
	if t.rerunDue() {
		t.th.timers.add(t.th.now, &rerunRecords{t.ID})
	}
}

// rerun processes the task's most recent records again, if a Rerun fault is due.
func (t *Task) rerun() {
	if !t.rerunDue() {
		return
	}
	list := t.recent.list
	records := slices.Clone(list[max(0, len(list)-t.recent.pending):])
	t.recent.pending = 0
	slices.SortFunc(records, func(a, b recentRecord) int {
		return cmp.Or(cmp.Compare(a.stream, b.stream), cmp.Compare(a.source, b.source), cmp.Compare(a.Offset, b.Offset))
	})
	for i, r := range records {
		s := t.streams[r.stream]
		src := &s.sources[r.source]
		if i == 0 || records[i-1].stream != r.stream || records[i-1].source != r.source {
			s.rewindProgress(src, r.Offset)
		}
		s.begin(r.source, src.epoch, r.Record, nil, 0)
	}
}

// rewindProgress marks src's records as unprocessed, starting at the given offset. If the thread crashes while
// rerunning them, they are then retried as usual.
func (s *stream) rewindProgress(src *source, from int64) {
	end, _ := s.books.Progress(src.index)
	s.books.Rewind(src.index, from)
	for offset := from; offset < end; offset++ {
		// Undo the rewind for a record that is not in the recent list. Such a record must not run, because a migration
		// dropped it or the topology skipped it.
		if s.recentIndex(src, offset) < 0 {
			s.books.Complete(src.index, offset)
		}
	}
}
