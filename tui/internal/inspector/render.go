package inspector

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// otherRows counts the header and the line below the rows.
const otherRows = 2

// Setting is what a View needs to know about its module and its pane.
type Setting struct {
	Objects  []browse.Object
	Printer  brief.Printer
	Notation brief.Notation
	// Nodes has the node of each task. It is nil in a simulation.
	Nodes []string
	// Holdups says why PStates are not up to date. Unchecked is set while that is not known.
	Holdups   map[string]status.Holdup
	Unchecked bool
	// Unreachable is set if the module cannot be read now. Warning is shown below the rows, unless it is "".
	Unreachable bool
	Warning     string
	Focused     bool
}

// Task names a task and its node.
func (s Setting) Task(task int) string {
	if task < len(s.Nodes) && s.Nodes[task] != "" {
		return "task " + strconv.Itoa(task) + s.Notation.And() + value.Escape(s.Nodes[task])
	}
	return "task " + strconv.Itoa(task)
}

// Place formats a place, with each key in at most w cells.
func (s Setting) Place(p browse.Place, w int) string {
	text := value.Escape(p.Object)
	for _, key := range p.Keys {
		text += "[" + s.Printer.Value(key, w) + "]"
	}
	return text
}

// drawing is one frame of a View.
type drawing struct {
	*View
	Setting
	object browse.Object
	w      int
}

// Render draws the view in w by h cells.
func (v *View) Render(w, h int, s Setting) []string {
	if v.Place.Object == "" {
		return []string{draw.BusyGlyph + " Reading."}
	}
	d := drawing{View: v, Setting: s, w: w}
	if i := slices.IndexFunc(s.Objects, func(o browse.Object) bool { return o.Name == v.Place.Object }); i >= 0 {
		d.object = s.Objects[i]
	} else if v.Err == nil { // a mirror, whose tasks are those of another module
		d.object, d.Nodes = browse.Object{IsDepot: true}, nil
	}
	if v.Scan != nil {
		return d.matches(h)
	}
	v.matchLines = 1
	notes := draw.TruncateLines(d.notes(), max(1, h/3), w)
	height := max(1, h-1-len(notes))
	top := v.Top(height)
	v.drawn = height
	rows := v.Rows[top:min(top+height, len(v.Rows))]
	v.Scroll.Above, v.Scroll.Below = top > 0 || v.Page.MoreBefore, top+height < len(v.Rows) || v.Page.MoreAfter
	var body []string
	if len(rows) == 0 {
		body = draw.Wrap(d.emptyMessage(), w)
	}
	labels, widths := make([]string, len(rows)), map[int]int{}
	for i, row := range rows {
		labels[i] = d.label(row)
		widths[row.Depth] = max(widths[row.Depth], min(draw.Width(labels[i]), w/4))
	}
	for i, row := range rows {
		if labels[i] != "" {
			labels[i] = draw.Pad(labels[i], widths[row.Depth]) + "  "
		}
		body = append(body, d.row(row, labels[i], top+i == v.Cursor))
	}
	return slices.Concat([]string{d.header()}, draw.Box(body, w, height), notes)
}

