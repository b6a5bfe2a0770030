package inspector

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// maxMatchLines limits the lines of one match. Matches wrap, because the user compares their fields.
const maxMatchLines = 4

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
	lead += draw.Muted.Render(fmt.Sprintf("%s task %d #%d", value.Escape(row.Place.Object), row.Task, row.Key)) + "  "
	lead = draw.Truncate(draw.Pad(lead, min(d.w/3, len(row.Place.Object)+len("    task 0 #00000  "))), 2*d.w/3)
	w := max(1, d.w-draw.Width(lead))
	record := d.Printer.Value(row.Value, w*maxMatchLines*3/4) // wrapping leaves some cells unused
	return draw.Indent(draw.TruncateLines(draw.Wrap(record, w), maxMatchLines, w), lead)
}
