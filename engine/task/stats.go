package task

import (
	"math/bits"
	"sync/atomic"
	"time"
)

// A thread counts what it does, in fields that only it touches, and tells what it has counted when somebody asks. Its
// clock is read for each task that has events in a turn, and three times besides.

// Stats are a thread's counters since it started.
type Stats struct {
	Thread int   `json:"thread"`
	Turns  int64 `json:"turns"`
	// Ran is how long the dataflow of turns took, and Stored how long it took to store what they had written.
	Ran    Histogram `json:"ran"`
	Stored Histogram `json:"stored"`
	// Waiting is how many messages have come that have not run yet.
	Waiting int `json:"waiting"`
	// Late says that the thread has not answered, and that this is what it had counted before.
	Late bool `json:"late,omitempty"`
	// Storing says of a late thread that it waits for the disk, and For how long it has done that, or run an event. That
	// is counted in Ran or Stored, too.
	Storing bool          `json:"storing,omitempty"`
	For     time.Duration `json:"for,omitempty"`
	// Doing is the event that a late thread runs.
	Doing *Busy       `json:"doing,omitempty"`
	Tasks []TaskStats `json:"tasks"`
	// Depots and Topologies are those of the Program, of all tasks of the thread together.
	Depots     []DepotStats    `json:"depots"`
	Topologies []TopologyStats `json:"topologies"`
	// Lags has an entry for each source partition that lags or belongs to a mirror. It is nil in the Stats of an earlier
	// release.
	Lags []SourceLag `json:"lags"`
}

// SourceLag is the progress of one source of a topology in one depot partition.
type SourceLag struct {
	// Topology and Depot are indexes into the Stats' lists.
	Topology  int `json:"topology"`
	Depot     int `json:"depot"`
	Partition int `json:"partition"`
	// Behind is the number of unprocessed records in a partition of the module's own depot.
	Behind int64 `json:"behind,omitempty"`
	// Mirror is set if the depot belongs to another module, which alone knows the partition's end offset. The lag is that
	// offset minus Processed.
	Mirror    bool  `json:"mirror,omitempty"`
	Processed int64 `json:"processed,omitempty"`
}

// TaskStats are the number of messages that a task has handled, and the time that it has spent on them.
type TaskStats struct {
	Task   int           `json:"task"`
	Events int64         `json:"events"`
	Ran    time.Duration `json:"ran"`
}

// DepotStats are the counters for a thread's partitions of one depot.
type DepotStats struct {
	Appended int64 `json:"appended"` // records, since the thread began
	Records  int64 `json:"records"`  // that are there
}

// TopologyStats are the counters and the backlog of one topology.
type TopologyStats struct {
	Events int64 `json:"events"`
	Hops   int64 `json:"hops"`   // messages to tasks
	Writes int64 `json:"writes"` // transforms of PStates
	// Records are those of depots that were processed; for a query, how often it has answered. Failed are attempts.
	Records int64 `json:"records"`
	Failed  int64 `json:"failed"`
	// Took is how long it was from the beginning to the end of a record, a microbatch or a query.
	Took Histogram `json:"took"`
	// Behind is how many records of depots are not processed, Running how many of them have begun, or how many queries,
	// and Failing how many are tried again.
	Behind  int64 `json:"behind"`
	Running int   `json:"running"`
	Failing int   `json:"failing"`
}

// Histogram is a distribution of durations.
type Histogram struct {
	// Counts are, by their place i, those that took up to SpreadBound(i), and longer than the ones before. The last has
	// all that took longer.
	Counts [histogramLen]int64 `json:"counts"`
	Sum    time.Duration       `json:"sum"`
}

const histogramLen = 22

// HistogramBound returns the upper bound of a Histogram's i-th bucket. The bounds double from 64 µs to 67 s.
func HistogramBound(i int) time.Duration { return 64 * time.Microsecond << i }

// Add counts something that took so long.
func (s *Histogram) Add(took time.Duration) {
	took = max(took, 0)
	i := bits.Len64(uint64(max(took-1, 0) / HistogramBound(0)))
	s.Counts[min(i, histogramLen-1)]++
	s.Sum += took
}

// Count is how many there were.
func (s *Histogram) Count() int64 {
	n := int64(0)
	for _, c := range s.Counts {
		n += c
	}
	return n
}

// Quantile is what so much of all took at most, from 0 to 1, estimated within a place; 0 of none.
func (s *Histogram) Quantile(q float64) time.Duration {
	left := q * float64(s.Count())
	for i, n := range s.Counts {
		if n == 0 || float64(n) < left {
			left -= float64(n)
			continue
		}
		from, to := time.Duration(0), HistogramBound(i)
		if i > 0 {
			from = HistogramBound(i - 1)
		}
		return from + time.Duration(left/float64(n)*float64(to-from))
	}
	return 0
}

// Plus adds what others have counted.
func (s *Histogram) Plus(o *Histogram) {
	s.Sum += o.Sum
	for i, n := range o.Counts {
		s.Counts[i] += n
	}
}

// Plus adds what the topology has done elsewhere, and has to do there.
func (t *TopologyStats) Plus(o *TopologyStats) {
	t.Events += o.Events
	t.Hops += o.Hops
	t.Writes += o.Writes
	t.Records += o.Records
	t.Failed += o.Failed
	t.Took.Plus(&o.Took)
	t.Behind += o.Behind
	t.Running += o.Running
	t.Failing += o.Failing
}

