package webui

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
)

// A plot divides its x axis into equal slots, such as minutes or partitions. A series has one value for each slot, or
// NaN if there is no data.
//
// In SVG paths, x is the slot number, and y runs from 0 (top) to 100 (bottom). Ticks are positioned in percent, so that
// a plot fits any width without distorting its text.

// plots is a group of plots that share an x axis. The "plots" template renders it.
type plots struct {
	Axis  xAxis
	Plots []plot
	Marks []marker
	Bars  bool
}

type plot struct {
	Title  string
	Peak   string // the highest value with its label, such as "peak 500"
	Ticks  []tick // the ticks of the y axis, from 0 upward
	Series []series
	// Absent is the SVG path that shades the parts of a bar chart that have no data.
	Absent string
}

type series struct {
	Name, Now string
	// Path is the SVG path of the line or the bars. Dots is the SVG path of the isolated values, which have no neighbor
	// to connect to.
	Path, Dots string
	// Values holds the formatted values of the series, separated by "|". The page's script uses them to show the value
	// under the mouse pointer.
	Values string
}

type xAxis struct {
	Slots  int
	Labels string // the labels of the slots, separated by "|"
	Ticks  []tick
}

type tick struct {
	At   float64 // the position on the axis, in percent
	Text string
}

// unit defines how the values of a plot are formatted and how its y axis is scaled.
type unit struct {
	format func(v float64) string
	// The y axis always extends to at least minTop, so that tiny values look small. Its ticks are at least minStep
	// apart.
	minTop, minStep float64
	// step returns the distance between the ticks of an axis that runs from 0 to top.
	step func(top float64) float64
	// isGauge is set for a quantity that has a value at each moment. Others, such as rates, are means of an interval.
	isGauge bool
}

var (
	perSecond = unit{rate, 1, 0, roundStep, false}
	inItems   = unit{func(v float64) string { return groupDigits(int64(math.Round(v))) }, 1, 1, roundStep, true}
	inPercent = unit{percent, 0.03, 0.01, roundStep, false}
	inSeconds = unit{formatSeconds, 0.001, 0, roundStep, false}
	inBytes   = unit{bytesize.Format[float64], 1024, 0, binaryStep, true}
)

// describePeak labels the highest value of a time series. If the series lacks peaks, the true peak may be higher.
func (u unit) describePeak(highest float64, lacksPeaks bool) string {
	switch {
	case !u.isGauge:
		return "highest mean " + u.format(highest)
	case lacksPeaks:
		return "peak ≥ " + u.format(highest)
	}
	return "peak " + u.format(highest)
}

// maxSteps is the largest number of intervals on an axis.
const maxSteps = 4

// roundStep returns the tick spacing for an axis from 0 to top: the smallest round number (1, 2, 5, 10, 20 and so on)
// that gives at most maxSteps intervals.
func roundStep(top float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(top/maxSteps)))
	for _, n := range []float64{1, 2, 5} {
		if n*power*maxSteps >= top*(1-1e-9) {
			return n * power
		}
	}
	return 10 * power
}

// binaryStep returns the tick spacing for an axis from 0 to top: the smallest power of two that gives at most maxSteps
// intervals.
func binaryStep(top float64) float64 { return math.Exp2(math.Ceil(math.Log2(top / maxSteps))) }

// yAxis lays out a y axis for values from 0 to peak. It returns the axis's maximum and its ticks.
func (u unit) yAxis(peak float64) (top float64, ticks []tick) {
	peak = max(peak, u.minTop)
	step := max(u.step(peak), u.minStep)
	steps := math.Ceil(peak/step - 1e-9)
	for i := 0.0; i <= steps; i++ {
		ticks = append(ticks, tick{round(100*(1-i/steps), 2), u.format(i * step)})
	}
	return steps * step, ticks
}

func round(v float64, decimals int) float64 {
	return math.Round(v*math.Pow10(decimals)) / math.Pow10(decimals)
}

func peakOf(values []float64) (peak float64) {
	for _, v := range values {
		if v > peak { // false for NaN, so missing values are skipped
			peak = v
		}
	}
	return peak
}

func (u unit) formatAll(values []float64) string {
	texts := make([]string, len(values))
	for i, v := range values {
		if !math.IsNaN(v) {
			texts[i] = u.format(v)
		}
	}
	return strings.Join(texts, "|")
}

