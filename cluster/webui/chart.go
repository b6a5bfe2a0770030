package webui

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/monitoring"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// The size of a chart in units of its own; on a page it is as wide as there is room.
const (
	chartWidth  = 600
	chartHeight = 100
)

// charts are what the monitoring module tells of something, in a window of time.
type charts struct {
	Window  string
	Windows []string
	Missing bool // the monitoring module does not run
	Wrong   string
	Charts  []chart
	// Axis says when the window begins, and when its middle was.
	Axis [2]string
	// Marks are what was done to the module in the window.
	Marks []change
}

// change is a moment in the window at which something was done.
type change struct {
	operation
	X float64
}

// axes are the beginning and the middle of each window.
var axes = map[string][2]string{
	"hour": {"1 hour ago", "30 minutes ago"}, "day": {"1 day ago", "12 hours ago"},
	"week": {"7 days ago", "3½ days ago"}, "month": {"30 days ago", "15 days ago"},
	"year": {"1 year ago", "6 months ago"},
}

// mostMarks are in a window: the latest.
const mostMarks = 20

// marks are the latest operations on a module in a window up to now.
func (a *asked) marks(module string, w monitoring.Window, now time.Time) []change {
	var out []change
	for _, o := range a.latest(a.seen.State.Log, len(a.seen.State.Log)) {
		x := place(now, o.At, w)
		if module == "" || o.Module != module || x < 0 || x > chartWidth {
			continue
		}
		if out = append(out, change{o, x}); len(out) == mostMarks {
			break
		}
	}
	return out
}

// place is where a time is in a chart of a window up to now.
func place(now, at time.Time, w monitoring.Window) float64 {
	return chartWidth * (1 - float64(now.Sub(at))/float64(w.Lasts()))
}

// chart is how a number went.
type chart struct {
	Title, Now, Most string
	// Line is a path of SVG. It breaks where nothing was reported.
	Line string
}

// chosen reads which window the page is for.
func (a *asked) chosen() (charts, monitoring.Window) {
	w, err := monitoring.WindowNamed(a.r.FormValue("window"))
	if err != nil {
		w = monitoring.Windows[0]
	}
	out := charts{Window: w.Name, Axis: axes[w.Name], Marks: a.marks(a.r.PathValue("module"), w, time.Now())}
	for _, w := range monitoring.Windows {
		out.Windows = append(out.Windows, w.Name)
	}
	if m := a.seen.State.Modules[monitoring.Module]; m != nil && status.RowOf(m).State == status.Down {
		out.Wrong = "it has no running workers" // nobody waits for them
	}
	return out, w
}

// failed notes why there are no charts.
func (c *charts) failed(err error) {
	if c.Missing = errors.Is(err, monitoring.ErrNone); !c.Missing && err != nil {
		c.Wrong = err.Error()
	}
}

// measure is a number that is drawn, and how it is written.
type measure[P any] struct {
	title string
	of    func(p P) float64
	write func(v float64) string
}

// draw draws the measures of a series.
func draw[P any](c *charts, w monitoring.Window, s monitoring.Series[P], at func(p P) time.Time, ms ...measure[P]) {
	if len(s.Points) == 0 {
		return
	}
	end := time.Now()
	for _, m := range ms {
		most, line := 0.0, strings.Builder{}
		for _, p := range s.Points {
			most = max(most, m.of(p))
		}
		height := most
		if m.write(most) == m.write(0) { // what reads as nothing is drawn as nothing
			height = math.Inf(1)
		}
		var before time.Time
		for _, p := range s.Points {
			step := "L"
			if at(p).Sub(before) > 3*w.Width()/2 {
				step = "M"
			}
			before = at(p)
			fmt.Fprintf(&line, "%s%.1f %.1f", step, max(0, place(end, at(p), w)), chartHeight*(1-m.of(p)/height))
			if step == "M" { // so that one point alone is seen
				line.WriteString("h.1")
			}
		}
		now := m.of(s.Points[len(s.Points)-1])
		if end.Sub(before) > 2*w.Width() {
			now = math.NaN() // it is from before
		}
		c.Charts = append(c.Charts, chart{m.title, written(now, m.write), m.write(most), line.String()})
	}
}

func written(v float64, write func(v float64) string) string {
	if math.IsNaN(v) {
		return ""
	}
	return write(v)
}

func rate(v float64) string { return short(v) + "/s" }

// short writes a number in few digits.
func short(v float64) string {
	switch {
	case v >= 1e6:
		return fmt.Sprintf("%.1f M", v/1e6)
	case v >= 1e4:
		return fmt.Sprintf("%.0f k", v/1e3)
	case v >= 10 || v == math.Trunc(v):
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.2g", v)
}

func percent(v float64) string { return fmt.Sprintf("%.0f%%", 100*v) }

func lasted(v float64) string {
	d := time.Duration(v * float64(time.Second))
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond} {
		if d >= unit {
			return d.Round(unit / 10).String()
		}
	}
	return d.String()
}

