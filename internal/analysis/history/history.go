package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// History is the explanation of one value.
type History struct {
	Title string
	// Lines are in the order of the journal.
	Lines []Line
	// Deciding is the entry that most directly produced the value, or nil if no single entry did.
	Deciding *journal.Entry
	// Diverted reports that Deciding kept a record from changing the value: the record stopped, its path reached
	// nothing, or it wrote on another task.
	Diverted bool
}

// Line is a record, one of its statements, or a note.
type Line struct {
	// Entry is the ID of the journal entry to show. It is 0 for a note.
	Entry int64
	// Nested is set for a line that belongs to the record above it.
	Nested bool
	// At is the position of the statement, without its column, or "".
	At   string
	Text string
}

// String returns the line without its indentation.
func (l Line) String() string {
	if l.At == "" {
		return l.Text
	}
	return l.At + "  " + l.Text
}

// String returns the title and the indented lines.
func (h *History) String() string {
	var b strings.Builder
	b.WriteString(h.Title + ":")
	for _, l := range h.Lines {
		b.WriteString("\n  ")
		if l.Nested {
			b.WriteString("  ")
		}
		b.WriteString(l.String())
	}
	return b.String()
}

// Options limit and direct a history.
type Options struct {
	// Until is the ID of the last entry to consider.
	Until int64
	// Records is the number of records to show, and Statements the number of lines for each.
	Records, Statements int
	// Expand shows the whole trail of the deciding record. Brief omits the records that probably have no bearing on
	// the value, such as those that wrote another field.
	Expand, Brief bool
	// Since is an entry at which the value was still correct, or 0. Focus has the keys or elements in which the value
	// is wrong. Both help to find the deciding record.
	Since int64
	Focus []any
}

// Of returns the histories that explain an entry. They are those of:
//   - the value that a client's select, a write or a statement's read refers to
//   - the record of an append or an ack, or of any other statement
//   - a query, and the values that it read
func (x *Index) Of(id int64, o Options) []*History {
	e := x.Entry(id)
	if e == nil {
		return nil
	}
	switch r := x.trail(id); {
	case e.Kind == journal.Select || e.Kind == journal.Write || e.Kind == journal.Unchanged:
		return []*History{x.OfValue(PlaceOf(x.recorded[id-1]), o)}
	case e.Kind == journal.Append || e.Kind == journal.Ack || e.Kind == journal.Fail:
		return []*History{x.ofRecord(location{e.Module, e.Object, e.Partition, e.Offset}, e, o)}
	case r == nil:
		return nil
	case r.isRecord():
		return append([]*History{x.ofRecord(r.source, e, o)}, x.ofReads([]*journal.Entry{e}, o)...)
	default:
		h := &History{Title: "Trail of " + x.title(r), Lines: x.statements(r.until(o.Until), o, nil)}
		for i := range h.Lines {
			h.Lines[i].Nested = false
		}
		h.Deciding = last(r.until(o.Until), journal.Error)
		return append([]*History{h}, x.ofReads(r.until(o.Until), o)...)
	}
}

// PlaceOf returns the value that an entry reads or writes. For an element, that is its set or list.
func PlaceOf(e *journal.Entry) Place {
	p := Place{Module: e.Module, PState: e.Object, Task: e.Task, Keys: e.Path}
	if e.Kind == journal.Write && (e.Container == journal.InSet || e.Container == journal.InList) && len(p.Keys) > 0 {
		p.Keys = p.Keys[:len(p.Keys)-1]
	}
	return p
}

// maxReads is the number of PStates whose history follows that of a query.
const maxReads = 3

// ofReads returns the history of one value for each PState that the entries read. It prefers a read that involves
// o.Focus, and then the last one.
func (x *Index) ofReads(entries []*journal.Entry, o Options) (out []*History) {
	var reads []*journal.Entry
	for _, e := range entries {
		if !isRead(e) {
			continue
		}
		switch i := slices.IndexFunc(reads, func(r *journal.Entry) bool { return r.Object == e.Object }); {
		case i < 0:
			reads = append(reads, e)
		case involves(e, o.Focus) || !involves(reads[i], o.Focus):
			reads[i] = e
		}
	}
	// If one read concerns the focus, the last of many other reads of another PState has no bearing on it.
	if slices.ContainsFunc(reads, func(e *journal.Entry) bool { return involves(e, o.Focus) }) {
		reads = slices.DeleteFunc(reads, func(e *journal.Entry) bool {
			return !involves(e, o.Focus) && slices.ContainsFunc(entries, func(other *journal.Entry) bool {
				return isRead(other) && other.Object == e.Object && !PlaceOf(e).IsUsedBy(other)
			})
		})
	}
	o.Expand = false
	for _, e := range reads[max(0, len(reads)-maxReads):] {
		o.Until = e.ID
		p := PlaceOf(e)
		if slices.ContainsFunc(entries, func(r *journal.Entry) bool { return isRead(r) && p.IsUsedBy(r) && !p.isOn(r) }) {
			p.Task = AnyTask // the value has a part on each task
		}
		out = append(out, x.OfValue(x.focused(p, o), o))
	}
	return out
}