// linePaths returns two SVG paths for a series. The first is the line, which has a gap wherever a value is missing. A
// value with a gap on both sides cannot form a line, so the second path draws it as a dot.
func linePaths(values []float64, top float64) (path, dots string) {
	var p, d strings.Builder
	missing := func(i int) bool { return i < 0 || i == len(values) || math.IsNaN(values[i]) }
	for i, v := range values {
		if missing(i) {
			continue
		}
		at := fmt.Sprintf("%d.5 %g", i, round(100*(1-v/top), 1))
		switch {
		case !missing(i - 1):
			p.WriteString(" " + at)
		case !missing(i + 1):
			p.WriteString("M" + at)
		default:
			d.WriteString("M" + at + "h0")
		}
	}
	return p.String(), d.String()
}

// bars is a bar chart with one bar for each task or partition.
type bars struct {
	plots
	Says string
}

// maxBars is the maximum number of bars in a chart. If there are more values, each bar covers several values and shows
// the highest.
const maxBars = 256

// barsOf draws a bar for each value. Each label consists of noun and the value's index, as in "Task 3". The chart is
// empty if there are fewer than two values, or if no value is positive.
func barsOf(values []float64, title, noun string, u unit) bars {
	if peakOf(values) <= 0 {
		return bars{}
	}
	return drawBars(values, title, noun, u)
}

// drawBars draws a bar chart of values, even if they are all 0. Each bar is labeled with noun and an index, such as
// "Task 3".
func drawBars(values []float64, title, noun string, u unit) bars {
	if len(values) < 2 {
		return bars{}
	}
	peak := peakOf(values)
	perBar := (len(values) + maxBars - 1) / maxBars
	top, ticks := u.yAxis(peak)
	var heights []float64
	var labels []string
	var path, absent strings.Builder
	for chunk := range slices.Chunk(values, perBar) {
		i, height := len(heights), peakOf(chunk)
		label := fmt.Sprint(noun, " ", i*perBar)
		if len(chunk) > 1 {
			label = fmt.Sprintf("%ss %d to %d", noun, i*perBar, i*perBar+len(chunk)-1)
		}
		if slices.ContainsFunc(chunk, math.IsNaN) {
			if fmt.Fprintf(&absent, "M%d 0h1v100h-1z", i); height == 0 {
				height = math.NaN()
			}
		}
		// Apply a minimum height, so that even the smallest value is visible.
		if height > 0 {
			fmt.Fprintf(&path, "M%d.1 100h.8V%gh-.8z", i, min(99, round(100*(1-height/top), 1)))
		}
		heights, labels = append(heights, height), append(labels, label)
	}
	axis := xAxis{Slots: len(heights), Labels: strings.Join(labels, "|")}
	for n := 0; n < len(values); n += max(1, len(values)/8) {
		axis.Ticks = append(axis.Ticks,
			tick{round(100*(float64(n/perBar)+0.5)/float64(axis.Slots), 2), strconv.Itoa(n)})
	}
	drawn := series{Path: path.String(), Values: u.formatAll(heights)}
	p := plot{title, "highest " + u.format(peak), ticks, []series{drawn}, absent.String()}
	b := bars{
		plots{Axis: axis, Plots: []plot{p}, Bars: true},
		fmt.Sprintf("%s %d has the highest value: %s.", noun, slices.Index(values, peak), u.format(peak)),
	}
	if peak == 0 {
		b.Says = "All known values are 0."
	} else if slices.ContainsFunc(values, math.IsNaN) {
		b.Says += " Unknown values may be higher."
	}
	if perBar > 1 {
		b.Says += fmt.Sprintf(" Each bar covers %d %ss and shows the highest value among them.", perBar,
			strings.ToLower(noun))
	}
	return b
}

func rate(v float64) string { return formatCompact(v) + "/s" }

// formatCompact formats a number with about three significant digits.
func formatCompact(v float64) string {
	switch {
	case v >= 1e9:
		return fmt.Sprintf("%.0f M", v/1e6)
	case v >= 999_500:
		return fmt.Sprintf("%g M", round(v/1e6, 2))
	case v >= 1e4:
		return fmt.Sprintf("%.3g k", v/1e3)
	case v >= 10:
		return fmt.Sprintf("%.0f", v)
	case v > 0 && v < 0.001:
		return "<0.001"
	}
	return fmt.Sprintf("%.2g", v)
}

func percent(v float64) string {
	if v < 0.1 {
		return fmt.Sprintf("%g%%", round(100*v, 1))
	}
	return fmt.Sprintf("%.0f%%", 100*v)
}

func formatSeconds(v float64) string {
	d := time.Duration(math.Round(v * float64(time.Second)))
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond} {
		if d >= unit {
			return d.Round(unit / 10).String()
		}
	}
	return d.String()
}
