package telemetry

import (
	"net/url"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A Point holds the metrics of one time interval. Points can be added up, across workers and across consecutive
// intervals.
//
// A gauge is stored multiplied by the interval's length, so that it can be added too. For example, a backlog of 5 for
// 1000 ms is stored as 5000. Dividing the sum by the total time gives the mean backlog.
//
// Points are persisted, so existing values must keep their positions. Add new values at the end.
type Point []int64

// Key identifies a time series of Points.
type Key string

// seriesKey builds a series key. It escapes the names, which may contain any characters.
func seriesKey(kind, module, name string) Key {
	return Key(kind + "/" + url.PathEscape(module) + "/" + url.PathEscape(name))
}

// OfModule returns the key of a module's Load series.
func OfModule(module string) Key { return seriesKey("module", module, "") }

// OfWorker returns the key of a worker's Load series.
func OfWorker(module string, n int) Key { return seriesKey("worker", module, strconv.Itoa(n)) }

// OfNode returns the key of a node's Load series, which covers all workers on that node.
func OfNode(node string) Key { return seriesKey("node", node, "") }

// OfTopology returns the key of a topology's Work series.
func OfTopology(module, name string) Key { return seriesKey("topology", module, name) }

// OfDepot returns the key of a depot's Records series.
func OfDepot(module, name string) Key { return seriesKey("depot", module, name) }

// OfSummary returns the key of a module's Summary series.
func OfSummary(module string) Key { return seriesKey("summary", module, "") }

// OfTasks returns the key of a module's task series, which holds each task's run time in microseconds.
func OfTasks(module string) Key { return seriesKey("tasks", module, "") }

// Load is the resource usage of task threads and worker processes during an interval.
type Load struct {
	// Time is the length of the measured interval. A module's Time is the mean of its workers' intervals.
	Time time.Duration
	// Threads is the mean number of task threads. Ran is their total run time, and Stored is their total time spent
	// waiting for storage.
	Threads     float64
	Ran, Stored time.Duration
	Turns       int64
	// Storing is the distribution of storage wait time per turn.
	Storing task.Histogram
	// Waiting is the mean number of queued messages. Memory and Disk are the mean memory and disk usage in bytes. The
	// usage of a module or a node includes follower replicas.
	Waiting, Memory, Disk float64
}

// Summary holds the metrics of a whole module during an interval.
type Summary struct {
	Time time.Duration
	Totals
	// Behind is the mean backlog. Memory and Disk are the mean usage in bytes, including the usage of follower
	// replicas.
	Behind, Memory, Disk float64
}

// Totals holds counters summed over all depots and topologies. Processed counts a record once for each topology that
// reads it. Failed counts failed attempts, not records.
type Totals struct{ Appended, Processed, Queries, Failed int64 }

// Work holds a topology's metrics during an interval. The float64 fields are averages over the interval.
type Work struct {
	Time                                  time.Duration
	Events, Hops, Writes, Records, Failed int64
	Took                                  task.Histogram
	Behind, Running, Failing              float64
}

// Records holds a depot's metrics during an interval. Its Stored field is the mean number of stored records.
type Records struct {
	Time     time.Duration
	Appended int64
	Stored   float64
}

// pointReader reads the values of a Point in order. Missing values read as 0, because earlier releases stored shorter
// points.
type pointReader struct {
	p  Point
	ms float64
}

func (t *pointReader) next() int64 {
	if len(t.p) == 0 {
		return 0
	}
	n := t.p[0]
	t.p = t.p[1:]
	return n
}

func (t *pointReader) time() time.Duration {
	d := time.Duration(t.next()) * time.Millisecond
	t.ms = max(1, float64(d.Milliseconds()))
	return d
}

func (t *pointReader) mean() float64 { return float64(t.next()) / t.ms }

func (t *pointReader) micros() time.Duration { return time.Duration(t.next()) * time.Microsecond }

func (t *pointReader) histogram() task.Histogram {
	s := task.Histogram{Sum: t.micros()}
	for i := range s.Counts {
		s.Counts[i] = t.next()
	}
	return s
}

func encodeHistogram(s task.Histogram) []int64 {
	return append([]int64{s.Sum.Microseconds()}, s.Counts[:]...)
}

// Load decodes a Point from an OfModule, OfWorker or OfNode series.
func (p Point) Load() Load {
	t := pointReader{p: p}
	l := Load{
		Time: t.time(), Threads: t.mean(), Ran: t.micros(), Turns: t.next(), Storing: t.histogram(), Waiting: t.mean(),
	}
	l.Memory, l.Disk = t.usage()
	return l.withStorageWait()
}

// usage returns the mean memory and disk usage in bytes. It adds two separate means, one for workers and one for
// followers, because the two groups may report for different lengths of time.
func (t *pointReader) usage() (memory, disk float64) {
	memory, disk = t.mean(), t.mean()
	t.time()
	return (memory + t.mean()) * kib, (disk + t.mean()) * kib
}

// Summary decodes p as a Summary. p must belong to a module's summary series (see OfSummary).
func (p Point) Summary() Summary {
	t := pointReader{p: p}
	s := Summary{Time: t.time(), Totals: Totals{t.next(), t.next(), t.next(), t.next()}, Behind: t.mean()}
	s.Memory, s.Disk = t.usage()
	return s
}

// These are the indexes at which the followers' usage begins in a Load point and in a Summary point. The usage is three
// numbers: time, memory and disk.
const loadFollowerIndex, summaryFollowerIndex = 8 + len(task.Histogram{}.Counts), 8

// During converts a follower's usage over the duration d into points for the OfModule, OfSummary and OfNode series.
// inModule is the number of followers in the module, and onNode is the number on the node.
func (u Usage) During(d time.Duration, inModule, onNode int) map[Key]Point {
	ms := d.Milliseconds()
	point := func(at, followers int) Point {
		return append(make(Point, at), max(1, ms/int64(max(1, followers))), u.Memory/kib*ms, u.Disk/kib*ms)
	}
	return map[Key]Point{
		OfModule(u.Module):  point(loadFollowerIndex, inModule),
		OfSummary(u.Module): point(summaryFollowerIndex, inModule),
		OfNode(u.Node):      point(loadFollowerIndex, onNode),
	}
}

func (l Load) withStorageWait() Load {
	l.Stored = l.Storing.Sum
	return l
}

// Work decodes p into a topology's metrics. p must come from a series whose key was returned by OfTopology.
func (p Point) Work() Work {
	t := pointReader{p: p}
	return Work{
		Time: t.time(), Events: t.next(), Hops: t.next(), Writes: t.next(), Records: t.next(), Failed: t.next(),
		Took: t.histogram(), Behind: t.mean(), Running: t.mean(), Failing: t.mean(),
	}
}

// Records decodes p into a depot's metrics. p must belong to a depot's series (see OfDepot).
func (p Point) Records() Records {
	t := pointReader{p: p}
	return Records{Time: t.time(), Appended: t.next(), Stored: t.mean()}
}

// kib is the unit of the sizes in a Point. Bytes are not used, because their sums could overflow.
const kib = 1 << 10

// Since returns time series points for the worker's activity since its previous report, prev. Pass nil if the worker
// has just started.
func (w *Worker) Since(prev *Worker, node string) map[Key]Point {
	if prev == nil {
		prev = &Worker{}
	}
	elapsed := w.Up - prev.Up
	ms := elapsed.Milliseconds()
	if ms <= 0 || w.Threads == nil {
		return nil
	}
	// Each point records how long its interval was. The workers' points are later added up for the whole module, so
	// each worker records only its share of that time. With 4 workers and an interval of 60 s, each records 15 s.
	share := max(1, ms/int64(max(1, w.Workers)))
	now, was := w.Sum(), prev.Sum()
	load := func(ms int64, whole int64) Point {
		p := Point{ms, int64(len(w.Threads)) * whole, (now.Ran.Sum - was.Ran.Sum).Microseconds(), now.Turns - was.Turns}
		p = append(p, encodeHistogram(subtract(now.Stored, was.Stored))...)
		return append(p, int64(now.Waiting)*whole, w.Memory/kib*whole, w.Disk/kib*whole)
	}
	out := map[Key]Point{
		OfModule(w.Module): load(share, ms), OfWorker(w.Module, w.Worker): load(ms, ms), OfNode(node): load(0, ms),
	}
	var all Totals
	behind := int64(0)
	for i, d := range now.Depots {
		var old task.DepotStats
		if i < len(was.Depots) {
			old = was.Depots[i]
		}
		out[OfDepot(w.Module, w.Depots[i])] = Point{share, d.Appended - old.Appended, d.Records * ms}
		all.Appended += d.Appended - old.Appended
	}
	for i, t := range now.Topologies {
		var old task.TopologyStats
		if i < len(was.Topologies) {
			old = was.Topologies[i]
		}
		p := Point{share, t.Events - old.Events, t.Hops - old.Hops, t.Writes - old.Writes, t.Records - old.Records,
			t.Failed - old.Failed}
		p = append(p, encodeHistogram(subtract(t.Took, old.Took))...)
		out[OfTopology(w.Module, w.Topologies[i].Name)] = append(p, t.Behind*ms, int64(t.Running)*ms, int64(t.Failing)*ms)
		if w.Topologies[i].Kind == Query {
			all.Queries += t.Records - old.Records
		} else {
			all.Processed += t.Records - old.Records
		}
		all.Failed, behind = all.Failed+t.Failed-old.Failed, behind+t.Behind
	}
	out[OfSummary(w.Module)] = Point{
		share, all.Appended, all.Processed, all.Queries, all.Failed, behind * ms,
		w.Memory / kib * ms, w.Disk / kib * ms,
	}
	out[OfTasks(w.Module)] = w.taskDeltas(prev, func(t task.TaskStats) int64 { return t.Ran.Microseconds() })
	return out
}

// taskDeltas returns how much a counter has grown on each task since the report prev. A nil prev counts as all zeros.
func (w *Worker) taskDeltas(prev *Worker, counter func(t task.TaskStats) int64) Point {
	out := make(Point, w.NumTasks)
	for sign, report := range map[int64]*Worker{1: w, -1: prev} {
		if report == nil {
			continue
		}
		for _, th := range report.Threads {
			for _, t := range th.Tasks {
				if t.Task < len(out) {
					out[t.Task] += sign * counter(t)
				}
			}
		}
	}
	return out
}

func subtract(now, was task.Histogram) task.Histogram {
	now.Sum -= was.Sum
	for i, n := range was.Counts {
		now.Counts[i] -= n
	}
	return now
}

// Plus returns the element-wise sum of two Points, whose lengths may differ.
func (p Point) Plus(o Point) Point {
	sum := make(Point, max(len(p), len(o)))
	copy(sum, p)
	for i, n := range o {
		sum[i] += n
	}
	return sum
}