// focused narrows a collection to the first key of o.Focus, if any record has written under that key.
func (x *Index) focused(p Place, o Options) Place {
	if len(o.Focus) == 0 {
		return p
	}
	inner := p
	inner.Keys = append(slices.Clone(p.Keys), o.Focus[0])
	if len(p.Keys) == 0 { // a scan visits every task
		inner.Task = AnyTask
	}
	if slices.ContainsFunc(x.entries[:o.Until], func(e *journal.Entry) bool {
		return e.Module == p.Module && e.Container == journal.InMap && len(e.Path) >= len(inner.Keys) && inner.isWrittenBy(e)
	}) {
		return inner
	}
	return p
}

func isRead(e *journal.Entry) bool {
	return e.Object != "" && (e.Kind == journal.Bind || e.Kind == journal.Branch || e.Kind == journal.Stop)
}

// ofRecord returns every attempt to process a record, as of the launch that the entry about belongs to.
func (x *Index) ofRecord(source location, about *journal.Entry, o Options) *History {
	h := &History{Title: fmt.Sprintf("Trail of %s #%d of task %d", source.object, source.offset, source.partition)}
	until := about.ID
	for until < o.Until && x.Entry(until+1) != nil &&
		(x.Entry(until+1).Kind != journal.Launch || x.Entry(until+1).Module != about.Module) {
		until++
	}
	trails := slices.DeleteFunc(x.trailsOf(about.Module, until), func(r *trail) bool { return r.source != source })
	if n := len(trails) - o.Records; n > 0 {
		h.Lines, trails = []Line{{Text: "… " + plural.Count(n, "earlier attempt")}}, trails[n:]
	}
	var all []*journal.Entry
	for _, r := range trails {
		entries := r.until(until)
		h.Lines = append(h.Lines, Line{Entry: r.start.ID, Text: x.title(r)})
		h.Lines = append(h.Lines, x.statements(entries, o, nil)...)
		all = append(all, entries...)
	}
	h.Deciding = cmp.Or(last(all, journal.Error), last(all, journal.AckReturn), last(all, journal.Stop),
		last(all, journal.Branch))
	if len(trails) == 0 {
		h.Lines = []Line{{Text: "No topology has processed this record."}}
	}
	return h
}

// last returns the last entry of a kind, or nil.
func last(entries []*journal.Entry, kind journal.Kind) *journal.Entry {
	for _, e := range slices.Backward(entries) {
		if e.Kind == kind {
			return e
		}
	}
	return nil
}

// statements describes the entries of a trail, in at most o.Statements lines. If there are more, it keeps the first
// few, and those that lead to the deciding entry, to the last mention of o.Focus, or else to the end.
func (x *Index) statements(entries []*journal.Entry, o Options, deciding *journal.Entry) (lines []Line) {
	entries = slices.DeleteFunc(slices.Clone(entries), x.isRoutine)
	head, end, limit := len(entries), len(entries), o.Statements
	if len(entries) > limit {
		const following = 2 // the statements after a mention often act on it
		head = limit / 3
		for i, e := range entries {
			if e == deciding || deciding == nil && involves(e, o.Focus) {
				end = min(len(entries), max(i+1+following, limit))
			}
		}
	}
	omitted := func(n int) {
		if n > 0 {
			lines = append(lines, Line{Nested: true, Text: "… " + plural.Count(n, "more step")})
		}
	}
	for _, e := range entries[:head] {
		lines = append(lines, x.line(e, x.describe(e)))
	}
	from := max(head, end-(limit-head))
	omitted(from - head)
	for _, e := range entries[from:end] {
		lines = append(lines, x.line(e, x.describe(e)))
	}
	omitted(len(entries) - end)
	return lines
}

func (x *Index) line(e *journal.Entry, text string) Line {
	return Line{Entry: e.ID, Nested: true, At: string(dataflow.Pos(e.At).WithoutColumn()), Text: text}
}
