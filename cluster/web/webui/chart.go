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
	// Coarse is true if the data has a lower resolution than this time window normally has.
	Coarse bool
	now    time.Time // the current time in the viewer's time zone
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

// change is a marker on a chart. It shows when a cluster operation, such as a module update, took place.
type change struct {
	operation
	X float64 // the horizontal position, in percent
}

// mostMarks is the largest number of operations that a chart marks.
const mostMarks = 20

// marks returns chart markers for a module's latest operations within the time span s.
func (a *pageRequest) marks(module string, s span) []change {
	var out []change
	for _, o := range a.latest(a.seen.State.Log, len(a.seen.State.Log)) {
		x := s.percent(o.At)
		if module == "" || o.Module != module || x < 0 || x > 100 {
			continue
		}
		if out = append(out, change{o, x}); len(out) == mostMarks {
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
	if m := a.seen.State.Modules[monitoring.Module]; m == nil {
		out.Missing = true
	} else if status.RowOf(m).State == status.Down {
		// Record an error, so that the page does not query the monitoring module. The queries would block, because that
		// module's workers are down.
		out.Wrong = "it has no running workers"
	}
	return out
}

// available reports whether the monitoring module can be queried.
func (c *charts) available() bool { return !c.Missing && c.Wrong == "" }

// A measure describes one plot: its title, its unit and its series.
type measure[P any] struct {
	title string
	unit  unit
	of    []field[P]
}

// A field describes one series (one line) of a plot. Its name is empty if the plot has only one series.
type field[P any] struct {
	name  string
	value func(p P) float64
}

func single[P any](title string, u unit, value func(p P) float64) measure[P] {
	return measure[P]{title, u, []field[P]{{"", value}}}
}

// draw fetches a series and adds a plot to c for each measure.
func draw[P any](
	a *pageRequest, c *charts, fetch func(w monitoring.Window) (monitoring.Series[P], error), at func(p P) time.Time,
	ms ...measure[P],
) {
	if !c.available() {
		return
	}
	w := c.Window
	s, err := status.Within(a.ctx, func() (monitoring.Series[P], error) { return fetch(w) })
	if c.Missing = errors.Is(err, monitoring.ErrNone); !c.Missing && err != nil {
		c.Wrong = err.Error()
	}
	if len(s.Points) == 0 {
		return
	}
	shown := spanOf(c.now, w.Lasts(), time.Duration(s.Seconds)*time.Second)
	if len(c.Plots) == 0 {
		c.Axis, c.Marks, c.Coarse = shown.axis(), a.marks(a.r.PathValue("module"), shown), shown.width > w.Width()
	} else if shown.slots != c.Axis.Slots {
		// Skip this series, because its resolution differs from that of the first plot, whose time axis all plots
		// share. This can happen if only some series have high-resolution data.
		return
	}
	for _, m := range ms {
		var values [][]float64
		for _, f := range m.of {
			values = append(values, slotted(shown, s.Points, at, f.value))
		}
		peak := peakOf(slices.Concat(values...))
		top, ticks := m.unit.yAxis(peak)
		p := plot{Title: m.title, Ticks: ticks}
		if len(values) == 1 {
			p.Peak = m.unit.write(peak)
		}
		for i, v := range values {
			one := series{Name: m.of[i].name, Now: "no data", Values: m.unit.values(v)}
			// Show the value of the latest time slot as the current value. If that slot has no data yet, use the slot
			// before it.
			for _, recent := range v[len(v)-2:] {
				if !math.IsNaN(recent) {
					one.Now = m.unit.write(recent)
				}
			}
			one.Path, one.Dots = line(v, top)
			p.Series = append(p.Series, one)
		}
		c.Plots = append(c.Plots, p)
	}
}

func (a *pageRequest) loads(c *client.Opened, of telemetry.Key) charts {
	out := a.newCharts()
	a.addLoads(&out, c, of)
	return out
}

func (a *pageRequest) addLoads(out *charts, c *client.Opened, of telemetry.Key) {
	type point = monitoring.Load
	draw(a, out, func(w monitoring.Window) (monitoring.Series[point], error) { return monitoring.Loads(a.ctx, c, of, w) },
		func(p point) time.Time { return p.At },
		measure[point]{"Thread time", inPercent, []field[point]{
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
	draw(a, &out,
		func(w monitoring.Window) (monitoring.Series[point], error) {
			return monitoring.SummaryOf(a.ctx, c, module, w)
		},
		func(p point) time.Time { return p.At },
		measure[point]{"Records", perSecond, []field[point]{
			{"processed", func(p point) float64 { return p.Processed }},
			{"appended", func(p point) float64 { return p.Appended }},
		}},
		single("Lag (records)", inItems, func(p point) float64 { return p.Behind }),
		single("Failed attempts", perSecond, func(p point) float64 { return p.Failed }),
		single("Queries", perSecond, func(p point) float64 { return p.Queries }))
	a.addLoads(&out, c, telemetry.OfModule(module))
	return out
}

func (a *pageRequest) work(c *client.Opened, module string, t topology) charts {
	type point = monitoring.Work
	latency := func(seconds float64) float64 {
		// Draw a gap, because a latency of 0 means that nothing was processed.
		if seconds == 0 {
			return math.NaN()
		}
		return seconds
	}
	ms := []measure[point]{
		single("Records processed", perSecond, func(p point) float64 { return p.Records }),
		single("Lag (records)", inItems, func(p point) float64 { return p.Behind }),
		{"Latency", inSeconds, []field[point]{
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
	draw(a, &out, func(w monitoring.Window) (monitoring.Series[point], error) {
		return monitoring.WorkOf(a.ctx, c, module, t.Name, w)
	}, func(p point) time.Time { return p.At }, ms...)
	return out
}

func (a *pageRequest) appended(c *client.Opened, module, depot string) charts {
	type point = monitoring.Records
	out := a.newCharts()
	draw(a, &out,
		func(w monitoring.Window) (monitoring.Series[point], error) {
			return monitoring.RecordsOf(a.ctx, c, module, depot, w)
		},
		func(p point) time.Time { return p.At },
		single("Records appended", perSecond, func(p point) float64 { return p.Appended }),
		single("Records stored", inItems, func(p point) float64 { return p.Records }))
	return out
}

// skewWarning returns a hot-partition warning if one task has far more load than the others, and "" otherwise. parts[i]
// is the load of task i.
func skewWarning(parts []float64, what string) string {
	full, share := telemetry.Uneven(parts)
	if full < 0 {
		return ""
	}
	return fmt.Sprintf("Hot partition: task %d has %s of %s. This happens when the partitioning key has few distinct "+
		"values, or one very common value.", full, percent(share), what)
}
