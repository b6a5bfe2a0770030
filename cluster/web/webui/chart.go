package webui

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// charts is the template data for a page's charts. All of the charts cover the same time window. Their data comes from
// the monitoring module.
type charts struct {
	plots
	Window  monitoring.Window
	Missing bool // true if the monitoring module is not deployed
	Wrong   string
	// LacksPeaks is set if some gauges are means.
	LacksPeaks bool

	now time.Time // the current time in the viewer's time zone
}

// Windows returns the time windows that the user can choose from, shortest first.
func (charts) Windows() []monitoring.Window {
	return slices.SortedFunc(slices.Values(monitoring.Windows), func(a, b monitoring.Window) int {
		return cmp.Compare(a.Lasts(), b.Lasts())
	})
}

// Zone names the time zone of the charts, such as "CET (UTC+01:00)".
func (c charts) Zone() string {
	name, offset := zoneName(c.now), c.now.Format("UTC-07:00")
	if name == offset || name == "UTC" {
		return name
	}
	return name + " (" + offset + ")"
}

// A marker indicates the time of a cluster operation, such as a module update, on a chart.
type marker struct {
	operation
	X float64 // the horizontal position, in percent
}

// maxMarks limits the number of markers on one chart.
const maxMarks = 20

// marks returns chart markers for the operations, such as updates, that were performed on a module during the time span
// s. It keeps only the latest maxMarks.
func (a *pageRequest) marks(module string, s span) []marker {
	var out []marker
	for _, o := range a.latestOperations(a.snapshot.State.Log, len(a.snapshot.State.Log)) {
		x := s.percent(o.At)
		if module == "" || o.Module != module || x < 0 || x > 100 {
			continue
		}
		if out = append(out, marker{o, x}); len(out) == maxMarks {
			break
		}
	}
	return out
}

// newCharts returns empty charts for the time window that the request selects.
func (a *pageRequest) newCharts() charts {
	w, err := monitoring.WindowNamed(a.r.URL.Query().Get("window"))
	if err != nil {
		w = monitoring.Windows[0]
	}
	out := charts{Window: w, now: time.Now().In(zoneOf(a.r))}
	if m := a.snapshot.State.Modules[monitoring.Module]; m == nil {
		out.Missing = true
	} else if status.RowOf(m).State == status.Down {
		// A query would block while the monitoring module is down. Record an error, so that the page sends no query.
		out.Wrong = "it has no running workers"
	}
	return out
}

// available reports whether the monitoring module can be queried.
func (c *charts) available() bool { return !c.Missing && c.Wrong == "" }

// A plotSpec describes one plot: its title, its unit and its series.
type plotSpec[P any] struct {
	title  string
	unit   unit
	series []seriesSpec[P]
}

// A seriesSpec describes one series (one line) of a plot. Its name is empty if the plot has only one series.
type seriesSpec[P any] struct {
	name  string
	value func(p P) float64
}

func single[P any](title string, u unit, value func(p P) float64) plotSpec[P] {
	return plotSpec[P]{title, u, []seriesSpec[P]{{"", value}}}
}

// reportDelay is the time from the start of a sampling interval until all nodes have normally reported. They report in
// the middle of the interval, and wait up to a second for a busy thread.
const reportDelay = 7 * time.Second

// currentValue returns the value of the latest complete sample, or NaN if the last two are missing.
func currentValue[P any](now time.Time, samples []P, at func(P) time.Time, value func(P) float64) float64 {
	width := monitoring.Latest.Width()
	last := slotValues(spanOf(now.Add(-reportDelay), 2*width, width), samples, at, value)
	if math.IsNaN(last[1]) {
		return last[0]
	}
	return last[1]
}

// addPlots fetches a time series and adds a plot to c for each spec.
func addPlots[P any](
	a *pageRequest, c *charts, fetch func(w monitoring.Window) (monitoring.Series[P], error), at func(p P) time.Time,
	specs ...plotSpec[P],
) {
	if !c.available() {
		return
	}
	w := c.Window
	// Fetch the latest samples first, so that the peaks include them.
	var s monitoring.Series[P]
	latest, err := status.Within(a.ctx, func() (monitoring.Series[P], error) { return fetch(monitoring.Latest) })
	if err == nil {
		s, err = status.Within(a.ctx, func() (monitoring.Series[P], error) { return fetch(w.WithPeaks()) })
	}
	if c.Missing = errors.Is(err, monitoring.ErrNone); !c.Missing && err != nil {
		c.Wrong = err.Error()
	}
	if len(s.Points) == 0 {
		return
	}
	c.LacksPeaks = c.LacksPeaks || s.LacksPeaks
	shown := spanOf(c.now, w.Lasts(), time.Duration(s.Seconds)*time.Second)
	if len(c.Plots) == 0 {
		c.Axis, c.Marks = shown.axis(), a.marks(a.r.PathValue("module"), shown)
	}
	for _, m := range specs {
		var values [][]float64
		for _, f := range m.series {
			values = append(values, slotValues(shown, s.Points, at, f.value))
		}
		peak := peakOf(slices.Concat(values...))
		top, ticks := m.unit.yAxis(peak)
		p := plot{Title: m.title, Ticks: ticks}
		if len(values) == 1 {
			p.Peak = m.unit.describePeak(peak, s.LacksPeaks)
		}
		for i, v := range values {
			one := series{Name: m.series[i].name, Now: "no data", Values: m.unit.formatAll(v)}
			if now := currentValue(c.now, latest.Points, at, m.series[i].value); !math.IsNaN(now) {
				one.Now = m.unit.format(now)
			}
			one.Path, one.Dots = linePaths(v, top)
			p.Series = append(p.Series, one)
		}
		c.Plots = append(c.Plots, p)
	}
}