// header names the place, and the task and the freshness of the selection.
func (d drawing) header() string {
	p, labels := d.View.Place, []string{}
	task, isStale := p.Task, d.Missing[p.Task] != nil
	if row, ok := d.Selected(); ok {
		task, isStale = row.Task, d.IsStale(row)
	}
	if task != browse.NoTask {
		labels = append(labels, d.Task(task))
	}
	const maxLiveAge = 3 * time.Second
	switch {
	case d.Unreachable || isStale:
		labels = append(labels, draw.Failure.Render("stale"))
	case d.Nodes == nil || d.Err != nil || task == browse.NoTask && len(d.Missing) > 0:
	case d.Holdups[p.Object].State != "":
		labels = append(labels, draw.Failure.Render(d.Holdups[p.Object].State))
	case d.Busy() || d.Unchecked:
		labels = append(labels, draw.Muted.Render(draw.Pad(draw.BusyGlyph, len("live"))))
	case time.Since(d.ReadAt) > maxLiveAge:
		labels = append(labels, draw.Warning.Render("read at "+d.ReadAt.Format(time.TimeOnly)))
	default:
		labels = append(labels, draw.Success.Render("live"))
	}
	about := ""
	if kind := d.Page.Kind; d.Page.Size > 0 && kind != value.KindString && kind != value.KindBytes {
		about = " · " + plural.Count(d.Page.Size, d.noun())
	}
	peers := lists.Filter(d.Objects, func(o browse.Object) bool { return o.IsDepot == d.object.IsDepot })
	isMatch := d.Parent != nil && d.Parent.Scan != nil
	if i := slices.Index(peers, d.object); i >= 0 && len(peers) > 1 && len(p.Keys) == 0 && !isMatch {
		about += fmt.Sprintf(" · %d of %d", i+1, len(peers)) + d.hint(", o for next")
	}
	right := strings.Join(labels, " · ")
	left := draw.WithStyle(draw.Title, d.Setting.Place(p, d.w/3)) + draw.Muted.Render(about)
	return draw.Justify(draw.Truncate(left, d.w-draw.Width(right)-2), right, d.w)
}

func (d drawing) showsRecords() bool {
	return d.object.IsDepot && len(d.View.Place.Keys) == 0
}

func (d drawing) noun() string {
	if d.showsRecords() {
		return "record"
	}
	return "element"
}

func (d drawing) hint(text string) string { return (&draw.Selection{Focused: d.Focused}).Hint(text) }

// notes returns the lines below the rows: the warnings, or else the schema of the selection.
func (d drawing) notes() (lines []string) {
	row, selected := d.Selected()
	texts := []string{d.Note, d.Warning}
	if len(d.Missing) > 0 && !d.Unreachable {
		texts = append(texts, "stale or missing data from "+d.Missing.String())
	}
	if selected && row.Home != row.Task {
		texts = append(texts, fmt.Sprintf("this entry is stored on task %d, but clients ask task %d", row.Task, row.Home))
	}
	if why := d.Holdups[d.View.Place.Object].Why; why != "" {
		texts = append(texts, why)
	}
	lines = d.warnings(texts)
	if _, isWhole := d.Printer.Whole(row.Key, d.w/2); selected && row.In == value.KindMap && !isWhole {
		lines = append(lines, draw.Wrap("key "+d.Printer.Value(row.Key, 3*d.w), d.w)...)
	}
	s := d.object.SchemaAt(d.View.Place.Keys)
	if len(lines) == 0 && s != nil {
		return []string{draw.Muted.Render(draw.Truncate(value.Escape(s.String()), d.w))}
	} else if len(lines) == 0 {
		return []string{""}
	}
	return lines
}

func (d drawing) warnings(texts []string) (lines []string) {
	for _, text := range texts {
		if text != "" {
			for _, line := range draw.Wrap(Sentence(text), d.w) {
				lines = append(lines, draw.Warning.Render(line))
			}
		}
	}
	return lines
}

// Sentence escapes a message, and turns it into a sentence.
func Sentence(text string) string { return draw.Capitalize(value.Escape(text)) + draw.FullStop(text) }

func (d drawing) emptyMessage() string {
	switch {
	case d.Err != nil:
		return Sentence(d.Err.Error())
	case len(d.Missing) > 0:
		return ""
	case !d.Page.Exists:
		return "This value does not exist on this task now."
	case d.View.Place.Task == browse.NoTask:
		return "Empty on all tasks."
	case d.Page.Value != nil || d.Page.Kind == value.KindNil:
		return d.Printer.Value(d.Page.Value, d.w)
	}
	return "No " + d.noun() + "s."
}

