// Package monitoring stores the workers' metrics as time series. The series are kept by an ordinary Rama module, whose
// source is in the subdirectory "module". While that module is deployed, each node sends reports to it.
package monitoring

import (
	"cmp"
	"context"
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Module is the name of the monitoring module.
const Module = "Monitoring"

//go:embed module/module.go
var source string

// Source returns the source of the monitoring module.
func Source() *bundle.Source {
	return &bundle.Source{Files: []bundle.File{{Name: "monitoring.go", Text: source}}}
}

// Feed converts the metrics of a node's workers into records for the monitoring module. It is not safe for concurrent
// use.
type Feed struct {
	Node string
	// Every is the interval between reports.
	Every      time.Duration
	last       map[workerKey]lastReport
	reportedAt time.Time
}

// Begun reports whether Report has been called.
func (f *Feed) Begun() bool { return !f.reportedAt.IsZero() }

// Wait returns the time until the next report. Reports are due in the middle of each wall-clock interval, such as at
// :05, :15 and :25 if f.Every is 10 seconds. Each interval then gets exactly one report per node, even if the nodes'
// clocks differ slightly.
func (f *Feed) Wait(now time.Time) time.Duration {
	wait := f.Every - (time.Duration(now.UnixNano())+f.Every/2)%f.Every
	// Do not report the same interval twice. That could happen if the last timer fired slightly early.
	if f.Begun() && now.Add(wait).Sub(f.reportedAt) < f.Every/10 {
		wait += f.Every
	}
	return wait
}

// Follower is the memory and disk usage of a follower replica on this node.
type Follower struct {
	telemetry.Usage
	// InModule is the total number of running followers in this module, across all nodes.
	InModule int
}

// workerKey identifies a worker process.
type workerKey struct {
	instance    uint64
	worker      int
	incarnation uint64
}

// lastReport holds a worker's latest metrics, and the number of reports that the worker has missed since then.
type lastReport struct {
	telemetry.Worker
	missed int
}

// maxMissedReports is how many times in a row an unresponsive worker's last metrics may be reused.
const maxMissedReports = 3

// carryForward reuses the last metrics of a worker that did not respond, so that the module's totals do not dip. The
// missed activity is counted when the worker responds again.
func (f *Feed) carryForward(w telemetry.Worker, elapsed time.Duration) (key workerKey, now lastReport, ok bool) {
	for key, l := range f.last {
		if l.Module == w.Module && key.instance == w.Instance && key.worker == w.Worker && l.missed < maxMissedReports {
			l.missed++
			l.Up += elapsed
			return key, l, true
		}
	}
	return key, now, false
}

// maxSeriesPerReport is the maximum number of series in one report record.
const maxSeriesPerReport = 1_000

// Report returns records for the monitoring module. They hold the change in the workers' metrics since the last call,
// and a sample of their gauges.
//
// A worker seen for the first time has no change reported if it has been up for more than two reporting intervals,
// because its totals include old activity. A younger worker's totals are reported in full.
func (f *Feed) Report(now time.Time, workers []telemetry.Worker, followers ...Follower) []any {
	elapsed := f.Every
	if f.Begun() {
		elapsed = now.Sub(f.reportedAt)
	}
	longest := time.Duration(0)
	sums, samples := totals{}, totals{}
	latest := map[workerKey]lastReport{}
	for _, w := range workers {
		key, now := workerKey{w.Instance, w.Worker, w.Incarnation}, lastReport{Worker: w}
		if w.Threads == nil {
			var ok bool
			if key, now, ok = f.carryForward(w, elapsed); !ok {
				continue
			}
			now.Workers = w.Workers
			w = now.Worker
		}
		latest[key] = now
		samples.add(w.Sample(f.Node))
		var before *telemetry.Worker
		if b, ok := f.last[key]; ok {
			before = &b.Worker
		} else if w.Up > 2*elapsed {
			continue
		}
		points := w.Since(before, f.Node)
		sums.add(points)
		longest = max(longest, points[telemetry.OfWorker(w.Module, w.Worker)].Load().Time)
	}
	for _, u := range followers {
		sums.add(u.During(elapsed, u.InModule, len(followers)))
		samples.add(u.Sample())
	}
	// Set the node's measurement period, p[0]. The workers ran concurrently, so use the longest of their periods.
	if p := sums[telemetry.OfNode(f.Node)]; p != nil {
		p[0] = cmp.Or(longest, elapsed).Milliseconds()
	}
	f.last, f.reportedAt = latest, now
	var entries, out []any
	for _, k := range slices.Sorted(maps.Keys(sums)) {
		entries = append(entries, string(k), listOf(sums[k]))
	}
	for _, k := range slices.Sorted(maps.Keys(samples)) {
		entries = append(entries, string(k.Samples()), value.MapOf(f.Node, listOf(samples[k])))
	}
	for report := range slices.Chunk(entries, 2*maxSeriesPerReport) {
		out = append(out, value.MapOf(report...))
	}
	return out
}

// totals adds up the points of a node's processes, by series.
type totals map[telemetry.Key]telemetry.Point

func (t totals) add(points map[telemetry.Key]telemetry.Point) {
	for key, p := range points {
		t[key] = t[key].Plus(p)
	}
}

func listOf(p telemetry.Point) *value.List {
	numbers := make([]any, len(p))
	for i, n := range p {
		numbers[i] = n
	}
	return value.NewList(numbers...)
}

// Send appends reports to the monitoring module's depot.
func Send(ctx context.Context, c engine.Client, reports []any) error {
	for _, r := range reports {
		p, err := c.Append(Module, "*reports", r, task.AppendAck)
		if err == nil {
			_, err = p.Wait(ctx)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