func size(v float64) string {
	for _, unit := range []string{"B", "kB", "MB", "GB"} {
		if v < 1000 {
			return fmt.Sprintf("%.3g %s", v, unit)
		}
		v /= 1000
	}
	return fmt.Sprintf("%.3g TB", v)
}

func (a *asked) loads(c *client.Opened, of telemetry.Key) charts {
	out, w := a.chosen()
	if out.Wrong != "" {
		return out
	}
	s, err := within(a.ctx, func() (monitoring.Series[monitoring.Load], error) {
		return monitoring.Loads(a.ctx, c, of, w)
	})
	out.failed(err)
	draw(&out, w, s, func(p monitoring.Load) time.Time { return p.At },
		measure[monitoring.Load]{"Thread utilization", func(p monitoring.Load) float64 { return p.Load }, percent},
		measure[monitoring.Load]{"Time waiting for disk", func(p monitoring.Load) float64 { return p.Storing }, percent},
		measure[monitoring.Load]{"Queued messages", func(p monitoring.Load) float64 { return p.Waiting }, short},
		measure[monitoring.Load]{"Memory", func(p monitoring.Load) float64 { return p.Memory }, size},
		measure[monitoring.Load]{"Disk usage", func(p monitoring.Load) float64 { return p.Disk }, size})
	return out
}

func (a *asked) work(c *client.Opened, module, topology string) charts {
	out, w := a.chosen()
	if out.Wrong != "" {
		return out
	}
	s, err := within(a.ctx, func() (monitoring.Series[monitoring.Work], error) {
		return monitoring.WorkOf(a.ctx, c, module, topology, w)
	})
	out.failed(err)
	draw(&out, w, s, func(p monitoring.Work) time.Time { return p.At },
		measure[monitoring.Work]{"Records processed", func(p monitoring.Work) float64 { return p.Records }, rate},
		measure[monitoring.Work]{"Lag (records)", func(p monitoring.Work) float64 { return p.Behind }, short},
		measure[monitoring.Work]{"Latency, median", func(p monitoring.Work) float64 { return p.Took.P50 }, lasted},
		measure[monitoring.Work]{"Latency, 99th percentile", func(p monitoring.Work) float64 { return p.Took.P99 }, lasted},
		measure[monitoring.Work]{"Events", func(p monitoring.Work) float64 { return p.Events }, rate},
		measure[monitoring.Work]{"Failed attempts", func(p monitoring.Work) float64 { return p.Failed }, rate})
	return out
}

func (a *asked) appended(c *client.Opened, module, depot string) charts {
	out, w := a.chosen()
	if out.Wrong != "" {
		return out
	}
	s, err := within(a.ctx, func() (monitoring.Series[monitoring.Records], error) {
		return monitoring.RecordsOf(a.ctx, c, module, depot, w)
	})
	out.failed(err)
	draw(&out, w, s, func(p monitoring.Records) time.Time { return p.At },
		measure[monitoring.Records]{"Records appended", func(p monitoring.Records) float64 { return p.Appended }, rate})
	return out
}

// bars show what each task has of something.
type bars struct {
	Heights []float64
	// Full is the task with most, of Tasks.
	Full, Tasks int
	Says        string
}

// mostBars is how many bars there are: each stands for the fullest of its tasks.
const barHeight, mostBars = 40, 256

// barsOf draws the parts that tasks have. Of is what they are parts of, and write writes that of the fullest.
func barsOf(parts []float64, of string, write func(v float64) string) bars {
	b := bars{Tasks: len(parts)}
	for i, p := range parts {
		if p > parts[b.Full] {
			b.Full = i
		}
	}
	if len(parts) < 2 || parts[b.Full] <= 0 {
		return bars{}
	}
	each := (len(parts) + mostBars - 1) / mostBars
	for some := range slices.Chunk(parts, each) {
		b.Heights = append(b.Heights, barHeight*slices.Max(some)/parts[b.Full])
	}
	b.Says = fmt.Sprintf("%s (tasks 0 to %d). Task %d has the highest value: %s.", of, len(parts)-1, b.Full,
		write(parts[b.Full]))
	if each > 1 {
		b.Says += fmt.Sprintf(" Each bar covers %d tasks and shows the highest value among them.", each)
	}
	return b
}

// uneven is a sentence when one task has far more than others.
func uneven(parts []float64, what string) string {
	full, share := telemetry.Uneven(parts)
	if full < 0 {
		return ""
	}
	return fmt.Sprintf("Hot partition: task %d has %s of %s. This happens when the partitioning key has few distinct "+
		"values, or one very common value.", full, percent(share), what)
}