// label returns the key of a row, or "" if it has none of interest.
func (d drawing) label(row browse.Row) string {
	switch {
	case row.Omitted != 0 || row.IsPartition:
	case row.In == value.KindMap, row.In == value.KindSet && row.Problem != "":
		return d.Printer.Value(row.Key, d.w/2)
	case row.Depth == 0 && d.showsRecords():
		return draw.Muted.Render("#" + value.Text(row.Key))
	case row.In == value.KindList, row.In == value.KindRecord:
		return draw.Muted.Render(value.Escape(value.Text(row.Key)))
	}
	return ""
}

var marks = map[browse.Change]string{
	browse.Added: draw.Added.Render("+"), browse.Changed: draw.Changed.Render("~"),
	browse.Removed: draw.Failure.Render("-"),
}

func (d drawing) row(row browse.Row, label string, selected bool) string {
	cursor, right := " ", ""
	if selected {
		cursor = draw.Current.Render(draw.HereGlyph)
	}
	isEntry := row.Depth == 0 && d.View.Place.Task == browse.NoTask
	switch task := "task " + strconv.Itoa(row.Task); {
	case !isEntry:
	case d.IsStale(row):
		right = draw.Failure.Render("stale · " + task)
	case row.Home != row.Task:
		right = draw.Warning.Render(task + ", but read on task " + strconv.Itoa(row.Home))
	default:
		right = draw.Muted.Render(task)
	}
	if selected && d.Focused && len(d.Links) > 0 { // the header and the notes have this row's task and warnings
		to := d.Links[0]
		if value.Equal(to.Keys[0], row.Value) {
			to.Keys = nil
		}
		right = draw.Key.Render("enter") + fmt.Sprintf(": %s on task %d", d.Setting.Place(to, d.w/6), to.Task)
	}
	lead := cursor + cmp.Or(marks[row.Change], " ") + draw.Spaces(1+2*row.Depth) + label
	room := d.w - draw.Width(right) - 1
	return draw.Justify(draw.Truncate(lead+d.value(row, room-draw.Width(lead)), room), right, d.w)
}

// value formats the value of a row in w cells.
func (d drawing) value(row browse.Row, w int) string {
	const was, removed = "  (was )", "  (removed)"
	switch {
	case row.Problem != "":
		return draw.Warning.Render(value.Escape(row.Problem))
	case row.Omitted > 0:
		return draw.Muted.Render("… " + strconv.Itoa(row.Omitted) + " more")
	case row.Omitted != 0:
		return draw.Muted.Render("… more")
	case row.Expanded && row.Change == browse.Changed && d.size(row.Was) != d.size(row.Value):
		return d.size(row.Value) + draw.Muted.Render("  (was "+d.size(row.Was)+")")
	case row.Expanded:
		return draw.Muted.Render(d.size(row.Value))
	case row.Change == browse.Changed:
		old, now := d.Printer.Pair(row.Was, row.Value, (w-len(was))/2)
		if whole, fits := d.Printer.Whole(row.Value, w-len(was)-1); fits && whole != now { // the new value matters more
			now = whole
			old, _ = d.Printer.Pair(row.Was, row.Value, w-len(was)-draw.Width(now))
		}
		return draw.WithStyle(draw.Changed, now) + draw.WithStyle(draw.Muted, "  (was "+old+")")
	case row.Change == browse.Removed:
		return d.Printer.Value(row.Value, w-len(removed)) + draw.Muted.Render(removed)
	case row.Depth == 0 && d.showsRecords():
		return d.Printer.Record(row.Value, w)
	}
	return d.Printer.Value(row.Value, w)
}

// size describes a value whose elements have their own rows.
func (d drawing) size(v any) string {
	part, omitted, isShortened := value.AsShortened(v)
	if !isShortened {
		part = v
	}
	switch r, isRecord := part.(*value.Record); {
	case isRecord:
		return value.Escape(r.TypeName())
	case brief.IsLeaf(part):
		return d.Printer.Value(v, d.w/3)
	case omitted == value.Uncounted:
		return "more than " + plural.Count(brief.Len(part), "element")
	}
	return plural.Count(brief.Len(part)+omitted, "element")
}
