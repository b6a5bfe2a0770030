package monitoring

import (
	"context"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Series is a time series over one Window, such as the last hour. Points is in chronological order. An interval for
// which no data was reported has no point. Gauges are means, unless the window comes from Window.WithPeaks.
type Series[P any] struct {
	Window  string  `json:"window"`
	Seconds float64 `json:"seconds"` // the duration that each point covers
	Points  []P     `json:"points"`
	// LacksPeaks is set if peaks were requested, but some points have only means. The monitoring module of v0.12.0
	// stored no peaks.
	LacksPeaks bool `json:"-"`
}

// Load is the resource usage of a module, a worker or a node.
type Load struct {
	At time.Time `json:"at"`
	// Load is the fraction of time that the threads were busy. Storing is the fraction of time that they spent waiting
	// for storage.
	Load    float64 `json:"load"`
	Storing float64 `json:"storing"`
	Store   Took    `json:"store"`
	// Waiting is the mean number of queued messages. Memory and Disk are mean sizes in bytes.
	Waiting float64 `json:"waiting"`
	Memory  float64 `json:"memory"`
	Disk    float64 `json:"disk"`
}

// The Took type summarizes a latency distribution, in seconds.
type Took struct {
	Mean float64 `json:"mean"`
	P50  float64 `json:"p50"`
	P99  float64 `json:"p99"`
}

// Work holds a topology's activity, such as events and writes per second, and its mean backlog.
type Work struct {
	At      time.Time `json:"at"`
	Events  float64   `json:"events"`
	Hops    float64   `json:"hops"`
	Writes  float64   `json:"writes"`
	Records float64   `json:"records"`
	Failed  float64   `json:"failed"`
	Took    Took      `json:"took"`
	Behind  float64   `json:"behind"`
	Running float64   `json:"running"`
	Failing float64   `json:"failing"`
}

// Records is one point in the time series of a depot. Appended is the number of appends per second. The field Records
// is the mean number of records stored in the depot.
type Records struct {
	At       time.Time `json:"at"`
	Appended float64   `json:"appended"`
	Records  float64   `json:"records"`
}

// Summary holds a module's main metrics at one point of a time series. Appended, Processed, Queries and Failed are
// rates per second. Behind (the lag), Memory and Disk are averages.
type Summary struct {
	At        time.Time `json:"at"`
	Appended  float64   `json:"appended"`
	Processed float64   `json:"processed"`
	Queries   float64   `json:"queries"`
	Failed    float64   `json:"failed"`
	Behind    float64   `json:"behind"`
	Memory    float64   `json:"memory"`
	Disk      float64   `json:"disk"`
}

// SummaryAt builds a Summary from p, converting its counts to rates per second. p must come from a telemetry.OfSummary
// series.
func SummaryAt(at time.Time, p telemetry.Point) Summary {
	s := p.Summary()
	perSecond := func(n int64) float64 { return float64(n) / seconds(s.Time) }
	return Summary{
		at, perSecond(s.Appended), perSecond(s.Processed), perSecond(s.Queries), perSecond(s.Failed),
		s.Behind, s.Memory, s.Disk,
	}
}

// SummaryOf returns the time series of a whole module's metrics.
func SummaryOf(ctx context.Context, c engine.Client, module string, w Window) (Series[Summary], error) {
	return readSeries(ctx, c, telemetry.OfSummary(module), w, func(a timedPoint) (Summary, bool) {
		s := SummaryAt(a.start, a.Point)
		s.Behind = a.gauge(telemetry.GaugeRecords, s.Behind)
		s.Memory, s.Disk = a.gauge(telemetry.GaugeMemory, s.Memory), a.gauge(telemetry.GaugeDisk, s.Disk)
		return s, a.Summary().Time > 0
	})
}

// Share describes how busy a module's tasks were during an interval. For example, 0.25 means that a task was running a
// quarter of the time. Mean is the average over all tasks, and Most is the value of the busiest task.
type Share struct {
	At   time.Time `json:"at"`
	Mean float64   `json:"mean"`
	Most float64   `json:"most"`
	Task int       `json:"task"` // the busiest task
}

// Shares is a time series of how busy a module's tasks were. Tasks[i] is task i's fraction of the total run time, over
// the whole series.
type Shares struct {
	Series[Share]
	Tasks []float64 `json:"tasks"`
}

// Loads returns the Load series of a module, a worker or a node. The key comes from telemetry.OfModule, OfWorker or
// OfNode.
func Loads(ctx context.Context, c engine.Client, key telemetry.Key, w Window) (Series[Load], error) {
	return readSeries(ctx, c, key, w, func(a timedPoint) (Load, bool) {
		l := a.Load()
		threads := max(l.Threads, 1) * seconds(l.Time)
		return Load{
			a.start, min(1, l.Ran.Seconds()/threads), min(1, l.Stored.Seconds()/threads), summarizeLatency(l.Storing),
			a.gauge(telemetry.GaugeWaiting, l.Waiting),
			a.gauge(telemetry.GaugeMemory, l.Memory), a.gauge(telemetry.GaugeDisk, l.Disk),
		}, l.Time > 0 // l.Time is 0 if only followers have reported
	})
}

// WorkOf returns the time series of a topology's metrics.
func WorkOf(ctx context.Context, c engine.Client, module, topology string, w Window) (Series[Work], error) {
	return readSeries(ctx, c, telemetry.OfTopology(module, topology), w, func(a timedPoint) (Work, bool) {
		d := a.Work()
		perSecond := func(n int64) float64 { return float64(n) / seconds(d.Time) }
		return Work{
			a.start, perSecond(d.Events), perSecond(d.Hops), perSecond(d.Writes), perSecond(d.Records),
			perSecond(d.Failed), summarizeLatency(d.Took),
			a.gauge(telemetry.GaugeRecords, d.Behind), d.Running, d.Failing,
		}, true
	})
}

// RecordsOf returns the time series of a depot's metrics.
func RecordsOf(ctx context.Context, c engine.Client, module, depot string, w Window) (Series[Records], error) {
	return readSeries(ctx, c, telemetry.OfDepot(module, depot), w, func(a timedPoint) (Records, bool) {
		r := a.Records()
		return Records{a.start, float64(r.Appended) / seconds(r.Time), a.gauge(telemetry.GaugeRecords, r.Stored)}, true
	})
}

// SharesOf returns each task's share of a module's run time.
func SharesOf(ctx context.Context, c engine.Client, module string, w Window) (Shares, error) {
	var tasks telemetry.Point
	s, err := readSeries(ctx, c, telemetry.OfTasks(module), w, func(a timedPoint) (Share, bool) {
		p := a.Point
		tasks = tasks.Plus(p)
		out, sum := Share{At: a.start}, int64(0)
		for i, micros := range p {
			if sum += micros; micros > p[out.Task] {
				out.Task = i
			}
		}
		// Divide by the elapsed part of the interval, because the newest interval may still be in progress.
		if len(p) > 0 {
			elapsed := float64(min(max(time.Since(a.start), Recent.resolution), a.width).Microseconds())
			out.Mean, out.Most = float64(sum)/float64(len(p))/elapsed, float64(p[out.Task])/elapsed
		}
		return out, true
	})
	out, all := Shares{s, make([]float64, len(tasks))}, int64(0)
	for _, micros := range tasks {
		all += micros
	}
	for i, micros := range tasks {
		out.Tasks[i] = float64(micros) / float64(max(all, 1))
	}
	return out, err
}

// readSeries reads a time series from the monitoring module, and converts each point. It omits the points for which
// convert returns false.
func readSeries[P any](
	ctx context.Context, c engine.Client, key telemetry.Key, w Window, convert func(a timedPoint) (P, bool),
) (Series[P], error) {
	ps, err := queryPoints(ctx, c, key, w, telemetry.Point.Plus)
	var samples []timedPoint
	if err == nil && w.hasPeaks {
		samples, err = queryPoints(ctx, c, key.Samples(), w, telemetry.Point.Max)
	}
	peaks := map[int64]telemetry.Point{}
	for _, s := range samples {
		peaks[s.start.Unix()] = s.Point
	}
	out := Series[P]{Window: w.Name, Seconds: w.Width().Seconds(), Points: []P{}}
	for _, p := range ps {
		p.peaks = peaks[p.start.Unix()]
		if point, ok := convert(p); ok {
			out.Points = append(out.Points, point)
			out.LacksPeaks = out.LacksPeaks || w.hasPeaks && p.peaks == nil
		}
	}
	return out, err
}

func summarizeLatency(s task.Histogram) Took {
	if s.Count() == 0 {
		return Took{}
	}
	return Took{s.Sum.Seconds() / float64(s.Count()), s.Quantile(0.5).Seconds(), s.Quantile(0.99).Seconds()}
}

func seconds(d time.Duration) float64 { return max(d.Seconds(), 0.001) }