func (a *pageRequest) loadCharts(c *client.Opened, key telemetry.Key) charts {
	out := a.newCharts()
	a.addLoads(&out, c, key)
	return out
}

func (a *pageRequest) addLoads(out *charts, c *client.Opened, key telemetry.Key) {
	type point = monitoring.Load
	addPlots(a, out,
		func(w monitoring.Window) (monitoring.Series[point], error) { return monitoring.Loads(a.ctx, c, key, w) },
		func(p point) time.Time { return p.At },
		plotSpec[point]{"Thread time", inPercent, []seriesSpec[point]{
			{"running", func(p point) float64 { return p.Load }},
			{"disk wait", func(p point) float64 { return p.Storing }},
		}},
		single("Queued messages", inItems, func(p point) float64 { return p.Waiting }),
		single("Memory", inBytes, func(p point) float64 { return p.Memory }),
		single("Disk usage", inBytes, func(p point) float64 { return p.Disk }))
}

// moduleCharts returns the charts of a module's key metrics and load over time.
func (a *pageRequest) moduleCharts(c *client.Opened, module string) charts {
	type point = monitoring.Summary
	out := a.newCharts()
	addPlots(a, &out,
		func(w monitoring.Window) (monitoring.Series[point], error) {
			return monitoring.SummaryOf(a.ctx, c, module, w)
		},
		func(p point) time.Time { return p.At },
		plotSpec[point]{"Records", perSecond, []seriesSpec[point]{
			{"processed", func(p point) float64 { return p.Processed }},
			{"appended", func(p point) float64 { return p.Appended }},
		}},
		single("Lag (records)", inItems, func(p point) float64 { return p.Behind }),
		single("Failed attempts", perSecond, func(p point) float64 { return p.Failed }),
		single("Queries", perSecond, func(p point) float64 { return p.Queries }))
	a.addLoads(&out, c, telemetry.OfModule(module))
	return out
}

func (a *pageRequest) topologyCharts(c *client.Opened, module string, t topology) charts {
	type point = monitoring.Work
	latency := func(seconds float64) float64 {
		// Return NaN to leave a gap in the chart: a latency of 0 means that nothing was processed.
		if seconds == 0 {
			return math.NaN()
		}
		return seconds
	}
	ms := []plotSpec[point]{
		single("Records processed", perSecond, func(p point) float64 { return p.Records }),
		single("Lag (records)", inItems, func(p point) float64 { return p.Behind }),
		{"Latency", inSeconds, []seriesSpec[point]{
			{"median", func(p point) float64 { return latency(p.Took.P50) }},
			{"p99", func(p point) float64 { return latency(p.Took.P99) }},
		}},
		single("Events", perSecond, func(p point) float64 { return p.Events }),
		single("Failed attempts", perSecond, func(p point) float64 { return p.Failed }),
	}
	if t.Kind == telemetry.Query {
		ms[0].title = "Queries"
		ms = slices.Delete(ms, 1, 2)
	}
	out := a.newCharts()
	addPlots(a, &out, func(w monitoring.Window) (monitoring.Series[point], error) {
		return monitoring.WorkOf(a.ctx, c, module, t.Name, w)
	}, func(p point) time.Time { return p.At }, ms...)
	return out
}

func (a *pageRequest) depotCharts(c *client.Opened, module, depot string) charts {
	type point = monitoring.Records
	out := a.newCharts()
	addPlots(a, &out,
		func(w monitoring.Window) (monitoring.Series[point], error) {
			return monitoring.RecordsOf(a.ctx, c, module, depot, w)
		},
		func(p point) time.Time { return p.At },
		single("Records appended", perSecond, func(p point) float64 { return p.Appended }),
		single("Records stored", inItems, func(p point) float64 { return p.Records }))
	return out
}

// skewWarning returns a hot-partition warning if one task has far more load than the others, and "" otherwise. loads[i]
// is the load of task i.
func skewWarning(loads []float64, what string) string {
	hottest, share := telemetry.Uneven(loads)
	if hottest < 0 {
		return ""
	}
	return fmt.Sprintf("Hot partition: task %d has %s of %s. This happens when the partitioning key has few distinct "+
		"values, or one very common value.", hottest, percent(share), what)
}
