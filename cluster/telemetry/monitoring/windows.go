package monitoring

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// ErrNone is returned for a series query when the monitoring module is not deployed.
var ErrNone = errors.New(`time series require the monitoring module: launch it with "ramaworkshop deploy --action ` +
	`launch --system-module monitoring"`)

// Window is a time range that ends now, with the resolution at which it is shown.
type Window struct {
	// Name identifies the window in URLs ("5m"). Label describes it in text ("5 minutes").
	Name, Label string
	// resolution is the time that one stored point covers, and numPoints is the number of points in the window. A query
	// merges the points in groups of mergeCount.
	resolution            time.Duration
	numPoints, mergeCount int64
	// hasPeaks is set by WithPeaks.
	hasPeaks bool
}

// Windows lists all windows, the default first.
var Windows = []Window{
	{"hour", "hour", time.Minute, 60, 1, false},
	{"day", "day", time.Minute, 24 * 60, 10, false},
	{"week", "week", time.Hour, 7 * 24, 1, false},
	{"month", "month", time.Hour, 30 * 24, 4, false},
	{"year", "year", 24 * time.Hour, 365, 1, false},
	Recent,
}

// Recent is the shortest window: the last five minutes, with one point for each 10-second reporting interval.
var Recent = Window{"5m", "5 minutes", 10 * time.Second, 30, 1, false}

// Latest is a window with only the last few samples.
var Latest = Window{resolution: Recent.resolution, numPoints: 3, mergeCount: 1, hasPeaks: true}

// WithPeaks returns a window in which each gauge, such as the lag, is the maximum of its interval instead of the mean.
func (w Window) WithPeaks() Window {
	w.hasPeaks = true
	return w
}

// Width returns the time span of one data point in the window. For example, the "month" window merges four hourly
// points into one, so its width is four hours.
func (w Window) Width() time.Duration { return w.resolution * time.Duration(w.mergeCount) }

// Lasts returns the duration of the window.
func (w Window) Lasts() time.Duration { return w.resolution * time.Duration(w.numPoints) }

// WindowNamed returns the window with the given name. An empty name selects the one-hour window.
func WindowNamed(name string) (Window, error) {
	for _, w := range Windows {
		if w.Name == name || name == "" {
			return w, nil
		}
	}
	return Window{}, fmt.Errorf("unknown window %q: expected 5m, hour, day, week, month or year", name)
}

// timedPoint is a point with its start time and duration.
type timedPoint struct {
	start time.Time
	width time.Duration
	telemetry.Point
	// peaks holds the maxima of the interval's samples, or is nil.
	peaks telemetry.Point
}

// gauge returns the peak of g in the interval. If the point has no peaks, it returns mean.
func (p timedPoint) gauge(g telemetry.Gauge, mean float64) float64 {
	if int(g) < len(p.peaks) {
		return float64(p.peaks[g])
	}
	return mean
}

// queryPoints returns the points of a series in chronological order. Intervals without reports are omitted. merge
// combines the stored points of one interval.
func queryPoints(
	ctx context.Context, c engine.Client, key telemetry.Key, w Window, merge func(p, q telemetry.Point) telemetry.Point,
) ([]timedPoint, error) {
	v, err := c.Invoke(ctx, Module, "series", []any{string(key), w.resolution.Milliseconds(), w.numPoints})
	if errors.Is(err, engine.ErrModuleNotFound) {
		return nil, ErrNone
	}
	if err != nil {
		return nil, err
	}
	var out []timedPoint
	width := w.Width().Milliseconds()
	points, _ := v.(*value.List)
	if points == nil {
		return nil, fmt.Errorf("module %s is not the monitoring module that comes with this release of ramaworkshop: "+
			"%w", Module, ErrNone)
	}
	for _, p := range value.ElemsOf(points) {
		numbers, _ := p.(*value.List)
		if numbers == nil || numbers.Len() == 0 {
			continue
		}
		point := make(telemetry.Point, numbers.Len())
		for i := range point {
			point[i], _ = numbers.At(i).(int64)
		}
		start := time.UnixMilli(point[0] / width * width)
		if n := len(out); n == 0 || !out[n-1].start.Equal(start) {
			out = append(out, timedPoint{start: start, width: w.Width()})
		}
		last := &out[len(out)-1]
		last.Point = merge(last.Point, point[1:])
	}
	return out, nil
}
