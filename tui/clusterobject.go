package tui

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// ClusterObject is a depot or a PState of a module of the cluster, as far as it is shown.
type ClusterObject struct {
	// Name is "" for a module of which nothing is known because no worker answers.
	Module, Name string
	// Schema is that of a PState, "" for a depot. Single says that each partition is one value.
	Schema string
	Single bool
	// Nth is its number among the Of objects that there are, from 0.
	Nth, Of int
	// Partitions are the first of so many.
	Partitions []ClusterPartition
	All        int
	Err        error // why nothing can be read
}

// ClusterPartition is a partition of a depot or a PState.
type ClusterPartition struct {
	// Silent says that its worker does not answer: the rest is what it said last.
	Silent bool
	// Start and End are the offsets that a depot's has, End behind the last. Records are the last ones.
	Start, End int64
	Records    []any
	// Failing are those that stream topologies try again.
	Failing []task.FailingRecord
	// Preview is how a PState's begins.
	pstate.Preview
}

// other shows the next object of the cluster. Behind the last one, and one that does not answer, stands the cluster.
func (v *clusterView) other() {
	switch {
	case v.object == 0:
		v.object = 1
	case v.shown == nil || v.shown.Nth+1 >= v.shown.Of:
		v.object = 0
	default:
		v.object = v.shown.Nth + 2 // there may be other objects now than when this one was chosen
	}
	v.Top = 0
}

// back shows the cluster itself.
func (v *clusterView) back() {
	if v.object > 0 {
		v.object, v.Top = 0, 0
	}
}

// ways are the keys that lead on from an object.
const ways = "o next, 7 back to nodes"

// render draws the object.
func (o *ClusterObject) render(s *draw.Scroll, w, h int) []string {
	title := fmt.Sprintf("%s of %s · %d of %d", value.Escape(o.Name), value.Escape(o.Module), o.Nth+1, o.Of)
	if o.Name == "" {
		title = fmt.Sprintf("%s · %d of %d", value.Escape(o.Module), o.Nth+1, o.Of)
	}
	var out []string
	if both := title + " · " + ways; draw.Width(both) <= w {
		out = []string{draw.Muted.Render(both)}
	} else {
		out = []string{draw.Muted.Render(draw.Truncate(title, w)), draw.Muted.Render(draw.Truncate(ways, w))}
	}
	if o.Err != nil {
		return append(out, s.Visible(draw.Wrap(draw.Capitalize(escaped(o.Err.Error()))+".", w), w, h-1)...)
	}
	if o.Schema != "" {
		out = append(out, draw.Muted.Render(draw.Truncate(value.Escape(o.Schema), w)))
	}
	h -= len(out)
	return append(out, s.Visible(o.lines(w, h), w, h)...)
}

// lines draw the partitions that hold something: as much of each as lets all of them be seen at once, where h is enough
// for that.
func (o *ClusterObject) lines(w, h int) []string {
	if rows := o.trees(w, h); rows != nil {
		return rows
	}
	var lines []string
	most := o.fair(h)
	for task, p := range o.Partitions {
		if p.empty() && !p.Silent {
			continue
		}
		lines = append(lines, draw.Truncate(p.head(task), w))
		rows, more := p.rows(o.Single, most)
		for _, r := range rows {
			lines = append(lines, draw.Truncate("  "+r, w))
		}
		if more {
			lines = append(lines, draw.Muted.Render("  … more"))
		}
		lines = append(lines, p.fails(w)...)
	}
	if len(lines) == 0 {
		lines = []string{"No partition contains " + o.what() + "."}
	}
	if left := o.All - len(o.Partitions); left > 0 {
		lines = append(lines, "", draw.Muted.Render(plural.Count(left, "more partition")+" not shown."))
	}
	return lines
}

// trees draw what a PState holds as the pane of the PStates does, where h rows are enough for all of it; else nil.
func (o *ClusterObject) trees(w, h int) []string {
	n := 0
	for _, p := range o.Partitions {
		n += len(p.Elems)
		if p.More || slices.ContainsFunc(p.Elems, func(e pstate.PreviewElem) bool { return e.Cut }) {
			return nil
		}
	}
	if n == 0 || n > h || len(o.Partitions) < o.All {
		return nil
	}
	var rows []string
	for task, p := range o.Partitions {
		if p.empty() && !p.Silent {
			continue
		}
		rows = append(rows, draw.Truncate(p.head(task), w))
		if p.empty() {
			continue
		}
		v := p.Elems[0].Value
		if !o.Single {
			var es []value.Entry
			for _, e := range p.Elems {
				es = append(es, value.Entry{K: e.Key, V: e.Value})
			}
			v = value.NewMap(es...)
		}
		t := valueview.Tree{Width: w, Gutter: "  "}
		t.Build(v)
		if rows = append(rows, t.Rows...); len(rows) > h {
			return nil
		}
	}
	return rows
}

