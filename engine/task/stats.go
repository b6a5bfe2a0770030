package task

import (
	"math/bits"
	"sync/atomic"
	"time"
)

// Collecting statistics is cheap. The counters need no locks, because other goroutines ask the thread for a report
// instead of reading them. In each turn, they read the clock only three times, plus once for each task that has
// events.

// Stats are a thread's counters since it started.
type Stats struct {
	Thread int   `json:"thread"`
	Turns  int64 `json:"turns"`
	// In each turn, the thread runs dataflow code and then stores the writes. These two histograms record how long each
	// step took.
	Ran    Histogram `json:"ran"`
	Stored Histogram `json:"stored"`
	// Waiting is the number of messages in the inbox and in the queues.
	Waiting int `json:"waiting"`
	// Late is true if the thread did not respond in time. In that case, the counters come from its previous report.
	Late bool `json:"late,omitempty"`
	// Storing tells why the thread is late: true if it is waiting for storage, false if it is running an event. Ignore
	// it unless Late is set.
	Storing bool `json:"storing,omitempty"`
	// The For field is how long a late thread has been running or storing its turn.
	// This time is already included in the Ran or Stored histogram.
	For time.Duration `json:"for,omitempty"`
	// Doing describes the event that is making the thread late. It is nil if the thread is on time or is waiting for
	// storage.
	Doing *Busy       `json:"doing,omitempty"`
	Tasks []TaskStats `json:"tasks"`
	// Depots and Topologies have one entry for each depot and topology, in the same order as in the Program. Each entry
	// is a sum over the thread's tasks.
	Depots     []DepotStats    `json:"depots"`
	Topologies []TopologyStats `json:"topologies"`
	// Lags has an entry for each depot partition in which a topology has unprocessed records. The partitions of
	// mirrored depots are always listed.
	Lags []SourceLag `json:"lags"`
}

// Blocked reports whether an event blocks the thread, as defined by Busy.Blocked.
func (s Stats) Blocked() bool { return s.Late && !s.Storing && Busy{For: s.For}.Blocked() }

// SourceLag shows how far a topology's source has read in one depot partition.
type SourceLag struct {
	// Topology and Depot are indexes into Stats.Topologies and Stats.Depots.
	Topology  int `json:"topology"`
	Depot     int `json:"depot"`
	Partition int `json:"partition"`
	// Behind is the number of unprocessed records in the partition. For a mirror, it omits unfetched ones.
	Behind int64 `json:"behind,omitempty"`
	// Mirror is true if the depot belongs to another module. Only that module knows the partition's end offset. To
	// get the lag, subtract the Processed field from the end offset.
	Mirror    bool  `json:"mirror,omitempty"`
	Processed int64 `json:"processed,omitempty"`
}

// TaskStats counts the messages that a task has handled, and the time spent on them.
type TaskStats struct {
	Task   int           `json:"task"`
	Events int64         `json:"events"`
	Ran    time.Duration `json:"ran"`
}

// DepotStats are the counters for a thread's partitions of one depot.
type DepotStats struct {
	Appended int64 `json:"appended"` // records appended since the thread started
	Records  int64 `json:"records"`  // records currently stored
}

// TopologyStats are the counters and the backlog of one topology.
type TopologyStats struct {
	Events int64 `json:"events"`
	Hops   int64 `json:"hops"`   // messages to tasks
	Writes int64 `json:"writes"` // number of transforms applied to PStates
	// The Records field counts processed records or, for a query topology, answered queries. The Failed field counts
	// failed attempts.
	Records int64 `json:"records"`
	Failed  int64 `json:"failed"`
	// Took holds the latency of each record, microbatch or query, depending on the kind of topology.
	Took Histogram `json:"took"`
	// Behind counts the unprocessed records.
	Behind int64 `json:"behind"`
	// Running counts the records or queries in progress.
	Running int `json:"running"`
	// Failing counts the records that are being retried.
	Failing int `json:"failing"`
}

// Histogram is a distribution of durations.
type Histogram struct {
	// Counts[i] is the number of durations above HistogramBound(i-1) and up to HistogramBound(i). The first bucket has
	// no lower bound, and the last has no upper bound.
	Counts [histogramLen]int64 `json:"counts"`
	Sum    time.Duration       `json:"sum"`
}

const histogramLen = 22

// HistogramBound returns the upper bound of a Histogram's i-th bucket. The bounds double from 64 µs to 67 s.
func HistogramBound(i int) time.Duration { return 64 * time.Microsecond << i }

// Add records a duration.
func (s *Histogram) Add(took time.Duration) {
	took = max(took, 0)
	i := bits.Len64(uint64(max(took-1, 0) / HistogramBound(0)))
	s.Counts[min(i, histogramLen-1)]++
	s.Sum += took
}

// Count returns the number of recorded durations.
func (s *Histogram) Count() int64 {
	n := int64(0)
	for _, c := range s.Counts {
		n += c
	}
	return n
}