// counting is what a thread counts, besides what its tasks and topologies do.
type counting struct {
	turns       int64
	ran, stored Histogram
	// of is the task whose events run, since a time; nil where none has begun.
	of    *Task
	since int64
	// ranTo is when the events of the turn had ended, 0 when none has run.
	ranTo int64
	// step is when the events of the turn have begun, or then its writes, for others to see; 0 when none runs.
	step atomic.Int64
}

// TurnDuration returns how long the current phase of the turn has lasted: running events, or waiting for storage. It
// returns 0 between turns, and is safe to call from any goroutine.
func (th *Thread) TurnDuration() time.Duration {
	if began := th.counting.step.Load(); began > 0 {
		return time.Duration(th.nanos() - began)
	}
	return 0
}

// nanos is the time that passes, 0 in a simulation.
func (th *Thread) nanos() int64 {
	if th.env.Nanos == nil {
		return 0
	}
	return th.env.Nanos()
}

// turnTo says that the next event is one of another task, nil for none.
func (th *Thread) turnTo(t *Task) {
	c := &th.counting
	now := th.turnBegan
	if c.of != nil {
		now = th.nanos()
		c.of.ran += now - c.since
	}
	c.of, c.since = t, now
}

// ranAll ends the events of a turn.
func (th *Thread) ranAll() {
	c := &th.counting
	th.turnTo(nil)
	c.turns++
	c.ranTo = c.since
	c.ran.Add(time.Duration(c.ranTo - th.turnBegan))
	c.step.Store(c.ranTo)
}

// storedAll is called when what a turn has written is stored.
func (th *Thread) storedAll() {
	th.counting.step.Store(0)
	if c := &th.counting; c.ranTo > 0 {
		th.turnStored = th.nanos()
		c.stored.Add(time.Duration(th.turnStored - c.ranTo))
		c.ranTo = 0
	}
}

// Stats returns the thread's counters.
func (th *Thread) Stats() Stats {
	p := th.env.Program
	out := Stats{
		Thread: th.ID, Turns: th.counting.turns, Ran: th.counting.ran, Stored: th.counting.stored,
		Depots: make([]DepotStats, len(p.Depots)), Topologies: make([]TopologyStats, p.topologies()),
		Lags: []SourceLag{},
	}
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		out.Tasks = append(out.Tasks, TaskStats{t.ID, t.events, time.Duration(t.ran)})
		for i, d := range t.depots {
			if d != nil {
				out.Depots[i].Appended += d.End() - t.began[i]
				out.Depots[i].Records += d.End() - d.Start()
			}
		}
		for i, w := range t.parts {
			w.count(&out.Topologies[i], func(l SourceLag) {
				if l.Topology = i; l.Behind > 0 || l.Mirror {
					out.Lags = append(out.Lags, l)
				}
			})
		}
	}
	return out
}

// Measure asks the thread of a task for its Stats. The thread calls Report within its turn.
type Measure struct {
	Task   int
	Report func(Stats)
}

// Dest implements Message.
func (m *Measure) Dest() int { return m.Task }

func (m *Measure) run(t *Task) { m.Report(t.th.Stats()) }

// count implements topologyRuntime: what topologies of all kinds have done.
func (p *topologyBase) count(to *TopologyStats, _ func(SourceLag)) { to.Plus(&p.did) }

// count implements topologyRuntime.
func (s *stream) count(to *TopologyStats, lag func(SourceLag)) {
	s.topologyBase.count(to, lag)
	to.Running += s.books.Pending()
	for i := range s.sources {
		src := &s.sources[i]
		to.Failing += len(src.failing)
		processed, done := s.books.Progress(i)
		for _, d := range done {
			processed += d.To - d.From
		}
		switch {
		case src.away != nil:
			lag(SourceLag{Depot: src.Depot, Partition: src.away.partition, Mirror: true, Processed: processed})
		case src.depot != nil:
			behind := max(0, src.depot.End()-processed)
			to.Behind += behind
			lag(SourceLag{Depot: src.Depot, Partition: s.t.ID, Behind: behind})
		}
	}
}

// count implements topologyRuntime.
func (m *microbatch) count(to *TopologyStats, lag func(SourceLag)) {
	m.topologyBase.count(to, lag)
	if m.runner != nil {
		if m.runner.step != resting {
			to.Running += int(m.runner.records)
		}
		if m.runner.tries > 0 {
			to.Failing++
		}
	}
	over := m.over
	if m.step == preparing && len(m.wrote) == 0 { // who has written nothing is not told that the microbatch is decided
		over = m.root.Key.Offset
	}
	for i := range m.shares {
		s := &m.shares[i]
		if s.depot == nil {
			continue
		}
		l := SourceLag{Depot: s.Depot, Partition: s.partition(m.t), Behind: max(0, s.depot.End()-s.next(over))}
		if to.Behind += l.Behind; s.mirror != nil {
			l.Behind, l.Mirror, l.Processed = 0, true, s.next(over)
		}
		lag(l)
	}
}

// count implements topologyRuntime.
func (q *query) count(to *TopologyStats, lag func(SourceLag)) {
	q.topologyBase.count(to, lag)
	to.Running += len(q.asked)
}
