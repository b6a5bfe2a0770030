package webui

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// zoneCookie is the name of the cookie that holds the browser's time zone. The page's script sets the cookie to the
// zone's name and current UTC offset in minutes, such as "Europe/Berlin|60".
const zoneCookie = "ramaworkshop-zone"

// zoneOf returns the browser's time zone. It falls back to the server's local time zone.
func zoneOf(r *http.Request) *time.Location {
	c, err := r.Cookie(zoneCookie)
	if err != nil {
		return time.Local
	}
	name, offset, _ := strings.Cut(c.Value, "|")
	if zone, err := time.LoadLocation(name); err == nil && name != "" {
		return zone
	}
	// Fall back to the numeric UTC offset, because the node may have no time zone database.
	minutes, err := strconv.Atoi(offset)
	if err != nil || minutes < -24*60 || minutes > 24*60 {
		return time.Local
	}
	return time.FixedZone("", minutes*60)
}

// zoneName returns the abbreviation of t's time zone, such as "CET". For a zone without an abbreviation, it returns the
// offset, such as "UTC+05:30".
func zoneName(t time.Time) string {
	if name, _ := t.Zone(); name != "" && name[0] != '+' && name[0] != '-' {
		return name
	}
	return t.Format("UTC-07:00")
}

// span is the time range of a plot, divided into intervals of equal width called slots. The last slot contains the
// current time.
type span struct {
	start time.Time
	width time.Duration
	slots int
}

// spanOf returns the span of the given duration whose last slot contains now. Slots start at multiples of width, so
// that they line up with the monitoring module's data points.
func spanOf(now time.Time, duration, width time.Duration) span {
	last := time.UnixMilli(now.UnixMilli() / width.Milliseconds() * width.Milliseconds())
	return span{last.Add(width - duration).In(now.Location()), width, int(duration / width)}
}

func (s span) duration() time.Duration { return s.width * time.Duration(s.slots) }

// percent returns the position of t within the span, in percent.
func (s span) percent(t time.Time) float64 {
	return round(100*float64(t.Sub(s.start))/float64(s.duration()), 2)
}

// slotValues converts a time series to one value for each time slot of the span. A slot with no data point gets NaN.
func slotValues[P any](s span, points []P, at func(P) time.Time, value func(P) float64) []float64 {
	out := make([]float64, s.slots)
	for i := range out {
		out[i] = math.NaN()
	}
	for _, p := range points {
		if d := at(p).Sub(s.start); d >= 0 && d < s.duration() {
			out[d/s.width] = value(p)
		}
	}
	return out
}

// axis returns the x axis for the time span s. Each time slot gets a label. Tick marks are placed at round times, such
// as full hours.
func (s span) axis() xAxis {
	layout := "Jan 2 15:04 "
	if s.width < time.Minute {
		layout = "15:04:05 "
	}
	labels := make([]string, s.slots)
	for i := range labels {
		t := s.start.Add(time.Duration(i) * s.width)
		labels[i] = t.Format(layout) + zoneName(t)
	}
	out := xAxis{Slots: s.slots, Labels: strings.Join(labels, "|")}
	// Look for ticks in steps of 15 minutes, so as to hit every full hour even in a time zone such as UTC+5:45.
	step := 15 * time.Minute
	if s.duration() < time.Hour {
		step = time.Minute
	}
	for t := s.start.Truncate(step); t.Sub(s.start) < s.duration(); t = t.Add(step) {
		// Omit ticks in the last 4% of the axis, because their labels would overflow the right edge.
		if text := s.tickText(t); text != "" && s.percent(t) >= 0 && s.percent(t) < 96 {
			out.Ticks = append(out.Ticks, tick{s.percent(t), text})
		}
	}
	return out
}

// tickText returns the label of the tick at a time, or "" if there is no tick.
func (s span) tickText(t time.Time) string {
	const day = 24 * time.Hour
	hour, minute, _ := t.Clock()
	switch length := s.duration(); {
	case length <= time.Hour, length <= day && minute == 0 && hour%6 == 0 && hour > 0:
		return t.Format("15:04")
	case hour != 0 || minute != 0:
	case length <= day, length <= 7*day && t.YearDay()%2 == 0,
		length > 7*day && length <= 31*day && t.Weekday() == time.Monday:
		return t.Format("Jan 2")
	case length > 31*day && t.Day() == 1 && t.Month()%3 == 1:
		return t.Format("Jan 2006")
	}
	return ""
}