// Quantile estimates the q-quantile, for q from 0 to 1, by interpolating within a bucket. It
// returns 0 for an empty histogram.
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

// Plus adds the counts of o to s.
func (s *Histogram) Plus(o *Histogram) {
	s.Sum += o.Sum
	for i, n := range o.Counts {
		s.Counts[i] += n
	}
}

// Plus adds the counters and the backlog of o to t.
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

// counting holds statistics about a thread's turns (rounds of message handling): how many have run, and how long they
// took.
type counting struct {
	turns       int64
	ran, stored Histogram
	// The "of" field is the task whose events are running, or nil.
	of *Task
	// taskStart is the time at which the current task's events started.
	taskStart int64
	// eventsEnd is the time at which the turn's events finished, or 0 if none ran.
	eventsEnd int64
	// step is the start time of the thread's current activity (running events or waiting for storage), or 0 between
	// turns. Other goroutines read it.
	step atomic.Int64
}

// TurnDuration returns how long the thread has spent on its current activity: either running events or waiting for
// storage. It returns 0 between turns. It is safe to call from any goroutine.
func (th *Thread) TurnDuration() time.Duration {
	if began := th.counting.step.Load(); began > 0 {
		return time.Duration(th.nanos() - began)
	}
	return 0
}

// nanos returns the monotonic time in nanoseconds, or 0 in a simulation.
func (th *Thread) nanos() int64 {
	if th.env.Nanos == nil {
		return 0
	}
	return th.env.Nanos()
}

// turnTo adds the elapsed time to the current task's total, and starts timing task t. If t is nil, timing stops.
func (th *Thread) turnTo(t *Task) {
	c := &th.counting
	now := th.turnBegan
	if c.of != nil {
		now = th.nanos()
		c.of.ran += now - c.taskStart
	}
	c.of, c.taskStart = t, now
}

// ranAll updates the statistics when all of a turn's events have run.
func (th *Thread) ranAll() {
	c := &th.counting
	th.turnTo(nil)
	c.turns++
	c.eventsEnd = c.taskStart
	c.ran.Add(time.Duration(c.eventsEnd - th.turnBegan))
	c.step.Store(c.eventsEnd)
}

// storedAll updates the statistics when a turn's writes have been stored.
func (th *Thread) storedAll() {
	th.counting.step.Store(0)
	if c := &th.counting; c.eventsEnd > 0 {
		th.turnStored = th.nanos()
		c.stored.Add(time.Duration(th.turnStored - c.eventsEnd))
		c.eventsEnd = 0
	}
}

// Stats returns the thread's counters.
func (th *Thread) Stats() Stats {
	p := th.env.Program
	out := Stats{
		Thread: th.ID, Turns: th.counting.turns, Ran: th.counting.ran, Stored: th.counting.stored,
		Depots: make([]DepotStats, len(p.Depots)), Topologies: make([]TopologyStats, p.topologies()),
		Lags: []SourceLag{}, Waiting: th.queues.len(),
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

// Measure is a message that asks a thread for its Stats. Task can be any task on that thread. The thread answers by
// calling Report.
type Measure struct {
	Task   int
	Report func(Stats)
	// Queue is where the message waits on a busy thread. The report follows the earlier messages of that queue.
	Queue Queue
}

// Dest implements Message.
func (m *Measure) Dest() int { return m.Task }

func (m *Measure) run(t *Task) { m.Report(t.th.Stats()) }

// count implements topologyRuntime. It adds the counters that all kinds of topology share.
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
	lastCommitted := max(m.over, m.reportedCommit)
	// A task that wrote nothing in a microbatch is not notified of the commit. For such a task, count the microbatch as
	// committed as soon as it reaches the preparing step.
	if m.step == preparing && len(m.wrote) == 0 {
		lastCommitted = m.root.Key.Offset
	}
	for i := range m.shares {
		s := &m.shares[i]
		if s.depot == nil {
			continue
		}
		l := SourceLag{Depot: s.Depot, Partition: s.partition(m.t), Behind: max(0, s.depot.End()-s.next(lastCommitted))}
		if to.Behind += l.Behind; s.mirror != nil {
			l.Mirror, l.Processed = true, s.next(lastCommitted)
		}
		lag(l)
	}
}

// count implements topologyRuntime.
func (q *query) count(to *TopologyStats, lag func(SourceLag)) {
	q.topologyBase.count(to, lag)
	to.Running += len(q.asked)
}

// Held counts the depot records in the thread's memory: those in progress, and those fetched from mirrored depots.
func (th *Thread) Held() (inProgress, mirrored int) {
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			inProgress += s.books.Pending()
			for i := range s.sources {
				if w := s.sources[i].away; w != nil {
					mirrored += len(w.kept)
				}
			}
		}
	}
	return inProgress, mirrored
}