func (o *ClusterObject) what() string {
	if o.Schema != "" {
		return "any data"
	}
	return "any records"
}

// leastElements of a partition are shown, also where that needs more rows than there are.
const leastElements = 3

// fair is how many elements of each partition have room in h rows.
func (o *ClusterObject) fair(h int) int {
	most := mostElements
	for ; most > leastElements; most-- {
		rows := 0
		for _, p := range o.Partitions {
			if n := len(p.Elems); n > 0 || p.Silent {
				rows += 1 + min(n, most)
				if n > most || p.More {
					rows++
				}
			}
		}
		if rows <= h {
			break
		}
	}
	return most
}

func (p *ClusterPartition) empty() bool { return len(p.Records) == 0 && len(p.Elems) == 0 }

func (p *ClusterPartition) head(task int) string {
	head := draw.Title.Render("task " + strconv.Itoa(task))
	if n := p.End - p.Start; n > 0 {
		head += draw.Muted.Render(" · " + plural.Count(int(n), "record"))
	}
	if p.Silent {
		says := " · worker not responding"
		if !p.empty() {
			says += "; showing stale data"
		}
		head += draw.Failure.Render(says)
	}
	return head
}

// rows are the latest records, or the first elements, so many at most.
func (p *ClusterPartition) rows(single bool, most int) (rows []string, more bool) {
	for i, r := range slices.Backward(p.Records) {
		rows = append(rows, fmt.Sprintf("#%d %s", p.End-int64(len(p.Records)-i), valueview.Format(r)))
	}
	es, labels := p.Elems[:min(len(p.Elems), most)], 0
	for _, e := range es {
		labels = max(labels, min(draw.Width(valueview.Format(e.Key)), valueview.MaxKeyWidth))
	}
	for _, e := range es {
		row := valueview.EntryLine(e.Key, e.Value, labels)
		if single {
			row = valueview.Format(e.Value)
		}
		if e.Unmarked() {
			row += "…"
		}
		rows = append(rows, row)
	}
	return rows, p.More || len(es) < len(p.Elems)
}

// mostFailing is how many records that fail are told of a partition: often all have one reason.
const mostFailing = 3

// fails tells which records are tried again, and why.
func (p *ClusterPartition) fails(w int) []string {
	var lines []string
	for i, r := range p.Failing {
		if i == mostFailing {
			return append(lines, draw.Muted.Render("  … "+strconv.Itoa(len(p.Failing)-i)+" more failing"))
		}
		text := fmt.Sprintf("#%d is failing in %s after %s", r.Offset, r.Topology, plural.Count(r.Attempts, "attempt"))
		if r.GivenUp {
			text = fmt.Sprintf("#%d failed in %s and will not be retried", r.Offset, r.Topology)
		}
		if r.Why != nil && r.Why.Cause == task.CauseDied && !r.GivenUp {
			text = fmt.Sprintf("#%d in %s is waiting: a worker was lost", r.Offset, r.Topology)
		} else if r.Why != nil {
			text += ": " + r.Why.Text
		}
		lines = append(lines, draw.Indent(draw.Wrap(escaped(text), w-4), "  "+draw.Failure.Render("✗ "))...)
	}
	return lines
}

func (o *ClusterObject) whole(w int) []string {
	var lines []string
	for task, p := range o.Partitions {
		if p.empty() {
			continue
		}
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, p.head(task))
		for i, r := range slices.Backward(p.Records) {
			lines = append(lines, valueview.Unabridged(fmt.Sprintf("#%d ", p.End-int64(len(p.Records)-i)), r, w)...)
		}
		lines = append(lines, p.fails(w)...)
		for _, e := range p.Elems {
			name := valueview.Format(e.Key) + ": "
			if o.Single {
				name = ""
			}
			lines = append(lines, valueview.Unabridged(name, e.Value, w)...)
			if e.Unmarked() {
				lines = append(lines, draw.Muted.Render("  …"))
			}
		}
		if p.More {
			lines = append(lines, draw.Muted.Render("… more"))
		}
	}
	return lines
}
