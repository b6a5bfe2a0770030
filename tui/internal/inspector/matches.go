package inspector

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// maxMatchLines limits the lines of a match's record. Records wrap, because the user compares their fields.
const maxMatchLines = 3

// MatchOrder describes a list of matches. Partitions have no common order, and the clocks of their nodes can differ.
const MatchOrder = "Newest first within each partition. Append times use each node's clock."

// AppendTime formats the time at which a match was appended, in the local time zone.
func AppendTime(row browse.Row) string {
	if row.Millis == 0 {
		return "time unknown"
	}
	return time.UnixMilli(row.Millis).Format(time.DateTime + ".000")
}

var scanStates = map[browse.ScanState]string{
	browse.Scanning: "searching, esc to stop", browse.ScanWaiting: "waiting, esc to stop",
	browse.ScanPaused: "scroll for more", browse.ScanStopped: "stopped, v to resume", browse.ScanDone: "done",
}

// matches draws the records that a scan has found, and its progress, in h lines.
func (d drawing) matches(h int) []string {
	extent, gaps := d.Scan.Progress()
	if d.Scan.IsDone() && len(d.Scan.Keys) > 1 {
		gaps = append(gaps, "press v to search without "+d.Printer.Value(d.Scan.Keys[0], d.w/2))
	}
	notes := draw.TruncateLines(draw.Wrap(Sentence(extent), d.w), 2, d.w)
	notes = draw.TruncateLines(append(notes, d.warnings(append(gaps, d.Note, d.Warning))...), max(1, h/3), d.w)
	if len(d.Rows) > 0 {
		order := draw.Wrap(draw.Muted.Render(MatchOrder), d.w)
		notes = append(draw.TruncateLines(order, max(1, h/4), d.w), notes...)
	}
	height := max(1, h-1-len(notes))
	d.drawn = max(1, height/max(1, d.matchLines))
	top := d.Top(d.drawn)
	d.Scroll.Above, d.Scroll.Below = top > 0, top+d.drawn < len(d.Rows)
	var body []string
	for i := top; i < len(d.Rows) && len(body) < height; i++ {
		lines := d.match(d.Rows[i], i == d.Cursor)
		if len(lines) > d.matchLines { // fewer rows fit than was assumed
			d.matchLines = len(lines)
			return d.matches(h)
		}
		body = append(body, lines...)
	}
	if body == nil && d.Scan.IsDone() {
		body = draw.Wrap("None. The search compares whole values, so it misses a key that the topology computes.", d.w)
	}
	right := fmt.Sprintf("%d found · %s", len(d.Rows), scanStates[d.ScanState()])
	room := d.w - draw.Width(right) - 2
	title := d.Scan.Title(d.Printer, max(2, room*2/3))
	header := draw.Justify(draw.Truncate(draw.WithStyle(draw.Title, title), room), right, d.w)
	return slices.Concat([]string{header}, draw.Box(body, d.w, height), notes)
}

func (d drawing) match(row browse.Row, selected bool) []string {
	lead := "   "
	if selected {
		lead = draw.Current.Render(draw.HereGlyph) + "  "
	}
	lead += draw.Muted.Render(fmt.Sprintf("%s  %s task %d #%d",
		AppendTime(row), value.Escape(row.Place.Object), row.Task, row.Key))
	const indent = "     "
	w := max(1, d.w-len(indent))
	record := d.Printer.Value(row.Value, w*maxMatchLines*3/4) // wrapping leaves some cells unused
	lines := draw.Indent(draw.TruncateLines(draw.Wrap(record, w), maxMatchLines, w), indent)
	return append([]string{draw.Truncate(lead, d.w)}, lines...)
}
